{{- if .Values.monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "gofka.name" . }}
  labels: {{- include "gofka.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "gofka.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      {{- if eq (include "gofka.httpScheme" .) "https" }}
      scheme: https
      # Prometheus connects to the pod's IP address, which isn't in the certificate.
      tlsConfig: { insecureSkipVerify: true }
      {{- end }}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "gofka.name" . }}
  labels: {{- include "gofka.labels" . | nindent 4 }}
spec: {{- .Files.Get "files/rules.yaml" | nindent 2 }}
{{- end }}
