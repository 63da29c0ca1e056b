# Prometheus reads the metrics of region nodes, arbiters and edges. Its tokens permit no commands.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

# From the folder `monitoring`.
rule_files: [alarms.yaml]

scrape_configs:
  # Each region has a token of its own. Alarms and dashboards need the same label `job` for all.
  - job_name: region-node-east
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    authorization:
      credentials_file: /etc/boxoffice/east-reader-token
    static_configs:
      - labels: { job: region-node, region: east }
        targets: ["172.30.0.11:9080", "172.30.0.12:9080"]
  - job_name: region-node-west
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    authorization:
      credentials_file: /etc/boxoffice/west-reader-token
    static_configs:
      - labels: { job: region-node, region: west }
        targets: ["172.30.0.21:9080", "172.30.0.22:9080"]
  - job_name: region-node-south
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    authorization:
      credentials_file: /etc/boxoffice/south-reader-token
    static_configs:
      - labels: { job: region-node, region: south }
        targets: ["172.30.0.31:9080", "172.30.0.32:9080"]
  - job_name: arbiter
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    authorization:
      credentials_file: /etc/boxoffice/arbiter-reader-token
    static_configs:
      - targets: ["172.30.0.41:9080", "172.30.0.42:9080", "172.30.0.43:9080"]
  - job_name: edge
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    static_configs:
      - targets: ["172.30.0.51:9080", "172.30.0.52:9080"]
