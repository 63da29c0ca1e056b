//! The mapping between the form and a definition, the words of its mistakes, and its page.

use arbiter_api::channels::{ChannelBooks, ChannelShare};
use askama::Template as _;
use common::http::Refusal;
use proptest::{collection::vec, option, prelude::*, sample::select, test_runner::RngSeed};
use quota_protocol::{PoolId, Tickets};
use region_api::{Code, Timestamp, body::Checked as _, wire::ConcertDefinition};
use serde_json::{Value, json};

use super::{
    confirmation::{mailed_change, warnings},
    form::{ConcertForm, with_whole_hall},
    hall::SeatChoice,
    layout::ConcertFormPage,
    merge::merge,
    mistakes::FormMistakes,
    reader::FormReader,
    values::FormValues,
};

fn definition(json: Value) -> ConcertDefinition {
    let definition: ConcertDefinition = serde_json::from_value(json).unwrap();
    definition.check().unwrap();
    definition
}

/// Has settings without a field, times with seconds, and texts that a parser would tidy.
pub(super) fn stored() -> ConcertDefinition {
    definition(json!({
        "concert": "ferries", "title": "The  Night Ferries", "description": "One\r\n\r\nTwo\n",
        "time_zone": "Europe/Berlin", "starts_at": "2047-06-12T18:00:00Z",
        "sale_opens_at": "2047-01-10T09:00:30.5Z", "public_opens_at": "2047-01-12T09:00:00Z",
        "waitlist_factor": 1.5, "shards": 8, "weights": { "east": 2, "west": 1 },
        "draw": { "name": "tour", "entry_opens_at": "2047-01-09T09:00:30.5Z" },
        "tiers": [
            { "tier": "A", "price": { "amount": 10, "currency": "EUR" }, "total": 100,
              "prices": [{ "name": "child", "amount": 0 },
                         { "name": "club", "amount": 900, "needs_code": true }] },
            { "tier": "B", "price": { "amount": 1500, "currency": "KWD" }, "total": 5,
              "hidden": true },
        ],
        "codes": [{ "code": "FANS-47", "presale": true, "tiers": ["B"], "prices": ["club"] }],
    }))
}

pub(super) fn typed(mut form: ConcertForm, texts: &[(&str, &str)]) -> ConcertForm {
    texts.iter().for_each(|(field, text)| form.values.set(field, text));
    form
}

pub(super) fn read(form: &ConcertForm) -> Result<ConcertDefinition, FormMistakes> {
    let mut reader = FormReader::new(form);
    let definition = reader.read(false);
    if reader.mistakes.is_empty() { Ok(definition) } else { Err(reader.mistakes) }
}

/// A new concert with the least that can be saved.
pub(super) fn new_form() -> ConcertForm {
    let texts = [
        ("title", " Björk:  Live\u{200b}"),
        ("time_zone", "europe/berlin"),
        ("sale_opens_at", "2047-01-12T10:00"),
        ("currency", "eur"),
        ("tier-0-title", "Stalls"),
        ("tier-0-price", "59,50"),
        ("tier-0-total", "1 200"),
    ];
    typed(ConcertForm::create(), &texts)
}

