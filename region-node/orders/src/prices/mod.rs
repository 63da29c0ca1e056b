//! Price categories of a hold: which ones its buyer can choose, and the choice itself.
//!
//! The allocator holds tickets at their tier's price, without lines. The buyer may then choose,
//! until a payment is stored. The sale adds the tax rate, and lines if a fee or a tax needs them.
//!
//! Invariant: a payment buys only the choice for which it was opened. Each change gets a new
//! `prices_id`, which the payment has in its idempotency key and in its metadata.

pub mod choice;
pub mod discount;
pub mod offer;
