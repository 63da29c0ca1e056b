//! `/console/shop`: the shop's settings, and the state of payments, mails and backups.

mod form;
pub(crate) mod page;
pub(crate) mod preview;
mod services;
#[cfg(test)]
mod tests;
