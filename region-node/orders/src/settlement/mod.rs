//! The end of a concert: its archive, and personal data.

pub mod archive;
pub mod archive_cleanup;
pub mod archived_draws;
pub mod invoice_recipients;
pub mod people;
