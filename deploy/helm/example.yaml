---
# Source: bitvelocity/templates/budget.yaml
# A shard has three voters, however many nodes there are.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "bv"
  labels:
    app.kubernetes.io/name: bitvelocity
    app.kubernetes.io/instance: "bv"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: bitvelocity
      app.kubernetes.io/instance: "bv"

---
# Source: bitvelocity/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: "bv"
  labels:
    app.kubernetes.io/name: bitvelocity
    app.kubernetes.io/instance: "bv"
data:
  node.toml: |
    [node]
    data_dir = "/var/lib/bitvelocity/data"
    # Keep serving until the service has removed the pod from its endpoints.
    stop_delay_ms = 5000
    
    [http]
    listen = "0.0.0.0:8080"
    
    [cluster]
    seeds = [
      "bv-0.bv-nodes.shop.svc.cluster.local:9100",
      "bv-1.bv-nodes.shop.svc.cluster.local:9100",
      "bv-2.bv-nodes.shop.svc.cluster.local:9100",
    ]
    shards = 16
    replicas = 3
    authority = "/run/secrets/cluster/ca.crt"
    
    [auth]
    mode = "jwt"
    # The ingress terminates TLS.
    trust_network = true
    
    [access]
    url = "https://shop.example"
    key_file = "/var/lib/bitvelocity/access.keys"
    
    [log]
    format = "json"

---
# Source: bitvelocity/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "bv"
  labels:
    app.kubernetes.io/name: bitvelocity
    app.kubernetes.io/instance: "bv"
spec:
  selector:
    app.kubernetes.io/name: bitvelocity
    app.kubernetes.io/instance: "bv"
  ports:
    - {name: http, port: 8080, targetPort: http}
---
# Source: bitvelocity/templates/services.yaml
# Publishes DNS names before pods are ready, because nodes must reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: bv-nodes
  labels:
    app.kubernetes.io/name: bitvelocity
    app.kubernetes.io/instance: "bv"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: bitvelocity
    app.kubernetes.io/instance: "bv"
  ports:
    - {name: cluster, port: 9100, targetPort: cluster}

---
# Source: bitvelocity/templates/nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "bv"
  labels:
    app.kubernetes.io/name: bitvelocity
    app.kubernetes.io/instance: "bv"
spec:
  serviceName: bv-nodes
  replicas: 3
  # Start pods in parallel, because readiness needs a quorum. Updates still proceed one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: 0}
  selector:
    matchLabels:
      app.kubernetes.io/name: bitvelocity
      app.kubernetes.io/instance: "bv"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: bitvelocity
        app.kubernetes.io/instance: "bv"
      annotations:
        checksum/config: "7cc9f6fa2a44b38f7c82d2d4e7cf9f804bbadb51d7d1379fbaca28321e07b45f"
    spec:
      automountServiceAccountToken: false
      # A service named bv would inject BV_* variables, which the node reads as config keys.
      enableServiceLinks: false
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
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: bitvelocity
                  app.kubernetes.io/instance: "bv"
      initContainers:
        # Never overwrite the node's key file: that would restore the keys of erased users.
        - name: keys
          image: "registry.example/bitvelocity:0.4.0"
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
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
      containers:
        - name: node
          image: "registry.example/bitvelocity:0.4.0"
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          args: [node, --config, /etc/bitvelocity/node.toml]
          env:
            - name: BV_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: BV_CLUSTER_LISTEN, value: "$(BV_NODE_ID).bv-nodes.shop.svc.cluster.local:9100"}
            # The pod's name may not be in DNS yet, or may still resolve to its previous address.
            - name: BV_CLUSTER_BIND
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: BV_CLUSTER_CERTIFICATE, value: "/run/secrets/cluster/$(BV_NODE_ID).crt"}
            - {name: BV_CLUSTER_KEY, value: "/run/secrets/cluster/$(BV_NODE_ID).key"}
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
      volumes:
        - name: config
          configMap: {name: "bv"}
        - name: cluster
          secret: {secretName: "bitvelocity-cluster", defaultMode: 288}  # 0440
        - name: access
          secret: {secretName: "bitvelocity-access", defaultMode: 288}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"}
