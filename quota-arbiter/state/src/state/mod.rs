//! The replicated state: the issuer, the concerts, the members' addresses and the latest operators'
//! requests. Applying a log entry depends on nothing but the entry and this state: no clock, no
//! configuration, no random order.

mod backup_plan;
#[cfg(test)]
mod catalogue_tests;
mod change_set;
#[cfg(test)]
mod channel_tests;
mod channels;
mod compression;
mod concert_import;
mod concert_versions;
mod continuation;
#[cfg(test)]
mod draft_tests;
#[cfg(test)]
mod draw_tests;
mod draws;
pub mod legacy;
mod messages;
mod operator_actions;
mod operator_commands;
mod pools;
mod replicated_state;
mod revoked_keys;
mod sale_commands;
#[cfg(test)]
mod seat_tests;
mod seats;
#[cfg(test)]
mod setting_tests;
mod settlement;
mod skipped_regions;
mod sold_tickets;
mod standbys;
mod team_commands;
#[cfg(test)]
mod team_tests;
#[cfg(test)]
mod tests;

pub use backup_plan::BackupPlan;
pub use change_set::ChangeSet;
pub use compression::snapshot_json;
pub use concert_versions::ConcertChangesPage;
pub use continuation::ContinuedRegion;
pub use draws::{DefinitionChanges, draw_of};
pub use operator_actions::OperatorActions;
pub use operator_commands::{CommandEffect, OperatorCommandRefused};
pub use replicated_state::{
    AnsweredRequest, AppliedEntry, CommandResult, EntryOutcome, POOL, ReplicatedState,
    RestoreRefused, SnapshotError,
};
pub use sold_tickets::SoldTickets;
