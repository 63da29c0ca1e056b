//! Looks up who paid a concert's orders, for a review. Lists the provider's payments, because that
//! takes one call for a hundred of them. One node at a time works on a page.

use super::follow_ups::FollowUpPace;
use super::refunds::written_off::{PAGE_LEASE, SearchError};
use super::service::PaymentService;
use crate::review::payers;
use store::db::background::NextRound;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Works on the searches, whenever there are any, until `shutdown`.
pub(super) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    let task = payments.task("payer_search", WorkKind::PayerSearch);
    let state = (payments, FollowUpPace::new(1));
    task.run(shutdown, state, |(payments, pace)| Box::pin(search_page(payments, pace))).await;
}

async fn search_page(
    payments: &PaymentService,
    pace: &mut FollowUpPace,
) -> Result<NextRound, SearchError> {
    let (db, config) = (&payments.0.db, &payments.0.config);
    let Some(keys) = &config.keys else { return Ok(NextRound::WHEN_DUE) };
    let Some(page) = payers::claim(db, PAGE_LEASE).await? else { return Ok(NextRound::WHEN_DUE) };
    let Some(opened_s) = page.opened_s.clone() else {
        page.complete(db, 0, None).await?;
        return Ok(NextRound::AT_ONCE);
    };

    pace.count(db, 1).await;
    let found = match payments.0.provider.list_payers(opened_s, page.position.as_deref()).await {
        Ok(found) => found,
        Err(error) => {
            page.fail(db, &error.to_string(), config.retry).await?;
            return Err(error.into());
        }
    };
    let ring = keys.load_full();
    payers::store(db, &ring, &found.paid).await?;
    page.complete(db, found.listed, found.last.as_deref()).await?;
    Ok(NextRound::After(pace.pause()))
}
