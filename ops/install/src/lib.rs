//! `init`: derives secrets, the operator's profile and one bundle per site from one file.
//!
//! `source` reads the file into a `description`, and `rules` checks it, also against the `record`
//! of earlier runs. Nothing is written before that. Then `credentials` creates the missing secrets,
//! `servers` configures each server, `bundle` packs them, and `steps` says what to do with them.

mod bundle;
mod command;
mod credentials;
mod description;
mod host;
mod profile;
mod record;
mod rules;
mod servers;
mod settings;
mod source;
mod steps;

pub use command::{InitArgs, run};

#[cfg(test)]
mod tests;
