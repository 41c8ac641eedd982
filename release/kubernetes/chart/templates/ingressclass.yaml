{{- if .Values.ingress.className -}}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ .Values.ingress.className | quote }}
  labels:
    {{- include "headgate.labels" . | nindent 4 }}
  {{- if .Values.ingress.isDefaultClass }}
  annotations:
    ingressclass.kubernetes.io/is-default-class: "true"
  {{- end }}
spec:
  controller: {{ required "controllerName is required" .Values.controllerName | quote }}
{{- end }}
