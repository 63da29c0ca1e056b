# Starts one of a region's two PostgreSQL servers. At the first start, the one with database.sql
# creates the database and the other one copies it. A former primary whose partner was promoted
# becomes its standby; its own data stays in data.replaced.
set -eu
PATH=$PATH:/usr/lib/postgresql/15/bin
configuration=$(dirname "$0")
data=${DATA:-/var/lib/postgresql}/data
# The client library looks for a certificate of its own there, and fails if it may not.
export HOME="$configuration"

# On a busy machine, the TLS handshake and the login take seconds.
as_standby() {
    PGHOST=$(cat "$configuration/partner") PGPORT=5432 PGUSER=standby PGCONNECT_TIMEOUT=15 \
        PGSSLMODE=verify-full PGSSLROOTCERT=$configuration/ca.pem \
        PGPASSWORD=$(cat "$configuration/standby-password") "$@"
}

# Each promotion begins a higher timeline. A partner that does not answer counts as not promoted.
is_partner_ahead_of() {
    timeline=$(as_standby psql -XAtc IDENTIFY_SYSTEM replication=true 2>/dev/null | cut -d'|' -f2)
    [ "${timeline:-0}" -gt "$1" ]
}

if [ -d "$data" ] && [ ! -f "$data/standby.signal" ]; then
    own=$(LC_ALL=C pg_controldata "$data" | sed -n "s/^Latest checkpoint's TimeLineID: *//p")
    if is_partner_ahead_of "$own"; then
        rm -rf "$data.replaced"
        mv "$data" "$data.replaced"
    fi
fi
if [ ! -d "$data" ]; then
    # An interrupted start leaves this folder.
    rm -rf "$data.new"
    if [ ! -f "$configuration/database.sql" ] || [ -d "$data.replaced" ] || is_partner_ahead_of 1
    then
        # Also writes the connection to the primary server, which later starts use.
        as_standby pg_basebackup --pgdata="$data.new" --checkpoint=fast --write-recovery-conf
    elif is_partner_ahead_of 0; then
        echo "this primary has lost its data: promote its standby first" >&2
        exit 1
    else
        initdb --pgdata="$data.new" --username=postgres \
            --pwfile="$configuration/superuser-password" \
            --auth=scram-sha-256 --encoding=UTF8 --locale=C.UTF-8 --data-checksums
        postgres --single -D "$data.new" -c exit_on_error=true postgres \
            < "$configuration/database.sql"
    fi
    mv "$data.new" "$data"
fi
# PostgreSQL refuses a key that belongs to another account.
key=$(dirname "$data")/server-key.pem
install -m 0600 "$configuration/server-key.pem" "$key"
exec postgres -D "$data" -c "config_file=$configuration/postgresql.conf" \
    -c "hba_file=$configuration/pg_hba.conf" \
    -c ssl=on -c "ssl_cert_file=$configuration/server.pem" -c "ssl_key_file=$key"
