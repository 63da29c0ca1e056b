//! Routes for the work between regions: ticket limits, copies of tickets and waiting lists.

mod action;
pub(crate) mod buyer_limits;
pub(crate) mod ticket_changes;
pub(crate) mod ticket_copies;
pub(crate) mod waiting_list;
