{{- /* The Lease for the leader election of the operators. It belongs to the chart, so that `helm uninstall` deletes it. */}}
{{- if ne (toString (.Values.lease).create) "false" }}
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: caudal-operator-{{ include "caudal.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.operatorLabels" . | nindent 4 }}
    caudal.dev/installation: ""
  annotations:
    caudal.dev/namespaces: {{ join "," .Values.watchNamespaces | quote }}
{{- end }}
