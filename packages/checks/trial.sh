#!/bin/sh
# Runs the README's trial with the program $1, in a new home folder that only its owner can enter
# and with no other variable. Further arguments go to `up`. Needs the addresses of a local cluster.
set -eu
program=$1
shift
folder=$(mktemp -d)
data=$folder/.local/share/boxoffice
cd /
boxoffice() { env -i HOME="$folder" "$program" "$@"; }
trap 'boxoffice down --wipe; rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM

boxoffice up "$@"
boxoffice serve node --check --config "$data/east/node/node.toml"
boxoffice serve arbiter --check --config "$data/arbiter-1/arbiter.toml"
boxoffice serve edge --check --config "$data/edge-1/edge.toml"
boxoffice load --concert demo --users 20 --over 1s --lapse 0 --until 2m
boxoffice concert pause demo
boxoffice dashboard --json
boxoffice down --wipe
test ! -e "$data"
