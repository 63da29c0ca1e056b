//! Tests of the region's sync task with a small arbiter: tickets are granted and returned, also
//! over an unreliable network.

use super::certificates::renew_region;
use quota_protocol::Tickets;
use region_api::wire::TierAvailability;
use std::time::Duration;
use tests::certificates::CertificateAuthority;
use tests::region::migrated_database;
use tests::wait_until;

use super::arbiter::{TestArbiter, east, pool};
use super::region::Region;
use super::sql::definition;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_without_stock_is_granted_tickets_and_returns_those_without_demand() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[100, 50]));
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    // The region has no tickets yet. The first entries wait, and the arbiter learns of their
    // demand.
    let mut requests = Vec::new();
    for (user, quantity) in [3, 2, 1].into_iter().enumerate() {
        requests.push(region.join(user as u64, quantity).await);
        // Entries of the same millisecond would be ordered by their shards.
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    wait_until("the arbiter hears what the queue wants", || async {
        let inside = arbiter.state.lock();
        let report = inside.reports.get(&east());
        let wanted =
            report.and_then(|report| report.pools.iter().find(|row| row.pool == pool("A")));
        wanted.is_some_and(|row| {
            let mut head: Vec<u64> =
                row.demand.head_quantities.iter().map(|quantity| quantity.get()).collect();
            head.sort_unstable();
            row.demand.queued.get() == 6 && head == [1, 2, 3]
        })
    })
    .await;
    let shown = region.catalog().view("demo").unwrap().concert(region.catalog().now_ms());
    assert_eq!(
        shown.tiers[0].availability,
        TierAvailability::NoneHere,
        "the arbiters still have tickets"
    );
    arbiter.grant("A", 5);
    region.held(&requests[0]).await;
    region.held(&requests[1]).await;
    region.assert_stays_queued(&requests[2], Duration::from_millis(300)).await;
    arbiter.grant("A", 11);
    region.held(&requests[2]).await;
    // Ten tickets are free and are returned on request. Held ones are not.
    arbiter.request_return("A", 50);
    wait_until("ten came back", || async { arbiter.pool("A").2 == 10 }).await;
    let row = region.counters("A").await;
    assert_eq!((row.granted.get(), row.returned.get(), row.held().get()), (16, 10, 6));
    assert_eq!(arbiter.pool("A").0, 94);
    // Tickets with demand in this region stay, although their return is ordered.
    arbiter.state.lock().asks.clear();
    let late = region.join(9, 4).await;
    wait_until("the queue is known", || async {
        let inside = arbiter.state.lock();
        inside.reports[&east()].pools.iter().any(|row| row.demand.queued.get() == 4)
    })
    .await;
    arbiter.grant("A", 4);
    arbiter.request_return("A", 4);
    region.held(&late).await;
    arbiter.audit(&region.services().db).await;
    let ledger = region
        .count(
            "SELECT sum(CASE kind WHEN 'grant' THEN tickets ELSE -tickets END) FROM ledger \
             WHERE entry IS NULL",
        )
        .await;
    let row = region.counters("A").await;
    assert_eq!(ledger as u64, row.granted.get() - row.returned.get());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_party_that_is_too_large_for_its_first_tier_asks_for_tickets_of_its_second() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[1, 50]));
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;

    let (queue, concert) = (&region.services().queue, region.catalog().view("demo").unwrap());
    let pair = crate::allocator_steps::join(queue, concert.queue(), 1, 2, &[0, 1], false).await;
    wait_until("the arbiter hears of the second tier", || async {
        let inside = arbiter.state.lock();
        let mut rows = inside.reports.get(&east()).into_iter().flat_map(|report| &report.pools);
        rows.any(|row| row.pool == pool("B") && row.demand.queued.get() == 2)
    })
    .await;
    arbiter.grant("B", 2);
    region.held(&pair).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unreliable_network_neither_repeats_nor_loses_a_ticket_move() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[200]));
    arbiter.state.lock().faults = [15, 15, 30, 30];
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    let mut requests = Vec::new();
    for round in 0..40 {
        for user in 0..2 {
            requests.push(region.join(round * 2 + user, 1 + (user as u8)).await);
        }
        arbiter.grant("A", 1 + rand::random::<u64>() % 6);
        if round % 3 == 0 {
            arbiter.request_return("A", rand::random::<u64>() % 8);
        }
        if round == 20 {
            region.stop().await;
            region.start().await;
            region.wait_until_on_sale().await;
        }
        tokio::time::sleep(Duration::from_millis(rand::random::<u64>() % 60)).await;
        arbiter.audit(&region.services().db).await;
    }
    arbiter.state.lock().asks.clear();
    arbiter.state.lock().faults = [0; 4];
    wait_until("everybody has tickets", || async {
        arbiter.grant("A", 1);
        tokio::time::sleep(Duration::from_millis(20)).await;
        region.count("SELECT count(*) FROM reservation WHERE state = 'held'").await
            == requests.len() as i64
    })
    .await;
    wait_until("the arbiter knows", || async {
        // The pool is read first, so that a return in between does not count twice.
        let (pool, granted, accepted, floor) = arbiter.pool("A");
        let row = region.counters("A").await;
        let at_rest =
            row == floor && granted == row.granted.get() && accepted == row.returned.get();
        assert!(row.held().get() + row.available().get() + pool <= 200);
        at_rest && row.held().get() == 120 && pool + granted - accepted == 200
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tier_is_shown_as_sold_out_only_while_the_arbiters_confirm_it() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[3]));
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    let availability = || {
        region.catalog().view("demo").unwrap().concert(region.catalog().now_ms()).tiers[0]
            .availability
    };
    wait_until("none here", || async { availability() == TierAvailability::NoneHere }).await;
    arbiter.grant("A", 3);
    let first = region.join(1, 3).await;
    region.held(&first).await;
    let second = region.join(2, 3).await;
    region.assert_stays_queued(&second, Duration::from_millis(1_500)).await;
    // The catalog may still have the stock from between the grant and the hold.
    wait_until("the hold is shown", || async { availability() != TierAvailability::Few }).await;
    assert_eq!(availability(), TierAvailability::NoneHere, "an unpaid hold may become free");
    let sell = "WITH paid AS (UPDATE reservation SET state = 'sold' WHERE state = 'held'
         RETURNING entry, tier, quantity),
        booked AS (INSERT INTO ledger (concert_id, kind, tier, entry, tickets)
                   SELECT 1, 'sell', tier, entry, quantity FROM paid
                   RETURNING ledger_id, tier, tickets)
        INSERT INTO sale_to_roll_up (ledger_id, concert_id, tier, tickets)
        SELECT ledger_id, 1, tier, tickets FROM booked";
    region.services().db.client().await.unwrap().batch_execute(sell).await.unwrap();
    wait_until("sold out", || async { availability() == TierAvailability::SoldOut }).await;
    wait_until("the waiting entry is rejected", || async {
        region.count("SELECT count(*) FROM rejected_range WHERE unsold IS NULL").await > 0
    })
    .await;
    assert_eq!(arbiter.pool("A").3.sold, Tickets::from_u32(3), "sales count before their rollup");
    // Without contact to the arbiters, the region does not know whether others have tickets.
    arbiter.away(true);
    // A reply that is still under way would renew the report.
    wait_until("no contact", || async { !region.services().arbiter_lease.link_status().connected })
        .await;
    region
        .services()
        .db
        .client()
        .await
        .unwrap()
        .batch_execute("UPDATE region SET stock_confirmed_at = now() - interval '1 minute'")
        .await
        .unwrap();
    wait_until("none here", || async { availability() == TierAvailability::NoneHere }).await;
    arbiter.away(false);
    wait_until("sold out again", || async { availability() == TierAvailability::SoldOut }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_concert_that_the_arbiters_closed_stays_closed_in_the_region() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[10]));
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    let request = region.join(1, 2).await;
    arbiter.close();
    let closed = "SELECT count(*) FROM concert WHERE closed_at IS NOT NULL";
    wait_until("everybody was answered", || async { region.count(closed).await == 1 }).await;
    assert_eq!(
        region.state(request.entry).await,
        None,
        "the entry was rejected by a range, without a row"
    );
    let version = region.count("SELECT version FROM concert").await;
    region.stop().await;
    region.start().await;
    region.registered().await;
    wait_until("synced again", || async {
        region.services().arbiter_lease.link_status().connected
    })
    .await;
    assert_eq!(
        region.count("SELECT version FROM concert").await,
        version,
        "a closed concert causes no writes"
    );
    assert_eq!(
        region.count("SELECT total::bigint FROM (SELECT sum(granted) AS total FROM quota) q").await,
        0
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_that_missed_an_extension_reopens_the_sale() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[10]));
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    arbiter.away(true);
    let reach_former_end = "UPDATE concert SET sale_closes_at = now(), version = version + 1";
    let client = region.services().db.client().await.unwrap();
    client.execute(reach_former_end, &[]).await.unwrap();
    let closed = "SELECT count(*) FROM concert WHERE closed_at IS NOT NULL";
    wait_until("the sale has closed", || async { region.count(closed).await == 1 }).await;

    arbiter.extend("2099-01-01T00:00:00Z".parse().unwrap());
    arbiter.grant("A", 10);
    arbiter.away(false);
    wait_until("the sale is open again", || async { region.count(closed).await == 0 }).await;
    region.held(&region.join(1, 2).await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn changed_certificates_are_loaded_and_invalid_ones_ignored() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[10]));
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    // The region keeps its last valid certificates.
    let folder = region.config.certificate_file.parent().unwrap().to_owned();
    std::fs::write(&region.config.certificate_file, "rubbish").unwrap();
    tokio::time::sleep(Duration::from_secs(4)).await;
    arbiter.grant("A", 1);
    wait_until("granted", || async { region.counters("A").await.granted.get() == 1 }).await;
    // The arbiter refuses a certificate of another authority, and then accepts a renewed one
    // without a restart.
    let stranger = CertificateAuthority::new("another");
    renew_region(&stranger, &folder);
    wait_until("refused", || async { !region.services().arbiter_lease.link_status().connected })
        .await;
    renew_region(&arbiter.authority, &folder);
    wait_until("let in", || async { region.services().arbiter_lease.link_status().connected })
        .await;
    region.stop().await;
}
