//! Tests of clock jumps: the clock of a node or of its database is set forward and back in a sale.

use harness::local::testing::temporary_server_folder;
use harness::{StateWait, TestRegion, TestRegionSpec, shifted_clock};
use region_api::Timestamp;
use region_api::wire::ConcertState;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::RawAnswer;
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;

/// Path of libfaketime, from Debian's package `faketime`.
fn library() -> PathBuf {
    let triplet = format!("{}-linux-gnu", std::env::consts::ARCH);
    let path = Path::new("/usr/lib").join(triplet).join("faketime/libfaketimeMT.so.1");
    assert!(path.exists(), "{} is not there: apt-get install faketime", path.display());
    path
}

/// A buyer who renews the session when the node considers it expired.
struct RenewingBuyer(Buyer);

impl RenewingBuyer {
    async fn call(&mut self, method: &str, path: &str, body: &Value) -> RawAnswer {
        let answer = self.0.call(method, path, body).await;
        if answer.status != 401 {
            return answer;
        }
        let renewed = self.0.call("POST", "/v1/session", &json!({})).await;
        assert_eq!(renewed.status, 201, "{}", renewed.text());
        self.0.token = renewed.json()["session"].as_str().unwrap().to_owned();
        self.0.call(method, path, body).await
    }

    async fn until(&mut self, reservation_id: &str, state: &str) -> Value {
        let wait = StateWait::seconds(30).every_ms(600);
        loop {
            let answer =
                self.call("GET", &format!("/v1/reservations/{reservation_id}"), &Value::Null).await;
            assert_eq!(answer.status, 200, "{}", answer.text());
            let seen = answer.json();
            if seen["status"] == state {
                return seen;
            }
            assert!(seen["status"] == "queued" || seen["status"] == "held", "{seen}");
            assert!(wait.pause().await, "waits for {state}: {seen}");
        }
    }

    async fn hold(&mut self) -> (String, Value) {
        let body = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"] });
        let answer = self.call("POST", "/v1/concerts/demo/reservations", &body).await;
        assert_eq!(answer.status, 202, "{}", answer.text());
        let reservation_id = reservation(&answer);
        let held = self.until(&reservation_id, "held").await;
        (reservation_id, held)
    }

    async fn buy(&mut self, test_region: &TestRegion) {
        let (reservation_id, held) = self.hold().await;
        // A hold lasts ten minutes plus a random part. The database's clock, which does not jump,
        // decides.
        let expires = held["hold_expires_at"].as_str().unwrap();
        let format = &time::format_description::well_known::Rfc3339;
        let expires = time::OffsetDateTime::parse(expires, format).unwrap();
        let left = expires.unix_timestamp() - i64::try_from(now_ms() / 1000).unwrap();
        assert!((560..=640).contains(&left), "a hold of 600 s has {left} s left");
        let payment = self
            .call("POST", &format!("/v1/reservations/{reservation_id}/payment"), &Value::Null)
            .await;
        assert_eq!(payment.status, 200, "{}", payment.text());
        self.0.confirm(test_region, &payment.json()).await;
        self.until(&reservation_id, "sold").await;
    }
}

