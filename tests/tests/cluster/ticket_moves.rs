//! Tickets move to the regions with demand: an uneven sale, a single buyer in a region without
//! tickets, and the queue of a region that drains.

use crate::long_holds::{concert_with_long_holds, start_buyers_with_long_holds};
use crate::support::{
    buyers, concert_definition, hold, join, ops_command, run_ops, run_ops_json, start_cluster,
    start_watch, verify_sale,
};
use harness::{StateWait, TestCluster, TestClusterSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use load::crowd_plan::ArrivalCurve;
use serde_json::{Value, json};
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};
use test_size::small_or_full;
use tests::wait_until;

#[tokio::test(flavor = "multi_thread")]
async fn a_skewed_sale_sells_out_and_nothing_is_stranded() {
    let test_cluster = &start_cluster(TestClusterSpec::default()).await;
    let (total, users, over_s) = small_or_full((600, 1_040, 4), (1_500, 2_600, 10));
    test_cluster.create_concert("skew", concert_with_long_holds(total)).await.unwrap();
    let options = LoadOptions {
        spread: Some("east=90,west=5,south=5".to_owned()),
        curve: ArrivalCurve::Spike,
        // More polls of so many buyers leave a slow machine no time for their payments.
        poll_every: Some(Duration::from_secs(2)),
        ..buyers("skew", users, Duration::from_secs(over_s))
    };
    let running_sale = start_buyers_with_long_holds(test_cluster, &options).await;
    let done = running_sale.await.unwrap();
    let (report, verdict) = verify_sale(test_cluster, &done, options.users).await;
    assert_eq!(report.waiting, 0, "{report:?}");
    assert!(
        report.rejected + report.refused > 0,
        "there were more buyers than tickets: {report:?}"
    );
    for tier in &verdict.concerts {
        let sold: i64 = tier.regions.values().map(|row| row.sold - row.refunded).sum();
        assert_eq!((sold, tier.pool, tier.stranded), (total as i64, 0, 0), "{tier:?}");
        let east = tier.regions["east"].sold;
        assert!(east > sold * 2 / 3, "most tickets should be sold in east: {tier:?}");
    }
    crate::passes::mixed_buyers_get_each_day_exactly(test_cluster).await;
    crate::passes::two_regions_put_the_last_pass_together(test_cluster).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_in_a_region_without_tickets_gets_one_from_another_region() {
    let test_cluster = &start_cluster(TestClusterSpec::default()).await;
    let tiers = json!([{"tier": "A", "price": {"amount": 1000, "currency": "EUR"}, "total": 40}]);
    // So uneven that all forty tickets belong to region west.
    let weights = json!({"east": 1, "west": 1000, "south": 1});
    test_cluster
        .create_concert("dry", json!({"hold_ms": 30_000, "tiers": tiers, "weights": weights}))
        .await
        .unwrap();
    wait_until_west_has_all(test_cluster).await;
    // The watch must have seen the tickets before they move.
    let watch = ["--json", "quota", "watch", "dry", "--every", "100ms", "--for", "10s"];
    let watch = start_watch(ops_command(test_cluster, &watch));

    let before = test_cluster.quota("dry").await.unwrap();
    let row = |view: &arbiter_api::QuotaView, region: &str| {
        view.tiers[0].regions.get(&region.parse().unwrap()).cloned()
    };
    assert_eq!(before.tiers[0].pool.get(), 0);
    assert!(row(&before, "east").is_none_or(|row| row.available.is_zero()), "{before:?}");
    let begun = Instant::now();
    let held = hold(test_cluster, 0, "dry", "A", 2).await;
    let took = begun.elapsed();
    // Two heartbeats, a round trip, the interval of the buyer's polls, and a stall of the machine.
    assert!(took < Duration::from_secs(8), "it took {took:?}");
    let after = test_cluster.quota("dry").await.unwrap();
    let west = row(&after, "west").unwrap();
    assert!(
        west.returned.get() >= 2 && row(&after, "east").unwrap().granted.get() >= 2,
        "{after:?}"
    );
    assert_eq!(held["region"], "east");
    the_trace_names_the_grant(test_cluster, &held, before.meta.index..=after.meta.index).await;
    crate::seat_choice::run(test_cluster).await;
    a_draining_region_gets_tickets_for_its_queue(test_cluster).await;

    let watched = watch.await.unwrap();
    let looks: Vec<Value> =
        watched.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let flows: Vec<&Value> =
        looks.iter().flat_map(|look| look["flows"].as_array().unwrap()).collect();
    assert!(flows.iter().any(|flow| flow["from"] == "west"), "west gave: {flows:?}");
    assert!(flows.iter().any(|flow| flow["to"] == "east"), "east got: {flows:?}");
}

/// The buyer waited for a grant, which the arbiters made within these entries of their log.
async fn the_trace_names_the_grant(cluster: &TestCluster, held: &Value, log: RangeInclusive<u64>) {
    let history = run_ops_json(cluster, &["trace", held["reservation"].as_str().unwrap()]).await;
    let [joined, granted, made] = &history["steps"].as_array().unwrap()[..] else {
        panic!("{history}")
    };
    let names = [joined, granted, made].map(|step| &step["step"]);
    assert_eq!(names, ["queue.joined", "quota.granted", "hold.made"], "{history}");
    let source = &granted["granted_by"];
    let index = source["log_index"].as_u64().unwrap();
    assert!(index > *log.start() && index <= *log.end(), "{log:?}: {history}");
    let arbiter = format!("from arbiter {}", source["arbiter"]);
    assert!(granted["text"].as_str().unwrap().contains(&arbiter), "{history}");
}

/// A buyer waits in south for the last tickets, which are on hold in east, while south drains.
async fn a_draining_region_gets_tickets_for_its_queue(test_cluster: &TestCluster) {
    const SOUTH: usize = 2;
    let mut two_tickets = concert_definition(2);
    two_tickets["hold_ms"] = json!(600_000);
    test_cluster.create_concert("last", two_tickets).await.unwrap();
    let (holder, in_east) = join(test_cluster, 0, "last", "A", 2).await;
    holder.until(&in_east, &["held"]).await;
    let (waits, in_south) = join(test_cluster, SOUTH, "last", "A", 2).await;
    assert_eq!(waits.poll(&in_south).await.json()["status"], "queued");
    // `verify` knows of this demand, in whichever region it waits.
    // A request that moves to the deferred queue between the two readings is in neither.
    wait_until("the evidence has the request once", async || {
        let evidence = test_cluster.evidence().await.unwrap();
        let of_south = evidence.books.iter().find(|books| {
            (books.state.region.as_str(), books.state.concert.as_str()) == ("south", "last")
        });
        let of_south = of_south.unwrap();
        let queued = of_south.queue_demand.as_ref().unwrap();
        let in_queue =
            queued.by_tiers.iter().filter(|row| row.least == 2 && row.tiers.contains(&0)).count();
        let waiting = of_south.deferred_queue.iter().filter(|row| row.min_quantity == 2).count();
        queued.complete && in_queue + waiting == 1
    })
    .await;

    run_ops_json(test_cluster, &["region", "drain", "south", "--yes"]).await;
    wait_until("south takes no joins", async || test_cluster.status(SOUTH).await.unwrap().draining)
        .await;
    let (later, elsewhere) = join(test_cluster, SOUTH, "last", "B", 1).await;
    assert_ne!(later.until(&elsewhere, &["held"]).await["region"], "south");
    assert_eq!(waits.poll(&in_south).await.json()["status"], "queued");
    holder.cancel(&in_east).await;
    waits.until(&in_south, &["held"]).await;
    waits.cancel(&in_south).await;
    wait_until("south has returned all tickets", async || {
        let view = test_cluster.quota("last").await.unwrap();
        let has_none =
            |row: &arbiter_api::RegionQuota| row.available.is_zero() && row.held.is_zero();
        let south = |tier: &arbiter_api::TierQuota| {
            tier.regions.get(&"south".parse().unwrap()).is_none_or(has_none)
        };
        view.tiers.iter().all(south)
    })
    .await;
}

/// The region that registered first may have received some tickets, and the policy's tolerance
/// leaves them there. An operator's rebalancing ignores the tolerance.
async fn wait_until_west_has_all(test_cluster: &TestCluster) {
    let wait = StateWait::seconds(20).every_ms(500);
    loop {
        let output = run_ops(test_cluster, &["quota", "rebalance", "dry"]).await;
        assert!(output.status.success(), "{output:?}");
        let view = test_cluster.quota("dry").await.unwrap();
        let west = view.tiers[0].regions.get(&"west".parse().unwrap());
        if west.is_some_and(|row| row.available.get() == 40) {
            return;
        }
        assert!(wait.pause().await, "{view:#?}");
    }
}