#[test]
fn a_filled_form_gives_the_definition_and_makes_up_the_names() {
    let mut form = typed(new_form(), &[("description", "One\r\n\r\nTwo "), ("vat_rate", "7,7 %")]);
    for (button, focus) in [
        ("add-tier-0-category", "tier-0-category-0-title"),
        ("add-tier", "tier-1-title"),
        ("add-tier", "tier-2-title"),
        ("add-tier", "tier-3-title"),
        ("remove-tier-1", "add-tier"),
        ("add-code", "code-0-text"),
    ] {
        assert_eq!(form.press(button), focus);
    }
    let texts = [
        ("presale_opens_at", "10.1.2047 10:00"),
        ("hold_ms", "1h 30 min"),
        ("tier-0-fee", "2"),
        ("tier-0-category-0-title", "儿童"),
        ("tier-0-category-0-price", "€20"),
        ("tier-0-category-0-needs_code", "on"),
        ("tier-2-title", "Stalls"),
        ("tier-2-price", "0"),
        ("tier-2-total", "10"),
        ("tier-2-hidden", "on"),
        ("code-0-text", "FANS-47"),
        ("code-0-presale", "on"),
        ("code-0-limit", "200"),
        ("code-0-opens-tier-2", "on"),
        ("code-0-opens-tier-0-category-0", "on"),
    ];
    let mut form = typed(form, &texts);
    form.remove_blank_rows();
    let expected = definition(json!({
        "concert": "bjork-live", "title": "Björk: Live", "description": "One\n\nTwo",
        "time_zone": "Europe/Berlin", "vat_rate": 7.7, "hold_ms": 5_400_000,
        "sale_opens_at": "2047-01-10T09:00:00Z", "public_opens_at": "2047-01-12T09:00:00Z",
        "tiers": [
            { "tier": "stalls", "title": "Stalls", "total": 1200, "fee": 200,
              "price": { "amount": 5950, "currency": "EUR" },
              "prices": [{ "name": "price", "title": "儿童", "amount": 2000,
                           "needs_code": true }] },
            { "tier": "stalls-2", "title": "Stalls", "total": 10, "hidden": true,
              "price": { "amount": 0, "currency": "EUR" } },
        ],
        "codes": [{ "code": "FANS-47", "presale": true, "tiers": ["stalls-2"],
                    "prices": ["price"], "limit": 200 }],
    }));
    assert_eq!(read(&form), Ok(expected));

    form.press("remove-tier-0");
    assert!(form.values.fields().all(|field| !field.contains("tier-0")), "{form:?}");
}

#[test]
fn all_mistakes_are_at_their_fields_at_once_and_in_the_words_of_the_form() {
    let long = "x".repeat(2_001);
    let cases = [
        ("concert", "a b", "Enter up to 32 letters"),
        ("title", "", "Enter the title"),
        ("description", long.as_str(), "Has 2001 bytes"),
        ("picture_url", "javascript:alert(1)", "Must be an address like"),
        ("starts_at", "2047-03-31T02:30", "Does not exist in Europe/Berlin"),
        ("ends_at", "2047-10-27T02:30", "Occurs twice, because the clocks go back; add +02:00"),
        ("presale_opens_at", "2047-01-12T10:00", "Must be before the sale opens."),
        ("refundable_if_wanted", "on", "Applies only if buyers may return"),
        ("hold_ms", "10", "Must be a time of up to a day with its unit"),
        ("max_per_order", "101", "Must be 1 to 100"),
        ("vat_rate", "nineteen", "Must be a percentage"),
        ("tier-0-fee", "60", "Is a part of the price, so it must be 0 to €59.50."),
        ("tier-0-total", "1.200", "Must be 0 to 10000000, in digits only."),
        ("tier-0-category-3-name", "full", "Is in use"),
        ("tier-0-category-3-price", "0.10", "€0.10 is below the payment provider's minimum"),
        ("tier-0-category-4-title", "", "Enter the title"),
        ("tier-0-category-4-price", "5000000", "Must be at most €999,999.99."),
        ("code-0-text", "abc", "Must have 4 to 32 letters"),
        ("code-1-text", "abcd", "Opens nothing"),
        ("code-2-text", "AB-CD", "Is in use"),
    ];
    let form = typed(new_form(), &cases.map(|(field, text, _)| (field, text)));
    let mistakes = read(&form).unwrap_err();
    for (field, _, expected) in cases {
        let found = mistakes.at(field).unwrap_or_default();
        assert!(found.starts_with(expected), "{field}: {found}");
    }
    assert_eq!(mistakes.0.len(), cases.len(), "{mistakes:#?}");

    let early = read(&typed(new_form(), &[("starts_at", "2047-01-01T20:00")])).unwrap_err();
    let expected = "Must be after the opening of the sale, unless the sale has an end of its own.";
    assert_eq!(early.at("starts_at"), Some(expected));
}

