//! Release afaddab: the rules for its log entries, which arbiters and `verify` both replay, and a
//! field of its answers.

use quota_protocol::{Issuer, QuotaCommand};
use region_api::{InvalidField, wire::ConcertDefinition};
use serde::{Serialize, Serializer};

use super::ConcertOrder;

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

#[derive(Serialize)]
struct OrderWithClosingTime<'a> {
    #[serde(flatten)]
    order: &'a ConcertOrder,
    #[serde(skip_serializing_if = "Option::is_none")]
    closed_at: Option<()>,
}

/// Writes `"closed_at": null` for concerts that are not closed.
pub(super) fn with_closed_at<S: Serializer>(
    orders: &[ConcertOrder],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(orders.iter().map(|order| OrderWithClosingTime {
        order,
        closed_at: order.closed_at.is_none().then_some(()),
    }))
}
