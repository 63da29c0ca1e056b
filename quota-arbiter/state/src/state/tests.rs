//! Requests, concerts and snapshots of the replicated state.

use arbiter_raft::raft::StateMachine as _;
use quota_protocol::{CommandOutcome, ConcertId, Incarnation, QuotaCommand, RegionId, Tickets};
use region_api::{Code, Timestamp};

use super::*;
use crate::{
    limits::{ACTIONS_PER_PAGE_MAX_BYTES, REQUESTS_REMEMBERED_MAX},
    log_entry::{
        ClusterBootstrap, EntryPayload, LogEntry, MemberAddress, OperatorCommand, OperatorRequest,
        OperatorRequestId,
    },
};

fn entry(state: &mut ReplicatedState, work: EntryPayload) -> AppliedEntry {
    state.apply(&LogEntry::new(5, work).encode().unwrap()).unwrap()
}

fn order(state: &mut ReplicatedState, id: u128, order: OperatorCommand) -> EntryOutcome {
    entry(
        state,
        EntryPayload::Request(OperatorRequest {
            id: OperatorRequestId(id),
            who: "ann".to_owned(),
            order,
        }),
    )
    .outcome
}

fn create(total: u32) -> OperatorCommand {
    OperatorCommand::Quota(QuotaCommand::CreatePool {
        pool: "demo/A".parse().unwrap(),
        total: Tickets::from_u32(total),
        seats: None,
    })
}

fn concert(title: &str, tiers: &[(&str, u64)]) -> OperatorCommand {
    let tiers = tiers.iter().map(|(tier, total)| {
        serde_json::json!({"tier": tier, "price": {"amount": 100,
            "currency": "EUR"}, "total": total})
    });
    let definition = serde_json::json!({
        "title": title, "sale_opens_at": "2030-01-01T00:00:00Z", "tiers": tiers.collect::<Vec<_>>(),
        "weights": {"east": 3},
    });
    let definition = Box::new(serde_json::from_value(definition).unwrap());
    OperatorCommand::PutConcert { concert: "demo".parse().unwrap(), definition }
}

