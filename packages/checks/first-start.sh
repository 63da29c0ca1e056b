#!/bin/sh
# Runs and times the README's commands as a new user would: in a clone of the last commit, on a
# minimal Debian with this machine's Rust, a C compiler, git and sudo. Needs Docker and mmdebstrap.
#
#   first-start.sh SUITE [STEP...]   for example `trixie up test`; the default step is `up`
#
# `up` also sends the tutorial's crowd. `test` after it reuses its build, and so does `long`, which
# runs the tests at full size. `fetch` compiles nothing.
set -eu
suite=${1:?name a suite of Debian, such as trixie}
shift
[ $# -gt 0 ] || set -- up
cd "$(dirname "$0")/../.."
image=boxoffice-fresh-$suite
docker image inspect "$image" > /dev/null 2>&1 ||
    sh docker/debian-image.sh "$image" ca-certificates,gcc,libc6-dev,git,sudo "$suite"

# Tests create namespaces with a /proc of their own, keep their databases in /dev/shm, and use ::1.
machine=$(docker run --detach --init --shm-size=8g --volume /srv --volume /tmp \
    --sysctl net.ipv6.conf.lo.disable_ipv6=0 \
    --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
    --security-opt systempaths=unconfined --volume "$(rustc --print sysroot):/opt/rust:ro" \
    "$image" sleep infinity)
trap 'docker rm --force --volumes "$machine" > /dev/null' EXIT
trap 'exit 1' HUP INT TERM

as_user() {
    docker exec --user seller --workdir /srv/seller/boxoffice \
        --env PATH=/opt/rust/bin:/usr/bin:/bin "$machine" bash -euxc "$1"
}

# A proxy before the package registries may have an authority of its own.
docker cp /usr/local/share/ca-certificates "$machine:/usr/local/share"
git bundle create --quiet - HEAD | docker exec --interactive "$machine" sh -euc '
    cat > /opt/source.bundle
    update-ca-certificates
    useradd --base-dir /srv --create-home seller
    echo "seller ALL=(ALL) NOPASSWD: ALL" > /etc/sudoers.d/seller
    sudo -iu seller git -c advice.detachedHead=false clone /opt/source.bundle boxoffice'

crowd=$(sed -n '/^cargo ops concert create spring/,/^cargo ops verify/p' docs/tutorial.md)
for step; do
    case $step in
    fetch) as_user 'cargo fetch --locked' ;;
    up) as_user "time cargo ops up
        $crowd
        timeout 60 sh -c 'until cargo ops quota show spring | grep -c sold.out | grep -x 2
            do sleep 1; done'
        cargo ops down" ;;
    test) as_user 'time cargo ops test' ;;
    long) as_user 'time cargo ops test --long' ;;
    *) echo "unknown step $step: use fetch, up, test or long" >&2; exit 2 ;;
    esac
done
echo "checked $* on $suite"
