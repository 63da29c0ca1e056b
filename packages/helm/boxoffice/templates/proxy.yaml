{{- define "boxoffice.proxyContainer" -}}
ports:
  - { name: https, containerPort: 8443 }
  - { name: http, containerPort: 8080 }
# An HTTP probe would test the nodes. Without them, a proxy still has to show its waiting page.
# It opens the port for HTTPS when it has a certificate.
{{ include "boxoffice.probes" (dict
  "alive" "tcpSocket: { port: http }"
  "ready" "tcpSocket: { port: https }") }}
{{ include "boxoffice.stopDelay" . }}
{{- end }}

{{- $proxy := dict "root" . "name" "proxy" "values" .Values.proxy "server" "edge"
  "args" (list "proxy" .Values.region) "container" "boxoffice.proxyContainer"
  "minReadySeconds" .Values.stopDelaySeconds }}
{{- if .Values.node.tls }}
{{- /* The Service keeps its name, and so its address, when the nodes take over. */}}
{{- $_ := set $proxy "selector" `boxoffice/behind-proxy: "true"` }}
{{- else }}
{{ include "boxoffice.secret" $proxy }}
---
{{ include "boxoffice.deployment" $proxy }}
---
{{ include "boxoffice.disruptionBudget" $proxy }}
---
{{- end }}
{{ include "boxoffice.service" $proxy }}
  ports:
    - { name: https, port: 443, targetPort: https }
    - { name: http, port: 80, targetPort: http }
