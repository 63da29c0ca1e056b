//! Background work on saved cards: charges first, then pages to read, then customers to delete.
//!
//! Each job is claimed in the database, and runs as a task of its own, so that a slow bank delays
//! no other winner. An interrupted job is claimed again.

use super::charge::ChargeError;
use super::saving::CardError;
use super::sql::charges::{self, DueCharge};
use super::sql::saved_cards::{self, CardKey, DueCardPage, DueCardWork};
use crate::limits::{CARD_JOBS_MAX, CARD_JOBS_PAUSE, CARD_JOBS_SECONDS};
use crate::payments::service::PaymentService;
use crate::provider::turns::PlannedCalls;
use std::time::Instant;
use store::db::DbError;
use store::db::background::NextRound;
use store::db::due_work::WorkKind;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

enum CardJob {
    Charge(Box<DueCharge>),
    ReadPage(DueCardPage),
    DeleteCustomer(CardKey, String),
}

/// Runs the jobs until `shutdown`.
pub(crate) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    if payments.0.provider.is_absent() {
        return;
    }
    let state = (payments, JoinSet::new(), Instant::now());
    let task = payments.task("cards", WorkKind::Cards);
    task.run(shutdown, state, |(payments, running, keep_at)| {
        Box::pin(start_jobs(payments, running, keep_at))
    })
    .await;
}

async fn start_jobs(
    payments: &PaymentService,
    running: &mut JoinSet<()>,
    keep_at: &mut Instant,
) -> Result<NextRound, DbError> {
    while running.try_join_next().is_some() {}
    for job in claim_jobs(payments, running.len(), keep_at).await? {
        let payments = payments.clone();
        running.spawn(async move {
            if let Err(error) = do_job(&payments, job).await {
                tracing::warn!(%error, "cards.job_postponed");
            }
        });
    }
    let pause = CARD_JOBS_PAUSE.min(payments.0.config.poll);
    Ok(if running.is_empty() { NextRound::WHEN_DUE } else { NextRound::After(pause) })
}

/// Claims as many jobs as can soon have their turn beside the `running` ones. From `keep_at` on,
/// also keeps the holds of late charges.
async fn claim_jobs(
    payments: &PaymentService,
    running: usize,
    keep_at: &mut Instant,
) -> Result<Vec<CardJob>, DbError> {
    let (db, config) = (&payments.0.db, &payments.0.config);
    // An unregistered database may be an older copy.
    if !payments.0.context.is_registered() {
        return Ok(Vec::new());
    }
    let due = saved_cards::find_work(db).await?;
    if due.charges && *keep_at <= Instant::now() {
        *keep_at = Instant::now() + config.retry;
        charges::keep_holds(db).await?;
    }

    let most = jobs_to_claim(due, running);
    let room = |jobs: &[CardJob], is_due: bool| {
        Some((most - jobs.len()) as i64).filter(|room| is_due && *room > 0)
    };

    let mut jobs = Vec::new();
    if let Some(room) = room(&jobs, due.charges) {
        let lease = config.card_lease();
        let claimed = charges::claim(db, &config.region, room, lease, config.poll).await?;
        jobs.extend(claimed.into_iter().map(Box::new).map(CardJob::Charge));
    }
    if let Some(room) = room(&jobs, due.pages) {
        let claimed = saved_cards::claim_pages(db, room, config.card_page_pause()).await?;
        jobs.extend(claimed.into_iter().map(CardJob::ReadPage));
    }
    if let Some(room) = room(&jobs, due.customers) {
        let claimed = saved_cards::claim_customers(db, room, config.keep).await?;
        jobs.extend(claimed.into_iter().map(|(key, id)| CardJob::DeleteCustomer(key, id)));
    }
    Ok(jobs)
}

/// Running jobs that only wait for a bank need no turn. So while turns are free, a node may have
/// more jobs than the calls of [`CARD_JOBS_SECONDS`].
fn jobs_to_claim(due: DueCardWork, running: usize) -> usize {
    let free = CARD_JOBS_MAX.saturating_sub(running);
    let Some(calls_per_s) = due.calls_per_s else { return free };
    let share = ((calls_per_s * CARD_JOBS_SECONDS) as usize).max(1).saturating_sub(running);
    let free_turns = (calls_per_s * (CARD_JOBS_SECONDS - due.turn_wait_s)) as usize;
    share.max(free_turns).min(free)
}

async fn do_job(payments: &PaymentService, job: CardJob) -> Result<(), ChargeError> {
    let inner = &*payments.0;
    match job {
        CardJob::Charge(due) => payments.charge(&due).await?,
        CardJob::ReadPage(DueCardPage { open, is_closed: true, .. }) => {
            saved_cards::end_page(&inner.db, &open, None).await?;
        }
        CardJob::ReadPage(DueCardPage { open, is_completed, .. }) => {
            match payments.check_card_page(&open).await {
                Err(CardError::Busy) if is_completed => {
                    saved_cards::check_now(&inner.db, &open.page.id).await?;
                }
                checked => drop(checked?),
            }
        }
        CardJob::DeleteCustomer(key, customer) => {
            payments.take_turn(PlannedCalls::ONE).await?;
            inner.provider.delete_customer(&customer).await?;
            saved_cards::forget_customer(&inner.db, &key).await?;
        }
    }
    Ok(())
}
