//! Waiting mails: their order, their repetitions and their age.

use super::connect;
use harness::local::testing::{self, TestDatabase};
use orders::notifications::sql::delivery::{
    self, ClaimedNotification, DeliveryResult, NotificationState,
};
use orders::notifications::{self, NotificationSender};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use store::db::{Db, DbError};
use store::notifications::event::NotificationChannel;
use tests::region::east;
use tests::wait_until;
use tokio_util::sync::CancellationToken;

const THROTTLED: &str = "the mail server answered 454 (throttled)";
const UNAVAILABLE: &str = "Connection refused (server unavailable)";
const MAILBOX_FULL: &str = "the mail server answered 452 4.2.2";

/// The mails became due in this order.
async fn region_with_mails(events: &[&str]) -> (TestDatabase, Db) {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let insert = "INSERT INTO notification (notification_id, channel, event, concert_id, entry)
                  VALUES (gen_random_uuid(), 'mail', $1, 1, 1)";
    for event in events {
        db.execute(insert, &[event]).await.unwrap();
    }
    (database, db)
}

async fn claim(db: &Db, most: i64) -> Vec<ClaimedNotification> {
    delivery::claim(db, NotificationChannel::Mail, most, Duration::from_mins(3)).await.unwrap()
}

/// Lets the most urgent mail fail several times, and returns its last state.
async fn refuse(db: &Db, answer: &str, times: usize) -> NotificationState {
    let (result, mut state) = (DeliveryResult::Failed(answer.to_owned()), None);
    for _ in 0..times {
        db.execute("UPDATE notification SET try_after = created_at", &[]).await.unwrap();
        let mail = claim(db, 1).await.remove(0);
        state = Some(delivery::record_attempt(db, &mail, &result).await.unwrap());
    }
    state.unwrap()
}

#[tokio::test]
async fn codes_and_holds_are_mailed_first_then_tickets_then_the_rest() {
    let events = [
        "draw.lost",
        "order.refunded",
        "order.paid",
        "tickets.held",
        "card.refused",
        "access.requested",
    ];
    let (_database, db) = region_with_mails(&events).await;
    assert_eq!(claim(&db, 1).await[0].event.as_str(), "access.requested");
    assert_eq!(claim(&db, 1).await[0].event.as_str(), "tickets.held");
    let next: Vec<_> = claim(&db, 3).await.iter().map(|mail| mail.event.as_str()).collect();
    assert_eq!(next, ["card.refused", "order.paid", "draw.lost"]);
}

/// Takes a minute for the drawing of each mail. Its claims have four mails. New ones come during
/// the fourth, and it stops after the fifth.
struct SlowMailer {
    db: Db,
    new_events: Vec<&'static str>,
    sent: AtomicU64,
    stop: CancellationToken,
}

impl NotificationSender for SlowMailer {
    const CHANNEL: NotificationChannel = NotificationChannel::Mail;

    async fn deliver(&self, _: &ClaimedNotification) -> Result<DeliveryResult, DbError> {
        let insert = "INSERT INTO notification (notification_id, channel, event, concert_id, entry)
                      SELECT gen_random_uuid(), 'mail', event, 1, 1 FROM unnest($1::text[]) event";
        let number = self.sent.fetch_add(1, Ordering::Relaxed) + 1;
        if number == 4 {
            self.db.execute(insert, &[&self.new_events]).await.unwrap();
        } else if number == 5 {
            self.stop.cancel();
        }
        Ok(DeliveryResult::Delivered)
    }

    fn at_once(&self) -> usize {
        1
    }

    fn drawing_time(&self) -> Duration {
        Duration::from_secs(60 * self.sent.load(Ordering::Relaxed))
    }
}

#[tokio::test]
async fn tickets_give_way_to_a_rush_and_holds_do_not() {
    for (new_orders, second_claim) in [(100, 1), (10, 4)] {
        let (_database, db) = region_with_mails(&["order.paid"; 4]).await;
        let new_events = [vec!["order.paid"; new_orders], vec!["tickets.held"]].concat();
        let (sent, stop) = (AtomicU64::new(0), CancellationToken::new());
        let mailer = SlowMailer { db: db.clone(), new_events, sent, stop: stop.clone() };
        notifications::run(db.clone(), mailer, stop).await;

        let count = "SELECT count(*) FROM notification WHERE attempts > 0";
        let claimed: i64 = db.query_one(count, &[]).await.unwrap().get(0);
        assert_eq!(claimed, 4 + second_claim, "{new_orders} new orders");
    }
}

