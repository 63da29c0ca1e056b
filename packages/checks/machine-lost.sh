#!/bin/sh
# The steps of `cargo ops drill run machine-lost`, with the Debian package $1. Writes counts.json
# and the servers' log into the folder $2. $3 names safeguards that the restored node runs without.
#
# The container `world` has the buyers, the payment provider and the copies of the backups. Four
# machines use its loopback network, one after the other. The store of the continuous backup is a
# mounted folder, or an S3 bucket if SeaweedFS's program `weed` is in PATH.
# shellcheck disable=SC2016 # The containers expand these commands.
set -eu
package=$(realpath "$1") report=$(realpath "$2") switched_off=${3:-} machine=
cd "$(dirname "$0")/../.."
# shellcheck source=/dev/null
. packages/checks/machines.sh
use_image

world=$(docker run --detach --init --network none --add-host tickets.example.org:127.0.0.1 \
    --add-host office.example.org:127.0.0.1 \
    --volume /vault --workdir /srv "${image:?}" sleep 3600)
finish() {
    if [ -n "$machine" ]; then
        inside 'journalctl -u "boxoffice-*"' >>"$report/servers.log" || true
        docker rm --force "$machine" >/dev/null || true
    fi
    docker rm --force --volumes "$world" >/dev/null
}
trap finish EXIT
trap 'exit 1' HUP INT TERM
# A rehearsal creates a network of its own.
new_machine() {
    start_machine "$package" --network "container:$world" --volumes-from "$world" \
        --cap-add NET_ADMIN
}
destroy() {
    inside 'journalctl -u "boxoffice-*"' >>"$report/servers.log"
    docker rm --force "$machine" >/dev/null
}
give_world() { docker cp "$machine:$1" - | docker cp - "$world:/srv"; }
buyers() { give_world /srv/trusted.pem; docker exec "$world" python3 machine-lost.py "$1"; }

echo "== installing"
: >"$report/servers.log"
new_machine
docker cp packages/checks/machine-lost.py "$world:/srv"
docker exec --interactive "$machine" sh -c 'cat >/srv/settings.toml' <<'END'
sandbox_url = "http://127.0.41.1:8090"
seller = { name = "Example Concerts", address = "1 Example Road", vat_id = "DE123456789" }
backup.copy_command = 'cp -r "$BACKUP" /vault'
END
inside "$(manual install.md 'One machine' | sed 's/--example/& | cat settings.toml -/')"
give_world /usr/bin/boxoffice
give_world /etc/boxoffice.home/secrets
docker exec --detach "$world" ./boxoffice sandbox --secret-key-file secrets/payment-key \
    --control-token-file secrets/sandbox-control-token --region-secrets-folder secrets \
    --region-webhook-url east=http://127.0.0.1:8080/v1/webhooks/stripe
inside '(echo row,seat,category; seq -f 1,%g,A 20) >hall.csv
    boxoffice concert create play --tier A@20.00EUR --hold 30m --vat-rate 19 \
        --seat-map "$(boxoffice --json seats import hall.csv | jq -er .seat_map)"'
buyers before-backup

echo "== the daily backup"
inside 'results() {
        boxoffice --json doctor --no-purchase |
            jq -r ".checks[] | select(.check == \"backup\") | .subject, .result" | xargs
    }
    test "$(results)" = "east ok age warning keys warning loss warning"
    systemctl is-active boxoffice-backup.timer
    systemctl start boxoffice-backup.service
    cp ~/.local/share/boxoffice/secrets/backup.key /vault
    boxoffice backup confirm-key </vault/backup.key
    test "$(results)" = "east ok age ok copy ok keys ok loss warning"'
buyers after-backup

echo "== a new machine"
destroy
new_machine
inside 'cp /vault/backup.key .; cp -r /vault/*Z newest-backup'
[ -z "$switched_off" ] || inside "systemctl set-environment BOXOFFICE_NODE_SWITCH_OFF=$switched_off"
continuous=$(manual backups.md 'A new machine')
commands=$(echo "$continuous" | sed 's/recovery.key/newest-backup --key backup.key/')
inside "$(echo "$commands" | sed '$d')"
buyers before-continuing
inside "$(echo "$commands" | tail -n 1) --yes"
buyers after-continuing

