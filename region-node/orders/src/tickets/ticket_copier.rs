//! Copies the tickets of another region about once a second, while this one is its backup region.
//! Reports which of them this region admitted while the other one was lost. Invoices follow
//! their tickets.
//!
//! This region asks, so the other one keeps no state and waits for nothing. A region that was away
//! continues where it stopped, and an empty one begins at the first ticket; either way in messages
//! of limited size. Several nodes may copy at once, see [`ticket_copies::store`].
//!
//! While both regions are idle, one conditional request replaces a round.

use futures::FutureExt as _;
use http::header::{ETAG, IF_NONE_MATCH};
use http::{HeaderValue, StatusCode};
use inventory::peers::backup_regions::BackupRegions;
use inventory::peers::peer_tls::PeerClient;
use region_api::limits::INVOICE_COPIES_PER_MESSAGE;
use region_api::wire::invoice_copies::InvoiceCopy;
use region_api::wire::{CopyPosition, TicketChangesAnswer, TicketChangesRequest};
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::background::{BackgroundTask, NextRound};
use store::db::{Db, idle_watch};
use tokio_util::sync::CancellationToken;

use super::sql::{invoice_copies, ticket_copies};
use super::{door_reports, inherited_tickets, order_links};
use crate::limits;

/// The state of copies after a message. The greatest of several counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CopyProgress {
    /// The copies have all changes from before the request.
    Complete,
    /// Further changes wait for the end of an old transaction.
    Blocked,
    /// Further changes can be copied at once.
    More,
}

impl CopyProgress {
    pub(super) fn after(answer: &TicketChangesAnswer) -> Self {
        match (answer.more, answer.is_blocked) {
            (true, _) => Self::More,
            (false, true) => Self::Blocked,
            (false, false) => Self::Complete,
        }
    }
}

/// A round that began while both regions were idle. See [`idle_watch::read_tag`].
struct IdleRound {
    own_tag: String,
    peer_tag: HeaderValue,
    position: CopyPosition,
}

/// The result of the latest round.
#[derive(Default)]
enum CopierState {
    /// There was none since this region became the backup region.
    #[default]
    Unassigned,
    Copying,
    Failing,
    /// The copies count as complete until one of the regions has committed anything, or fails.
    Idle(IdleRound),
}

/// Copies the tickets of `copied`.
pub struct TicketCopier {
    /// The region's database.
    pub db: Db,
    /// The region whose tickets are copied.
    pub copied: PeerClient,
    /// Which region answers for which.
    pub backups: Arc<BackupRegions>,
}

impl TicketCopier {
    /// Runs until shutdown.
    pub async fn run(self, shutdown: CancellationToken) {
        let task = BackgroundTask::periodic("ticket_copies", limits::TICKET_COPY_INTERVAL);
        task.run(&shutdown, (self, CopierState::default()), |(copier, state)| {
            Box::pin(copier.run_round(state).never_error())
        })
        .await;
    }

    async fn run_round(&self, state: &mut CopierState) -> NextRound {
        let (region, began) = (&self.copied.region, Instant::now());
        let pause = || NextRound::After(self.db.idle().align(limits::TICKET_COPY_INTERVAL));
        if !self.backups.must_copy(region) {
            *state = CopierState::Unassigned;
            self.backups.set_copy_age(region, None);
            return pause();
        }
        if let CopierState::Idle(round) = state
            && self.is_unchanged(round).await
        {
            self.backups.set_copy_age(region, Some(began.elapsed()));
            return pause();
        }

        let (began, mut idle_round) = (Instant::now(), None);
        let mut progress = self.copy_next_pages(&mut idle_round).await;
        if matches!(progress, Ok(CopyProgress::Complete)) {
            self.backups.set_copy_age(region, Some(began.elapsed()));
            progress = self.copy_invoices().await;
            if matches!(progress, Ok(CopyProgress::Complete)) {
                progress = order_links::complete_copies(&self.db, &self.copied).await;
            }
        } else if matches!(state, CopierState::Unassigned) {
            // A restart must not make old copies look new.
            let age = ticket_copies::time_since_change(&self.db, region).await;
            self.backups.set_copy_age(region, Some(age.unwrap_or(Duration::ZERO)));
        }

        *state = match (&progress, idle_round) {
            (Err(error), _) => {
                if !matches!(state, CopierState::Failing) {
                    tracing::warn!(%region, error = format!("{error:#}"), "tickets.not_copied");
                }
                CopierState::Failing
            }
            (Ok(CopyProgress::Complete), Some(round)) => CopierState::Idle(round),
            (Ok(_), _) => CopierState::Copying,
        };
        // No longer after a failure: until this region has reported its admissions, a region that
        // returns admits nobody.
        if matches!(progress, Ok(CopyProgress::More)) { NextRound::AT_ONCE } else { pause() }
    }

