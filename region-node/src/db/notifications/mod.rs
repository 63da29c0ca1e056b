//! Notifications in the database: mails to buyers who gave an address, and messages to the seller's
//! own system.
//!
//! - [`contact`]: names and addresses.
//! - [`store`]: adds notifications in the transaction that they report, so that none is lost and
//!   none is sent for a change that was rolled back.
//! - [`delivery`]: claims them for one node and records the attempts.
//! - [`order`]: reads what a mail has to say.
//! - [`webhook_messages`]: messages to the seller's system, for operators.

pub mod contact;
pub mod delivery;
mod event;
pub mod order;
pub(in crate::db) mod store;
pub mod webhook_messages;

pub use event::{EnabledChannels, NotificationChannel, NotificationEvent};
