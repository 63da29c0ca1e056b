//! Concerts for buyers: list, search, details and calendar entry.

pub(crate) mod api;
pub(crate) mod calendar;
pub(crate) mod concert_search;
pub(crate) mod concert_view;
pub(crate) mod lookup;
pub(crate) mod page;
