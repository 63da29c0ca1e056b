//! The two files that `ops upgrade` writes beside the master keys. They list the tickets and orders
//! of release afaddab.

pub mod old_ids;
