//! Works through cancelled concerts: ends their holds and stores the refunds of their orders, which
//! [`super::sender`] then sends at the provider's pace.
//!
//! Every node runs this task. The progress is in the database, so another node can continue.

use super::sql::cancellation;
use crate::payments::service::PaymentService;
use store::db::DbError;
use store::db::background::NextRound;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Processes cancellations until `shutdown`.
pub(crate) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    let task = payments.task("cancellations", WorkKind::Cancellations);
    task.run(shutdown, payments, |payments| Box::pin(void_next_batch(payments))).await;
}

async fn void_next_batch(payments: &PaymentService) -> Result<NextRound, DbError> {
    let inner = &*payments.0;
    let Some(concert_id) = cancellation::claim(&inner.db, inner.config.retry).await? else {
        return Ok(NextRound::WHEN_DUE);
    };
    let batch = cancellation::void_batch(&inner.db, concert_id, &*inner.context).await?;
    fail::fail_point!("cancellation.after_commit");
    inner.context.note_commit_seq(concert_id, batch.commit_seq);
    inner.db.wake(WorkKind::Refunds);
    tracing::info!(
        concert.id = concert_id,
        orders = batch.orders,
        holds = batch.holds,
        done = batch.is_done,
        "cancellation.batch_committed"
    );
    Ok(NextRound::AT_ONCE)
}
