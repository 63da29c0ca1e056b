# Runs Zonemaster on a zone that the edge serves. Knot serves the root zone and the parent zone.
# Usage: run.sh FOLDER EDGE_PROGRAM, in a network and process namespace of its own. All servers end
# together with the namespace.
set -eu
cd "$1"
ip link set lo up
for address in $(cat addresses); do
    case $address in
    *:*) ip addr add "$address/128" dev lo nodad ;;
    *) ip addr add "$address/32" dev lo ;;
    esac
done
# Waits up to 20 seconds until the log file $2 contains the text $1.
wait_for_log() {
    tries=0
    until grep -q "$1" "$2" 2> /dev/null; do
        tries=$((tries + 1))
        if [ "$tries" -gt 200 ]; then
            cat "$2" >&2
            exit 1
        fi
        sleep 0.1
    done
}
PATH=$PATH:/usr/sbin:/sbin
knotd -c knot.conf > knot.log 2>&1 &
"$2" --config edge.toml > edge.log 2>&1 &
wait_for_log 'server started' knot.log
wait_for_log 'edge.started' edge.log
zonemaster-cli --hints hints --level INFO --no-progress --no-time tickets.example
