//! [`Money`] as people read and write it. Codes and decimals are those of ISO 4217.

mod format;
mod parse;

pub use format::amount_text;
pub use parse::MoneyError;
