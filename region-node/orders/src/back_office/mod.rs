//! Paid orders for the seller's staff: search, details and changes.

pub mod address_correction;
pub mod changes;
pub mod details;
pub mod guest_attempts;
pub mod other_seats;
pub(crate) mod renaming;
pub mod search;
pub mod till;