#[test]
fn a_likely_mistake_is_refused_unless_it_is_stored_already() {
    let texts = [
        ("starts_at", "2047-06-12T20:00"),
        ("refundable", "on"),
        ("refundable_until", "2048-06-07T20:00"),
        ("vat_rate", "0,19"),
    ];
    let mistakes = read(&typed(new_form(), &texts)).unwrap_err();
    assert!(mistakes.at("refundable_until").unwrap().starts_with("Is after the concert"));
    assert!(mistakes.at("vat_rate").unwrap().starts_with("May be a fraction"));

    let (refundable_until, vat_rate) = ("2048-06-07T18:00:00Z".parse().ok(), "0.19".parse().ok());
    let saved = ConcertDefinition { refundable: true, refundable_until, vat_rate, ..stored() };
    assert_eq!(read(&ConcertForm::edit(saved.clone())), Ok(saved));
}

#[test]
fn a_refusal_of_the_arbiters_is_shown_at_its_field_if_it_has_one() {
    let mut form = ConcertForm::edit(stored());
    form.press("remove-tier-0-category-0");
    for (detail, field, expected) in [
        ("tiers[0].prices[0].amount: is odd", "tier-0-category-1-price", "Is odd."),
        ("tiers[1].price.currency: must stay KWD", "currency", "Must stay KWD."),
        ("ferries/B: is too low", "tier-1-total", "Cannot change to this number: is too low."),
        ("guests: cannot change", "guests", "Cannot change."),
        ("copy: draw: is late; nothing was saved", "", "The draw: is late."),
        ("arbiter 2 is old: upgrade it first", "", "Arbiter 2 is old: upgrade it first."),
        ("there is no leader at the moment", "", "There is no leader at the moment."),
    ] {
        let mistakes =
            FormMistakes::of_refusal(&Refusal::new(Code::Conflict, detail), &form.values);
        assert_eq!(mistakes.at(field), Some(expected), "{mistakes:?}");
    }
}

#[test]
fn an_edit_changes_only_what_was_typed() {
    assert_eq!(read(&ConcertForm::edit(stored())), Ok(stored()));
    let form = typed(ConcertForm::edit(stored()), &[("venue", "Hall"), ("tier-1-price", "2.5")]);
    let mut expected = ConcertDefinition { venue: "Hall".to_owned(), ..stored() };
    expected.tiers[1].price.amount = 2_500;
    assert_eq!(read(&form), Ok(expected));

    let mut reader = FormReader::new(&form);
    reader.read(true);
    let refused: Vec<_> = reader.mistakes.0.iter().map(|it| it.field.as_str()).collect();
    assert_eq!(refused, ["tier-1-price"], "after the sale");
}

#[test]
fn another_zone_keeps_the_clock_times_and_a_first_zone_the_instants() {
    let start_in_london = |base| {
        let form = typed(ConcertForm::edit(base), &[("time_zone", "Europe/London")]);
        read(&form).unwrap().starts_at
    };
    assert_eq!(start_in_london(stored()), "2047-06-12T19:00:00Z".parse().ok());
    let without_zone = ConcertDefinition { time_zone: None, ..stored() };
    assert_eq!(start_in_london(without_zone), stored().starts_at);
}

#[test]
fn a_copy_needs_its_own_name_dates_and_codes_and_gets_its_own_draw() {
    let form = typed(ConcertForm::copy(stored()), &[("tier-0-price", "30")]);
    let mistakes = read(&form).unwrap_err();
    let fields: Vec<_> = mistakes.0.iter().map(|it| it.field.as_str()).collect();
    assert_eq!(fields, ["sale_opens_at", "starts_at", "code-0-text", "code-0-presale"]);

    let texts = [
        ("starts_at", "2048-06-12T20:00"),
        ("presale_opens_at", "2048-01-10T10:00"),
        ("sale_opens_at", "2048-01-12T10:00"),
        ("code-0-text", "FANS-48"),
    ];
    let form = typed(form, &texts);
    let copy = json!(read(&form).unwrap());
    assert_eq!(copy["concert"], "the-night-ferries");
    assert_eq!(copy["draw"].get("name"), None);
    assert_eq!(copy["draw"]["entry_opens_at"], "2048-01-09T09:00:00.000Z");
    assert_eq!(copy["codes"][0]["tiers"], json!(["B"]));
    assert_eq!(copy["tiers"][1], json!(stored().tiers[1]));
    assert_eq!(read(&typed(form, &[("draw", "")])).unwrap().draw, None);
}

