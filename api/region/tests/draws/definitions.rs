//! The defaults of a draw's definition, its bounds, and when it may change.

use region_api::wire::{ConcertDefinition, DrawMember};
use region_api::{ConcertName, InvalidField, Timestamp, body};
use serde_json::{Value, json};

/// A time on the day of the sale, such as `10:00:00`.
fn at(time: &str) -> Timestamp {
    format!("2031-03-07T{time}Z").parse().unwrap()
}

fn name(text: &str) -> ConcertName {
    text.parse().unwrap()
}

fn tiers(total: u64, amount: i64) -> Value {
    json!([{"tier": "A", "title": "", "total": total,
        "price": {"amount": amount, "currency": "EUR"}}])
}

/// An entry from 09:00 and a sale from 10:00, with changed fields. `draw.x` is one of the draw.
fn parse(changes: &Value) -> Result<ConcertDefinition, String> {
    let mut fields = json!({"title": "T", "sale_opens_at": at("10:00:00"), "tiers": tiers(9, 500),
        "draw": {"entry_opens_at": at("09:00:00")}});
    for (field, value) in changes.as_object().unwrap() {
        match field.strip_prefix("draw.") {
            Some(field) => fields["draw"][field] = value.clone(),
            None => fields[field] = value.clone(),
        }
    }
    body::parse(fields.to_string().as_bytes()).map_err(|error| error.to_string())
}

/// `expected` is a part of the error, or empty if there must be none.
#[track_caller]
fn assert_outcome(checked: Result<(), InvalidField>, expected: &str, case: &Value) {
    let said = checked.err().map(|error| error.to_string()).unwrap_or_default();
    assert!(said.contains(expected) && said.is_empty() == expected.is_empty(), "{case}: {said}");
}

#[test]
fn a_draw_has_the_documented_defaults() {
    let definition = parse(&json!({})).unwrap();
    let settings = definition.draw_settings(&name("may")).unwrap();
    let expected = json!({"name": "may", "entry_opens_at": at("09:00:00"), "per": "user",
        "entry_closes_at": at("10:00:15"), "draw_at": at("10:02:15"), "wait_ms": 120_000,
        "save_card": false});
    assert_eq!(json!(settings), expected);
    let times = ["08:59:59.999", "09:00:00", "10:00:14.999", "10:00:15"];
    assert_eq!(times.map(|time| settings.takes_entries(at(time))), [false, true, true, false]);

    let without = parse(&json!({"draw": null})).unwrap();
    assert!(json!(without).get("draw").is_none());
}

#[test]
fn a_draw_that_cannot_take_place_is_refused_with_its_field() {
    for (changes, expected) in [
        (json!({"draw.entry_closes_at": at("09:00:00")}), "draw.entry_opens_at: must be before"),
        (json!({"draw.entry_opens_at": at("10:00:01")}), "draw.entry_opens_at: must not be after"),
        (json!({"draw.draw_at": at("10:00:15")}), "draw.draw_at: must be after the entry closes"),
        (json!({"draw.entry_closes_at": at("09:30:00")}), "draw.draw_at: must not be before"),
        (json!({"sale_closes_at": at("10:06:14")}), "draw.draw_at: the sale must stay open"),
        (json!({"starts_at": at("10:06:14")}), "draw.draw_at: the sale must stay open"),
        (json!({"draw.wait_ms": 999}), "draw.wait_ms"),
        (json!({"draw.wait_ms": u64::MAX}), "draw.wait_ms"),
        (json!({"draw.per": "card"}), "draw.per: card needs save_card"),
        (json!({"draw.per": "identity"}), "draw.per: identity needs max_per_identity"),
        (json!({"draw.save_card": true, "tiers": tiers(9, 0)}), "draw.save_card: needs a tier"),
        (json!({"draw.seed": 1}), "unknown field `seed`"),
    ] {
        let said = parse(&changes).unwrap_err();
        assert!(said.contains(expected), "{changes}: {said}");
    }
    parse(&json!({"sale_closes_at": at("10:06:15"), "draw.per": "card", "draw.save_card": true}))
        .unwrap();
}

#[test]
fn from_the_opening_of_the_entry_nothing_changes_that_entrants_rely_on() {
    let before = parse(&json!({})).unwrap();
    let (fixed, frozen) = ("draw: cannot change once", "cannot change from the opening");
    for (changes, now, is_done, expected) in [
        (json!({"draw.wait_ms": 5_000, "tiers": tiers(1, 1)}), "08:59:59", false, ""),
        (json!({"draw": null}), "08:59:59", false, ""),
        (json!({"title": "U", "hold_ms": 60_000}), "09:00:00", false, ""),
        (json!({"draw": null}), "09:00:00", false, fixed),
        (json!({"draw.draw_at": at("11:00:00")}), "09:00:00", false, fixed),
        (json!({"sale_opens_at": at("11:00:00")}), "09:00:00", false, fixed),
        (json!({"tiers": tiers(10, 500)}), "09:00:00", false, frozen),
        (json!({"tiers": tiers(9, 600)}), "09:00:00", false, frozen),
        (json!({"guests": false}), "09:00:00", false, frozen),
        (json!({"max_per_order": 1}), "12:00:00", false, frozen),
        (json!({"tiers": tiers(10, 600)}), "12:00:00", true, ""),
        (json!({"draw": null}), "12:00:00", true, fixed),
    ] {
        let new = parse(&changes).unwrap();
        let checked = new.check_draw_change(&name("may"), Some(&before), at(now), is_done);
        assert_outcome(checked, expected, &changes);
    }
}

#[test]
fn a_draw_is_added_only_before_the_sale_opens_and_the_entry_closes() {
    let (new, without) = (parse(&json!({})).unwrap(), parse(&json!({"draw": null})).unwrap());
    for (before, now, expected) in [
        (Some(&without), "09:59:59", ""),
        (Some(&without), "10:00:00", "whose sale has opened"),
        (None, "10:00:14", ""),
        (None, "10:00:15", "would close in the past"),
    ] {
        let checked = new.check_draw_change(&name("may"), before, at(now), false);
        assert_outcome(checked, expected, &json!(now));
    }
}

#[test]
fn concerts_share_a_draw_only_with_equal_settings_and_keys() {
    let tour = json!({"draw.name": "tour"});
    let slower = json!({"draw.name": "tour", "draw.wait_ms": 5_000});
    let per_identity = json!({"draw.name": "tour", "draw.per": "identity", "max_per_identity": 2});
    let (may, june) = (name("may"), name("june"));
    for (own, theirs, hash_key, count, now, expected) in [
        (&tour, &tour, 1, 49, "08:00:00", ""),
        (&tour, &tour, 1, 50, "08:00:00", "at most 50 concerts"),
        (&tour, &tour, 1, 1, "09:00:00", "shared with june: its entry has opened"),
        (&tour, &tour, 2, 1, "08:00:00", "different keys"),
        (&slower, &tour, 1, 1, "08:00:00", "the same times"),
        (&per_identity, &per_identity, 1, 1, "08:00:00", "per cannot be identity"),
    ] {
        let definitions = [own, theirs].map(|changes| parse(changes).unwrap());
        let member = DrawMember { concert: &may, definition: &definitions[0], hash_key };
        let other = DrawMember { concert: &june, definition: &definitions[1], hash_key: 1 };
        assert_outcome(member.check_shares_draw(&vec![other; count], true, at(now)), expected, own);
    }
}
