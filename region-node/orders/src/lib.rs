//! Money and tickets: payments, refunds, tickets, notifications and the settlement.

pub mod back_office;
pub mod continuation;
pub mod export;
pub mod history;
pub mod invoices;
pub mod limits;
mod name_words;
pub mod notifications;
pub mod order_access;
pub mod payments;
pub mod prices;
pub mod provider;
mod retention;
mod retry_after;
pub mod revenue;
pub mod review;
pub mod settlement;
pub mod statement_list;
pub mod ticket_names;
pub mod tickets;
pub mod traces;
pub mod waiting_list;
