# The bootstrap address. Clients discover the individual nodes through it.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gofka.name" . }}
  labels: {{- include "gofka.labels" . | nindent 4 }}
spec:
  selector: {{- include "gofka.labels" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gofka.name" . }}-nodes
  labels: {{- include "gofka.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "gofka.labels" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
    - { name: quorum, port: 19093, targetPort: quorum }
    - { name: http, port: 9404, targetPort: http }
