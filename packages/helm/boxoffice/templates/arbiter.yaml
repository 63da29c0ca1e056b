{{- define "boxoffice.arbiterContainer" -}}
ports:
  - { name: operators, containerPort: 9080 }
  - { name: peers, containerPort: 7400 }
{{ include "boxoffice.probes" (dict
  "alive" "httpGet: { scheme: HTTPS, port: operators, path: /healthz }"
  "ready" "httpGet: { scheme: HTTPS, port: operators, path: /readyz }") }}
{{- end }}

{{- if .Values.arbiter.enabled }}
{{- $arbiter := dict "root" . "name" "arbiter" "values" .Values.arbiter "server" "arbiter"
  "container" "boxoffice.arbiterContainer" }}
{{ include "boxoffice.secret" $arbiter }}
---
{{ include "boxoffice.statefulSet" $arbiter }}
---
{{ include "boxoffice.service" $arbiter }}
  # An arbiter is ready when it knows a leader, and the election needs this address.
  publishNotReadyAddresses: true
  ports:
    - { name: operators, port: 9080, targetPort: operators }
    - { name: peers, port: 7400, targetPort: peers }
{{- end }}
