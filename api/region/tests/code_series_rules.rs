//! The rules for series of personal codes in a definition, their changes, and revocations.

use region_api::body::Checked as _;
use region_api::wire::{CodeSeries, Concert, ConcertDefinition};
use region_api::{SeriesKey, Timestamp};
use serde_json::json;

type DefinitionEdit = fn(&mut ConcertDefinition);

fn concert() -> ConcertDefinition {
    let price = json!({"amount": 900, "currency": "EUR"});
    let fields = json!({
        "title": "May", "sale_opens_at": "2031-03-01T09:00:00Z",
        "public_opens_at": "2031-03-03T09:00:00Z",
        "draw": {"entry_opens_at": "2031-02-01T09:00:00Z", "per": "code"},
        "tiers": [{"tier": "A", "price": price, "total": 9},
                  {"tier": "press", "price": price, "total": 2, "hidden": true}],
        "personal_codes": [
            {"name": "fans", "secret": "5e".repeat(32), "count": 5000, "presale": true},
            {"name": "media", "secret": "6f".repeat(32), "count": 5, "tiers": ["press"]}],
    });
    serde_json::from_value(fields).unwrap()
}

fn edited(edit: DefinitionEdit) -> ConcertDefinition {
    let mut definition = concert();
    edit(&mut definition);
    definition
}

#[test]
fn series_open_a_presale_and_tiers_and_buyers_learn_only_their_limit() {
    let definition = concert();
    assert_eq!(definition.check(), Ok(()));
    assert!(definition.is_drawn(&definition.tiers[1]));

    let (name, region) = ("may".parse().unwrap(), "east".parse().unwrap());
    let shown = Concert::with_settings(name, &definition, region, definition.sale_opens_at);
    assert_eq!((shown.max_per_code, shown.has_tier_codes), (Some(4), true));
    assert!(!format!("{} {definition:?}", json!(shown)).contains("5e5e"));
}

#[test]
fn an_invalid_series_is_refused_at_its_field() {
    let cases: [(DefinitionEdit, &str); 12] = [
        (|it| it.personal_codes[0].name = "a\"b".to_owned(), "personal_codes[0].name"),
        (|it| it.personal_codes[1].name = "Fans".to_owned(), "personal_codes[1].name"),
        (|it| it.personal_codes[0].secret.truncate(31), "personal_codes[0].secret"),
        (|it| it.personal_codes[1].secret = "5e".repeat(32), "personal_codes[1].secret"),
        (|it| it.personal_codes[0].count = 1 << 25, "personal_codes[0].count"),
        (|it| it.public_opens_at = None, "personal_codes[0].presale"),
        (|it| it.tiers[1].hidden = false, "personal_codes[1].tiers"),
        (|it| it.personal_codes[1].revoked.insert(6), "personal_codes[1].revoked"),
        (|it| it.max_per_identity = Some(2), "personal_codes"),
        (|it| it.personal_codes.clear(), "draw.per"),
        (|it| it.personal_codes[0].presale = false, "draw.per"),
        (|it| (it.personal_codes, it.max_per_code) = (Vec::new(), Some(2)), "max_per_code"),
    ];
    for (edit, field) in cases {
        assert_eq!(edited(edit).check().unwrap_err().field, field);
    }
}

#[test]
fn a_series_only_grows_and_never_trades_places_with_documents_after_the_opening() {
    let allowed = |old: &ConcertDefinition, new: &ConcertDefinition| {
        let times = [Timestamp::from_ms(0), old.joins_open_at()];
        times.map(|now| new.check_series_change(Some(old), now).is_ok())
    };
    let cases: [(DefinitionEdit, [bool; 2]); 6] = [
        (|it| it.personal_codes[0].count += 1, [true, true]),
        (|it| it.personal_codes[0].count -= 1, [false, false]),
        (|it| it.personal_codes[0].secret.push('0'), [false, false]),
        (|it| it.personal_codes[1].tiers.clear(), [true, true]),
        (|it| it.personal_codes.truncate(1), [true, true]),
        (|it| it.personal_codes.clear(), [true, false]),
    ];
    for (number, (edit, expected)) in cases.into_iter().enumerate() {
        assert_eq!(allowed(&concert(), &edited(edit)), expected, "case {number}");
    }

    let revoked = edited(|it| it.personal_codes[0].revoked.insert(7));
    assert_eq!(allowed(&revoked, &concert()), [false, false]);
    let documents = edited(|it| (it.personal_codes, it.max_per_identity) = (Vec::new(), Some(2)));
    assert_eq!(allowed(&documents, &concert()), [true, false]);
    let warnings = edited(|it| it.personal_codes.truncate(1)).likely_mistakes(Some(&concert()));
    assert!(warnings[0].message.contains("the series media"), "{warnings:?}");
}

#[test]
fn a_revocation_finds_each_code_in_its_series_and_has_a_bounded_size() {
    let before = concert();
    let code = |series: usize, number| SeriesKey::new(&before.personal_codes[series]).code(number);
    let after = before.with_revoked_codes(&[code(0, 17), code(1, 2).to_lowercase()]).unwrap();
    let after = after.with_revoked_numbers("fans", &"200-299".parse().unwrap()).unwrap();
    let revoked = Vec::from_iter(after.personal_codes.iter().map(|it| it.revoked.to_string()));
    assert_eq!(revoked, ["17,200-299", "2"]);

    let foreign = SeriesKey::new(&CodeSeries::new("other", 9, [1; 32])).code(1);
    let refused = before.with_revoked_codes(&[code(0, 1), foreign]).unwrap_err();
    assert!(refused.message.starts_with("code 2 of 2"), "{refused}");

    let scattered = Vec::from_iter((1..=1_001).map(|half| code(0, 2 * half)));
    assert!(before.with_revoked_codes(&scattered[1..]).is_ok());
    assert!(before.with_revoked_codes(&scattered).unwrap_err().message.contains("1000 runs"));
}
