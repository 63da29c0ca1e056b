//! The terms at a button that orders: `terms.html`. Pure.

use documents::sale_terms::SaleTerms;
use documents::texts::HtmlText;
use region_api::archive_file::sha256_hex;

use super::reservation_view::ReservationFacts;
use crate::pages::frame::PageRequest;

/// The content of `terms.html`.
#[derive(Default)]
pub(super) struct OrderTerms {
    pub(super) paragraphs: Vec<HtmlText>,
    /// The sentence with the link to the seller's terms.
    pub(super) acceptance: Option<HtmlText>,
    /// The form sends it back, so that nobody accepts conditions that the page did not show.
    pub(super) conditions_hash: String,
}

impl OrderTerms {
    pub(super) fn of(request: &PageRequest<'_>, facts: &ReservationFacts<'_>) -> Self {
        let (concert, reservation) = (facts.concert, facts.reservation);
        let seller = request.brand().texts(request.language());
        let ticket = reservation.tier.as_ref().map(|tier| concert.ticket_schedule(tier.as_str()));
        let terms =
            SaleTerms { clock: request.venue_clock(concert), concert, ticket: ticket.as_ref() };
        let is_free = reservation.amount.is_some_and(|total| total.amount == 0);
        Self {
            paragraphs: terms.paragraphs(seller.owes_withdrawal_notice && !is_free, facts.now),
            acceptance: seller.accept_terms.clone(),
            conditions_hash: hash_conditions(&concert.conditions),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.paragraphs.is_empty() && self.acceptance.is_none()
    }
}

/// SHA-256 of the text, in hexadecimal digits. Empty for a concert without conditions.
pub(crate) fn hash_conditions(conditions: &str) -> String {
    if conditions.is_empty() { String::new() } else { sha256_hex(conditions.as_bytes()) }
}
