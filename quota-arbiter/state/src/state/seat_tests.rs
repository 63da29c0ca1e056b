//! Seat maps and seated concerts in the replicated state, and the sizes of their entries.

use arbiter_api::limits::{SEAT_MAPS_MAX_BYTES, UNUSED_MAP_KEPT_MIN_MS, UNUSED_MAP_KEPT_MS};
use arbiter_raft::raft::StateMachine as _;
use quota_protocol::{Incarnation, limits::PAGE_SEATS_SIZE_MAX_BYTES};
use region_api::{
    SeatMap, SeatSet, Timestamp, limits::SEAT_MAP_MAX_BYTES, wire::ConcertDefinition,
};
use serde_json::{Value, json};

use super::{EntryOutcome, ReplicatedState};
use crate::{
    limits::ENTRY_SIZE_MAX_BYTES,
    log_entry::{EntryPayload, LogEntry},
};

/// The sale opens on this day; its pools are created a day before.
const OPENS_MS: u64 = 100 * 86_400_000;

/// Seats 0-3, 5-8 and 10-11. Seat 10 is a wheelchair space with a companion.
fn hall(section: &str) -> SeatMap {
    let row = |name, count| json!({"section": section, "row": name, "seats": [1, 1, count]});
    let plan = json!({"version": 1, "blocks": [row("A", 4), row("B", 4), row("C", 2)],
        "wheelchair_spaces": [{"space": 10, "companions": "11"}]});
    SeatMap::from_json(plan.to_string().as_bytes()).unwrap()
}

/// The tiers `A`, `B`, … with these seats. `-` is a tier of 50 tickets without seats.
fn definition(concert: &str, map: &SeatMap, seats: &[&str]) -> Value {
    let tiers = seats.iter().zip('A'..).map(|(seats, name)| {
        let seats = seats.parse::<SeatSet>().ok();
        let total = seats.as_ref().map_or(50, SeatSet::count);
        json!({"tier": name, "price": {"amount": 0, "currency": "EUR"}, "total": total,
            "seats": seats})
    });
    json!({"concert": concert, "title": "T", "sale_opens_at": Timestamp::from_ms(OPENS_MS),
        "seat_map": map.id(), "tiers": Vec::from_iter(tiers)})
}

fn put(definition: &Value) -> Value {
    json!({"put_concert": {"concert": definition["concert"], "definition": definition}})
}

fn put_demo(seats: &[&str]) -> Value {
    put(&definition("demo", &hall("Stalls"), seats))
}

fn put_map(map: &SeatMap) -> Value {
    json!({"put_seat_map": {"map": map}})
}

fn move_seats(seats: &str, to: Option<&str>) -> Value {
    json!({"move_seats": {"concert": "demo", "moved": {"seats": seats, "to": to}}})
}

fn grant(tickets: u64) -> Value {
    json!({"move": {"pool": "demo/A", "from": "pool", "to": "east", "tickets": tickets}})
}

fn request(order: Value) -> Value {
    json!({"request": {"id": uuid::Uuid::new_v4().to_string(), "who": "ann", "order": order}})
}

fn encoded(at_ms: u64, work: Value) -> Vec<u8> {
    LogEntry::new(at_ms, serde_json::from_value(work).unwrap()).encode().unwrap()
}

#[derive(Default)]
struct SeatArbiters {
    state: ReplicatedState,
    now_ms: u64,
}

impl SeatArbiters {
    /// East is registered, and `demo` has these tiers.
    fn with(now_ms: u64, seats: &[&str]) -> Self {
        let mut new = Self { now_ms, ..Self::default() };
        new.register(Value::Null);
        new.accept(put_map(&hall("Stalls")));
        new.accept(put_demo(seats));
        new
    }

    fn apply(&mut self, work: Value) -> EntryOutcome {
        self.state.apply(&encoded(self.now_ms, work)).unwrap().outcome
    }

    fn register(&mut self, database: Value) {
        let known = self.state.issuer().current_registration(&"east".parse().unwrap());
        self.apply(json!({"quota": [{"register": {"region": "east", "database": database,
            "identity": "1:1:00000000000000000000000000000001",
            "incarnation": known.incarnation, "epoch_as_read": known.epoch}}]}));
    }

    fn accept(&mut self, order: Value) {
        let EntryOutcome::Request(effect) = self.apply(request(order)) else { panic!() };
        assert_eq!(effect.result().refused, None, "{effect:?}");
    }

