//! The fields of formats 11 and 12: passes, windows and trains, and the table of products.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::wire::{Concert, ConcertDefinition, Products, TierAvailability};
use region_api::{BodyError, body};
use serde_json::{Value, json};

use crate::catalogue::with;

fn euros(cents: i64) -> Value {
    json!({"amount": cents, "currency": "EUR"})
}

fn festival() -> Value {
    let day = |name: &str, day: u8, total: u64| {
        json!({"tier": name, "price": euros(9000), "total": total,
            "admits_from": format!("2031-06-0{day}T10:00:00Z"),
            "admits_until": format!("2031-06-0{day}T23:00:00Z")})
    };
    json!({"title": "T", "sale_opens_at": "2031-01-01T00:00:00Z",
        "tiers": [day("fri", 6, 100), day("sat", 7, 80)],
        "passes": [{"tier": "weekend", "price": euros(15_000), "takes": ["sat", "fri"]}]})
}

fn class(name: &str) -> Value {
    json!({"class": name, "total": 300, "price": euros(1200)})
}

fn train() -> Value {
    json!({"title": "T", "sale_opens_at": "2031-01-01T00:00:00Z",
        "stops": ["Köln", "Halle, Saale", "Wien – Mitte", "北京"], "classes": [class("second")]})
}

fn stops(count: usize) -> Value {
    (1..=count).map(|number| format!("Stop {number}")).collect()
}

fn june(day_and_time: &str) -> Value {
    json!(format!("2031-06-{day_and_time}:00Z"))
}

fn timed_train() -> Value {
    let times = json!(["06T22:00", "06T23:00", "07T00:30", "07T02:00"].map(june));
    let changes = [("/stop_times", times), ("/time_zone", json!("UTC")), ("/venue", json!("Hbf"))];
    changes.into_iter().fold(train(), with)
}

fn parse(definition: &Value) -> Result<ConcertDefinition, BodyError> {
    body::parse(definition.to_string().as_bytes())
}

/// The train as a server answers it.
fn stored_train() -> Value {
    json!(parse(&train()).unwrap())
}

fn public(definition: &ConcertDefinition) -> Concert {
    let (name, region) = ("may".parse().unwrap(), "east".parse().unwrap());
    let concert = Concert::with_settings(name, definition, region, definition.sale_opens_at);
    let listed = definition.listed_products();
    let tiers = listed.map(|it| it.public(definition, TierAvailability::Plenty)).collect();
    Concert { tiers, ..concert }
}

#[test]
fn a_pass_has_the_pools_and_windows_of_its_tiers_in_their_order() {
    let definition = parse(&festival()).unwrap();

    let pass = definition.product_named("weekend").unwrap();
    assert_eq!((pass.number, pass.pools, pass.body.total), (64, vec![0, 1], 80));
    assert_eq!(pass.windows, Vec::from_iter(definition.tiers.iter().filter_map(|it| it.window())));
    assert_eq!(json!(public(&definition))["tiers"][2]["takes"], json!(["fri", "sat"]));
    assert_eq!(Products::new(&definition).get(2), None);
}

#[test]
fn every_trip_of_the_largest_train_has_one_name_and_one_number() {
    let mut largest = train();
    largest["stops"] = stops(20);
    largest["classes"] = json!([class("a"), class("a-1"), class("ten-letter")]);
    let definition = parse(&largest).unwrap();
    let (products, shown) = (Products::new(&definition), public(&definition));
    assert_eq!((definition.tiers.len(), products.iter().len()), (57, 570));

    for product in products.iter() {
        let name = product.body.tier.as_str();
        assert_eq!([products.named(name), products.get(product.number)], [Some(product); 2]);
        assert_eq!(definition.product_named(name).as_ref(), Some(product));
        assert_eq!(product.body.price.amount, 1200 * product.pools.len() as i64);
        let expected = product.public(&definition, TierAvailability::Plenty);
        assert_eq!(shown.product(name).unwrap().into_owned(), expected);
    }
    // Ids and databases have these numbers.
    let numbers = ["a-1-3", "a-2-4", "a-1-1-2"].map(|name| products.named(name).unwrap().number);
    assert_eq!(numbers, [128, 146, 19]);
    assert_eq!(products.get(640).unwrap().pools, [55, 56]);
}

