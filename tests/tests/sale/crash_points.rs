//! Crashes a node at each fail point during a sale and restarts it. The books must balance in the
//! end.

use super::support::{concert, concert_with_long_holds, crowd, start, start_crowd};
use harness::sandbox::faults::{PaidAfterCancel, SandboxFaults};
use harness::{StateWait, TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use load::crowd_plan::ArrivalCurve;
use std::time::Duration;
use tests::buyer::{Buyer, pay_with};
use tests::crowd::verify_books;
use tests::node_values::fail_points;
use tests::unpaid_holds::finish_crowd;
use tests::wait_until;

const AFTER_EXTENSION: &str = "payments.expiry.after_extend";

/// Fail points that an ordinary sale does not reach. Each has its own test.
const SPECIAL: &[&str] =
    &["generations.after_record", "reclaim.before_commit", "archive.after_batch", AFTER_EXTENSION];

/// The fail points are distributed over this number of tests, which can run in parallel.
const TEST_COUNT: usize = 4;

async fn wait_for_first_reservation(test_region: &TestRegion, concert: &str) {
    let sql = test_region.sql().await.unwrap();
    let select = "SELECT FROM reservation JOIN concert USING (concert_id) WHERE concert = $1";
    let has_begun = async || !sql.query(select, &[&concert]).await.unwrap().is_empty();
    wait_until("the sale has begun", has_begun).await;
}

async fn crash_at_each_fail_point(part: usize) {
    let mut test_region =
        start(TestRegionSpec { processing: Duration::from_secs(6), ..TestRegionSpec::default() })
            .await;
    // Payments that succeed after their cancellation lead to late sales and refunds.
    let faults = SandboxFaults {
        paid_after_cancel: PaidAfterCancel::CancelOk,
        paid_after_cancel_ms: 300,
        ..SandboxFaults::default()
    };
    test_region.set_provider_faults(&faults).await.unwrap();
    // `region_quota` tests the fail points of a region under arbiters, `region` those of
    // a cancellation, of saved cards and of invoices.
    let ours = |name: &&&str| {
        !SPECIAL.contains(name)
            && !name.starts_with("cards.")
            && !name.starts_with("invoices.")
            && !name.starts_with("quota.")
            && !name.starts_with("cancellation.")
    };
    let all = fail_points();
    let points = all.iter().filter(ours).skip(part).step_by(TEST_COUNT);
    let mut crowds = Vec::new();
    let mut never = Vec::new();
    for (number, name) in points.enumerate() {
        let concert_name = format!("c{number}");
        test_region.create_concert(&concert_name, concert(35)).await.unwrap();
        // A few buyers join before the restart. They leave most tickets to the crowd, which has to
        // reach the fail point after it.
        let (target, few) = (test_region.load_target(), crowd(&concert_name, 4, Duration::ZERO));
        crowds.push(tokio::spawn(async move { load::run(&target, &few, false).await.unwrap() }));
        wait_for_first_reservation(&test_region, &concert_name).await;
        let options = LoadOptions {
            curve: ArrivalCurve::Flat,
            lapse: 0.35,
            cancel: 0.15,
            ..crowd(&concert_name, 120, Duration::from_secs(3))
        };
        crowds.push(start_crowd(&test_region, options).await);
        test_region.nodes[0].stop();
        test_region.nodes[0].start_again(&[("BOXOFFICE_NODE_CRASH_AT", name)]).unwrap();
        if !test_region.nodes[0].ends_within(Duration::from_secs(40)).await {
            never.push(name);
            test_region.nodes[0].kill();
        }
        test_region.nodes[0].start_again(&[]).unwrap();
        test_region.wait_until_ready().await.unwrap();
    }
    for crowd in crowds {
        let done = crowd.await.unwrap();
        let problems = done.crowd.tally.problems();
        assert_eq!(
            done.crowd.tally.count(load::crowd_tally::BuyerOutcome::Error),
            0,
            "{problems:?}"
        );
    }
    test_region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    verify_books(&test_region).await;
    assert!(never.is_empty(), "fail points not reached: {never:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_crashes_at_fail_points_1() {
    crash_at_each_fail_point(0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_crashes_at_fail_points_2() {
    crash_at_each_fail_point(1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_crashes_at_fail_points_3() {
    crash_at_each_fail_point(2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_crashes_at_fail_points_4() {
    crash_at_each_fail_point(3).await;
}

/// Only one in a hundred buyers of a crowd pays slowly, so this sale begins with one who does.
#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_a_crash_after_a_hold_was_extended() {
    let spec = TestRegionSpec { processing: Duration::from_secs(12), ..TestRegionSpec::default() };
    let mut test_region = start(spec).await;
    test_region.nodes[0].stop();
    test_region.nodes[0].start_again(&[("BOXOFFICE_NODE_CRASH_AT", AFTER_EXTENSION)]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    test_region.create_concert("demo", concert_with_long_holds(30)).await.unwrap();

    let buyer = Buyer::new(&test_region).await;
    let reservation = buyer.hold(1).await;
    let payment = buyer.payment(&reservation).await;
    let options = crowd("demo", 120, Duration::from_secs(3));
    let buyers = start_crowd(&test_region, options.clone()).await;
    let sql = test_region.sql().await.unwrap();
    pay_with(test_region.http(), &test_region.sandbox_url, &payment, "pm_card_processing").await;
    let end_hold = "UPDATE reservation SET hold_expires_at = now() WHERE intent = $1";
    let intent = payment["intent"].as_str().unwrap();
    assert_eq!(sql.execute(end_hold, &[&intent]).await.unwrap(), 1);
    let died = test_region.nodes[0].ends_within(Duration::from_secs(40)).await;
    assert!(died, "fail point not reached: {AFTER_EXTENSION}");

    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let done = finish_crowd(&test_region, &options, buyers).await.unwrap();
    buyer.until(&reservation, &["sold"]).await;
    test_region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    super::support::assert_sale_in_order(&test_region, &done, 120).await;
}

/// Empties Redis during a sale, and crashes the node while it repairs the queue.
async fn crash_while_a_lost_queue_is_repaired(point: &str) {
    let mut test_region = start(TestRegionSpec::default()).await;
    test_region.create_concert("lost", concert(30)).await.unwrap();
    let options =
        LoadOptions { curve: ArrivalCurve::Flat, ..crowd("lost", 400, Duration::from_secs(2)) };
    let users = options.users;
    let buyers = start_crowd(&test_region, options).await;
    // Most of the crowd waits in Redis behind the first sixty tickets.
    let sql = test_region.sql().await.unwrap();
    let held = "SELECT count(*) FROM reservation WHERE state IN ('held', 'expiring', 'sold')";
    let are_held = || async { Ok(sql.query_one(held, &[]).await?.get::<_, i64>(0) >= 20) };
    StateWait::seconds(20).every_ms(50).until("tickets are held", are_held).await.unwrap();
    test_region.nodes[0].kill();
    let mut redis = test_region.redis.connect().await.unwrap();
    let () = redis::cmd("FLUSHALL").arg("SYNC").query_async(&mut redis).await.unwrap();
    test_region.nodes[0].start_again(&[("BOXOFFICE_NODE_CRASH_AT", point)]).unwrap();
    let died = test_region.nodes[0].ends_within(Duration::from_secs(40)).await;
    test_region.nodes[0].kill();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    assert!(died, "fail point not reached: {point}");
    let lost = "SELECT count(*) FROM queue_generation WHERE lost_at IS NOT NULL";
    assert!(sql.query_one(lost, &[]).await.unwrap().get::<_, i64>(0) > 0, "no generation was lost");
    let done = buyers.await.unwrap();
    test_region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    let (report, _) = super::support::assert_sale_in_order(&test_region, &done, users).await;
    assert_eq!(report.waiting, 0, "{report:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_a_crash_between_recording_and_beginning_a_generation() {
    crash_while_a_lost_queue_is_repaired("generations.after_record").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_a_crash_before_a_reclaim_is_committed() {
    crash_while_a_lost_queue_is_repaired("reclaim.before_commit").await;
}
