//! Cache of concerts: definition, stock and queue.
//!
//! It holds the active concerts, the newest and the halted ones, those that open soon, and those
//! that requests have asked for lately. Requests read a snapshot without waiting. One task loads
//! what they miss ([`loader`]), another keeps the cache current ([`refresh`]); requests never query
//! a concert themselves. While the database or Redis is unavailable, the old snapshot remains in
//! use and states its age.

mod adjacent_seats;
pub(crate) mod all_on_hold;
pub mod buyer_reservations;
mod concert_catalog;
pub mod concert_lists;
mod concert_products;
mod concert_seats;
pub mod concert_view;
pub(crate) mod deferred_queue_fronts;
mod kept_tickets;
pub mod known_buyers;
mod loader;
mod refresh;
pub mod revocations;
pub mod status;
pub mod status_reader;
mod view_builder;

pub use concert_catalog::{CatalogError, ConcertCatalog, ConcertViews, run};
