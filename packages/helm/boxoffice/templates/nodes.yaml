{{- define "boxoffice.nodeContainer" -}}
ports:
  - { name: public, containerPort: 8080 }
  - { name: operators, containerPort: 9080 }
  - { name: peers, containerPort: 7400 }
  {{- if .root.Values.node.tls }}
  - { name: https, containerPort: 8443 }
  - { name: http, containerPort: 8081 }
  {{- end }}
# Only the operators' port is open while a node waits for its database. /readyz fails on all nodes
# when Redis does: as a probe, it would stop payments too.
{{ include "boxoffice.probes" (dict
  "alive" "httpGet: { scheme: HTTPS, port: operators, path: /healthz }"
  "ready" "httpGet: { scheme: HTTPS, port: operators, path: /servingz }") }}
{{- end }}

{{- if and .Values.node.tls (not (contains "[public.tls]" (get .Values.node.files "config.toml"))) }}
{{- fail `node.tls needs [public.tls]: set tls = "node" in the region, and run boxoffice init` }}
{{- end }}
{{- $delay := mul .Values.stopDelaySeconds 1000 | toString }}
{{- $defaults := dict "env" (dict "BOXOFFICE_NODE_PUBLIC__STOP_DELAY_MS" $delay) }}
{{- $values := merge (deepCopy .Values.node) $defaults }}
{{- /* Proxies must find a new node before the next one stops, and DNS may be 30 s behind. */}}
{{- $shared := dict "server" "node" "container" "boxoffice.nodeContainer" "minReadySeconds" 40 }}
{{- $node := merge (dict "root" . "name" "node" "values" $values "serviceName" "nodes") $shared }}
{{ include "boxoffice.secret" $node }}
---
{{ include "boxoffice.statefulSet" $node }}
---
{{ include "boxoffice.disruptionBudget" $node }}
---
{{ include "boxoffice.service" (dict "root" . "name" "node" "values" $values "object" "region") }}
  ports:
    - { name: public, port: 8080, targetPort: public }
    - { name: operators, port: 9080, targetPort: operators }
    - { name: peers, port: 7400, targetPort: peers }
---
# Proxies look this name up to find all nodes.
apiVersion: v1
kind: Service
metadata: {{- include "boxoffice.metadata" (dict "root" . "name" "nodes") | nindent 2 }}
spec:
  clusterIP: None
  selector:
    boxoffice/behind-proxy: "true"
  ports:
    - { name: public, port: 8080, targetPort: public }

{{- if .Values.intake.enabled }}
{{- if gt (int .Values.intake.minReplicas) (int .Values.intake.maxReplicas) }}
{{- fail "intake.minReplicas is above intake.maxReplicas: raise the maximum too" }}
{{- end }}
{{- $own := merge (deepCopy .Values.intake) (pick $values "files" "env" "imageTag") }}
{{- $intake := merge (dict "root" . "name" "intake" "values" $own "secret" "node"
  "args" (list "--roles" "intake")) $shared }}
---
{{ include "boxoffice.deployment" $intake }}
---
{{ include "boxoffice.disruptionBudget" $intake }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{- include "boxoffice.metadata" $intake | nindent 2 }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: boxoffice-intake }
  minReplicas: {{ $own.minReplicas }}
  maxReplicas: {{ $own.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: {{ $own.cpuPercent }} }
  behavior:
    # The waiting buyers of each removed node connect to the others at once.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies:
        - { type: Pods, value: 1, periodSeconds: 60 }
{{- end }}
