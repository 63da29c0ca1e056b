# Boxoffice's own programs. `cargo ops docker image` builds this image in a folder with the programs,
# which cargo has compiled on this machine, and its certificate authorities.
# The base is Debian with HAProxy and the Noto fonts, from servers.Dockerfile.
FROM boxoffice-runtime
# The only folder that a container may write to. Volumes take over its owner.
RUN install -d -o 10001 -g 10001 -m 0700 /var/lib/boxoffice
COPY ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY boxoffice /usr/bin/
# For compose.yaml and the drills.
COPY edge ops quota-arbiter region-node /usr/local/bin/
USER 10001:10001
WORKDIR /var/lib/boxoffice
