//! The operators' routes: status, books, changes of a sale, and settlement.

mod action;
pub(crate) mod admin;
pub(crate) mod continuation;
pub(crate) mod deletion;
pub(crate) mod diagnosis;
pub(crate) mod export;
mod ledger_snapshot;
pub(crate) mod messages;
pub(crate) mod order_history;
mod other_seats;
pub(crate) mod paid_orders;
pub(crate) mod queue_end;
pub(crate) mod revenue;
pub(crate) mod review;
pub(crate) mod route_roles;
pub(crate) mod sale_changes;
pub(crate) mod seats;
pub(crate) mod settlement;
pub(crate) mod shop;
pub(crate) mod trials;
pub(crate) mod webhook_messages;
