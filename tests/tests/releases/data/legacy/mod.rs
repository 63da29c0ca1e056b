//! `ops upgrade` converts a local cluster that release afaddab wrote, and `ops up` sells on.

mod buyers;
mod conversion;
mod old_home;

pub(super) use conversion::check;
