# Prometheus reads the metrics of region nodes, arbiters and edges. Its token permits no commands.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

# From the folder `monitoring`.
rule_files: [alarms.yaml]

scrape_configs:
  - job_name: region-node
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    authorization:
      credentials_file: /etc/boxoffice/reader-token
    static_configs:
      - labels: { region: east }
        targets: ["172.30.0.11:9080", "172.30.0.12:9080"]
      - labels: { region: west }
        targets: ["172.30.0.21:9080", "172.30.0.22:9080"]
      - labels: { region: south }
        targets: ["172.30.0.31:9080", "172.30.0.32:9080"]
  - job_name: arbiter
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    authorization:
      credentials_file: /etc/boxoffice/reader-token
    static_configs:
      - targets: ["172.30.0.41:9080", "172.30.0.42:9080", "172.30.0.43:9080"]
  - job_name: edge
    scheme: https
    tls_config: { ca_file: /etc/boxoffice/ca.pem }
    static_configs:
      - targets: ["172.30.0.51:9080", "172.30.0.52:9080"]
