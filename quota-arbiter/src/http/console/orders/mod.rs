//! The paid orders of all regions: their list, the page of one order, and its forms.

mod action_form;
mod actions;
mod list_page;
mod order_page;
mod words;

pub(super) use actions::{run_action, show_action};
pub(super) use list_page::{find_orders, show_orders};
pub(super) use order_page::{download_tickets, show_order};