#[test]
fn a_line_has_as_many_stops_as_its_legs_fit_into_the_tiers_and_may_end_where_it_began() {
    for (classes, most) in [(1, 45), (2, 33), (3, 22)] {
        let classes = ["ten-letter", "b", "c"][..classes].iter().map(|it| class(it)).collect();
        let line = |count| {
            parse(&with(
                with(train(), ("/classes", Value::clone(&classes))),
                ("/stops", stops(count)),
            ))
        };
        let longest = line(most).unwrap();
        assert!(longest.product_named(&format!("ten-letter-{}-{most}", most - 2)).is_some());
        assert!(line(most + 1).unwrap_err().to_string().ends_with(&most.to_string()));
    }
    let circle = parse(&with(train(), ("/stops", json!(["A", "B", "A"])))).unwrap();
    assert_eq!(circle.product_named("second-1-3").unwrap().body.title, "A – A, second");
}

#[test]
fn a_stop_can_be_corrected_but_not_moved() {
    let before = parse(&train()).unwrap();
    let changed = |first: &str, second: &str| {
        let stops = json!([first, second, before.stops[2], before.stops[3]]);
        let mut changed = parse(&with(stored_train(), ("/stops", stops))).unwrap();
        assert!(changed.check_change(&before).is_err(), "a log of format 11 keeps its meaning");
        changed.note_corrected_stops(&before);
        changed
    };
    let corrected = changed("Köln Hbf", "Halle, Saale");
    assert_eq!(corrected.check_change(&before), Ok(()));
    assert_eq!(corrected.tiers[0].title, "Köln Hbf – Halle, Saale, second");
    assert!(corrected.import_warnings(Some(&before))[0].contains("Köln Hbf instead of Köln"));
    assert!(changed("Halle, Saale", "Köln").check_change(&before).is_err());
}

#[test]
fn a_ticket_has_the_times_the_place_and_the_deadlines_of_its_own_day_or_trip() {
    let festival = with(festival(), ("/starts_at", june("06T14:00")));
    let untimed = with(train(), ("/starts_at", june("06T22:00")));
    let with_doors = with(untimed.clone(), ("/doors_open_at", june("06T21:30")));
    let pass = json!([{"tier": "offer", "price": euros(900), "takes": ["second-3-4"]}]);
    let with_pass = with(timed_train(), ("/passes", pass));
    // Start, end, end of the sale, end of returns, and that with a deadline on the 7th at 0:00.
    for (definition, name, venue, expected) in [
        (&festival, "fri", "", "06T10:00 06T23:00 06T23:00 06T10:00 06T10:00"),
        (&festival, "sat", "", "07T10:00 07T23:00 07T23:00 07T10:00 07T00:00"),
        (&festival, "weekend", "", "06T10:00 07T23:00 06T23:00 06T10:00 06T10:00"),
        (&timed_train(), "second-1-3", "Hbf", "06T22:00 07T00:30 06T22:00 06T22:00 06T22:00"),
        (
            &timed_train(),
            "second-2-4",
            "Halle, Saale",
            "06T23:00 07T02:00 06T23:00 06T23:00 06T23:00",
        ),
        (
            &timed_train(),
            "second-3-4",
            "Wien – Mitte",
            "07T00:30 07T02:00 07T00:30 07T00:30 07T00:00",
        ),
        (&with_pass, "offer", "Wien – Mitte", "07T00:30 07T02:00 07T00:30 07T00:30 07T00:00"),
        (&untimed, "second-3-4", "", "06T22:00 - - 06T20:00 06T20:00"),
        (&with_doors, "second-3-4", "", "06T22:00 - - 06T21:30 06T21:30"),
    ] {
        let definition = parse(definition).unwrap();
        let (shown, product) = (public(&definition), definition.product_named(name).unwrap());
        let schedule = shown.ticket_schedule(name);
        let returns =
            [None, "2031-06-07T00:00:00Z".parse().ok()].map(|it| schedule.returns_end(it));
        let times =
            [schedule.starts_at, schedule.ends_at, product.sale_ends_at, returns[0], returns[1]];
        let times =
            times.map(|at| at.map_or("-".to_owned(), |at| at.to_string()[8..16].to_owned()));
        assert_eq!(
            (schedule.venue.as_str(), times.join(" ").as_str()),
            (venue, expected),
            "{name}"
        );
        assert_eq!(definition.own_times(&product), schedule.own);
        assert_eq!(shown.product(name).unwrap().sale_closes_at, product.sale_ends_at);
    }
    let train = parse(&timed_train()).unwrap();
    let ends = [train.sale_ends_at(), train.end_of_all_days()];
    assert_eq!(ends, [2, 3].map(|stop| Some(train.stop_times[stop])));
}

