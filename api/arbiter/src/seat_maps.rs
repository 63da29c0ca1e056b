//! The seat maps in the arbiters' replicated state, and the rules that need them. The arbiters and
//! `ops verify` both apply these rules.
//!
//! Invariant: the map of every concert that is not archived is stored.

use std::collections::{BTreeMap, BTreeSet};

use quota_protocol::{CommandOutcome, ConcertId, Issuer, PoolId, RegionId, Tickets, issuer::Pool};
use region_api::{
    InvalidField, SeatMap, SeatMapId, SeatSet, Timestamp,
    wire::{ConcertDefinition, SeatMove},
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    concerts::tier_totals,
    limits::{SEAT_MAPS_MAX_BYTES, UNUSED_MAP_KEPT_MIN_MS, UNUSED_MAP_KEPT_MS},
    pools::{seats_by_pool, set_seats_command, tier_seats},
};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatMaps(BTreeMap<SeatMapId, StoredMap>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredMap {
    #[serde(deserialize_with = "SeatMap::deserialize_stored")]
    map: SeatMap,
    /// Time of the latest import, until a concert gets the map.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    imported_at: Option<Timestamp>,
    /// Since version 13.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    name: String,
}

/// Why a map is not stored, or seats do not move.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum SeatCommandRefused {
    /// A field of the request is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidField),
    /// The maps would exceed [`SEAT_MAPS_MAX_BYTES`].
    #[error(
        "all seat maps together may have {} MB. Archive past concerts, remove the names of halls \
         that you no longer need, or wait until the maps that no concert uses are an hour old",
        SEAT_MAPS_MAX_BYTES >> 20
    )]
    NoRoom,
    /// The concert has no map.
    #[error("{0} has no numbered seats")]
    NoMap(ConcertId),
    /// Seats are in the slice of a region that has unsold ones.
    #[error(
        "{seats}: sold, on hold or on sale in {region}, and only seats in the pool can move. To \
         get the unsold ones back, run `quota freeze {concert}` and `quota move {concert} {tier} \
         {unsold} --from {region} --to pool`. Then repeat this move, and run `quota thaw \
         {concert}`",
        concert = .pool.concert,
        tier = .pool.tier
    )]
    InRegion {
        /// Their names.
        seats: String,
        pool: Box<PoolId>,
        region: RegionId,
        /// Tickets of its slice that are not known to be sold.
        unsold: Tickets,
    },
    /// Seats are in the slice of a region that has sold all of it.
    #[error("{seats}: sold in {region}. A seat can move only after the refund of its ticket")]
    Sold {
        /// Their names.
        seats: String,
        region: RegionId,
    },
    /// The issuer has another reason.
    #[error("{0}")]
    Pool(String),
}

