//! Puts the PostgreSQL of a running region under Patroni, or its Redis under Sentinel, with the
//! settings of the operations guide. Only for clusters of processes.
//!
//! Each gets a third server, which confirms writes after a failover. The third is never promoted,
//! because this cluster's `cluster.json` names only two servers of a kind.

use super::FullCluster;
use super::layout::{FullRegion, NamedServer};
use super::server_runner::START_SCRIPT;
use anyhow::{Context as _, Result};
use cluster::read_secret;
use cluster::secrets::new_password;
use local::servers::postgres;
use nix::sys::signal::Signal;
use serde_json::{Value, json};
use std::net::SocketAddr;

/// Last bytes of the added servers' addresses in the region's private network.
const THIRD_POSTGRES_HOST: u8 = 6;
const THIRD_REDIS_HOST: u8 = 7;
const ETCD_HOST: u8 = 8;
const SENTINEL_HOSTS: [u8; 3] = [11, 12, 13];
const SENTINEL_PORT: u16 = 26379;

impl FullCluster {
    /// Starts etcd, and restarts the two servers under Patroni with their data. Without
    /// `is_synchronous`, Patroni replicates asynchronously, as it does by default.
    pub(crate) async fn start_patroni(&mut self, at: usize, is_synchronous: bool) -> Result<()> {
        let region = &self.layout.regions()[at];
        let etcd = self.start_etcd(region).await?;
        let [first, second] = region.postgres();
        let third = region.private_server("postgres-third", THIRD_POSTGRES_HOST);
        self.copy_configuration(&second.name, &third.name)?;
        self.end(&[&first.name, &second.name], Signal::SIGQUIT).await?;

        for server in [&first, &second, &third] {
            let mut settings = self.patroni_settings(at, server)?;
            settings["etcd3"] = json!({"host": etcd});
            settings["tags"] = json!({"nofailover": server.name == third.name});
            // Shorter times than the defaults, for a quicker failover.
            settings["bootstrap"] = json!({"dcs": {
                "ttl": 20, "loop_wait": 2, "retry_timeout": 9,
                "synchronous_mode": is_synchronous, "synchronous_mode_strict": is_synchronous,
                "postgresql": {"use_pg_rewind": true, "parameters": {"wal_keep_size": "1GB"}},
            }});
            // JSON is also YAML.
            self.write_for(&server.name, "patroni.yaml", settings.to_string())?;
            self.write_for(&server.name, START_SCRIPT, "HOME=$PWD exec patroni patroni.yaml")?;

            let file = self.folder_of(&server.name).join("postgresql.conf");
            let text = std::fs::read_to_string(file)?;
            let kept = text.lines().filter(|line| !line.starts_with("synchronous_standby_names"));
            self.write_for(&server.name, "base.conf", kept.collect::<Vec<_>>().join("\n"))?;
        }

        for server in [&first, &second] {
            self.start(&server.name).await?;
            self.wait_until_ready(&server.name).await?;
        }
        self.add_server(&third, region.layout.postgres().port()).await
    }

    /// Starts the store in which Patroni elects the primary. Returns its address.
    async fn start_etcd(&mut self, region: &FullRegion) -> Result<SocketAddr> {
        let etcd = region.private_server("etcd", ETCD_HOST);
        let [clients, peers] = [2379, 2380].map(|port| SocketAddr::from((etcd.address, port)));
        let command = format!(
            "exec etcd --data-dir=\"$DATA/etcd\" --initial-cluster=default=http://{peers} \
             --listen-peer-urls=http://{peers} --initial-advertise-peer-urls=http://{peers} \
             --listen-client-urls=http://{clients} --advertise-client-urls=http://{clients}"
        );
        self.write_for(&etcd.name, START_SCRIPT, command)?;
        self.add_server(&etcd, clients.port()).await?;
        Ok(clients)
    }

