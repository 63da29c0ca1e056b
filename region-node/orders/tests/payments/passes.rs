//! Late payments for a pass, which needs the tickets of all its pools again.

use super::payment_region::{LONG_HOLD_MS, PaymentRegion};

/// Makes the only hold one of the pass `AB`. Tier C has no tickets.
const MAKE_PASS: &str = "
INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency, takes)
VALUES (1, 1, 'B', '', 1, 'EUR', NULL), (1, 2, 'C', '', 1, 'EUR', NULL),
       (1, 64, 'AB', '', 1, 'EUR', '{0,1}'), (1, 65, 'BC', '', 1, 'EUR', '{1,2}');
INSERT INTO quota (concert_id, tier, granted, held_in) VALUES (1, 1, 2, 2), (1, 2, 0, 0);
UPDATE reservation SET tier = 64, pools = '{0,1}'";

const OVER: &str =
    "UPDATE tier SET admits_from = '2020-01-01', admits_until = now() WHERE tier = 1";

fn add_waiting_buyer(product: i16) -> String {
    format!(
        "INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, user_hash,
             quantity, any_quantity, tiers)
         VALUES (1, 9, {product}, 1, 1, gen_random_uuid(), 1, false, ARRAY[{product}])"
    )
}

#[tokio::test]
async fn a_late_payment_gets_its_pass_only_if_no_pool_is_short_or_could_serve_a_waiting_buyer() {
    for (change, state, held_again) in [
        (add_waiting_buyer(65), "sold", 2),
        (add_waiting_buyer(1), "expired", 0),
        (OVER.to_owned(), "expired", 0),
        ("UPDATE quota SET returned = 1 WHERE tier = 1".to_owned(), "expired", 0),
    ] {
        let region = PaymentRegion::new(2).await;
        let entry = region.hold(2, LONG_HOLD_MS).await;
        region.sql.batch_execute(MAKE_PASS).await.unwrap();
        let started = region.start_payment(entry).await;
        region.end_hold(entry).await;
        region.wait_for_state(entry, "expired").await;

        region.sql.batch_execute(&change).await.unwrap();
        region.provider_action(&started.intent, "succeed").await;
        region.wait_until_true("SELECT revived OR reason = 'late_payment' FROM reservation").await;

        assert_eq!(region.state(entry).await.0, state, "{change}");
        let pools =
            format!("SELECT count(*) FROM quota WHERE released = 2 AND held_in = 2 + {held_again}");
        assert_eq!(region.query_number(&pools).await, 2, "{change}");
    }
}