echo "== a second restore must leave the data alone"
inside "$(echo "$commands" | grep 'backup install') 2>&1 | grep 'nothing was restored'"
inside 'systemctl start boxoffice-backup.service
    boxoffice --json verify >verify.json || jq .problems verify.json'
give_world /srv/verify.json
buyers count

echo "== the continuous backup"
if weed=$(command -v weed); then
    docker cp --follow-link "$weed" "$world:/srv/weed"
    docker cp packages/checks/s3-store.sh "$world:/srv"
    docker exec "$world" sh s3-store.sh
    store='store = "https://localhost:8333/vault/shop"
key_id = "drill"
secret_file = "/vault/s3-secret"
ca_file = "/vault/s3.pem"'
else
    inside 'mkdir /vault/store'
    store='store = "/vault/store"'
fi
printf '[backup.continuous]\n%s\n' "$store" |
    docker exec --interactive "$machine" sh -c 'cat >>/etc/boxoffice.home/installation.toml'
# Functions for the commands inside a machine.
tools='sql() { (cd / && runuser -u postgres -- psql -Atp 5442 -c "$1"); }
    await() { for _ in $(seq 240); do if eval "$1"; then return; fi; sleep 0.5; done; return 1; }
    status=/var/lib/boxoffice-continuous-backup/status.json
    is_current() { test "$(jq -r .condition $status)" = current; }
    archived() { sql "SELECT archived_count FROM pg_stat_archiver"; }
    await_segment() { count=$(archived); sql "$1"; await "test \$(archived) -gt $count"; }
    create() { boxoffice concert create "$@" --hold 30m --vat-rate 19; }'
inside "$tools"'
    boxoffice init /etc/boxoffice.home/installation.toml
    sh /etc/boxoffice.home/sites/east-1/install.sh
    cp /etc/boxoffice.home/secrets/recovery.key /vault
    boxoffice backup confirm-key </vault/recovery.key
    create matinee --tier A=10@20.00EUR
    await is_current
    systemctl start boxoffice-backup.service
    boxoffice doctor --no-purchase | grep "^ok .* continuous: .* at most its last"
    boxoffice backup install /vault/recovery.key --rehearse
    boxoffice concert cancel matinee --yes
    (echo row,seat,category; seq -f 1,%g,A 500) >hall.csv
    create tonight --tier A@20.00EUR --starts "$(date -u -d "2 days" +%FT%TZ)" \
        --seat-map "$(boxoffice --json seats import hall.csv | jq -er .seat_map)"'

echo "== the machine dies in a crowd, and the store has newer arbiters than PostgreSQL"
buyers crowd &
crowd=$!
# The crowd buys before and after a segment that `archive_timeout` ends. Staff's last command is
# 10 s before the end.
inside "$tools"'
    sleep 15
    await_segment "SELECT"
    sleep 5
    create encore --tier A=10@20.00EUR
    sleep 10'
destroy
died_s=$(date +%s)
docker exec "$world" touch stop
wait "$crowd"

install_continuous() {
    new_machine
    inside "cp /vault/recovery.key .; ($(echo "$continuous" | sed '$d')) >install.log 2>&1 ||
        { cat install.log; exit 1; }; tail -n 30 install.log"
}
continue_region="$(echo "$continuous" | tail -n 1) --yes"
install_continuous
saved_s=$(inside 'date +%s -d "$(sed -n "s/.*last commit: \([^+]*+00\).*/\1/p" install.log)"')
buyers halted
inside "$tools"'; test "$(sql "SHOW archive_command")" = true; ! is_current'
inside "$continue_region >continue.log; cat continue.log"
give_world /srv/continue.log
buyers after-crowd

echo "== the store has a newer PostgreSQL than arbiters"
inside "$tools"'
    await is_current
    systemctl stop boxoffice-continuous-backup.service
    create late --tier A=10@20.00EUR
    boxoffice concert cancel encore --yes'
buyers before-last-loss
inside "$tools"'; await_segment "SELECT pg_switch_wal()"'
destroy
install_continuous
inside "$continue_region 2>&1 | grep 'late/A, which the arbiters do not know'"
inside "$tools; create late --tier A=10@20.00EUR; $continue_region"
inside 'boxoffice --json verify >verify.json || jq .problems verify.json'
give_world /srv/verify.json
buyers after-last-loss
docker exec "$world" jq ".counts + {\"seconds lost\": $((died_s - saved_s))}" state.json \
    >"$report/counts.json"
