//! Payments: opens them, receives the provider's webhooks, sells or releases the tickets.
//!
//! [`PaymentService::run`] does the background work: stored webhooks, expired holds, refunds,
//! cancelled concerts, saved [`cards`]. Request handlers only call [`PaymentService::start`],
//! [`PaymentService::start_on_page`] and [`PaymentService::receive_webhook`].
//! Several nodes may run it at once, because each piece of work is claimed in the database.
//!
//! Order of every step: commit first, then act. The provider is never called while a transaction is
//! open.
//!
//! Invariants: a reservation has at most one open payment, a payment without tickets is refunded,
//! and no money is refunded twice.

mod apply_report;
mod backlog;
mod batch_sale;
pub mod cards;
mod context;
mod event_store;
mod expiry;
mod follow_ups;
mod lost_payments;
pub mod order_metadata;
mod payer_search;
mod provider_outage;
pub mod refunds;
mod restore_search;
mod sales_speed;
mod service;
pub mod sql;
mod start;
pub(crate) mod test_orders;
mod webhook;

pub use context::{PaymentContext, RevivalPermit};
pub use service::{PaymentService, PaymentsConfig};
pub use start::{PaymentStartError, StartedPayment};
pub use webhook::WebhookError;
