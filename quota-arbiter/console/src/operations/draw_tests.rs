//! The console's texts, alarms and checks in each step of a draw.

use std::collections::BTreeMap;

use arbiter_api::{
    ConcertOrder,
    draws::{BeaconVitals, DrawVitals, SealVitals, WinnersVitals},
    vitals::NodeVitals,
};
use arbiter_common::{sales_history::SalesHistory, view::NodeView};
use arbiter_raft::{
    raft::{RaftDriver, RaftSettings},
    store::StoredRaftState,
};
use arbiter_state::{
    leader::QuotaLeader,
    state::{ReplicatedState, draw_of},
};
use quota_protocol::{Issuer, policy::RebalancingPolicy};
use region_api::{
    Timestamp,
    wire::{DrawDefinition, DrawPer, DrawState},
};

use super::{
    readiness_tests::{open_checks, order},
    render_tests::{check, html, selling},
};
use crate::contents::{draw_facts::DrawFacts, sale_facts::SaleFacts, sales_overview::describe};

fn at(clock: &str) -> Timestamp {
    format!("2027-01-15T{clock}Z").parse().unwrap()
}

fn add_draw(order: &mut ConcertOrder, entry_opens_at: Timestamp) {
    order.definition.concert = order.concert.as_str().parse().ok();
    order.definition.draw = Some(DrawDefinition::opening_at(entry_opens_at));
}

fn report(state: DrawState) -> DrawVitals {
    let seal = SealVitals { count: 18_000, sealed_at: at("09:00:19"), late: false };
    let winners = WinnersVitals { count: 3_100, root: "2679c3446831febc".to_owned() };
    DrawVitals {
        draw: "ferries".parse().unwrap(),
        state,
        state_age_ms: 20_000,
        entries: 18_400,
        seal: (state >= DrawState::Sealed).then_some(seal),
        lists: if state >= DrawState::Sealed { 2 } else { 0 },
        missing: Vec::new(),
        has_beacon: state >= DrawState::Drawn,
        winners: (state >= DrawState::Drawn).then_some(winners),
        winners_waiting: 0,
    }
}

/// The entry lasts from 08:00 to 09:00:15, and the draw is at 09:02:15. Nothing was sold for long.
fn drawing(clock: &str, state: DrawState, change_west: impl Fn(&mut Vec<DrawVitals>)) -> SaleFacts {
    let (mut facts, mut order) = (selling(), order("ferries", "2027-01-15T09:00:00Z"));
    add_draw(&mut order, at("08:00:00"));
    order.definition.title = "The <Night> Ferries".to_owned();
    (facts.meta.as_of, facts.last_sale_age_ms) = (at(clock), None);
    for region in &mut facts.regions {
        region.vitals.0[0].draws = vec![report(state)];
    }
    change_west(&mut facts.regions[1].vitals.0[0].draws);
    let draw = DrawFacts::new(draw_of(&order).unwrap(), &[&order], &facts.regions, at(clock));
    facts.draws = vec![draw.unwrap()];
    facts
}

#[test]
fn a_draw_shows_its_steps_and_its_queue_raises_no_alarm_until_it_is_done() {
    let steps = [
        ("08:30:00", DrawState::Open, "The entry closes in 30 min. 36,800 entries."),
        ("09:01:00", DrawState::Closed, "east closed 18,400 – – – – –"),
        ("09:02:00", DrawState::Sealed, "west sealed 18,400 18,000 at 09:00:19 UTC 2 of 2 –"),
        ("09:02:40", DrawState::Drawn, "2 of 2 received 3,100 (2679c344) 0"),
    ];
    for (clock, state, expected) in steps {
        let facts = drawing(clock, state, |_| {});
        let times = "Entry closes 2027-01-15 09:00:15 UTC";
        check(&facts, &[expected, times, "Nothing to do"], &["Nothing has been sold"]);
        assert!(!html(&facts, true).contains("<Night>"));
    }

    let mut other_sale = drawing("08:30:00", DrawState::Open, |_| {});
    other_sale.regions[0].queues[0].concert = "tidal".parse().unwrap();
    check(&other_sale, &["18,400 buyers wait for concerts that are not paused or in a draw"], &[]);
    let mut done = drawing("09:20:00", DrawState::Done, |_| {});
    check(&done, &["The draw is over", "Nothing has been sold"], &[]);
    done.meta.as_of = done.meta.as_of.plus_ms(86_400_000);
    check(&done, &[], &["The draw is over"]);
}

