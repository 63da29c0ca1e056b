//! Tickets, their check-ins and their copies in the database.

pub(crate) mod admitted_codes;
pub(crate) mod days;
pub mod door_events;
pub mod google_passes;
pub(crate) mod guest_search;
pub mod inherited_tickets;
pub mod invoice_copies;
pub mod owner_contacts;
pub mod ticket_copies;
pub mod tickets;
pub mod transfers;
