//! Ticket codes of release afaddab. A listed code is read into the same [`TicketCode`] as the
//! ticket's current code, so no later step tells them apart.

use super::TicketService;
use region_api::legacy::LegacyCode;
use region_api::{ConcertName, KeyRing, TicketCode};
use std::sync::Once;

/// The converted ticket that was issued with this code.
pub(super) fn find_ticket(ring: &KeyRing, text: &str) -> Option<TicketCode> {
    static WARNING: Once = Once::new();

    let tickets = ring.legacy_tickets();
    if tickets.is_none() && LegacyCode::parse(text).is_some() {
        WARNING.call_once(|| {
            let advice = "codes of release afaddab are refused as forged; set \
                          `legacy.tickets_file` to the legacy-tickets.json that `upgrade` wrote, \
                          and restart the node";
            tracing::warn!(advice, "tickets.legacy_file_missing");
        });
    }
    tickets?.find(text)
}

impl TicketService {
    /// Digests of a concert's old codes in all regions, for doors without a connection.
    pub fn legacy_digests(&self, concert: &ConcertName) -> Vec<String> {
        let keys = self.keys.load();
        keys.legacy_tickets().map(|tickets| tickets.digests(concert)).unwrap_or_default()
    }
}
