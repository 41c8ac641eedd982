{{- if .Values.config -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "headgate.metadata" . | nindent 2 }}
data:
  headgate.yaml: |
    {{- toYaml .Values.config | nindent 4 }}
{{- end }}
