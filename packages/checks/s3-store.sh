#!/bin/sh
# Starts ./weed (SeaweedFS) with TLS and the bucket `vault`, which keeps versions: on loopback, or
# with the name $1 at the address $2. The login `drill` has the policy of the manual, and `owner`
# all rights. Their secrets and the certificate go into the folder $VAULT, by default /vault.
set -eu
name=${1:-localhost} address=${2:-127.0.0.1} vault=${VAULT:-/vault}
openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9 \
    -subj "/CN=$name" -addext "subjectAltName=DNS:$name" \
    -keyout "$vault/s3.key" -out "$vault/s3.pem" 2>/dev/null
openssl rand -base64 30 >"$vault/s3-secret"
openssl rand -base64 30 >"$vault/s3-owner-secret"
owner=$(cat "$vault/s3-owner-secret")

cat >policy.json <<'END'
{
  "Version": "2012-10-17",
  "Statement": [{
    "Effect": "Allow",
    "Action": [
      "s3:ListBucket", "s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"
    ],
    "Resource": ["arn:aws:s3:::vault", "arn:aws:s3:::vault/*"]
  }]
}
END
jq -R --arg owner "$owner" '{identities: [
    {name: "drill", credentials: [{accessKey: "drill", secretKey: .}]},
    {name: "owner", credentials: [{accessKey: "owner", secretKey: $owner}], actions: ["Admin"]}
]}' "$vault/s3-secret" >s3.json

mkdir s3
./weed server -dir=s3 -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=256 \
    -volume.max=100 -volume.port=8380 -s3 -s3.ip.bind="$address" -s3.config=s3.json \
    -s3.cert.file="$vault/s3.pem" -s3.key.file="$vault/s3.key" >s3.log 2>&1 &
echo $! >s3.pid

put() {
    curl --silent --show-error --fail --noproxy '*' --cacert "$vault/s3.pem" --request PUT \
        --aws-sigv4 aws:amz:us-east-1:s3 --user "owner:$owner" --data-binary "$2" \
        --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' --header 'content-type: text/plain' \
        --retry 60 --retry-delay 1 --retry-all-errors "https://$name:8333/vault$1" 2>bucket.log ||
        { tail bucket.log s3.log; exit 1; }
}
put '' ''
put '?versioning=' '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'
# SeaweedFS 4.18 ignores a login's own policy, so the bucket gets it. It also has names of its own
# for the steps of an upload in parts, which at AWS belong to s3:PutObject.
put '?policy=' "$(jq '.Statement[] |= (.Principal = "arn:aws:iam::*:user/drill" |
    .Action += ["s3:CreateMultipartUpload", "s3:UploadPart", "s3:CompleteMultipartUpload"])' \
    policy.json)"
# The first file waits until the store has volumes.
put /ready ready
