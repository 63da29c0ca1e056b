//! Formats of release afaddab.
//!
//! Every node of that release had all keys, so an old signature alone proves nothing. The
//! conversion lists the existing tickets and reservations, and only those are accepted.

mod tickets;

pub use tickets::{LegacyCode, LegacyTickets, LegacyTicketsError, read_ticket_key};
