{{- if .Values.migration.enabled }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade"
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $migration := dict "root" . "name" "migration" "values" (omit .Values.node "storage")
  "server" "node" "args" (list "--migrate") "annotations" $hook }}
# The nodes' Secret still has the old files when this hook runs.
{{ include "boxoffice.secret" $migration }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "boxoffice.metadata" $migration | nindent 2 }}
  annotations: {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-weight: "1"
spec:
  backoffLimit: 1
  template: {{- include "boxoffice.pod" $migration | nindent 4 }}
{{- end }}
