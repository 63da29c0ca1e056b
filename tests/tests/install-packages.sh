# Runs as root in a new container, in a folder with the packages, a key ring and certificates.
# See packages.rs.

fails() { if "$@" 2>/dev/null; then exit 1; fi; }
as() { account=$1; shift; setpriv --reuid="$account" --regid="$account" --clear-groups "$@"; }

# Copies secrets as `LoadCredential` does.
load_credentials() {
    install -d -o "$1" -m 0500 "/run/credentials/$1.service"
    for secret in "/etc/$1/secrets"/*; do
        install -o "$1" -m 0400 "$secret" "/run/credentials/$1.service/secret_${secret##*/}"
    done
}

# Arguments: the package, the name of its certificate, and another package.
check() {
    name=$1 etc=/etc/$1
    [ "$(id -u "$name")" -lt 1000 ]
    getent passwd "$name" | grep -q nologin
    [ "$(stat -c '%U %a' "$etc/secrets")" = "root 700" ]
    [ "$(stat -c '%U %G %a' "$etc/tls")" = "root $name 2750" ]
    [ "$(systemctl is-enabled "$name")" = disabled ]
    systemd-analyze verify --man=no --recursive-errors=no "$name.service"
    # At most 2.0 on systemd's scale from 0 to 10. A service without the shared settings has 9.
    systemd-analyze security --offline=true --threshold=20 "$name.service" > /dev/null

    install -m 0644 "/usr/share/$name/config.example.toml" "$etc/config.toml"
    install -m 0640 tls/ca.pem "tls/$2.pem" "tls/$2-key.pem" "$etc/tls/"
    start=$(sed -n 's/^ExecStart=//p' "/usr/lib/systemd/system/$name.service")
    grep -Fx "ExecStartPre=$start --check" "/usr/lib/systemd/system/$name.service"
    fails as "$name" $start --check
    for secret in $(sed -n 's|.*\.service/secret_\(.*\)".*|\1|p' "$etc/config.toml"); do
        (umask 077; head -c 32 /dev/urandom | md5sum | cut -c-32 > "$etc/secrets/$secret")
    done
    load_credentials "$name"
    as "$name" $start --check

    fails as "$name" ls "$etc/secrets"
    fails as "$name" touch "$etc/tls/file"
    fails as "$3" cat "$etc/tls/$2-key.pem"
    echo "checked $name"
}

dpkg --install ./*.deb
dpkg --status boxoffice-region-node | grep -q '^Recommends: fonts-noto-core, fonts-noto-cjk'
ring=/etc/boxoffice-region-node/keys/key-ring.json
for file in key-ring.json payment-key webhook-secret; do
    install -m 0640 east-$file /etc/boxoffice-region-node/keys/$file
done
fails as boxoffice-edge cat $ring
check boxoffice-region-node east boxoffice-edge
check boxoffice-quota-arbiter arbiter-1 boxoffice-region-node
check boxoffice-edge edge-1 boxoffice-quota-arbiter

# The command of the daily renewal runs where there is no source tree.
[ "$(stat -c '%U %a' /var/lib/boxoffice-authority)" = "root 700" ]
systemd-analyze verify --man=no --recursive-errors=no boxoffice-certificates.timer
systemd-analyze verify --man=no --recursive-errors=no boxoffice-certificates.service
(cd /var/lib/boxoffice-authority
 boxoffice-ops certificate --authority tls issue ann --role boxoffice://operator/ann)
renewal=/usr/lib/systemd/system/boxoffice-certificates.service
env $(sed -n 's/^Environment=//p; s/^ExecStart=//p' $renewal)
dpkg --purge boxoffice-ops
ls /var/lib/boxoffice-authority/tls/ann.pem
echo "checked boxoffice-ops"

# An upgrade keeps the rights, and a removal keeps configuration and secrets.
dpkg --install boxoffice-region-node.deb
as boxoffice-region-node test -r $ring
dpkg --purge boxoffice-region-node
fails test -e /usr/bin/boxoffice-region-node
ls /etc/boxoffice-region-node/config.toml /etc/boxoffice-region-node/secrets/door-token $ring
