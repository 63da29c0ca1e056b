//! The decision that a draw goes on without a region. It is part of the orders of the draw's
//! concerts, so the skipped region gets it when it returns.
//!
//! Invariant: a decision is never taken back, and its time never changes.

use quota_protocol::RegionId;
use region_api::{ConcertName, Timestamp};

use super::{
    ChangeSet, CommandEffect, OperatorCommandRefused, ReplicatedState, draw_of,
    operator_commands::EffectResult,
};

impl ReplicatedState {
    pub(super) fn has_skipped_regions(&self) -> bool {
        self.concerts.values().any(|order| !order.skipped_regions.is_empty())
    }

    pub(super) fn skip_region(
        &mut self,
        draw: &ConcertName,
        region: RegionId,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let refuse = |reason: String| Err(OperatorCommandRefused::Conflict(reason));
        let unarchived = || self.draw_concerts(draw).filter(|order| order.archived_at.is_none());
        let Some((order, settings)) = unarchived().find_map(|it| Some((it, draw_of(it)?))) else {
            return refuse(format!("there is no draw {draw}"));
        };
        let skipped = &order.skipped_regions;
        if skipped.contains_key(&region) {
            return Ok(CommandEffect::unchanged("it was skipped before"));
        }
        if now < settings.entry_closes_at {
            let closes_at = settings.entry_closes_at;
            return refuse(format!("{region} can still take entries of {draw} until {closes_at}"));
        }
        if self.drawing_regions().all(|it| it != region) {
            return refuse(format!("{region} is unknown or written off, so no draw waits for it"));
        }
        if self.drawing_regions().all(|it| it == region || skipped.contains_key(&it)) {
            return refuse(format!("{region} is the last region of {draw}"));
        }

        for concert in Vec::from_iter(unarchived().map(|order| order.concert)) {
            if let Some(order) = self.concerts.get_mut(&concert) {
                order.skipped_regions.insert(region, now);
            }
            self.note_concert_change(&concert, changes);
        }
        Ok(CommandEffect::Changed(format!("{draw} no longer waits for {region}")))
    }
}
