//! Operators' commands that reopen a sale, cancel a concert or a tier, and set the message to
//! waiting buyers. They change only the concert's order; the regions do the work.

use arbiter_api::ConcertOrder;
use quota_protocol::ConcertId;
use region_api::{
    InvalidField, TierName, Timestamp,
    body::Checked as _,
    wire::{ConcertDefinition, NoticeRequest, ReopenRequest},
};

use super::{
    ChangeSet, CommandEffect, OperatorCommandRefused, ReplicatedState,
    operator_commands::EffectResult,
};

impl ReplicatedState {
    /// Also changes the order of a sale that is open here: a region without contact may have closed
    /// it at a time that was extended since. Ends a settlement that is not complete.
    pub(super) fn reopen_concert(
        &mut self,
        concert: &ConcertId,
        sale_closes_at: Option<Timestamp>,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let known = self.concerts.get_mut(concert);
        let known = known.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        if known.cancelled_at.is_some() {
            let message = format!("{concert} is cancelled; create a new concert instead");
            return Err(OperatorCommandRefused::Conflict(message));
        }
        if known.settled_at.is_some() {
            let message = format!("{concert} is settled, so its books are final");
            return Err(OperatorCommandRefused::Conflict(message));
        }
        let definition = &mut known.definition;
        let closes_at = sale_closes_at.or(definition.sale_ends_at());
        ReopenRequest::check_closing_time(closes_at, definition.sale_opens_at, now)?;
        let sale_closes_at = sale_closes_at.or(definition.sale_closes_at);
        // Regions would refuse a definition whose sale ends before its draw.
        ConcertDefinition { sale_closes_at, ..definition.clone() }.check_draw().map_err(|_| {
            let message = "must be at least twice the draw's wait_ms after its draw_at";
            InvalidField::new("sale_closes_at", message)
        })?;

        definition.sale_closes_at = sale_closes_at;
        (known.closed_at, known.reopened_at) = (None, Some(now));
        known.settling_since = None;
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::changed("reopened; each region sells again with its next heartbeat"))
    }

    pub(super) fn cancel_concert(
        &mut self,
        concert: &ConcertId,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let known = self.concerts.get_mut(concert);
        let known = known.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        if known.cancelled_at.is_some() {
            return Ok(CommandEffect::unchanged("it was cancelled before"));
        }
        check_not_settling(known)?;
        known.cancelled_at = Some(now);
        known.closed_at.get_or_insert(now);
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::changed(
            "cancelled; each region voids its tickets and refunds them after its next heartbeat",
        ))
    }

    pub(super) fn cancel_tier(
        &mut self,
        concert: &ConcertId,
        tier: &TierName,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let known = self.concerts.get_mut(concert);
        let known = known.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        check_not_settling(known)?;
        if known.cancelled_at.is_some() {
            return Err(OperatorCommandRefused::Conflict(format!("all of {concert} is cancelled")));
        }
        if !known.definition.cancel_tier(tier, now)? {
            return Ok(CommandEffect::unchanged("it was cancelled before"));
        }
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::Changed(format!(
            "{tier} is cancelled; each region refunds it after its next heartbeat"
        )))
    }

    pub(super) fn set_notice(
        &mut self,
        concert: &ConcertId,
        notice: Option<&str>,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let request = NoticeRequest { notice: notice.map(str::to_owned) };
        request.check()?;
        let known = self.concerts.get_mut(concert);
        let known = known.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        if known.notice == request.notice {
            return Ok(CommandEffect::unchanged("nothing to change"));
        }
        known.notice = request.notice;
        self.note_concert_change(concert, changes);
        Ok(CommandEffect::changed(match notice {
            Some(_) => "notice set; each region shows it with its next heartbeat",
            None => "notice removed",
        }))
    }
}

/// No ticket may move once the settlement has begun.
fn check_not_settling(order: &ConcertOrder) -> Result<(), OperatorCommandRefused> {
    let Some(since) = order.settling_since else { return Ok(()) };
    let concert = &order.concert;
    let message = match order.settled_at {
        Some(_) => format!("the settlement of {concert} is complete, so its books are final"),
        None => format!("the settlement of {concert} began {since}; a reopening ends it"),
    };
    Err(OperatorCommandRefused::Conflict(message))
}
