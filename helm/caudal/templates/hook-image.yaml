{{- if and .Values.crds.upgrade (include "caudal.knowsHooks" .) }}
{{- /* Helm reports only the name of a failed Job. This Job runs first, and its name tells users that the image cannot be pulled. */}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "caudal.fullname" . }}-pull-image
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "pull-image") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-20"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "caudal.hookJob" (dict "root" . "name" "pull-image" "timeout" 120 "anonymous" true "args" (list "--version")) | nindent 2 }}
{{- end }}
