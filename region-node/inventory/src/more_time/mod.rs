//! More time: a buyer may extend a hold once.

mod sql;

pub(crate) use sql::STATEMENTS;
pub use sql::extend;