#[test]
fn an_edit_keeps_the_secret_of_a_series_and_a_copy_gets_another() {
    let texts = [
        ("sale_opens_at", "2047-01-12T10:00"),
        ("tier-0-hidden", "on"),
        ("series-0-name", "press"),
        ("series-0-count", "80"),
        ("series-0-opens-tier-0", "on"),
    ];
    let fill = |mut form: ConcertForm| {
        form.ensure_secret_seed();
        typed(form, &texts)
    };
    let form = fill(new_form());
    let first = read(&form).unwrap();
    assert_eq!(read(&fill(form)).unwrap(), first, "a double click");
    assert_eq!(json!(first.personal_codes[0].tiers), json!(["stalls"]));

    let saved = first.with_revoked_numbers("press", &"7".parse().unwrap()).unwrap();
    let edit = fill(ConcertForm::edit(saved.clone()));
    assert_eq!(read(&edit).unwrap(), saved);
    let fewer = read(&typed(edit, &[("series-0-count", "79")])).unwrap_err();
    assert!(fewer.at("series-0-count").unwrap().starts_with("Must be 80 to"));

    let copy = read(&fill(ConcertForm::copy(saved))).unwrap();
    assert_ne!(copy.personal_codes[0].secret, first.personal_codes[0].secret);
    assert_eq!(copy.revoked_code_count(), 0);
}

#[test]
fn a_copy_includes_the_tickets_that_channels_have_kept() {
    let pool = PoolId { concert: "ferries".parse().unwrap(), tier: "A".parse().unwrap() };
    let [given, returned, limit] = [25, 5, 40].map(Tickets::from_u32);
    let mut channels = ChannelBooks::default();
    let shares = channels.tiers.entry(pool).or_default();
    shares.insert("agency".parse().unwrap(), ChannelShare { given, returned, limit });

    let form = ConcertForm::copy(with_whole_hall(stored(), pool.concert, &channels));
    let copy = FormReader::new(&form).read(false);
    assert_eq!((copy.tiers[0].total, copy.tiers[1].total), (120, 5));
}

#[test]
fn the_changes_of_two_editors_are_joined_and_a_clash_is_named() {
    let edited = |button: &str, texts: &[(&str, &str)]| {
        let mut form = ConcertForm::edit(stored());
        form.press(button);
        read(&typed(form, texts)).unwrap()
    };
    let first = [
        ("venue", "Hall"),
        ("title", "First"),
        ("tier-2-title", "Box"),
        ("tier-2-price", "80"),
        ("tier-2-total", "4"),
    ];
    let second = [
        ("title", "Second"),
        ("tier-0-category-1-price", "7"),
        ("tier-2-title", "Lawn"),
        ("tier-2-price", "20"),
        ("tier-2-total", "400"),
    ];
    let (saved, second) = (edited("remove-tier-0-category-0", &first), edited("", &second));
    let merged = merge(&stored(), &second, &saved).unwrap();

    let mut expected = ConcertDefinition { title: "Second".to_owned(), ..saved.clone() };
    expected.tiers[0].prices[0].amount = 700;
    expected.tiers.push(second.tiers[2].clone());
    assert_eq!(read(&merged.form), Ok(expected));
    assert_eq!(merged.form.base, saved);
    assert_eq!(merged.clashes.0.len(), 1, "{:?}", merged.clashes);
    assert!(merged.clashes.at("title").unwrap().contains("saved “First” here"));
}

