#!/bin/sh
# Starts all that a seller finds outside: the network, a DNS provider and resolver (BIND), a
# certificate authority (pebble), a mail server (Postfix) and an S3 store (SeaweedFS). What the
# sites need to use them is in the folder `shared` afterwards.
#
# In 198.51.100.0/24, this machine is 1, the sites are 11 to 13, and their caches 21 to 23. Buyers
# come from 198.18.0.0/16. No route leads anywhere else.
set -eu
world=198.51.100.1
mkdir shared /vault
apt install --yes ./boxoffice.deb

vde_switch --daemon --tap lan --sock /wires/lan
ip address add $world/24 dev lan
ip link set lan up
ip route add local 198.18.0.0/16 dev lo
echo "nameserver $world" | tee shared/resolv.conf >/etc/resolv.conf

tsig-keygen acme | tee shared/dns.key >/etc/bind/dns.key
cat >/etc/bind/named.conf <<END
include "/etc/bind/dns.key";
options {
    directory "/var/cache/bind"; listen-on { $world; }; listen-on-v6 { none; };
    allow-recursion { any; }; dnssec-validation no;
};
zone "." { type primary; file "/etc/bind/db.empty"; };
zone "example.org" {
    type primary; file "example.org"; notify no;
    update-policy { grant acme name tickets-acme.example.org. TXT; };
};
END
{
    echo "\$TTL 60
@ SOA ns hostmaster 1 3600 600 86400 1
@ NS ns
_acme-challenge.office CNAME tickets-acme"
    for name in ns acme mail store; do echo "$name A $world"; done
    number=0
    for site in east west south; do
        number=$((number + 1))
        for name in $site office ns$number.tickets; do echo "$name A 198.51.100.1$number"; done
        echo "tickets NS ns$number.tickets"
    done
} >/var/cache/bind/example.org
systemctl restart named

openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9 \
    -subj /CN=world -addext subjectAltName=DNS:acme.example.org,DNS:mail.example.org \
    -keyout world.key -out shared/world.crt 2>/dev/null
cat >pebble.json <<END
{"pebble": {"listenAddress": "$world:14000", "managementListenAddress": "$world:15000",
            "certificate": "/srv/shared/world.crt", "privateKey": "/srv/world.key"}}
END
systemd-run --unit pebble -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 \
    pebble -config /srv/pebble.json -dnsserver $world:53
curl -fsS --retry 20 --retry-delay 1 --retry-all-errors --cacert shared/world.crt \
    -o shared/pebble.crt https://acme.example.org:15000/roots/0
cp shared/*.crt /usr/local/share/ca-certificates
update-ca-certificates
mkdir -p ~/.pki/nssdb
certutil -d "sql:$HOME/.pki/nssdb" -N --empty-password
certutil -d "sql:$HOME/.pki/nssdb" -A -t C,, -n pebble -i shared/pebble.crt

# All fans share one folder.
cat >/etc/postfix/main.cf <<END
compatibility_level = 3.6
myhostname = mail.example.org
mydestination =
alias_maps =
inet_protocols = ipv4
smtpd_tls_security_level = encrypt
smtpd_tls_chain_files = /srv/world.key, /srv/shared/world.crt
smtpd_peername_lookup = no
virtual_mailbox_domains = example.org, fans.example.org
virtual_mailbox_maps = inline:{ on-call@example.org=on-call/, @fans.example.org=fans/ }
virtual_mailbox_base = /var/mail
virtual_minimum_uid = 8
virtual_uid_maps = static:8
virtual_gid_maps = static:8
END
systemctl restart postfix postfix@-

sh s3-store.sh store.example.org $world
cp /vault/s3-secret /vault/s3.pem shared
cp /vault/s3.pem shared/store.crt
cat >shared/rclone.conf <<END
[store]
type = s3
provider = Other
endpoint = https://store.example.org:8333
no_head = true
no_check_bucket = true
access_key_id = drill
secret_access_key = $(cat /vault/s3-secret)
END

openssl rand -hex 20 >shared/password
ssh-keygen -q -t ed25519 -N '' -f shared/id_ed25519
chmod -R go-rwx shared
