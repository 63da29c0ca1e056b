//! The paid orders of all regions: their pages and forms, box office, door, invoices and exports.

mod action_form;
mod actions;
pub(crate) mod box_office_page;
pub(crate) mod door_page;
mod erasure;
pub(crate) mod export;
mod failed_refunds;
pub(crate) mod guest_list_page;
pub(crate) mod invoices;
mod list_page;
mod order_page;
pub(crate) mod order_search;
pub(crate) mod other_seats;
pub(crate) mod review_page;
pub(crate) mod seat_picker;
mod till_page;
pub(crate) mod waiting_list_page;
mod words;

pub(crate) use actions::{get_sum_script, run_action, show_action};
pub(crate) use erasure::{erase_buyer, show_erasure};
pub(crate) use failed_refunds::{resolve_failed, show_failed};
pub(crate) use list_page::{find_orders, show_orders};
pub(crate) use order_page::{download_tickets, show_order};
pub(crate) use till_page::show_till;
