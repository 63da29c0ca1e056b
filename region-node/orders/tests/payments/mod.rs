//! Tests of payments with a real PostgreSQL and the sandbox provider: every decision about a
//! payment, faults of the provider, races, and the check of tickets at the venue.

mod amounts;
mod checkout;
mod contacts;
mod disputes;
mod expiry;
mod invoice_corrections;
mod invoices;
mod money_property;
mod opening;
mod order_state;
mod outages;
mod overload;
mod ownership;
mod paid_order;
mod passes;
mod payers;
mod payment_region;
mod prices;
mod provider_limits;
mod refunds;
mod restore_search;
mod returns;
mod reversals;
mod seats;
mod settlement;
mod tickets;
