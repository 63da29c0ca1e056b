#!/bin/sh
# Takes the place of certbot: passes a self-signed certificate for the name $1 to the deploy hook.
# Further arguments go to the hook. trusted.pem collects all these certificates.
set -eu
folder=${DESTDIR:-/srv} name=$1
shift
openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 \
    -subj "/CN=$name" -addext "subjectAltName=DNS:$name" \
    -keyout "$folder/privkey.pem" -out "$folder/fullchain.pem" 2>/dev/null
cat "$folder/fullchain.pem" >>"$folder/trusted.pem"
RENEWED_LINEAGE=$folder "${DESTDIR:-}/usr/local/sbin/boxoffice-deploy-certificate" "$@"
