//! The cluster of the tour, and its logs.

use crate::bench::BenchOptions;
use crate::bench::crowd_servers::worker_threads;
use anyhow::{Context as _, Result};
use local::servers::LocalPostgres;
use local::{LinkQuality, TestCluster, TestClusterSpec};
use std::net::SocketAddr;
use std::path::Path;

const SELLER: &str = "[seller]\nname = 'Tour'\naddress = 'Example Street 1'\nvat_id = 'XX1'\n";
/// All buyers have addresses of this machine.
const TLS_KEYS: &str = "[public.tls.clients]\nunlimited_networks = ['127.0.0.0/8']";

/// Starts three regions whose nodes end TLS, and three arbiters: of this build, or those in
/// the folder `programs`.
pub(super) async fn start(
    options: &BenchOptions,
    spec: TestClusterSpec,
    smtp: SocketAddr,
    programs: Option<&Path>,
) -> Result<TestCluster> {
    let spec = TestClusterSpec { worker_threads: Some(worker_threads(options)), ..spec };
    let mut cluster = TestCluster::prepare_shop(spec, smtp, SELLER, TLS_KEYS, programs).await?;
    for at in 0..cluster.regions.len() {
        if options.tour.statements || options.tour.costs {
            let postgres = &mut cluster.regions[at].postgres;
            record_statements(postgres).await.context("loading pg_stat_statements")?;
        }
        cluster.restart_node(at)?;
    }
    cluster.wait_until_ready().await?;

    let regions = cluster.regions.iter().map(|region| region.region.to_string());
    let arbiters = cluster.arbiters.iter().map(|it| format!("arbiter-{}", it.member.id));
    for server in regions.chain(arbiters) {
        let quality = LinkQuality { delay: options.delay, ..LinkQuality::default() };
        cluster.partition_proxy.set_quality(&server, quality);
    }
    Ok(cluster)
}

async fn record_statements(postgres: &mut LocalPostgres) -> Result<()> {
    let sql = postgres.superuser("postgres").connect().await?;
    sql.batch_execute("CREATE EXTENSION pg_stat_statements").await?;
    sql.batch_execute("ALTER SYSTEM SET shared_preload_libraries = 'pg_stat_statements'").await?;
    postgres.stop();
    Ok(postgres.start_again().await?)
}

/// Writes each region's statements since the last call into `folder`, the most expensive first.
pub(super) async fn save_statements(
    cluster: &TestCluster,
    folder: &Path,
    phase: &str,
) -> Result<()> {
    const STATEMENTS: &str = r"
        SELECT E'ms\tcalls\trows\tblocks\tlongest ms\tstatement\n' || string_agg(concat_ws(E'\t',
            round(total_exec_time), calls, rows, shared_blks_hit + shared_blks_read,
            round(max_exec_time), regexp_replace(query, '\s+', ' ', 'g')
        ), E'\n' ORDER BY total_exec_time DESC) FROM pg_stat_statements";
    for region in &cluster.regions {
        let sql = region.postgres.superuser("postgres").connect().await?;
        let table: String = sql.query_one(STATEMENTS, &[]).await?.try_get(0)?;
        std::fs::write(folder.join(format!("{}-{phase}.tsv", region.region)), table)?;
        sql.batch_execute("SELECT pg_stat_statements_reset()").await?;
    }
    Ok(())
}

/// Copies the logs of all servers, whose own folders end with the cluster.
pub(super) fn save_logs(cluster: &TestCluster, folder: &Path) -> Result<()> {
    for it in &cluster.regions {
        let logs = [it.node.log(), it.postgres.log(), it.redis.log()];
        for (server, log) in ["node", "postgres", "redis"].into_iter().zip(logs) {
            std::fs::copy(log, folder.join(format!("{}-{server}.log", it.region)))?;
        }
    }
    for arbiter in &cluster.arbiters {
        std::fs::copy(arbiter.log(), folder.join(format!("arbiter-{}.log", arbiter.member.id)))?;
    }
    Ok(())
}
