{{- if and .Values.tests.enabled (include "caudal.knowsHooks" .) }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "caudal.fullname" . }}-test-operator
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "caudal.labels" (dict "root" . "component" "helm-test" "more" .Values.podLabels) | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "caudal.podSpec" . | nindent 2 }}
  automountServiceAccountToken: false
  containers:
    - name: ready
      {{- include "caudal.container" . | nindent 6 }}
      command: [node, -e]
      args:
        - >-
          fetch('http://{{ include "caudal.fullname" . }}:8080/readyz')
          .then(async (answer) => { console.log(answer.status, await answer.text()); process.exit(answer.ok ? 0 : 1); })
          .catch((error) => { console.error(String(error.cause ?? error)); process.exit(1); })
{{- end }}
