#!/bin/sh
# Installs a Compose bundle with the image $1 into a temporary folder, and sells a ticket. Run it as
# root. It uses the default ports, on loopback. Without a registry, Debian's PostgreSQL stands for
# the seller's database, and Debian's Redis for the official image.
set -eu
cd "$(dirname "$0")/../.."
# shellcheck source=/dev/null
. packages/checks/machines.sh
use_image
debian=${image:?}
DESTDIR=$(mktemp -d)
export DESTDIR BOXOFFICE_IMAGE="${1:-boxoffice}" REDIS_IMAGE="$debian"
export COMPOSE_PROJECT_NAME=boxoffice-check-$$
label=com.docker.compose.project=$COMPOSE_PROJECT_NAME
containers() { docker ps --all --quiet --filter "label=$label"; }
finish() {
    [ $? = 0 ] || containers | xargs -rn 1 docker logs --tail 20
    containers | xargs -r docker rm --force >/dev/null
    rm -rf "$DESTDIR"
}
trap finish EXIT
boxoffice() {
    docker run --rm --user 0 --network host --volume "$DESTDIR:$DESTDIR" --workdir "$DESTDIR" \
        --env SSL_CERT_FILE=fullchain.pem "$BOXOFFICE_IMAGE" boxoffice --home state "$@"
}

openssl rand -hex 16 >"$DESTDIR/password"
postgres=$(docker run --detach --init --label "$label" --network host "$debian" sleep infinity)
docker exec "$postgres" pg_createcluster --port 5442 --start 15 seller >/dev/null
docker exec --interactive --user postgres "$postgres" psql --port 5442 <<END
CREATE ROLE boxoffice LOGIN PASSWORD '$(cat "$DESTDIR/password")';
CREATE DATABASE boxoffice OWNER boxoffice;
END

cat >"$DESTDIR/boxoffice.toml" <<END
target = "compose"
site = [{ name = "east-1", host = "localhost", region = "east", arbiter = true }]

[[region]]
name = "east"
url = "https://localhost"
postgres = { hosts = ["localhost"], port = 5442, password_file = "password" }
END
boxoffice init boxoffice.toml
sh "$DESTDIR/state/sites/east-1/install.sh"
sh packages/checks/self-signed.sh localhost
boxoffice concert create opening --tier A=100@0EUR
sh packages/checks/free-ticket.sh localhost
boxoffice verify

before=$(containers)
sh "$DESTDIR/state/sites/east-1/install.sh"
[ "$(containers)" = "$before" ]
[ -z "$(find "$DESTDIR"/etc/boxoffice-* -perm /007 ! -name .started)" ]
echo "Compose: passed"
