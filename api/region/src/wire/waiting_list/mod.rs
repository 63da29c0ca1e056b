//! The bodies of the waiting list: a buyer's entry, the counts for operators, and the staff's
//! search.

pub mod counts;
pub(super) mod entry;
pub mod search;
