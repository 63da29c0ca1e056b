#!/bin/sh
# Follows docs/operations/install.md with the Debian package $1, in a container with systemd, up to
# the owner's link. With `--keep FOLDER`, the container keeps running for a browser on this machine,
# and FOLDER gets the certificate that the browser must trust.
set -eu
package=$(realpath "${1:?name the Debian package}")
kept=
[ "${2:-}" != --keep ] || kept=$(realpath -e "${3:?name a folder}")
cd "$(dirname "$0")/../.."
machine=
# shellcheck source=/dev/null
. packages/checks/machines.sh
use_image

finish() {
    [ $? = 0 ] || inside 'journalctl -n 80 -u "boxoffice-*"' || docker logs "$machine"
    if [ -n "$kept" ]; then echo "remove it with: docker rm --force $machine"; return; fi
    docker stop --time 90 "$machine" >/dev/null
    docker rm "$machine" >/dev/null
}
trap finish EXIT
curl='curl -fsS --noproxy "*" --retry 20 --retry-delay 1 --retry-all-errors'

start_machine "$package" --publish 127.0.0.1::443 \
    --add-host tickets.example.org:127.0.0.1 --add-host office.example.org:127.0.0.1
inside "$(manual install.md 'One machine')"
inside "$curl -L https://office.example.org/ | grep -q passkey
    $curl https://tickets.example.org/v1/concerts
    ! ls /etc/boxoffice-node /etc/boxoffice-proxy | grep ^console-"
inside 'sh ~/.local/share/boxoffice/sites/east-1/install.sh
    test -f /etc/boxoffice-arbiter/console-public.pem
    boxoffice doctor'
echo "console: passed"

if [ -n "$kept" ]; then
    docker cp "$machine:/srv/trusted.pem" "$kept/trusted.pem"
    inside 'boxoffice team invite promoter --role admin'
    echo "chromium --host-resolver-rules='MAP *.example.org:443 $(docker port "$machine" 443/tcp)'"
fi
