{{- define "gofka.name" -}}
{{ .Release.Name | trunc 40 | trimSuffix "-" }}
{{- end }}

{{- define "gofka.labels" -}}
app.kubernetes.io/name: gofka
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* Where pod names can be resolved, whether they are ready or not: nodes need one another to become so. */}}
{{- define "gofka.domain" -}}
{{ include "gofka.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Every name of the service and of a pod that a scrape may use, and those in the settings. */}}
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

{{/* Large numbers would be written with an exponent, which no node takes for bytes. */}}
{{- define "gofka.setting" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- define "gofka.voters" -}}
{{- if gt (int .Values.voters) (int .Values.replicas) -}}
{{- fail (printf "voters is %v and replicas is %v: voters are the first of the replicas, so set it to as many at most" .Values.voters .Values.replicas) -}}
{{- end -}}
{{- $root := . -}}
{{- $voters := list -}}
{{- range $id := until (int .Values.voters) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s:19093" $id (include "gofka.name" $root) $id (include "gofka.domain" $root)) -}}
{{- end -}}
{{ join "," $voters }}
{{- end }}
