//! Names of release afaddab that still work: configuration keys, variables and metrics.

mod metrics;
mod servers;
mod settings;
#[cfg(test)]
mod tests;
mod warnings;

pub use self::metrics::with_old_metrics;
pub use servers::{LegacySettings, advise_upgrade};
pub(crate) use settings::{crash_variable, old_variable_of};
pub(crate) use warnings::write_deferred_warnings;
pub use warnings::{DeferredWarnings, warn_renamed};
