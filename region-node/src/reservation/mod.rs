//! One reservation from the queue to its end: status, cancellation and page.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod copied_reservations;
pub(crate) mod event_streams;
mod held_view;
pub(crate) mod home;
mod linked_order;
pub(crate) mod page;
mod queued_view;
pub(crate) mod receipt_view;
pub(crate) mod reservation_lookup;
pub(crate) mod reservation_view;
