//! Compares what operators see after a drill with the books: each node's metrics, and the overview
//! that the console and the dashboard show.
//!
//! Only figures that the books determine are compared. Counters of a process are not: they begin
//! again with each restart. A region that was written off is left out, because its ledger is gone.

use super::drill_run::wait_for;
use super::timeline::NodeAccess;
use anyhow::{Result, ensure};
use arbiter_api::SalesOverview;
use arbiter_api::overview::CountBounds;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use std::collections::BTreeMap;
use verify::{AuditSources, RegionTickets, TierTickets};

/// Tickets by concert and region, of all tiers.
type BookTotals = BTreeMap<String, BTreeMap<String, RegionTickets>>;

/// Returns the figures that still differ after a generous wait. `nodes`: those of each region.
/// `paused`: the concerts whose metrics must show no available tickets.
pub(super) async fn find_differences(
    cluster: &ClusterFile,
    nodes: &[Vec<NodeAccess>],
    written_off: &[&str],
    paused: &[&str],
    audited: Vec<TierTickets>,
) -> Result<Vec<String>> {
    // The payments were audited before, and take long to read.
    let sources = AuditSources { provider: None, ..AuditSources::of(cluster, None, Vec::new())? };
    let http = cluster.http()?;
    let arbiters = ArbiterClient::of(cluster)?;
    let (mut differences, mut audited) = (Vec::new(), Some(audited));
    // Later attempts read the books again, because late refunds and moves still change them.
    let waited = wait_for("metrics and overview agree with the books", async || {
        differences.clear();
        let tiers = match audited.take() {
            Some(tiers) => tiers,
            None => verify::audit_until_settled(&http, &sources).await?.0.concerts,
        };
        let books = add_tiers(&tiers, written_off);
        ensure!(!books.is_empty(), "the books have no concert");
        for (region, nodes) in cluster.regions.iter().zip(nodes) {
            let region = region.region.as_str();
            for node in nodes.iter().filter(|_| !written_off.contains(&region)) {
                let request = http.get(format!("{}/metrics", node.admin_url));
                let request = request.bearer_auth(&node.token);
                let metrics = request.send().await?.error_for_status()?.text().await?;
                let found = compare_metrics(&books, region, paused, &metrics);
                differences.extend(found.iter().map(|found| format!("{}: {found}", node.name)));
            }
        }
        for (concert, regions) in &books {
            let overview = arbiters.get(&format!("/v1/overview?concert={concert}")).await?;
            let found = compare_overview(regions, &overview);
            differences.extend(found.iter().map(|found| format!("overview of {concert}: {found}")));
        }
        Ok(differences.is_empty().then_some(()))
    })
    .await;
    if let (Err(error), true) = (waited, differences.is_empty()) {
        differences.push(format!("{error:#}"));
    }
    Ok(differences)
}

fn add_tiers(tiers: &[TierTickets], written_off: &[&str]) -> BookTotals {
    let mut totals = BookTotals::new();
    for tier in tiers {
        let regions = totals.entry(tier.concert.clone()).or_default();
        for (region, tickets) in &tier.regions {
            if !written_off.contains(&region.as_str()) {
                regions.entry(region.clone()).or_default().add(tickets);
            }
        }
    }
    totals
}

/// `metrics` is the answer of one of the region's nodes.
fn compare_metrics(
    books: &BookTotals,
    region: &str,
    paused: &[&str],
    metrics: &str,
) -> Vec<String> {
    let mut differences = Vec::new();
    for (concert, regions) in books {
        let tickets = regions.get(region).copied().unwrap_or_default();
        let available = if paused.contains(&concert.as_str()) { 0 } else { tickets.available };
        for (name, expected) in [
            ("boxoffice_tickets_sold_total", tickets.sold),
            ("boxoffice_tickets_available", available),
        ] {
            let series = format!("{name}{{concert=\"{concert}\"}}");
            let value = metrics.lines().find_map(|line| line.strip_prefix(&series)).map(str::trim);
            if value.and_then(|value| value.parse().ok()) != Some(expected as f64) {
                let value = value.unwrap_or("missing");
                differences.push(format!("{series} is {value}, the books say {expected}"));
            }
        }
    }
    differences
}

/// All regions report again by now, so bounds are a difference too.
fn compare_overview(
    books: &BTreeMap<String, RegionTickets>,
    overview: &SalesOverview,
) -> Vec<String> {
    let mut differences = Vec::new();
    for (region, tickets) in books {
        let Some(shown) = overview.regions.iter().find(|it| it.region.to_string() == *region)
        else {
            differences.push(format!("{region} is missing"));
            continue;
        };
        for (name, CountBounds { at_least, at_most }, expected) in [
            ("sold", shown.sold, tickets.sold - tickets.refunded),
            ("held", shown.held, tickets.held),
            ("free", shown.free, tickets.available),
        ] {
            if at_least != at_most || i64::try_from(at_least) != Ok(expected) {
                differences.push(format!(
                    "{region} has {at_least} to {at_most} {name}, the books say {expected}"
                ));
            }
        }
    }
    differences
}

#[cfg(test)]
mod tests {
    use super::*;

    fn books(region: &str, tickets: RegionTickets) -> BookTotals {
        [("steady".to_owned(), [(region.to_owned(), tickets)].into())].into()
    }

    #[test]
    fn a_metric_that_differs_or_is_missing_is_reported() {
        let books = books("east", RegionTickets { sold: 12, available: 3, ..Default::default() });
        let sold = "boxoffice_tickets_sold_total{concert=\"steady\"} 12\n";
        let right = format!("{sold}boxoffice_tickets_available{{concert=\"steady\"}} 3\n");
        assert_eq!(compare_metrics(&books, "east", &[], &right), Vec::<String>::new());
        assert_eq!(
            compare_metrics(&books, "east", &[], &sold.replace("12", "120")),
            [
                "boxoffice_tickets_sold_total{concert=\"steady\"} is 120, the books say 12",
                "boxoffice_tickets_available{concert=\"steady\"} is missing, the books say 3",
            ]
        );
    }

    #[test]
    fn an_overview_must_show_the_exact_tickets_of_each_region() {
        let overview = crate::drill::sample_overview::sample_overview();
        let compare = |region, sold, refunded| {
            let tickets =
                RegionTickets { sold, refunded, held: 212, available: 91, ..Default::default() };
            compare_overview(&books(region, tickets)["steady"], &overview)
        };
        assert_eq!(compare("west", 3_002, 2), Vec::<String>::new());
        assert_eq!(compare("west", 3_002, 0), ["west has 3000 to 3000 sold, the books say 3002"]);
        assert_eq!(compare("south", 1_412, 0).len(), 3);
        assert_eq!(compare("north", 0, 0), ["north is missing"]);
    }
}
