{{- define "boxoffice.edgeContainer" -}}
ports:
  - { name: dns-udp, containerPort: 5353, protocol: UDP }
  - { name: dns-tcp, containerPort: 5353, protocol: TCP }
  - { name: operators, containerPort: 9080 }
{{ include "boxoffice.probes" (dict
  "alive" "httpGet: { scheme: HTTPS, port: operators, path: /healthz }"
  "ready" "httpGet: { scheme: HTTPS, port: operators, path: /readyz }") }}
{{ include "boxoffice.stopDelay" . }}
{{- end }}

{{- if .Values.edge.enabled }}
{{- $edge := dict "root" . "name" "edge" "values" .Values.edge "server" "edge"
  "container" "boxoffice.edgeContainer" }}
{{ include "boxoffice.secret" $edge }}
---
# One pod with a volume, because an edge stores the operators' drains.
{{ include "boxoffice.statefulSet" $edge }}
---
{{ include "boxoffice.service" (dict "root" . "name" "edge" "values" .Values.edge "object" "dns") }}
  ports:
    - { name: dns-udp, port: 53, targetPort: dns-udp, protocol: UDP }
    - { name: dns-tcp, port: 53, targetPort: dns-tcp, protocol: TCP }
---
{{ include "boxoffice.service" (dict
  "root" . "name" "edge" "service" (dict "type" "ClusterIP") "values" .Values.edge) }}
  ports:
    - { name: operators, port: 9080, targetPort: operators }
{{- end }}
