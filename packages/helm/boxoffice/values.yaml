# `boxoffice init` writes `region`, `enabled`, `tls` and `files`. Keep your values in a second file.
#
# Each server also takes `env` (a map), `podAnnotations`, `nodeSelector`, `tolerations` and
# `imageTag`. Each `service` also takes `annotations`, `loadBalancerClass` and
# `loadBalancerSourceRanges`, and each `storage` a `className`.

region: ""

image:
  repository: boxoffice
  tag: ""                     # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []             # names of Secrets

# Time in which a stopping node, proxy or edge still serves, so that balancers can drop it.
stopDelaySeconds: 10

# Migrates the database before an upgrade replaces any pod.
migration:
  enabled: true

# Nodes with all roles.
node:
  files: {}
  # All nodes end the buyers' TLS. No proxy runs; its `certificateSecret` and `service` still apply.
  tls: false
  replicas: 2
  storage: { size: 1Gi }
  resources:
    requests: { cpu: "1", memory: 1Gi }
  service: { type: ClusterIP }    # boxoffice-region: for operators, edges and other regions

# Further nodes that only serve requests. They have the `files` and `env` of `node`.
intake:
  enabled: true
  minReplicas: 1
  maxReplicas: 10
  cpuPercent: 50              # target, as a share of the requested CPU
  resources:
    requests: { cpu: "1", memory: 1Gi }

arbiter:
  enabled: false
  files: {}
  storage: { size: 10Gi }
  resources:
    requests: { cpu: 250m, memory: 512Mi }
  service: { type: ClusterIP }    # boxoffice-arbiter: for operators, regions and other arbiters

proxy:
  files: {}
  replicas: 2
  certificateSecret: boxoffice-public   # the shop's P-256 certificate, as tls.crt and tls.key
  resources:
    requests: { cpu: "1", memory: 1Gi }
  # Its balancer must keep idle connections for 90 s, or each poll costs a TLS handshake.
  service: { type: LoadBalancer }       # boxoffice-proxy: for buyers

edge:
  enabled: false
  files: {}
  storage: { size: 1Gi }
  resources:
    requests: { cpu: 250m, memory: 256Mi }
  service: { type: LoadBalancer }       # boxoffice-dns: for resolvers
