# Three regions, three arbiters, two edges and sandbox payments, each server in its own container.
#
# Start it with `cargo ops docker up`. That builds the images, writes a folder with configuration
# and secrets for each container below $BOXOFFICE_CONTAINERS, and runs this file with
# `docker compose` or `docker-compose` 1.29.
#
# PostgreSQL and Redis are only in their region's private network. The network `wide-area` joins the
# regions, and only ports for buyers are published, on loopback. Addresses are fixed, because the
# configuration names them (ops/lab/src/full_cluster/layout.rs).
#
# The labels contain checksums of the configuration, so that `up` replaces containers when only
# their configuration has changed. The image `boxoffice` changes together with the configuration.

x-health-check: &health-check
  interval: 10s
  timeout: 6s
  retries: 6
  start_period: 120s

# No container runs as root or can change its image. Its group may read its configuration.
x-restrictions: &restrictions
  group_add: ["${BOXOFFICE_GID:?start this file with: cargo ops docker up}"]
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: on-failure

x-postgres: &postgres
  <<: *restrictions
  image: boxoffice-servers
  labels: { boxoffice.configuration: "${BOXOFFICE_POSTGRES_CONFIGURATION:-}" }
  user: postgres
  command: ["sh", "/etc/boxoffice/start-postgres.sh"]
  # A fast shutdown with a checkpoint.
  stop_signal: SIGINT
  stop_grace_period: 60s
  healthcheck:
    <<: *health-check
    test: ["CMD", "/usr/lib/postgresql/15/bin/pg_isready", "--host=127.0.0.1"]

x-redis: &redis
  <<: *restrictions
  image: boxoffice-servers
  labels: { boxoffice.configuration: "${BOXOFFICE_REDIS_CONFIGURATION:-}" }
  user: redis
  command: ["sh", "/etc/boxoffice/start-redis.sh"]
  stop_grace_period: 30s
  healthcheck:
    <<: *health-check
    test:
      - CMD-SHELL
      - >-
        REDISCLI_AUTH=$$(cat /etc/boxoffice/password)
        redis-cli --tls --cacert /etc/boxoffice/ca.pem ping | grep -q PONG

x-redis-replica: &redis-replica
  <<: *redis
  healthcheck:
    <<: *health-check
    test:
      - CMD-SHELL
      - >-
        REDISCLI_AUTH=$$(cat /etc/boxoffice/password)
        redis-cli --tls --cacert /etc/boxoffice/ca.pem info replication
        | grep -q -e master_link_status:up -e role:master

x-node: &node
  <<: *restrictions
  image: boxoffice
  command: ["region-node", "--config", "/etc/boxoffice/node.toml"]
  extra_hosts: ["payments.localhost:172.30.0.61"]
  stop_grace_period: 40s
  healthcheck:
    <<: *health-check
    test: ["CMD", "ops", "docker", "probe", "http://127.0.0.1:8080/readyz"]

x-haproxy: &haproxy
  <<: *restrictions
  image: boxoffice-servers
  labels: { boxoffice.configuration: "${BOXOFFICE_HAPROXY_CONFIGURATION:-}" }
  user: haproxy
  command: ["haproxy", "-db", "-f", "/etc/boxoffice/haproxy.cfg"]
  healthcheck:
    <<: *health-check
    # A node answers through HAProxy. The image has no HTTP client.
    test:
      - CMD
      - bash
      - -c
      - |
        exec 3<>/dev/tcp/$$HOSTNAME/8080
        printf 'GET /healthz HTTP/1.1\r\nHost: region\r\nConnection: close\r\n\r\n' >&3
        grep -q ' 200 ' <&3

x-arbiter: &arbiter
  <<: *restrictions
  image: boxoffice
  command: ["quota-arbiter", "--config", "/etc/boxoffice/arbiter.toml"]
  stop_grace_period: 15s
  healthcheck:
    <<: *health-check
    test: &operators-port-is-ready
      - CMD
      - ops
      - docker
      - probe
      - --ca-file=/etc/boxoffice/ca.pem
      - https://127.0.0.1:9080/readyz

