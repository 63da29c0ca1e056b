#!/bin/sh
# A dress rehearsal on three sites, from the Debian package $1 of the previous release to the
# package $2. Ends with a table of what it measured, and leaves that and the logs in the folder $3.
# Needs Docker, mmdebstrap and SeaweedFS's program `weed`. With KEEP=1, a failure leaves the
# containers running.
#
# No container has a network of Docker. Each site is wired to the container `world`, which has the
# buyers and all outside services: see rehearsal/world.sh.
# shellcheck disable=SC2016 # The containers expand these commands.
set -eu
[ $# = 3 ] || { echo "usage: $0 PREVIOUS_PACKAGE PACKAGE FOLDER" >&2; exit 2; }
weed=$(command -v weed) || { echo "weed is not in PATH" >&2; exit 2; }
mkdir -p "$3"
previous=$(realpath -e "$1") package=$(realpath -e "$2") report=$(realpath "$3")
cd "$(dirname "$0")/../.."
# shellcheck source=/dev/null
. packages/checks/machines.sh

sites='east west south'
prefix=boxoffice-rehearsal-$$
began_s=$(date +%s)
rm -f "$report"/*.log
# The commands' output goes to steps.log, and the story to descriptor 3.
exec 3>&1 >"$report/steps.log" 2>&1

chapter() { for to in 1 3; do echo "== $(($(date +%s) - began_s)) s: $*" >&$to; done; }
at() { docker exec -w /srv "$prefix-$1" sh -euxc "$2"; }
put() { docker exec --interactive -w /srv "$prefix-$1" sh -c "cat >$2"; }
copy() { docker cp --follow-link "$prefix-$1:$2" - | docker cp - "$prefix-$3:/srv"; }
python() { at world "python3 rehearsal/$*"; }
figure() { at world "printf '%s\t%s\t\n' '$1' '$2' >>figures.tsv"; }
since() { echo "$(($(date +%s) - $1)) s"; }

# Runs the function $1 for all sites at once.
everywhere() {
    jobs=
    for site in $sites; do
        "$1" "$site" &
        jobs="$jobs $!"
    done
    for job in $jobs; do wait "$job"; done
}

save_log() { at "$1" 'journalctl --no-pager -o short-precise' >>"$report/$1.log"; }

finish() {
    status=$?
    for name in $sites world; do save_log "$name" || true; done
    if [ $status != 0 ]; then
        tail -n 30 "$report/steps.log" >&3
        echo "rehearsal: FAILED; see $report" >&3
        [ -z "${KEEP:-}" ] || { echo "the containers are $prefix-*" >&3; return; }
    fi
    for name in $sites world; do docker rm --force --volumes "$prefix-$name" || true; done
}
trap finish EXIT
trap 'exit 1' HUP INT TERM

# $1 is the name, $2 the package. Data is in volumes, because Docker's layers may be slow.
start() {
    name=$1 file=$2
    shift 2
    start_machine "$file" --name "$prefix-$name" --hostname "$name" --network none \
        --cap-add NET_ADMIN --device /dev/net/tun --volume /var "$@"
}

# The home is on the newest Debian, because older tools cannot copy a newer PostgreSQL.
use_site_image() {
    if [ "$1" = east ]; then suite=trixie; else suite=bookworm; fi
    more=vde-wirefilter,nginx,rsync,openssh-server,bind9-dnsutils
    use_image "boxoffice-site-$suite" "${site_packages:?},$more" $suite
}

# Starts the machine of the site $1, and installs the package $2.
start_site() {
    use_site_image "$1"
    start "$1" "$2" --volume "$wires:/wires"
    copy world /srv/shared "$1"
    at "$1" "sh rehearsal/site.sh $1 connect"
    at "$1" "$(manual install.md 'One machine' | grep ^apt)"
}

start_first_site() {
    start_site "$1" "$previous"
    [ "$1" = east ] || at "$1" "sh rehearsal/site.sh $1 create_databases"
}

# Runs `init` at the home, and then the commands that it prints.
init() {
    at east 'boxoffice --json init boxoffice.toml >steps.json
        jq -r -f rehearsal/steps.jq steps.json >steps.sh
        sh -eux steps.sh'
}

# The manual's recipe for DNS-01 at the site $1, with further changes in $2.
certify() {
    code certificates.md 'Several regions: DNS-01' sh 1 |
        sed 's/example.com/example.org/; s/sleep 60/sleep 1/' |
        put "$1" /usr/local/bin/boxoffice-txt
    at "$1" "chmod +x /usr/local/bin/boxoffice-txt
        $(code certificates.md 'Several regions: DNS-01' sh 2 |
            sed "s/example.com/example.org/g; ${2:-}")"
}

certify_console() {
    certify "$1" "s/--deploy-hook \([^ ]*\)/--deploy-hook '\1 --console'/
        s/-d tickets.*/-d office.example.org/"
}

