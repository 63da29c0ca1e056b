#!/bin/sh
# What a seller does at the site $1 without Boxoffice's commands. $2 names one of the functions.
set -eu
case $1 in east) number=1 ;; west) number=2 ;; south) number=3 ;; esac
site=$1 address=198.51.100.1$number cache=198.51.100.2$number
password=$(cat shared/password)

# Two such links lie between two sites. `wirefilter` also works where the kernel lacks `netem`.
connect() {
    ip tuntap add wan mode tap
    # A new machine at this address is then known to the others at once.
    ip link set wan address "02:00:00:00:00:0$number" up
    ip address add "$address/24" dev wan
    ip address add "$cache/24" dev wan
    ip route add 198.18.0.0/16 via 198.51.100.1
    systemd-run --unit wire --nice -10 sh -c \
        'sleep infinity | wirefilter -v /wires/lan:tap://wan -d 20 -l 0.05'
    cat shared/resolv.conf >/etc/resolv.conf

    install -m 0644 shared/*.crt /usr/local/share/ca-certificates
    update-ca-certificates
    cp shared/dns.key /etc/letsencrypt
    printf '%s\n' 'server = https://acme.example.org:14000/dir' 'agree-tos = true' \
        'register-unsafely-without-email = true' 'non-interactive = true' >>/etc/letsencrypt/cli.ini

    install -D -m 0600 shared/id_ed25519 ~/.ssh/id_ed25519
    cp shared/id_ed25519.pub ~/.ssh/authorized_keys
    printf '%s\n' 'StrictHostKeyChecking no' 'UserKnownHostsFile /dev/null' 'LogLevel error' \
        >~/.ssh/config

    # Debian's example takes port 80 of all addresses.
    rm /etc/nginx/sites-enabled/default
    systemctl stop nginx
}

round_trip() {
    for _ in 1 2 3 4 5; do
        curl -s -o /dev/null -w '%{time_connect}\n' 198.51.100.12:22 || true
    done | sort -n | awk 'NR == 3 { printf "%d ms\n", $1 * 1000; exit $1 < 0.08 }'
}

# The manual's examples are in cache.conf and upstream.conf. The upstream is HAProxy.
start_cache() {
    sed 's,http://boxoffice,https://boxoffice,' /usr/share/boxoffice/nginx.conf \
        >/etc/nginx/snippets/boxoffice.conf
    live=/etc/letsencrypt/live/tickets.example.org
    sed "s/10.0.1.11:8080/$address:443/; s/listen 443/listen $cache:443/
        s,/etc/nginx/tickets.pem,$live/fullchain.pem,
        s,/etc/nginx/tickets-key.pem,$live/privkey.pem,
        /include/a proxy_bind $cache;
        /include/r upstream.conf" cache.conf >/etc/nginx/conf.d/boxoffice.conf
    sed -i 's/worker_connections 768/worker_connections 4096/; 1i worker_rlimit_nofile 8192;' \
        /etc/nginx/nginx.conf
    systemctl start nginx
}

# The seller's own PostgreSQL and Redis, which share the machine and its disk with the node.
configure_databases() {
    version=$(ls /usr/lib/postgresql)
    pg_dropcluster "$version" main
    pg_createcluster --locale C.UTF-8 -o listen_addresses='*' "$version" main
    for database in all replication; do
        echo "host $database all 198.51.100.0/24 scram-sha-256"
    done >>"/etc/postgresql/$version/main/pg_hba.conf"
    systemctl stop redis-server
    # A container allows no namespace of users.
    mkdir /etc/systemd/system/redis-server.service.d
    printf '[Service]\nPrivateUsers=no\n' >/etc/systemd/system/redis-server.service.d/container.conf
    systemctl daemon-reload
    systemctl reset-failed
    printf '%s\n' "bind $address" "requirepass $password" 'appendonly yes' 'appendfsync always' \
        >>/etc/redis/redis.conf
}

start_databases() { systemctl start "postgresql@$version-main" redis-server; }

create_databases() {
    configure_databases
    start_databases
    runuser -u postgres -- psql -v ON_ERROR_STOP=1 <<END
ALTER ROLE postgres PASSWORD '$password';
CREATE ROLE boxoffice LOGIN PASSWORD '$password';
CREATE DATABASE boxoffice OWNER boxoffice;
END
}

restore_databases() {
    store='rclone --config shared/rclone.conf'
    $store copy "store:vault/daily/$($store lsf store:vault/daily | tail -n 1)" backup
    configure_databases
    data=/var/lib/postgresql/$version/main
    rm -rf "$data" /var/lib/redis/*
    boxoffice backup restore "backup/$site-postgres.tar.age" --key recovery.key --into "$data"
    boxoffice backup restore "backup/$site-redis.rdb.age" --key recovery.key --into redis-data
    mv redis-data/* /var/lib/redis
    chown -R postgres: "$data"
    chown -R redis: /var/lib/redis
    start_databases
}

"$2"
