//! The search for the payers of a large sale, and the pages of its review.

use super::payment_region::PaymentRegion;
use axum::extract::Query;
use axum::http::StatusCode;
use axum::{Json, Router, routing::get};
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use orders::payments::{PaymentService, PaymentsConfig};
use orders::provider::stripe::StripeClient;
use orders::review::{begin_search, load_page};
use region_api::review::{GroupBy, Review, ReviewPage, ReviewQuery};
use region_api::{ConcertHasher, KeyRing, MasterKeys, RegionName};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use store::node_keys::NodeKeys;

/// The account has 10,000 older payments of other sales.
const SALE: &str = "
INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, tier, quantity, amount,
    held_at, hold_expires_at, commit_seq, intent)
SELECT concert_id, (1::bigint << 40) + n, gen_random_uuid(), n, 'sold', 0, 1, 5000, now(), now(), 1,
    'pi_' || n
FROM concert, generate_series(10001, 35000) n;
INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status, client_secret)
SELECT intent, 'sandbox', concert_id, entry, amount, 'EUR', 'succeeded', '' FROM reservation;
INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status)
SELECT gen_random_uuid(), concert_id, entry, 1, 0, user_hash, 'valid' FROM reservation";

/// Every 2,500th payment has one card, and the one after it none. Six others have one address,
/// and five come from one bank account.
fn intent(number: u32) -> Value {
    if (20_010..20_015).contains(&number) {
        let ideal = json!({ "bic": "B", "iban_last4": "1234", "verified_name": "A Name" });
        return json!({ "id": format!("pi_{number}"), "status": "succeeded", "latest_charge": {
            "payment_method_details": { "type": "ideal", "ideal": ideal } } });
    }
    let fingerprint = match number % 2_500 {
        0 => Some("script".to_owned()),
        1 => None,
        _ => Some(number.to_string()),
    };
    let email = (20_002..20_008).contains(&number).then(|| format!("a+{number}@example.org"));
    json!({ "id": format!("pi_{number}"), "status": "succeeded", "latest_charge": {
        "billing_details": { "email": email },
        "payment_method_details": { "type": "card", "card": { "fingerprint": fingerprint } } } })
}

/// A provider that only lists payments, and whose third call fails.
async fn start_provider(calls: Arc<AtomicU32>) -> StripeClient {
    let list = move |Query(query): Query<BTreeMap<String, String>>| {
        let has_failed = calls.fetch_add(1, Ordering::Relaxed) == 2;
        let end = query.get("starting_after").map_or(35_001, |id| id[3..].parse().unwrap());
        let data = Vec::from_iter((1..end).rev().take(query["limit"].parse().unwrap()).map(intent));
        let status = if has_failed { StatusCode::INTERNAL_SERVER_ERROR } else { StatusCode::OK };
        std::future::ready((status, Json(json!({ "data": data, "has_more": end > 101 }))))
    };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let app = Router::new().route("/v1/payment_intents", get(list));
    tokio::spawn(axum::serve(listener, app).into_future());
    let key = Reloaded::fixed(SecretVersions::single("sk_test"));
    StripeClient::new("sandbox", url.parse().unwrap(), key).unwrap()
}

async fn load_review(region: &PaymentRegion, ring: &KeyRing) -> Review {
    let concert = store::concerts::load(&region.db, &"demo".parse().unwrap()).await;
    let (concert, east) = (concert.unwrap().unwrap(), RegionName::new("east").unwrap());
    let hasher = ConcertHasher::new(ring, concert.hash_key).unwrap();
    let mut pages = Vec::new();
    while let Some(after) = pages.last().map_or(Some(None), |it: &ReviewPage| it.next.map(Some)) {
        let query = ReviewQuery { after, orders: None };
        pages.push(load_page(&region.db, &east, &concert, &hasher, query).await.unwrap());
    }
    Review::new(pages, None, None)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_payers_of_25_000_payments_take_one_call_for_a_hundred_and_are_read_once() {
    let region = PaymentRegion::without_background(25_000, |_| {}).await;
    region.sql.batch_execute(SALE).await.unwrap();
    let (east, mut master) = ("east".parse().unwrap(), MasterKeys::new(&rand::random()).unwrap());
    master.add_region(&east);
    let ring = master.rings().remove(&east).unwrap();

    let mut config = PaymentsConfig::new(east, Reloaded::fixed(SecretVersions::single("unused")));
    config.keys = Some(Reloaded::fixed(NodeKeys::new(ring.clone())));
    (config.retry, config.poll) = (Duration::ZERO, Duration::from_millis(50));
    let calls = Arc::new(AtomicU32::new(0));
    let provider = start_provider(calls.clone()).await;
    let payments = PaymentService::new(region.db.clone(), provider, region.context.clone(), config);
    let stop = region.stop.clone();
    tokio::spawn(async move { payments.run(stop).await });

    for _ in 0..2 {
        begin_search(&region.db, region.concert_id).await.unwrap();
        let has_ended =
            async || region.query_number("SELECT count(*) FROM payer_search").await == 0;
        tests::wait_within(Duration::from_secs(150), "the search ends", has_ended).await;
        assert_eq!(calls.load(Ordering::Relaxed), 250 + 1);
    }
    let review = load_review(&region, &ring).await;
    let groups = Vec::from_iter(review.groups.iter().map(|group| (group.by, group.tickets)));
    assert_eq!(groups, [(GroupBy::Payer, 10), (GroupBy::AccountHolder, 5), (GroupBy::Mailbox, 6)]);
    assert_eq!((review.orders.len(), review.without_payer(), review.unsearched()), (25_000, 10, 0));
    assert_eq!(review.selected().count(), 6);

    // Buyers who kept to the limit of their time lose nothing when it is lowered.
    region.sql.batch_execute("UPDATE concert SET max_per_person = 1").await.unwrap();
    let review = load_review(&region, &ring).await;
    assert_eq!((review.limit, review.selected().count()), (1, 6));
}
