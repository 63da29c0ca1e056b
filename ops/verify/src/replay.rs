//! Rebuilds the quota state from an arbiter's log, with the rules of the quota protocol.

pub(crate) mod legacy;
#[cfg(test)]
mod tests;

use crate::arbiter_log::{ArbiterLog, LoggedEntry, LoggedOrder, LoggedRequest, ReplayBase};
use arbiter_api::channels::{ChannelBooks, ChannelCall};
use arbiter_api::concerts::{define_total, needs_pools, tier_totals};
use arbiter_api::drafts::{check_replacement, is_late_draft};
use arbiter_api::pools::{
    announced_pool, create_command, follows_seats, seat_commands, tier_seats,
};
use arbiter_api::seat_maps::SeatMaps;
use arbiter_api::totals::{TotalChange, change_total, pool_total};
use arbiter_api::{SetTotalRequest, TicketPlace};
use quota_protocol::command::CommandRefused;
use quota_protocol::invariant::invariant_conservation;
use quota_protocol::issuer::Pool;
use quota_protocol::{CommandOutcome, ConcertId, Issuer, PoolId, QuotaCommand, RegionId, Tickets};
use region_api::body::Checked as _;
use region_api::wire::settlement::{SettlementRequest, SettlementStage};
use region_api::wire::{ConcertDefinition, ReopenRequest, SeatMove};
use region_api::{ConcertName, SeatMap, SeatSet, Timestamp};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// A region that was written off.
#[derive(Debug, Clone)]
pub struct WrittenOffRegion {
    /// Time of the write-off, in milliseconds since 1970.
    pub at_ms: u64,
    /// Tickets sold before the write-off, as the operator counted them.
    pub sold: BTreeMap<PoolId, Tickets>,
    /// Their seats, for every pool with seats.
    pub seats: BTreeMap<PoolId, SeatSet>,
}

/// State after replaying a log up to some entry.
#[derive(Debug, Clone, Default)]
pub struct LogReplay {
    /// Quota state after the last applied entry.
    pub issuer: Issuer,
    pub concerts: BTreeMap<ConcertId, ConcertDefinition>,
    /// The counters of channels.
    pub channels: ChannelBooks,
    /// The stored seat maps.
    pub seat_maps: SeatMaps,
    /// Index of the last applied entry.
    pub index: u64,
    /// The latest write-off of each region.
    pub written_off: BTreeMap<RegionId, WrittenOffRegion>,
    /// The sales that were counted then, including refunded tickets.
    pub(crate) counted_sales: BTreeMap<(RegionId, PoolId), Tickets>,
    /// Time of the latest continuation of a region.
    pub(crate) continued_at: Option<Timestamp>,
    founded: bool,
    settling: HashSet<ConcertId>,
    settled: HashSet<ConcertId>,
    cancelled: HashSet<ConcertId>,
    handled_requests: HashSet<String>,
}

impl LogReplay {
    /// Starts at the base state of a log.
    pub fn from(base: &ReplayBase) -> Self {
        let ReplayBase {
            index,
            founded,
            issuer,
            concerts,
            channels,
            seat_maps,
            settling,
            settled,
            cancelled,
            handled_requests,
        } = base.clone();
        Self {
            issuer,
            concerts,
            channels,
            seat_maps,
            index,
            founded,
            settling,
            settled,
            cancelled,
            handled_requests,
            written_off: BTreeMap::new(),
            counted_sales: BTreeMap::new(),
            continued_at: None,
        }
    }

