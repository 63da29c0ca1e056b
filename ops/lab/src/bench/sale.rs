//! `bench sale`: a skewed sale in three regions with three arbiters, compared with one region that
//! has all tickets from the start.
//!
//! Both sales have the same buyers with the same arrival times, orders and behaviour. In the
//! cluster, 90 % of them join in one region, so tickets have to move there. The load is low for two
//! processors, in order to measure the distribution of tickets and not the speed of selling.
//! Results come from the regions' ledgers, and both sales are audited.

use super::report::BenchResult;
use super::{BenchOptions, print_round};
use crate::test_sale::TestSale as _;
use anyhow::{Context as _, Result, ensure};
use load::crowd_plan::{ArrivalCurve, CrowdSpec, PlannedBuyer};
use load::{LoadResult, LoadTarget};
use local::{TestCluster, TestClusterSpec, TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};
use tokio_postgres::Client;
use uuid::Uuid;
use verify::AuditVerdict;

const CONCERT: &str = "bench";
/// Buyers per region, in percent.
const SPREAD: [f64; 3] = [90.0, 5.0, 5.0];
/// Time over which buyers arrive. At 10,000 tickets, 133 per second, a small part of a region's
/// capacity.
const OVER: Duration = Duration::from_mins(1);
const HOLD: Duration = Duration::from_secs(5);
/// The shortest allowed interval. With the default of five seconds, buyers would notice a hold too
/// late.
const POLL_EVERY: Duration = Duration::from_millis(900);
/// Share of buyers who let their hold expire, so that tickets are offered again.
const LAPSE: f64 = 0.1;
/// Time limit of a sale.
const SALE_MAX: Duration = Duration::from_mins(5);
/// Time limit for payments and refunds to settle.
const QUIET_MAX: Duration = Duration::from_mins(1);
/// Largest order. Orders are distributed evenly from 1 to this, and want twice as many tickets as
/// exist.
const QUANTITY_MAX: u8 = 4;

/// Result of one sale.
struct SaleMeasurement {
    /// Time from the opening to the last hold that was sold, in seconds.
    last_hold_s: f64,
    /// Time from the opening to the last payment, in seconds.
    sold_out_s: f64,
    /// Unsold tickets that a waiting buyer would have taken.
    stranded: u64,
    /// Buyers and holds per planned region.
    odds: Vec<(u64, u64)>,
}

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let (mut held, mut sold, mut spreads, mut stranded) = (Vec::new(), Vec::new(), Vec::new(), 0);
    let mut all = (vec![(0, 0); SPREAD.len()], vec![(0, 0); SPREAD.len()]);
    for round in 0..options.rounds {
        let crowd = SaleCrowd::new(options.tickets, u64::from(round) + 1);
        let split = crowd.sell_in_three_regions().await.context("three regions")?;
        let whole = crowd.sell_in_one_region().await.context("one pool")?;
        print_round(round, split.last_hold_s, whole.last_hold_s, chance_difference(&split.odds));
        held.push((split.last_hold_s, whole.last_hold_s));
        sold.push((split.sold_out_s, whole.sold_out_s));
        spreads.push((chance_difference(&split.odds), chance_difference(&whole.odds)));
        stranded += split.stranded + whole.stranded;
        for (sums, odds) in [(&mut all.0, split.odds), (&mut all.1, whole.odds)] {
            for (sum, (came, held)) in sums.iter_mut().zip(odds) {
                *sum = (sum.0 + came, sum.1 + held);
            }
        }
    }
    let skewed = |what: &str| {
        format!("{what}, 90 % of {} tickets' buyers in one of three regions", options.tickets)
    };
    let mut lines = vec![
        BenchResult::with_baseline("sale", skewed("last ticket held"), "s", &held),
        BenchResult::with_baseline("sale", skewed("last ticket sold"), "s", &sold),
        BenchResult::with_baseline(
            "sale",
            "odds differ between regions, each sale",
            "% of mean",
            &spreads,
        ),
        BenchResult::with_baseline(
            "sale",
            "odds differ between regions, all sales",
            "% of mean",
            &[(chance_difference(&all.0), chance_difference(&all.1))],
        ),
    ];
    for (at, ((came, held), (whole_came, whole_held))) in all.0.into_iter().zip(all.1).enumerate() {
        let chances = (percent(held, came), percent(whole_held, whole_came));
        lines.push(BenchResult::with_baseline(
            "sale",
            format!("odds in region {}", at + 1),
            "%",
            &[chances],
        ));
    }
    lines.push(BenchResult::without_baseline(
        "sale",
        "tickets stranded, all sales",
        stranded as f64,
        "tickets",
    ));
    ensure!(
        stranded == 0,
        "{stranded} tickets were left although a waiting buyer would have taken them"
    );
    Ok(lines)
}

