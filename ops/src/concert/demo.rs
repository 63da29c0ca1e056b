//! The concert `demo`, which a new local cluster sells.

use super::list;
use super::save::save_concert;
use crate::clock::now;
use crate::output;
use anyhow::Result;
use arbiter_api::ConcertQuery;
use harness::cluster::ClusterFile;
use harness::cluster::arbiter_client::ArbiterClient;
use harness::cluster::client::AdminClient;
use region_api::wire::{ConcertDefinition, TierDefinition};
use region_api::{ConcertName, Currency, Money, TierName};

/// Name of the concert that `up` creates.
const DEMO: &str = "demo";

/// Creates the demo concert if it does not exist.
pub async fn ensure_demo(cluster: &ClusterFile) -> Result<()> {
    let (region, name) = (cluster.region(None)?, ConcertName::new(DEMO)?);
    let exists = match cluster.arbiters.is_empty() {
        true => {
            let path = format!("/v1/status?concert={name}");
            let status: region_api::wire::NodeStatus = AdminClient::of(region)?.get(&path).await?;
            !status.concerts.is_empty()
        }
        false => {
            let query = ConcertQuery { search: DEMO.to_owned(), ..ConcertQuery::default() };
            let arbiters = ArbiterClient::of(cluster)?;
            let found = list::fetch_orders(&arbiters, query, usize::MAX).await?;
            found.iter().any(|order| order.concert.as_str() == DEMO)
        }
    };
    if exists {
        return Ok(());
    }
    let step = output::ProgressStep::begin("demo concert");
    let now = now();
    let definition = ConcertDefinition {
        concert: None,
        title: "The Demonstration".to_owned(),
        venue: "Loopback Hall".to_owned(),
        starts_at: Some(now.plus_ms(30 * 24 * 3600 * 1000)),
        sale_opens_at: now,
        sale_closes_at: None,
        hold_ms: 600_000,
        max_per_order: 4,
        max_per_person: 4,
        max_per_identity: None,
        guests: true,
        challenge: false,
        refundable: true,
        waitlist_factor: None,
        shards: None,
        tiers: vec![
            demo_tier("A", "Stalls", 1000, 12_000)?,
            demo_tier("B", "Balcony", 2000, 7_500)?,
        ],
        weights: None,
    };
    save_concert(cluster, None, &name, &definition).await?;
    step.done(format_args!("{DEMO}: 1000 tickets of tier A, 2000 of tier B"));
    Ok(())
}

fn demo_tier(name: &str, title: &str, total: u64, amount: i64) -> Result<TierDefinition> {
    let price = Money { amount, currency: Currency::new("EUR")? };
    Ok(TierDefinition { tier: TierName::new(name)?, title: title.to_owned(), price, total })
}
