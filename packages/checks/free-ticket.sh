#!/bin/sh
# Takes a ticket of the concert `opening` from the shop with the name $1, on loopback. It must have
# the certificate of self-signed.sh.
set -eu
name=$1 session=
folder=${DESTDIR:-/srv}

call() {
    path=$1
    shift
    curl -fsS --noproxy '*' --retry 40 --retry-delay 1 --retry-all-errors \
        --cacert "$folder/trusted.pem" --resolve "$name:443:127.0.0.1" \
        -H "Authorization:${session:+ Bearer $session}" "$@" "https://$name/v1/$path"
}

wait_for() {
    for _ in $(seq 40); do
        [ "$(call "reservations/$id" | jq -r .status)" != "$1" ] || return 0
        sleep 1
    done
    echo "the reservation is not $1" >&2
    exit 1
}

session=$(call session --json '{}' | jq -er .session)
join=$(jq -R '{request_id: ., quantity: 1, tiers: ["A"]}' /proc/sys/kernel/random/uuid)
id=$(call concerts/opening/reservations --json "$join" | jq -er .reservation)
wait_for held
call "reservations/$id/payment" -X POST >/dev/null
wait_for sold
echo "sold a ticket at https://$name"
