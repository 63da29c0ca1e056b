//! Money and tickets: payments, refunds, tickets, notifications and the settlement.

#[doc(hidden)]
pub mod back_office;
#[doc(hidden)]
pub mod continuation;
#[deprecated = "kept for programs written against earlier releases"]
mod deprecated;
pub mod export;
pub mod history;
pub mod invoices;
pub mod limits;
#[doc(hidden)]
pub mod list_entries;
mod name_words;
pub mod notifications;
#[doc(hidden)]
pub mod order_access;
pub mod payments;
pub mod prices;
pub mod provider;
mod retention;
mod retry_after;
#[doc(hidden)]
pub mod revenue;
#[doc(hidden)]
pub mod review;
pub mod settlement;
pub mod statement_list;
#[doc(hidden)]
pub mod ticket_names;
pub mod tickets;
pub mod traces;
