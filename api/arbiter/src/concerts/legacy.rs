//! Release afaddab: the rules for its log entries, which arbiters and `verify` both replay.

use quota_protocol::{Issuer, QuotaCommand};
use region_api::{InvalidField, wire::ConcertDefinition};

/// Whether the command is a grant to a draining region, which afaddab ignored.
pub fn is_ignored_grant(issuer: &Issuer, command: &QuotaCommand) -> bool {
    matches!(command, QuotaCommand::GrantUpTo { region, .. } if issuer.is_draining(region))
}

/// Like [`ConcertDefinition::check_change`], but `shards` may be set later. The definition itself
/// passed the checks of afaddab before it entered the log, and need not pass the present ones.
pub fn check_change(
    definition: &ConcertDefinition,
    before: &ConcertDefinition,
) -> Result<(), InvalidField> {
    let shards = before.shards.or(definition.shards);
    definition.check_change(&ConcertDefinition { shards, ..before.clone() })
}
