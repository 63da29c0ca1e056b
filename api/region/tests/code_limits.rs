//! The tiers and passes that a server adds for the limit of a shared code.

use region_api::body::Checked as _;
use region_api::wire::{AccessCode, ConcertDefinition, TierDefinition};
use region_api::{SeatSet, TierName};
use serde_json::json;

fn festival() -> ConcertDefinition {
    let price = json!({"amount": 5000, "currency": "EUR"});
    let member = json!([{"name": "member", "amount": 4000, "needs_code": true}]);
    serde_json::from_value(json!({
        "title": "Festival",
        "sale_opens_at": "2031-03-01T10:00:00Z", "public_opens_at": "2031-03-02T10:00:00Z",
        "tiers": [
            {"tier": "fri", "price": price, "total": 100},
            {"tier": "sat", "price": price, "total": 100, "prices": member},
            {"tier": "crew", "price": price, "total": 10, "hidden": true},
        ],
        "passes": [{"tier": "both", "price": price, "takes": ["fri", "sat"]}],
        "codes": [
            {"code": "FANS", "presale": true, "limit": 20},
            {"code": "RADIO", "prices": ["member"], "limit": 5},
        ],
    }))
    .unwrap()
}

/// The pools that a ticket takes with a code, if the code counts it.
fn pools(stored: &ConcertDefinition, code: usize, product: &str) -> Option<Vec<u8>> {
    let product = stored.product_number(product).unwrap();
    let pass = stored.counted_as(product, stored.codes[code].counted_in.as_ref()?)?;
    assert_eq!((stored.sold_as(pass), stored.sold_as(product)), (product, product));
    Some(stored.product(pass).unwrap().pools)
}

#[test]
fn a_limit_is_one_more_pool_of_all_that_its_code_opens() {
    let stored = festival().with_limit_stock(None);
    stored.check().unwrap();
    assert_eq!((stored.tiers[3].total, stored.tiers[4].total), (20, 5));
    for (code, product, expected) in [
        (0, "fri", Some(vec![0, 3])),
        (0, "both", Some(vec![0, 1, 3])),
        (0, "crew", None),
        (1, "sat", Some(vec![1, 4])),
        (1, "fri", None),
    ] {
        assert_eq!(pools(&stored, code, product), expected, "{code} {product}");
    }
    assert_eq!(stored.clone().with_limit_stock(None), stored);
    assert_eq!(festival().with_limit_stock(Some(&stored)), stored);
    assert_eq!(stored.without_limit_stock(), festival());
}

#[test]
fn a_limited_code_for_access_and_one_for_a_price_share_a_pass() {
    let mut typed = festival();
    let second = AccessCode { code: "PAPER".to_owned(), ..typed.codes[1].clone() };
    typed.codes.push(second);
    let stored = typed.with_limit_stock(None);
    stored.check().unwrap();
    for (codes, product, expected) in [
        ([0, 1], 1, Some(vec![1, 3, 4])),
        ([2, 0], 1, Some(vec![1, 3, 5])),
        ([0, 1], 0, None),
        ([1, 2], 1, None),
    ] {
        let limits = codes.map(|code| stored.codes[code].counted_in.as_ref().unwrap());
        let pass = stored.counted_twice_as(product, limits);
        assert!(pass.is_none_or(|pass| stored.sold_as(pass) == product));
        assert_eq!(pass.map(|pass| stored.product(pass).unwrap().pools), expected, "{codes:?}");
    }
}

#[test]
fn a_seller_changes_tiers_prices_and_codes_without_naming_the_stock_of_limits() {
    let (mut typed, mut stored) = (festival(), festival().with_limit_stock(None));
    let changes: [fn(&mut ConcertDefinition); 6] = [
        |it| {
            it.tiers.push(TierDefinition::new(TierName::new("sun").unwrap(), it.tiers[0].price, 9))
        },
        |it| it.tiers[0].price.amount = 6000,
        |it| it.codes.reverse(),
        |it| it.codes[1].limit = None,
        |it| drop(it.codes.remove(0)),
        |it| (it.codes[0].code, it.codes[0].limit) = ("fans".to_owned(), Some(30)),
    ];
    for change in changes {
        change(&mut typed);
        let next = typed.clone().with_limit_stock(Some(&stored));
        next.check().unwrap();
        next.check_change(&stored).unwrap();
        assert_eq!(next.clone().without_limit_stock(), typed);
        stored = next;
    }
    assert_eq!((pools(&stored, 0, "sun"), stored.tiers[3].total), (Some(vec![3, 5]), 30));
    assert_eq!(stored.product_named("code-limit.1-0").unwrap().body.price.amount, 6000);
}

