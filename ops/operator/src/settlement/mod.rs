//! The end of a concert: `ops concert settle`, `archive` and `find-payment`, and
//! `ops verify --archive`.
//!
//! The arbiters, or a standalone region, keep each concert's stage and refuse to skip one. These
//! commands do the work between the stages, and can be repeated after any failure.

pub mod account;
pub mod archive;
pub mod archived_draw;
pub mod concert_archive;
pub mod find_payment;
mod first_format;
pub mod settle;
pub mod stages;
