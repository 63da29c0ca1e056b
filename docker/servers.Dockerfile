# Debian with more packages, such as PostgreSQL and Redis. Where Debian's image cannot be pulled,
# `cargo ops docker up` builds the same image with debian-image.sh.
FROM debian:bookworm-slim
ARG PACKAGES
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $PACKAGES \
    && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/15
