//! Works through cancelled concerts: ends their holds and stores the refunds of their orders, which
//! [`super::sender`] then sends at the provider's pace.
//!
//! Every node runs this task. The progress is in the database, so another node can continue.

use super::sql::cancellation;
use crate::payments::service::PaymentService;
use store::db::DbError;
use tokio_util::sync::CancellationToken;

/// Processes cancellations until `shutdown`.
pub(crate) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    loop {
        let more = void_next_batch(payments).await.unwrap_or_else(|error| {
            tracing::warn!(%error, "cancellation.postponed");
            false
        });
        if shutdown.is_cancelled()
            || !more && !payments.0.rest(shutdown, None, payments.0.config.idle_poll()).await
        {
            return;
        }
    }
}

/// Returns whether a concert had work.
async fn void_next_batch(payments: &PaymentService) -> Result<bool, DbError> {
    let inner = &*payments.0;
    let Some(concert_id) = cancellation::claim(&inner.db, inner.config.retry).await? else {
        return Ok(false);
    };
    let batch = cancellation::void_batch(&inner.db, concert_id, &*inner.context).await?;
    fail::fail_point!("cancellation.after_commit");
    inner.context.note_commit_seq(concert_id, batch.commit_seq);
    inner.owed.notify_one();
    tracing::info!(
        concert.id = concert_id,
        orders = batch.orders,
        holds = batch.holds,
        done = batch.is_done,
        "cancellation.batch_committed"
    );
    Ok(true)
}
