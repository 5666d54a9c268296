{{- define "gofka.name" -}}
{{ .Release.Name | trunc 40 | trimSuffix "-" }}
{{- end }}

{{- define "gofka.labels" -}}
app.kubernetes.io/name: gofka
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* The domain that resolves pods even before they're ready, since nodes need each other to become ready. */}}
{{- define "gofka.domain" -}}
{{ include "gofka.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* All service and pod names that a scrape may use, plus those in the settings. */}}
{{- define "gofka.httpNames" -}}
{{- $service := printf "%s-nodes" (include "gofka.name" .) -}}
{{- $namespace := printf ".%s" .Release.Namespace -}}
{{- $names := list -}}
{{- range $host := list $service (printf "$(POD_NAME).%s" $service) -}}
{{- range $suffix := list "" $namespace (print $namespace ".svc") (print $namespace ".svc.cluster.local") -}}
{{- $names = append $names (print $host $suffix) -}}
{{- end -}}
{{- end -}}
{{ join "," (compact (append $names (get .Values.settings "gofka.http.names"))) }}
{{- end }}

{{- define "gofka.httpScheme" -}}
{{ if get .Values.settings "gofka.http.tls.listener" }}https{{ else }}http{{ end }}
{{- end }}

{{/* Helm prints large numbers in exponent notation, which Gofka rejects. toJson avoids that. */}}
{{- define "gofka.setting" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- define "gofka.voters" -}}
{{- if gt (int .Values.voters) (int .Values.replicas) -}}
{{- fail (printf "voters is %v and replicas is %v: voters can't exceed replicas" .Values.voters .Values.replicas) -}}
{{- end -}}
{{- $root := . -}}
{{- $voters := list -}}
{{- range $id := until (int .Values.voters) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s:19093" $id (include "gofka.name" $root) $id (include "gofka.domain" $root)) -}}
{{- end -}}
{{ join "," $voters }}
{{- end }}