#[test]
fn a_forgotten_window_and_windows_that_stay_behind_a_new_start_get_a_warning() {
    let before = parse(&with(festival(), ("/starts_at", june("06T14:00")))).unwrap();
    let mut delayed = before.clone();
    let [new, now] = ["16", "11"].map(|hour| format!("2031-06-06T{hour}:00:00Z").parse().unwrap());
    delayed.move_start(new, true, now);
    assert!(delayed.import_warnings(Some(&before))[0].contains("admits_from: stays for all"));

    let mut forgotten = before.clone();
    (forgotten.tiers[1].admits_from, forgotten.tiers[1].admits_until) = (None, None);
    assert!(forgotten.import_warnings(None)[0].contains("is missing for sat, so weekend admits"));
    assert!(forgotten.likely_mistakes(Some(&forgotten)).is_empty());
    forgotten.tiers[1].hidden = true;
    assert!(forgotten.likely_mistakes(None).is_empty(), "a hidden tier only counts passes");
}

#[test]
fn a_class_changes_all_its_legs_and_keeps_what_it_does_not_name() {
    let changes = [("/tiers/1/price", euros(2000)), ("/classes/0/total", json!(250))];
    let changed = parse(&changes.into_iter().fold(stored_train(), with)).unwrap();
    changed.check_change(&parse(&train()).unwrap()).unwrap();

    let legs = Vec::from_iter(changed.tiers.iter().map(|it| (it.total, it.price.amount)));
    assert_eq!(legs, [(250, 1200), (250, 2000), (250, 1200)]);
    assert_eq!(json!(changed.classes), json!([{"class": "second"}]));
    assert_eq!(parse(&json!(changed)).unwrap(), changed);
}

#[test]
fn a_trip_with_its_own_price_keeps_the_proportion_of_the_categories_of_all_its_legs() {
    let child = json!([{"name": "child", "amount": 600}]);
    let changes = [
        ("/tiers/0/prices", child.clone()),
        ("/tiers/1/prices", child),
        ("/trip_prices", json!({"second-1-3": euros(2000)})),
    ];
    let mut shown = public(&parse(&changes.into_iter().fold(stored_train(), with)).unwrap());
    shown.tiers[2].availability = TierAvailability::SoldOut;

    let [short, long] = ["second-1-3", "second-1-4"].map(|name| shown.product(name).unwrap());
    assert_eq!((short.price.amount, short.prices[0].amount), (2000, 1000));
    assert_eq!((long.price.amount, long.prices.len()), (3600, 0));
    assert_eq!(short.availability, TierAvailability::Plenty);
    assert_eq!(long.availability, TierAvailability::SoldOut);
}

#[test]
fn a_trip_is_translated_by_its_stops_and_its_class() {
    let texts = json!({"Köln": "Cologne", "Wien – Mitte": "Vienna", "second": "2nd class"});
    let translated = with(train(), ("/translations", json!({"en": {"texts": texts}})));
    let definition = parse(&translated).unwrap();
    assert!(definition.doubtful_translations(None).is_empty());

    let mut shown = public(&definition);
    shown.drop_unused_translations();
    let shown = shown.translated("en");
    for (name, title) in [
        ("second-1-2", "Cologne – Halle, Saale, 2nd class"),
        ("second-1-3", "Cologne – Vienna, 2nd class"),
        ("second-3-4", "Vienna – 北京, 2nd class"),
    ] {
        assert_eq!(shown.product(name).unwrap().title, title);
    }
}

#[test]
fn buyers_see_neither_a_hidden_class_nor_the_prices_of_its_trips() {
    let mut both = with(train(), ("/classes", json!([class("staff"), class("second")])));
    both["trip_prices"] = json!({"staff-1-3": euros(100), "second-1-3": euros(2000)});
    let mut shown = public(&parse(&both).unwrap());
    shown.tiers.drain(..3);

    shown.drop_hidden_trips();
    assert!(!json!(shown).to_string().contains("staff"));
    assert_eq!(shown.product("second-1-3").unwrap().price.amount, 2000);
}

#[test]
fn a_stop_with_a_decomposed_accent_is_the_same_stop() {
    let mut decomposed = train();
    decomposed["stops"][0] = json!("Ko\u{308}ln");
    parse(&decomposed).unwrap().check_change(&parse(&train()).unwrap()).unwrap();
}

