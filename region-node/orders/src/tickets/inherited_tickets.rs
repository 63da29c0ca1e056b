//! Moves the tickets of written-off regions between the living ones.
//!
//! An heir has the only record of these tickets, so its backup region copies them too. An heir that
//! never copied a region asks all others once, because it refunds every payment without a ticket.
//! Another region can have copies if the write-off is older than the assignment of heirs, or if the
//! arbiters were restored.

use inventory::peers::backup_regions::BackupRegions;
use inventory::peers::peer_tls::PeerClient;
use region_api::wire::ticket_copies::InheritedTicketsRequest;
use region_api::wire::{CopyPosition, TicketChangesAnswer};
use region_api::{RegionName, Timestamp};
use std::collections::BTreeSet;
use std::sync::Arc;
use store::db::Db;
use store::db::background::{BackgroundTask, NextRound};
use tokio_util::sync::CancellationToken;

use super::sql::inherited_tickets;
use super::ticket_copier::CopyProgress;
use crate::limits;

/// Copies from an heir the next changes of the tickets that a region sold until its write-off.
pub(super) async fn copy_page(
    db: &Db,
    heir: &PeerClient,
    sold_by: &RegionName,
    written_off_at: Timestamp,
) -> anyhow::Result<CopyProgress> {
    let copied = inherited_tickets::position(db, sold_by).await?;
    let position = copied.as_ref().map(|copied| &copied.position);
    let answer = fetch_page(heir, sold_by, written_off_at, position.cloned()).await?;

    let was_complete = copied.as_ref().is_some_and(|copied| copied.is_complete);
    if !was_complete || position != Some(&answer.position) || !answer.tickets.is_empty() {
        inherited_tickets::store(db, sold_by, position, &answer).await?;
    }
    Ok(CopyProgress::after(&answer))
}

async fn fetch_page(
    peer: &PeerClient,
    sold_by: &RegionName,
    written_off_at: Timestamp,
    copied: Option<CopyPosition>,
) -> anyhow::Result<TicketChangesAnswer> {
    let message = InheritedTicketsRequest { sold_by: sold_by.clone(), copied };
    let request = peer.http().post(peer.address.join("/v1/tickets/inherited")?);
    let request = request.timeout(inventory::limits::FORWARD_TIMEOUT).json(&message);
    let answer = async { request.send().await?.error_for_status()?.json().await };
    let answer: TicketChangesAnswer = answer.await.map_err(reqwest::Error::without_url)?;

    // The other region may know of a later write-off. Skipped tickets would never be sent again.
    let are_inherited =
        answer.tickets.iter().all(|it| it.region == *sold_by && it.issued_at <= written_off_at);
    anyhow::ensure!(are_inherited, "it sent tickets that are not from the write-off of {sold_by}");
    Ok(answer)
}

/// Collects the tickets of regions whose heir this one is without having copied them.
pub struct CopyCollector {
    /// The region's database.
    pub db: Db,
    /// Which region answers for which.
    pub backups: Arc<BackupRegions>,
    pub region: RegionName,
    /// The other regions.
    pub peers: Vec<PeerClient>,
}

impl CopyCollector {
    /// Runs until shutdown.
    pub async fn run(self, shutdown: CancellationToken) {
        let task = BackgroundTask::periodic("inherited_tickets", limits::TICKET_COPY_INTERVAL);
        let state = (self, BTreeSet::new());
        task.run(&shutdown, state, |(collector, done)| Box::pin(collector.collect_all(done))).await;
    }

    /// A region that fails does not keep the others from being collected.
    async fn collect_all(
        &self,
        done: &mut BTreeSet<(RegionName, Timestamp)>,
    ) -> anyhow::Result<NextRound> {
        let mut result = Ok(NextRound::After(self.db.idle().align(limits::TICKET_COPY_INTERVAL)));
        for write_off in self.backups.inherited_by(&self.region) {
            // The list of the living regions arrives after the write-offs.
            if done.contains(&write_off) || !self.backups.is_living(&self.region) {
                continue;
            }
            let (region, written_off_at) = &write_off;
            match self.collect(region, *written_off_at).await {
                Ok(()) => drop(done.insert(write_off)),
                Err(error) => result = Err(error.context(format!("collecting those of {region}"))),
            }
        }
        result
    }

    async fn collect(&self, sold_by: &RegionName, written_off_at: Timestamp) -> anyhow::Result<()> {
        if inherited_tickets::has_copied(&self.db, sold_by, written_off_at).await? {
            return Ok(());
        }
        for peer in &self.peers {
            let (mut copied, mut more) = (None, self.backups.is_living(&peer.region));
            while more {
                let page = fetch_page(peer, sold_by, written_off_at, copied).await?;
                anyhow::ensure!(!page.is_blocked, "an old transaction is open in {}", peer.region);
                inherited_tickets::merge(&self.db, &page.tickets, None).await?;
                (copied, more) = (Some(page.position), page.more);
            }
        }
        Ok(inherited_tickets::mark_collected(&self.db, sold_by).await?)
    }
}
