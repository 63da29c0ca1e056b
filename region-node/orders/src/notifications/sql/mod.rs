//! Notifications in the database: mails to buyers who gave an address, and messages to the seller's
//! own system.
//!
//! - [`contact`]: names and addresses. `contact_writer`: those of a crowd, in batches.
//! - [`store::notifications`]: adds them in the transaction that they report, so that none is lost
//!   and none is sent for a change that was rolled back.
//! - [`delivery`]: claims them for one node and records the attempts.
//! - [`order`]: reads what a mail has to say. `draw_entry`: the same for reserves and losers.
//!   `away_buyer`: for a buyer who is away. `mail_reads`: these reads for several mails at once.
//! - `order_links`, `moved_concerts`: mails on request, and about a new date or venue.
//!   `codes_mails`: those about late codes.
//! - [`webhook_messages`]: messages to the seller's system, for operators.

pub mod away_buyer;
pub(crate) mod codes_mails;
pub mod contact;
pub mod contact_writer;
pub mod delivery;
pub(crate) mod draw_entry;
pub(crate) mod mail_reads;
pub(crate) mod moved_concerts;
pub mod order;
pub mod order_links;
pub mod ticket_mail;
pub mod webhook_messages;