    /// The command must be refused with this text, and change no concert, pool or map.
    fn refuse(&mut self, order: Value, text: &str) {
        let before = self.state.clone();
        let EntryOutcome::Request(effect) = self.apply(request(order)) else { panic!() };
        let (result, after) = (effect.result(), &self.state);
        assert!(result.refused.is_some() && result.message.contains(text), "{text}: {result:?}");
        assert_eq!(
            (&after.concerts, &after.issuer, &after.seat_maps),
            (&before.concerts, &before.issuer, &before.seat_maps)
        );
    }

    fn archive(&mut self, concert: &str) {
        for stage in ["settling", "archived"] {
            self.accept(json!({"advance_settlement": {"stage": stage, "concerts": [concert]}}));
        }
    }

    /// The seats of each seated tier of `demo`, which its definition and its pool must agree on.
    fn seats(&self) -> Vec<String> {
        let order = self.state.concert(&"demo".parse().unwrap()).unwrap();
        let tiers =
            order.totals().zip(&order.definition.tiers).filter_map(|((id, total), tier)| {
                let pool = self.state.pool(&id).unwrap();
                let all = pool.seats.as_ref().map(|seats| &seats.all);
                assert_eq!((pool.total, all), (total, tier.seats.as_ref()), "{id}");
                all.map(SeatSet::to_string)
            });
        tiers.collect()
    }

    fn has_map(&self, map: &SeatMap) -> bool {
        self.state.seat_maps().get(&map.id()).is_some()
    }
}

#[test]
fn a_definition_needs_its_map_and_seats_that_the_map_has() {
    let mut arbiters = SeatArbiters::default();
    let map = hall("Stalls");
    let preview = |state: &ReplicatedState, seats| {
        let new: ConcertDefinition =
            serde_json::from_value(definition("demo", &map, &[seats])).unwrap();
        let mut summary = state.preview_import(&[new], None, Timestamp::from_ms(0));
        summary.refused.pop().map(|refused| refused.reason).unwrap_or_default()
    };
    arbiters.refuse(put_demo(&["0-3"]), "is not stored");
    assert!(preview(&arbiters.state, "0-3").contains("is not stored"));

    arbiters.accept(put_map(&map));
    arbiters.refuse(put_demo(&["0-4"]), "tiers[0].seats: number 4: not in the map");
    let import = json!({"import_concerts": {"definitions": [definition("demo", &map, &["9"])]}});
    arbiters.refuse(import, "not in the map");
    assert!(preview(&arbiters.state, "0-4").contains("not in the map"));
    assert_eq!(preview(&arbiters.state, "0-3"), "");
}

#[test]
fn a_definition_changes_seats_only_until_the_pools_exist() {
    let mut arbiters = SeatArbiters::with(0, &["0-3", "-"]);
    arbiters.accept(put_demo(&["0-2", "5"]));
    arbiters.accept(put_demo(&["1-3", "-"]));
    assert!(!arbiters.state.has_pools(&"demo".parse().unwrap()));

    arbiters.accept(grant(2));
    let pool = &arbiters.state.issuer().pools()[&"demo/A".parse().unwrap()];
    let sets = json!({"all": "1-3", "unallocated": "3", "slices": {"east": "1-2"}});
    assert_eq!(json!(pool.seats), sets);
    arbiters.refuse(put_demo(&["0-3", "-"]), "change with `ops seats move`");
    arbiters.refuse(put_demo(&["1-3", "5"]), "a tier without seats cannot get any");
    arbiters.accept(put_map(&hall("Circle")));
    arbiters.refuse(put(&definition("demo", &hall("Circle"), &["1-3", "-"])), "seat_map: cannot");

    arbiters.accept(put_demo(&["1-3", "-", "5-8"]));
    assert_eq!(arbiters.seats(), ["1-3", "5-8"]);
}