    /// Addresses, folders and passwords of one member.
    fn patroni_settings(&self, at: usize, server: &NamedServer) -> Result<Value> {
        let (region, folder) = (&self.description.regions[at], self.folder_of(&server.name));
        let superuser = region.postgres.superuser_password_file.as_deref();
        let superuser = read_secret(superuser.context("no password of the superuser")?)?;
        let standby = std::fs::read_to_string(folder.join("standby-password"))?;
        let [api, sql] =
            [8008, region.postgres.port].map(|port| format!("{}:{port}", server.address));
        let login = json!({"username": "drill", "password": new_password()});
        Ok(json!({
            "scope": region.region,
            "name": server.name,
            "restapi": {"listen": api, "connect_address": api, "authentication": login},
            "watchdog": {"mode": "off"},
            "postgresql": {
                "listen": sql,
                "connect_address": sql,
                "bin_dir": postgres::program("postgres")?.parent(),
                "data_dir": self.data_folder_of(&server.name).join("data"),
                "custom_conf": folder.join("base.conf"),
                "pgpass": folder.join("pgpass"),
                "basebackup": {"checkpoint": "fast"},
                "authentication": {
                    "superuser": {"username": "postgres", "password": superuser},
                    "replication": {"username": "standby", "password": standby.trim()},
                },
                "parameters": {
                    "hba_file": folder.join("pg_hba.conf"),
                    "ssl": "on",
                    "ssl_cert_file": folder.join("server.pem"),
                    "ssl_key_file": folder.join("server-key.pem"),
                },
            },
        }))
    }

    /// Starts a second replica and three Sentinels. Returns the addresses of the Sentinels.
    pub(crate) async fn start_sentinels(&mut self, at: usize) -> Result<Vec<SocketAddr>> {
        let region = &self.layout.regions()[at];
        let ([primary, replica], port) = (region.redis(), region.layout.redis().port());
        let third = region.private_server("redis-third", THIRD_REDIS_HOST);
        self.copy_configuration(&replica.name, &third.name)?;
        let of_replica = std::fs::read_to_string(self.folder_of(&replica.name).join("redis.conf"))?;
        let settings = of_replica
            .replace(&replica.name, &third.name)
            .replace(&replica.address.to_string(), &third.address.to_string());
        self.write_for(&third.name, "redis.conf", settings + "replica-priority 0\n")?;
        self.add_server(&third, port).await?;

        let password = read_secret(&self.description.regions[at].redis.password_file)?;
        let (name, mut addresses) = (&region.layout.region, Vec::new());
        for (host, number) in SENTINEL_HOSTS.into_iter().zip(1..) {
            let sentinel = region.private_server(&format!("sentinel-{number}"), host);
            let (own, primary) = (sentinel.address, primary.address);
            let settings = format!(
                "bind {own}\nport 0\ntls-port {SENTINEL_PORT}\nrequirepass {password}\n\
                 tls-replication yes\ntls-auth-clients no\ntls-ca-cert-file ca.pem\n\
                 tls-cert-file server.pem\ntls-key-file server-key.pem\n\
                 sentinel announce-ip {own}\nsentinel monitor {name} {primary} {port} 2\n\
                 sentinel auth-pass {name} {password}\n\
                 sentinel down-after-milliseconds {name} 3000\n\
                 sentinel failover-timeout {name} 10000\n"
            );
            self.copy_configuration(&replica.name, &sentinel.name)?;
            self.write_for(&sentinel.name, "sentinel.conf", settings)?;
            let command =
                "exec $(command -v redis-server || echo valkey-server) sentinel.conf --sentinel";
            self.write_for(&sentinel.name, START_SCRIPT, command)?;
            self.add_server(&sentinel, SENTINEL_PORT).await?;
            addresses.push((own, SENTINEL_PORT).into());
        }
        Ok(addresses)
    }

    fn copy_configuration(&self, from: &str, to: &str) -> Result<()> {
        for file in std::fs::read_dir(self.folder_of(from))? {
            let file = file?;
            self.write_for(to, &file.file_name().to_string_lossy(), std::fs::read(file.path())?)?;
        }
        Ok(())
    }
}
