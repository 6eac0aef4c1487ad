{{- $jwt := eq .Values.auth.mode "jwt" -}}
{{- $restore := (.Values.restore).from -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "bitvelocity.name" . }}
  labels: {{- include "bitvelocity.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.nodes }}
  # Start pods in parallel, because readiness needs a quorum. Updates still proceed one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: {{ .Values.partition }}}
  selector:
    matchLabels: {{- include "bitvelocity.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "bitvelocity.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include "bitvelocity.config" . | sha256sum | quote }}
    spec:
      automountServiceAccountToken: false
      # A service named bv would inject BV_* variables, which the node reads as config keys.
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          {{- if .Values.apart }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "bitvelocity.labels" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "bitvelocity.labels" . | nindent 20 }}
          {{- end }}
      {{- if .Values.spreadZones }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "bitvelocity.labels" . | nindent 14 }}
      {{- end }}
      {{- if or $jwt $restore }}
      initContainers:
      {{- end }}
      {{- if $jwt }}
        # Never overwrite the node's key file: that would restore the keys of erased users.
        - name: keys
          {{- include "bitvelocity.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              cd /var/lib/bitvelocity
              test -e access.keys && exit
              install -m 600 /run/secrets/access/access.keys access.keys.new
              sync access.keys.new
              mv access.keys.new access.keys
          volumeMounts:
            - {name: data, mountPath: /var/lib/bitvelocity}
            - {name: access, mountPath: /run/secrets/access, readOnly: true}
      {{- end }}
      {{- if $restore }}
        # Exactly one seed restores. The others wait for it, and then copy its log.
        - name: restore
          {{- include "bitvelocity.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              test "$POD_NAME" = {{ .Release.Name }}-0 || exit 0
              test -e /var/lib/bitvelocity/data && echo "the volume has data; nothing is restored" && exit
              exec bv admin restore --data-dir /var/lib/bitvelocity/data "$@"
            - restore
            - --from
            - {{ $restore | quote }}
            {{- range .Values.restore.options }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/bitvelocity}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- end }}
      containers:
        - name: node
          {{- include "bitvelocity.container" . | nindent 10 }}
          args: [node, --config, /etc/bitvelocity/node.toml]
          env:
            - name: BV_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: BV_CLUSTER_LISTEN, value: "$(BV_NODE_ID){{ include "bitvelocity.behind" . }}"}
            {{- if .Values.cluster.bindPodIP }}
            # The pod's name may not be in DNS yet, or may still resolve to its previous address.
            - name: BV_CLUSTER_BIND
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            {{- end }}
            - {name: BV_CLUSTER_CERTIFICATE, value: "/run/secrets/cluster/$(BV_NODE_ID).crt"}
            - {name: BV_CLUSTER_KEY, value: "/run/secrets/cluster/$(BV_NODE_ID).key"}
            {{- with (.Values.backup).url }}
            - {name: BV_BACKUP_URL, value: {{ quote . }}}
            - {name: BV_BACKUP_CONTINUOUS, value: "true"}
            {{- end }}
            {{- if (.Values.payments).allowMock }}
            - {name: BV_PAYMENTS_ALLOW_MOCK, value: "true"}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8080}
            - {name: cluster, containerPort: 9100}
          # /healthz responds once the data directory is open, and does not depend on other nodes.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          volumeMounts:
            - {name: data, mountPath: /var/lib/bitvelocity}
            - {name: config, mountPath: /etc/bitvelocity, readOnly: true}
            - {name: cluster, mountPath: /run/secrets/cluster, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ include "bitvelocity.name" . }}}
        - name: cluster
          secret: {secretName: {{ .Values.cluster.secret | quote }}, defaultMode: 288}  # 0440
        {{- if $jwt }}
        - name: access
          secret: {secretName: {{ .Values.auth.secret | quote }}, defaultMode: 288}
        {{- end }}
        - name: tmp
          emptyDir: {}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size | quote }}}
