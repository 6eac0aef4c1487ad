{{- if (.Values.ingress).enabled }}
{{- if ne .Values.auth.mode "jwt" }}
{{- fail "ingress.enabled: set auth.mode to jwt, because mode dev trusts every caller" }}
{{- end }}
{{- $host := required "auth.url: specify the public URL, such as https://shop.example" (urlParse .Values.auth.url).hostname -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "bitvelocity.name" . }}
  labels: {{- include "bitvelocity.labels" . | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with .Values.ingress.tlsSecret }}
  tls:
    - {hosts: [{{ $host | quote }}], secretName: {{ . | quote }}}
  {{- end }}
  rules:
    - host: {{ $host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "bitvelocity.name" . }}
                port: {name: http}
{{- end }}
