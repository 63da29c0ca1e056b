//! The ledger pages of the operators' API, from which `ops verify` recomputes all numbers.

mod page;
mod rows;

pub use page::*;
pub use rows::*;
