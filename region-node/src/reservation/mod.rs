//! One reservation from the queue to its end: status, cancellation and page.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod card_view;
pub(crate) mod conditions;
pub(crate) mod copied_reservations;
pub(crate) mod draw_result;
pub(crate) mod draw_view;
pub(crate) mod event_streams;
mod held_view;
pub(crate) mod home;
mod invoice_parts;
pub(crate) mod kept_invoices;
pub(crate) mod linked_order;
mod lost_order;
mod name_parts;
mod offered_hold;
pub(crate) mod order_terms;
pub(crate) mod page;
mod price_choice_view;
mod price_rows;
pub(crate) mod queue_place;
mod queued_view;
pub(crate) mod receipt_view;
pub(crate) mod reservation_lookup;
pub(crate) mod reservation_view;
pub(crate) mod visit_pass;
pub(crate) mod visit_view;
