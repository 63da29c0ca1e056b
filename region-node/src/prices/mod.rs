//! The choice of price categories for a hold. Its rules and statements are in [`orders::prices`].

mod action;
pub(crate) mod api;
pub(crate) mod page;
