//! More time: a buyer may extend a hold once.

pub mod offer;
mod sql;

pub(crate) use sql::STATEMENTS;
pub use sql::extend;
pub use sql::extend_until;
