{{- define "bitvelocity.labels" -}}
app.kubernetes.io/name: bitvelocity
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/*
The name of the release's objects. A service's name must be a DNS label that starts with a letter, and the StatefulSet
appends 11 characters for a label value of at most 63. Helm allows more, and would fail after creating some objects.
*/}}
{{- define "bitvelocity.name" -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" .Release.Name) }}
{{- fail (printf "release name %q: use at most 52 lowercase letters, digits and hyphens, and start with a letter" .Release.Name) }}
{{- end }}
{{- .Release.Name | quote }}
{{- end }}

{{/* The suffix that turns a pod name into its cluster address. */}}
{{- define "bitvelocity.behind" -}}
.{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}:9100
{{- end }}

{{- define "bitvelocity.container" -}}
image: {{ required "image: specify an image built from deploy/container/Containerfile" .Values.image | quote }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "bitvelocity.config" -}}
[node]
data_dir = "/var/lib/bitvelocity/data"
# Keep serving until the service has removed the pod from its endpoints.
stop_delay_ms = 5000

[http]
listen = "0.0.0.0:8080"

[cluster]
seeds = [
{{- range until 3 }}
  "{{ $.Release.Name }}-{{ . }}{{ include "bitvelocity.behind" $ }}",
{{- end }}
]
shards = {{ .Values.cluster.shards }}
replicas = 3
{{- with .Values.cluster.copies }}
copies = {{ quote . }}
{{- end }}
authority = "/run/secrets/cluster/ca.crt"

[auth]
mode = {{ .Values.auth.mode | quote }}
# The ingress terminates TLS.
trust_network = true
{{- if eq .Values.auth.mode "jwt" }}

[access]
url = {{ required "auth.url: specify the public URL, such as https://shop.example" .Values.auth.url | quote }}
key_file = "/var/lib/bitvelocity/access.keys"
{{- end }}

[log]
format = "json"
{{- end }}
