//! Asks each arbiter for its own view, with the operator's certificate.

use crate::certificates::INTERNAL;
use crate::check::{CheckLine, NamedCheck};
use crate::clocks::ServerClock;
use crate::requests::{build_client, fetch, send, status_of};
use anyhow::Result;
use arbiter_api::{ClusterView, advice, server_findings};
use cluster::{ArbiterAccess, ClusterFile};
use futures::future::join_all;
use region_api::Timestamp;
use region_api::wire::diagnosis::ClockDifference;
use std::time::Instant;

const CERTIFICATE_FIX: &str = "name valid files in `operator_certificate` of cluster.json";

#[derive(Default)]
pub(crate) struct ArbiterFindings {
    pub(crate) lines: Vec<CheckLine>,
    pub(crate) clocks: Vec<ServerClock>,
}

pub(crate) async fn check(profile: &ClusterFile) -> ArbiterFindings {
    let all = NamedCheck("arbiter", "all");
    let only = |line| ArbiterFindings { lines: vec![line], clocks: Vec::new() };
    if profile.arbiters.is_empty() {
        return only(all.skipped("cluster.json has no arbiters"));
    }
    let Some(files) = &profile.operator_certificate else {
        return only(all.failed("the operator has no certificate", CERTIFICATE_FIX));
    };
    let http = match files.client().and_then(build_client) {
        Ok(http) => http,
        Err(error) => return only(all.failed(error, CERTIFICATE_FIX)),
    };

    let mut found = ArbiterFindings::default();
    for file in [&files.ca_file, &files.certificate_file] {
        let Some(end) = common::certificates::first_end(file) else { continue };
        let (name, end) = (file.display().to_string(), Timestamp::from_datetime(end.into()));
        found.lines.push(INTERNAL.judge("operator", &name, end));
    }
    let visits = profile.arbiters.iter().map(|arbiter| visit(&http, profile, arbiter));
    for (arbiter, visited) in profile.arbiters.iter().zip(join_all(visits).await) {
        let name = name_of(arbiter);
        let check = NamedCheck("arbiter", &name);
        let one = visited.unwrap_or_else(|error| match status_of(&error) {
            Some(401 | 403) => only(check.failed(error, CERTIFICATE_FIX)),
            _ => only(check.unreachable(error, &format!("{} in cluster.json", arbiter.peer_url))),
        });
        found.lines.extend(one.lines);
        found.clocks.extend(one.clocks);
    }
    found
}

fn name_of(arbiter: &ArbiterAccess) -> String {
    format!("arbiter {}", arbiter.id)
}

async fn visit(
    http: &reqwest::Client,
    profile: &ClusterFile,
    arbiter: &ArbiterAccess,
) -> Result<ArbiterFindings> {
    let (name, url) = (name_of(arbiter), &arbiter.peer_url);
    // The first request also keeps the handshake out of the measurement of the clock.
    let health = send(http.get(format!("{url}/healthz"))).await?;
    let certificate = INTERNAL.judge_shown(&name, &health);
    health.bytes().await?;

    let (asked_ms, begun) = (cluster::clock::now().ms(), Instant::now());
    let view: ClusterView = fetch(http.get(format!("{url}/v1/cluster?stale=true"))).await?;
    let round_trip_ms = begun.elapsed().as_millis() as u64;
    let clock = ClockDifference::measure(asked_ms, round_trip_ms, view.meta.as_of.ms());

    let mut lines = Vec::from_iter([judge(profile, arbiter, &view)].into_iter().chain(certificate));
    let alarms = server_findings::describe(view.findings.iter().map(|it| (name.as_str(), it)));
    lines.extend(alarms.iter().map(|alarm| NamedCheck("arbiter", &name).alarm(alarm)));
    Ok(ArbiterFindings { lines, clocks: vec![(name, clock)] })
}

fn judge(profile: &ClusterFile, arbiter: &ArbiterAccess, view: &ClusterView) -> CheckLine {
    let name = name_of(arbiter);
    let check = NamedCheck("arbiter", &name);
    if view.meta.node != arbiter.id {
        let finding = format!("arbiter {} answers at its address", view.meta.node);
        return check.failed(finding, "correct `arbiters` in cluster.json");
    }
    let Some(leader) = view.leader else {
        let fix = "start a majority of the arbiters, and open their peer ports to each other";
        return check.failed("knows no leader", fix);
    };
    let (members, listed) = (view.members.len(), profile.arbiters.len());
    if members != listed {
        let fix =
            format!("add the missing ones (`{}`), or correct cluster.json", advice::ARBITER_ADD);
        return check.warning(format!("members: {members}, in cluster.json: {listed}"), &fix);
    }
    check.ok(format!("one of {members}; the leader is {leader}"))
}
