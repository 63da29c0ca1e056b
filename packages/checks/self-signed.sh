#!/bin/sh
# Takes the place of certbot: passes a self-signed certificate for the name $1 to the deploy hook.
set -eu
folder=${DESTDIR:-/srv}
openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 \
    -subj "/CN=$1" -addext "subjectAltName=DNS:$1" \
    -keyout "$folder/privkey.pem" -out "$folder/fullchain.pem" 2>/dev/null
RENEWED_LINEAGE=$folder "${DESTDIR:-}/usr/local/sbin/boxoffice-deploy-certificate"
