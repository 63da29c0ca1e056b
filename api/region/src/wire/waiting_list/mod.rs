//! The bodies of the waiting list: a buyer's entry, and the counts for operators. The staff's
//! search is in `export`.

pub mod counts;
pub(super) mod entry;