impl SeatMaps {
    /// Whether there is nothing to store.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn get(&self, id: &SeatMapId) -> Option<&SeatMap> {
        self.0.get(id).map(|stored| &stored.map)
    }

    /// All maps, in the order of their ids.
    pub fn iter(&self) -> impl Iterator<Item = &SeatMap> {
        self.0.values().map(|stored| &stored.map)
    }

    /// The name of a map; empty if it has none.
    pub fn name_of(&self, id: &SeatMapId) -> &str {
        self.0.get(id).map_or("", |stored| &stored.name)
    }

    /// Names a map. Returns its former name, or `None` if it is not stored.
    pub fn rename(&mut self, id: &SeatMapId, name: &str) -> Option<String> {
        self.0.get_mut(id).map(|stored| std::mem::replace(&mut stored.name, name.to_owned()))
    }

    /// The map of a concert.
    pub fn of(&self, definition: &ConcertDefinition) -> Option<&SeatMap> {
        self.get(definition.seat_map.as_ref()?)
    }

    /// Stores a map, and removes unused ones without a name: those that are old, and younger ones
    /// if it needs their room. `concerts` are all concerts. Returns whether the map is new.
    ///
    /// # Errors
    /// [`SeatCommandRefused::NoRoom`]; nothing is changed then.
    pub fn put<'a>(
        &mut self,
        map: &SeatMap,
        now: Timestamp,
        concerts: impl Iterator<Item = &'a ConcertDefinition>,
    ) -> Result<bool, SeatCommandRefused> {
        let used = concerts.filter_map(|definition| definition.seat_map).collect();
        let mut maps = self.clone();
        let name = self.name_of(&map.id()).to_owned();
        let stored = StoredMap { map: map.clone(), imported_at: Some(now), name };
        let is_new = maps.0.insert(map.id(), stored).is_none();

        for kept_ms in [UNUSED_MAP_KEPT_MS, UNUSED_MAP_KEPT_MIN_MS] {
            maps.retain(&used, now, kept_ms);
            if maps.0.values().map(|it| it.map.json().len()).sum::<usize>() <= SEAT_MAPS_MAX_BYTES {
                *self = maps;
                return Ok(is_new);
            }
        }
        Err(SeatCommandRefused::NoRoom)
    }

    /// Removes the maps that none of `concerts` uses, unless they have a name or were imported for
    /// a concert that is still to come. Must follow the archiving of concerts.
    pub fn remove_unused<'a>(
        &mut self,
        now: Timestamp,
        concerts: impl Iterator<Item = &'a ConcertDefinition>,
    ) {
        if !self.is_empty() {
            let used = concerts.filter_map(|definition| definition.seat_map).collect();
            self.retain(&used, now, UNUSED_MAP_KEPT_MS);
        }
    }

    fn retain(&mut self, used: &BTreeSet<SeatMapId>, now: Timestamp, kept_ms: u64) {
        self.0.retain(|id, stored| {
            let is_recent = stored.imported_at.is_some_and(|at| now < at.plus_ms(kept_ms));
            used.contains(id) || is_recent || !stored.name.is_empty()
        });
    }

    /// Must precede the storing of a definition. A map that a concert gets with it stays only as
    /// long as concerts use it.
    pub fn note_use(&mut self, before: Option<&ConcertDefinition>, new: &ConcertDefinition) {
        let id = new.seat_map.filter(|id| before.is_none_or(|it| it.seat_map != Some(*id)));
        if let Some(stored) = id.and_then(|id| self.0.get_mut(&id)) {
            stored.imported_at = None;
        }
    }

    /// Refuses a definition whose map is not stored, whose seats do not fit the map, or that
    /// changes the seats of existing pools.
    ///
    /// # Errors
    /// With the field.
    pub fn check_definition(
        &self,
        issuer: &Issuer,
        concert: ConcertId,
        before: Option<&ConcertDefinition>,
        new: &ConcertDefinition,
    ) -> Result<(), InvalidField> {
        match before.filter(|_| issuer.pools_of(concert).next().is_some()) {
            // An operator must be able to repeat what the backup lacks.
            Some(_) if issuer.recovering().is_some() => check_kinds(issuer, concert, new)?,
            Some(before) => new.check_seats_stay(before)?,
            None => {}
        }
        let Some(id) = new.seat_map else { return Ok(()) };
        let message = || format!("{id} is not stored; store it with `ops seats import`");
        new.check_seats_in(self.get(&id).ok_or_else(|| InvalidField::new("seat_map", message()))?)
    }

    /// Moves seats in a definition and in its pools, as a whole or not at all. Returns whether
    /// anything changed.
    ///
    /// # Errors
    /// [`SeatCommandRefused`]
    pub fn move_seats(
        &self,
        issuer: &mut Issuer,
        concert: ConcertId,
        definition: &mut ConcertDefinition,
        moved: &SeatMove,
    ) -> Result<bool, SeatCommandRefused> {
        let map = self.of(definition).ok_or(SeatCommandRefused::NoMap(concert))?;
        let changed = definition.with_seats_moved(map, moved)?;
        if changed == *definition {
            return Ok(false);
        }

        let command = set_seats_command(issuer, concert, &changed);
        let reason = match command.map(|command| issuer.apply(&command)) {
            Some(CommandOutcome::Refused(reason)) => reason.to_string(),
            Some(CommandOutcome::Ignored(reason)) => reason.to_string(),
            _ => {
                *definition = changed;
                return Ok(true);
            }
        };
        let in_slice = seats_by_pool(concert, &changed)
            .find_map(|(id, staying)| leaving_a_slice(map, id, issuer.pools().get(&id)?, staying));
        Err(in_slice.unwrap_or(SeatCommandRefused::Pool(reason)))
    }
}

/// A pool has seats from its first grant on, or never.
fn check_kinds(
    issuer: &Issuer,
    concert: ConcertId,
    new: &ConcertDefinition,
) -> Result<(), InvalidField> {
    let is_refused = |(id, _): (PoolId, Tickets)| {
        let has_seats = issuer.pools().get(&id).is_some_and(|pool| pool.seats.is_some());
        has_seats != tier_seats(new, &id).is_some() && !issuer.may_change_kind(&id)
    };
    let Some(index) = tier_totals(concert, new).position(is_refused) else { return Ok(()) };
    let message = "a tier whose tickets were granted cannot change between seats and no seats";
    Err(InvalidField::new(format!("tiers[{index}].seats"), message))
}

/// The refusal for the first region that has seats of a pool which are not among `staying`.
fn leaving_a_slice(
    map: &SeatMap,
    id: PoolId,
    pool: &Pool,
    staying: &SeatSet,
) -> Option<SeatCommandRefused> {
    let slices = pool.seats.as_ref()?.slices.iter();
    let mut leaving = slices.map(|(region, seats)| (*region, seats.difference(staying)));
    let (region, seats) = leaving.find(|(_, seats)| !seats.is_empty())?;

    let (seats, slice) = (map.describe(&seats), pool.slices.get(&region)?);
    let unsold = slice.granted.saturating_sub(slice.accepted + slice.floor.sold_net());
    Some(match unsold.is_zero() {
        true => SeatCommandRefused::Sold { seats, region },
        false => SeatCommandRefused::InRegion { seats, pool: Box::new(id), region, unsold },
    })
}
