//! The rules for changes of concerts with a draw, and the versions of their entries and snapshots.

use arbiter_raft::raft::StateMachine as _;
use quota_protocol::{Incarnation, QuotaCommand, Tickets};
use region_api::{Timestamp, wire::ConcertDefinition};
use serde_json::{Value, json};

use super::{EntryOutcome, ReplicatedState};
use crate::{
    format_version::read_version,
    log_entry::{EntryPayload, LogEntry, OperatorCommand, OperatorRequest, OperatorRequestId},
};

pub(super) const BEFORE: &str = "2029-12-01T00:00:00Z";
const OPENS: &str = "2030-01-01T00:00:00Z";
pub(super) const DURING: &str = "2030-01-05T00:00:00Z";
const AFTER: &str = "2030-01-11T00:00:00Z";

fn time(text: &str) -> Timestamp {
    text.parse().unwrap()
}

/// A concert in the draw `tour`, with these fields replaced.
pub(super) fn definition(concert: &str, changes: Value) -> ConcertDefinition {
    let mut fields = json!({
        "concert": concert, "title": "T", "sale_opens_at": "2030-01-10T00:00:00Z",
        "draw": {"name": "tour", "entry_opens_at": OPENS},
        "tiers": [{"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": 10}],
    });
    fields.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    serde_json::from_value(fields).unwrap()
}

pub(super) fn put(concert: &str, changes: Value) -> OperatorCommand {
    let definition = Box::new(definition(concert, changes));
    OperatorCommand::PutConcert { concert: concert.parse().unwrap(), definition }
}

pub(super) fn import(concerts: &[&str], changes: &Value) -> OperatorCommand {
    let definitions = concerts.iter().map(|it| definition(it, changes.clone())).collect();
    OperatorCommand::ImportConcerts { definitions, replaces: Vec::new() }
}

fn set_total(to: u32) -> OperatorCommand {
    let (from, to) = (Tickets::from_u32(10), Tickets::from_u32(to));
    OperatorCommand::Quota(QuotaCommand::SetTotal { pool: "one/A".parse().unwrap(), from, to })
}

pub(super) fn entry(at: &str, order: OperatorCommand) -> Vec<u8> {
    let id = OperatorRequestId(uuid::Uuid::new_v4().as_u128());
    let request = OperatorRequest { id, who: "ann".to_owned(), order };
    LogEntry::new(time(at).ms(), EntryPayload::Request(request)).encode().unwrap()
}

/// Whether the command changed anything.
pub(super) fn apply(state: &mut ReplicatedState, at: &str, order: OperatorCommand) -> bool {
    let outcome = state.apply(&entry(at, order)).unwrap().outcome;
    matches!(outcome, EntryOutcome::Request(effect) if effect.result().changed)
}

/// The regions east and west have started, and south has not.
pub(super) fn state_with(concerts: &[&str]) -> ReplicatedState {
    let mut state = ReplicatedState::default();
    let register = |region: &str| {
        json!({"register": {"region": region, "incarnation": 0, "epoch_as_read": 0,
            "identity": "1:1:00000000000000000000000000000001", "database": null}})
    };
    let commands = [register("east"), register("west"), json!({"add_region": {"region": "south"}})];
    let work = serde_json::from_value(json!({"quota": commands})).unwrap();
    state.apply(&LogEntry::new(5, work).encode().unwrap()).unwrap();
    assert!(apply(&mut state, BEFORE, import(concerts, &json!({}))));
    state
}

/// The first refusal, or an empty text. The regions in `done` have ended the draw.
pub(super) fn refusal(
    state: &ReplicatedState,
    at: &str,
    command: &OperatorCommand,
    done: &[&str],
) -> String {
    let changes = state.draw_changes(command);
    let refused =
        state.refused_draw_changes(&changes, time(at), &|it, _| done.contains(&it.as_str()));
    refused.first().map(|(_, error)| error.to_string()).unwrap_or_default()
}

