//! Sales of 10,000 tickets in which 90 % of the buyers come to one region. Compared with a single
//! pool, the sale must take about the same time, no region may starve, and all buyers must have
//! about the same odds of being offered tickets.
//!
//! The odds of the best and of the worst region may differ by 5 % of the mean. In one sale with
//! thirty regions a small region has only 27 buyers, so one buyer already makes a difference of
//! 5 %. Therefore the buyers of many sales are counted together, until chance contributes about
//! 1 %. Chance never makes the odds look more equal than they are.

#![allow(clippy::print_stdout, reason = "the test also reports the figures")]

use std::sync::atomic::{AtomicU64, Ordering};

use quota_simulator::{BuyerOdds, SaleResult, odds_error, odds_spread, run_skewed_sale};
use test_size::small_or_full;

const TICKETS: u32 = 10_000;
const SKEW_PER_MILLE: u64 = 900;
/// Two heartbeats and a round trip are 2,100 ms. The margin is for seeds that are not tested.
const STARVED_MAX_MS: u64 = 2_100 - 200;
/// Not a requirement: detects a change for the worse.
const PASSED_OVER_MAX_MS: u64 = 3_000;
/// Largest difference of the odds, as a part of the mean.
const ODDS_SPREAD_MAX: f64 = 0.05;

/// One sale from several regions, and the same sale from a single pool.
struct SalePair {
    regions: SaleResult,
    one_pool: SaleResult,
}

/// Runs a sale for each seed from 1 to `seeds`, on several threads.
fn run_sales(regions: usize, seeds: u64) -> Vec<SalePair> {
    let next_seed = AtomicU64::new(1);
    let work = || {
        let mut sales = Vec::new();
        loop {
            let seed = next_seed.fetch_add(1, Ordering::Relaxed);
            if seed > seeds {
                return sales;
            }
            let sale = |one_pool| run_skewed_sale(regions, TICKETS, SKEW_PER_MILLE, one_pool, seed);
            sales.push(SalePair { regions: sale(false), one_pool: sale(true) });
        }
    };
    let threads = std::thread::available_parallelism().map_or(1, |threads| threads.get().min(4));
    std::thread::scope(|scope| {
        let workers = (0..threads).map(|_| scope.spawn(work)).collect::<Vec<_>>();
        workers.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    })
}

/// Spread of the odds, with the buyers of all sales counted together.
fn combined_spread(sales: &[Vec<BuyerOdds>]) -> f64 {
    let mut sums = vec![BuyerOdds::default(); sales[0].len()];
    for odds in sales {
        for (sum, odds) in sums.iter_mut().zip(odds) {
            *sum += *odds;
        }
    }
    odds_spread(&sums)
}

fn check_sales(regions: usize, seeds: u64, spread_max: f64) {
    let (mut regions_ms, mut one_pool_ms) = (0, 0);
    let (mut starved_max_ms, mut passed_over_max_ms) = (0, 0);
    let (mut regions_odds, mut one_pool_odds) = (Vec::new(), Vec::new());
    for SalePair { regions, one_pool } in run_sales(regions, seeds) {
        for sale in [&regions, &one_pool] {
            assert_eq!((&sale.problems, sale.unsold), (&Vec::new(), 0));
        }
        regions_ms += regions.sold_out_ms;
        one_pool_ms += one_pool.sold_out_ms;
        starved_max_ms = starved_max_ms.max(regions.starved_max_ms);
        passed_over_max_ms = passed_over_max_ms.max(regions.passed_over_max_ms);
        regions_odds.push(regions.odds);
        one_pool_odds.push(one_pool.odds);
    }
    let time_ratio = regions_ms as f64 / one_pool_ms as f64;
    let spread = combined_spread(&regions_odds);
    println!("{regions} regions, {seeds} sales");
    println!("time until sold out, compared with one pool: {time_ratio:.3}");
    println!("starved for at most {starved_max_ms} ms, passed over for {passed_over_max_ms} ms");
    println!(
        "odds differ by {:.1} % of the mean, with one pool by {:.1} %; standard error {:.1} %",
        spread * 100.0,
        combined_spread(&one_pool_odds) * 100.0,
        odds_error(&regions_odds) * 100.0,
    );
    assert!(time_ratio <= 1.05);
    assert!(starved_max_ms <= STARVED_MAX_MS);
    assert!(passed_over_max_ms <= PASSED_OVER_MAX_MS);
    assert!(spread <= spread_max);
}

#[test]
fn three_regions_sell_like_one_pool() {
    check_sales(3, 40, ODDS_SPREAD_MAX);
}

#[test]
fn thirty_regions_sell_like_one_pool() {
    // With a ninth of the sales, chance contributes three times as much.
    let (seeds, spread_max) = small_or_full((14, 3.0 * ODDS_SPREAD_MAX), (120, ODDS_SPREAD_MAX));
    check_sales(30, seeds, spread_max);
}