#[test]
fn only_unallocated_seats_move_and_a_refusal_says_how_to_free_others() {
    let mut announced = SeatArbiters::with(0, &["0-3", "5-6"]);
    announced.accept(move_seats("0,7", Some("B")));
    assert_eq!(announced.seats(), ["1-3", "0,5-7"]);

    let mut arbiters = SeatArbiters::with(OPENS_MS, &["0-3", "5-6"]);
    arbiters.accept(grant(2));
    arbiters.refuse(
        move_seats("1-3", Some("B")),
        "Stalls, row A, seat 2: sold, on hold or on sale in east",
    );
    arbiters.refuse(move_seats("0", None), "`quota move demo A 2 --from east --to pool`");
    arbiters.refuse(move_seats("3", Some("C")), "to: C is no tier with seats");

    let version = arbiters.state.concerts_version();
    arbiters.accept(move_seats("3,7", Some("B")));
    arbiters.accept(move_seats("5", None));
    arbiters.accept(move_seats("5", None));
    assert_eq!(arbiters.seats(), ["0-2", "3,6-7"]);
    assert_eq!(arbiters.state.concerts_version(), version + 2);
    let actions = arbiters.state.changes_page(version).operator_actions;
    let said = Vec::from_iter(actions.iter().map(|action| action.said.as_str()));
    assert_eq!(
        said,
        [
            "Stalls, row A, seat 4 and 1 more: moved to B",
            "Stalls, row B, seat 1: taken out of sale"
        ]
    );

    let sales = json!([{"pool": "demo/A", "sold": 1, "refunded": 0, "seats": "1"}]);
    arbiters
        .accept(json!({"quota": {"write_off": {"region": "east", "fenced": "x", "sales": sales}}}));
    arbiters.accept(move_seats("0", None));
    arbiters.refuse(move_seats("1", None), "seat 2: sold in east");
    arbiters.accept(json!({"advance_settlement": {"stage": "settling", "concerts": ["demo"]}}));
    arbiters.refuse(move_seats("2", None), "its settlement has begun");
}

#[test]
fn a_tier_with_seats_has_no_other_total_and_no_channel() {
    let total = |pool, from| json!({"quota": {"set_total": {"pool": pool, "from": from, "to": 9}}});
    let taken = json!({"given": 1, "limit": 1});
    let channel =
        |pool| json!({"set_channel": {"pool": pool, "channel": "shop", "request": taken}});
    let mut arbiters = SeatArbiters::with(0, &["0-3", "-", "-"]);
    arbiters.refuse(total("demo/A", 4), "change them with `ops seats move`");
    arbiters
        .refuse(channel("demo/A"), "take the partner's seats out of sale with `ops seats move`");

    arbiters.accept(channel("demo/B"));
    arbiters.refuse(put_demo(&["0-3", "5", "-"]), "tiers[1].seats: channels have tickets");
    arbiters.accept(total("demo/C", 50));
}

#[test]
fn a_draw_that_fixes_its_totals_refuses_a_move() {
    let mut arbiters = SeatArbiters::with(0, &["0-3"]);
    let mut drawn = definition("demo", &hall("Stalls"), &["0-3"]);
    drawn["draw"] = json!({"entry_opens_at": Timestamp::from_ms(1_000)});
    arbiters.accept(put(&drawn));

    let changes =
        arbiters.state.draw_changes(&serde_json::from_value(move_seats("0", None)).unwrap());
    let refused = |at_ms| {
        arbiters
            .state
            .refused_draw_changes(&changes, Timestamp::from_ms(at_ms), &|_, _| false)
            .len()
    };
    assert_eq!([999, 1_000].map(refused), [0, 1]);
}

#[test]
fn after_a_restore_an_operator_repeats_the_changes_of_seats_that_the_backup_lacks() {
    let mut arbiters = SeatArbiters::with(OPENS_MS, &["0-3", "5-6"]);
    arbiters.accept(grant(2));
    let (backup, east) = (arbiters.state.to_json(), vec!["east".parse().unwrap()]);
    arbiters.state = ReplicatedState::restored(&backup, Incarnation::default(), 1, east).unwrap();
    assert!(arbiters.has_map(&hall("Stalls")));

    // Since the backup, east has returned seat 0, which went to B, and has got seat 7 in A.
    let row =
        json!({"granted": 3, "returned": 1, "held_in": 0, "released": 0, "sold": 0, "refunded": 0});
    arbiters.register(json!({"epoch": 1, "rows": {"demo/A": row}, "owned": {"demo/A": "1,7"}}));
    let finish = |arbiters: &mut SeatArbiters| {
        arbiters.apply(json!({"quota": ["finish_recovery"]}));
        arbiters.state.issuer().recovering().is_none()
    };
    assert!(!finish(&mut arbiters));

    arbiters.refuse(put_demo(&["-", "5-6"]), "between seats and no seats");
    arbiters.accept(put_demo(&["1-3", "0,5", "6"]));
    arbiters.accept(move_seats("7", Some("A")));
    assert!(finish(&mut arbiters));
    assert_eq!(arbiters.seats(), ["1-3,7", "0,5", "6"]);
    assert_eq!(arbiters.state.issuer().forgotten(), None);
}