    /// Whether neither region has committed anything since a round.
    async fn is_unchanged(&self, IdleRound { own_tag, peer_tag, position }: &IdleRound) -> bool {
        let PeerClient { region, address, .. } = &self.copied;
        let Ok(url) = address.join("/v1/tickets/changes") else { return false };
        // `is_lost` comes before the tag, so that no admission is added after this empty report.
        if self.backups.is_lost(region)
            || idle_watch::read_tag(&self.db).await.as_ref() != Some(own_tag)
        {
            return false;
        }

        let copied = Some(position.clone());
        let message = TicketChangesRequest { copied, used: Vec::new(), more_used: false };
        let request = self.copied.http().post(url).json(&message);
        let request = request.header(IF_NONE_MATCH, peer_tag.clone());
        let sent = request.timeout(inventory::limits::PEER_CHECK_TIMEOUT).send().await;
        sent.is_ok_and(|answer| answer.status() == StatusCode::NOT_MODIFIED)
    }

    /// Copies the next changes of the region's own tickets, and of those that it has inherited.
    async fn copy_next_pages(
        &self,
        idle_round: &mut Option<IdleRound>,
    ) -> anyhow::Result<CopyProgress> {
        let mut progress = self.copy_page(idle_round).await?;
        for (sold_by, until) in self.backups.inherited_by(&self.copied.region) {
            if common::fail_points::is_switched_off("peers.inherited_tickets") {
                break;
            }
            let inherited = inherited_tickets::copy_page(&self.db, &self.copied, &sold_by, until);
            progress = progress.max(inherited.await?);
        }
        anyhow::ensure!(
            progress != CopyProgress::Blocked,
            "an old transaction is open in its database, or that is not registered"
        );
        Ok(progress)
    }

    /// Copies the next invoices and credit notes. Stores them only after the sales and refunds that
    /// they are about, so that a continuation finds their orders.
    async fn copy_invoices(&self) -> anyhow::Result<CopyProgress> {
        let PeerClient { region, address, .. } = &self.copied;
        let copied = invoice_copies::position(&self.db, region).await?;
        let request = self.copied.http().post(address.join("/v1/tickets/invoices")?);
        let sent = request.timeout(inventory::limits::FORWARD_TIMEOUT).json(&copied).send().await;
        let answer = sent.map_err(reqwest::Error::without_url)?;
        let page = async { answer.error_for_status()?.json().await };
        let page: Vec<InvoiceCopy> = page.await.map_err(reqwest::Error::without_url)?;
        if page.is_empty() {
            return Ok(CopyProgress::Complete);
        }

        let tickets = self.copy_page(&mut None).await?;
        if tickets != CopyProgress::Complete {
            return Ok(tickets);
        }
        invoice_copies::store_page(&self.db, region, &page).await?;
        let is_last = page.len() < INVOICE_COPIES_PER_MESSAGE;
        Ok(if is_last { CopyProgress::Complete } else { CopyProgress::More })
    }

    /// Copies the next changes of the region's own tickets. Sets `idle_round` if there are none.
    async fn copy_page(&self, idle_round: &mut Option<IdleRound>) -> anyhow::Result<CopyProgress> {
        let PeerClient { region, address, .. } = &self.copied;
        let own_tag = idle_watch::read_tag(&self.db).await;
        let copied = ticket_copies::position(&self.db, region).await?;
        let most = region_api::limits::TICKET_USES_PER_MESSAGE_MAX;
        // Read before the admissions, so that none is added after the last report.
        let still_admits = self.backups.is_lost(region);
        let used = ticket_copies::uses_to_report(&self.db, region, most).await?;
        door_reports::report_codes(&self.db, &self.copied, &used).await?;
        door_reports::report_undone(&self.db, &self.copied).await?;
        let more_used = still_admits || used.len() == most;
        let message = TicketChangesRequest { copied, used, more_used };
        let request = self
            .copied
            .http()
            .post(address.join("/v1/tickets/changes")?)
            .timeout(inventory::limits::FORWARD_TIMEOUT)
            .json(&message);
        let response = request.send().await.map_err(reqwest::Error::without_url)?;
        let tags = own_tag.zip(response.headers().get(ETAG).cloned());
        let answer = async { response.error_for_status()?.json().await };
        let mut answer: TicketChangesAnswer = answer.await.map_err(reqwest::Error::without_url)?;
        // The old database of a region that was written off may return. Payments for tickets that
        // were not copied before are refunded.
        let is_final = |at| self.backups.is_written_off(region, at);
        answer.tickets.retain(|ticket| ticket.region == *region && !is_final(ticket.issued_at));
        let TicketChangesRequest { copied, used, .. } = message;
        if copied.as_ref() == Some(&answer.position) && used.is_empty() && answer.tickets.is_empty()
        {
            let position = answer.position.clone();
            *idle_round = tags.map(|(own_tag, peer_tag)| IdleRound { own_tag, peer_tag, position });
            return Ok(CopyProgress::after(&answer));
        }
        ticket_copies::store(&self.db, region, copied.as_ref(), &used, &answer).await?;
        metrics::counter!("boxoffice_tickets_copied_total").increment(answer.tickets.len() as u64);
        Ok(if used.len() == most { CopyProgress::More } else { CopyProgress::after(&answer) })
    }
}
