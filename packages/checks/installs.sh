#!/bin/sh
# Installs `boxoffice` in both ways, and runs trial.sh as root and as another user in a container
# without source tree, cargo and network. Needs Docker and mmdebstrap; pulls no image.
#
#   installs.sh cargo [FLAG...]   `cargo install` of the last commit, with flags such as --debug
#   installs.sh deb [FLAG...]     `cargo ops package`, with flags such as --programs FOLDER
#   installs.sh both [FLAG...]    the flags go to `cargo install`
#
# Both ways build in CARGO_TARGET_DIR, if that is set.
set -eu
image=boxoffice-trial
way=${1:-}
case $way in
cargo | deb | both) shift ;;
*) echo "usage: $0 cargo|deb|both [FLAG...]" >&2; exit 2 ;;
esac
if [ -n "${CARGO_TARGET_DIR:-}" ]; then
    CARGO_TARGET_DIR=$(realpath -m "$CARGO_TARGET_DIR")
fi
cd "$(dirname "$0")/../.."
tree=$PWD
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM

# Copies the file $1 into a new container, installs it with the commands $2, and runs the trials.
try_in_container() {
    tar -c -C "$folder" "$1" trial.sh |
        docker run --rm --interactive --network=none --shm-size=256m --workdir=/opt "$image" \
            timeout 900 sh -euc "
                tar -x
                $2
                sh trial.sh /usr/bin/boxoffice
                useradd seller
                setpriv --reuid=seller --regid=seller --clear-groups sh trial.sh /usr/bin/boxoffice"
}

check_cargo() {
    commit=$(git rev-parse HEAD)
    # Outside the tree, so that its .cargo/config.toml cannot apply.
    (cd "$folder" &&
        cargo install --locked --git "file://$tree" --rev "$commit" --root "$folder" "$@" boxoffice)
    try_in_container bin/boxoffice 'install bin/boxoffice /usr/bin/'
    echo "checked cargo install"
}

check_deb() {
    cargo ops package --output "$folder" "$@"
    try_in_container boxoffice.deb 'dpkg --install boxoffice.deb
        bash -ec ". /usr/share/bash-completion/completions/boxoffice; complete -p boxoffice"'
    echo "checked the Debian package"
}

install -m 0644 packages/checks/trial.sh "$folder"
docker info > /dev/null
if ! docker image inspect "$image" > /dev/null 2>&1; then
    sh docker/debian-image.sh "$image" ca-certificates,postgresql,redis-server,tzdata
fi
case $way in
cargo) check_cargo "$@" ;;
deb) check_deb "$@" ;;
both) check_cargo "$@"; check_deb ;;
esac
