{{/*
Parts that the servers share. Each takes a dictionary with `root` (the chart's context), `name`
(the component) and `values` (its section of the values).

Names of objects are fixed, because configurations and certificates contain them: a namespace holds
one region.
*/}}

{{- define "boxoffice.selector" -}}
app.kubernetes.io/name: boxoffice
app.kubernetes.io/component: {{ .name }}
{{- end }}

{{- define "boxoffice.labels" -}}
{{ include "boxoffice.selector" . }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
{{- end }}

{{/* `object` replaces the component in the object's name. */}}
{{- define "boxoffice.metadata" -}}
name: boxoffice-{{ .object | default .name }}
namespace: {{ .root.Release.Namespace | quote }}
labels: {{- include "boxoffice.labels" . | nindent 2 }}
{{- end }}

{{- define "boxoffice.secret" -}}
apiVersion: v1
kind: Secret
metadata: {{- include "boxoffice.metadata" . | nindent 2 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- range $name, $text := .values.files }}
  {{ quote $name }}: {{ b64enc $text | quote }}
  {{- end }}
{{- end }}

{{/*
Checksum of the files that a server reads only at its start. The authority is among them, because
not every client reloads it. The names are those of `boxoffice init`.
*/}}
{{- define "boxoffice.checksum" -}}
{{- $reloaded := printf `\.pem$|^%s-(key-ring\.json|payment-key|webhook-secret)$`
  .root.Values.region }}
{{- $readOnce := dict }}
{{- range $name, $text := .values.files }}
{{- if or (eq $name "ca.pem") (not (regexMatch $reloaded $name)) }}
{{- $_ := set $readOnce $name $text }}
{{- end }}
{{- end }}
{{- toJson $readOnce | sha256sum }}
{{- end }}

{{/*
A pod. Further keys: `server` and `args` for `boxoffice serve`; `secret`, if the files are those of
another component; `container`, the name of a template with ports and probes (a job has none).
*/}}
{{- define "boxoffice.pod" -}}
{{- $image := .root.Values.image }}
{{- $endsTls := or (eq .name "proxy") (and .root.Values.node.tls (eq .server "node")) }}
{{- $tag := .values.imageTag | default $image.tag | default .root.Chart.AppVersion -}}
metadata:
  labels: {{- include "boxoffice.labels" . | nindent 4 }}
    {{- if has .name (list "node" "intake") }}
    boxoffice/behind-proxy: "true"
    {{- end }}
  annotations:
    checksum/files: {{ include "boxoffice.checksum" . | quote }}
    {{- with .values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  # Variables such as BOXOFFICE_ARBITER_PORT have the prefix of configuration keys.
  enableServiceLinks: false
  automountServiceAccountToken: false
  restartPolicy: {{ if .container }}Always{{ else }}Never{{ end }}
  terminationGracePeriodSeconds: {{ add .root.Values.stopDelaySeconds 60 }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  {{- with $image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  {{- with pick .values "nodeSelector" "tolerations" }}{{ toYaml . | nindent 2 }}{{ end }}
  # Unlike spread constraints, these also count machines that have no zone.
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - weight: 100
          podAffinityTerm:
            topologyKey: {{ . }}
            labelSelector:
              matchLabels: {{- include "boxoffice.selector" $ | nindent 16 }}
        {{- end }}
  containers:
    - name: {{ .name }}
      image: {{ printf "%s:%s" $image.repository $tag | quote }}
      imagePullPolicy: {{ $image.pullPolicy }}
      command: [boxoffice, serve, {{ .server }}, --config, /etc/boxoffice/config.toml]
      {{- with .args }}
      args: {{ toJson . }}
      {{- end }}
      {{- with .values.env }}
      env:
        {{- range $name, $value := . }}
        - { name: {{ quote $name }}, value: {{ quote $value }} }
        {{- end }}
      {{- end }}
      {{- if .container }}{{ include .container . | nindent 6 }}{{ end }}
      resources: {{- toYaml .values.resources | nindent 8 }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: files, mountPath: /etc/boxoffice, readOnly: true }
        - { name: state, mountPath: /var/lib/boxoffice }
        {{- if $endsTls }}
        - { name: certificate, mountPath: /etc/boxoffice-public, readOnly: true }
        {{- end }}
  volumes:
    # 288 is mode 0440. Servers refuse secrets with the default mode, 0644.
    - name: files
      secret: { secretName: boxoffice-{{ .secret | default .name }}, defaultMode: 288 }
    {{- if $endsTls }}
    - name: certificate
      secret:
        secretName: {{ quote .root.Values.proxy.certificateSecret }}
        defaultMode: 288
        # A proxy waits for the certificate itself.
        optional: {{ eq .name "proxy" }}
    {{- end }}
    {{- if not .values.storage }}
    - { name: state, emptyDir: {} }
    {{- end }}
{{- end }}

{{/* Takes the actions `alive` and `ready`. A busy server has a minute before its restart. */}}
{{- define "boxoffice.probes" -}}
startupProbe: { {{ .alive }}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150 }
livenessProbe: { {{ .alive }}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
readinessProbe: { {{ .ready }}, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 3 }
{{- end }}

{{/* For servers that close their ports at SIGTERM. */}}
{{- define "boxoffice.stopDelay" -}}
lifecycle:
  preStop:
    exec: { command: [sleep, {{ quote .root.Values.stopDelaySeconds }}] }
{{- end }}

{{- define "boxoffice.statefulSet" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "boxoffice.metadata" . | nindent 2 }}
spec:
  serviceName: boxoffice-{{ .serviceName | default .name }}
  replicas: {{ .values.replicas | default 1 }}
  # A pod that is not ready must not keep the others from starting.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .minReadySeconds | default 0 }}
  selector:
    matchLabels: {{- include "boxoffice.selector" . | nindent 6 }}
  template: {{- include "boxoffice.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: state }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .values.storage.size }} }
{{- end }}

{{- define "boxoffice.deployment" -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "boxoffice.metadata" . | nindent 2 }}
spec:
  {{- with .values.replicas }}
  replicas: {{ . }}
  {{- end }}
  minReadySeconds: {{ .minReadySeconds }}
  strategy:
    rollingUpdate: { maxUnavailable: 0 }
  selector:
    matchLabels: {{- include "boxoffice.selector" . | nindent 6 }}
  template: {{- include "boxoffice.pod" . | nindent 4 }}
{{- end }}

{{- define "boxoffice.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "boxoffice.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "boxoffice.selector" . | nindent 6 }}
{{- end }}

{{/*
A Service up to its ports, which the caller appends. `service` replaces `values.service`, and
`selector` the labels of the component.
*/}}
{{- define "boxoffice.service" -}}
{{- $service := .service | default .values.service -}}
apiVersion: v1
kind: Service
metadata: {{- include "boxoffice.metadata" . | nindent 2 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec: {{- omit $service "annotations" | toYaml | nindent 2 }}
  {{- if ne $service.type "ClusterIP" }}
  # Keeps the client's address, which limits and geographic answers need.
  externalTrafficPolicy: Local
  {{- end }}
  selector: {{- .selector | default (include "boxoffice.selector" .) | nindent 4 }}
{{- end }}
