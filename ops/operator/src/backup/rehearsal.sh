#!/bin/sh
# The steps of `backup install --rehearse`, in a bundle. $1 is the program, $2 has the data, and
# $3 is the home. This is the first process of its namespaces, so all servers end with it.
set -eu
program=$1 restored=$2 home=$3
ip link set lo up

if [ -d "$restored/arbiter" ]; then
    BOXOFFICE_ARBITER_DATA_DIR=$restored/arbiter/data "$program" serve arbiter \
        --config arbiter/config.toml restore --from "$restored/arbiter/arbiters" \
        --regions "$(cat "$restored/arbiter/regions")" >"$restored/arbiter/log" 2>&1 ||
        { cat "$restored/arbiter/log"; exit 1; }
    echo "✓ the arbiters' state is complete, and has a valid signature"
fi
data=$restored/postgres
if [ ! -d "$data" ]; then
    echo "! this site has no PostgreSQL, so the books were not verified"
    exit 0
fi

printf "port = %s\nunix_socket_directories = ''\n" "$(cat postgres/port)" >"$data/postgresql.conf"
echo 'host all all 127.0.0.1/32 scram-sha-256' >"$data/pg_hba.conf"
chown -R postgres: "$data"
(cd / && runuser -u postgres -- "/usr/lib/postgresql/$(cat "$data/PG_VERSION")/bin/pg_ctl" \
    --silent --timeout 3600 --pgdata "$data" --log "$data/log" start) ||
    { cat "$data/log"; exit 1; }
"$(command -v redis-server || command -v valkey-server)" --port 1027 --requirepass rehearsal \
    --dir "$data" --appendonly yes --appendfsync always >/dev/null &
"$program" serve node --config node/config.toml >"$data/node.log" 2>&1 &
node=$!

for _ in $(seq 60); do
    if "$program" --home "$home" concert list >/dev/null 2>&1; then
        "$program" --home "$home" verify
        exit
    fi
    kill -0 $node || break
    sleep 1
done
echo "The node does not answer. Its log ends with:"
tail "$data/node.log"
exit 1
