//! Operators' commands that store and name a seat map, and move seats. Their rules are in
//! [`arbiter_api::seat_maps`].

use arbiter_api::seat_maps::SeatMaps;
use quota_protocol::ConcertId;
use region_api::{SeatMap, SeatMapId, Timestamp, wire::SeatMove};

use super::{
    ChangeSet, CommandEffect, OperatorCommandRefused, ReplicatedState,
    operator_commands::EffectResult,
};

impl ReplicatedState {
    /// The stored seat maps.
    pub fn seat_maps(&self) -> &SeatMaps {
        &self.seat_maps
    }

    pub(super) fn put_seat_map(&mut self, map: &SeatMap, now: Timestamp) -> EffectResult {
        let concerts = self.concerts.values().map(|order| &order.definition);
        Ok(match self.seat_maps.put(map, now, concerts)? {
            true => {
                CommandEffect::Changed(format!("a map of {} seats stored", map.seats().count()))
            }
            false => CommandEffect::unchanged("the map was stored before"),
        })
    }

    pub(super) fn name_seat_map(&mut self, map: &SeatMapId, name: &str) -> EffectResult {
        let missing = || OperatorCommandRefused::Conflict(format!("there is no seat map {map}"));
        let former = self.seat_maps.rename(map, name).ok_or_else(missing)?;
        if former == name {
            return Ok(CommandEffect::unchanged("nothing to change"));
        }
        Ok(CommandEffect::Changed(format!("name of the hall: {former:?} to {name:?}")))
    }

    pub(super) fn move_seats(
        &mut self,
        concert: &ConcertId,
        moved: &SeatMove,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let order = self.concerts.get_mut(concert);
        let order = order.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        if !self.seat_maps.move_seats(&mut self.issuer, *concert, &mut order.definition, moved)? {
            return Ok(CommandEffect::unchanged("nothing to change"));
        }

        let seats = self.seat_maps.of(&order.definition).map(|map| map.describe(&moved.seats));
        let seats = seats.unwrap_or_default();
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::Changed(match &moved.to {
            Some(tier) => format!("{seats}: moved to {tier}"),
            None => format!("{seats}: taken out of sale"),
        }))
    }
}
