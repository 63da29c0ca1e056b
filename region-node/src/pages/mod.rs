//! Parts that all pages share: frame, assets and the cache of public pages.
//!
//! A feature's page calls the same action as its JSON handler, and renders the result with a
//! template from `web/`. Every page works without scripts: forms are posted and answered with a
//! redirect.

pub(crate) mod assets;
pub(crate) mod billing_form;
pub(crate) mod contact_form;
mod contact_state;
pub(crate) mod frame;
mod language_links;
pub(crate) mod mailbox_wait;
pub(crate) mod name_fields;
pub(crate) mod order_page;
pub(crate) mod poster;
pub(crate) mod prepared_parts;
pub(crate) mod price_form;
pub(crate) mod public_pages;
mod response;
pub(crate) mod seat_picker;
pub(crate) mod server_clock;
mod title_style;
pub(crate) mod typed_links;
pub(crate) mod widget_policy;
