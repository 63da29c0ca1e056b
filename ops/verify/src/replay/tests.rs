//! The replay of entries about gates, channels and floors.

use super::{LogReplay, changed_concerts};
use crate::arbiter_log::{ArbiterLog, LoggedEntry, ReplayBase, pack_commands};
use quota_protocol::{QuotaCommand, Tickets};
use serde_json::{Value, json};

#[test]
fn operators_set_the_capacity_of_a_gate_and_only_the_leader_lowers_its_pool() {
    let request =
        |id: u64, order: Value| json!({"request": {"id": id, "who": "ann", "order": order}});
    let put = |total: u64| {
        let tier = json!({"tier": "A", "price": {"amount": 0, "currency": "EUR"}, "total": total});
        json!({"put_concert": {"concert": "door", "definition": {"title": "T", "tiers": [tier],
            "sale_opens_at": "2020-01-01T00:00:00Z", "hold_ms": 180_000,
            "gate": {"shop_url": "https://shop.example/", "admit_per_min": 60}}}})
    };
    let set_total =
        |from: u64, to: u64| json!({"set_total": {"pool": "door/A", "from": from, "to": to}});
    let base = ReplayBase::default();
    let mut replay = LogReplay::from(&base);
    let mut log = ArbiterLog { id: 1, base, first_index: 2, entries: Vec::new(), read_to: 0 };

    for (index, work, totals) in [
        (2, request(1, put(10)), [10, 10]),
        (3, request(2, put(4)), [4, 10]),
        (4, request(3, json!({"quota": set_total(4, 6)})), [6, 10]),
        (5, json!({"quota": [set_total(10, 8)]}), [6, 8]),
        (6, request(4, json!({"quota": set_total(8, 12)})), [12, 12]),
    ] {
        let item =
            json!({"index": index, "term": 1, "proposed_at": "2020-01-01T00:00:00Z", "work": work});
        log.entries.push(serde_json::from_value(item).unwrap());
        replay.advance(&log, index).unwrap();

        let id = "door/A".parse().unwrap();
        let pool = replay.pool(&id).unwrap().total.get();
        assert_eq!([replay.concerts[&id.concert].tiers[0].total, pool], totals, "entry {index}");
    }
}

#[test]
fn floors_are_kept_as_text_and_cause_no_check_of_seats() {
    let counters =
        json!({"granted": 5, "returned": 0, "held_in": 2, "released": 0, "sold": 0, "refunded": 0});
    let floor = json!({"region": "east", "epoch": 1, "pool": "spring/A", "counters": counters});
    let grant = json!({"region": "east", "epoch": 1, "pool": "summer/A", "granted": 5});
    let work = json!({"quota": [{"raise_floors": {"heard": [floor]}}, {"grant_up_to": grant}]});
    let item = json!({"index": 2, "term": 1, "proposed_at": "2020-01-01T00:00:00Z", "work": work});

    let packed = pack_commands(serde_json::from_value(item).unwrap());
    assert!(packed.work.is_string());
    let changed = changed_concerts(&LoggedEntry::parse(&packed).unwrap()).unwrap();
    assert_eq!(Vec::from_iter(changed.iter().map(|concert| concert.as_str())), ["summer"]);
}

#[test]
fn a_channel_s_call_keeps_the_hall_and_has_no_effect_during_a_recovery() {
    let apply = |replay: &mut LogReplay, work: Value| {
        let (base, index) = (ReplayBase::default(), replay.index + 1);
        let item =
            json!({"index": index, "term": 1, "proposed_at": "2020-01-01T00:00:00Z", "work": work});
        let entries = vec![serde_json::from_value(item).unwrap()];
        replay.advance(&ArbiterLog { id: 1, base, first_index: index, entries, read_to: 0 }, index)
    };
    let call = |given: u64| {
        let request = json!({"given": given, "limit": 50});
        json!({"channel": {"pool": "demo/A", "channel": "shop", "request": request}})
    };
    let tier = json!({"tier": "A", "price": {"amount": 0, "currency": "EUR"}, "total": 100});
    let order = json!({"put_concert": {"concert": "demo", "definition":
        {"title": "T", "tiers": [tier], "sale_opens_at": "2020-01-01T00:00:00Z"}}});
    let (mut replay, id) = (LogReplay::default(), "demo/A".parse().unwrap());
    apply(&mut replay, json!({"request": {"id": 1, "who": "ann", "order": order}})).unwrap();
    apply(&mut replay, call(10)).unwrap();

    // The arbiters' rule miscounts these impossible counters.
    let mut broken = replay.clone();
    let shares = broken.channels.tiers.get_mut(&id).unwrap();
    shares.values_mut().for_each(|share| share.returned = Tickets::from_u32(15));
    assert!(apply(&mut broken, call(20)).unwrap_err().contains("changes the hall"));

    let incarnation = replay.issuer.incarnation().following(7);
    let regions = vec!["east".parse().unwrap()];
    replay.issuer.apply(&QuotaCommand::BeginRecovery { incarnation, regions });
    apply(&mut replay, call(20)).unwrap();
    assert_eq!(replay.pool(&id).unwrap().total.get(), 90);
}