fn result_of(outcome: EntryOutcome) -> CommandResult {
    match outcome {
        EntryOutcome::Request(effect) => effect.result(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_repeated_request_is_applied_once_and_gets_the_same_answer() {
    let mut state = ReplicatedState::default();
    assert_eq!(
        order(&mut state, 1, create(10)),
        EntryOutcome::Request(CommandEffect::Quota(CommandOutcome::Done))
    );
    let EntryOutcome::Repeated(before) = order(&mut state, 1, create(10)) else {
        panic!("done twice")
    };
    assert!(before.result.changed && before.operator == "ann");
    assert_eq!(order(&mut state, 1, create(99)), EntryOutcome::OtherContent);
    assert_eq!(result_of(order(&mut state, 2, create(99))).refused, Some(Code::Conflict));
}

#[test]
fn old_requests_are_dropped_in_order_and_recent_ones_survive_a_snapshot() {
    let mut state = ReplicatedState::default();
    for id in 0..REQUESTS_REMEMBERED_MAX as u128 + 1 {
        order(&mut state, id, create(10));
    }
    order(&mut state, 5_000, concert("A night", &[("A", 10), ("B", 5)]));
    assert!(state.answered(&OperatorRequestId(0)).is_none());
    assert!(state.answered(&OperatorRequestId(2)).is_some());
    let mut other = ReplicatedState::default();
    other.restore(&state.snapshot()).unwrap();
    assert_eq!(other, state);
    assert!(matches!(other.restore(br#"{"version":99}"#), Err(SnapshotError::Version(99))));
    assert_eq!(other, state);
}

#[test]
fn a_concert_is_stored_completely_or_not_at_all() {
    let mut state = ReplicatedState::default();
    assert!(result_of(order(&mut state, 1, concert("A night", &[("A", 10), ("B", 5)]))).changed);
    assert_eq!(state.concerts_version(), 1);
    assert!(!result_of(order(&mut state, 2, concert("A night", &[("A", 10), ("B", 5)]))).changed);
    assert_eq!(state.concerts_version(), 1);
    // Four tickets of tier B are granted, so its total cannot shrink to one. The total of tier A
    // must not grow then either.
    let region: RegionId = "east".parse().unwrap();
    let register = serde_json::json!({"quota": [{"register": {"region": "east", "incarnation": 0,
        "epoch_as_read": 0,
        "identity": "1:1:00000000000000000000000000000001", "database": null}}]});
    entry(&mut state, serde_json::from_value(register).unwrap());
    let to_east = OperatorCommand::Move {
        pool: "demo/B".parse().unwrap(),
        from: arbiter_api::TicketPlace::Pool,
        to: arbiter_api::TicketPlace::Region(region),
        tickets: Tickets::from_u32(4),
    };
    assert!(result_of(order(&mut state, 3, to_east)).changed);
    let shrunk = result_of(order(&mut state, 4, concert("A night", &[("A", 20), ("B", 1)])));
    assert_eq!(shrunk.refused, Some(Code::Conflict), "{shrunk:?}");
    assert_eq!(state.issuer().pools()[&"demo/A".parse().unwrap()].total, Tickets::from_u32(10));
    assert!(result_of(order(&mut state, 5, concert("A night", &[("A", 20), ("B", 4)]))).changed);
    assert_eq!(state.issuer().pools()[&"demo/A".parse().unwrap()].total, Tickets::from_u32(20));
    assert_eq!(state.weight(&"demo".parse().unwrap(), &region), 3);
    assert_eq!(state.weight(&"demo".parse().unwrap(), &"west".parse().unwrap()), 1);
    let removed = result_of(order(&mut state, 6, concert("A night", &[("A", 20)])));
    assert_eq!(removed.refused, Some(Code::InvalidRequest));
}

#[test]
fn each_concert_is_listed_once_after_the_version_of_its_latest_change() {
    let mut state = ReplicatedState::default();
    for (id, name) in [(1, "one"), (2, "two"), (3, "three")] {
        let OperatorCommand::PutConcert { definition, .. } = concert(name, &[("A", 10)]) else {
            unreachable!()
        };
        let concert = name.parse().unwrap();
        order(&mut state, id, OperatorCommand::PutConcert { concert, definition });
    }
    order(&mut state, 4, OperatorCommand::CloseConcert { concert: "one".parse().unwrap() });
    let after = |state: &ReplicatedState, version| -> Vec<String> {
        state.concerts_after(version).map(|order| order.concert.to_string()).collect()
    };
    assert_eq!(after(&state, 0), ["two", "three", "one"]);
    assert_eq!(after(&state, 3), ["one"]);
    assert!(after(&state, 4).is_empty());
    let mut older: serde_json::Value = serde_json::from_slice(&state.snapshot()).unwrap();
    for order in older["state"]["concerts"].as_object_mut().unwrap().values_mut() {
        order.as_object_mut().unwrap().remove("version");
    }
    state.restore(older.to_string().as_bytes()).unwrap();
    assert_eq!(after(&state, 0), ["one", "three", "two"]);
}

#[test]
fn a_total_is_the_same_in_the_pool_and_in_the_definition() {
    let mut state = ReplicatedState::default();
    order(&mut state, 1, concert("A night", &[("A", 10)]));
    let pool = "demo/A".parse().unwrap();
    let total = |from, to| {
        OperatorCommand::Quota(QuotaCommand::SetTotal {
            pool,
            from: Tickets::from_u32(from),
            to: Tickets::new(to).unwrap(),
        })
    };
    assert!(result_of(order(&mut state, 2, total(10, 12))).changed);
    assert_eq!(state.concerts[&pool.concert].definition.tiers[0].total, 12);
    assert_eq!(result_of(order(&mut state, 3, total(10, 13))).refused, Some(Code::Conflict));
    // Totals are limited, so that sums of counters cannot overflow.
    assert_eq!(
        result_of(order(&mut state, 4, total(12, (1 << 53) - 1))).refused,
        Some(Code::InvalidRequest)
    );
    assert_eq!(state.concerts[&pool.concert].definition.tiers[0].total, 12);
}

#[test]
fn a_sale_is_closed_once_and_permanently() {
    let mut state = ReplicatedState::default();
    let close = || OperatorCommand::CloseConcert { concert: "demo".parse().unwrap() };
    assert_eq!(result_of(order(&mut state, 1, close())).refused, Some(Code::NotFound));
    order(&mut state, 2, concert("A night", &[("A", 10)]));
    assert!(result_of(order(&mut state, 3, close())).changed);
    assert!(!result_of(order(&mut state, 4, close())).changed);
    order(&mut state, 5, concert("Another night", &[("A", 10)]));
    assert_eq!(state.concerts[&"demo".parse().unwrap()].closed_at, Some(Timestamp::from_ms(5)));
}

#[test]
fn only_a_later_end_of_a_running_sale_lets_regions_reopen_it() {
    let ending = |starts_at_ms: Option<u64>, closes_at_ms: Option<u64>| {
        let mut command = concert("A night", &[("A", 10)]);
        let OperatorCommand::PutConcert { definition, .. } = &mut command else { unreachable!() };
        definition.sale_opens_at = Timestamp::from_ms(1);
        definition.starts_at = starts_at_ms.map(Timestamp::from_ms);
        definition.sale_closes_at = closes_at_ms.map(Timestamp::from_ms);
        command
    };
    let name: ConcertId = "demo".parse().unwrap();
    // Commands are applied at 5 ms.
    for (case, before, after, reopens) in [
        ("extended", ending(None, Some(10)), ending(None, Some(20)), true),
        ("postponed", ending(Some(10), None), ending(Some(20), None), true),
        ("end removed", ending(None, Some(10)), ending(None, None), true),
        ("same end", ending(Some(10), Some(10)), ending(Some(20), Some(10)), false),
        ("shortened", ending(None, Some(20)), ending(None, Some(10)), false),
        ("end added", ending(None, None), ending(None, Some(10)), false),
        ("already ended", ending(None, Some(4)), ending(None, Some(20)), false),
    ] {
        let mut state = ReplicatedState::default();
        assert!(result_of(order(&mut state, 1, before)).changed, "{case}");
        assert!(result_of(order(&mut state, 2, after)).changed, "{case}");
        assert_eq!(state.concerts[&name].reopened_at.is_some(), reopens, "{case}");
    }
}

#[test]
fn a_pause_outlasts_a_new_definition_until_the_sale_is_resumed() {
    let mut state = ReplicatedState::default();
    let name: ConcertId = "demo".parse().unwrap();
    let pause = |paused| OperatorCommand::PauseConcert { concert: name, paused };
    assert_eq!(result_of(order(&mut state, 1, pause(true))).refused, Some(Code::NotFound));
    order(&mut state, 2, concert("A night", &[("A", 10)]));
    assert!(result_of(order(&mut state, 3, pause(true))).changed);
    assert!(!result_of(order(&mut state, 4, pause(true))).changed);
    order(&mut state, 5, concert("Another night", &[("A", 10)]));
    assert!(state.concerts[&name].paused);
    assert!(result_of(order(&mut state, 6, pause(false))).changed);
    assert!(!state.concerts[&name].paused);
    order(&mut state, 7, OperatorCommand::CloseConcert { concert: name });
    assert_eq!(result_of(order(&mut state, 8, pause(true))).refused, Some(Code::Conflict));
}

fn advance(stage: &str) -> OperatorCommand {
    let request = serde_json::json!({"stage": stage, "concerts": ["demo"]});
    OperatorCommand::AdvanceSettlement(serde_json::from_value(request).unwrap())
}

#[test]
fn a_reopening_ends_a_settlement_whose_last_step_was_already_proposed() {
    let mut state = ReplicatedState::default();
    let name: ConcertId = "demo".parse().unwrap();
    order(&mut state, 1, concert("A night", &[("A", 10)]));
    order(&mut state, 2, advance("settling"));
    let reopen = OperatorCommand::ReopenConcert { concert: name, sale_closes_at: None };
    assert!(result_of(order(&mut state, 3, reopen)).changed);
    assert!(!result_of(order(&mut state, 4, advance("settled"))).changed);
    let reopened = &state.concerts[&name];
    assert_eq!((reopened.final_stage(), reopened.closed_at), (None, None));
}

#[test]
fn an_archived_concert_leaves_a_small_record_and_the_operators_actions() {
    let mut state = ReplicatedState::default();
    let name: ConcertId = "demo".parse().unwrap();
    order(&mut state, 1, concert("A night", &[("A", 10)]));
    assert!(result_of(order(&mut state, 2, advance("settling"))).changed);
    let reopen = OperatorCommand::ReopenConcert { concert: name, sale_closes_at: None };
    order(&mut state, 3, advance("settled"));
    assert_eq!(result_of(order(&mut state, 4, reopen)).refused, Some(Code::Conflict));
    order(&mut state, 5, advance("archived"));
    assert!(result_of(order(&mut state, 6, concert("A night", &[("A", 10)]))).refused.is_some());
    assert!(state.issuer().pools().is_empty() && state.issuer().is_removed(&name));
    assert!(state.concerts[&name].definition.tiers.is_empty());
    assert_eq!(state.concerts[&name].archived_tickets.map(|tickets| tickets.total), Some(10));

    let mut restored = ReplicatedState::default();
    restored.restore(&state.snapshot()).unwrap();
    let actions: Vec<_> = restored.operator_actions().before(5).collect();
    let results: Vec<_> = actions.iter().map(|action| (action.number, action.refused)).collect();
    assert_eq!(results, [(4, true), (3, false), (2, false), (1, false)]);
    assert_eq!(actions[3].order, r#"{"put_concert":{"concert":"demo"}}"#);
}

#[test]
fn a_closed_sale_can_be_reopened_unless_the_concert_is_cancelled() {
    let mut state = ReplicatedState::default();
    let name: ConcertId = "demo".parse().unwrap();
    let reopen = |closes_ms: Option<u64>| OperatorCommand::ReopenConcert {
        concert: name,
        sale_closes_at: closes_ms.map(Timestamp::from_ms),
    };
    let cancel = || OperatorCommand::CancelConcert { concert: name };
    order(&mut state, 1, concert("A night", &[("A", 10)]));
    order(&mut state, 2, OperatorCommand::CloseConcert { concert: name });
    assert_eq!(
        result_of(order(&mut state, 3, reopen(Some(4)))).refused,
        Some(Code::InvalidRequest)
    );
    assert!(result_of(order(&mut state, 4, reopen(None))).changed);
    assert!(!state.concerts[&name].has_ended(Timestamp::from_ms(5)));
    assert!(result_of(order(&mut state, 5, cancel())).changed);
    assert!(!result_of(order(&mut state, 6, cancel())).changed);
    order(&mut state, 7, concert("Another night", &[("A", 10)]));
    assert_eq!(result_of(order(&mut state, 8, reopen(None))).refused, Some(Code::Conflict));
    assert!(state.concerts[&name].has_ended(Timestamp::from_ms(5)));
}

#[test]
fn a_sale_that_ended_at_its_time_cannot_be_paused() {
    let mut state = ReplicatedState::default();
    let mut created = concert("A night", &[("A", 10)]);
    if let OperatorCommand::PutConcert { definition, .. } = &mut created {
        definition.sale_closes_at = Some(Timestamp::from_ms(2_000_000_000_000));
    }
    assert!(result_of(order(&mut state, 1, created)).changed);
    let pause = EntryPayload::Request(OperatorRequest {
        id: OperatorRequestId(2),
        who: "ann".to_owned(),
        order: OperatorCommand::PauseConcert { concert: "demo".parse().unwrap(), paused: true },
    });
    let later = LogEntry::new(2_000_000_000_000, pause).encode().unwrap();
    assert_eq!(result_of(state.apply(&later).unwrap().outcome).refused, Some(Code::Conflict));
}

#[test]
fn the_time_of_a_write_off_is_still_known_after_the_region_has_restarted() {
    let mut state = ReplicatedState::default();
    let region: RegionId = "east".parse().unwrap();
    order(&mut state, 1, OperatorCommand::Quota(QuotaCommand::AddRegion { region }));
    let fenced = "its disks were wiped".to_owned();
    let write_off = QuotaCommand::WriteOff { region, fenced, sales: Vec::new() };
    assert!(result_of(order(&mut state, 2, OperatorCommand::Quota(write_off))).changed);
    let at = Timestamp::from_ms(5);
    let expected = |has_restarted: bool| {
        let heir = has_restarted.then_some(region);
        arbiter_api::sync::RegionWriteOff { at, has_restarted, heir }
    };
    assert_eq!(state.write_offs()[&region], expected(false));
    let epoch = state.issuer().current_registration(&region).epoch;
    let register = serde_json::json!({"quota": [{"register": {"region": "east", "incarnation": 0,
        "epoch_as_read": epoch,
        "identity": "1:1:00000000000000000000000000000002", "database": null}}]});
    entry(&mut state, serde_json::from_value(register).unwrap());
    assert_eq!(state.write_offs()[&region], expected(true));
}

#[test]
fn no_region_is_named_pool_and_a_cluster_is_founded_once() {
    let mut state = ReplicatedState::default();
    let founding = |region: &str| {
        let address = MemberAddress {
            peer_url: "https://a".to_owned(),
            operator_url: "https://b".to_owned(),
        };
        ClusterBootstrap {
            members: [(1, address)].into(),
            regions: vec![region.parse().unwrap(), POOL.parse().unwrap()],
        }
    };
    entry(&mut state, EntryPayload::Bootstrap(founding("east")));
    entry(&mut state, EntryPayload::Bootstrap(founding("west")));
    let regions = state.issuer().regions().keys().map(RegionId::as_str).collect::<Vec<_>>();
    assert_eq!(regions, ["east"]);
    let add = OperatorCommand::Quota(QuotaCommand::AddRegion { region: POOL.parse().unwrap() });
    assert_eq!(result_of(order(&mut state, 1, add)).refused, Some(Code::NotFound));
}

#[test]
fn a_restored_backup_is_frozen_and_has_a_new_incarnation() {
    let backup = ReplicatedState::default().snapshot();
    let regions = || vec!["east".parse().unwrap()];
    let first = ReplicatedState::restored(&backup, Incarnation::default(), 7, regions()).unwrap();
    assert!(first.issuer().recovering().is_some());
    // The same backup, restored by an operator who does not know of the first restore.
    let again = ReplicatedState::restored(&backup, Incarnation::default(), 8, regions()).unwrap();
    assert_ne!(again.issuer().incarnation(), first.issuer().incarnation());
    // A backup of the new incarnation, restored by an operator who does not know that incarnation.
    let later =
        ReplicatedState::restored(&first.snapshot(), Incarnation::default(), 1, regions()).unwrap();
    assert!(later.issuer().incarnation() > first.issuer().incarnation());
    let refused = ReplicatedState::restored(b"{}", Incarnation::default(), 1, regions());
    assert!(matches!(refused, Err(RestoreRefused::Backup(SnapshotError::Format(_)))));
}

#[test]
fn a_region_gets_every_operators_change_of_a_concert_once_and_in_pages() {
    let mut state = ReplicatedState::default();
    order(&mut state, 0, concert("A night", &[("A", 10)]));
    let notices = ACTIONS_PER_PAGE_MAX_BYTES / 100;
    for number in 0..notices {
        let notice = Some(format!("{number:0100}"));
        let order = OperatorCommand::SetNotice { concert: "demo".parse().unwrap(), notice };
        // The second of these changes nothing.
        for id in [2 * number + 1, 2 * number + 2] {
            let (id, who) = (OperatorRequestId(id as u128), format!("operator {number}"));
            let request = OperatorRequest { id, who, order: order.clone() };
            entry(&mut state, EntryPayload::Request(request));
        }
    }
    let (mut version, mut names, mut concerts) = (1, Vec::new(), Vec::new());
    while version < state.concerts_version() {
        let page = state.changes_page(version);
        assert!(page.operator_actions.len() < notices && page.reached > version);
        assert!(page.operator_actions.iter().all(|action| action.concerts == "demo"));
        names.extend(page.operator_actions.into_iter().map(|action| action.who));
        concerts.extend(page.concerts);
        version = page.reached;
    }
    assert!(names.into_iter().eq((0..notices).map(|number| format!("operator {number}"))));
    assert_eq!(concerts.len(), 1);
    assert!(state.changes_page(version).operator_actions.is_empty());
}

#[test]
fn an_import_does_not_overwrite_what_was_defined_after_its_preview() {
    let mut state = ReplicatedState::default();
    let (name, now): (ConcertId, _) = ("demo".parse().unwrap(), Timestamp::from_ms(5));
    let OperatorCommand::PutConcert { mut definition, .. } = concert("Imported", &[("A", 10)])
    else {
        unreachable!()
    };
    definition.concert = Some("demo".parse().unwrap());
    let definitions = vec![*definition];
    let previewed = |state: &ReplicatedState| OperatorCommand::ImportConcerts {
        definitions: definitions.clone(),
        replaces: state.replaced_definitions(&definitions),
    };
    for (id, title) in [(10, "Created meanwhile"), (20, "Changed meanwhile")] {
        let (import, read) = (previewed(&state), Some(state.concerts_version()));
        assert!(state.preview_import(&definitions, read, now).refused.is_empty());
        order(&mut state, id, concert(title, &[("A", 10)]));
        assert_eq!(state.preview_import(&definitions, read, now).refused.len(), 1);
        assert_eq!(result_of(order(&mut state, id + 1, import)).refused, Some(Code::Conflict));
        assert_eq!(state.concerts[&name].definition.title, title);
    }
    let import = previewed(&state);
    assert!(result_of(order(&mut state, 30, import)).changed);
    assert_eq!(state.concerts[&name].definition.title, "Imported");
}

#[test]
fn a_logged_change_of_a_mistyped_currency_stays_refused_and_a_correction_is_applied() {
    let OperatorCommand::PutConcert { concert, mut definition } = concert("Demo", &[("A", 10)])
    else {
        unreachable!()
    };
    definition.concert = Some("demo".parse().unwrap());
    let priced = |code: &str| {
        let mut priced = definition.clone();
        priced.tiers[0].price.currency = code.parse().unwrap();
        priced
    };
    let put = |code| OperatorCommand::PutConcert { concert, definition: priced(code) };
    let correct = |from, to| OperatorCommand::CorrectCurrencies {
        concert,
        replaces: priced(from),
        definition: priced(to),
    };

    let mut state = ReplicatedState::default();
    assert!(result_of(order(&mut state, 1, put("EUO"))).changed);
    assert!(result_of(order(&mut state, 2, put("EUR"))).message.contains("must stay EUO"));
    assert!(result_of(order(&mut state, 3, correct("EUO", "EUR"))).changed);
    assert!(result_of(order(&mut state, 4, correct("EUR", "USD"))).message.contains("stay EUR"));
    assert!(!result_of(order(&mut state, 5, correct("EUO", "USD"))).changed);
}
