//! Whether a buyer may have a product now, and at which price. Pure.
//!
//! Joins, entries of draws, entries of waiting lists and their calls all ask [`PermitCheck`]. It
//! knows neither stock nor earlier orders: those are the allocator's.

mod buyer_codes;
mod check;
#[cfg(test)]
mod tests;

pub use buyer_codes::{BuyerCode, BuyerCodes, KeptCodes};
pub use check::{Permit, PermitCheck, PermitRefusal};