#[test]
fn the_page_escapes_texts_and_lists_its_mistakes() {
    let markup = "\"></textarea><b>";
    let mut base = stored();
    for text in [&mut base.title, &mut base.description, &mut base.conditions] {
        markup.clone_into(text);
    }
    markup.clone_into(&mut base.tiers[1].title);
    let form = ConcertForm::edit(base);
    let mut mistakes = FormMistakes::default();
    mistakes.add("hold_ms", markup);
    let html = ConcertFormPage::new(&form, &mistakes, "").render().unwrap();
    assert!(!html.contains("<b>") && html.matches("</textarea>").count() == 2, "{html}");
    assert!(html.contains("<a href=\"#hold_ms\">Time to pay: ") && !html.contains("<script"));
    assert!(html.contains("<option value=\"Europe/Berlin\">"));
}

fn any_tier() -> impl Strategy<Value = Value> {
    let title = "([a-zé字<\"]{1,8} ?){0,2}[a-z]";
    let amount = || (0..100_000i64).prop_map(|hundreds| hundreds * 100);
    let category = (title, amount(), any::<[bool; 3]>());
    let tier = (title, amount(), 0..10_000_000u64, any::<[bool; 2]>(), vec(category, 0..4));
    tier.prop_map(|(title, amount, total, [has_fee, hidden], categories)| {
        let prices = categories.into_iter().enumerate().map(|(index, (title, amount, flags))| {
            json!({ "name": format!("c{index}"), "title": title, "proof": title, "amount": amount,
                    "fee": flags[0].then_some(amount / 3), "needs_full_price": flags[1],
                    "needs_code": flags[2] })
        });
        json!({ "title": title, "price": { "amount": amount }, "total": total, "hidden": hidden,
                "fee": has_fee.then_some(amount / 7), "prices": prices.collect::<Vec<_>>() })
    })
}

/// Its times are whole minutes around the hour that Berlin has twice.
fn any_definition() -> impl Strategy<Value = ConcertDefinition> {
    let zone = select(vec!["Europe/Berlin", "Asia/Kathmandu", "-07:00", "UTC"]);
    let currency = select(vec!["EUR", "JPY", "KWD"]);
    let numbers = (0..240u64, 1_000..86_400_000u64, option::of(0..=100_000u32));
    let parts = (zone, currency, numbers, any::<[bool; 5]>(), vec(any_tier(), 1..13));
    parts.prop_map(|(zone, currency, (minute, hold_ms, rate), flags, mut tiers)| {
        let first: Timestamp = "2047-10-26T22:00:00Z".parse().unwrap();
        let at = |later: u64| first.plus_ms((minute + later) * 60_000);
        for (index, tier) in tiers.iter_mut().enumerate() {
            (tier["tier"], tier["price"]["currency"]) =
                (json!(format!("T{index}")), json!(currency));
        }
        let hidden = tiers.iter().filter(|it| it["hidden"] == true).map(|it| &it["tier"]);
        let mut categories = tiers.iter().flat_map(|it| it["prices"].as_array().unwrap());
        let discount = categories.find(|it| it["needs_code"] == true).map(|it| &it["name"]);
        let code = json!({ "code": "Früh 47", "presale": true, "tiers": hidden.collect::<Vec<_>>(),
                           "prices": Vec::from_iter(discount) });
        definition(json!({
            "concert": "any", "title": "Any", "description": "One\n\nTwo", "time_zone": zone,
            "sale_opens_at": at(0), "public_opens_at": flags[0].then(|| at(10)),
            "doors_open_at": at(20), "starts_at": at(30), "sale_closes_at": at(40),
            "ends_at": at(50), "refundable": flags[1], "refundable_until": flags[1].then(|| at(5)),
            "guests": flags[2], "challenge": flags[3], "transferable": flags[4],
            "hold_ms": hold_ms, "vat_rate": rate.map(|rate| f64::from(rate) / 1_000.0),
            "codes": Vec::from_iter(flags[0].then_some(code)), "tiers": tiers,
        }))
    })
}