/// Returns by how many seconds the end of a new session lies after the real time.
async fn ahead_s(test_region: &TestRegion) -> i64 {
    let session =
        Buyer::new(test_region).await.call("POST", "/v1/session", &json!({})).await.json();
    let format = &time::format_description::well_known::Rfc3339;
    let expires =
        time::OffsetDateTime::parse(session["expires_at"].as_str().unwrap(), format).unwrap();
    expires.unix_timestamp() - i64::try_from(now_ms() / 1000).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn clock_jumps_of_several_hours_do_not_affect_buyers() {
    let closes = now_ms() + 3_600_000;
    let closes =
        time::OffsetDateTime::from_unix_timestamp(i64::try_from(closes / 1000).unwrap()).unwrap();
    let closes = closes.format(&time::format_description::well_known::Rfc3339).unwrap();
    let opens = "2020-01-01T00:00:00Z";
    let window = json!({ "sale_opens_at": opens, "sale_closes_at": closes, "hold_ms": 600_000 });
    let mut test_region = region_with_spec(TestRegionSpec::default(), 40, window).await;
    test_region.nodes[0].stop();
    let clock = test_region.folder().join("clock");
    // By the clock with which the node starts, the sale is already over.
    std::fs::write(&clock, "+2h").unwrap();
    let library = library();
    let env = [
        ("LD_PRELOAD", library.to_str().unwrap()),
        ("FAKETIME_TIMESTAMP_FILE", clock.to_str().unwrap()),
        ("FAKETIME_CACHE_DURATION", "1"),
        ("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
    ];
    test_region.nodes[0].start_again(&env).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let mut sleeper = RenewingBuyer(Buyer::new(&test_region).await);
    let (kept, held) = sleeper.hold().await;
    let mut sold = 0;
    let session_s = ahead_s(&test_region).await - 2 * 3_600;
    for hours in [5, -3, 20, -20, 0] {
        // The file is replaced by a rename, so that libfaketime never reads a part of it.
        std::fs::write(clock.with_extension("new"), format!("{hours:+}h")).unwrap();
        std::fs::rename(clock.with_extension("new"), &clock).unwrap();
        let wait = StateWait::seconds(20).every_ms(100);
        while (ahead_s(&test_region).await - session_s - hours * 3_600).abs() > 60 {
            assert!(wait.pause().await, "the node's clock did not move by {hours} h");
        }
        let mut buyers = Vec::new();
        for _ in 0..4 {
            buyers.push(RenewingBuyer(Buyer::new(&test_region).await));
        }
        let purchases = buyers.iter_mut().map(|buyer| buyer.buy(&test_region));
        sold += futures::future::join_all(purchases).await.len();
    }
    let now = sleeper.until(&kept, "held").await;
    assert_eq!(now["hold_expires_at"], held["hold_expires_at"]);
    assert_eq!(sold, 20);
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}

/// Restarts PostgreSQL with a clock that [`set_clock`] moves.
pub(super) async fn install_clock(test_region: &mut TestRegion, folder: &Path) {
    let library = folder.join("clock.so");
    std::os::unix::fs::symlink(shifted_clock::build_library().unwrap(), &library).unwrap();
    let env = [("LD_PRELOAD", library), ("CLOCK_OFFSET_FILE", folder.join("clock"))];
    test_region.nodes[0].stop();
    test_region.postgres.stop();
    let env = env.map(|(name, path)| (name.into(), path.into()));
    test_region.postgres.start_with(env.into()).await.unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
}

pub(super) fn set_clock(folder: &Path, ahead_s: i64) {
    std::fs::write(folder.join("clock.new"), ahead_s.to_string()).unwrap();
    std::fs::rename(folder.join("clock.new"), folder.join("clock")).unwrap();
}

/// Waits until the node has read its concerts, and a clock is its only problem.
async fn wait_for_clock_problem(test_region: &TestRegion, text: &str) {
    wait_until(text, async || {
        let missing = test_region.status().await.map(|status| status.missing).unwrap_or_default();
        matches!(&missing[..], [problem] if problem.contains(text))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wrong_clock_of_the_database_opens_ends_and_deletes_nothing() {
    const DAY_S: i64 = 86_400;
    let in_hours = |hours: u64| Timestamp::from_ms(now_ms() + hours * 3_600_000);
    let times = json!({ "sale_closes_at": in_hours(2), "starts_at": in_hours(3) });
    let mut test_region = region_with_spec(TestRegionSpec::default(), 2, times).await;
    let times = json!({ "sale_opens_at": in_hours(1), "sale_closes_at": in_hours(2) });
    test_region.create_concert("later", definition(12, times)).await.unwrap();
    let folder = temporary_server_folder("clock").unwrap();
    install_clock(&mut test_region, folder.path()).await;

    let mut buyers = Vec::new();
    for _ in 0..4 {
        buyers.push(Buyer::new(&test_region).await);
    }
    let [slow, paying, waiting, early] = &buyers[..] else { unreachable!() };
    let (unpaid, begun) = (slow.hold(1).await, paying.hold(1).await);
    let (payment, place) = (paying.payment(&begun).await, waiting.join(1).await);
    let contacts = "
        INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
        SELECT concert_id, entry, user_hash, entry::text, 'Ann', 'ann@example.org', 'en'
        FROM reservation WHERE state = 'held'";
    assert_eq!(test_region.sql().await.unwrap().execute(contacts, &[]).await.unwrap(), 2);

    // The clock jumps beyond all deadlines, and then a node starts with it.
    set_clock(folder.path(), 40 * DAY_S);
    let ahead = "s ahead of the payment provider, so sales and deadlines wait";
    wait_for_clock_problem(&test_region, ahead).await;
    test_region.nodes[0].stop();
    test_region.nodes[0].start_again(&[]).unwrap();
    wait_for_clock_problem(&test_region, ahead).await;
    assert_eq!(early.ask_for("later", "A", Uuid::new_v4(), 1).await.status, 503);
    assert_eq!(test_region.public_concert("later").await.unwrap().state, ConcertState::Announced);
    paying.confirm(&test_region, &payment).await;
    let stored = "SELECT count(*) FROM webhook_event WHERE processed_at IS NULL";
    wait_until("the webhook is stored", async || query_number(&test_region, stored).await > 0)
        .await;

    // The fault outlasts the unpaid hold.
    set_clock(folder.path(), -DAY_S);
    wait_for_clock_problem(&test_region, "s behind the payment provider").await;
    let lapse = "UPDATE reservation SET held_at = held_at - interval '1 hour',
                 hold_expires_at = hold_expires_at - interval '1 hour' WHERE intent IS NULL
                 AND state = 'held'";
    assert_eq!(test_region.sql().await.unwrap().execute(lapse, &[]).await.unwrap(), 1);
    let began = "UPDATE hold_clock SET running_at = running_at - interval '1 hour'";
    test_region.sql().await.unwrap().execute(began, &[]).await.unwrap();
    set_clock(folder.path(), 0);
    test_region.wait_until_ready().await.unwrap();

    paying.until(&begun, &["sold"]).await;
    let ended = "SELECT count(*) FROM reservation WHERE state = 'held' AND hold_expires_at < now()";
    wait_until("the hold is moved", async || query_number(&test_region, ended).await == 0).await;
    slow.payment(&unpaid).await;
    assert_eq!(slow.cancel(&unpaid).await.status, 200);
    waiting.until(&place, &["held"]).await;
    assert_eq!(test_region.public_concert("later").await.unwrap().state, ConcertState::Announced);
    assert_eq!(query_number(&test_region, "SELECT count(*) FROM contact").await, 2);

    // An operator who trusts this clock more than the provider's can sell, and is reminded.
    set_clock(folder.path(), 60);
    wait_for_clock_problem(&test_region, ahead).await;
    let node = &mut test_region.nodes[0];
    node.stop();
    node.start_again(&[("BOXOFFICE_NODE_ACCEPTED_RISKS__UNCHECKED_CLOCK", "true")]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let findings = test_region.status().await.unwrap().findings;
    let reminder = findings.iter().find(|it| it.cause.contains("unchecked_clock"));
    assert!(reminder.is_some_and(|it| !it.is_urgent), "{findings:?}");
    waiting.payment(&place).await;
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}
