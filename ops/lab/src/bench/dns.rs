//! `bench dns`: DNS queries per second of the edge's CPU time, compared with gdnsd and Knot. Also
//! measures p99 latency at half load, and memory.
//!
//! The measuring program belongs to the edge, because it uses the edge's table of networks. This
//! module runs it and reads its output.

use super::BenchOptions;
use super::report::{BenchResult, run_measuring_program};
use anyhow::{Result, bail};
use cluster::home::source_root;
use cluster::packages;
use local::servers::testing;
use starter::up::build;

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    packages::ensure(&packages::FOR_BENCH_DNS)?;
    let programs = build(&["edge", "edge-bench"])?;
    let [edge, bench] = &programs[..] else { bail!("cargo built too few programs") };
    let folder = testing::temporary_folder("bench-dns")?;
    let mut command = tokio::process::Command::new(bench);
    command.arg("--program").arg(edge).arg("--folder").arg(folder.path().join("work"));
    command.arg("--database").arg(source_root().join("edge/data/country.mmdb"));
    run_measuring_program("dns", command, options).await
}