/// Each change must be refused by a check, or as a change of `base`.
fn assert_refused(base: &Value, changes: Vec<(&str, Value, &str)>) {
    let before = parse(base).unwrap();
    for (pointer, value, expected) in changes {
        let checked = parse(&with(base.clone(), (pointer, value))).and_then(|new| {
            new.check_prices(None).and(new.check_change(&before)).map_err(BodyError::from)
        });
        let error = checked.unwrap_err().to_string();
        assert!(error.starts_with(expected), "{pointer}: {error}");
    }
}

#[test]
fn an_impossible_pass_or_window_is_refused_with_its_field() {
    let changes = vec![
        ("/passes/0/takes", json!([]), "passes[0].takes: must name"),
        ("/passes/0/takes", json!(["fri", "sun"]), "passes[0].takes: sun is no tier"),
        ("/passes/0/takes", json!(["fri", "fri"]), "passes[0].takes: fri is named twice"),
        ("/passes/0/takes", json!(["weekend"]), "passes[0].takes: weekend is a pass"),
        ("/passes/0/takes", json!(["fri"]), "passes[0].takes: must stay sat+fri"),
        ("/tiers/0/seats", json!("0-99"), "passes[0].takes: fri has numbered seats"),
        ("/passes/0/tier", json!("fri"), "passes[0].tier: fri is defined twice"),
        ("/passes/0/tier", json!("both"), "passes[0].tier: must stay"),
        ("/passes/0/fee", json!(15_001), "passes[0].fee"),
        ("/passes/0/price", euros(1), "passes[0].price.amount"),
        ("/passes/0/price/currency", json!("USD"), "passes[0].price.currency: must stay"),
        ("/passes", json!([]), "passes: weekend may not be removed"),
        ("/draw", json!({"entry_opens_at": "2030-12-01T00:00:00Z"}), "passes: cannot be in a"),
        ("/tiers/1/admits_until", Value::Null, "tiers[1].admits_until: is missing"),
        ("/tiers/1/admits_until", json!("2031-06-07T10:00:00Z"), "tiers[1].admits_until: must"),
    ];
    assert_refused(&festival(), changes);
}

#[test]
fn an_impossible_train_is_refused_with_its_field() {
    let changes = vec![
        ("/stops", json!(["A"]), "stops: a train needs 2 to 45"),
        ("/stops", stops(46), "stops: a train needs 2 to 45"),
        ("/stops", json!(["A", " "]), "stops[1]: must have"),
        ("/stops", json!(["A", "B", "B"]), "stops[2]: B is named twice"),
        ("/stops", json!(["A", "B", "C"]), "tiers[2].tier: second-3-4 is named like a trip"),
        ("/stops", json!(["A", "B", "C", "D"]), "stops: must stay Köln"),
        ("/classes", json!([]), "classes: a train needs 1 to 3"),
        ("/classes", json!([class("second"), class("first")]), "classes: must stay second"),
        ("/classes/0/class", json!("second-best"), "classes[0].class"),
        ("/classes/0/price", euros(60_000_000), "trip_prices.second-1-3: must be 0 to"),
        ("/tiers", json!([]), "classes: each needs a total and a price"),
        ("/tiers/1/price/currency", json!("USD"), "tiers[1].price.currency: must be EUR"),
        ("/trip_prices", json!({"second-3-1": euros(900)}), "trip_prices.second-3-1: is no trip"),
        ("/trip_prices", json!({"second-1-2": euros(900)}), "trip_prices.second-1-2: is one leg"),
        ("/trip_prices", json!({"second-1-3": euros(1)}), "trip_prices.second-1-3"),
    ];
    assert_refused(&stored_train(), changes);

    let backwards = ["06T22:00", "06T21:59", "07T00:30", "07T02:00"].map(june);
    let changes = vec![
        ("/stop_times", json!([june("06T22:00")]), "stop_times: has 1 times for 4 stops"),
        ("/stop_times", json!(backwards), "stop_times: the time of Halle, Saale is before"),
        ("/starts_at", june("06T21:00"), "stop_times: must begin with the start"),
        ("/time_zone", Value::Null, "stop_times: needs the time zone"),
    ];
    assert_refused(&timed_train(), changes);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn only_the_names_in_the_table_have_a_number(name in "second(-[+0é]?[0-5]){1,3}") {
        let definition = parse(&train()).unwrap();
        let expected = Products::new(&definition).named(&name).map(|it| it.number);
        prop_assert_eq!(definition.product_number(&name), expected);
    }
}
