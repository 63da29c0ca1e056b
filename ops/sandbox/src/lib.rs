//! Substitutes for the outside services of a cluster, for `cargo ops up` and for tests.
//!
//! - [`payment_provider`] implements a part of Stripe's API and moves no money.
//! - `beacon` publishes the random values of draws, at the provider's address.
//! - [`mail_viewer`] receives mails over [`smtp`] and shows them in a browser.

mod beacon;
pub mod mail_viewer;
pub mod payment_provider;
pub mod smtp;
