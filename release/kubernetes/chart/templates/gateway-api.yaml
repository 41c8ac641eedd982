{{- if include "headgate.hasGateways" . -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "headgate:{{ .Release.Namespace }}:gateways"
  labels:
    {{- include "headgate.labels" . | nindent 4 }}
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      - backendtlspolicies/status
      - gatewayclasses/status
      - gateways/status
      - grpcroutes/status
      - httproutes/status
      - tcproutes/status
      - tlsroutes/status
      - udproutes/status
    verbs: [patch]
  # Each Gateway gets a Service and EndpointSlices in its own namespace.
  - apiGroups: [""]
    resources: [services]
    verbs: [create, patch, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "headgate:{{ .Release.Namespace }}:gateways"
  labels:
    {{- include "headgate.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "headgate:{{ .Release.Namespace }}:gateways"
subjects:
  {{- include "headgate.subjects" . | nindent 2 }}
{{- if .Values.gateway.className }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ .Values.gateway.className | quote }}
  labels:
    {{- include "headgate.labels" . | nindent 4 }}
spec:
  controllerName: {{ required "controllerName is required" .Values.controllerName | quote }}
{{- end }}
{{- end }}
