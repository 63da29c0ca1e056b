//! What the list and the page of a concert say about its presale, and the fields for codes. Pure.

use documents::texts::HtmlText;
use region_api::Timestamp;
use region_api::wire::{Concert, ConcertState, DrawPer};

use super::join_form::{JoinForm, JoinFormProblems};
use crate::pages::frame::PageRequest;

/// The field for a code, for `code-input.html` and `code-folded.html`.
pub(super) struct CodeField {
    /// What this buyer typed. A page with a value is never cached.
    pub(super) value: String,
    pub(super) error: Option<HtmlText>,
    /// The limit of a personal code, so that a prepared join is not refused at the opening.
    pub(super) limit: Option<HtmlText>,
    /// Whether nothing can be bought without a code, so that the field is not folded.
    pub(super) is_needed: bool,
    /// Whether a code may show further tiers, so that the buyer need not choose one first.
    pub(super) may_open_tiers: bool,
    /// The second field, if the first may be needed for the tickets.
    pub(super) price: Option<PriceCodeField>,
}

/// The field for a discount code.
pub(super) struct PriceCodeField {
    pub(super) value: String,
    pub(super) error: Option<HtmlText>,
}

impl CodeField {
    /// `None` if no code would help. An error needs the field also if the presale has just ended.
    pub(super) fn of(
        request: &PageRequest<'_>,
        concert: &Concert,
        form: &JoinForm,
        problems: &JoinFormProblems,
        now: Timestamp,
    ) -> Option<Self> {
        let draw = concert.draw.as_ref().filter(|draw| now < draw.entry_closes_at);
        let is_for_holders = presale_end(concert, now).is_some()
            || draw.is_some_and(|draw| draw.per == DrawPer::Code);
        let describe = |most: u16| request.language().fill("code-limit", [("max", most.into())]);
        let has_price_code = !form.price_code.is_empty();
        let is_used = problems.code.is_some() || !form.code.is_empty() || has_price_code;
        (is_for_holders || concert.has_tier_codes || is_used).then(|| Self {
            value: form.code.clone(),
            error: problems.code.clone(),
            limit: concert.max_per_code.map(describe),
            is_needed: is_for_holders || concert.tiers.iter().all(|tier| tier.hidden),
            may_open_tiers: concert.has_tier_codes,
            price: (concert.takes_price_code || has_price_code).then(|| PriceCodeField {
                value: form.price_code.clone(),
                error: problems.price_code.clone(),
            }),
        })
    }

    pub(super) fn is_accepted(&self) -> bool {
        let is_price_valid = self.price.as_ref().is_none_or(|price| price.error.is_none());
        self.is_used() && self.error.is_none() && is_price_valid
    }

    /// Whether the page answers a form. A refresh would replace it by the public one.
    pub(super) fn is_used(&self) -> bool {
        let has_price_code = self.price.as_ref().is_some_and(|price| !price.value.is_empty());
        !self.value.is_empty() || self.error.is_some() || has_price_code
    }
}

/// Whether a page with this field answers a form, and so does not refresh itself.
pub(super) fn is_used(field: Option<&CodeField>) -> bool {
    field.is_some_and(CodeField::is_used)
}

/// When the public sale opens, if that is ahead.
pub(super) fn presale_end(concert: &Concert, now: Timestamp) -> Option<Timestamp> {
    let is_over = matches!(concert.state, ConcertState::Closed | ConcertState::Cancelled);
    concert.public_opens_at.filter(|at| now < *at && !is_over)
}

/// The sentence about the end of the presale, until then.
pub(super) fn describe_presale(
    request: &PageRequest<'_>,
    concert: &Concert,
    now: Timestamp,
) -> Option<HtmlText> {
    let opens = request.venue_clock(concert).sale_moment("opening", presale_end(concert, now)?);
    Some(request.language().fill("code-public-opens", [("opens", opens.into())]))
}

/// The status in a concert's row, until its presale ends.
pub(super) fn presale_status(
    request: &PageRequest<'_>,
    concert: &Concert,
    price: HtmlText,
) -> Option<HtmlText> {
    let end = presale_end(concert, concert.as_of).filter(|_| !concert.paused)?;
    let (id, at) = match concert.state {
        ConcertState::Announced => ("row-presale-announced", concert.sale_opens_at),
        _ => ("row-presale", end),
    };
    let opens = request.venue_clock(concert).sale_moment("short-date", at);
    Some(request.language().fill(id, [("opens", opens.into()), ("price", price.into())]))
}
