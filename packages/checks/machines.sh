# shellcheck shell=sh
# Functions for checks that need a machine with Debian and systemd. Its container has no way to the
# internet, so the image already has Debian's packages, and certbot does not run.
tools=systemd,systemd-sysv,dbus,curl,jq,openssl,ca-certificates,iproute2
site_packages=$tools,haproxy,postgresql,redis-server,certbot,age,pgbackrest,rclone

# Sets `image` to $1. If that is missing, builds it with the packages $2 of Debian's suite $3.
use_image() {
    image=${1:-boxoffice-site}
    docker image inspect "$image" >/dev/null 2>&1 ||
        sh docker/debian-image.sh "$image" "${2:-$site_packages}" "${3:-bookworm}"
}

# Starts `machine` with the package $1 in /srv. Further arguments go to `docker run`.
start_machine() {
    file=$1
    shift
    # systemd mounts file systems for its services, and writes to the container's own control group.
    machine=$(docker run --detach "$@" --cap-add SYS_ADMIN --cgroupns private --tmpfs /run \
        --tmpfs /run/lock --env container=docker --stop-signal SIGRTMIN+3 \
        "$image" sh -c 'mount -o remount,rw /sys/fs/cgroup && exec /sbin/init')
    wait_for_boot
    docker cp "$file" "$machine:/srv/boxoffice.deb"
    docker cp packages/checks/. "$machine:/srv"
}

inside() { docker exec -w /srv -e SSL_CERT_FILE=/srv/trusted.pem "$machine" sh -euxc "$1"; }

wait_for_boot() {
    inside 'timeout 60 sh -c "until [ -S /run/dbus/system_bus_socket ]; do sleep 1; done"
        systemctl is-system-running --wait || true'
}

# Prints the $4th block in the language $3 below the heading $2 in the operators' page $1.
code() {
    awk -v heading="$2" -v fence="\`\`\`$3" -v left="$4" 'on && /^```/ { exit } on
        found && $0 == fence && !--left { on = 1 }
        sub(/^##+ /, "") && $0 == heading { found = 1 }' "docs/operations/$1"
}

# Prints the first commands below that heading, as they run on one machine without a network.
manual() {
    code "$1" "$2" sh 1 |
        sed -E '/^(apt update|certbot|    --key-type|boxoffice doctor)/d; s/^apt install/& --yes/
            s/^editor.*/sed -Ei "s,^# (.console.|url =),\\1," boxoffice.toml/
            s/.* -d (tickets.*)/sh self-signed.sh \1/
            s/.* -d (office.*)/sh self-signed.sh \1 --console/'
}
