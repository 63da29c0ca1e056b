//! The concerts of each draw, and the rules for commands that touch one.
//!
//! Whether the regions have ended a draw is not in the log. So the leader checks a command here
//! and proposes it only if it is allowed, and `ops verify` can replay the log without these rules.

use std::collections::{BTreeMap, BTreeSet};

use arbiter_api::{ConcertOrder, concerts::define_total};
use quota_protocol::{ConcertId, PoolId, QuotaCommand, RegionId, Tickets, issuer::RegionState};
use region_api::{
    ConcertName, InvalidField, Timestamp,
    keys::FIRST_KEY,
    wire::{ConcertDefinition, DrawMember, DrawSettings},
};

use super::{ReplicatedState, concert_import::named};
use crate::log_entry::OperatorCommand;

/// The concerts that have a draw. Follows from their definitions.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct DrawIndex {
    by_name: BTreeMap<ConcertName, BTreeSet<ConcertId>>,
    by_time: BTreeMap<Timestamp, BTreeSet<ConcertId>>,
}

/// The definitions that one command would store.
pub type DefinitionChanges = BTreeMap<ConcertId, ConcertDefinition>;

/// Whether a region has reported the end of a draw.
pub(crate) type DrawEndReports<'a> = &'a dyn Fn(&RegionId, &DrawSettings) -> bool;

/// The draw in a stored concert.
pub fn draw_of(order: &ConcertOrder) -> Option<DrawSettings> {
    order.definition.draw_settings(order.definition.concert.as_ref()?)
}

impl DrawIndex {
    pub(super) fn of<'a>(orders: impl Iterator<Item = &'a ConcertOrder>) -> Self {
        let mut index = Self::default();
        orders.for_each(|order| index.insert(order));
        index
    }

    pub(super) fn insert(&mut self, order: &ConcertOrder) {
        let Some(draw) = draw_of(order) else { return };
        self.by_name.entry(draw.name).or_default().insert(order.concert);
        self.by_time.entry(draw.draw_at).or_default().insert(order.concert);
    }

    pub(super) fn remove(&mut self, order: &ConcertOrder) {
        let Some(draw) = draw_of(order) else { return };
        remove_from(&mut self.by_name, &draw.name, &order.concert);
        remove_from(&mut self.by_time, &draw.draw_at, &order.concert);
    }
}

fn remove_from<K: Ord>(sets: &mut BTreeMap<K, BTreeSet<ConcertId>>, key: &K, concert: &ConcertId) {
    if sets.get_mut(key).is_some_and(|set| set.remove(concert) && set.is_empty()) {
        sets.remove(key);
    }
}

impl ReplicatedState {
    /// The concerts of a draw, by name.
    pub fn draw_concerts(&self, draw: &ConcertName) -> impl Iterator<Item = &ConcertOrder> {
        let names = self.draws.by_name.get(draw).into_iter().flatten();
        names.filter_map(|name| self.concert(name))
    }

    /// The concerts whose `draw_at` is not before a time, earliest first.
    pub fn concerts_drawn_from(&self, at: Timestamp) -> impl Iterator<Item = &ConcertOrder> {
        self.draws
            .by_time
            .range(at..)
            .flat_map(|(_, names)| names)
            .filter_map(|it| self.concert(it))
    }

    /// The regions that can have entries: those that have started and are not written off.
    pub fn drawing_regions(&self) -> impl Iterator<Item = RegionId> {
        let regions = self.issuer.regions().iter();
        regions
            .filter(|(_, it)| it.identity.is_some() && it.state != RegionState::WrittenOff)
            .map(|(region, _)| *region)
    }

    /// The definitions that a command would change, if they have a draw or personal codes before
    /// or afterwards. The rules of both depend on the time.
    pub fn draw_changes(&self, command: &OperatorCommand) -> DefinitionChanges {
        match command {
            OperatorCommand::PutConcert { concert, definition }
            | OperatorCommand::ChangeConcert { concert, definition, .. }
            | OperatorCommand::CorrectCurrencies { concert, definition, .. } => {
                self.changed_draw(*concert, definition).into_iter().collect()
            }
            OperatorCommand::ImportConcerts { definitions, .. } => self.imported_draws(definitions),
            OperatorCommand::Quota(QuotaCommand::SetTotal { pool, to, .. }) => {
                self.draw_changes_by_total(pool, to.saturating_sub(self.channels.kept(pool)))
            }
            OperatorCommand::MoveSeats { concert, moved } => {
                let order = self.concert(concert).filter(|it| it.definition.draw.is_some());
                let changed = order.and_then(|ConcertOrder { definition, .. }| {
                    definition.with_seats_moved(self.seat_maps.of(definition)?, moved).ok()
                });
                changed.and_then(|it| self.changed_draw(*concert, &it)).into_iter().collect()
            }
            _ => DefinitionChanges::new(),
        }
    }

    /// The same for another total of a tier.
    pub fn draw_changes_by_total(&self, pool: &PoolId, total: Tickets) -> DefinitionChanges {
        let order = self.concert(&pool.concert).filter(|it| it.definition.draw.is_some());
        let changed = order.and_then(|order| {
            let mut definition = order.definition.clone();
            define_total(&mut definition, pool, total);
            self.changed_draw(pool.concert, &definition)
        });
        changed.into_iter().collect()
    }

