//! Sign-in on the pages, by OpenID Connect's code flow, and sign-out.

mod action;
pub(crate) mod page;
mod return_path;
