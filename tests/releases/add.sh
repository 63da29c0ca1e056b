#!/bin/sh
# Records the interfaces and a data set of a release in tests/releases/REVISION.
# CHECKOUT is a checkout of that revision in which `cargo build --release --bins` has run.
set -eu

fail() {
    echo "$1" >&2
    exit 2
}

case $# in
    1) checkout= ;;
    2) checkout=$(realpath "$2") ;;
    *) fail "usage: tests/releases/add.sh REVISION [CHECKOUT]" ;;
esac
cd "$(dirname "$0")/../.."

commit=$(git rev-parse --quiet --verify "$1^{commit}") || fail "$1 is no revision"
release=$(printf %.7s "$commit")
folder=tests/releases/$release
[ ! -e "$folder" ] || fail "$folder exists: a recorded release is never changed"

if [ -z "$checkout" ]; then
    checkout=$PWD/target/releases/$release
    mkdir -p "$checkout"
    git archive "$commit" | tar --extract --directory "$checkout"
    (cd "$checkout" && cargo build --release --locked --workspace --bins --target-dir target)
elif [ -e "$checkout/.git" ] && [ "$(git -C "$checkout" rev-parse HEAD)" != "$commit" ]; then
    fail "$checkout is not at $release"
fi
programs=$checkout/target/release
for program in boxoffice ops region-node quota-arbiter edge; do
    [ -x "$programs/$program" ] || fail "$programs/$program is not built"
done

# An incomplete folder would count as a release.
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
BOXOFFICE_RELEASE=$release BOXOFFICE_RELEASE_SOURCE=$checkout BOXOFFICE_RELEASE_PROGRAMS=$programs \
    cargo test --workspace --test releases -- --ignored ::record_
trap - EXIT

# Only the names of the last release are promised.
find tests/releases -mindepth 2 -maxdepth 2 -name '*.txt' ! -name migrations.txt \
    ! -path "$folder/*" -delete
echo "recorded $folder: clear the entries of intended_breaks.txt, run the tests and commit"
