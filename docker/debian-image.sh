# Builds the image $1 of Debian with mmdebstrap, without a container registry. Installs the packages
# $2 (separated by commas), if any. $3 is the suite; the default is that of servers.Dockerfile.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
# PostgreSQL's package creates a database that no container uses.
mmdebstrap --variant=minbase ${2:+--include="$2"} \
    --customize-hook='rm -rf "$1/var/lib/postgresql/"[0-9]*' \
    "${3:-bookworm}" "$folder/image.tar"
docker import "$folder/image.tar" "$1"
