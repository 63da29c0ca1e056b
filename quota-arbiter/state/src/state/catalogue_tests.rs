//! Definitions with catalogue fields: their storage, their size, and where their codes may appear.

use arbiter_api::{
    ChangeConcertRequest,
    limits::{
        CONCERTS_PER_PAGE_MAX, OPERATOR_BODY_MAX_BYTES, POOLS_PER_PAGE_MAX, REGION_BODY_MAX_BYTES,
    },
};
use arbiter_raft::raft::StateMachine as _;
use quota_protocol::Incarnation;
use region_api::{body::Checked as _, limits, wire::ConcertDefinition};
use serde_json::{Value, json};

use super::{
    ReplicatedState,
    draw_tests::{BEFORE, DURING, apply, definition, entry, import, put, refusal, state_with},
};
use crate::{format_version::read_version, log_entry::OperatorCommand};

const CODE: &str = "FANS-31";

fn with_presale() -> Value {
    json!({"draw": null, "public_opens_at": "2030-01-12T00:00:00Z",
        "codes": [{"code": CODE, "presale": true}]})
}

fn change(from: ConcertDefinition, to: ConcertDefinition) -> OperatorCommand {
    let (replaces, definition) = (Box::new(from), Box::new(to));
    OperatorCommand::ChangeConcert { concert: "one".parse().unwrap(), replaces, definition }
}

#[test]
fn entries_snapshots_and_backups_have_the_base_version_and_are_read_again() {
    let mut state = ReplicatedState::default();
    for command in [import(&["one"], &with_presale()), put("one", with_presale())] {
        assert_eq!(read_version(&entry(BEFORE, command.clone())).unwrap(), 14);
        apply(&mut state, BEFORE, command);
    }
    assert_eq!(read_version(&state.snapshot()).unwrap(), 14);
    let mut restarted = ReplicatedState::default();
    restarted.restore(&state.snapshot()).unwrap();
    assert_eq!(restarted, state);

    let (one, regions) = ("one".parse().unwrap(), vec!["east".parse().unwrap()]);
    let restored = ReplicatedState::restored(&state.to_json(), Incarnation::default(), 7, regions);
    let expected = definition("one", with_presale());
    assert_eq!(restored.unwrap().concert(&one).unwrap().definition, expected);

    let removal = change(expected, definition("one", json!({"draw": null})));
    assert!(apply(&mut state, BEFORE, removal));
}

#[test]
fn a_reopened_sale_keeps_its_codes_and_neither_audit_nor_log_lines_have_them() {
    let (mut state, concert) = (ReplicatedState::default(), "one".parse().unwrap());
    let old = definition("one", with_presale());
    let new = ConcertDefinition { description: "New".to_owned(), ..old.clone() };
    for command in [
        import(&["one"], &with_presale()),
        OperatorCommand::CloseConcert { concert },
        change(old, new.clone()),
        OperatorCommand::ReopenConcert { concert, sale_closes_at: None },
    ] {
        assert!(!format!("{command:?}").contains(CODE));
        assert!(apply(&mut state, DURING, command));
    }
    assert_eq!(state.concert(&concert).unwrap().definition, new);
    assert!(!json!(state.operator_actions()).to_string().contains(CODE));
}

#[test]
fn only_a_running_draw_freezes_prices_and_hidden_tiers() {
    let with_tier = |field: &str, value: Value| {
        let mut tiers = json!(definition("one", json!({})).tiers);
        tiers[0][field] = value;
        json!({"tiers": tiers})
    };
    let mut presale = with_presale();
    presale.as_object_mut().unwrap().remove("draw");
    let state = state_with(&["one"]);
    for (mut changes, is_frozen) in [
        (with_tier("hidden", json!(true)), true),
        (with_tier("prices", json!([{"name": "child", "amount": 50}])), true),
        (json!({"description": "New"}), false),
        (presale, false),
    ] {
        let said = refusal(&state, DURING, &put("one", changes.clone()), &[]);
        assert_eq!(said.contains("cannot change from the opening"), is_frozen, "{changes}: {said}");
        changes["draw"] = Value::Null;
        assert_eq!(refusal(&state, DURING, &put("other", changes), &[]), "");
    }
}

/// The largest definition with this many tiers, in texts whose every byte JSON has to escape.
fn largest(tiers: usize) -> ConcertDefinition {
    let tiers = (0..tiers).map(|number| {
        json!({"tier": format!("{number:016}"), "total": limits::TIER_TOTAL_MAX, "hidden": true,
            "price": {"amount": limits::PRICE_MINOR_MAX, "currency": "EUR"},
            "fee": limits::PRICE_MINOR_MAX, "prices": []})
    });
    let description = "\"".repeat(limits::DESCRIPTION_MAX_BYTES);
    let fields = json!({"draw": null, "description": description, "tiers": Vec::from_iter(tiers)});
    let mut largest = definition("one", fields);
    let texts = "\"".repeat(limits::TITLE_MAX_CHARS);
    for index in 0.. {
        let (mut larger, tier_count) = (largest.clone(), largest.tiers.len());
        let tier = &mut larger.tiers[index % tier_count];
        let category =
            json!({"name": format!("c{index}"), "amount": 0, "title": texts, "proof": texts});
        match tier.title.is_empty() {
            true => tier.title.clone_from(&texts),
            false => tier.prices.push(serde_json::from_value(category).unwrap()),
        }
        if let Err(error) = larger.check() {
            assert!(error.message.contains("together are above"), "{error}");
            break;
        }
        largest = larger;
    }
    largest
}

#[test]
fn the_largest_definition_fits_into_requests_entries_and_the_answers_to_regions() {
    let most = largest(limits::TIERS_PER_CONCERT_MAX);
    let both = ChangeConcertRequest { from: most.clone(), to: most.clone() };
    // A node takes half as much as an arbiter.
    assert!(json!(both).to_string().len() < OPERATOR_BODY_MAX_BYTES / 2);
    assert_eq!(read_version(&entry(BEFORE, change(most.clone(), most))).unwrap(), 14);

    for tiers in [POOLS_PER_PAGE_MAX / CONCERTS_PER_PAGE_MAX, limits::TIERS_PER_CONCERT_MAX] {
        let page_bytes = json!(largest(tiers)).to_string().len() * (POOLS_PER_PAGE_MAX / tiers);
        assert!(page_bytes < REGION_BODY_MAX_BYTES * 3 / 4, "{tiers} tiers: {page_bytes}");
    }
}
