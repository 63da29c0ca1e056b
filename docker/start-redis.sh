# Starts one of a region's two Redis servers. A failover stores the new role in the configuration
# file, so Redis gets a copy beside its data. Each start renews all of it but the role.
set -eu
umask 077
if command -v redis-server > /dev/null; then kind=redis; else kind=valkey; fi
folder=$(dirname "$0")
configuration=$folder/redis.conf
copy=${DATA:-/var/lib/redis}/redis.conf
if [ -f "$copy" ]; then role=$copy; else role=$configuration; fi
{ sed '/^replicaof /d' "$configuration"; sed -n '/^replicaof /p' "$role"; } > "$copy.new"
sync "$copy.new"
mv "$copy.new" "$copy"

# A replica would copy an empty primary, and so erase the only queue that is left.
if [ ! -d "$(dirname "$copy")/appendonlydir" ] && ! grep -q '^replicaof ' "$copy"; then
    partner=$(REDISCLI_AUTH=$(cat "$folder/password") timeout 15 \
        "$kind-cli" --tls --cacert "$folder/ca.pem" -h "$(cat "$folder/partner")" \
        info replication keyspace 2>/dev/null) || true
    case $partner in *role:slave*keys=*)
        echo "this primary has lost its data: promote its replica first" >&2
        exit 1
    esac
fi
exec "$kind-server" "$copy"
