#!/bin/sh
# Follows docs/operations/install.md with the Debian package $1, in a container with systemd.
set -eu
package=$(realpath "${1:?name the Debian package}")
cd "$(dirname "$0")/../.."
machine=
# shellcheck source=/dev/null
. packages/checks/machines.sh
use_image

finish() {
    [ $? = 0 ] || inside 'journalctl -n 80 -u "boxoffice-*"' || docker logs "$machine"
    docker stop --time 90 "$machine" >/dev/null
    docker rm "$machine" >/dev/null
}
trap finish EXIT
processes() {
    inside 'systemctl show -p MainPID boxoffice-arbiter boxoffice-proxy boxoffice-redis'
}
install='boxoffice init boxoffice.toml; sh ~/.local/share/boxoffice/sites/east-1/install.sh'

start_machine "$package" --network none \
    --add-host tickets.example.org:127.0.0.1 --add-host office.example.org:127.0.0.1
inside "$(manual install.md 'One machine')"
inside 'boxoffice concert create opening --tier A=100@0EUR
    sh free-ticket.sh tickets.example.org'
open=$(inside 'ss -Hltn' | awk '$4 !~ /^(127\.|\[::1\])/ { print $4 }' | sort -u | xargs)
[ "$open" = "0.0.0.0:443 0.0.0.0:80" ]

# A node's setting restarts only the node.
before=$(processes)
inside "sed -i 's/^# node\./node./' boxoffice.toml; $install" | grep 'boxoffice-node: started'
[ "$(processes)" = "$before" ]

docker restart --time 90 "$machine"
wait_for_boot
inside 'sh free-ticket.sh tickets.example.org
    systemctl is-active boxoffice-renew.timer
    systemctl is-active boxoffice-alerts.service
    boxoffice verify'
inside 'boxoffice doctor'

# An edge on the same machine.
inside "sed -Ei 's/^# (edge|dns|.dns|zone)/\\1/; s/192.0.2.[0-9]+/127.0.0.1/' boxoffice.toml; $install"
inside 'boxoffice edge status'
echo "systemd: passed"
