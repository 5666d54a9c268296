apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gofka.name" . }}
  labels: {{- include "gofka.labels" . | nindent 4 }}
data:
  # Per-node settings come from environment variables (nodes.yaml).
  server.properties: |
    controller.quorum.voters={{ include "gofka.voters" . }}
    listeners=PLAINTEXT://:9092,CONTROLLER://:19093
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
    log.dirs=/var/lib/gofka
    gofka.http.port=9404
    gofka.http.host=::
    {{- range $key, $value := .Values.settings }}
    {{ $key }}={{ include "gofka.setting" $value }}
    {{- end }}
