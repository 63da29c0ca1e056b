//! Reads that follow reservations through all their stages, for buyers and operators.

pub mod accepted_conditions;
pub mod buyer_overview;
pub mod console;
pub mod lost_order;
pub mod order_history;
pub mod order_state;
