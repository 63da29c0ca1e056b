#!/bin/sh
# Installs the servers of this bundle, or only those in the arguments. Run it as root, again after
# each `boxoffice init` and each upgrade. It restarts only what has changed, and deletes no data.
# With Compose, DESTDIR may name a folder that takes the place of /.
# `--restore FOLDER` first gives servers without data those in FOLDER/postgres, /redis and /arbiter.
set -eu
restored=
if [ "${1:-}" = --restore ]; then
    restored=$(realpath -e "${2:?name a folder}")
    shift 2
fi
cd -P "$(dirname "$0")"
umask 022
root=${DESTDIR:-}
units=/etc/systemd/system

fail() { echo "install.sh: $*" >&2; exit 1; }
has_containers() { [ -f compose.yaml ]; }
continuous=boxoffice-continuous-backup.service
need() { command -v "$1" >/dev/null || fail "$1 is missing: install the package $2"; }

# An installed server keeps its program: Redis and Valkey cannot read all files of the other.
redis_program() {
    grep -Eos '(redis|valkey)-server' "$units/boxoffice-redis.service" ||
        basename "$(command -v redis-server || command -v valkey-server || echo redis-server)"
}

compose() {
    if docker compose version >/dev/null 2>&1; then
        docker compose -p "${COMPOSE_PROJECT_NAME:-boxoffice}" -f compose.yaml "$@"
    else
        docker-compose -p "${COMPOSE_PROJECT_NAME:-boxoffice}" -f compose.yaml "$@"
    fi
}

# Checks the bundle's configuration before it replaces one that works.
check() {
    # A copy may have lost its modes.
    chmod -R go-rwx "$server"
    case $server in
        postgres) has_containers || need pg_createcluster postgresql; return ;;
        redis) has_containers || need "$(redis_program)" "$(redis_program)"; return ;;
        proxy)
            has_containers || need haproxy haproxy
            region=$(sed -n 's/^region = "\(.*\)"$/\1/p' node/config.toml | head -n 1)
            set -- edge --config proxy/config.toml --check proxy "$region" ;;
        *) set -- "$server" --config "$server/config.toml" --check ;;
    esac
    [ ! -e "/usr/bin/boxoffice-$server" ] || fail "remove the package boxoffice-$server first"
    if has_containers; then
        docker run --rm --user 0 --network host --volume "$PWD:/bundle:ro" --workdir /bundle \
            "${BOXOFFICE_IMAGE:-boxoffice}" boxoffice serve "$@" >/dev/null
    else
        need boxoffice boxoffice
        boxoffice serve "$@" >/dev/null
    fi
}

# Copies the server's files, readable by root and the group $1.
copy_files() {
    install -d -m 0750 -g "$1" "$config"
    for file in "$server"/*; do
        if ! cmp -s "$file" "$config/${file##*/}"; then
            install -m 0640 -g "$1" "$file" "$config/.new"
            sync "$config/.new"
            mv "$config/.new" "$config/${file##*/}"
        fi
    done
    for file in "$config"/*; do
        case ${file##*/} in
            public.pem | console-public.pem) ;;
            *) [ -e "$server/${file##*/}" ] || rm "$file" ;;
        esac
    done
}

# After a change of `tls`, gives the shop's certificate and ports to the server that now ends TLS,
# whose group is $1.
take_over_shop() {
    case $server in
        proxy) former=$root/etc/boxoffice-node ;;
        node) [ ! -d proxy ] || return 0; former=$root/etc/boxoffice-proxy ;;
        *) return 0 ;;
    esac
    if [ -f "$former/public.pem" ]; then
        chgrp "$1" "$former/public.pem"
        mv "$former/public.pem" "$config"
    fi
    if [ "$server" = node ]; then retire proxy; fi
}