    /// A pool, also if its concert is only announced and the arbiters have not created it yet.
    pub fn pool(&self, id: &PoolId) -> Option<Cow<'_, Pool>> {
        if let Some(pool) = self.issuer.pools().get(id) {
            return Some(Cow::Borrowed(pool));
        }
        let defined =
            self.concerts.get(&id.concert).filter(|_| !self.issuer.is_removed(&id.concert));
        announced_pool(defined?, id).map(Cow::Owned)
    }

    /// Applies the entries after the current index, up to `to`. Fails if an entry is unknown or
    /// breaks a rule.
    pub fn advance(&mut self, log: &ArbiterLog, to: u64) -> Result<(), String> {
        let from = self.index;
        for item in log.entries.iter().filter(|item| item.index > from && item.index <= to) {
            let work = LoggedEntry::parse(item)
                .map_err(|error| format!("entry {} cannot be parsed: {error}", item.index))?;
            let changed = changed_concerts(&work);
            let hall_before = called_pool(&work).map(|pool| (pool, self.hall(&pool)));
            match work {
                _ if item.converted && legacy::apply_entry(self, &work) => {}
                LoggedEntry::Quota(commands) => {
                    commands.iter().for_each(|command| drop(self.apply(command)))
                }
                LoggedEntry::Request(request) => {
                    self.apply_request(&request, item.proposed_at.ms())
                }
                LoggedEntry::Channel(_) if self.issuer.recovering().is_some() => {}
                LoggedEntry::Channel(call) => self.set_channel(&call),
                LoggedEntry::Disks(_) | LoggedEntry::KeepBackupRegions {} => {}
                LoggedEntry::Found(founding) => {
                    if !std::mem::replace(&mut self.founded, true) {
                        for region in founding.regions {
                            self.issuer.apply(&QuotaCommand::AddRegion { region });
                        }
                    }
                }
            }
            if let Some((id, before)) = hall_before
                && self.hall(&id) != before
            {
                return Err(format!(
                    "entry {}: {id}: a channel's call changes the hall from {before} to {}",
                    item.index,
                    self.hall(&id)
                ));
            }
            let pools: Vec<_> = match changed {
                Some(concerts) => {
                    concerts.iter().flat_map(|of| self.issuer.pools_of(*of)).collect()
                }
                None => self.issuer.pools().iter().collect(),
            };
            for (id, pool) in pools {
                self.check_pool(id, pool)
                    .map_err(|broken| format!("after entry {}: {id}: {broken}", item.index))?;
            }
        }
        self.index = self.index.max(to);
        Ok(())
    }

    /// Checks that each ticket and each seat of a pool is in one place, and that it has the seats
    /// of its tier.
    fn check_pool(&self, id: &PoolId, pool: &Pool) -> Result<(), String> {
        invariant_conservation(&self.issuer, pool).map_err(|broken| broken.to_string())?;
        let defined = self.concerts.get(&id.concert).and_then(|concert| tier_seats(concert, id));
        if defined != pool.seats.as_ref().map(|seats| &seats.all) {
            return Err("the pool has other seats than its tier".to_owned());
        }
        Ok(())
    }

    /// A pool's total plus the tickets of its channels, computed without the arbiters' code.
    fn hall(&self, id: &PoolId) -> i128 {
        let number = |tickets: Tickets| i128::from(tickets.get());
        let shares = self.channels.tiers.get(id).into_iter().flat_map(BTreeMap::values);
        let kept: i128 = shares.map(|share| number(share.given) - number(share.returned)).sum();
        self.pool(id).map_or(0, |pool| number(pool.total)) + kept
    }

    /// The first command that names a pool of an announced concert creates all its pools.
    fn apply(&mut self, command: &QuotaCommand) -> CommandOutcome {
        if *command == QuotaCommand::FinishRecovery && !self.channels.awaited.is_empty() {
            return CommandOutcome::Refused(CommandRefused::Recovering);
        }
        for pool in command.named_pools() {
            self.create_pools(pool.concert);
        }
        self.issuer.apply(command)
    }

    fn create_pools(&mut self, concert: ConcertId) {
        let Some(definition) = self.concerts.get(&concert) else { return };
        if self.issuer.pools_of(concert).next().is_none() {
            for (pool, total) in tier_totals(concert, definition) {
                self.issuer.apply(&create_command(definition, pool, total));
            }
        }
    }

    fn apply_request(&mut self, request: &LoggedRequest, at_ms: u64) {
        if !self.handled_requests.insert(request.id.to_string()) {
            return;
        }
        match &request.order {
            LoggedOrder::ImportConcerts { definitions, replaces } => {
                self.import_concerts(definitions, replaces, at_ms)
            }
            LoggedOrder::PutConcert { concert, .. }
            | LoggedOrder::ChangeConcert { concert, .. }
            | LoggedOrder::CorrectCurrencies { concert, .. }
            | LoggedOrder::CancelConcert { concert }
            | LoggedOrder::CancelTier { concert, .. }
            | LoggedOrder::MoveSeats { concert, .. }
            | LoggedOrder::Move { pool: PoolId { concert, .. }, .. }
            | LoggedOrder::Quota(QuotaCommand::SetTotal { pool: PoolId { concert, .. }, .. })
                if self.settling.contains(concert) => {}
            LoggedOrder::AdvanceSettlement(request) => self.advance_settlement(request, at_ms),
            LoggedOrder::PutSeatMap { map } => self.put_seat_map(map, at_ms),
            LoggedOrder::NameSeatMap { map, name } => drop(self.seat_maps.rename(map, name)),
            LoggedOrder::MoveSeats { concert, moved } => self.move_seats(*concert, moved),
            LoggedOrder::Quota(QuotaCommand::SetTotal { pool, from, to }) => {
                self.set_total(pool, SetTotalRequest { from: *from, to: *to })
            }
            LoggedOrder::SetChannel(call) => self.set_channel(call),
            LoggedOrder::ConfirmChannel { channel } => {
                self.channels.awaited.retain(|it| it != channel)
            }
            LoggedOrder::Quota(command) => self.apply_command(command, at_ms),
            LoggedOrder::PutConcert { concert, definition } => {
                self.put_concert(*concert, definition, None, at_ms)
            }
            LoggedOrder::ChangeConcert { concert, replaces, definition } => {
                if self.concerts.get(concert) == Some(replaces) {
                    self.put_concert(*concert, definition, None, at_ms);
                }
            }
            LoggedOrder::CorrectCurrencies { concert, replaces, definition } => {
                if self.concerts.get(concert) == Some(replaces) {
                    let corrected = replaces.with_corrected_currencies(definition);
                    self.put_concert(*concert, definition, corrected.as_ref(), at_ms);
                }
            }
            LoggedOrder::ReopenConcert { concert, sale_closes_at } => {
                self.reopen_concert(concert, *sale_closes_at, at_ms)
            }
            LoggedOrder::CancelConcert { concert } => {
                self.cancelled.extend(self.concerts.contains_key(concert).then_some(*concert))
            }
            LoggedOrder::CancelTier { concert, tier } => self.cancel_tier(concert, tier, at_ms),
            LoggedOrder::FreezeConcert { concert, frozen } => self.freeze(*concert, *frozen),
            LoggedOrder::Move {
                pool,
                from: TicketPlace::Pool,
                to: TicketPlace::Region(region),
                tickets,
            } => self.move_from_pool(pool, *region, *tickets),
            // A move from a region only requests a return; the return and its grant are separate
            // entries.
            LoggedOrder::Move { .. }
            | LoggedOrder::CloseConcert { .. }
            | LoggedOrder::SetNotice { .. }
            | LoggedOrder::SendMessage { .. }
            | LoggedOrder::SkipRegion { .. }
            | LoggedOrder::PauseConcert { .. }
            | LoggedOrder::Rebalance { .. }
            | LoggedOrder::Transfer { .. }
            | LoggedOrder::Team(_)
            | LoggedOrder::ChangeShop(_)
            | LoggedOrder::SetStandby(_)
            | LoggedOrder::PutMember { .. }
            | LoggedOrder::RevokeKey { .. }
            | LoggedOrder::SetHashKey { .. }
            | LoggedOrder::ForgetMember { .. } => {}
        }
    }

    fn freeze(&mut self, concert: ConcertId, frozen: bool) {
        self.create_pools(concert);
        let pools: Vec<_> = self.issuer.pools_of(concert).map(|(id, _)| *id).collect();
        for pool in pools {
            let command =
                if frozen { QuotaCommand::Freeze { pool } } else { QuotaCommand::Thaw { pool } };
            self.issuer.apply(&command);
        }
    }

    fn set_total(&mut self, pool: &PoolId, request: SetTotalRequest) {
        let present = (*pool, self.pool(pool).map_or(request.from, |pool| pool.total));
        let (definition, kept) = (self.concerts.get(&pool.concert), self.channels.kept(pool));
        if let Ok(TotalChange { command, defined }) =
            change_total(definition, present, kept, request)
            && self.apply(&command) == CommandOutcome::Done
            && let Some(definition) = self.concerts.get_mut(&pool.concert)
        {
            define_total(definition, pool, defined);
        }
    }

    fn set_channel(&mut self, call: &ChannelCall) {
        if !self.settling.contains(&call.pool.concert)
            && let Some(definition) = self.concerts.get_mut(&call.pool.concert)
        {
            // A refused call changes nothing.
            let _ = self.channels.apply(&mut self.issuer, definition, call);
        }
    }

    fn put_seat_map(&mut self, map: &SeatMap, at_ms: u64) {
        // A refused map changes nothing.
        let _ = self.seat_maps.put(map, Timestamp::from_ms(at_ms), self.concerts.values());
    }

    fn move_seats(&mut self, concert: ConcertId, moved: &SeatMove) {
        if let Some(definition) = self.concerts.get_mut(&concert) {
            // A refused move changes nothing.
            let _ = self.seat_maps.move_seats(&mut self.issuer, concert, definition, moved);
        }
    }

    fn import_concerts(
        &mut self,
        definitions: &[ConcertDefinition],
        replaces: &[ConcertDefinition],
        at_ms: u64,
    ) {
        for definition in definitions {
            let name = definition.concert.as_ref().map(|name| name.as_str().parse());
            if let Some(Ok(concert)) = name
                && !self.settling.contains(&concert)
                && self.concerts.get(&concert).is_none_or(|present| replaces.contains(present))
            {
                self.put_concert(concert, definition, None, at_ms);
            }
        }
    }

    fn move_from_pool(&mut self, pool: &PoolId, region: RegionId, tickets: Tickets) {
        let left = self.pool(pool).map_or(Tickets::ZERO, |existing| existing.unallocated);
        if left >= tickets && !tickets.is_zero() && self.issuer.regions().contains_key(&region) {
            let granted = self.issuer.slice(&region, pool).granted + tickets;
            let epoch = self.issuer.current_registration(&region).epoch;
            let seats = self.pool(pool).and_then(|known| known.lowest_seats(tickets));
            self.apply(&QuotaCommand::GrantUpTo { region, epoch, pool: *pool, granted, seats });
        }
    }

    /// Changes no quota, but a later change names the definition that it replaces.
    fn cancel_tier(&mut self, concert: &ConcertId, tier: &region_api::TierName, at_ms: u64) {
        let definition = self.concerts.get_mut(concert);
        if let Some(definition) = definition.filter(|_| !self.cancelled.contains(concert)) {
            let _refused = definition.cancel_tier(tier, Timestamp::from_ms(at_ms));
        }
    }

    /// A new closing time becomes part of the definition, which a later change has to match.
    fn reopen_concert(&mut self, concert: &ConcertId, closes_at: Option<Timestamp>, at_ms: u64) {
        let Some(definition) = self.concerts.get_mut(concert) else { return };
        let (opens_at, now) = (definition.sale_opens_at, Timestamp::from_ms(at_ms));
        let ends_at = closes_at.or(definition.sale_ends_at());
        let sale_closes_at = closes_at.or(definition.sale_closes_at);
        if !self.cancelled.contains(concert)
            && !self.settled.contains(concert)
            && ReopenRequest::check_closing_time(ends_at, opens_at, now).is_ok()
            && (ConcertDefinition { sale_closes_at, ..definition.clone() }).check_draw().is_ok()
        {
            self.settling.remove(concert);
            definition.sale_closes_at = sale_closes_at;
        }
    }

    /// The arbiters propose only requests that are allowed, but a reopening may come first.
    fn advance_settlement(&mut self, request: &SettlementRequest, at_ms: u64) {
        for concert in request.concerts.iter().filter_map(|name| name.as_str().parse().ok()) {
            if request.stage == SettlementStage::Settling {
                self.settling.insert(concert);
            } else if self.settling.contains(&concert) {
                self.settled.insert(concert);
            }
            if request.stage == SettlementStage::Archived {
                if let Some(definition) = self.concerts.remove(&concert) {
                    self.channels.remove_concert(&concert, &definition);
                }
                self.issuer.apply(&QuotaCommand::RemovePools { concert });
            }
        }
        if request.stage == SettlementStage::Archived {
            self.seat_maps.remove_unused(Timestamp::from_ms(at_ms), self.concerts.values());
        }
    }

    fn apply_command(&mut self, command: &QuotaCommand, at_ms: u64) {
        if matches!(command, QuotaCommand::WriteOff { .. }) {
            let now = Timestamp::from_ms(at_ms);
            let needed = self.concerts.iter().filter(|(_, defined)| needs_pools(defined, now));
            for concert in needed.map(|(concert, _)| *concert).collect::<Vec<_>>() {
                self.create_pools(concert);
            }
        }
        let outcome = self.apply(command);
        if let (QuotaCommand::Continue { .. }, CommandOutcome::Registered(_)) = (command, &outcome)
        {
            self.continued_at = Some(Timestamp::from_ms(at_ms));
        }
        if let (QuotaCommand::WriteOff { region, sales, .. }, CommandOutcome::WrittenOff(_)) =
            (command, &outcome)
        {
            let slices = self
                .issuer
                .pools()
                .iter()
                .filter_map(|(id, pool)| Some((*id, pool.slices.get(region)?)));
            let sold = slices
                .map(|(id, slice)| (id, slice.granted.saturating_sub(slice.accepted)))
                .collect();
            let pools = self.issuer.pools().iter();
            let seats = pools
                .filter_map(|(id, pool)| Some((*id, pool.seats.as_ref()?.slice(region).clone())))
                .collect();
            self.counted_sales.extend(sales.iter().map(|it| ((*region, it.pool), it.sold)));
            self.written_off.insert(*region, WrittenOffRegion { at_ms, sold, seats });
        }
    }

    /// Applies the whole change or nothing, as the arbiters do. `corrected` stands for the present
    /// definition when the change is checked.
    fn put_concert(
        &mut self,
        concert: ConcertId,
        definition: &ConcertDefinition,
        corrected: Option<&ConcertDefinition>,
        at_ms: u64,
    ) {
        let Ok(name) = ConcertName::new(concert.as_str()) else { return };
        let before = corrected.or(self.concerts.get(&concert));
        let definition = &definition.clone().with_cancellations_of(before);
        let has_pools = self.issuer.pools_of(concert).next().is_some();
        let allowed = !self.issuer.is_removed(&concert)
            && definition.check_name(&name).is_ok()
            && definition.check().is_ok()
            && self.seat_maps.check_definition(&self.issuer, concert, before, definition).is_ok()
            && before.is_none_or(|before| {
                check_replacement(&self.issuer, &self.channels, concert, before, definition).is_ok()
                    && !is_late_draft(before, definition, has_pools, Timestamp::from_ms(at_ms))
                    && self.channels.check_definition(concert, before, definition).is_ok()
            });
        if allowed {
            let named = ConcertDefinition { concert: Some(name), ..definition.clone() };
            self.store_definition(concert, named, Timestamp::from_ms(at_ms));
        }
    }

    /// Stores a checked definition with its totals, unless a pool refuses its total.
    fn store_definition(
        &mut self,
        concert: ConcertId,
        definition: ConcertDefinition,
        now: Timestamp,
    ) {
        let has_pools =
            self.issuer.pools_of(concert).next().is_some() || needs_pools(&definition, now);
        let mut commands = seat_commands(&self.issuer, concert, &definition);
        for (pool, to) in tier_totals(concert, &definition).filter(|_| has_pools) {
            let known = self.issuer.pools().get(&pool);
            let to = known.map_or(to, |known| pool_total(&definition, known.total, to));
            commands.push(match known {
                None => create_command(&definition, pool, to),
                Some(known) if follows_seats(&definition, &pool, known) => continue,
                Some(known) if self.issuer.unallocated_with_total(known, to).is_err() => return,
                Some(known) => QuotaCommand::SetTotal { pool, from: known.total, to },
            });
        }
        for command in commands {
            self.issuer.apply(&command);
        }
        self.seat_maps.note_use(self.concerts.get(&concert), &definition);
        self.concerts.insert(concert, definition);
    }
}

