//! Money that goes back: returned tickets, parts of prices, cancelled concerts and days, disputes
//! and written-off regions.
//!
//! This folder is a part of `payments`, because each needs the other: a late payment is refunded,
//! and a refund first applies its payment.

pub(crate) mod cancellation;
pub(crate) mod parts;
pub mod reconcile;
mod refund_plan;
mod return_batcher;
pub mod returns;
pub(crate) mod sender;
pub mod sql;
mod stripe;
mod webhook;
pub(crate) mod written_off;

pub use return_batcher::ReturnBatcher;
pub use stripe::RefundRequest;
