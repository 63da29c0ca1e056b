//! The shop's settings: the part of `[seller]` that staff change in the console. The arbiters keep
//! them as one document, and a key that it lacks comes from each node's file.

mod colour;
mod document;
mod invoicing;
mod key;
mod logo;
mod report;

pub use colour::SellerColour;
pub use document::{ShopChange, ShopChangeRefused, ShopDocument, ShopSettings};
pub use invoicing::check_e_invoices;
pub use key::{ShopKey, ShopKeyKind, is_public_link, line_problem};
pub use logo::LogoFormat;
pub use report::{NodeShop, ShopLanguage, TestMailRequest};
