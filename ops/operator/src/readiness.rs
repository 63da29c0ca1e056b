//! Tells the arbiters the results of commands, for the readiness list of their console.

use arbiter_api::checks::{CheckReport, OperatorCheck};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;

/// Sends a result to every arbiter that answers at once. A failure is no error of the command: the
/// list then says that it knows no result.
pub async fn report(
    cluster: &ClusterFile,
    check: OperatorCheck,
    passed: bool,
    summary: impl Into<String>,
) {
    let report = CheckReport { check, passed, summary: summary.into(), findings: Vec::new() };
    send(cluster, &report).await;
}

/// Like [`report`], for a result with findings.
pub(crate) async fn send(cluster: &ClusterFile, report: &CheckReport) {
    if let Ok(arbiters) = ArbiterClient::of(cluster) {
        arbiters.post_to_all("/v1/checks", report).await;
    }
}
