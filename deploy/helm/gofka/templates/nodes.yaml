apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "gofka.name" . }}
  labels: {{- include "gofka.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "gofka.name" . }}-nodes
  replicas: {{ .Values.replicas }}
  # Start all pods at once, because readiness needs a majority. Updates still go one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "gofka.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "gofka.labels" . | nindent 8 }}
      annotations:
        checksum/settings: {{ include (print $.Template.BasePath "/settings.yaml") . | sha256sum }}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "gofka.labels" . | nindent 14 }}
      containers:
        - name: gofka
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # Pods after the voters run as brokers only.
          command:
            - sh
            - -c
            - >-
              [ "$KAFKA_NODE_ID" -lt {{ int .Values.voters }} ] || export KAFKA_PROCESS_ROLES=broker;
              exec gofka start /etc/gofka/server.properties --env-settings
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
            - name: KAFKA_ADVERTISED_LISTENERS
              value: "PLAINTEXT://$(POD_NAME).{{ include "gofka.domain" . }}:9092"
            - name: KAFKA_GOFKA_HTTP_NAMES
              value: {{ include "gofka.httpNames" . | quote }}
          ports:
            - { name: kafka, containerPort: 9092 }
            - { name: quorum, containerPort: 19093 }
            - { name: http, containerPort: 9404 }
          # /health/live responds during startup, however many logs the node has to open.
          startupProbe:
            httpGet: { path: /health/live, port: http, scheme: {{ include "gofka.httpScheme" . | upper }} }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /health/live, port: http, scheme: {{ include "gofka.httpScheme" . | upper }} }
            periodSeconds: 10
            timeoutSeconds: 12
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /health/ready, port: http, scheme: {{ include "gofka.httpScheme" . | upper }} }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: ["ALL"] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/gofka }
            - { name: settings, mountPath: /etc/gofka, readOnly: true }
      volumes:
        - name: settings
          configMap: { name: {{ include "gofka.name" . }} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "gofka.name" . }}
  labels: {{- include "gofka.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "gofka.labels" . | nindent 6 }}