/// Difference between the best and the worst chance of a region, in percent of the mean over all
/// buyers.
fn chance_difference(odds: &[(u64, u64)]) -> f64 {
    let chances =
        odds.iter().filter(|(came, _)| *came > 0).map(|(came, held)| percent(*held, *came));
    let (worst, best) = chances
        .fold((f64::MAX, 0.0_f64), |(worst, best), chance| (worst.min(chance), best.max(chance)));
    let (came, held) = odds.iter().fold((0, 0), |sum, region| (sum.0 + region.0, sum.1 + region.1));
    (best - worst) / percent(held, came) * 100.0
}

fn percent(part: u64, whole: u64) -> f64 {
    part as f64 * 100.0 / whole as f64
}

/// The buyers of one round.
struct SaleCrowd {
    options: load::LoadOptions,
    tickets: u64,
    /// Buyers by the request id of their join.
    users: BTreeMap<Uuid, PlannedBuyer>,
}

impl SaleCrowd {
    fn new(tickets: u64, seed: u64) -> Self {
        let users = tickets * 2 * 2 / (1 + u64::from(QUANTITY_MAX));
        let options = load::LoadOptions {
            concert: CONCERT.to_owned(),
            users,
            seed,
            spread: None,
            via: None,
            over: OVER,
            curve: ArrivalCurve::Flat,
            lapse: LAPSE,
            cancel: 0.0,
            double: 0.0,
            poll_every: Some(POLL_EVERY),
            patience: None,
            say_goodbye: false,
            pay_after: Duration::ZERO,
            codes: None,
            waiting_list: None,
            touts: 0,
            mail_viewer: None,
            expects_drain: false,
            until: SALE_MAX,
        };
        // The same plan as in `ops load`. The region does not affect other random choices.
        let crowd = CrowdSpec {
            users,
            seed,
            spread: SPREAD.to_vec(),
            tiers: 1,
            quantity_max: QUANTITY_MAX,
            over: OVER,
            curve: ArrivalCurve::Flat,
            lapse: LAPSE,
            cancel: 0.0,
            double: 0.0,
        };
        let users =
            crowd.plan().into_iter().map(|user| (Uuid::from_u128(user.request_id), user)).collect();
        Self { options, tickets, users }
    }

    fn concert(&self) -> Value {
        json!({
            "hold_ms": HOLD.as_millis() as u64,
            "max_per_order": QUANTITY_MAX,
            "max_per_person": QUANTITY_MAX,
            "tiers": [{"tier": "A", "price": {"amount": 1000, "currency": "EUR"},
            "total": self.tickets}],
        })
    }

    async fn sell_in_three_regions(&self) -> Result<SaleMeasurement> {
        let cluster = TestCluster::start(TestClusterSpec::for_benches()).await?;
        ensure!(
            cluster.regions.len() == SPREAD.len(),
            "the crowd is planned for {} regions",
            SPREAD.len()
        );
        cluster.create_concert(CONCERT, self.concert()).await?;
        let shares = cluster
            .regions
            .iter()
            .zip(SPREAD)
            .map(|(region, share)| format!("{}={share}", region.region));
        let options = load::LoadOptions {
            spread: Some(shares.collect::<Vec<_>>().join(",")),
            ..self.options.clone()
        };
        let opened = self.run_buyers(&cluster.load_target(), &options).await?;
        cluster.wait_until_settled(QUIET_MAX).await?;
        let mut ledgers = Vec::new();
        for at in 0..cluster.regions.len() {
            ledgers.push(cluster.sql(at).await?);
        }
        self.read_result(opened, &ledgers, &cluster.verify().await?).await
    }

    async fn sell_in_one_region(&self) -> Result<SaleMeasurement> {
        let workers = TestClusterSpec::default().worker_threads;
        let region = TestRegion::start(TestRegionSpec {
            worker_threads: workers,
            redis_timeout_ms: None,
            ..TestRegionSpec::default()
        })
        .await?;
        region.create_concert(CONCERT, self.concert()).await?;
        let opened = self.run_buyers(&region.load_target(), &self.options).await?;
        region.wait_until_settled(QUIET_MAX).await?;
        self.read_result(opened, &[region.sql().await?], &region.verify().await?).await
    }