#[test]
fn an_edit_and_a_copy_keep_the_seats_and_show_their_number_as_fixed() {
    let price = json!({ "amount": 900, "currency": "EUR" });
    let seated = definition(json!({
        "concert": "play", "title": "Play", "sale_opens_at": "2047-01-10T09:00:00Z",
        "seat_map": region_api::SeatMapId::of(b"hall"),
        "tiers": [
            { "tier": "A", "price": price, "total": 6, "seats": "0-3,5-6" },
            { "tier": "W", "price": price, "total": 1, "seats": "8", "wheelchair": true },
            { "tier": "standing", "price": price, "total": 50 },
        ],
    }));
    let edit = typed(ConcertForm::edit(seated.clone()), &[("title", "Another play")]);
    let copy = [("time_zone", "UTC"), ("sale_opens_at", "2048-01-10T09:00")];
    for form in [&edit, &typed(ConcertForm::copy(seated.clone()), &copy)] {
        let saved = read(form).unwrap();
        assert_eq!((saved.seat_map, &saved.tiers), (seated.seat_map, &seated.tiers));
    }

    let html = ConcertFormPage::new(&edit, &FormMistakes::default(), "").render().unwrap();
    let is_fixed = |tier: usize| {
        let (_, input) = html.split_once(&format!("name=\"tier-{tier}-total\"")).unwrap();
        input.split_once('>').unwrap().0.contains("readonly")
    };
    assert_eq!([0, 1, 2].map(is_fixed), [true, true, false]);
    assert_eq!(html.matches(" seats move").count(), 2);
    let mistakes = read(&typed(edit, &[("tier-0-total", "7")])).unwrap_err();
    assert_eq!(mistakes.at("tier-0-total"), Some("Must be 6, as many as its seats."));
}

#[test]
fn a_hall_gives_a_tier_for_each_category_and_for_its_wheelchair_spaces() {
    let plan = json!({ "version": 1, "blocks": [{ "row": "A", "seats": [1, 1, 8] }],
        "categories": [{ "name": "Stalls", "seats": "0-3" }, { "name": "Rear", "seats": "4-7" }],
        "wheelchair_spaces": [{ "space": 6, "companions": "7" }] });
    let map = region_api::SeatMap::from_json(plan.to_string().as_bytes()).unwrap();
    let mut form = typed(new_form(), &[("hall", &map.id().to_string())]);
    form.facts.seat_choices = SeatChoice::all_in(&map);
    assert!(read(&form).unwrap_err().at("hall").unwrap().contains("Use this hall"));

    form.press("use-hall");
    form.press("use-hall");
    let seated = read(&typed(form, &[("tier-1-price", "20"), ("tier-2-price", "10")])).unwrap();
    let tiers = Vec::from_iter(seated.tiers.iter().map(|it| (&*it.title, it.total, it.wheelchair)));
    assert_eq!(tiers, [("Stalls", 4, false), ("Rear", 2, false), ("Wheelchair space", 1, true)]);
    assert_eq!((seated.seat_map, seated.check_seats_in(&map)), (Some(map.id()), Ok(())));
    assert_eq!(json!(seated.seat_choice), "quiet");
    let staff = typed(ConcertForm::edit(seated.clone()), &[("seat_choice", "box_office")]);
    assert_eq!(json!(read(&staff).unwrap().seat_choice), "box_office");

    let standing = read(&typed(ConcertForm::edit(seated), &[("hall", "none")])).unwrap();
    assert!(standing.seat_map.is_none() && standing.tiers.iter().all(|it| it.seats.is_none()));
}

#[test]
fn a_new_concert_can_have_a_draw_or_be_a_gate() {
    let form = typed(new_form(), &[("draw-entry_opens_at", "2047-01-10T10:00")]);
    assert!(read(&form).unwrap_err().at("draw").is_some());
    let form = typed(form, &[("draw", "on"), ("draw-per", "card")]);
    assert!(read(&form).unwrap_err().at("draw-per").unwrap().starts_with("A saved card needs"));
    let draw = read(&typed(form, &[("draw-save_card", "on")])).unwrap().draw;
    let expected = json!({ "entry_opens_at": "2047-01-10T09:00:00.000Z", "wait_ms": 120_000,
        "per": "card", "save_card": true });
    assert_eq!(json!(draw), expected);

    let texts = [
        ("gate-shop_url", "https://shop.example/"),
        ("gate-admit_per_min", "60"),
        ("gate-capacity", "500"),
    ];
    let mut form = typed(new_form(), &texts);
    assert!(read(&form).unwrap_err().at("gate-shop_url").unwrap().contains("sells nothing"));
    form.press("remove-tier-0");
    let gate = read(&form).unwrap();
    assert_eq!(gate.gate_capacity(), Some(500));
    assert_eq!(read(&ConcertForm::edit(gate.clone())), Ok(gate));
}