#[test]
fn each_problem_of_a_draw_has_its_own_alarm() {
    use DrawState::{Closed, Done, Drawn, Sealed};
    let alarms = |clock, state, change: fn(&mut Vec<DrawVitals>)| {
        let mut facts = drawing(clock, state, change);
        facts.opened_ms = None;
        let alarms = describe(&facts, None).alarms.into_iter();
        let texts =
            alarms.map(|it| format!("{}{}", it.heading, if it.is_urgent { "!" } else { "" }));
        texts.collect::<String>().replace("Draw ferries: ", "")
    };
    let unsealed = |west: &mut Vec<DrawVitals>| west[0] = report(Closed);
    assert_eq!(alarms("09:01:10", Sealed, unsealed), "");
    assert_eq!(alarms("09:01:20", Sealed, unsealed), "the list is not sealed in west!");
    assert_eq!(alarms("09:01:20", Sealed, Vec::clear), "no seal is reported by west!");
    assert!(alarms("11:00:00", Sealed, Vec::clear).contains("no seal is reported by west!"));

    let sealed = |west: &mut Vec<DrawVitals>| west[0] = report(Sealed);
    assert_eq!(alarms("09:02:20", Drawn, sealed), "");
    assert_eq!(alarms("09:02:30", Drawn, sealed), "the beacon is late in west!");
    assert_eq!(
        alarms("09:02:30", Drawn, |it| it[0] = DrawVitals { has_beacon: true, ..report(Sealed) }),
        "lists of other regions have not arrived in west!"
    );

    let other_root = |west: &mut Vec<DrawVitals>| west[0].winners.as_mut().unwrap().root.clear();
    assert_eq!(alarms("09:03:00", Drawn, other_root), "the winners differ between east, west!");
    assert_eq!(alarms("09:03:00", Done, other_root), "the winners differ between east, west");
    assert_eq!(alarms("09:03:00", Drawn, |west| west[0].winners_waiting = 9), "");
    assert_eq!(
        alarms("09:04:00", Drawn, |it| (it[0].winners_waiting, it[0].state_age_ms) = (9, 90_000)),
        "winners wait for their tickets in west!"
    );
    assert_eq!(
        alarms("09:04:00", Drawn, |west| west[0].state_age_ms = 90_000),
        "another region is awaited in west!"
    );
    assert_eq!(
        alarms("09:05:00", Done, |west| west[0].missing.push("east".parse().unwrap())),
        "lists were missing in west"
    );
    assert_eq!(
        alarms("09:05:00", Done, |west| west[0].seal.as_mut().unwrap().late = true),
        "the list was sealed late in west"
    );
}

#[test]
fn an_entry_is_shown_long_before_its_concert_has_pools() {
    let concerts = [("ballot", "2020-01-01T00:00:00Z"), ("later", "2998-01-01T00:00:00Z")];
    let orders = concerts.map(|(name, entry_opens_at)| {
        let mut order = order(name, "2999-01-01T00:00:00Z");
        add_draw(&mut order, entry_opens_at.parse().unwrap());
        order
    });
    let state = ReplicatedState::with(Issuer::default(), orders.into_iter());
    let driver = RaftDriver::new(RaftSettings::new(1), StoredRaftState::default(), state).unwrap();
    let leader = QuotaLeader::new(RebalancingPolicy::default());
    let (sales, heard_at) = (SalesHistory::default(), BTreeMap::new());
    let view = NodeView::of(&driver, &leader, &sales, &heard_at, std::time::Instant::now());
    let facts = |concert| SaleFacts::of(&view, concert, BTreeMap::new()).unwrap();

    check(&facts(None), &["The entry closes in", "draw show ballot"], &["draw show later"]);
    check(&facts("later".parse().ok()), &["The entry opens in"], &["draw show ballot", "Step"]);
}

/// The open checks of a draw that was ready before these changes of its concert and of one node.
fn open_draw_checks(change: fn(&mut ConcertOrder), of_node: fn(&mut NodeVitals)) -> String {
    let prepare = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
        add_draw(order, at("09:30:00"));
        order.definition.guests = false;
        change(order);
        for region in &mut sale.regions {
            let beacon = BeaconVitals { key: "83".into(), is_quicknet: true, answers: Some(true) };
            region.vitals.0[0].beacon = Some(beacon);
        }
        of_node(&mut sale.regions[1].vitals.0[0]);
    };
    open_checks(prepare, |_| {}).join(" ")
}

#[test]
fn a_draw_that_would_be_unfair_fails_its_check() {
    fn draw(order: &mut ConcertOrder) -> &mut DrawDefinition {
        order.definition.draw.as_mut().unwrap()
    }
    let open = |change| open_draw_checks(change, |_| {});
    assert_eq!(open(|_| {}), "");
    assert_eq!(open(|it| it.definition.guests = true), "Entrants");
    assert_eq!(open(|it| (it.definition.guests, draw(it).per) = (true, DrawPer::Card)), "");
    assert_eq!(open(|it| draw(it).entry_opens_at = at("10:00:00")), "Draw");
    assert_eq!(open(|it| draw(it).draw_at = Some(at("10:00:30"))), "Draw");
    assert_eq!(open(|it| draw(it).wait_ms = 5_000), "Draw");
    assert_eq!(open(|it| draw(it).entry_opens_at = Timestamp::from_ms(0)), "Draw");
}

#[test]
fn a_beacon_passes_only_if_all_nodes_have_the_real_one_and_it_answers() {
    let changes: [fn(&mut NodeVitals); 5] = [
        |node| node.beacon = None,
        |node| node.beacon.as_mut().unwrap().key.clear(),
        |node| node.beacon.as_mut().unwrap().is_quicknet = false,
        |node| node.beacon.as_mut().unwrap().answers = Some(false),
        |node| node.beacon.as_mut().unwrap().answers = None,
    ];
    for change in changes {
        assert_eq!(open_draw_checks(|_| {}, change), "Beacon");
    }
}
