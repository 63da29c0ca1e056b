//! Paid orders for the seller's staff: search, details and changes.

pub mod changes;
pub mod details;
pub mod search;
