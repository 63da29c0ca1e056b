//! Reads that follow reservations through all their stages, for buyers and operators.

#[doc(hidden)]
pub mod accepted_conditions;
pub mod buyer_overview;
pub mod console;
#[doc(hidden)]
pub mod lost_order;
pub mod order_history;
#[doc(hidden)]
pub mod order_state;
