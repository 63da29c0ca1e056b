//! Routes for the work between regions: ticket limits and copies of tickets.

mod action;
pub(crate) mod buyer_limits;
pub(crate) mod ticket_changes;
pub(crate) mod ticket_copies;
