//! A concert's state in a few words, and its sold tickets.

use arbiter_api::ConcertOrder;
use arbiter_state::state::{ReplicatedState, draw_of};
use jiff::tz::TimeZone;
use quota_protocol::issuer::Pool;
use region_api::{Timestamp, venue_zone::venue_time};

use super::{
    layout::grouped,
    sale_facts::{is_on_sale, pools_of},
};
use crate::limits::STALLED_HOLDS_MIN;

/// Sold, held and all tickets, as the regions have reported them. Rendered as a bar.
#[derive(askama::Template, Clone, Copy, Default)]
#[template(path = "sold_tickets.html")]
pub(crate) struct SoldTickets {
    /// Without refunded ones.
    pub(crate) sold: u64,
    pub(crate) held: u64,
    pub(crate) total: u64,
}

impl SoldTickets {
    pub(crate) fn of(state: &ReplicatedState, order: &ConcertOrder) -> Self {
        if let Some(archived) = order.archived_tickets {
            return Self { sold: archived.sold, held: 0, total: archived.total };
        }
        let tiers = pools_of(state, order).map(|(id, pool)| {
            // House seats count only once they are issued.
            let tickets = Self::in_pool(&pool);
            let is_house = order.definition.is_house_tier(id.tier.as_str());
            if is_house { Self { held: 0, total: tickets.sold, ..tickets } } else { tickets }
        });
        tiers.fold(Self::default(), Self::plus)
    }

    pub(crate) fn in_pool(pool: &Pool) -> Self {
        let sold = pool.slices.values().map(|slice| slice.floor.sold_net().get()).sum();
        let held = pool.slices.values().map(|slice| slice.floor.held().get()).sum();
        Self { sold, held, total: pool.total.get() }
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        let (sold, held) = (self.sold + other.sold, self.held + other.held);
        Self { sold, held, total: self.total + other.total }
    }

    pub(crate) fn left(&self) -> u64 {
        self.total.saturating_sub(self.sold)
    }

    /// Whether no ticket is free, but unpaid ones may come back.
    pub(crate) fn are_all_on_hold(&self) -> bool {
        (1..=self.held).contains(&self.left())
    }

    /// Whether a lack of sales points to failing payments, and not to the last holds of a rush.
    pub(crate) fn are_mostly_unpaid(&self) -> bool {
        self.held >= STALLED_HOLDS_MIN && self.held > self.sold
    }

    /// Rounded down, so that 100 means sold out.
    pub(crate) fn percent(&self) -> u64 {
        self.sold.saturating_mul(100) / self.total.max(1)
    }
}

/// The tag beside a concert's title.
pub(crate) struct ConcertBadge {
    pub(crate) label: String,
    /// `waiting` is blue, `held` yellow, `sold` green and `ended` grey.
    pub(crate) colour: &'static str,
}

impl ConcertBadge {
    pub(crate) fn new(order: &ConcertOrder, tickets: SoldTickets, now: Timestamp) -> Self {
        let definition = &order.definition;
        let plain = |colour, label: &str| Self { colour, label: label.to_owned() };
        let dated = |colour, label: &str, at| {
            let at = venue_time(definition.time_zone.as_ref(), &TimeZone::UTC, at);
            Self { colour, label: format!("{label} {}", at.strftime("%-d %b")) }
        };
        let is_gate = definition.gate.is_some();

        if order.cancelled_at.is_some() {
            plain("ended", "Cancelled")
        } else if order.archived_at.is_some() {
            plain("ended", "Archived")
        } else if definition.draft {
            plain("ended", "Draft")
        } else if order.has_ended(now) {
            plain("ended", if is_gate { "Gate closed" } else { "Sale over" })
        } else if let Some(at) = definition.announce_at.filter(|at| now < *at) {
            dated("waiting", "Hidden until", at)
        } else if order.paused {
            plain("held", "Paused")
        } else if let Some(draw) = draw_of(order).filter(|it| now < it.entry_closes_at) {
            match now < draw.entry_opens_at {
                true => dated("waiting", "Draw opens", draw.entry_opens_at),
                false => dated("waiting", "Draw until", draw.entry_closes_at),
            }
        } else if !is_on_sale(order, now) {
            let label = definition.public_opens_at.map_or("Opens", |_| "Presale opens");
            dated("waiting", label, definition.sale_opens_at)
        } else if is_gate {
            plain("sold", "Admits visitors")
        } else if tickets.total > 0 && tickets.left() == 0 {
            plain("ended", "Sold out")
        } else if tickets.are_all_on_hold() {
            plain("held", "All on hold")
        } else if let Some(at) = definition.public_opens_at.filter(|at| now < *at) {
            dated("sold", "Presale until", at)
        } else {
            plain("sold", if definition.unlisted { "On sale, unlisted" } else { "On sale" })
        }
    }
}
