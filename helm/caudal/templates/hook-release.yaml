{{- /*
This Job deletes Topics, so only an uninstall may run it. Helm's record of the release cannot prove an uninstall: Flux may keep it in
another namespace, and Argo CD has none. So plain YAML lacks the Job. Some output still has it, such as that of `helm get hooks`.
kubectl then creates the ConfigMap below too, and the Job does nothing. Argo CD ignores that ConfigMap, and Helm creates it only for
a moment, after a rollback.
*/}}
{{- if and .Values.releaseFinalizers.enabled (include "caudal.knowsHooks" .) }}
{{- $root := . }}
{{- $name := printf "%s-release" (include "caudal.fullname" .) }}
{{- $cluster := printf "%s-%s" .Release.Namespace $name }}
{{- $subject := dict "kind" "ServiceAccount" "name" $name "namespace" .Release.Namespace }}
{{- $rules := .Files.Get "files/release-rules.yaml" | fromYaml }}
{{- $args := list "operator" "release" (printf "--instance=%s" .Release.Name) (printf "--deployment=%s/%s" .Release.Namespace (include "caudal.fullname" .)) (printf "--lease-name=caudal-operator-%s" (include "caudal.fullname" .)) (printf "--timeout=%ds" (int .Values.releaseFinalizers.timeoutSeconds)) }}
{{- range .Values.watchNamespaces }}
{{- $args = append $args (printf "--namespace=%s" .) }}
{{- end }}
{{- $mark := printf "%s-plain-yaml" (include "caudal.fullname" .) }}
{{- $fromMark := dict "configMapKeyRef" (dict "name" $mark "key" "applied" "optional" true) }}
{{- $env := list (dict "name" "APPLIED_AS_PLAIN_YAML" "valueFrom" $fromMark) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $mark }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "release") | nindent 4 }}
  annotations:
    helm.sh/hook: post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  applied: "true"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "release") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "release") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  {{- toYaml $rules.own | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "release") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - {{- toYaml $subject | nindent 4 }}
{{- $everywhere := $rules.everywhere }}
{{- if not .Values.watchNamespaces }}
{{- $everywhere = concat $rules.watched $rules.everywhere }}
{{- end }}
{{- range concat (list "") .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "ClusterRole" "Role" (eq . "") }}
metadata:
  {{- if eq . "" }}
  name: {{ $cluster }}
  {{- else }}
  name: {{ $name }}-watched
  namespace: {{ . }}
  {{- end }}
  labels:
    {{- include "caudal.labels" (dict "root" $root "component" "release") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  {{- toYaml (ternary $everywhere $rules.watched (eq . "")) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "ClusterRoleBinding" "RoleBinding" (eq . "") }}
metadata:
  {{- if eq . "" }}
  name: {{ $cluster }}
  {{- else }}
  name: {{ $name }}-watched
  namespace: {{ . }}
  {{- end }}
  labels:
    {{- include "caudal.labels" (dict "root" $root "component" "release") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  {{- if eq . "" }}
  kind: ClusterRole
  name: {{ $cluster }}
  {{- else }}
  kind: Role
  name: {{ $name }}-watched
  {{- end }}
subjects:
  - {{- toYaml $subject | nindent 4 }}
{{- end }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "release") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "-5"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "caudal.hookJob" (dict "root" $root "name" "release" "timeout" (add .Values.releaseFinalizers.timeoutSeconds 30) "args" $args "env" $env) | nindent 2 }}
{{- end }}
