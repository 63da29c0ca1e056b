//! `init`: derives secrets, the operator's profile and one bundle per site from one file.
//!
//! `source` reads the file into a `description`, and `rules` checks it, also against the `record`
//! of earlier runs. In a `rehearsal`, the servers check their own keys. Only then `credentials`
//! creates the missing secrets, `servers` configures each server, `bundle` packs them, and `steps`
//! says what to do with them.

mod alerts;
mod bundle;
mod command;
mod continuous_backup;
mod credentials;
mod description;
mod host;
mod live_key;
mod profile;
mod record;
mod rehearsal;
mod rules;
mod servers;
mod settings;
mod source;
mod steps;

pub use command::{InitArgs, run};
pub use rehearsal::ConfigChecker;

#[cfg(test)]
mod tests;
