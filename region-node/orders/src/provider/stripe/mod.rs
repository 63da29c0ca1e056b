//! Stripe's routes, forms, event names, error codes and signatures. The rest of the node uses the
//! types of [`super`] and [`super::provider_event`].
//! The calls about refunds and disputes are in [`crate::payments::refunds`].
//!
//! What audits and definitions need too is in [`region_api::payment_provider`].

mod client;
mod diagnosis;
mod errors;
pub mod events;
mod methods;
pub(crate) mod objects;
mod opening;
mod payers;
mod payments;
pub(crate) mod saved_cards;
pub mod signature;
mod trials;

pub use client::{StripeClient, StripeClientError};
pub use methods::{check_methods, refund_days};
pub use opening::CHECKOUT_ORIGIN;
pub use trials::{ProviderTrial, TriedPage};