    /// Runs all buyers and returns the time of the first arrival.
    async fn run_buyers(
        &self,
        target: &LoadTarget,
        options: &load::LoadOptions,
    ) -> Result<SystemTime> {
        let LoadResult { crowd, .. } = load::run(target, options, true).await?;
        // Buyers who arrive after the last sale are refused, as intended.
        let problems = crowd
            .tally
            .problems()
            .into_iter()
            .filter(|(code, ..)| code != "sold_out")
            .collect::<Vec<_>>();
        ensure!(problems.is_empty(), "buyers had errors: {problems:?}");
        Ok(SystemTime::now() - crowd.started.elapsed())
    }

    /// Reads the result of a sale from the ledgers.
    async fn read_result(
        &self,
        opened: SystemTime,
        ledgers: &[Client],
        verdict: &AuditVerdict,
    ) -> Result<SaleMeasurement> {
        ensure!(verdict.ok, "the audit found problems: {:?}", verdict.problems);
        const TIMES: &str = "SELECT \
             extract(epoch FROM max(held_at) FILTER (WHERE state = 'sold'))::float8, \
             extract(epoch FROM (SELECT max(at) FROM ledger WHERE kind = 'sell'))::float8 \
             FROM reservation";
        const HELD: &str = "SELECT request_id FROM reservation WHERE held_at IS NOT NULL";
        let opened_s = opened.duration_since(SystemTime::UNIX_EPOCH)?.as_secs_f64();
        let mut odds = vec![(0, 0); SPREAD.len()];
        for user in self.users.values() {
            odds[user.region].0 += 1;
        }
        let (mut last_hold_s, mut sold_out_s) = (0.0_f64, 0.0_f64);
        for ledger in ledgers {
            let row = ledger.query_one(TIMES, &[]).await?;
            let after =
                |at: usize| row.get::<_, Option<f64>>(at).map_or(0.0, |at_s| at_s - opened_s);
            (last_hold_s, sold_out_s) = (last_hold_s.max(after(0)), sold_out_s.max(after(1)));
            for row in ledger.query(HELD, &[]).await? {
                let id = row.get::<_, Option<Uuid>>(0).context("a hold has no request id")?;
                let user = self.users.get(&id).context("a hold belongs to an unknown buyer")?;
                odds[user.region].1 += 1;
            }
        }
        let sold = verdict
            .concerts
            .iter()
            .flat_map(|tier| tier.regions.values())
            .map(|tier| tier.sold - tier.refunded);
        let sold = u64::try_from(sold.sum::<i64>())?;
        let unserved = self.tickets.saturating_sub(sold);
        let stranded = verdict.concerts.iter().map(|tier| tier.stranded).sum();
        // Orders want twice as many tickets as exist, but the last few may be too few for any
        // order.
        ensure!(
            unserved < u64::from(QUANTITY_MAX),
            "{unserved} of {} tickets were not sold: on a machine this busy crowd could not pay \
             within {HOLD:?}; ask for fewer --tickets, or give more --processors",
            self.tickets
        );
        Ok(SaleMeasurement { last_hold_s, sold_out_s, stranded, odds })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_sales_have_the_same_buyers() {
        let crowd = SaleCrowd::new(1_000, 3);
        let of = |spread: Vec<f64>| {
            let load::LoadOptions { users, seed, over, curve, lapse, cancel, double, .. } =
                crowd.options.clone();
            let crowd = CrowdSpec {
                users,
                seed,
                spread,
                tiers: 1,
                quantity_max: QUANTITY_MAX,
                over,
                curve,
                lapse,
                cancel,
                double,
            };
            crowd
                .plan()
                .into_iter()
                .map(|user| PlannedBuyer { region: 0, ..user })
                .collect::<Vec<_>>()
        };
        assert_eq!(of(SPREAD.to_vec()), of(vec![1.0]));
        let wanted: u64 = crowd.users.values().map(|user| u64::from(user.quantity)).sum();
        assert!((1_800..2_200).contains(&wanted), "{wanted} tickets wanted of 1000");
    }

    #[test]
    fn the_difference_is_relative_to_the_mean_of_all_buyers() {
        assert!((chance_difference(&[(900, 450), (50, 30), (50, 20), (0, 0)]) - 40.0).abs() < 1e-9);
        assert!(chance_difference(&[(900, 450), (50, 25)]).abs() < 1e-9);
    }
}
