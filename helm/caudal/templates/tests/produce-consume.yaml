{{- /* The pod has no identity, so it needs an open listener and no access rules. */}}
{{- $port := ternary 9092 0 (empty .Values.cluster.spec.listeners) }}
{{- range reverse (default (list) .Values.cluster.spec.listeners) }}
{{- if and (eq (default "Internal" .type) "Internal") (not .tls) (not .authentication) }}{{ $port = int .port }}{{ end }}
{{- end }}
{{- if and .Values.tests.enabled (include "caudal.knowsHooks" .) .Values.cluster.create $port (not (.Values.cluster.spec.security).authorization) }}
{{- $bootstrap := printf "%s-bootstrap.%s.svc:%d" .Values.cluster.name .Release.Namespace $port }}
{{- /* The record contains the uid of the pod, so that the consumer cannot accept a record of an earlier run. */}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "caudal.fullname" . }}-test-produce-consume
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
  initContainers:
    - name: produce
      {{- include "caudal.container" . | nindent 6 }}
      command: [sh, -ec]
      args:
        - |
          caudal=/opt/caudal/bin/caudal
          $caudal topic create helm-test --if-not-exists --partitions 1 --config retention.ms=3600000 --timeout 60s
          echo "$RECORD" | $caudal produce helm-test --timeout 60s
      env: &env
        - name: CAUDAL_BOOTSTRAP_SERVERS
          value: {{ $bootstrap }}
        - name: RECORD
          valueFrom:
            fieldRef:
              fieldPath: metadata.uid
  containers:
    - name: consume
      {{- include "caudal.container" . | nindent 6 }}
      command: [sh, -ec]
      args:
        - /opt/caudal/bin/caudal consume helm-test --from start --exit --timeout 60s | grep -x "$RECORD"
      env: *env
{{- end }}
