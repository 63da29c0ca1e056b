//! More time: a buyer may extend a hold once.

pub mod offer;
mod sql;

pub(crate) use sql::STATEMENTS;
pub use sql::extend;
#[doc(hidden)]
pub use sql::extend_until;
