//! The state folder of a local cluster of release afaddab, restored from its data set.

use crate::data::stored_cluster::{REGIONS, dump_database, load_redis_dump, quoted, run_shell};
use crate::release::Release;
use harness::cluster::home::ClusterHome;
use harness::cluster::layout::RegionLayout;
use harness::cluster::node_config::TEST_REDIS_TIMEOUT_MS;
use harness::cluster::secrets::server_password;
use harness::local::postgres::DatabaseAddress;
use harness::local::{
    LocalPostgres, LocalRedis, PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec,
};
use serde_json::Value;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::process::Command;
use tokio_postgres::Client;

/// Longest wait for steps that run several programs, on a busy machine.
pub(super) const PROGRAMS_WITHIN: Duration = Duration::from_mins(2);

/// The working folder, and the databases of each region in it.
pub(super) struct OldHome {
    pub(super) folder: ClusterHome,
    databases: Vec<DatabaseAddress>,
    servers: Vec<(LocalPostgres, LocalRedis)>,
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

        let mut home = Self { folder, databases: Vec::new(), servers: Vec::new() };
        for (at, layout) in RegionLayout::first(REGIONS.len()).iter().enumerate() {
            let dumps = home.folder.subfolder(layout.region.as_str());
            let postgres = home.start_postgres(layout).await;
            let password = home.password(layout, "postgres");
            let database = postgres.ensure_database("boxoffice", &password, "boxoffice").await;
            home.databases.push(database.unwrap());
            let dump = std::fs::read_to_string(dumps.join("postgres.sql")).unwrap();
            home.sql(at).await.batch_execute(&dump).await.unwrap();

            let mut redis = home.start_redis(layout).await;
            load_redis_dump(&mut redis, &dumps).await;
            home.servers.push((postgres, redis));
        }
        home
    }

    /// Like [`Self::ops`], but stops the databases before it and starts them afterwards.
    pub(super) async fn ops_while_stopped(&mut self, arguments: &str) -> Value {
        for (postgres, redis) in &mut self.servers {
            postgres.stop();
            redis.stop();
        }
        let printed = self.ops(arguments).await;

        for (postgres, redis) in &mut self.servers {
            postgres.start_again().await.unwrap();
            redis.start_again().await.unwrap();
        }
        printed
    }

    /// Runs `ops up`, with the tests' time limit for Redis.
    pub(super) async fn start_cluster(&self) {
        let up = format!(
            "export BOXOFFICE_NODE_REDIS__RESPONSE_TIMEOUT_MS={TEST_REDIS_TIMEOUT_MS}
             cargo ops up --regions 2 --no-demo"
        );
        run_shell(self.folder.path(), &up).await;
    }

    async fn start_postgres(&self, layout: &RegionLayout) -> LocalPostgres {
        let spec = PostgresSpec {
            folder: self.folder.subfolder(layout.region.as_str()).join("postgres"),
            address: layout.address,
            port: layout.postgres().port(),
            password: self.password(layout, "postgres-superuser"),
            purpose: PostgresPurpose::Tests,
            lifetime: ProcessLifetime::Detached,
        };
        LocalPostgres::start(spec).await.unwrap()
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
