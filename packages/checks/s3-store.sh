#!/bin/sh
# Starts ./weed (SeaweedFS) with TLS and the bucket `vault`: on loopback, or with the name $1 at the
# address $2.
set -eu
name=${1:-localhost} address=${2:-127.0.0.1}
openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9 \
    -subj "/CN=$name" -addext "subjectAltName=DNS:$name" \
    -keyout /vault/s3.key -out /vault/s3.pem 2>/dev/null
openssl rand -base64 30 >/vault/s3-secret
jq -R '{identities: [{name: "drill", credentials: [{accessKey: "drill", secretKey: .}],
    actions: ["Admin"]}]}' /vault/s3-secret >s3.json
mkdir s3
./weed server -dir=s3 -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=256 \
    -volume.max=100 -volume.port=8380 -s3 -s3.ip.bind="$address" -s3.config=s3.json \
    -s3.cert.file=/vault/s3.pem -s3.key.file=/vault/s3.key >s3.log 2>&1 &
rclone mkdir :s3:vault --config /dev/null --s3-provider Other --ca-cert /vault/s3.pem \
    --s3-endpoint "https://$name:8333" --s3-access-key-id drill \
    --s3-secret-access-key "$(cat /vault/s3-secret)" --retries 20 --retries-sleep 1s \
    --low-level-retries 1 2>bucket.log || { tail bucket.log s3.log; exit 1; }
