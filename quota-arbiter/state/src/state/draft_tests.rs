//! Drafts and their pools.

use serde_json::json;

use super::{
    ReplicatedState,
    draw_tests::{BEFORE, DURING, apply, put},
};
use crate::log_entry::OperatorCommand;

#[test]
fn a_draft_gets_its_pools_when_it_is_published_and_cannot_become_a_draft_again() {
    let (mut state, concert) = (ReplicatedState::default(), "may".parse().unwrap());
    let soon = "2030-01-05T01:00:00Z";
    let save =
        |draft: bool| put("may", json!({"draft": draft, "draw": null, "sale_opens_at": soon}));
    assert!(apply(&mut state, DURING, save(true)));
    assert!(!apply(&mut state, DURING, OperatorCommand::Rebalance { concert }));
    assert!(!state.has_pools(&concert));

    assert!(apply(&mut state, DURING, save(false)));
    assert!(state.has_pools(&concert));
    assert!(!apply(&mut state, DURING, save(true)));
}

#[test]
fn a_concert_without_pools_becomes_a_draft_until_the_entry_to_its_draw_opens() {
    for (at, is_allowed) in [(BEFORE, true), (DURING, false)] {
        let mut state = ReplicatedState::default();
        assert!(apply(&mut state, BEFORE, put("may", json!({}))));
        assert_eq!(apply(&mut state, at, put("may", json!({"draft": true}))), is_allowed, "{at}");
    }
}

#[test]
fn only_a_draft_replaces_its_tiers() {
    let tiers = json!([{"tier": "B", "price": {"amount": 100, "currency": "USD"}, "total": 5}]);
    for draft in [true, false] {
        let mut state = ReplicatedState::default();
        assert!(apply(&mut state, BEFORE, put("may", json!({"draft": draft}))));
        assert_eq!(apply(&mut state, BEFORE, put("may", json!({"tiers": tiers}))), draft);
    }
}
