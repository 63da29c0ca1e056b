//! Operators' commands, applied to the replicated state. Each takes effect as a whole or not at
//! all.

use arbiter_api::{
    ConcertOrder, SetTotalRequest, TicketPlace,
    channels::ChannelRefused,
    concerts::define_total,
    drafts::check_replacement,
    seat_maps::SeatCommandRefused,
    totals::{TotalChange, TotalRefused, change_total},
};
use quota_protocol::{
    CommandOutcome, ConcertId, PoolId, QuotaCommand, RegionId, Tickets,
    command::{CommandIgnored, CommandRefused, CountedSales},
    limits::REPORTED_TICKETS_MAX,
};
use region_api::{
    Code, ConcertName, InvalidField, Timestamp,
    body::Checked as _,
    keys::{FIRST_KEY, KeyId},
    wire::ConcertDefinition,
};
use thiserror::Error;

use super::{ChangeSet, CommandResult, ReplicatedState};
use crate::{
    limits::TOTAL_MAX_TICKETS,
    log_entry::{MemberAddress, OperatorCommand},
};

/// The effect of an operator's command.
#[derive(Clone, Debug, PartialEq)]
pub enum CommandEffect {
    Quota(CommandOutcome),
    /// Something changed, as explained.
    Changed(String),
    /// There was nothing to change, as explained.
    Unchanged(String),
    /// Nothing was done.
    Refused(OperatorCommandRefused),
}

