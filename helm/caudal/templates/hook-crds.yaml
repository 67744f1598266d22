{{- if .Values.crds.upgrade }}
{{- $root := . }}
{{- $name := printf "%s-crds" (include "caudal.fullname" .) }}
{{- $cluster := printf "%s-%s" .Release.Namespace $name }}
{{- $subject := dict "kind" "ServiceAccount" "name" $name "namespace" .Release.Namespace }}
{{- /* Helm installs missing CRDs from crds/ but never updates them. This Job updates them to the version of the image. */}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "crds") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "crds") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  {{- toYaml (.Files.Get "files/crds-rules.yaml" | fromYaml).everywhere | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "crds") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}
subjects:
  - {{- toYaml $subject | nindent 4 }}
{{- end }}
{{- $spec := include "caudal.hookJob" (dict "root" $root "name" "crds" "timeout" 120 "args" (list "operator" "install-crds")) }}
{{- /* kubectl neither deletes a Job nor can it change one. So another spec gets another name, and a finished Job expires. */}}
{{- if not (include "caudal.knowsHooks" .) }}
{{- $name = printf "%s-%s" $name (sha256sum $spec | trunc 7) }}
{{- $spec = printf "ttlSecondsAfterFinished: 3600\n%s" $spec }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "crds") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-5"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- $spec | nindent 2 }}
{{- end }}
