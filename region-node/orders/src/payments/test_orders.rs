//! Takes back the orders that were paid with Stripe's test key, once this node has the live one.
//! Anybody can pay with a test card, so their tickets must not admit. They are for sale again.

use super::service::PaymentService;
use super::sql::settle::PaymentReport;
use crate::limits::TEST_ORDERS_CHECK_INTERVAL;
use store::db::DbError;
use store::db::background::BackgroundTask;
use store::db::statements::statements;
use time::OffsetDateTime;
use tokio_util::sync::CancellationToken;

statements! {
    TEST_PAYMENTS finds ["payment_test()"] returns TestPayment {
        intent: String, amount: i64, currency: String,
    } = "
SELECT intent, amount, currency FROM payment WHERE provider = 'stripe_test' AND status = 'succeeded'
ORDER BY created_at";

    /// For the copies of a written-off region. No money has to go back.
    END_TEST_COPIES finds ["ticket_copy_test(region, issued_at)"] = "
UPDATE ticket_copy SET status = 'void', refunded = true, refund_checked = true
WHERE region = $1 AND issued_at <= $2 AND is_test AND NOT refunded";
}

/// Runs until `shutdown`, because the key can change at any time.
pub(super) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    let task = BackgroundTask::periodic("test_orders", TEST_ORDERS_CHECK_INTERVAL);
    task.run(shutdown, payments, |payments| Box::pin(take_back_all(payments))).await;
}

async fn take_back_all(payments: &PaymentService) -> Result<(), DbError> {
    if !payments.0.provider.is_live() {
        return Ok(());
    }

    for row in payments.0.db.query(TEST_PAYMENTS.sql, &[]).await? {
        let TestPayment { intent, amount, currency } = &TestPayment::read(&row);
        let (amount, undone) = (*amount, true);
        let reversal =
            PaymentReport { intent, amount, currency, undone, metadata: None, event_id: None };
        // A halted concert must not keep the orders of others valid.
        if let Err(error) = payments.settle(reversal).await {
            tracing::warn!(payment.intent = intent, %error, "payments.test_order_not_taken_back");
        }
    }

    let db = &payments.0.db;
    for row in db.query("SELECT region, written_off_at FROM copied_write_off", &[]).await? {
        let (region, until): (String, OffsetDateTime) = (row.get(0), row.get(1));
        db.execute(END_TEST_COPIES.sql, &[&region, &until]).await?;
    }
    Ok(())
}