/// Why an operator's command was refused.
#[derive(Clone, Debug, Error, PartialEq)]
pub enum OperatorCommandRefused {
    /// A field of the request is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidField),
    /// The concert does not exist.
    #[error("there is no concert {0}")]
    NoSuchConcert(ConcertId),
    /// The team has nobody of this name.
    #[error("the team has no member {0}")]
    NoSuchMember(String),
    /// The issuer refuses a change of a pool.
    #[error("{pool}: {reason}")]
    Pool {
        pool: PoolId,
        /// The issuer's reason.
        reason: Box<CommandRefused>,
    },
    /// A channel's counters cannot change.
    #[error(transparent)]
    Channel(#[from] ChannelRefused),
    /// A gate or a tier with channels cannot have this total.
    #[error(transparent)]
    Total(#[from] TotalRefused),
    /// A map cannot be stored, or seats cannot move.
    #[error(transparent)]
    Seats(#[from] SeatCommandRefused),
    /// A tier cannot be cancelled.
    #[error(transparent)]
    Tier(#[from] region_api::wire::CancelTierRefused),
    /// The present state does not allow it, as explained.
    #[error("{0}")]
    Conflict(String),
    /// The total exceeds [`TOTAL_MAX_TICKETS`].
    #[error("to: at most {TOTAL_MAX_TICKETS} tickets in a tier")]
    TotalTooLarge,
    /// The counted sales are higher than any sale.
    #[error("sales: at most {REPORTED_TICKETS_MAX} tickets each")]
    SalesTooLarge,
    /// Tickets were to move from a place to itself.
    #[error("from and to are the same")]
    SamePlace,
}

pub(super) type EffectResult = Result<CommandEffect, OperatorCommandRefused>;

impl OperatorCommandRefused {
    pub fn code(&self) -> Code {
        match self {
            Self::Invalid(_) | Self::TotalTooLarge | Self::SalesTooLarge | Self::SamePlace => {
                Code::InvalidRequest
            }
            Self::Channel(ChannelRefused::ReturnedTooMany(_))
            | Self::Seats(SeatCommandRefused::Invalid(_))
            | Self::Total(TotalRefused::EmptyGate) => Code::InvalidRequest,
            Self::NoSuchConcert(_) | Self::Channel(ChannelRefused::NoSuchTier(_)) => Code::NotFound,
            Self::NoSuchMember(_) => Code::NotFound,
            Self::Pool { reason, .. } => code_of(reason),
            Self::Tier(refused) => refused.code(),
            Self::Conflict(_) | Self::Channel(_) | Self::Total(_) | Self::Seats(_) => {
                Code::Conflict
            }
        }
    }
}

fn code_of(refused: &CommandRefused) -> Code {
    match refused {
        CommandRefused::NoSuchPool(_) | CommandRefused::NoSuchRegion(_) => Code::NotFound,
        _ => Code::Conflict,
    }
}

impl CommandEffect {
    pub(super) fn changed(message: impl Into<String>) -> Self {
        Self::Changed(message.into())
    }

    pub(super) fn unchanged(message: impl Into<String>) -> Self {
        Self::Unchanged(message.into())
    }

    /// The result for the operator.
    pub fn result(&self) -> CommandResult {
        let done = |changed, message| CommandResult { changed, refused: None, message };
        let refused =
            |code, message| CommandResult { changed: false, refused: Some(code), message };
        let outcome = match self {
            Self::Changed(message) => return done(true, message.clone()),
            Self::Unchanged(message) => return done(false, message.clone()),
            Self::Refused(reason) => return refused(reason.code(), reason.to_string()),
            Self::Quota(outcome) => outcome,
        };
        match outcome {
            CommandOutcome::Refused(reason) => refused(code_of(reason), reason.to_string()),
            CommandOutcome::Unchanged | CommandOutcome::Ignored(CommandIgnored::Reached) => {
                done(false, "nothing to change".to_owned())
            }
            CommandOutcome::Ignored(reason) => refused(Code::Conflict, reason.to_string()),
            CommandOutcome::Done => done(true, "done".to_owned()),
            CommandOutcome::Granted(tickets) => done(true, format!("{tickets} tickets granted")),
            CommandOutcome::Returned(tickets) => done(true, format!("{tickets} tickets returned")),
            CommandOutcome::FloorsRaised(floors) => {
                done(*floors > 0, format!("{floors} floors raised"))
            }
            CommandOutcome::Registered(registered) => {
                done(true, format!("registered under epoch {}", registered.epoch))
            }
            CommandOutcome::WrittenOff(tickets) => {
                done(true, format!("written off; {tickets} tickets returned to the pools"))
            }
        }
    }
}

fn in_bounds(sales: &CountedSales) -> bool {
    sales.sold.get() <= REPORTED_TICKETS_MAX && sales.refunded.get() <= REPORTED_TICKETS_MAX
}

/// Whether a new definition moves the end of the sale to a later time, or removes it.
fn ends_later(new: &ConcertDefinition, old: &ConcertDefinition) -> bool {
    let Some(old_end) = old.sale_ends_at() else { return false };
    new.sale_ends_at().is_none_or(|new_end| new_end > old_end)
}

impl ReplicatedState {
    pub(super) fn execute(
        &mut self,
        now: Timestamp,
        command: &OperatorCommand,
        changes: &mut ChangeSet,
    ) -> CommandEffect {
        if let Err(refused) = self.check_not_final(command) {
            return CommandEffect::Refused(refused);
        }
        let result = match command {
            OperatorCommand::Quota(QuotaCommand::SetTotal { pool, from, to }) => {
                self.set_total(pool, *from, *to, changes)
            }
            OperatorCommand::Quota(QuotaCommand::WriteOff { sales, .. })
                if !sales.iter().all(in_bounds) =>
            {
                Err(OperatorCommandRefused::SalesTooLarge)
            }
            OperatorCommand::Quota(command @ QuotaCommand::WriteOff { region, .. }) => {
                Ok(self.write_off(*region, command, now, changes))
            }
            OperatorCommand::Quota(command @ QuotaCommand::Continue { registration, .. }) => {
                Ok(self.continue_region(registration.region, command, now, changes))
            }
            OperatorCommand::Quota(command) => {
                Ok(CommandEffect::Quota(self.apply_quota_command(command, changes)))
            }
            OperatorCommand::ImportConcerts { definitions, replaces } => {
                self.import_concerts(definitions, replaces, now, changes)
            }
            OperatorCommand::PutConcert { concert, definition } => {
                self.put_concert(concert, definition, None, now, changes)
            }
            OperatorCommand::ChangeConcert { concert, replaces, definition } => self
                .check_unchanged(concert, replaces)
                .and_then(|()| self.put_concert(concert, definition, None, now, changes)),
            OperatorCommand::CorrectCurrencies { concert, replaces, definition } => {
                self.correct_currencies(concert, replaces, definition, now, changes)
            }
            OperatorCommand::CloseConcert { concert } => self.close_concert(concert, now, changes),
            OperatorCommand::ReopenConcert { concert, sale_closes_at } => {
                self.reopen_concert(concert, *sale_closes_at, now, changes)
            }
            OperatorCommand::CancelConcert { concert } => {
                self.cancel_concert(concert, now, changes)
            }
            OperatorCommand::CancelTier { concert, tier } => {
                self.cancel_tier(concert, tier, now, changes)
            }
            OperatorCommand::SendMessage { concert, mail } => {
                self.send_message(concert, mail, now, changes)
            }
            OperatorCommand::SetNotice { concert, notice } => {
                self.set_notice(concert, notice.as_deref(), changes)
            }
            OperatorCommand::SkipRegion { draw, region } => {
                self.skip_region(draw, *region, now, changes)
            }
            OperatorCommand::PauseConcert { concert, paused } => {
                self.pause_concert(concert, *paused, now, changes)
            }
            OperatorCommand::AdvanceSettlement(request) => {
                Ok(self.advance_settlement(request, now, changes))
            }
            OperatorCommand::FreezeConcert { concert, frozen } => {
                self.freeze(concert, *frozen, changes)
            }
            OperatorCommand::Move { pool, from, to, tickets } => {
                self.move_tickets(pool, *from, *to, *tickets, changes)
            }
            OperatorCommand::Rebalance { concert } => self.rebalance(concert),
            OperatorCommand::SetChannel(call) => self.set_channel(call, changes),
            OperatorCommand::ConfirmChannel { channel } => Ok(self.confirm_channel(channel)),
            OperatorCommand::PutSeatMap { map } => self.put_seat_map(map, now),
            OperatorCommand::NameSeatMap { map, name } => self.name_seat_map(map, name),
            OperatorCommand::MoveSeats { concert, moved } => {
                self.move_seats(concert, moved, changes)
            }
            OperatorCommand::Team(command) => self.change_team(command, now),
            OperatorCommand::ChangeShop(change) => self.change_shop(change),
            OperatorCommand::SetStandby { region, standby } => self.set_standby(*region, *standby),
            OperatorCommand::PutMember { id, address } => self.put_member(*id, address),
            OperatorCommand::RevokeKey { key, name } => Ok(self.revoke_key(*key, name, now)),
            OperatorCommand::SetHashKey { key } => Ok(self.set_hash_key(*key)),
            OperatorCommand::Transfer { .. } => {
                Ok(CommandEffect::changed("leadership is to be handed over"))
            }
            OperatorCommand::ForgetMember { id } => Ok(self.forget_member(*id)),
        };
        result.unwrap_or_else(CommandEffect::Refused)
    }

    /// The leader does the rest once this is committed.
    fn rebalance(&self, concert: &ConcertId) -> EffectResult {
        let order = self.concert(concert).ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        if order.definition.draft {
            let message = format!("{concert} is a draft, and has no tickets until it is published");
            return Err(OperatorCommandRefused::Conflict(message));
        }
        Ok(CommandEffect::changed("rebalancing at once, without tolerance and cooldown"))
    }

    fn write_off(
        &mut self,
        region: RegionId,
        command: &QuotaCommand,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> CommandEffect {
        self.create_needed_pools(now);
        let outcome = self.apply_quota_command(command, changes);
        if matches!(outcome, CommandOutcome::WrittenOff(_)) {
            self.written_off_at.insert(region, now);
            changes.all_regions = true;
        }
        CommandEffect::Quota(outcome)
    }

    fn check_unchanged(
        &self,
        concert: &ConcertId,
        read: &ConcertDefinition,
    ) -> Result<(), OperatorCommandRefused> {
        let known = self.concerts.get(concert);
        if known.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?.definition == *read {
            return Ok(());
        }
        Err(OperatorCommandRefused::Conflict(format!(
            "somebody else has changed {concert} meanwhile, so nothing was saved; look at it and \
             repeat your change"
        )))
    }

    fn correct_currencies(
        &mut self,
        concert: &ConcertId,
        replaces: &ConcertDefinition,
        definition: &ConcertDefinition,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        self.check_unchanged(concert, replaces)?;
        let corrected = replaces.with_corrected_currencies(definition);
        self.put_concert(concert, definition, corrected.as_ref(), now, changes)
    }

    /// `corrected` stands for the present definition when the change is checked.
    fn put_concert(
        &mut self,
        concert: &ConcertId,
        definition: &ConcertDefinition,
        corrected: Option<&ConcertDefinition>,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let name = ConcertName::new(concert.as_str())
            .map_err(|error| InvalidField::new("concert", error.to_string()))?;
        definition.check_name(&name)?;
        definition.check()?;
        let definition = ConcertDefinition { concert: Some(name), ..definition.clone() };
        let before = self.concerts.get(concert);
        let definition = definition.with_cancellations_of(before.map(|order| &order.definition));
        if let Some(before) = before {
            let present = corrected.unwrap_or(&before.definition);
            check_replacement(&self.issuer, &self.channels, *concert, present, &definition)?;
            if before.definition == definition {
                return Ok(CommandEffect::unchanged("nothing to change"));
            }
        }
        let message = if before.is_none() { "created" } else { "changed" };
        for command in self.commands_for_totals(concert, &definition, now)? {
            self.issuer.apply(&command);
        }
        self.seat_maps.note_use(before.map(|order| &order.definition), &definition);
        match self.concerts.get_mut(concert) {
            Some(order) => {
                // A later closing time does not reopen a sale that has ended.
                if order.has_ended(now) {
                    order.closed_at = order.closed_at.or(order.definition.sale_ends_at());
                } else if ends_later(&definition, &order.definition) {
                    // A region without contact closes the sale at the former time.
                    order.reopened_at = Some(now);
                }
                self.draws.remove(order);
                order.definition = definition;
                self.draws.insert(order);
            }
            None => {
                let hash_key = self.hash_key.unwrap_or(FIRST_KEY);
                let order = ConcertOrder { hash_key, ..ConcertOrder::new(*concert, definition) };
                self.draws.insert(&order);
                self.concerts.insert(*concert, Box::new(order));
            }
        }
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::changed(message))
    }

    fn set_hash_key(&mut self, key: KeyId) -> CommandEffect {
        let message = format!("new concerts hash their buyers with key {key}");
        match self.hash_key.replace(key).unwrap_or(FIRST_KEY) == key {
            true => CommandEffect::Unchanged(message),
            false => CommandEffect::Changed(message),
        }
    }

    fn close_concert(
        &mut self,
        concert: &ConcertId,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let known = self.concerts.get_mut(concert);
        let known = known.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        if known.closed_at.is_some() {
            return Ok(CommandEffect::unchanged("it was closed before"));
        }
        known.closed_at = Some(now);
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::changed("closed; each region ends its sale with its next heartbeat"))
    }

    fn pause_concert(
        &mut self,
        concert: &ConcertId,
        paused: bool,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let known = self.concerts.get_mut(concert);
        let known = known.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        if known.has_ended(now) {
            let message = format!("the sale of {concert} is over");
            return Err(OperatorCommandRefused::Conflict(message));
        }
        if known.paused == paused {
            let message = if paused { "it was paused before" } else { "it is not paused" };
            return Ok(CommandEffect::unchanged(message));
        }
        known.paused = paused;
        if !paused {
            known.resumed_at = Some(now);
        }
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::changed(if paused {
            "paused; each region stops making holds with its next heartbeat"
        } else {
            "resumed; each region goes on with its next heartbeat"
        }))
    }

    /// Sets a pool's total, and the total in the concert's definition.
    fn set_total(
        &mut self,
        pool: &PoolId,
        from: Tickets,
        to: Tickets,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        if to > Tickets::from_u32(TOTAL_MAX_TICKETS) {
            return Err(OperatorCommandRefused::TotalTooLarge);
        }
        let definition = self.concert(&pool.concert).map(|order| &order.definition);
        let present = (*pool, self.pool(pool).map_or(from, |pool| pool.total));
        let request = SetTotalRequest { from, to };
        let TotalChange { command, defined } =
            change_total(definition, present, self.channels.kept(pool), request)?;

        let outcome = self.apply_quota_command(&command, changes);
        if outcome == CommandOutcome::Done
            && let Some(concert) = self.concerts.get_mut(&pool.concert)
            && define_total(&mut concert.definition, pool, defined)
        {
            self.note_concert_change(&pool.concert, changes);
        }
        Ok(CommandEffect::Quota(outcome))
    }

    fn freeze(
        &mut self,
        concert: &ConcertId,
        frozen: bool,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        self.create_pools(concert);
        let pools: Vec<_> = self.issuer.pools_of(*concert).map(|(id, _)| *id).collect();
        if pools.is_empty() {
            return Err(OperatorCommandRefused::NoSuchConcert(*concert));
        }
        let mut count = 0;
        for pool in pools {
            let command =
                if frozen { QuotaCommand::Freeze { pool } } else { QuotaCommand::Thaw { pool } };
            count +=
                usize::from(self.apply_quota_command(&command, changes) == CommandOutcome::Done);
        }
        let message = format!("{count} tiers {}", if frozen { "frozen" } else { "thawed" });
        Ok(if count > 0 {
            CommandEffect::Changed(message)
        } else {
            CommandEffect::Unchanged(message)
        })
    }

    fn move_tickets(
        &mut self,
        pool: &PoolId,
        from: TicketPlace,
        to: TicketPlace,
        tickets: Tickets,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        if tickets.is_zero() {
            return Err(InvalidField::new("tickets", "must be at least 1").into());
        }
        if from == to {
            return Err(OperatorCommandRefused::SamePlace);
        }
        let refused =
            |reason| OperatorCommandRefused::Pool { pool: *pool, reason: Box::new(reason) };
        let known = self.pool(pool);
        let free = known.ok_or(refused(CommandRefused::NoSuchPool(*pool)))?.unallocated;
        for place in [from, to] {
            if let TicketPlace::Region(region) = place
                && !self.issuer.regions().contains_key(&region)
            {
                return Err(refused(CommandRefused::NoSuchRegion(region)));
            }
        }
        let conflict = |message| Err(OperatorCommandRefused::Conflict(message));
        match (from, to) {
            (TicketPlace::Pool, TicketPlace::Region(_)) if free < tickets => {
                conflict(format!("{pool}: the pool has only {free}"))
            }
            (TicketPlace::Pool, TicketPlace::Region(region)) => {
                Ok(CommandEffect::Quota(self.grant_more(pool, region, tickets, changes)))
            }
            (TicketPlace::Region(region), _) => {
                let slice = self.issuer.slice(&region, pool);
                let held = slice.granted.saturating_sub(slice.accepted);
                if held < tickets {
                    return conflict(format!(
                        "{pool}: {region} has only {held}, sold ones included"
                    ));
                }
                let request =
                    format!("{region} is asked for {tickets}; it returns what it can spare");
                Ok(CommandEffect::Changed(request))
            }
            (TicketPlace::Pool, TicketPlace::Pool) => Err(OperatorCommandRefused::SamePlace),
        }
    }

    fn grant_more(
        &mut self,
        pool: &PoolId,
        region: RegionId,
        tickets: Tickets,
        changes: &mut ChangeSet,
    ) -> CommandOutcome {
        let granted = self.issuer.slice(&region, pool).granted + tickets;
        let epoch = self.issuer.current_registration(&region).epoch;
        let seats = self.pool(pool).and_then(|known| known.lowest_seats(tickets));
        let command = QuotaCommand::GrantUpTo { region, epoch, pool: *pool, granted, seats };
        self.apply_quota_command(&command, changes)
    }

    fn put_member(&mut self, id: u64, address: &MemberAddress) -> EffectResult {
        if self.removed_members.contains(&id) {
            let message = format!("arbiter {id} was removed; ids are not used again");
            return Err(OperatorCommandRefused::Conflict(message));
        }
        if self.members.insert(id, address.clone()).as_ref() == Some(address) {
            return Ok(CommandEffect::unchanged("it had this address before"));
        }
        Ok(CommandEffect::Changed(format!("arbiter {id} has the address {}", address.peer_url)))
    }

    fn forget_member(&mut self, id: u64) -> CommandEffect {
        if self.members.remove(&id).is_none() {
            return CommandEffect::Unchanged(format!("arbiter {id} was not known"));
        }
        self.removed_members.insert(id);
        self.member_disks.remove(&id);
        CommandEffect::Changed(format!("arbiter {id} is forgotten"))
    }
}