/// The pool of an entry that sets a channel's counters.
fn called_pool(entry: &LoggedEntry) -> Option<PoolId> {
    match entry {
        LoggedEntry::Channel(call)
        | LoggedEntry::Request(LoggedRequest { order: LoggedOrder::SetChannel(call), .. }) => {
            Some(call.pool)
        }
        _ => None,
    }
}

/// The concerts whose tickets a frequent kind of entry can move; `None` for all other entries.
fn changed_concerts(entry: &LoggedEntry) -> Option<BTreeSet<ConcertId>> {
    use QuotaCommand::{AcceptReturn, GrantUpTo, RaiseFloors};
    let is_frequent = |command: &QuotaCommand| {
        matches!(command, GrantUpTo { .. } | AcceptReturn { .. } | RaiseFloors { .. })
    };
    match entry {
        LoggedEntry::Quota(commands) if commands.iter().all(is_frequent) => {
            // Floors move no ticket, and the check of a stadium's seats is slow.
            let moves = commands.iter().filter(|command| !matches!(command, RaiseFloors { .. }));
            let pools = moves.flat_map(QuotaCommand::named_pools);
            Some(pools.map(|pool| pool.concert).collect())
        }
        LoggedEntry::Request(LoggedRequest {
            order: LoggedOrder::PutConcert { concert, .. },
            ..
        }) => Some([*concert].into()),
        LoggedEntry::Channel(call) => Some([call.pool.concert].into()),
        _ => None,
    }
}
