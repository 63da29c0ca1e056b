//! `ops draw demand`: the persons and tickets that ask for each tier, for the promoter.

use super::source::{DrawSource, ask_all, fetch_json};
use crate::{CommandContext, output};
use anyhow::Result;
use region_api::draw::{DrawName, DrawTerms};
use region_api::wire::{DrawDemand, WishDemand};
use region_api::{ConcertName, RegionName, TierName};
use reqwest::Method;
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeMap;

/// Persons, and the tickets that they ask for. A person with entries in two regions counts twice.
#[derive(Debug, Clone, Copy, Default, Serialize)]
struct DemandSum {
    persons: u64,
    tickets: u64,
}

/// The demand for one tier.
#[derive(Debug, Serialize)]
struct TierDemand<'a> {
    concert: &'a ConcertName,
    tier: &'a TierName,
    /// Tickets in the draw.
    total: u64,
    #[serde(flatten)]
    sum: DemandSum,
    ranks: Vec<RankDemand<'a>>,
}

/// The demand for a tier with one rank.
#[derive(Debug, Default, Serialize)]
struct RankDemand<'a> {
    rank: u8,
    #[serde(flatten)]
    sum: DemandSum,
    regions: BTreeMap<&'a RegionName, DemandSum>,
}

impl DemandSum {
    fn add(&mut self, wish: &WishDemand) {
        self.persons += wish.persons;
        self.tickets += wish.tickets;
    }
}

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    draw: &DrawName,
    sources: &[DrawSource],
) -> Result<()> {
    let asked = ask_all(sources, async |source| {
        let demand: DrawDemand = fetch_json(source.request(Method::GET, "/demand").await).await?;
        Ok((source.status().await?.terms, demand))
    })
    .await?;
    let (terms, demands): (Vec<_>, Vec<_>) = asked.answers.into_iter().map(|(_, it)| it).unzip();
    let tiers = sum(&terms[0], &demands);
    if context.json {
        return output::json(&json!({"draw": draw, "tiers": tiers, "left_out": asked.left_out}));
    }
    output::line(table(&tiers));
    Ok(())
}

/// Every tier of the terms, also one that nobody asks for.
fn sum<'a>(terms: &'a DrawTerms, demands: &'a [DrawDemand]) -> Vec<TierDemand<'a>> {
    let mut sums = vec![DemandSum::default(); terms.pools.len()];
    let mut ranks: BTreeMap<(usize, u8), RankDemand<'_>> = BTreeMap::new();
    for DrawDemand { region, wishes, .. } in demands {
        for wish in wishes {
            let Some(pool) = terms.pool_index(&wish.concert, &wish.tier) else { continue };
            let of_rank = ranks.entry((pool, wish.rank)).or_default();
            of_rank.rank = wish.rank;
            of_rank.sum.add(wish);
            of_rank.regions.entry(region).or_default().add(wish);
            sums[pool].add(wish);
        }
    }

    let mut tiers = Vec::new();
    for (pool, sum) in terms.pools.iter().zip(sums) {
        let (concert, tier, total) = (&pool.concert, &pool.tier, pool.total);
        tiers.push(TierDemand { concert, tier, total, sum, ranks: Vec::new() });
    }
    for ((pool, _), of_rank) in ranks {
        tiers[pool].ranks.push(of_rank);
    }
    tiers
}

/// For each tier its sum, then each rank with its regions. A sum of one region is left out.
fn table(tiers: &[TierDemand<'_>]) -> output::TextTable {
    let mut table =
        output::table(&["concert", "tier", "offered", "rank", "region", "persons", "tickets"]);
    for TierDemand { concert, tier, total, sum, ranks } in tiers {
        let mut add = |rank: &str, region: &str, sum: &DemandSum| {
            let [total, persons, tickets] = [total, &sum.persons, &sum.tickets].map(u64::to_string);
            let (concert, tier) = (concert.as_str(), tier.as_str());
            table.add_row([concert, tier, &total, rank, region, &persons, &tickets]);
        };
        add("all", "all", sum);
        for RankDemand { rank, sum, regions } in ranks {
            if regions.len() > 1 {
                add(&rank.to_string(), "all", sum);
            }
            for (region, sum) in regions {
                add(&rank.to_string(), region.as_str(), sum);
            }
        }
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn regions_and_ranks_are_summed_for_every_tier() {
        let terms = "boxoffice-draw-1 tour 5 may/B=10,may/A=20".parse().unwrap();
        let wish = |rank: u8, persons: u64| {
            json!({"concert": "may", "tier": "B", "rank": rank, "persons": persons,
                "tickets": 2 * persons})
        };
        let demands = json!([
            {"draw": "tour", "region": "west", "wishes": [wish(1, 3)]},
            {"draw": "tour", "region": "east", "wishes": [wish(1, 40), wish(2, 500)]},
        ]);
        let demands: Vec<DrawDemand> = serde_json::from_value(demands).unwrap();
        expect_test::expect![[r#"
            CONCERT   TIER   OFFERED   RANK   REGION   PERSONS   TICKETS
            may       B           10   all    all          543      1086
            may       B           10   1      all           43        86
            may       B           10   1      east          40        80
            may       B           10   1      west           3         6
            may       B           10   2      east         500      1000
            may       A           20   all    all            0         0"#]]
        .assert_eq(&table(&sum(&terms, &demands)).to_string());
    }
}