open_shop() {
    certify "$1"
    code cache.md nginx nginx 1 | put "$1" cache.conf
    code cache.md nginx nginx 2 | sed s/example.com/example.org/ | put "$1" upstream.conf
    at "$1" "sh rehearsal/site.sh $1 start_cache"
}

install_package() {
    docker cp "$package" "$prefix-$1:/srv/boxoffice.deb"
    at "$1" 'apt install --yes --allow-downgrades ./boxoffice.deb'
}

# Repeats the commands $2 at $1 for at most $3 seconds, until they succeed.
await() { at "$1" "timeout $3 sh -c 'until $2; do sleep 2; done'"; }

chapter "the world and three machines"
for site in $sites; do use_site_image "$site"; done
more=vde-switch,bind9,bind9-dnsutils,pebble,postfix,rclone,openssh-client,python3
use_image boxoffice-world "${tools:?},$more,chromium,chromium-driver,libnss3-tools"
start world "$package" --volume /wires --volume /srv --shm-size 512m
wires=$(docker inspect --format \
    '{{range .Mounts}}{{if eq .Destination "/wires"}}{{.Name}}{{end}}{{end}}' "$prefix-world")
docker cp --follow-link "$weed" "$prefix-world:/srv/weed"
at world 'sh rehearsal/world.sh'
everywhere start_first_site
round_trip=$(at east 'sh rehearsal/site.sh east round_trip')
figure "round trip between two sites" "$round_trip"

chapter "the previous release is installed"
at east 'cp rehearsal/installation.toml boxoffice.toml'
init
everywhere open_shop
copy east /etc/boxoffice.home/secrets world
at world 'systemd-run --unit sandbox --working-directory /srv boxoffice sandbox \
    --listen 198.51.100.1:8090 --rate-limits --calls-per-s 40 \
    --secret-key-file secrets/payment-key --control-token-file secrets/sandbox-control-token \
    --region-secrets-folder secrets $(for region in east west south; do
        echo --region-webhook-url $region=https://$region.tickets.example.org/v1/webhooks/stripe
    done)'
at east 'boxoffice concert create spring --tier a=2000@20.00EUR --hold 2m --vat-rate 19'
await east 'boxoffice doctor' 90

chapter "it sells, and is upgraded meanwhile"
python fans.py trickle &
fans=$!
await world 'test -e spring.selling' 60
upgraded_s=$(date +%s)
everywhere install_package
# The databases of west and south have no TLS.
at east "sed -i -e '/^postgres.hosts/a postgres.ca_file = \"off\"' \\
    -e 's/^redis = { hosts/redis = { ca_file = \"off\", hosts/' boxoffice.toml"
init
# Only another release has these steps.
at east 'test "$(grep ^ssh steps.sh | head -n 3 | grep -c "install.sh arbiter")" = 3'
figure "the upgrade of all sites during a sale" "$(since "$upgraded_s")"
at world 'sleep 5; touch spring.stop'
wait $fans
python judge.py spring

chapter "console, alerts and continuous backup"
at east 'cat rehearsal/additions.toml >>boxoffice.toml'
init
everywhere certify_console
copy east /etc/boxoffice.home/secrets/recovery.key world
at east 'boxoffice backup confirm-key </etc/boxoffice.home/secrets/recovery.key
    boxoffice alerts test'

chapter "the owner publishes a seated concert"
link=$(at east 'boxoffice --json team invite promoter --role admin | jq -er .link')
python owner.py publish "$link"
at east 'systemctl start boxoffice-backup.service'
await east 'boxoffice doctor' 90

chapter "the rush, in which west loses its disk"
python fans.py rush &
fans=$!
await world 'test -e autumn.selling' 60
sleep 45
save_log west
docker kill "$prefix-west"
lost_s=$(date +%s)
at world 'touch autumn.lost'
docker rm --volumes "$prefix-west"
await world 'grep -rqs "^Subject: Boxoffice ALARM.*west" /var/mail/on-call' 180
figure "until the alert about west arrives" "$(since "$lost_s")"

chapter "west is restored"
start_site west "$package"
copy world /srv/recovery.key west
at west 'sh rehearsal/site.sh west restore_databases'
at east 'sed -i s/west-1/west-2/ boxoffice.toml'
init
open_shop west
certify_console west
at east 'boxoffice region continue west --fenced "its disk is destroyed" --yes'
figure "until west is restored" "$(since "$lost_s")"
at world 'touch autumn.restored'
wait $fans

chapter "waiting list, review and door"
python fans.py enter-list
python owner.py review
python fans.py pay-offers
python judge.py autumn

chapter "the books"
at east 'for concert in spring autumn; do boxoffice concert close $concert; done
    boxoffice concert settle spring autumn --yes
    boxoffice verify
    boxoffice backup daily'
await east 'boxoffice doctor' 90
figure "the whole rehearsal" "$(since "$began_s")"
python judge.py table >"$report/figures.md" || failed=1
cat "$report/figures.md" >&3
[ -z "${failed:-}" ]
echo "rehearsal: passed" >&3
