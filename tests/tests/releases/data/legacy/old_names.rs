//! The JSON fields and metrics of release afaddab, listed as `TARGET REQUEST: NAME`.

use super::buyers::ConvertedSale;
use super::old_home::{OldHome, PROGRAMS_WITHIN};
use crate::data::answers::add_paths;
use crate::data::sale::EAST;
use crate::intended_breaks::IntendedBreaks;
use crate::release::Release;
use harness::cluster::arbiter_client::ArbiterClient;
use harness::cluster::{ClusterFile, read_secret};
use serde_json::Value;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// Parts of the entries that are not expected.
const SKIPPED: [&str; 4] = [
    // A text, as in release 76d8c98.
    "audit: .orders[].order.",
    // Only with `arbiter.autonomy_ms`, as in release 76d8c98.
    "boxoffice_quota_autonomy_seconds",
    // These appear with their first event. The lists of release 76d8c98 have them too.
    "boxoffice_arbiter_handshakes_failed_total",
    "spring: .moves[]",
];

/// Repeats the requests of a list until their answers have had all its names. Some appear only
/// after the first reports of the regions.
pub(super) async fn check(home: &OldHome, sale: &ConvertedSale, list: &str) {
    let mut missing = Release::first().list(list);
    missing.retain(|entry| !SKIPPED.iter().any(|part| entry.contains(part)));

    let breaks = IntendedBreaks::read();
    let is_kept = |entry: &String| breaks.find(list, entry).is_none();

    let begun = Instant::now();
    tests::wait_within(Duration::MAX, "the old names have appeared", async || {
        let requests: BTreeSet<String> =
            missing.iter().map(|entry| entry.split_once(": ").unwrap().0.to_owned()).collect();
        for request in requests {
            for name in names_in(&send(home, sale, &request).await) {
                let entry = format!("{request}: {name}");
                if missing.remove(&entry) {
                    assert_eq!(breaks.fault(list, &entry, true), None);
                }
            }
        }
        missing.retain(is_kept);
        assert!(missing.is_empty() || begun.elapsed() < PROGRAMS_WITHIN, "{list}: {missing:#?}");
        missing.is_empty()
    })
    .await;
}

/// The paths in a JSON answer, or the names in a page of metrics.
fn names_in(answer: &str) -> BTreeSet<String> {
    let metrics = answer.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split(' ').next());
    let mut names: BTreeSet<String> = metrics.map(str::to_owned).collect();
    add_paths(&serde_json::from_str::<Value>(answer).unwrap_or_default(), "", &mut names);
    names
}

async fn send(home: &OldHome, sale: &ConvertedSale, request: &str) -> String {
    let ClusterFile { regions, edges, arbiters, arbiter_token_file, .. } = &sale.cluster;
    let sandbox = sale.cluster.sandbox.as_ref().unwrap();
    let (target, path) = request.split_once(' ').unwrap();
    let (url, token_file) = match target {
        "ops" => {
            // The lists of concerts now need a flag.
            let arguments = match path {
                "status" => "status --all",
                "concert list" => "concert list --per-region",
                other => other,
            };
            // A status fails while a server is slow, and is then asked for again.
            let mut ops = home.command(&format!("ops --json {arguments}"));
            let output = ops.output().await.unwrap();
            eprint!("{}", String::from_utf8_lossy(&output.stderr));
            return String::from_utf8(output.stdout).unwrap();
        }
        "arbiter" if path.starts_with("/v1/") => {
            let leader = ArbiterClient::of(&sale.cluster).unwrap();
            return leader.get::<Value>(path).await.unwrap_or_default().to_string();
        }
        "buyer" => {
            let order = sale.order("paid");
            let path = path.replace("{reservation}", &order.reservation);
            let path = path.replace("{ticket}", &order.tickets[0]);
            let buyer = sale.recover(&order).await;
            return buyer.call("GET", &path, &Value::Null).await.text();
        }
        "node" => (&regions[EAST].admin, &regions[EAST].operator_token_file),
        "arbiter" => (&arbiters[0].operator_url, arbiter_token_file.as_ref().unwrap()),
        "edge" => (&edges[0].admin, &edges[0].operator_token_file),
        "sandbox" => (&sandbox.url, &sandbox.control_token_file),
        _ => panic!("{request}: unknown target"),
    };
    let call = sale.http.get(format!("{url}{path}")).bearer_auth(read_secret(token_file).unwrap());
    call.send().await.unwrap().text().await.unwrap()
}
