//! Refunds in the database.
//!
//! - [`refunds`]: money to send back. [`open_refunds`]: the operators' view of it.
//!   [`hand_refunds`]: money of the box office, which staff pay back.
//! - `reconcile`: applies the provider's refunds and disputes, also to the `reversed_order`.
//!   [`disputes`]: voids the tickets of a disputed payment.
//! - [`ticket_refunds`]: takes sold tickets back, for [`manual_refund`] (by an operator),
//!   `return_batch` (by buyers) and [`cancellation`] (of a concert). `refundable_order`: the rules.
//! - `part_refunds`: pays back parts of prices, for `amount_refund` (by an operator) and
//!   `day_cancellation` (of one tier).
//! - `preview`: the money of a refund before it is made.
//! - [`waiting_buyers`]: whether somebody wants returned tickets.
//! - [`written_off`]: payments to regions that were written off. [`copy_refund`]: their tickets.

pub mod amount_refund;
pub mod cancellation;
pub mod copy_refund;
pub(crate) mod day_cancellation;
pub mod disputes;
pub mod hand_refunds;
pub mod manual_refund;
pub mod open_refunds;
pub(crate) mod part_refunds;
pub mod preview;
pub(crate) mod price;
pub(crate) mod reconcile;
pub(crate) mod refundable_order;
pub mod refunds;
pub(crate) mod return_batch;
pub(crate) mod reversed_order;
pub mod ticket_refunds;
pub mod waiting_buyers;
pub mod written_off;