x-edge: &edge
  <<: *restrictions
  image: boxoffice
  command: ["edge", "--config", "/etc/boxoffice/edge.toml"]
  environment:
    BOXOFFICE_EDGE_STATE_FOLDER: /var/lib/boxoffice
  stop_grace_period: 15s
  healthcheck:
    <<: *health-check
    test: *operators-port-is-ready

services:
  east-postgres:
    <<: *postgres
    container_name: boxoffice-east-postgres
    networks:
      east: { ipv4_address: 172.30.1.2 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/east-postgres:/etc/boxoffice:ro
      - east-postgres:/var/lib/postgresql
  east-postgres-standby:
    <<: *postgres
    container_name: boxoffice-east-postgres-standby
    depends_on:
      east-postgres: { condition: service_healthy }
    networks:
      east: { ipv4_address: 172.30.1.4 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/east-postgres-standby:/etc/boxoffice:ro
      - east-postgres-standby:/var/lib/postgresql
  east-redis:
    <<: *redis
    container_name: boxoffice-east-redis
    networks:
      east: { ipv4_address: 172.30.1.3 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/east-redis:/etc/boxoffice:ro
      - east-redis:/var/lib/redis
  east-redis-replica:
    <<: *redis-replica
    container_name: boxoffice-east-redis-replica
    depends_on:
      east-redis: { condition: service_healthy }
    networks:
      east: { ipv4_address: 172.30.1.5 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/east-redis-replica:/etc/boxoffice:ro
      - east-redis-replica:/var/lib/redis
  east-node-1:
    <<: *node
    container_name: boxoffice-east-node-1
    depends_on:
      east-postgres-standby: { condition: service_healthy }
      east-redis-replica: { condition: service_healthy }
    networks:
      wide-area: { ipv4_address: 172.30.0.11 }
      east: { ipv4_address: 172.30.1.11 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/east-node-1:/etc/boxoffice:ro
      - east-node-1:/var/lib/boxoffice
  east-node-2:
    <<: *node
    container_name: boxoffice-east-node-2
    depends_on:
      east-node-1: { condition: service_healthy }
    networks:
      wide-area: { ipv4_address: 172.30.0.12 }
      east: { ipv4_address: 172.30.1.12 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/east-node-2:/etc/boxoffice:ro
      - east-node-2:/var/lib/boxoffice
  east-haproxy:
    <<: *haproxy
    container_name: boxoffice-east-haproxy
    networks:
      wide-area: { ipv4_address: 172.30.0.10 }
    ports: ["127.0.11.1:8080:8080"]
    volumes:
      - ${BOXOFFICE_CONTAINERS}/east-haproxy:/etc/boxoffice:ro

  west-postgres:
    <<: *postgres
    container_name: boxoffice-west-postgres
    networks:
      west: { ipv4_address: 172.30.2.2 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/west-postgres:/etc/boxoffice:ro
      - west-postgres:/var/lib/postgresql
  west-postgres-standby:
    <<: *postgres
    container_name: boxoffice-west-postgres-standby
    depends_on:
      west-postgres: { condition: service_healthy }
    networks:
      west: { ipv4_address: 172.30.2.4 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/west-postgres-standby:/etc/boxoffice:ro
      - west-postgres-standby:/var/lib/postgresql
  west-redis:
    <<: *redis
    container_name: boxoffice-west-redis
    networks:
      west: { ipv4_address: 172.30.2.3 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/west-redis:/etc/boxoffice:ro
      - west-redis:/var/lib/redis
  west-redis-replica:
    <<: *redis-replica
    container_name: boxoffice-west-redis-replica
    depends_on:
      west-redis: { condition: service_healthy }
    networks:
      west: { ipv4_address: 172.30.2.5 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/west-redis-replica:/etc/boxoffice:ro
      - west-redis-replica:/var/lib/redis
  west-node-1:
    <<: *node
    container_name: boxoffice-west-node-1
    depends_on:
      west-postgres-standby: { condition: service_healthy }
      west-redis-replica: { condition: service_healthy }
    networks:
      wide-area: { ipv4_address: 172.30.0.21 }
      west: { ipv4_address: 172.30.2.11 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/west-node-1:/etc/boxoffice:ro
      - west-node-1:/var/lib/boxoffice
  west-node-2:
    <<: *node
    container_name: boxoffice-west-node-2
    depends_on:
      west-node-1: { condition: service_healthy }
    networks:
      wide-area: { ipv4_address: 172.30.0.22 }
      west: { ipv4_address: 172.30.2.12 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/west-node-2:/etc/boxoffice:ro
      - west-node-2:/var/lib/boxoffice
  west-haproxy:
    <<: *haproxy
    container_name: boxoffice-west-haproxy
    networks:
      wide-area: { ipv4_address: 172.30.0.20 }
    ports: ["127.0.12.1:8080:8080"]
    volumes:
      - ${BOXOFFICE_CONTAINERS}/west-haproxy:/etc/boxoffice:ro

  south-postgres:
    <<: *postgres
    container_name: boxoffice-south-postgres
    networks:
      south: { ipv4_address: 172.30.3.2 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/south-postgres:/etc/boxoffice:ro
      - south-postgres:/var/lib/postgresql
  south-postgres-standby:
    <<: *postgres
    container_name: boxoffice-south-postgres-standby
    depends_on:
      south-postgres: { condition: service_healthy }
    networks:
      south: { ipv4_address: 172.30.3.4 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/south-postgres-standby:/etc/boxoffice:ro
      - south-postgres-standby:/var/lib/postgresql
  south-redis:
    <<: *redis
    container_name: boxoffice-south-redis
    networks:
      south: { ipv4_address: 172.30.3.3 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/south-redis:/etc/boxoffice:ro
      - south-redis:/var/lib/redis
  south-redis-replica:
    <<: *redis-replica
    container_name: boxoffice-south-redis-replica
    depends_on:
      south-redis: { condition: service_healthy }
    networks:
      south: { ipv4_address: 172.30.3.5 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/south-redis-replica:/etc/boxoffice:ro
      - south-redis-replica:/var/lib/redis
  south-node-1:
    <<: *node
    container_name: boxoffice-south-node-1
    depends_on:
      south-postgres-standby: { condition: service_healthy }
      south-redis-replica: { condition: service_healthy }
    networks:
      wide-area: { ipv4_address: 172.30.0.31 }
      south: { ipv4_address: 172.30.3.11 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/south-node-1:/etc/boxoffice:ro
      - south-node-1:/var/lib/boxoffice
  south-node-2:
    <<: *node
    container_name: boxoffice-south-node-2
    depends_on:
      south-node-1: { condition: service_healthy }
    networks:
      wide-area: { ipv4_address: 172.30.0.32 }
      south: { ipv4_address: 172.30.3.12 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/south-node-2:/etc/boxoffice:ro
      - south-node-2:/var/lib/boxoffice
  south-haproxy:
    <<: *haproxy
    container_name: boxoffice-south-haproxy
    networks:
      wide-area: { ipv4_address: 172.30.0.30 }
    ports: ["127.0.13.1:8080:8080"]
    volumes:
      - ${BOXOFFICE_CONTAINERS}/south-haproxy:/etc/boxoffice:ro

  arbiter-1:
    <<: *arbiter
    container_name: boxoffice-arbiter-1
    networks:
      wide-area: { ipv4_address: 172.30.0.41 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/arbiter-1:/etc/boxoffice:ro
      - arbiter-1:/var/lib/boxoffice
  arbiter-2:
    <<: *arbiter
    container_name: boxoffice-arbiter-2
    networks:
      wide-area: { ipv4_address: 172.30.0.42 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/arbiter-2:/etc/boxoffice:ro
      - arbiter-2:/var/lib/boxoffice
  arbiter-3:
    <<: *arbiter
    container_name: boxoffice-arbiter-3
    networks:
      wide-area: { ipv4_address: 172.30.0.43 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/arbiter-3:/etc/boxoffice:ro
      - arbiter-3:/var/lib/boxoffice

  edge-1:
    <<: *edge
    container_name: boxoffice-edge-1
    networks:
      wide-area: { ipv4_address: 172.30.0.51 }
    ports: ["127.0.31.1:5353:5353/udp", "127.0.31.1:5353:5353/tcp"]
    volumes:
      - ${BOXOFFICE_CONTAINERS}/edge-1:/etc/boxoffice:ro
      - edge-1:/var/lib/boxoffice
  edge-2:
    <<: *edge
    container_name: boxoffice-edge-2
    networks:
      wide-area: { ipv4_address: 172.30.0.52 }
    ports: ["127.0.32.1:5353:5353/udp", "127.0.32.1:5353:5353/tcp"]
    volumes:
      - ${BOXOFFICE_CONTAINERS}/edge-2:/etc/boxoffice:ro
      - edge-2:/var/lib/boxoffice

  sandbox:
    <<: *restrictions
    image: boxoffice
    container_name: boxoffice-sandbox
    command:
      - ops
      - sandbox
      - --listen=0.0.0.0:8090
      - --base-url=http://payments.localhost:8090
      - --secret-key-file=/etc/boxoffice/payment-key
      - --control-token-file=/etc/boxoffice/sandbox-control-token
      - --region-secrets-folder=/etc/boxoffice
      - --record=/var/lib/boxoffice/record
      - --region-webhook-url=east=http://172.30.0.10:8080/v1/webhooks/stripe
      - --region-webhook-url=west=http://172.30.0.20:8080/v1/webhooks/stripe
      - --region-webhook-url=south=http://172.30.0.30:8080/v1/webhooks/stripe
    healthcheck:
      <<: *health-check
      test: ["CMD", "ops", "docker", "probe", "http://127.0.0.1:8090/healthz"]
    networks:
      wide-area: { ipv4_address: 172.30.0.61 }
    ports: ["127.0.0.1:8090:8090"]
    volumes:
      - ${BOXOFFICE_CONTAINERS}/sandbox:/etc/boxoffice:ro
      - sandbox:/var/lib/boxoffice

  prometheus:
    <<: *restrictions
    image: boxoffice-servers
    labels: { boxoffice.configuration: "${BOXOFFICE_PROMETHEUS_CONFIGURATION:-}" }
    container_name: boxoffice-prometheus
    user: prometheus
    command:
      - prometheus
      - --config.file=/etc/boxoffice/prometheus.yaml
      - --storage.tsdb.path=/var/lib/prometheus/metrics2
    healthcheck:
      <<: *health-check
      test:
        - CMD
        - bash
        - -c
        - |
          exec 3<>/dev/tcp/127.0.0.1/9090
          printf 'GET /-/ready HTTP/1.1\r\nHost: prometheus\r\nConnection: close\r\n\r\n' >&3
          grep -q ' 200 ' <&3
    networks:
      wide-area: { ipv4_address: 172.30.0.63 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/prometheus:/etc/boxoffice:ro
      - prometheus:/var/lib/prometheus/metrics2

  # Operators run commands here: docker exec boxoffice-operator ops status
  operator:
    <<: *restrictions
    image: boxoffice
    container_name: boxoffice-operator
    command: ["sleep", "infinity"]
    stop_signal: SIGKILL
    environment:
      BOXOFFICE_HOME: /etc/boxoffice
    networks:
      wide-area: { ipv4_address: 172.30.0.62 }
    volumes:
      - ${BOXOFFICE_CONTAINERS}/operator:/etc/boxoffice:ro
      - operator:/var/lib/boxoffice

networks:
  wide-area:
    ipam: { config: [{ subnet: 172.30.0.0/24 }] }
  east:
    internal: true
    ipam: { config: [{ subnet: 172.30.1.0/24 }] }
  west:
    internal: true
    ipam: { config: [{ subnet: 172.30.2.0/24 }] }
  south:
    internal: true
    ipam: { config: [{ subnet: 172.30.3.0/24 }] }

volumes:
  east-postgres:
  east-postgres-standby:
  east-redis:
  east-redis-replica:
  east-node-1:
  east-node-2:
  west-postgres:
  west-postgres-standby:
  west-redis:
  west-redis-replica:
  west-node-1:
  west-node-2:
  south-postgres:
  south-postgres-standby:
  south-redis:
  south-redis-replica:
  south-node-1:
  south-node-2:
  arbiter-1:
  arbiter-2:
  arbiter-3:
  edge-1:
  edge-2:
  sandbox:
  prometheus:
  operator:
