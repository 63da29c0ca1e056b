//! The home that `up` of release afaddab wrote.
//!
//! Its configurations are not read: they have absolute paths, which are wrong in a home that was
//! moved or copied. Certificates, passwords, the state of nodes and edges and the records of the
//! sandbox and of `load` need no change.

use anyhow::{Context as _, Result, ensure};
use cluster::home::ClusterHome;
use cluster::layout::{ArbiterLayout, REGIONS, RegionLayout};
use cluster::packages;
use cluster::read_secret;
use cluster::secrets::{RegionSecretFiles, write_once};
use local::server_start::ensure_address_free;
use local::servers::process::{ProcessRecord, record_file};
use local::servers::{
    LocalPostgres, LocalRedis, PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec,
};
use serde_json::{Value, json};
use starter::down;
use starter::local_schema;
use std::path::{Path, PathBuf};

const OLD_RING: &str = "key-ring.json";
const OLD_TICKET_KEY: &str = "ticket-key.pem";

/// For users whose scripts read the old files; see [`OldLocalCluster::complete`].
pub(super) const TOKEN_NOTICE: &str = "each region gets its own tokens: for calls to nodes and at \
    doors, use secrets/REGION-operator-token, REGION-reader-token and REGION-door-token. The old \
    door and reader tokens stay valid only in east";

/// The servers of a local cluster that have data.
pub(super) struct OldLocalCluster<'a> {
    home: &'a ClusterHome,
    regions: Vec<RegionLayout>,
    arbiters: Vec<ArbiterLayout>,
}

/// The databases of a region. If they were not running before, they stop when this is dropped.
pub(super) struct StartedDatabases(LocalPostgres, LocalRedis);

impl Drop for StartedDatabases {
    fn drop(&mut self) {
        self.0.stop();
        self.1.stop();
    }
}

impl<'a> OldLocalCluster<'a> {
    pub(super) fn find(home: &'a ClusterHome) -> Self {
        let mut regions = RegionLayout::first(REGIONS.len());
        regions.retain(|it| server_folder(home, it, "postgres").symlink_metadata().is_ok());
        let mut arbiters = ArbiterLayout::all();
        arbiters.retain(|it| home.subfolder(&it.name()).join("data/raft.redb").exists());
        Self { home, regions, arbiters }
    }

    /// True until [`Self::complete`] has ended.
    pub(super) fn needs_conversion(&self) -> bool {
        self.regions.iter().any(|region| !local_schema::is_recorded(self.home, region))
    }

    /// True until [`Self::remove_old_keys`] has ended.
    pub(super) fn has_old_data(&self) -> bool {
        !self.regions.is_empty() && self.secret(OLD_RING).exists()
    }

    /// Whether any server runs, apart from databases.
    pub(super) fn is_running(&self) -> bool {
        let databases = self.database_processes();
        down::process_records(self.home).iter().any(|it| it.alive() && !databases.contains(it))
    }

    /// The command that starts the same regions again.
    pub(super) fn start_command(&self) -> String {
        let (mode, usual) =
            if self.arbiters.is_empty() { (" --standalone", 1) } else { ("", REGIONS.len()) };
        match self.regions.len() {
            count if count == usual => format!("cargo ops up{mode}"),
            count => format!("cargo ops up{mode} --regions {count}"),
        }
    }

    /// Starts the databases that do not run. A killed run leaves them running for the next.
    pub(super) async fn start_databases(&self) -> Result<Vec<StartedDatabases>> {
        packages::ensure(&[packages::POSTGRESQL, packages::REDIS])?;
        let mut started = Vec::new();
        for layout in &self.regions {
            let action = || format!("starting the databases of {}", layout.region);
            started.push(self.start_region(layout).await.with_context(action)?);
        }
        Ok(started)
    }

    async fn start_region(&self, layout: &RegionLayout) -> Result<StartedDatabases> {
        let (address, lifetime) = (layout.address, ProcessLifetime::Detached);
        let postgres = PostgresSpec {
            folder: server_folder(self.home, layout, "postgres"),
            address,
            port: layout.postgres().port(),
            password: read_secret(&self.password_file(layout, "postgres-superuser"))?,
            purpose: PostgresPurpose::Region,
            lifetime,
        };
        let redis = RedisSpec {
            folder: server_folder(self.home, layout, "redis"),
            address,
            port: layout.redis().port(),
            password: read_secret(&self.password_file(layout, "redis"))?,
            extra: Vec::new(),
            lifetime,
        };

        // A start without data would create an empty database.
        let data = postgres.folder.join("data");
        ensure!(data.exists(), "{} is missing or belongs to another user", data.display());
        // The servers of a copy of this home would accept the same passwords.
        ensure_address_free(layout.postgres(), &postgres.folder, "postgres")?;
        ensure_address_free(layout.redis(), &redis.folder, "redis")?;
        let (mut postgres, _) = LocalPostgres::find_or_start(postgres).await?;
        let (redis, _) = LocalRedis::find_or_start(redis).await.inspect_err(|_| postgres.stop())?;
        Ok(StartedDatabases(postgres, redis))
    }