#[test]
fn after_a_restore_tiers_without_a_known_grant_get_or_lose_their_seats() {
    let mut arbiters = SeatArbiters::with(OPENS_MS, &["-", "0-3", "5-8"]);
    let (backup, east) = (arbiters.state.to_json(), vec!["east".parse().unwrap()]);
    arbiters.state = ReplicatedState::restored(&backup, Incarnation::default(), 1, east).unwrap();

    // Each of the other tiers gets seats that the one after it has had.
    arbiters.accept(put_demo(&["0-1", "2-3,5", "-"]));
    let row =
        json!({"granted": 1, "returned": 0, "held_in": 0, "released": 0, "sold": 0, "refunded": 0});
    let rows = json!({"demo/A": row, "demo/C": row});
    arbiters.register(json!({"epoch": 1, "rows": rows, "owned": {"demo/A": "1"}}));
    arbiters.apply(json!({"quota": ["finish_recovery"]}));

    assert_eq!(arbiters.state.issuer().recovering(), None);
    assert_eq!(arbiters.seats(), ["0-1", "2-3,5"]);
    let unallocated = arbiters.state.issuer().pools().values().map(|pool| pool.unallocated.get());
    assert_eq!(Vec::from_iter(unallocated), [1, 3, 49]);
}

#[test]
fn a_map_stays_while_a_concert_uses_it_or_may_still_come() {
    let mut arbiters = SeatArbiters::with(OPENS_MS, &["0-3"]);
    let [shared, waiting, later] = ["Stalls", "Circle", "Gallery"].map(hall);
    arbiters.accept(put(&definition("other", &shared, &["0"])));
    arbiters.accept(put_map(&waiting));

    arbiters.archive("demo");
    assert_eq!([&shared, &waiting].map(|map| arbiters.has_map(map)), [true, true]);
    arbiters.now_ms += UNUSED_MAP_KEPT_MS - 1;
    arbiters.archive("other");
    assert_eq!([&shared, &waiting].map(|map| arbiters.has_map(map)), [false, true]);

    arbiters.now_ms += 1;
    arbiters.accept(put_map(&later));
    assert!(!arbiters.has_map(&waiting));

    // The second import is for a concert that is still to come.
    arbiters.accept(put(&definition("third", &later, &["0"])));
    arbiters.accept(put_map(&later));
    arbiters.archive("third");
    assert!(arbiters.has_map(&later));
}

#[test]
fn a_named_map_is_kept_with_its_name() {
    let (mut arbiters, map) = (SeatArbiters::with(OPENS_MS, &["0-3"]), hall("Stalls"));
    let name = |map: &SeatMap, name| json!({"name_seat_map": {"map": map.id(), "name": name}});
    arbiters.refuse(name(&hall("Circle"), "Dome"), "there is no seat map");

    arbiters.accept(name(&map, "Dome"));
    arbiters.accept(put_map(&map));
    arbiters.now_ms += UNUSED_MAP_KEPT_MS;
    arbiters.archive("demo");
    assert_eq!(arbiters.state.seat_maps().name_of(&map.id()), "Dome");

    arbiters.accept(name(&map, ""));
    arbiters.accept(put_map(&hall("Circle")));
    assert!(!arbiters.has_map(&map));
}

#[test]
fn all_maps_together_are_bounded_and_unused_ones_make_room() {
    let largest = |number: usize| {
        let mut json = hall(&number.to_string()).json().as_bytes().to_vec();
        json.resize(SEAT_MAP_MAX_BYTES, b' ');
        SeatMap::from_json(&json).unwrap()
    };
    let maps = Vec::from_iter((0..SEAT_MAPS_MAX_BYTES / SEAT_MAP_MAX_BYTES).map(largest));
    let mut arbiters = SeatArbiters::default();
    for map in &maps {
        arbiters.state.put_seat_map(map, Timestamp::from_ms(0)).unwrap();
    }
    arbiters.accept(put(&definition("demo", &maps[0], &["0"])));

    arbiters.now_ms = UNUSED_MAP_KEPT_MIN_MS - 1;
    arbiters.refuse(put_map(&hall("Stalls")), "all seat maps together may have 32 MB");
    arbiters.now_ms += 1;
    arbiters.accept(put_map(&hall("Stalls")));
    assert_eq!([&maps[0], &maps[1]].map(|map| arbiters.has_map(map)), [true, false]);
}

