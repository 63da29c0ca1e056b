//! The entries of waiting lists as buyers make, confirm and leave them. `inventory` serves them.

pub mod changes;
pub(crate) mod confirmations;
pub(crate) mod first_entries;
pub mod link;
pub(crate) mod mail_limit;
pub mod sizes;
pub mod stored;
pub mod writer;
