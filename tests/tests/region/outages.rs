//! Tests of failures around a node: an emptied queue, an older database, a shutdown during a sale.

use harness::{StateWait, TestRegion, TestRegionSpec};
use nix::sys::signal::Signal;
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::assert_refused;
use tests::{wait_until, watch_until};

use super::copied_tickets::{assert_used, codes, decided};
use super::fixtures::*;
use super::other_regions::check_ticket;
use super::repeated_requests::{crowd, one_ticket_concert};
use crate::sale::support::start_crowd;
use tests::unpaid_holds::{LONG_HOLD_MS, finish_crowd};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn entries_of_an_emptied_queue_are_reclaimed_once_and_in_order() {
    let mut test_region =
        region_with_spec(TestRegionSpec::default(), 1, one_ticket_concert()).await;
    let first = Buyer::new(&test_region).await;
    let held = first.hold(1).await;
    let mut waiting = Vec::new();
    for _ in 0..4 {
        let buyer = Buyer::new(&test_region).await;
        let reservation_id = buyer.join(1).await;
        waiting.push((buyer, reservation_id));
    }
    test_region.redis.kill();
    std::fs::remove_dir_all(test_region.redis.folder().join("appendonlydir")).unwrap();
    test_region.redis.start_again().await.unwrap();
    // The first join after the loss begins a new generation of the queue.
    let newcomer = Buyer::new(&test_region).await;
    let wait = StateWait::seconds(20).every_ms(100);
    let late = loop {
        let answer = newcomer.ask(uuid::Uuid::new_v4(), 1).await;
        if answer.status == 202 {
            break reservation(&answer);
        }
        assert_eq!(answer.status, 503, "{}", answer.text());
        assert!(wait.pause().await, "{}", answer.text());
    };
    let sql = test_region.sql().await.unwrap();
    let one = "SELECT count(*) FROM queue_generation WHERE lost_at IS NOT NULL";
    let is_lost = || async { Ok(sql.query_one(one, &[]).await?.get::<_, i64>(0) > 0) };
    wait.until("the loss of the queue is detected", is_lost).await.unwrap();
    // Only the owner can reclaim an entry, by a poll or by a reclaim call, also by several at once.
    for (number, (buyer, reservation_id)) in waiting.iter().enumerate() {
        let reclaim = format!("/v1/reservations/{reservation_id}/reclaim");
        assert_refused(
            &newcomer.call("POST", &reclaim, &Value::Null).await,
            403,
            "forbidden",
            "an entry of another buyer",
        );
        for _ in 0..2 {
            let answer = match number {
                0 | 1 => buyer.call("POST", &reclaim, &Value::Null).await,
                _ => buyer.poll(reservation_id).await,
            };
            assert_eq!(
                (answer.status, &answer.json()["status"]),
                (200, &json!("queued")),
                "{}",
                answer.text()
            );
        }
    }
    let wait = StateWait::seconds(20).every_ms(600);
    loop {
        let rows: i64 = sql.query_one("SELECT count(*) FROM waitlist", &[]).await.unwrap().get(0);
        assert!(rows <= 4, "{rows} rows for four entries");
        if rows == 4 {
            break;
        }
        for (buyer, reservation_id) in &waiting {
            assert_eq!(buyer.poll(reservation_id).await.json()["status"], "queued");
        }
        // A node notices a lost generation within a second.
        assert!(wait.pause().await, "{rows} of 4 came back");
    }
    first.cancel(&held).await;
    for (buyer, reservation_id) in &waiting {
        buyer.until(reservation_id, &["held"]).await;
        let reclaim = format!("/v1/reservations/{reservation_id}/reclaim");
        let unchanged = buyer.call("POST", &reclaim, &Value::Null).await;
        assert_eq!((unchanged.status, &unchanged.json()["status"]), (200, &json!("held")));
        assert_eq!(
            newcomer.poll(&late).await.json()["status"],
            "queued",
            "later buyers have later positions"
        );
        assert_eq!(buyer.cancel(reservation_id).await.json()["status"], "cancelled");
    }
    newcomer.until(&late, &["held"]).await;
    verify_books(&test_region).await;
    // Not `assert_healthy`, because the node has logged the loss as an error.
    assert!(!test_region.nodes[0].ended());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_redis_joins_are_refused_and_polls_still_work() {
    let mut test_region = region(10).await;
    let (buyer, other) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let reservation_id = buyer.join(1).await;
    test_region.redis.kill();
    // Until the node notices the closed connection, it cannot know whether a join was stored.
    let join = async || other.ask(uuid::Uuid::new_v4(), 1).await;
    tests::wait_until("the node notices that Redis is gone", async || {
        let refused = join().await;
        assert_eq!(refused.status, 503, "{}", refused.text());
        refused.json()["side_effects"] == "none"
    })
    .await;
    assert_refused(&join().await, 503, "unavailable", "a join without Redis");
    assert_eq!(buyer.poll(&reservation_id).await.status, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_starts_before_its_database_waits_for_it() {
    let mut test_region = region(10).await;
    test_region.nodes[0].kill();
    test_region.postgres.kill();
    test_region.nodes[0].start_again(&[]).unwrap();
    let log = test_region.nodes[0].log();
    watch_until("the node waits", async || {
        let text = std::fs::read_to_string(&log).unwrap();
        assert!(!test_region.nodes[0].ended(), "{text}");
        text.contains("node.waits_for_database")
    })
    .await;
    test_region.postgres.start_again().await.unwrap();
    test_region.wait_until_ready().await.unwrap();
    Buyer::new(&test_region).await.hold(1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_has_not_loaded_its_concerts_answers_unavailable_instead_of_not_found() {
    let mut test_region = region(10).await;
    let buyer = Buyer::new(&test_region).await;
    let reservation_id = buyer.hold(1).await;
    test_region.nodes[0].kill();
    let books = test_region.sql_superuser().await.unwrap();
    books.batch_execute("BEGIN; LOCK TABLE tier IN ACCESS EXCLUSIVE MODE").await.unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.nodes[0].wait_for_port(test_region.public()).await.unwrap();
    let reservation = format!("/v1/reservations/{reservation_id}");
    for (method, path) in [
        ("GET", reservation.as_str()),
        ("DELETE", &reservation),
        ("POST", &format!("{reservation}/payment")),
        ("GET", &format!("{reservation}/events")),
        ("GET", "/v1/concerts/demo"),
        ("GET", "/v1/concerts"),
    ] {
        assert_refused(&buyer.call(method, path, &Value::Null).await, 503, "unavailable", path);
    }
    assert_refused(&buyer.ask(uuid::Uuid::new_v4(), 1).await, 503, "unavailable", "a join");
    let admin = test_region.admin().unwrap();
    let listed = test_region
        .http()
        .get(format!("{}/v1/concerts", admin.url))
        .bearer_auth(&admin.token)
        .send()
        .await
        .unwrap();
    assert_eq!(listed.status(), 503, "an empty list would look like a valid answer");
    books.batch_execute("COMMIT").await.unwrap();
    test_region.wait_until_ready().await.unwrap();
    assert_eq!(buyer.poll(&reservation_id).await.json()["status"], "held");
    verify_books(&test_region).await;
}

/// Replaces the region's database with the copy of this name while the node runs.
pub(super) async fn swap_in(test_region: &TestRegion, copy: &str) {
    let admin = test_region.postgres.superuser("postgres").connect().await.unwrap();
    let statements = [
        "ALTER DATABASE boxoffice ALLOW_CONNECTIONS false".to_owned(),
        "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = 'boxoffice'"
            .to_owned(),
        format!("ALTER DATABASE boxoffice RENAME TO newer_than_{copy}"),
        format!("ALTER DATABASE {copy} RENAME TO boxoffice"),
    ];
    for statement in statements {
        admin.batch_execute(&statement).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_older_copy_of_the_database_sells_and_refunds_nothing_until_an_operator_accepts_it() {
    let mut test_region = region(20).await;
    let guest = Buyer::new(&test_region).await;
    let code = codes(&guest, &guest.buy(&test_region, 1).await).await.remove(0);
    // PostgreSQL copies only a database without connections.
    test_region.nodes[0].stop();
    let admin = test_region.postgres.superuser("postgres").connect().await.unwrap();
    admin.batch_execute("CREATE DATABASE older TEMPLATE boxoffice OWNER boxoffice").await.unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let owner = Buyer::new(&test_region).await;
    let sold = owner.buy(&test_region, 2).await;
    let paying = Buyer::new(&test_region).await;
    let payment = paying.payment(&paying.hold(1).await).await;
    let before = test_region.concert_status("demo").await.unwrap();
    let guard_file = test_region.nodes[0].folder().join("state/books/demo");
    wait_until("the rollback guard has stored the commit sequence", async || {
        let stored = std::fs::read_to_string(&guard_file).unwrap_or_default();
        stored.trim().parse().is_ok_and(|stored: i64| stored >= before.commit_seq)
    })
    .await;
    swap_in(&test_region, "older").await;
    paying.confirm(&test_region, &payment).await;

    let late = Buyer::new(&test_region).await;
    let reservation_id = late.join(1).await;
    let reason = || async {
        let status = test_region.concert_status("demo").await;
        status.ok().and_then(|status| status.halted).ok_or("the concert is not halted")
    };
    let why = StateWait::seconds(20).until_ok(reason).await.unwrap();
    assert!(why.contains("older") && why.contains("accept-books"), "{why}");
    // The node is ready for other concerts.
    test_region.wait_until_ready().await.unwrap();
    tokio::time::sleep(Duration::from_millis(1_500)).await;
    assert_eq!(
        late.poll(&reservation_id).await.json()["status"],
        "queued",
        "an older database makes no holds"
    );
    let tried = "SELECT count(*) FROM webhook_event WHERE kind = 'succeeded' AND attempts > 0 \
                 AND processed_at IS NULL";
    wait_until("the webhook is postponed", async || query_number(&test_region, tried).await == 1)
        .await;
    let refunds = "SELECT count(*) FROM refund WHERE reason = 'unknown_reservation'";
    assert_eq!(query_number(&test_region, refunds).await, 0, "the newer database may return");
    let path = format!("/v1/reservations/{}/refund", sold["reservation"].as_str().unwrap());
    let returned = owner.call("POST", &path, &json!({ "tickets": sold["tickets"] })).await;
    assert_eq!(returned.status, 503, "{}", returned.text());
    let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let shown = owner.call("GET", &path, &Value::Null).await;
    assert_eq!(shown.status, 503, "{}", shown.text());
    let checked = check_ticket(&test_region, &code, None).await;
    assert_refused(&checked, 503, "unavailable", "the ticket may be used in the newer database");

    let access = test_region.admin().unwrap();
    let accept = async |body: &Value| {
        let url = format!("{}/v1/concerts/demo/accept-books", access.url);
        test_region.http().post(url).bearer_auth(&access.token).json(body).send().await.unwrap()
    };
    for body in [json!({}), json!({ "reason": " " })] {
        assert_eq!(accept(&body).await.status().as_u16(), 400, "a reason is required");
    }
    let advised = &run_ops(&test_region, &["status"]).await["findings"][0]["command"];
    let words = advised.as_str().unwrap().split(' ').skip(2).chain(["--yes"]);
    let words =
        words.map(|word| if word == "TEXT" { "the newer one is lost for good" } else { word });
    assert_eq!(
        run_ops(&test_region, &words.collect::<Vec<_>>()).await["accepted"],
        json!(["demo"])
    );
    late.until(&reservation_id, &["held"]).await;
    assert_used(&decided(&test_region, &code).await, true);
    wait_until("the lost hold and the lost sale are refunded", async || {
        query_number(&test_region, refunds).await == 2
    })
    .await;
    let after = test_region.concert_status("demo").await.unwrap();
    assert!(
        after.commit_seq > before.commit_seq,
        "not above the rollback guard: {} {}",
        after.commit_seq,
        before.commit_seq
    );
    let sql = test_region.sql().await.unwrap();
    let actions = "SELECT count(*) FROM operator_action WHERE operator LIKE '%lost for good%'";
    assert_eq!(
        sql.query_one(actions, &[]).await.unwrap().get::<_, i64>(0),
        1,
        "the operator is recorded"
    );
    test_region.wait_until_ready().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_outlasts_a_stall_of_redis_within_the_configured_time() {
    let spec = TestRegionSpec { redis_timeout_ms: Some(30_000), ..TestRegionSpec::default() };
    let test_region = region_with_spec(spec, 10, json!({})).await;
    Buyer::new(&test_region).await.hold(1).await;
    let buyer = Buyer::new(&test_region).await;

    test_region.redis.pause();
    let stall = async {
        let default = Duration::from_millis(queue::limits::REDIS_RESPONSE_TIMEOUT_MS);
        tokio::time::sleep(2 * default).await;
        test_region.redis.resume();
    };
    let (joined, ()) = tokio::join!(buyer.ask(uuid::Uuid::new_v4(), 1), stall);
    assert_eq!(joined.status, 202, "{}", joined.text());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_shuts_down_under_load_answers_accepted_requests_and_ends_in_time() {
    let mut test_region =
        region_with_spec(TestRegionSpec::default(), 300, json!({ "hold_ms": LONG_HOLD_MS })).await;
    let options = crowd(300, 0.2);
    let buyers = start_crowd(&test_region, options.clone()).await;
    let decided = async || query_number(&test_region, "SELECT count(*) FROM reservation").await > 0;
    watch_until("the sale has begun", decided).await;
    // Unpaid holds keep buyers waiting and polling until both shutdowns are over.
    for _ in 0..2 {
        tokio::time::sleep(Duration::from_millis(1_500)).await;
        test_region.nodes[0].signal(Signal::SIGTERM);
        let status = test_region.nodes[0].exits_within(Duration::from_secs(30)).await;
        assert!(status.is_some_and(|status| status.success()), "{status:?}");
        test_region.nodes[0].start_again(&[]).unwrap();
        test_region.wait_until_ready().await.unwrap();
    }
    let done = finish_crowd(&test_region, &options, buyers).await.unwrap();
    let report = done.report(300, true);
    assert_eq!(report.errors, 0, "{report:?}");
    assert!(report.sold > 50, "{report:?}");
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}
