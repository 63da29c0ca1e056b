//! Guest lists: reads them from tables, and keeps track of their import.

mod columns;
mod import;
mod rows;
#[cfg(test)]
mod tests;

pub use import::{GuestImport, GuestSums, ImportState, ListedGuest};
