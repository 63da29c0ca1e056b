# Debian's PostgreSQL, Redis, HAProxy and Prometheus. Where Debian's image cannot be pulled,
# `cargo ops docker up` builds the same image with debian-image.sh.
FROM debian:bookworm-slim
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        haproxy postgresql-15 prometheus redis-server \
    && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/15
