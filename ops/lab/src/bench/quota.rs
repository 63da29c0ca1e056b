//! `bench quota`: cost of the quota protocol compared with raft alone, cost of heartbeats for the
//! leader, and size of the log.
//!
//! The measuring program is part of the simulator, because it uses the arbiter's internals. This
//! module runs it and reads its output.

use super::BenchOptions;
use super::report::{BenchResult, run_measuring_program};
use anyhow::{Result, bail};
use cluster::packages;
use local::servers::testing;
use starter::up::build;

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    packages::ensure(&[packages::PROTOC])?;
    let Some(bench) = build(&["quota-bench"])?.into_iter().next() else {
        bail!("cargo built no program")
    };
    let folder = testing::temporary_folder("bench-quota")?;
    let mut command = tokio::process::Command::new(&bench);
    command.arg("--folder").arg(folder.path().join("logs"));
    run_measuring_program("quota", command, options).await
}
