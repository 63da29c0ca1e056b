//! The paid orders of all regions: their pages and forms, box office, door, invoices and exports.

mod action_form;
mod actions;
pub(crate) mod box_office_page;
pub(crate) mod door_page;
pub(crate) mod export;
pub(crate) mod invoices;
mod list_page;
mod order_page;
pub(crate) mod order_search;
pub(crate) mod seat_picker;
mod words;

pub(crate) use actions::{run_action, show_action};
pub(crate) use list_page::{find_orders, show_orders};
pub(crate) use order_page::{download_tickets, show_order};