#[test]
fn totals_and_limits_are_frozen_from_the_entry_until_all_regions_are_done() {
    let state = state_with(&["one"]);
    let limit = json!({"max_per_person": 2});
    let change = OperatorCommand::ChangeConcert {
        concert: "one".parse().unwrap(),
        replaces: Box::new(definition("one", json!({}))),
        definition: Box::new(definition("one", limit.clone())),
    };
    for command in [put("one", limit.clone()), import(&["one"], &limit), change, set_total(20)] {
        let refusal = |at, done| refusal(&state, at, &command, done);
        assert_eq!(refusal(BEFORE, &[]), "");
        assert!(refusal(OPENS, &["east", "west"]).contains("cannot change"), "{command:?}");
        assert!(refusal(AFTER, &[]).ends_with("east has not reported that"));
        assert!(refusal(AFTER, &["east"]).ends_with("west has not reported that"));
        assert_eq!(refusal(AFTER, &["east", "west"]), "");
    }
    for harmless in [put("one", json!({})), put("one", json!({"title": "U"})), set_total(10)] {
        assert_eq!(refusal(&state, DURING, &harmless, &[]), "");
    }
}

#[test]
fn a_draw_is_neither_removed_nor_added_once_it_matters() {
    let mut state = state_with(&["one"]);
    let without = json!({"draw": null});
    assert_eq!(refusal(&state, BEFORE, &put("one", without.clone()), &[]), "");
    let removed = refusal(&state, AFTER, &put("one", without.clone()), &["east", "west"]);
    assert_eq!(removed, "draw: cannot change once its entry has opened");

    assert!(apply(&mut state, BEFORE, put("plain", without.clone())));
    assert!(state.draw_changes(&put("other", without)).is_empty());
    let own = json!({"draw": {"entry_opens_at": OPENS}});
    assert!(refusal(&state, AFTER, &put("plain", own.clone()), &[]).contains("sale has opened"));
    assert!(refusal(&state, AFTER, &put("new", own), &[]).contains("close in the past"));
}

#[test]
fn the_concerts_of_a_shared_draw_change_its_times_only_together() {
    let mut state = state_with(&["one", "two"]);
    let later = json!({"draw": {"name": "tour", "entry_opens_at": DURING}});
    assert!(refusal(&state, BEFORE, &put("one", later.clone()), &[]).contains("the same times"));
    assert_eq!(refusal(&state, BEFORE, &import(&["one", "two"], &later), &[]), "");

    let third = put("three", json!({}));
    assert_eq!(refusal(&state, BEFORE, &third, &[]), "");
    assert!(refusal(&state, DURING, &third, &[]).contains("no concert can be added"));
    let at_once = json!({"draw": {"name": "other", "entry_opens_at": OPENS}});
    assert_eq!(refusal(&state, DURING, &import(&["a", "b"], &at_once), &[]), "");

    assert!(apply(&mut state, BEFORE, OperatorCommand::SetHashKey { key: 2 }));
    assert!(refusal(&state, BEFORE, &third, &[]).contains("different keys"));
    for concert in ["one", "two"] {
        assert!(apply(&mut state, BEFORE, put(concert, json!({"draw": null}))));
    }
    assert_eq!(state.draw_concerts(&"tour".parse().unwrap()).count(), 0);
}

#[test]
fn a_draw_ends_with_the_last_of_its_sales_and_a_reopening_leaves_it_time() {
    let mut state = state_with(&["one", "two"]);
    let [one, two] = ["one", "two"].map(|name| name.parse().unwrap());
    assert!(apply(
        &mut state,
        DURING,
        OperatorCommand::PauseConcert { concert: one, paused: true }
    ));
    assert!(apply(&mut state, DURING, OperatorCommand::CloseConcert { concert: one }));
    assert_ne!(refusal(&state, DURING, &set_total(20), &[]), "");
    assert!(apply(&mut state, DURING, OperatorCommand::CancelConcert { concert: two }));
    assert_eq!(refusal(&state, DURING, &set_total(20), &[]), "");

    let reopen =
        |at| OperatorCommand::ReopenConcert { concert: one, sale_closes_at: Some(time(at)) };
    assert!(!apply(&mut state, DURING, reopen("2030-01-10T00:06:14Z")));
    assert_eq!(state.concert(&one).unwrap().definition.sale_closes_at, None);
    assert!(apply(&mut state, DURING, reopen("2030-01-10T00:06:15Z")));
}

