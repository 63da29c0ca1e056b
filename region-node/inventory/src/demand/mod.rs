//! The demand for a concert: the people who asked for tickets, and what became of them.
//!
//! Most losers of a rush have no row, so each node records the joins that it answers. A count
//! compares these with the books. Nothing here decides a sale.

pub(crate) mod count;
mod join_log;

pub use count::count_demand;
pub use join_log::JoinLog;