# Prints a hash of everything that the server reads only at its start.
start_hash() {
    {
        for file in "$server"/*; do
            case $file in
                *.pem | *-key-ring.json | *-payment-key | *-webhook-secret) ;;
                *) cat "$file" ;;
            esac
        done
        if ! has_containers; then
            cat "$name.service"
            [ "$server" = redis ] || cat "$(command -v boxoffice)"
        fi
    } | sha256sum
}

has_changed() { [ "$(start_hash)" != "$(cat "$config/.started" 2>/dev/null)" ]; }
record_start() { start_hash >"$config/.started"; echo "$name: started"; }

install_container() {
    copy_files 10001
    take_over_shop 10001
    install -d -m 0700 -o 10001 -g 10001 "$root/var/lib/$name"
    if has_changed; then
        compose up -d --force-recreate "$server"
        record_start
    else
        compose up -d "$server"
    fi
}

install_unit() {
    id "$name" >/dev/null 2>&1 ||
        useradd --system --user-group --home-dir /nonexistent --shell /usr/sbin/nologin "$name"
    copy_files "$name"
    take_over_shop "$name"
    unit=$(sed "s/^ExecStart=redis-server/ExecStart=$(redis_program)/" "$name.service")
    printf '%s\n' "$unit" >"$units/$name.service.new"
    mv "$units/$name.service.new" "$units/$name.service"
    systemctl enable --quiet "$name"
    if has_changed || ! systemctl is-active --quiet "$name"; then
        systemctl restart "$name"
        # A port that is taken ends the server just after its start.
        sleep 1
        systemctl is-active --quiet "$name" || fail "$name has ended: see journalctl -u $name"
        record_start
    fi
}

postgres_version() { pg_lsclusters -h | awk '$2 == "boxoffice" { it = $1 } END { print it }'; }
postgres_data() { pg_conftool -s "$version" boxoffice show data_directory; }
sql() { (cd / && runuser -u postgres -- psql -qX -v ON_ERROR_STOP=1 -p "$port" "$@"); }

# A cluster of Debian's PostgreSQL, which by default is durable and listens on loopback.
create_postgres() {
    (cd / && pg_createcluster --port "$port" --locale C.UTF-8 "$@" "$version" boxoffice \
        -- --data-checksums >/dev/null)
}

run_postgres() {
    systemctl "$1" "postgresql@$version-boxoffice"
    # A restored server first replays its log.
    while pg_isready -q -p "$port"; [ $? = 1 ]; do sleep 1; done
}

# The log is discarded until the service of the continuous backup has created a path for it.
set_archive_mode() {
    if [ -f "$continuous" ]; then
        [ "$(sql -Atc 'SHOW archive_mode')" = off ] || return 0
        sql -c 'ALTER SYSTEM SET archive_mode = on' -c "ALTER SYSTEM SET archive_command = 'true'"
        run_postgres restart
    elif sql -Atc 'SHOW archive_command' | grep -q "${continuous%.service}"; then
        systemctl stop "$continuous"
        sql -c "ALTER SYSTEM SET archive_command = 'true'" -c 'ALTER SYSTEM RESET archive_timeout' \
            -c 'SELECT pg_reload_conf()' >/dev/null
    fi
}

install_postgres() {
    port=$(cat postgres/port)
    version=$(postgres_version)
    if [ -z "$version" ]; then
        newest=$(printf '%s\n' /usr/lib/postgresql/*/bin/initdb | sort -V | tail -n 1)
        version=$(echo "$newest" | cut -d/ -f5)
        create_postgres
    elif [ "$(pg_conftool -s "$version" boxoffice show port)" != "$port" ]; then
        systemctl stop "postgresql@$version-boxoffice"
        pg_conftool "$version" boxoffice set port "$port"
    fi
    run_postgres start
    sql <postgres/setup.sql

    # A backup fetches the log of its own duration at its end.
    if [ "$(sql -Atc 'SHOW wal_keep_size')" = 0 ]; then
        sql -c "ALTER SYSTEM SET wal_keep_size = '1GB'" -c 'SELECT pg_reload_conf()' >/dev/null
    fi

    # A new machine has no record of the lost time, so no server would notice the older database.
    # After a replay of its log, it would even register like a promoted standby. The region's halt
    # also stops the concerts that only the arbiters know.
    if [ -e "$(postgres_data)/boxoffice-restored" ]; then
        sql -d boxoffice -c "UPDATE region SET halt_reason = '\"continuing\"',
                halted_identity = database_identity(), halt_text = 'the database is from a ' ||
                'backup: run \`boxoffice region continue ' || region || ' --fenced TEXT\`'
            WHERE epoch IS NOT NULL;
            UPDATE concert_lock SET halt_reason = r.halt_text, halted_identity = r.halted_identity
            FROM region r"
        rm "$(postgres_data)/boxoffice-restored"
    fi
    set_archive_mode
}

has_restored_data() { [ -n "$restored" ] && [ -d "$server" ] && [ -d "$restored/$server" ]; }

refuse_present_data() {
    case $server in
        postgres) set -- /var/lib/postgresql/*/boxoffice /etc/postgresql/*/boxoffice ;;
        *) set -- "/var/lib/boxoffice-$server" ;;
    esac
    for folder; do
        [ ! -e "$folder" ] || [ -z "$(ls -A "$folder/")" ] ||
            fail "$folder has data, so nothing was restored. To restore, also after an" \
                "interrupted attempt, stop the servers and move their data away"
    done
}

