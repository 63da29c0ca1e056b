//! Formats of release afaddab.
//!
//! Every node of that release had all keys, so an old signature alone proves nothing. The
//! conversion lists the existing tickets and reservations, and only those are accepted.

mod converted_data;
mod guest_tokens;
mod legacy_keys;
mod old_key_ring;
mod tickets;

pub use converted_data::ConvertedData;
pub use legacy_keys::{ConvertedConcert, ConvertedEntry, LegacyKeys};
pub use old_key_ring::{LegacyKeysError, is_old_key_ring, master_keys, refuse_old_key_ring};
pub use tickets::{LegacyCode, LegacyTickets, LegacyTicketsError, read_ticket_key};