#[test]
fn the_draw_of_a_cancelled_concert_runs_until_all_regions_are_done_or_all_sales_have_ended() {
    let mut state = state_with(&["one", "two"]);
    let cancel = |name: &str| OperatorCommand::CancelConcert { concert: name.parse().unwrap() };
    let runs = |state: &ReplicatedState, at, done: &[&str]| {
        let one = "one".parse().unwrap();
        state.running_draw(&one, time(at), &|it, _| done.contains(&it.as_str())).is_some()
    };
    assert!(apply(&mut state, DURING, cancel("one")));
    assert!(runs(&state, DURING, &["east", "west"]) && runs(&state, AFTER, &["east"]));
    assert!(!runs(&state, AFTER, &["east", "west"]));
    assert!(apply(&mut state, DURING, cancel("two")));
    assert!(!runs(&state, DURING, &[]));
}

#[test]
fn restored_arbiters_accept_the_draws_that_their_backup_lacks() {
    let backup = state_with(&["one"]).to_json();
    let regions = vec!["east".parse().unwrap()];
    let state = ReplicatedState::restored(&backup, Incarnation::default(), 7, regions).unwrap();
    for command in [put("two", json!({})), set_total(20)] {
        assert_eq!(refusal(&state, AFTER, &command, &[]), "");
    }
    let other_times = json!({"draw": {"name": "tour", "entry_opens_at": DURING}});
    assert!(refusal(&state, AFTER, &put("two", other_times), &[]).contains("the same times"));
}

#[test]
fn entries_and_snapshots_have_the_base_version_with_and_without_a_draw() {
    for changes in [json!({"draw": null}), json!({})] {
        let mut state = ReplicatedState::default();
        for command in [import(&["one"], &changes), put("one", changes.clone())] {
            assert_eq!(read_version(&entry(BEFORE, command.clone())).unwrap(), 14);
            apply(&mut state, BEFORE, command);
        }
        assert_eq!(read_version(&state.snapshot()).unwrap(), 14);
        let mut restored = ReplicatedState::default();
        restored.restore(&state.snapshot()).unwrap();
        assert_eq!(restored, state);
    }
    assert_eq!(LogEntry::new(5, EntryPayload::KeepBackupRegions {}).version, 14);
}

#[test]
fn a_draw_skips_a_region_once_after_its_close_and_never_the_last_one() {
    let mut state = state_with(&["one", "two"]);
    let skip = |draw: &str, region: &str| OperatorCommand::SkipRegion {
        draw: draw.parse().unwrap(),
        region: region.parse().unwrap(),
    };
    for (at, draw, region, is_stored) in [
        (DURING, "tour", "west", false),
        (AFTER, "one", "west", false),
        (AFTER, "tour", "south", false),
        (AFTER, "tour", "west", true),
        ("2030-01-12T00:00:00Z", "tour", "west", false),
        (AFTER, "tour", "east", false),
    ] {
        assert_eq!(apply(&mut state, at, skip(draw, region)), is_stored, "{at} {draw} {region}");
    }
    assert!(apply(&mut state, AFTER, put("one", json!({"title": "U"}))));
    for order in state.concerts(..) {
        assert_eq!(order.skipped_regions, [("west".parse().unwrap(), time(AFTER))].into());
    }

    assert_eq!(read_version(&entry(AFTER, skip("tour", "west"))).unwrap(), 15);
    assert_eq!(read_version(&state.snapshot()).unwrap(), 15);
    let mut restored = ReplicatedState::default();
    restored.restore(&state.snapshot()).unwrap();
    assert_eq!(restored, state);
}
