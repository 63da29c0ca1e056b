//! Tests of payments on the provider's page.

use super::payment_region::{
    ID_TEXT, LONG_HOLD_MS, LONG_TIMEOUT, PRICE, PaymentRegion, lasting_extension,
};
use orders::payments::sql::settle::{PaymentReport, SettleMode, settle};
use orders::payments::{PaymentStartError, StartedPayment};
use orders::provider::ReturnUrls;
use orders::provider::provider_event::PaymentMetadata;
use serde_json::json;
use std::assert_matches;
use std::sync::atomic::{AtomicU32, Ordering};
use store::concerts::concert_lock::NoFencing;
use tests::watch_until;

impl PaymentRegion {
    async fn try_open_page(
        &self,
        entry: region_api::Entry,
    ) -> Result<StartedPayment, PaymentStartError> {
        // Any page that exists.
        let page = format!("{}/healthz", self.url);
        let return_urls = ReturnUrls { paid: page.clone(), unpaid: page };
        self.payments.start_on_page(self.concert_id, entry, ID_TEXT, &return_urls).await
    }

    pub(super) async fn open_page(&self, entry: region_api::Entry) -> StartedPayment {
        self.try_open_page(entry).await.unwrap()
    }

    /// Sends the page's form, follows the redirects and returns the text of the last page.
    pub(super) async fn pay_on_page(&self, started: &StartedPayment, card: &str) -> String {
        let url = started.checkout_url.as_ref().unwrap();
        let form = [("payment_method", card)];
        self.http.post(url).form(&form).send().await.unwrap().text().await.unwrap()
    }

    async fn session_status(&self, started: &StartedPayment) -> String {
        let url = format!("{}/v1/checkout/sessions/{}", self.url, started.intent);
        let session = self.http.get(url).bearer_auth("sk_test").send().await.unwrap();
        let session: serde_json::Value = session.json().await.unwrap();
        session["status"].as_str().unwrap().to_owned()
    }
}

#[tokio::test]
async fn a_hold_is_sold_when_its_buyer_has_paid_on_the_provider_s_page() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(2, LONG_HOLD_MS).await;
    let started = region.open_page(entry).await;
    assert!(started.client_secret.is_empty() && started.intent.starts_with("cs_"));
    assert_eq!(region.open_page(entry).await, started, "a repeated call returns the same page");
    assert!(region.pay_on_page(&started, "pm_card_visa_chargeDeclined").await.contains("refused"));
    assert_eq!(region.state(entry).await.0, "held");
    assert_eq!(region.pay_on_page(&started, "pm_card_visa").await, "ok\n", "the return page");
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
    let provider = region.provider_payments().await;
    assert_eq!((provider.len(), provider[0].kept), (1, 2 * PRICE));
    assert_eq!(
        region.query_number("SELECT count(*) FROM payment WHERE intent LIKE 'pi_%'").await,
        1,
        "the payment intent has replaced the session"
    );
    assert_eq!(region.query_number("SELECT count(*) FROM payment").await, 1);
}

#[tokio::test]
async fn a_hold_shows_the_latest_answer_of_the_bank() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    region.pay_on_page(&region.open_page(entry).await, "pm_card_processing").await;
    region
        .wait_until_true("SELECT coalesce(last_payment, '') = 'processing' FROM reservation")
        .await;
    let noted_at = "SELECT extract(epoch FROM last_payment_at)::bigint FROM reservation";
    let noted_s = region.query_number(noted_at).await;

    let metadata =
        json!({"region": "east", "concert": "demo", "entry": entry.to_i64().to_string()});
    let intent = json!({"id": "pi_1", "amount": PRICE, "currency": "eur", "metadata": metadata});
    // Webhooks may overtake one another. Each row: seconds later, kind, what is shown afterwards.
    for (number, (later_s, kind, shown)) in [
        (-1, "payment_failed", "processing"),
        (0, "payment_failed", "refused"),
        (0, "processing", "refused"),
        (1, "processing", "processing"),
    ]
    .into_iter()
    .enumerate()
    {
        let (id, kind) = (format!("evt_{number}"), format!("payment_intent.{kind}"));
        region.webhook_created_at(noted_s + later_s, &id, &kind, intent.clone()).await.unwrap();
        let processed = "SELECT bool_and(processed_at IS NOT NULL) FROM webhook_event";
        region.wait_until_true(processed).await;
        let is_shown = format!("SELECT (last_payment = '{shown}')::int::bigint FROM reservation");
        assert_eq!(region.query_number(&is_shown).await, 1, "{kind} {later_s} s later");
    }
}

