//! The stages of a concert after its sale: settling, settled and archived.
//!
//! The route checks a request against [`ReplicatedState::settlement_status`] and proposes only what
//! is allowed. Nothing but a reopening can come in between. `Settling` then closes the sale again,
//! and `Settled` has no effect. So `ops verify` can replay an entry without the other rules.
//!
//! Pools stay until the archiving: a lost dispute still changes counters after the settlement, and
//! the audit before the archiving compares them with the pools.

use arbiter_api::{
    ConcertOrder,
    channels::{ChannelBooks, ChannelCall},
    concerts::ArchivedTickets,
};
use quota_protocol::{ConcertId, Issuer, QuotaCommand};
use region_api::wire::AccessCode;
use region_api::{
    ConcertName, Timestamp,
    wire::settlement::{SettlementRequest, SettlementStage, SettlementStatus},
};

use super::{ChangeSet, CommandEffect, OperatorCommandRefused, ReplicatedState};
use crate::log_entry::OperatorCommand;

impl ReplicatedState {
    /// A concert's stage, and the regions that its settlement waits for.
    pub fn settlement_status(
        &self,
        concert: &ConcertName,
        now: Timestamp,
    ) -> Option<SettlementStatus> {
        let id = ConcertId::new(concert.as_str()).ok()?;
        let order = self.concerts.get(&id)?;
        let stage = order.stage(now);
        let missing = match stage {
            SettlementStage::Settling => self.final_figures_missing(&id),
            _ => Vec::new(),
        };
        Some(SettlementStatus {
            concert: concert.clone(),
            stage,
            starts_at: order.definition.starts_at,
            ends_at: order.definition.end_of_all_days(),
            cancelled: order.cancelled_at.is_some(),
            waits_for: missing.iter().map(|of| format!("the final figures of {of}")).collect(),
            archive_sha256: order.archive_sha256.clone(),
        })
    }

    /// Refuses a command that would change a concert whose settlement has begun.
    pub(super) fn check_not_final(
        &self,
        command: &OperatorCommand,
    ) -> Result<(), OperatorCommandRefused> {
        let concert = match command {
            OperatorCommand::PutConcert { concert, .. }
            | OperatorCommand::ChangeConcert { concert, .. }
            | OperatorCommand::CorrectCurrencies { concert, .. }
            | OperatorCommand::SetNotice { concert, .. }
            | OperatorCommand::MoveSeats { concert, .. }
            | OperatorCommand::Rebalance { concert } => concert,
            OperatorCommand::Move { pool, .. }
            | OperatorCommand::SetChannel(ChannelCall { pool, .. })
            | OperatorCommand::Quota(QuotaCommand::SetTotal { pool, .. }) => &pool.concert,
            _ => return Ok(()),
        };
        let message = match self.concert(concert).and_then(ConcertOrder::final_stage) {
            None => return Ok(()),
            Some(_) if self.concert(concert).is_some_and(ConcertOrder::is_deleted) => {
                format!("{concert} was deleted, and its name is never used again")
            }
            Some(SettlementStage::Archived) => {
                format!("{concert} is archived, and its name is never used again")
            }
            Some(_) => format!("{concert} cannot be changed, because its settlement has begun"),
        };
        Err(OperatorCommandRefused::Conflict(message))
    }

    pub(super) fn advance_settlement(
        &mut self,
        request: &SettlementRequest,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> CommandEffect {
        let mut count = 0;
        for name in &request.concerts {
            let Ok(concert) = ConcertId::new(name.as_str()) else { continue };
            let order = self.concerts.get_mut(&concert);
            let Some(order) = order.filter(|order| order.stage(now) < request.stage) else {
                continue;
            };
            if request.stage > SettlementStage::Settling && order.settling_since.is_none() {
                continue;
            }
            order.closed_at.get_or_insert(now);
            order.settling_since.get_or_insert(now);
            if request.stage >= SettlementStage::Settled {
                order.settled_at.get_or_insert(now);
            }
            if request.stage == SettlementStage::Archived {
                order.archived_tickets = Some(count_tickets(&self.issuer, &self.channels, order));
                self.channels.remove_concert(&concert, &order.definition);
                archive(order, request.archives.get(name), now);
                self.remove_pools(&concert, changes);
            }
            self.note_concert_change(&concert, changes);
            count += 1;
        }
        if request.stage == SettlementStage::Archived {
            self.seat_maps.remove_unused(now, self.concerts.values().map(|it| &it.definition));
        }
        match count {
            0 => CommandEffect::Unchanged("nothing to change".to_owned()),
            _ => CommandEffect::Changed(format!("{count} concerts changed")),
        }
    }
}

fn count_tickets(
    issuer: &Issuer,
    channels: &ChannelBooks,
    order: &ConcertOrder,
) -> ArchivedTickets {
    let mut tickets = ArchivedTickets::default();
    for (id, defined) in
        order.totals().filter(|(id, _)| !AccessCode::is_limit_name(id.tier.as_str()))
    {
        // A concert that never went on sale has no pools.
        let pool = issuer.pools().get(&id);
        tickets.total += pool.map_or(defined, |pool| pool.total).get();
        if channels.tiers.contains_key(&id) {
            *tickets.in_channels.get_or_insert(0) += channels.kept(&id).get();
        }
        for slice in pool.iter().flat_map(|pool| pool.slices.values()) {
            tickets.sold += slice.floor.sold_net().get();
            tickets.refunded += slice.floor.refunded.get();
        }
    }
    tickets
}

/// Leaves the name, the title, the times, the sums of tickets and the archive's digest.
fn archive(order: &mut ConcertOrder, sha256: Option<&String>, now: Timestamp) {
    order.archived_at = Some(now);
    order.archive_sha256 = sha256.cloned();
    order.notice = None;
    order.messages = Vec::new();
    order.skipped_regions.clear();
    let definition = &mut order.definition;
    *definition = definition.without_products();
    (definition.venue, definition.weights) = Default::default();
    definition.seat_map = None;
}