# systemd gives a server's folder to its account when it starts the server.
place_restored_data() {
    data=/var/lib/boxoffice-$server
    if [ "$server" = postgres ]; then
        port=$(cat postgres/port)
        version=$(cat "$restored/postgres/PG_VERSION")
        data=/var/lib/postgresql/$version/boxoffice
        touch "$restored/postgres/boxoffice-restored"
        chown -R postgres: "$restored/postgres"
        # Debian keeps the settings outside the data, and writes them only for a new cluster.
        create_postgres --datadir "$data"
        find "$data/" -mindepth 1 -delete
    else
        install -d -m 0700 -o 0 -g 0 "$data"
    fi
    if [ "$server" = arbiter ]; then
        boxoffice serve arbiter --config arbiter/config.toml restore \
            --from "$restored/arbiter/arbiters" --regions "$(cat "$restored/arbiter/regions")"
    else
        mv "$restored/$server"/* "$data"
    fi
    sync -f "$data"
}

# The timer renews certificates in the home, so those of an old bundle may have ended.
take_renewed_certificates() {
    for key in */*-key.pem; do
        certificate=${key%-key.pem}.pem
        if cmp -s "$key" "../../secrets/tls/${key##*/}"; then
            cp "../../secrets/tls/${certificate##*/}" "$certificate"
        fi
    done
}

# Stops the server $1 of an earlier bundle. Databases keep running: the file may now name them.
retire() {
    case $1 in postgres | redis) return ;; esac
    old=boxoffice-$1
    [ -f "$root/etc/$old/.started" ] || return 0
    if [ -d node ] && [ -f "$root/etc/$old/public.pem" ]; then
        fail "the node takes over from the proxy: install it first"
    fi
    if has_containers; then
        docker ps -aq --filter "label=com.docker.compose.service=$1" \
            --filter "label=com.docker.compose.project=${COMPOSE_PROJECT_NAME:-boxoffice}" |
            xargs -r docker stop | xargs -r docker rm
    else
        systemctl disable --now "$old"
        rm "$units/$old.service"
    fi
    rm -r "$root/etc/${old:?}"
    echo "$old: removed; its data stays in /var/lib/$old"
}

install_continuous_backup() {
    if [ -f "$continuous" ]; then
        install -m 0644 "$continuous" "$units"
        systemctl enable --quiet "$continuous"
        systemctl restart "$continuous"
    elif [ -f "$units/$continuous" ]; then
        systemctl disable --quiet --now "$continuous"
        rm -rf "${units:?}/$continuous" "/var/lib/${continuous%.service}"
    fi
}

# Only the machine with the home can make backups and renew certificates, and root runs only its
# own files.
install_timers() {
    if [ -z "$root" ] && [ -d /run/systemd/system ] &&
        [ "$(stat -c %u ../../installation.json 2>/dev/null)" = 0 ]; then
        ln -sfn "$(cd ../.. && pwd)" /etc/boxoffice.home
        install -m 0755 boxoffice-renew /usr/local/sbin
        install -m 0644 boxoffice-renew.service boxoffice-renew.timer "$units"
        install -m 0644 boxoffice-backup.service boxoffice-backup.timer "$units"
        systemctl enable --quiet --now boxoffice-renew.timer boxoffice-backup.timer
        command -v age >/dev/null || echo "The daily backup needs the package age." >&2
        # The bundle may be older than the last renewal.
        systemctl start boxoffice-renew.service
        basename "$PWD" >../../home-site
        install_continuous_backup
        install -m 0644 boxoffice-alerts.service "$units"
        systemctl enable --quiet boxoffice-alerts.service
        systemctl restart boxoffice-alerts.service
    else
        echo "This machine cannot renew its certificates: install a new bundle before the day" \
            "that boxoffice init has printed. $continuous and boxoffice-alerts.service" \
            "are not started either: they need systemd and root's home." >&2
    fi
}

[ "$(id -u)" = 0 ] || fail "run this as root"
has_containers || [ -z "$root" ] || fail "DESTDIR works only with Compose"
if [ -n "$restored" ]; then
    ! has_containers || fail "--restore works only with systemd"
    [ -d "$restored/postgres" ] || [ -d "$restored/arbiter" ] || fail "$restored has no postgres"
    take_renewed_certificates
fi

if [ -f "$continuous" ] && [ -f ../../installation.json ]; then
    for program in age rclone; do need $program $program; done
    [ ! -d postgres ] || need pgbackrest pgbackrest
fi

[ $# -gt 0 ] || set -- postgres redis arbiter node proxy edge
for server; do
    case $server in
        postgres | redis | arbiter | node | proxy | edge) ;;
        *) fail "usage: install.sh [--restore FOLDER] [postgres|redis|arbiter|node|proxy|edge]..." ;;
    esac
    if [ -d "$server" ]; then check; fi
    if has_restored_data; then refuse_present_data; fi
done

# The arbiter is first, because it may refuse the signature of its file.
for server in arbiter redis postgres; do
    case " $* " in *" $server "*) if has_restored_data; then place_restored_data; fi ;; esac
done

for server; do
    name=boxoffice-$server
    config=$root/etc/$name
    if [ ! -d "$server" ]; then retire "$server"
    elif has_containers; then install_container
    elif [ "$server" = postgres ]; then install_postgres
    else install_unit
    fi
done
install -D -m 0755 -t "$root/usr/local/sbin" boxoffice-deploy-certificate
install_timers