/// Starts at 20:00, an hour after its doors open.
fn with_doors_and_returns() -> ConcertDefinition {
    ConcertDefinition {
        venue: "Bay Hall".to_owned(),
        address: "Quay 1-2".to_owned(),
        doors_open_at: "2047-06-12T17:00:00Z".parse().ok(),
        refundable: true,
        refundable_until: "2047-06-05T18:00:00Z".parse().ok(),
        ..stored()
    }
}

#[test]
fn the_doors_follow_each_new_start_unless_they_are_typed_and_returns_get_a_warning() {
    let mut form = ConcertForm::edit(with_doors_and_returns());
    for (field, text, doors) in [
        ("starts_at", "2047-06-12T21:00", "2047-06-12T20:00"),
        ("doors_open_at", "2047-06-12T19:00", "2047-06-12T19:00"),
        ("starts_at", "soon", "2047-06-12T19:00"),
        ("starts_at", "2047-12-05T20:00", "2047-12-05T18:00"),
    ] {
        form.values.set(field, text);
        form.follow_start();
        assert_eq!(form.values.text("doors_open_at"), doors, "{field}: {text}");
    }
    let found = warnings(&form, &read(&form).unwrap(), Timestamp::from_ms(0));
    assert!(found.concat().starts_with("“Returns end” stays at 2047-06-05"), "{found:?}");
}

#[test]
fn the_form_knows_which_changes_send_mails() {
    let (old, now) = (with_doors_and_returns(), "2047-06-11T00:00:00Z".parse().unwrap());
    for (field, text, expected) in [
        ("title", "Another", "None"),
        ("venue", "bay-hall,", "None"),
        ("address", "", "None"),
        ("address", "Quay 12", "Some(NewPlace"),
        ("ends_at", "2047-06-12T23:00", "None"),
        ("doors_open_at", "2047-06-12T18:00", "Some(NewTime"),
        ("time_zone", "Europe/Paris", "None"),
        ("time_zone", "Europe/London", "Some(NewTime"),
        ("remind_before_ms", "24h", "None"),
        ("remind_before_ms", "48h", "Some(Reminder"),
    ] {
        let new = read(&typed(ConcertForm::edit(old.clone()), &[(field, text)])).unwrap();
        let change = format!("{:?}", mailed_change(&old, &new, now));
        assert!(change.starts_with(expected), "{field}: {text}: {change}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64, rng_seed: RngSeed::Fixed(1), ..Default::default()
    })]

    #[test]
    fn the_texts_of_a_definition_give_it_again(definition in any_definition()) {
        // In a new form, every text goes through its parser.
        let retyped = ConcertForm { values: FormValues::of(&definition), ..ConcertForm::create() };
        prop_assert_eq!(read(&retyped), Ok(definition.clone()));
        prop_assert_eq!(read(&ConcertForm::edit(definition.clone())), Ok(definition));
    }

    #[test]
    fn any_text_gives_a_valid_definition_or_a_mistake_that_the_page_shows(
        field in select(Vec::from_iter(FormValues::of(&stored()).fields().map(str::to_owned))),
        text in "\\PC{0,12}|[0-9.,: -]{0,20}",
    ) {
        let form = typed(ConcertForm::edit(stored()), &[(field.as_str(), text.as_str())]);
        match read(&form) {
            Ok(definition) => prop_assert_eq!(definition.check(), Ok(())),
            Err(mistakes) => {
                let html = ConcertFormPage::new(&form, &mistakes, "").render().unwrap();
                prop_assert!(html.contains("Nothing was saved"));
            }
        }
    }
}