#[test]
fn a_snapshot_has_the_maps_until_the_concert_is_archived() {
    let mut arbiters = SeatArbiters::with(OPENS_MS, &["0-3"]);
    arbiters.accept(grant(2));
    let mut restored = ReplicatedState::default();
    restored.restore(&arbiters.state.snapshot()).unwrap();
    assert_eq!(restored, arbiters.state);

    arbiters.archive("demo");
    let snapshot = String::from_utf8(arbiters.state.snapshot()).unwrap();
    assert!(!snapshot.contains("\"seat") && !snapshot.contains("Stalls"), "{snapshot}");
}

#[test]
fn entries_with_seats_are_told_from_others() {
    let quota_commands = |seats: Value| {
        let owned = if seats.is_null() { json!({}) } else { json!({"demo/A": seats}) };
        let page = json!({"region": "east", "incarnation": 0, "epoch_as_read": 0,
            "identity": "1:1:00000000000000000000000000000001",
            "database": {"epoch": 1, "rows": {}, "owned": owned}});
        let (pool, region) = ("demo/A", "east");
        let sales = json!([{"pool": pool, "sold": 1, "refunded": 0, "seats": seats}]);
        [
            json!({"create_pool": {"pool": pool, "total": 1, "seats": seats}}),
            json!({"grant_up_to": {"region": region, "epoch": 1, "pool": pool, "granted": 1,
                "seats": seats}}),
            json!({"accept_return": {"region": region, "epoch": 1, "pool": pool, "returned": 1,
                "seats": seats}}),
            json!({"register": page}),
            json!({"write_off": {"region": region, "fenced": "x", "sales": sales}}),
        ]
    };
    let has_seats = |work: Value| serde_json::from_value::<EntryPayload>(work).unwrap().has_seats();
    for (seats, expected) in [(Value::Null, false), (json!("4"), true)] {
        for command in quota_commands(seats) {
            let in_batch = has_seats(json!({"quota": ["finish_recovery", command]}));
            let ordered = has_seats(request(json!({"quota": command})));
            assert_eq!([in_batch, ordered], [expected; 2], "{command}");
        }
    }
    for order in [put_map(&hall("Stalls")), put_demo(&["0"]), move_seats("0", None)] {
        assert!(has_seats(request(order)));
    }
}

#[test]
fn the_most_scattered_seats_fit_into_entries_and_end_a_page_of_concerts() {
    let odd: SeatSet = (0..150_000u32).map(|seat| 2 * seat + 1).collect();
    let returned = json!({"accept_return":
        {"region": "east", "epoch": 1, "pool": "demo/A", "returned": 150_000, "seats": odd}});
    let work: EntryPayload =
        serde_json::from_value(json!({"quota": [returned, returned]})).unwrap();
    assert!(LogEntry::new(0, work).encode().unwrap().len() > ENTRY_SIZE_MAX_BYTES);

    let row = |row: u32| json!({"row": row.to_string(), "seats": [1, 1, 999]});
    let plan = json!({"version": 1, "blocks": Vec::from_iter((0..80).map(row))});
    let map = SeatMap::from_json(plan.to_string().as_bytes()).unwrap();
    let even = (0..40_000u32).map(|seat| 2 * seat).collect::<SeatSet>().to_string();
    let mut arbiters = SeatArbiters::default();
    arbiters.accept(put_map(&map));
    for concert in ["a", "b", "c", "d", "e", "f", "g", "h"] {
        arbiters.accept(put(&definition(concert, &map, &[&even])));
    }
    let first = arbiters.state.changes_page(0);
    assert!(json!(first.concerts).to_string().len() < PAGE_SEATS_SIZE_MAX_BYTES);
    let second = arbiters.state.changes_page(first.reached);
    assert_eq!([first.concerts.len(), second.concerts.len()], [7, 1]);
}
