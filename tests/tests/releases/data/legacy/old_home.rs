//! The state folder of a local cluster of release afaddab, restored from its data set.

use crate::data::stored_cluster::{REGIONS, dump_database, load_redis_dump, quoted, run_shell};
use crate::release::Release;
use harness::cluster::home::ClusterHome;
use harness::cluster::layout::RegionLayout;
use harness::cluster::secrets::server_password;
use harness::local::postgres::DatabaseAddress;
use harness::local::{
    LocalPostgres, LocalRedis, PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec,
};
use serde_json::Value;
use std::collections::BTreeSet;
use tokio::process::Command;
use tokio_postgres::Client;

/// The working folder, and the database of each region in it.
pub(super) struct OldHome {
    pub(super) folder: ClusterHome,
    databases: Vec<DatabaseAddress>,
}

impl OldHome {
    /// Leaves PostgreSQL and Redis running.
    pub(super) async fn restore() -> Self {
        let folder = ClusterHome::new(Some(std::env::current_dir().unwrap())).unwrap();
        let data = quoted(&Release::first().folder.join("data"));
        let copy = format!(
            "umask 066; cp -R {data}/. .; mv test-keys secrets; gunzip arbiter-*/data/*.gz
             sed -i \"s|{{home}}|$PWD|\" */*.toml */node/node.toml"
        );
        run_shell(folder.path(), &copy).await;

        let mut home = Self { folder, databases: Vec::new() };
        for (at, layout) in RegionLayout::first(REGIONS.len()).iter().enumerate() {
            let dumps = home.folder.subfolder(layout.region.as_str());
            let database = home.start_postgres(layout).await;
            home.databases.push(database);
            let dump = std::fs::read_to_string(dumps.join("postgres.sql")).unwrap();
            home.sql(at).await.batch_execute(&dump).await.unwrap();

            load_redis_dump(&mut home.start_redis(layout).await, &dumps).await;
        }
        home
    }

    /// Starts PostgreSQL and Redis after a command has stopped them.
    pub(super) async fn start_databases(&self) {
        for layout in RegionLayout::first(REGIONS.len()) {
            self.start_postgres(&layout).await;
            self.start_redis(&layout).await;
        }
    }

    async fn start_postgres(&self, layout: &RegionLayout) -> DatabaseAddress {
        let spec = PostgresSpec {
            folder: self.folder.subfolder(layout.region.as_str()).join("postgres"),
            address: layout.address,
            port: layout.postgres().port(),
            password: self.password(layout, "postgres-superuser"),
            purpose: PostgresPurpose::Tests,
            lifetime: ProcessLifetime::Detached,
        };
        let server = LocalPostgres::start(spec).await.unwrap();
        let password = self.password(layout, "postgres");
        server.ensure_database("boxoffice", &password, "boxoffice").await.unwrap()
    }

    async fn start_redis(&self, layout: &RegionLayout) -> LocalRedis {
        let spec = RedisSpec {
            folder: self.folder.subfolder(layout.region.as_str()).join("redis"),
            address: layout.address,
            port: layout.redis().port(),
            password: self.password(layout, "redis"),
            extra: Vec::new(),
            lifetime: ProcessLifetime::Detached,
        };
        LocalRedis::start(spec).await.unwrap()
    }

    fn password(&self, layout: &RegionLayout, server: &str) -> String {
        server_password(&self.folder, &format!("{}-{server}", layout.region)).unwrap().1
    }

    pub(super) async fn sql(&self, region: usize) -> Client {
        self.databases[region].connect().await.unwrap()
    }

    /// Runs a query for one column of text in all regions. Each row begins with its region.
    pub(super) async fn select(&self, query: &str) -> BTreeSet<String> {
        let mut found = BTreeSet::new();
        for (at, region) in REGIONS.iter().enumerate() {
            let rows = self.sql(at).await.query(query, &[]).await.unwrap();
            found.extend(rows.iter().map(|row| format!("{region} {}", row.get::<_, &str>(0))));
        }
        found
    }

    /// Checksums of keys, configurations and the arbiters' logs, and dumps of the databases.
    pub(super) async fn contents(&self) -> BTreeSet<String> {
        let checksums = "find secrets arbiter-* */node sandbox -type f -exec cksum {} +";
        let mut text = run_shell(self.folder.path(), checksums).await;
        text.extend(self.databases.iter().map(dump_database));
        text.lines().map(str::to_owned).collect()
    }

    /// One of the current programs with its arguments.
    pub(super) fn command(&self, line: &str) -> Command {
        let mut words = line.split(' ');
        let mut command = Command::new(harness::program(words.next().unwrap()).unwrap());
        command.args(words).env("BOXOFFICE_HOME", self.folder.path());
        command
    }

    /// Runs a program, which must fail with this advice.
    pub(super) async fn assert_refuses(&self, line: &str, advice: &str) {
        let output = self.command(line).output().await.unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let advises = text.contains(advice) && !text.contains("wipe");
        assert!(!output.status.success() && advises, "{line}: {text}");
    }

    /// Runs `ops --json` successfully.
    pub(super) async fn ops(&self, arguments: &str) -> Value {
        let printed = run_shell(self.folder.path(), &format!("cargo ops --json {arguments}")).await;
        serde_json::from_str(&printed).unwrap_or_else(|_| panic!("{arguments}: no JSON: {printed}"))
    }
}
