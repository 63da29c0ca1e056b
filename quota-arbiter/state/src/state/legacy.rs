//! Converts entries and snapshots, and applies converted entries by the rules of afaddab.
//!
//! Members have their snapshots at different entries, so one replays what another has in its
//! snapshot. Invariant: applying a converted entry to a converted state gives the conversion of the
//! state that afaddab reached. Such an entry therefore leaves nothing that afaddab's snapshots
//! lack: no operator's action, no time of a write-off or reopening, no order of concerts' changes.
//!
//! Converted entries precede all others. A leader answers regions only after an entry of its own
//! term, so no region sees the concerts' versions while they are still renumbered.

use arbiter_api::{
    ConcertOrder, TicketPlace,
    concerts::legacy::{check_change, is_ignored_grant},
};
use arbiter_raft::raft::StateMachine as _;
use quota_protocol::{CommandOutcome, ConcertId, command::CommandIgnored};
use region_api::{Timestamp, wire::ConcertDefinition};
use serde::Deserialize;
use serde_json::Value;

use crate::{
    log_entry::{EntryPayload, LogEntry, OperatorCommand, OperatorRequest, UnreadableEntry},
    state::{
        AnsweredRequest, AppliedEntry, ChangeSet, CommandEffect, CommandResult, EntryOutcome,
        ReplicatedState, operator_commands::EffectResult, replicated_state::command_digest,
        sold_tickets::SoldBefore,
    },
};

/// A converted entry is the original inside this JSON object. Programs without the old rules cannot
/// read it, and stop.
const ENVELOPE_START: &[u8] = br#"{"version":2,"afaddab":"#;
const ENVELOPE_END: &[u8] = b"}";

/// Replaces the explanations of remembered requests, which afaddab worded differently.
const RESULT_MESSAGE: &str = "release afaddab answered this request before the upgrade";

const IGNORED_GRANT: CommandOutcome = CommandOutcome::Ignored(CommandIgnored::RegionTakesNoGrants);

/// An entry as afaddab wrote it.
#[derive(Deserialize)]
pub struct OriginalEntry {
    pub proposed_at_ms: u64,
    pub work: Value,
}

pub fn convert_entry(original: &[u8]) -> Result<Vec<u8>, String> {
    decode(original).map_err(|error| error.to_string())?;
    Ok([ENVELOPE_START, original, ENVELOPE_END].concat())
}

pub fn convert_snapshot(original: &[u8]) -> Result<Vec<u8>, String> {
    let mut state = ReplicatedState::default();
    state.restore(original).map_err(|error| error.to_string())?;
    for answered in state.requests.values_mut() {
        answered.result.message = RESULT_MESSAGE.to_owned();
    }
    Ok(state.snapshot())
}

/// The entry of afaddab inside a converted one; `None` for all other entries.
pub fn original_entry(entry: &[u8]) -> Option<&[u8]> {
    entry.strip_prefix(ENVELOPE_START)?.strip_suffix(ENVELOPE_END)
}

/// `None` for a list of members that have a log. The members' disks have replaced these lists.
fn decode(original: &[u8]) -> Result<Option<LogEntry>, UnreadableEntry> {
    LogEntry::decode(original).map(Some).or_else(|error| {
        let entry = serde_json::from_slice::<OriginalEntry>(original);
        if entry.is_ok_and(|entry| entry.work["seen"].is_array()) { Ok(None) } else { Err(error) }
    })
}

/// Applies the result of [`original_entry`].
pub(super) fn apply_entry(
    state: &mut ReplicatedState,
    original: &[u8],
) -> Result<AppliedEntry, UnreadableEntry> {
    let mut changes = ChangeSet::default();
    let Some(LogEntry { proposed_at_ms, work, .. }) = decode(original)? else {
        return Ok(AppliedEntry { outcome: EntryOutcome::Noted, changes });
    };
    let outcome = match &work {
        EntryPayload::Quota(commands) => {
            let sold = SoldBefore::of(&state.issuer, commands);
            let mut outcomes = Vec::new();
            for command in commands {
                outcomes.push(match is_ignored_grant(&state.issuer, command) {
                    true => IGNORED_GRANT,
                    false => state.apply_quota_command(command, &mut changes),
                });
            }
            changes.sold = sold.compare(&state.issuer, proposed_at_ms);
            EntryOutcome::Quota(outcomes)
        }
        EntryPayload::Request(request) if state.answered(&request.id).is_none() => {
            EntryOutcome::Request(apply_new_request(state, proposed_at_ms, request, &mut changes))
        }
        // The rules for the bootstrap and for repeated requests are the same.
        _ => return state.apply(original),
    };
    Ok(AppliedEntry { outcome, changes })
}

fn apply_new_request(
    state: &mut ReplicatedState,
    proposed_at_ms: u64,
    request: &OperatorRequest,
    changes: &mut ChangeSet,
) -> CommandEffect {
    changes.operator = Some(request.who.clone());
    let effect = match &request.order {
        OperatorCommand::PutConcert { concert, definition } => {
            put_concert(state, concert, definition, changes).unwrap_or_else(CommandEffect::Refused)
        }
        OperatorCommand::Move {
            pool,
            from: TicketPlace::Pool,
            to: TicketPlace::Region(region),
            ..
        } if state.issuer.is_draining(region) && state.issuer.pools().contains_key(pool) => {
            CommandEffect::Quota(IGNORED_GRANT)
        }
        other => state.execute(Timestamp::from_ms(proposed_at_ms), other, changes),
    };

    state.written_off_at.clear();
    if !changes.concerts.is_empty() {
        for order in state.concerts.values_mut() {
            order.version = 0;
        }
        state.index_concerts();
    }

    let result = CommandResult { message: RESULT_MESSAGE.to_owned(), ..effect.result() };
    let (operator, digest) = (request.who.clone(), command_digest(request));
    state.remember(request.id, AnsweredRequest { operator, proposed_at_ms, digest, result });
    effect
}

/// Creates the pools at once, also long before the sale, and never closes or reopens a sale.
fn put_concert(
    state: &mut ReplicatedState,
    concert: &ConcertId,
    definition: &ConcertDefinition,
    changes: &mut ChangeSet,
) -> EffectResult {
    let before = state.concert(concert);
    if let Some(before) = before {
        check_change(definition, &before.definition)?;
        if before.definition == *definition {
            return Ok(CommandEffect::unchanged(RESULT_MESSAGE));
        }
    }
    let closed_at = before.and_then(|before| before.closed_at);

    for command in state.commands_for_totals(concert, definition, definition.sale_opens_at)? {
        state.issuer.apply(&command);
    }
    let order = ConcertOrder { closed_at, ..ConcertOrder::new(*concert, definition.clone()) };
    state.concerts.insert(*concert, Box::new(order));
    state.note_concert_change(concert, changes);
    Ok(CommandEffect::changed(RESULT_MESSAGE))
}
