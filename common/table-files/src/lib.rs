//! Reads CSV files, workbooks, seating plans and guest lists, for commands and console. Pure.

pub mod cells;
pub mod guests;
pub mod heading;
pub mod limits;
mod mistake;
pub mod seats;
pub mod table_kind;
pub mod text;
mod upload;
pub mod workbook;

pub use mistake::{FileMistake, check_size};
pub use upload::check_upload;
