#!/bin/bash
# Obtains a certificate through the proxy, renews it, and checks that the new one is served.
# Everything runs on loopback. Needs: apt-get install certbot curl haproxy openssl pebble
set -euo pipefail

fail() {
    echo "$*" >&2
    exit 1
}

[ $# -eq 1 ] || fail "usage: $0 BOXOFFICE_PROGRAM"
for program in "$1" certbot curl openssl pebble pebble-challtestsrv; do
    command -v "$program" >/dev/null || fail "$program is not installed"
done
boxoffice=$(realpath "$(command -v "$1")")
address=127.0.38.1
name=tickets.test
folder=$(mktemp -d)
started=()

finish() {
    local status=$?
    kill "${started[@]}" 2>/dev/null || true
    wait
    [ "$status" -eq 0 ] || tail -n 20 "$folder"/*.log >&2 || true
    rm -rf "$folder"
}
trap finish EXIT
cd "$folder"
export no_proxy=$address

wait_for() {
    local end=$((SECONDS + 30))
    until "$@" >/dev/null 2>&1; do
        [ "$SECONDS" -lt "$end" ] || fail "not within 30 s: $*"
        sleep 0.2
    done
}

run_certbot() {
    REQUESTS_CA_BUNDLE=$folder/pebble.pem certbot "$@" --non-interactive \
        --server "https://$address:14000/dir" \
        --config-dir certbot --work-dir certbot --logs-dir certbot >>certbot.log 2>&1
}

served_serial() {
    openssl s_client -connect "$address:18443" -servername "$name" </dev/null 2>/dev/null |
        openssl x509 -noout -serial
}

serves_newest_certificate() {
    local newest
    newest=$(openssl x509 -noout -serial -in "certbot/live/$name/cert.pem") &&
        [ "$(served_serial)" = "$newest" ]
}

# The authority, and a name server that answers every name with the proxy's address.
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble \
    -addext "subjectAltName=IP:$address" -keyout pebble.key -out pebble.pem 2>openssl.log
cat >pebble.json <<END
{"pebble": {"listenAddress": "$address:14000", "httpPort": 18080, "tlsPort": 18443,
            "certificate": "pebble.pem", "privateKey": "pebble.key"}}
END
pebble-challtestsrv -dns01 "$address:18053" -management "$address:18055" \
    -http01 "" -https01 "" -tlsalpn01 "" -defaultIPv4 "$address" -defaultIPv6 "" >dns.log 2>&1 &
started+=($!)
# Without reused authorizations the renewal has to pass through the proxy, too.
PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=0 \
    pebble -config pebble.json -dnsserver "$address:18053" >pebble.log 2>&1 &
started+=($!)

cat >proxy.toml <<END
state_folder = "state"

[haproxy]
port = 18443
redirect_port = 18080
certificate = "public/fullchain.pem"
certificate_key = "public/privkey.pem"
acme_client = "$address:18402"

[[region]]
name = "east"
addresses = ["$address"]
nodes = ["$address:18081"]
END
"$boxoffice" serve edge --config proxy.toml proxy east >proxy.log 2>&1 &
started+=($!)
wait_for curl --fail --max-time 5 --cacert pebble.pem "https://$address:14000/dir"
wait_for curl --fail --max-time 5 "http://$address:18080/"

pair="\$RENEWED_LINEAGE/fullchain.pem \$RENEWED_LINEAGE/privkey.pem"
run_certbot certonly --standalone --http-01-address "$address" --http-01-port 18402 \
    --key-type ecdsa --elliptic-curve secp256r1 \
    --deploy-hook "install -D -m 640 -t $folder/public $pair" \
    --agree-tos --register-unsafely-without-email -d "$name"
wait_for serves_newest_certificate
first=$(served_serial)

run_certbot renew --force-renewal --no-random-sleep-on-renew
wait_for serves_newest_certificate
second=$(served_serial)
[ "$first" != "$second" ] || fail "the proxy still serves $first"
echo "The proxy served $first, and after the renewal $second."