#[tokio::test]
async fn buyers_who_pay_on_pages_together_get_their_tickets_in_one_transaction() {
    let region = PaymentRegion::without_background(20, |_| {}).await;
    let mut crowd = Vec::new();
    for _ in 0..10 {
        let entry = region.hold(1, LONG_HOLD_MS).await;
        region.pay_on_page(&region.open_page(entry).await, "pm_card_visa").await;
        crowd.push(entry);
    }
    region.wait_until_true("SELECT count(*) = 10 FROM webhook_event").await;
    region.start_background();
    for entry in crowd {
        region.wait_for_state(entry, "sold").await;
    }
    let transactions = "SELECT count(DISTINCT xmin::text) FROM reservation WHERE state = 'sold'";
    assert_eq!(region.query_number(transactions).await, 1);
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_hold_has_either_a_payment_intent_or_a_page() {
    let region = PaymentRegion::new(10).await;
    let (first, second) = (region.hold(1, LONG_HOLD_MS).await, region.hold(1, LONG_HOLD_MS).await);
    region.start_payment(first).await;
    assert!(matches!(region.try_open_page(first).await, Err(PaymentStartError::OtherKind)));
    region.open_page(second).await;
    let intent = region.payments.start(region.concert_id, second, ID_TEXT).await;
    assert_matches!(intent, Err(PaymentStartError::OtherKind));

    // Of two simultaneous calls one is refused, and its payment is cancelled at the provider.
    let third = region.hold(1, LONG_HOLD_MS).await;
    static OPENED: AtomicU32 = AtomicU32::new(0);
    fail::cfg_callback("payments.start.after_intent", || {
        OPENED.fetch_add(1, Ordering::Relaxed);
    })
    .unwrap();
    // The lock keeps either payment from being stored until both are open.
    region.sql.batch_execute("BEGIN; SELECT FROM reservation FOR NO KEY UPDATE").await.unwrap();
    let unlock = async {
        watch_until("both payments are open", async || OPENED.load(Ordering::Relaxed) >= 2).await;
        fail::remove("payments.start.after_intent");
        region.sql.batch_execute("COMMIT").await.unwrap();
    };
    let ((), page, intent) = tokio::join!(
        unlock,
        region.try_open_page(third),
        region.payments.start(region.concert_id, third, ID_TEXT)
    );
    assert!(page.is_ok() != intent.is_ok(), "{page:?} {intent:?}");
    region
        .wait_until_true(
            "SELECT count(*) FILTER (WHERE status = 'open') = 3
                    AND count(*) FILTER (WHERE status = 'cancelled') = 1 FROM payment",
        )
        .await;
}

#[tokio::test]
async fn a_page_is_closed_before_the_tickets_of_its_hold_are_released() {
    let region = PaymentRegion::with(1, |config| config.keep = LONG_TIMEOUT).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.open_page(entry).await;
    region.faults(json!({"fail_before": 1.0, "operations": ["cancel"]})).await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "expiring").await;
    assert_eq!(region.session_status(&started).await, "open");
    region.faults(json!({})).await;
    region.wait_for_state(entry, "expired").await;
    assert_eq!(region.session_status(&started).await, "expired");
    assert!(region.pay_on_page(&started, "pm_card_visa").await.contains("not been charged"));
    region.assert_books_balance().await;
    assert!(region.provider_payments().await.is_empty());
}

#[tokio::test]
async fn a_page_that_was_paid_without_a_webhook_is_honoured_when_time_is_up() {
    let region = PaymentRegion::new(3).await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    region.pay_on_page(&region.open_page(entry).await, "pm_card_visa").await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_page_that_is_paid_while_its_row_is_being_changed_remains_one_payment() {
    let region = PaymentRegion::without_background(3, |_| {}).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    region.open_page(entry).await;
    let metadata = PaymentMetadata {
        region: "east".to_owned(),
        concert: region.sql.query_one("SELECT concert FROM concert", &[]).await.unwrap().get(0),
        entry: entry.to_i64(),
        checkout: true,
        held_at_s: None,
        prices_id: None,
        installation: None,
    };
    let report = PaymentReport {
        intent: "pi_paid",
        amount: PRICE,
        currency: "EUR",
        undone: false,
        metadata: Some(&metadata),
        event_id: None,
    };
    let apply = settle(&region.db, report, SettleMode::Unlocked, &NoFencing, "sandbox");
    // The task that checks payments changes their rows in the same way.
    region.during_change("UPDATE payment SET check_after = check_after", apply).await.unwrap();
    assert_eq!(region.state(entry).await.0, "sold");
    assert_eq!(region.query_number("SELECT count(*) FROM payment").await, 1);
}

#[tokio::test]
async fn a_page_whose_bank_is_slow_extends_its_hold_once() {
    let region = PaymentRegion::with(3, lasting_extension).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.open_page(entry).await;
    region.pay_on_page(&started, "pm_card_processing").await;
    region.end_hold(entry).await;
    region.wait_until_true("SELECT extended AND state = 'held' FROM reservation").await;
    let intent = region.provider_payments().await[0].intent.clone();
    region.provider_action(&intent, "succeed").await;
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn money_for_a_closed_page_is_refunded_when_the_tickets_are_gone() {
    for fault in ["cancel_ok", "cancel_fails"] {
        let region = PaymentRegion::without_background(1, |_| {}).await;
        region.faults(json!({"paid_after_cancel": fault, "paid_after_cancel_ms": 300})).await;
        let entry = region.hold(1, LONG_HOLD_MS).await;
        region.open_page(entry).await;
        assert!(region.cancel(entry).await);
        let other = region.hold(1, LONG_HOLD_MS).await;
        region.start_background();
        region
            .wait_until_true(
                "SELECT count(*) = 1 FROM refund
                 WHERE reason = 'late_payment' AND done_at IS NOT NULL",
            )
            .await;
        assert_eq!(region.state(other).await.0, "held");
        region.assert_books_balance().await;
    }
}