#[tokio::test]
async fn a_confirmation_passes_a_long_queue_of_tickets_but_not_of_holds() {
    for (queued, expected) in [("order.paid", 1), ("tickets.held", 0)] {
        let (_database, db) = region_with_mails(&[[queued; 9], ["list.entered"; 9]].concat()).await;
        let (sent, stop) = (AtomicU64::new(0), CancellationToken::new());
        let mailer =
            SlowMailer { db: db.clone(), new_events: Vec::new(), sent, stop: stop.clone() };
        notifications::run(db.clone(), mailer, stop).await;

        let count = "SELECT count(*) FROM notification
                     WHERE event = 'list.entered' AND state = 'delivered'";
        let delivered: i64 = db.query_one(count, &[]).await.unwrap().get(0);
        assert_eq!(delivered, expected, "{queued}");
    }
}

/// Fails at the first mail, and never ends the second.
struct HangingMailer(AtomicU64);

impl NotificationSender for HangingMailer {
    const CHANNEL: NotificationChannel = NotificationChannel::Mail;

    async fn deliver(&self, _: &ClaimedNotification) -> Result<DeliveryResult, DbError> {
        if self.0.fetch_add(1, Ordering::Relaxed) > 0 {
            std::future::pending::<()>().await;
        }
        Ok(DeliveryResult::Failed(MAILBOX_FULL.to_owned()))
    }

    fn at_once(&self) -> usize {
        1
    }
}

#[tokio::test]
async fn a_claim_is_short_and_renewed_until_its_attempt_has_ended() {
    let (_database, db) = region_with_mails(&["order.paid"; 3]).await;
    let mailer = HangingMailer(AtomicU64::new(0));
    let node = tokio::spawn(notifications::run(db.clone(), mailer, CancellationToken::new()));
    let count = async |condition: &str| -> i64 {
        let select = format!("SELECT count(*) FROM notification WHERE {condition}");
        db.query_one(&select, &[]).await.unwrap().get(0)
    };
    wait_until("a mail has failed", async || count("last_result <> ''").await == 1).await;

    db.execute("UPDATE notification SET try_after = '2000-01-01'", &[]).await.unwrap();
    let renewed = "try_after > now() AND last_result IS NULL AND attempts = 1";
    wait_until("the claims are renewed", async || count(renewed).await == 2).await;
    assert_eq!(count("try_after > now() + interval '20 s'").await, 0);
    assert_eq!(count("try_after = '2000-01-01' AND last_result <> ''").await, 1);
    node.abort();
}

/// Refuses every fourth mail, with a text that PostgreSQL cannot store.
struct PickyMailer(AtomicU64);

impl NotificationSender for PickyMailer {
    const CHANNEL: NotificationChannel = NotificationChannel::Mail;

    async fn deliver(&self, _: &ClaimedNotification) -> Result<DeliveryResult, DbError> {
        Ok(match self.0.fetch_add(1, Ordering::Relaxed) % 4 {
            0 => DeliveryResult::Refused("no\0".to_owned()),
            _ => DeliveryResult::Delivered,
        })
    }
}

#[tokio::test]
async fn mails_share_their_records_and_a_refused_one_changes_no_other() {
    let (_database, db) = region_with_mails(&["order.paid"; 64]).await;
    let mailer = PickyMailer(AtomicU64::new(0));
    tokio::spawn(notifications::run(db.clone(), mailer, CancellationToken::new()));
    let count = async |what: &str| -> i64 {
        db.query_one(&format!("SELECT {what} FROM notification"), &[]).await.unwrap().get(0)
    };
    let waiting = "count(*) FILTER (WHERE state = 'waiting')";
    wait_until("all mails have their result", async || count(waiting).await == 0).await;

    assert_eq!(count("count(*) FILTER (WHERE state = 'delivered' AND attempts = 1)").await, 48);
    assert_eq!(count("count(*) FILTER (WHERE state = 'failed' AND last_result = 'no')").await, 16);
    assert_eq!(count("count(DISTINCT xmin::text)").await, 4);
}

/// Cannot read its mail from the database.
struct InterruptedMailer(CancellationToken);

impl NotificationSender for InterruptedMailer {
    const CHANNEL: NotificationChannel = NotificationChannel::Mail;

