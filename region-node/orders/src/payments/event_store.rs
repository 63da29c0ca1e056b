//! Stores webhooks. Those that arrive together share a transaction, which also makes their ordinary
//! sales. So the row of such an event is written once, and its buyer waits for no other task.
//!
//! Invariant: no webhook fails because its sale does. It is then stored without it.
//!
//! Only a node with the role `recycler` sells here. Events that are left follow in rounds with
//! pauses of 50 to 150 ms, each one transaction for all concerts.

use super::batch_sale;
use super::context::PaymentContext;
use super::sales_speed::SalesSpeed;
use super::sql::settle::PaymentReport;
use super::sql::{self, sell};
use crate::provider::provider_event::{ProviderEvent, ProviderEventKind};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;
use store::db::batcher::DbBatcher;
use store::db::{Db, DbError};

/// Webhooks stored in one transaction.
const STORE_MAX: usize = 256;

/// State of the task that stores webhooks.
#[derive(Clone)]
pub(super) struct EventStore {
    pub(super) db: Db,
    pub(super) context: Arc<dyn PaymentContext>,
    /// Whether this node applies events.
    pub(super) sells: Arc<AtomicBool>,
    pub(super) sales_speed: Arc<SalesSpeed>,
}

impl EventStore {
    /// Starts the task. Its result is whether the event was a sale.
    pub(super) fn start(self) -> DbBatcher<ProviderEvent, bool> {
        DbBatcher::spawn_for_crowd(STORE_MAX, move |events| self.clone().store_all(events))
    }

    async fn store_all(self, mut events: Vec<ProviderEvent>) -> Result<Vec<bool>, DbError> {
        let ids: Vec<String> = events.iter().map(|event| event.event_id.clone()).collect();
        events.sort_by_key(|event| event.kind != ProviderEventKind::Succeeded);
        let (sold, new) = match self.sell_and_store(&events).await {
            Some(done) => done,
            None => (BTreeSet::new(), sql::store_events(&self.db, &events).await?),
        };

        metrics::counter!("boxoffice_webhooks_total", "repeat" => "no").increment(new);
        metrics::counter!("boxoffice_webhooks_total", "repeat" => "yes")
            .increment(events.len() as u64 - new);
        let sold: BTreeSet<&String> = sold.iter().map(|&index| &events[index].event_id).collect();
        Ok(ids.iter().map(|id| sold.contains(id)).collect())
    }

    /// `events` begins with the received payments. Returns the indexes of the sales and the number
    /// of new events, or `None` if the events still have to be stored.
    async fn sell_and_store(&self, events: &[ProviderEvent]) -> Option<(BTreeSet<usize>, u64)> {
        let paid = events.iter().take_while(|event| event.kind == ProviderEventKind::Succeeded);
        let reports: Vec<_> = paid.map(to_report).collect();
        if reports.is_empty()
            || !self.sells.load(Ordering::Relaxed)
            || !self.context.is_registered()
        {
            return None;
        }

        let begun = Instant::now();
        // The task that applies the events meets the same error, and reports it.
        let done = sell::sell_and_store(&self.db, &reports, events, &*self.context).await.ok()?;
        self.sales_speed.note_round(reports.len(), begun.elapsed());
        if done.sold.is_empty() {
            return None;
        }
        batch_sale::note_sales(done.sold.len());
        Some((done.sold, done.new_events))
    }
}

pub(super) fn to_report(event: &ProviderEvent) -> PaymentReport<'_> {
    PaymentReport {
        intent: &event.intent,
        amount: event.amount,
        currency: &event.currency,
        undone: false,
        metadata: event.metadata.as_ref(),
        event_id: Some(&event.event_id),
    }
}
