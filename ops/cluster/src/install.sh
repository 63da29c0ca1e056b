# Installs the packages $@ without starting their services, now or at the next boot. Boxoffice needs
# only the programs, because it runs private servers. An existing policy-rc.d is kept. Our own one is
# removed at the end, or by the next run if this one is killed.
set -eu
policy=/usr/sbin/policy-rc.d
mark='# put here by cargo ops while it installs packages'
if [ -e "$policy" ] && grep -qF "$mark" "$policy"; then
    rm -f "$policy"
fi
if [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    trap 'exit 1' HUP INT TERM
    printf '#!/bin/sh\n%s\nexit 101\n' "$mark" > "$policy"
    chmod 755 "$policy"
fi
# Ubuntu would restart other services afterwards, and its automatic upgrades may hold the lock.
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
apt-get update -q
apt-get install -y -q --no-install-recommends -o DPkg::Lock::Timeout=600 "$@"
if command -v systemctl > /dev/null; then
    for package in "$@"; do
        case $package in
        postgresql | redis-server) systemctl disable --quiet "$package.service" || true ;;
        nginx-light) systemctl disable --quiet nginx.service || true ;;
        etcd-server) systemctl disable --quiet etcd.service || true ;;
        patroni | pgbouncer | prometheus) systemctl disable --quiet "$package.service" || true ;;
        gdnsd | haproxy | keepalived | knot) systemctl disable --quiet "$package.service" || true ;;
        esac
    done
fi