#[test]
fn a_removed_code_continues_its_count_however_it_comes_back() {
    let mut typed = festival();
    let radio = typed.codes.pop().unwrap();
    let stored = festival().with_limit_stock(None);
    let removed = typed.clone().with_limit_stock(Some(&stored));
    removed.check().unwrap();
    assert!(!json!(removed).to_string().to_lowercase().contains("radio"));
    // Other changes come in between, with or without the stock.
    let removed = typed.clone().with_limit_stock(Some(&removed)).with_limit_stock(None);
    assert_eq!(festival().with_limit_stock(Some(&removed)), stored);

    let crew = vec![TierName::new("crew").unwrap()];
    for (code, product, expected) in [
        (AccessCode { code: "ra-dío".to_owned(), ..radio.clone() }, "sat", [1, 4]),
        (AccessCode { limit: Some(9), ..radio.clone() }, "sat", [1, 4]),
        (AccessCode { limit: None, ..radio.clone() }, "sat", [1, 4]),
        (AccessCode { prices: Vec::new(), tiers: crew, ..radio.clone() }, "crew", [2, 4]),
        (AccessCode { code: "RADIO2".to_owned(), ..radio.clone() }, "sat", [1, 5]),
    ] {
        let (mut typed, limit) = (typed.clone(), code.limit);
        typed.codes.insert(0, code);
        let next = typed.with_limit_stock(Some(&removed));
        next.check().unwrap();
        next.check_change(&removed).unwrap();
        assert_eq!(pools(&next, 0, product), Some(expected.to_vec()));
        assert_eq!(next.tiers[usize::from(expected[1])].total, limit.unwrap_or(5));
    }
}

#[test]
fn a_limit_whose_code_an_earlier_release_has_removed_goes_to_no_other_code() {
    let mut stored = festival().with_limit_stock(None);
    stored.codes.pop();
    assert_eq!(stored.clone().without_limit_stock().with_limit_stock(Some(&stored)), stored);
    assert_eq!(pools(&festival().with_limit_stock(Some(&stored)), 1, "sat"), Some(vec![1, 5]));
}

#[test]
fn a_draft_that_reorders_its_tiers_gets_new_stock() {
    let mut typed = ConcertDefinition { draft: true, ..festival() };
    let before = typed.clone().with_limit_stock(None);
    typed.tiers.swap(0, 1);
    assert_eq!(typed.clone().with_limit_stock(Some(&before)), typed.with_limit_stock(None));
}

#[test]
fn a_limit_that_cannot_be_kept_is_refused_with_the_remedy() {
    let check = |change: fn(&mut ConcertDefinition), expected: &str| {
        let mut typed = ConcertDefinition { passes: Vec::new(), ..festival() };
        change(&mut typed);
        let error = typed.check().unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    };
    check(|it| it.tiers[0].seats = "0-99".parse::<SeatSet>().ok(), "seats; use personal codes");
    check(
        |it| {
            it.draw = serde_json::from_value(json!({"entry_opens_at": "2031-02-01T10:00:00Z"})).ok()
        },
        "draw; use personal codes",
    );
    check(|it| it.codes = vec![it.codes[0].clone(); 33], "codes[32].limit: too many limits");
    check(|it| it.codes[1].limit = Some(u64::MAX), "codes[1].limit: must be 0 to");
    check(|it| it.tiers[0].tier = TierName::new("code-limit.1").unwrap(), "reserved");
}

#[test]
fn no_name_that_a_release_has_allowed_is_that_of_a_limit() {
    let mut released = ConcertDefinition { passes: Vec::new(), ..festival() };
    released.codes.iter_mut().for_each(|code| code.limit = None);
    released.tiers[0].tier = TierName::new("code-limit-1").unwrap();
    released.tiers[2].tier = TierName::new("code-limit-2").unwrap();
    released.check().unwrap();
    assert!(!released.has_code_limits());
    assert_eq!(released.clone().with_limit_stock(None).without_limit_stock(), released);
    for name in ["a.1", "code-limit.", "code-limit.1.2", "code-limit.123456"] {
        assert!(TierName::new(name).is_err(), "{name}");
    }
}
