//! After all steps, each region's revenue is the sum of its export.

use crate::breach::{Checked, Rule, eventually};
use crate::clients::REGIONS;
use crate::walk::Walk;
use region_api::export::ExportPage;
use region_api::revenue::{RevenueGrouping, RevenueReport, RevenueSums};

pub(crate) async fn check(walk: &Walk) -> Checked {
    for night in &walk.nights {
        for region in 0..REGIONS.len() {
            eventually(async || compare(walk, region, &night.name).await).await?;
        }
    }
    Ok(())
}

/// The tickets of a night fit on one page.
async fn compare(walk: &Walk, region: usize, concert: &str) -> Checked {
    let operator = walk.clients.operator(region);
    let report = operator.get(&RevenueGrouping::Tier.path(&[concert])).await?;
    let report: RevenueReport = serde_json::from_value(report).unwrap();
    let page = operator.get(&format!("/v1/concerts/{concert}/export")).await?;
    let page: ExportPage = serde_json::from_value(page).unwrap();

    let [mut reported, mut exported] = [RevenueSums::default(); 2];
    for row in report.rows {
        reported += RevenueSums { orders: 0, ..row.sums };
    }
    for line in page.tickets.iter().filter(|line| line.ticket.is_some()) {
        exported += RevenueSums::of_ticket(line);
    }
    let detail = format!("{concert} in {}: {reported:?}, not {exported:?}", REGIONS[region]);
    Rule::REVENUE.require(reported == exported, detail)
}