    async fn deliver(&self, _: &ClaimedNotification) -> Result<DeliveryResult, DbError> {
        self.0.cancel();
        Err(DbError::ConcurrentWrite)
    }
}

#[tokio::test]
async fn an_interrupted_delivery_is_no_attempt() {
    let (_database, db) = region_with_mails(&["order.paid"]).await;
    let stop = CancellationToken::new();
    notifications::run(db.clone(), InterruptedMailer(stop.clone()), stop).await;

    let select = "SELECT attempts, try_after > created_at + interval '19 s' FROM notification";
    let mail = db.query_one(select, &[]).await.unwrap();
    assert_eq!((mail.get::<_, i32>(0), mail.get::<_, bool>(1)), (0, true));
}

#[tokio::test]
async fn a_fault_of_the_server_is_no_attempt_until_the_mail_is_three_days_old() {
    for answer in [THROTTLED, UNAVAILABLE] {
        let (_database, db) = region_with_mails(&["order.paid"]).await;
        assert_eq!(refuse(&db, answer, 12).await.as_str(), "waiting", "{answer}");

        let older = "UPDATE notification SET created_at = now() - interval '4 days'";
        db.execute(older, &[]).await.unwrap();
        assert_eq!(refuse(&db, answer, 11).await, NotificationState::Failed, "{answer}");
    }
}

#[tokio::test]
async fn the_days_to_confirm_an_entry_begin_when_its_mail_leaves() {
    let (_database, db) = region_with_mails(&["list.entered"]).await;
    let enter = "
        WITH mail AS (UPDATE notification SET created_at = now() - interval '9 days' RETURNING *)
        INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email,
            language, place_ms, state, mail_id, mailed_at)
        SELECT 1, gen_random_uuid(), 1, false, '{0}', '', 'a@example.org', 'en', 1, 'unconfirmed',
            notification_id, created_at FROM mail";
    db.execute(enter, &[]).await.unwrap();

    for (change, kept) in [
        ("try_after = created_at", 1),
        ("state = 'delivered', try_after = now() - interval '6 days'", 1),
        ("try_after = now() - interval '8 days'", 0),
    ] {
        db.execute(&format!("UPDATE notification SET {change}"), &[]).await.unwrap();
        notifications::sql::contact::remove_old(&db).await.unwrap();
        let entries = db.query_one("SELECT count(*) FROM list_entry", &[]).await.unwrap();
        assert_eq!(entries.get::<_, i64>(0), kept, "{change}");
    }
}

#[tokio::test]
async fn the_mail_of_a_hold_is_repeated_soon_however_often_it_fails() {
    let (_database, db) = region_with_mails(&["tickets.held"]).await;
    let soon = NotificationState::Waiting(Duration::from_secs(30));
    assert_eq!(refuse(&db, MAILBOX_FULL, 12).await, soon);
}

#[tokio::test]
async fn a_throttled_mail_delays_losers_and_has_an_age_unlike_one_to_a_full_mailbox() {
    let (_database, db) = region_with_mails(&["order.paid"]).await;
    let mut statements = orders::statement_list::all().into_iter();
    let due_mails = statements.find(|(_, it)| it.name == "DUE_MAILS").unwrap().1.sql;
    for (answer, counts) in [(THROTTLED, true), (MAILBOX_FULL, false)] {
        refuse(&db, answer, 4).await;
        let due: i64 = db.query_one(due_mails, &[&100_i64]).await.unwrap().get(0);
        assert_eq!(due, i64::from(counts), "{answer}");

        let ages = db.query_one(delivery::MAIL_AGES.sql, &[&vec!["tickets.held"]]).await.unwrap();
        let has_age = ["hold_s", "any_s"].map(|kind| ages.get::<_, Option<f64>>(kind).is_some());
        assert_eq!(has_age, [false, counts], "{answer}");
    }
}

#[tokio::test]
async fn a_mail_has_an_age_if_the_full_mailbox_is_that_of_the_sender() {
    let (_database, db) = region_with_mails(&["tickets.held"]).await;
    refuse(&db, "the mail server answered 554 5.2.2", 1).await;
    let ages = db.query_one(delivery::MAIL_AGES.sql, &[&vec!["tickets.held"]]).await.unwrap();
    assert!(ages.get::<_, Option<f64>>("hold_s").is_some());
}
