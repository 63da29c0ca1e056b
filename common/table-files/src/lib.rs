//! Reads CSV files, workbooks, seating plans and guest lists, for commands and console. Pure.

#[doc(hidden)]
pub mod cells;
#[doc(hidden)]
pub mod guests;
#[doc(hidden)]
pub mod heading;
#[doc(hidden)]
pub mod limits;
mod mistake;
#[doc(hidden)]
pub mod seats;
#[doc(hidden)]
pub mod table_kind;
#[doc(hidden)]
pub mod text;
mod upload;
#[doc(hidden)]
pub mod workbook;

#[doc(hidden)]
pub use mistake::{FileMistake, check_size};
#[doc(hidden)]
pub use upload::check_upload;