    /// The same for the definitions of an import.
    pub fn imported_draws(&self, definitions: &[ConcertDefinition]) -> DefinitionChanges {
        named(definitions).filter_map(|(concert, new)| self.changed_draw(concert, new)).collect()
    }

    fn changed_draw(
        &self,
        concert: ConcertId,
        new: &ConcertDefinition,
    ) -> Option<(ConcertId, ConcertDefinition)> {
        let before = self.concert(&concert).map(|order| &order.definition);
        let has_rules = |it: &ConcertDefinition| it.draw.is_some() || !it.personal_codes.is_empty();
        if !has_rules(new) && !before.is_some_and(has_rules) {
            return None;
        }
        let new = ConcertDefinition { concert: concert.as_str().parse().ok(), ..new.clone() };
        (before != Some(&new)).then_some((concert, new))
    }

    /// The changes that the rules of draws forbid. All `changes` count as made together, so one
    /// import can move the times of a shared draw.
    pub fn refused_draw_changes(
        &self,
        changes: &DefinitionChanges,
        now: Timestamp,
        has_ended: DrawEndReports<'_>,
    ) -> Vec<(ConcertId, InvalidField)> {
        let refused = changes.iter().filter_map(|(concert, new)| {
            let member = self.draw_member(concert, new)?;
            let checked = self.check_draw_times(concert, member, now, has_ended);
            let checked = checked.and_then(|()| self.check_shared_draw(member, changes, now));
            Some((*concert, checked.err()?))
        });
        refused.collect()
    }

    /// The draw of a concert, if it still runs for another one. Archiving the concert would remove
    /// its tiers from the terms.
    pub fn running_draw(
        &self,
        concert: &ConcertName,
        now: Timestamp,
        has_ended: DrawEndReports<'_>,
    ) -> Option<ConcertName> {
        let draw = draw_of(self.concert(&concert.as_str().parse().ok()?)?)?;
        let is_done = self.draw_concerts(&draw.name).all(|order| order.has_ended(now))
            || (draw.draw_at <= now && self.drawing_regions().all(|it| has_ended(&it, &draw)));
        (!is_done).then_some(draw.name)
    }

    fn draw_member<'a>(
        &self,
        concert: &ConcertId,
        definition: &'a ConcertDefinition,
    ) -> Option<DrawMember<'a>> {
        let stored = self.concert(concert).map(|order| order.hash_key);
        let hash_key = stored.or(self.hash_key).unwrap_or(FIRST_KEY);
        Some(DrawMember { concert: definition.concert.as_ref()?, definition, hash_key })
    }

    /// During a recovery, an operator must be able to repeat what the backup lacks.
    fn is_recovering(&self) -> bool {
        self.issuer.recovering().is_some()
    }

    fn check_draw_times(
        &self,
        concert: &ConcertId,
        new: DrawMember<'_>,
        now: Timestamp,
        has_ended: DrawEndReports<'_>,
    ) -> Result<(), InvalidField> {
        if self.is_recovering() {
            return Ok(());
        }
        let order = self.concert(concert);
        let before = order.map(|order| &order.definition);
        let check = |is_done| new.definition.check_draw_change(new.concert, before, now, is_done);
        check(true)?;
        new.definition.check_series_change(before, now)?;
        new.definition.check_ticket_change(before, now)?;
        if let Some(order) = order {
            let has_sales = |tier: usize| {
                let pool =
                    order.totals().nth(tier).and_then(|(id, _)| self.issuer.pools().get(&id));
                let mut slices = pool.into_iter().flat_map(|pool| pool.slices.values());
                slices.any(|slice| !(slice.floor.held() + slice.floor.sold_net()).is_zero())
            };
            new.definition.check_drawn_tiers(new.concert, &order.definition, now, has_sales)?;
        }

        // The terms name the tiers of all concerts, so one ended sale is not enough.
        let Some(draw) = order.and_then(draw_of) else { return Ok(()) };
        if self.draw_concerts(&draw.name).all(|order| order.has_ended(now)) {
            return Ok(());
        }
        if now < draw.draw_at {
            return check(false);
        }
        let Some(awaited) = self.drawing_regions().find(|region| !has_ended(region, &draw)) else {
            return Ok(());
        };
        check(false).map_err(|InvalidField { field, message }| {
            InvalidField::new(field, format!("{message}; {awaited} has not reported that"))
        })
    }

    fn check_shared_draw(
        &self,
        new: DrawMember<'_>,
        changes: &DefinitionChanges,
        now: Timestamp,
    ) -> Result<(), InvalidField> {
        let Some(draw) = new.definition.draw_name(new.concert) else { return Ok(()) };
        let stored = || self.draw_concerts(draw);
        let kept = stored().filter(|order| !changes.contains_key(&order.concert));
        let all = kept.map(|order| (&order.concert, &order.definition)).chain(changes);
        let others: Vec<_> = all
            .filter_map(|(concert, definition)| self.draw_member(concert, definition))
            .filter(|other| other.concert != new.concert)
            .filter(|other| other.definition.draw_name(other.concert) == Some(draw))
            .collect();

        let has_opened = stored().filter_map(draw_of).any(|draw| draw.entry_opens_at <= now);
        let is_new = stored().all(|order| order.concert.as_str() != new.concert.as_str());
        new.check_shares_draw(&others, is_new && has_opened && !self.is_recovering(), now)
    }
}
