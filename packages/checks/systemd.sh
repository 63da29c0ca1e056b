#!/bin/sh
# Follows docs/operations/install.md with the Debian package $1, in a container with systemd and
# without a network. So the image already has Debian's packages, and certbot does not run.
set -eu
package=$(realpath "${1:?name the Debian package}")
cd "$(dirname "$0")/../.."
image=boxoffice-check-systemd
tools=systemd,systemd-sysv,dbus,curl,jq,openssl,ca-certificates,iproute2
docker image inspect $image >/dev/null 2>&1 ||
    sh docker/debian-image.sh $image $tools,haproxy,postgresql,redis-server,certbot

# systemd mounts file systems for its services, and writes to the container's own control group.
machine=$(docker run --detach --network none --add-host tickets.example.org:127.0.0.1 \
    --cap-add SYS_ADMIN --cgroupns private --tmpfs /run --tmpfs /run/lock --env container=docker \
    --stop-signal SIGRTMIN+3 $image sh -c 'mount -o remount,rw /sys/fs/cgroup && exec /sbin/init')
inside() { docker exec -w /srv -e SSL_CERT_FILE=/srv/fullchain.pem "$machine" sh -euxc "$1"; }
finish() {
    [ $? = 0 ] || inside 'journalctl -n 80 -u "boxoffice-*"' || docker logs "$machine"
    docker stop --time 90 "$machine" >/dev/null
    docker rm "$machine" >/dev/null
}
trap finish EXIT
wait_for_boot() {
    inside 'timeout 60 sh -c "until [ -S /run/dbus/system_bus_socket ]; do sleep 1; done"
        systemctl is-system-running --wait || true'
}
processes() {
    inside 'systemctl show -p MainPID boxoffice-arbiter boxoffice-proxy boxoffice-redis'
}
install='boxoffice init boxoffice.toml; sh ~/.local/share/boxoffice/sites/east-1/install.sh'

wait_for_boot
docker cp "$package" "$machine:/srv/boxoffice.deb"
docker cp packages/checks/. "$machine:/srv"
inside "$(awk '/^```sh/ { on = 1; next } /^```/ { exit } on' docs/operations/install.md |
    sed -E '/^(apt update|editor| |boxoffice doctor)/d; s/^apt install/& --yes/
        s/^certbot.*/sh self-signed.sh tickets.example.org/')"
inside 'sh free-ticket.sh tickets.example.org'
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
    boxoffice verify'
inside 'boxoffice doctor'

# An edge on the same machine.
inside "sed -Ei 's/^# (edge|dns|.dns|zone)/\\1/; s/192.0.2.[0-9]+/127.0.0.1/' boxoffice.toml; $install"
inside 'boxoffice edge status'
echo "systemd: passed"
