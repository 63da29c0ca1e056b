//! The moment for which buyers wait at the form: the start of the sale, or the end of its presale.

use documents::texts::{HtmlText, PageLanguage};
use foldhash::fast::FixedState;
use region_api::Timestamp;
use region_api::wire::{Concert, ConcertState, TierAvailability};
use std::hash::BuildHasher as _;

use super::code_field::presale_end;
use super::concert_view::{Countdown, largest_quantity};
use super::draw_notice::state_for_joins;
use super::notice_view::ANNOUNCED_POLL_MAX_MS;

/// The time before the opening in which [`WARM_POLL_MS`] applies.
const WARM_UP_MS: u64 = 5 * 60_000;
/// With its jitter, this keeps a connection open at a proxy that closes idle ones after 30 s.
const WARM_POLL_MS: u64 = 20_000;

/// The countdown of a form, for `join-button.html`.
pub(super) struct FormOpening {
    pub(super) timer: Countdown,
    /// Follows the time that is left.
    pub(super) until: HtmlText,
    /// Replaces both at the opening.
    pub(super) reached: HtmlText,
    /// Changes with the time, the prices and the questions. The script then replaces the form.
    pub(super) version: u64,
}

impl FormOpening {
    /// `None` if everybody can join.
    pub(super) fn of(language: &PageLanguage, concert: &Concert, now: Timestamp) -> Option<Self> {
        let (at, until, reached) = match state_for_joins(concert, now) {
            ConcertState::Announced => (concert.sale_opens_at, "until-open", "opens-now"),
            _ => (presale_end(concert, now)?, "code-until-public", "code-public-now"),
        };
        Some(Self {
            timer: Countdown::new(language, at, now),
            until: language.say(until),
            reached: language.say(reached),
            version: form_version(concert),
        })
    }
}

fn form_version(concert: &Concert) -> u64 {
    let mut tiers = concert.tiers.clone();
    // A change of availability keeps the form.
    for tier in &mut tiers {
        tier.availability = TierAvailability::Plenty;
    }
    let times = (concert.sale_opens_at, concert.public_opens_at, concert.starts_at);
    let needs = (concert.guests, concert.challenge, concert.human_check, concert.max_per_identity);
    let form = (
        tiers,
        &concert.trip_prices,
        times,
        needs,
        concert.has_tier_codes,
        concert.takes_price_code,
        largest_quantity(concert),
    );
    FixedState::default().hash_one(format!("{form:?}"))
}

/// Refresh interval of the form before the sale opens.
pub(super) fn announced_poll_ms(concert: &Concert, now: Timestamp) -> u64 {
    let is_near = concert.sale_opens_at <= now.plus_ms(WARM_UP_MS);
    if is_near { WARM_POLL_MS } else { ANNOUNCED_POLL_MAX_MS }
}