    /// Writes into `folder` as much of each region's old configuration as the conversion reads.
    pub(super) fn write_node_configs(&self, folder: &Path) -> Result<Vec<PathBuf>> {
        let write = |layout: &RegionLayout| {
            let config = json!({
                "region": layout.region,
                "postgres": {
                    "host": layout.address,
                    "port": layout.postgres().port(),
                    "user": "boxoffice",
                    "database": "boxoffice",
                    "password_file": self.password_file(layout, "postgres").to_string_lossy(),
                },
                "redis": {
                    "urls": [format!("redis://{}", layout.redis())],
                    "password_file": self.password_file(layout, "redis").to_string_lossy(),
                },
                "keys": {
                    "ring_file": self.secret(OLD_RING).to_string_lossy(),
                    "ticket_key_file": self.secret(OLD_TICKET_KEY).to_string_lossy(),
                },
            });
            write_config(folder, layout.region.as_str(), &config)
        };
        self.regions.iter().map(write).collect()
    }

    /// The same for each arbiter.
    pub(super) fn write_arbiter_configs(&self, folder: &Path) -> Result<Vec<PathBuf>> {
        let write = |layout: &ArbiterLayout| {
            let data = self.home.subfolder(&layout.name()).join("data");
            write_config(folder, &layout.name(), &json!({ "data_dir": data.to_string_lossy() }))
        };
        self.arbiters.iter().map(write).collect()
    }

    /// Hands the old tokens over, and then allows `up` to start the cluster.
    pub(super) fn complete(&self) -> Result<()> {
        let Some(first) = self.regions.first() else { return Ok(()) };
        // Regions share no token with each other or with the arbiters, so each gets one owner.
        let own = RegionSecretFiles::at(&self.home.secrets(), &first.region);
        let mut tokens = vec![
            ("door-token", own.door_token),
            ("reader-token", own.reader_token),
            ("webhook-secret", own.webhook_secret),
        ];
        if self.arbiters.is_empty() {
            tokens.push(("operator-token", own.operator_token));
        }
        for (old, new) in tokens {
            if self.secret(old).exists() && !new.exists() {
                write_once(&new, &format!("{}\n", read_secret(&self.secret(old))?))?;
            }
        }

        self.regions.iter().try_for_each(|region| local_schema::record(self.home, region))
    }

    pub(super) fn remove_old_keys(&self) -> Result<()> {
        down::remove_file(&self.secret(OLD_TICKET_KEY))?;
        down::remove_file(&self.secret(OLD_RING))
    }

    fn database_processes(&self) -> Vec<ProcessRecord> {
        let files = self.regions.iter().flat_map(|layout| {
            ["postgres", "redis"].map(|it| record_file(&server_folder(self.home, layout, it), it))
        });
        files.filter_map(|file| ProcessRecord::read(&file)).collect()
    }

    fn secret(&self, name: &str) -> PathBuf {
        self.home.secrets().join(name)
    }

    fn password_file(&self, layout: &RegionLayout, server: &str) -> PathBuf {
        self.secret(&format!("{}-{server}-password", layout.region))
    }
}

fn server_folder(home: &ClusterHome, layout: &RegionLayout, server: &str) -> PathBuf {
    home.subfolder(layout.region.as_str()).join(server)
}

fn write_config(folder: &Path, name: &str, config: &Value) -> Result<PathBuf> {
    let file = folder.join(format!("{name}.toml"));
    write_once(&file, &toml::to_string(config)?)?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_old_token_gets_one_owner_before_up_accepts_the_home() {
        for has_arbiters in [true, false] {
            let folder = tempfile::tempdir().unwrap();
            let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
            assert!(!OldLocalCluster::find(&home).needs_conversion());
            let mut files = vec!["east/postgres/log", "west/postgres/log"];
            files.extend(["secrets/door-token", "secrets/operator-token"]);
            files.extend(has_arbiters.then_some("arbiter-1/data/raft.redb"));
            for name in files {
                std::fs::create_dir_all(home.subfolder(name).parent().unwrap()).unwrap();
                std::fs::write(home.subfolder(name), name).unwrap();
            }

            // As after a kill between the marks of two regions.
            let old = OldLocalCluster::find(&home);
            local_schema::record(&home, &old.regions[0]).unwrap();
            assert!(old.needs_conversion());
            assert!(local_schema::check(&home).unwrap_err().to_string().contains("ops upgrade"));

            old.complete().unwrap();
            assert!(!old.needs_conversion() && local_schema::check(&home).is_ok());
            assert_eq!(read_secret(&old.secret("east-door-token")).unwrap(), "secrets/door-token");
            assert!(!old.secret("west-door-token").exists());
            assert_ne!(old.secret("east-operator-token").exists(), has_arbiters);
            assert_ne!(old.start_command().contains("--standalone"), has_arbiters);
            assert!(old.start_command().ends_with("--regions 2"));
        }
    }
}
