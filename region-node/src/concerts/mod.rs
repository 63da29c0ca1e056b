//! Concerts for buyers: list, search, details and calendar entry.

pub(crate) mod api;
pub(crate) mod calendar;
mod code_field;
mod concert_details;
pub(crate) mod concert_search;
pub(crate) mod concert_view;
mod description_links;
pub(crate) mod draw_notice;
pub(crate) mod embed;
mod event_data;
mod hall_view;
mod join_form;
mod list_view;
pub(crate) mod lookup;
mod notice_view;
pub(crate) mod on_hold;
mod opening;
pub(crate) mod page;
pub(crate) mod preview;
pub(crate) mod price_counts;
pub(crate) mod price_list;
mod ticket_box;
mod ticket_terms;
pub(crate) mod trip_choice;
pub(crate) mod waiting_list_form;
