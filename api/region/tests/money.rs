//! Prices as people type and read them, and as the payment provider takes them.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::body::Checked as _;
use region_api::money::amount_text;
use region_api::payment_provider::AmountUnit;
use region_api::wire::ConcertDefinition;
use region_api::{Currency, Money};
use serde_json::json;

fn money(amount: i64, code: &str) -> Money {
    Money { amount, currency: Currency::new(code).unwrap() }
}

fn concert(amount: i64, code: &str) -> ConcertDefinition {
    let tier = json!({"tier": "A", "total": 30, "price": money(amount, code)});
    let concert = json!({"title": "T", "sale_opens_at": "2031-01-01T00:00:00Z", "tiers": [tier]});
    serde_json::from_value(concert).unwrap()
}

#[test]
fn a_tier_s_price_beside_a_code_needs_the_decimals_of_its_currency() {
    for text in ["59.00EUR", "59,0 eur", "€59", "59€", "59,-EUR", "EUR 59.00"] {
        assert_eq!(Money::parse_tier_price(text), Ok(money(5_900, "EUR")), "{text}");
    }
    for text in ["9900ISK", "9900 ISK", "9.900ISK", "ISK 9,900", "9900.00ISK"] {
        assert_eq!(Money::parse_tier_price(text), Ok(money(9_900, "ISK")), "{text}");
    }
    assert_eq!(Money::parse_tier_price("0EUR"), Ok(money(0, "EUR")));
    for (text, cause) in [
        ("89EUR", "has no decimals: write 89.00EUR or 0.89EUR"),
        ("5900eur", "write 5900.00EUR or 59.00EUR"),
        ("15KWD", "write 15.000KWD or 0.015KWD"),
        ("59 EUR", "write 59.00EUR or 0.59EUR"),
        ("EUR5900", "two meanings"),
        ("3,200EUR", "two meanings"),
        ("5,250KWD", "two meanings"),
        ("1000,000KRW", "must be a number"),
        ("59.00", "needs a currency"),
        ("$59", "not a currency code"),
        ("5000EUO", "not a currency code"),
        ("5000XXX", "not a currency code"),
        ("€59 USD", "its currency is USD"),
        ("59.5JPY", "JPY has 0 decimals"),
        ("0.505EUR", "EUR has 2 decimals"),
        ("-5.00EUR", "at least 0"),
        ("€.50", "at least 0"),
        ("1,23,4.00EUR", "at least 0"),
        ("59 50 EUR", "at least 0"),
        ("1e3EUR", "at least 0"),
        ("99999999999999999999EUR", "too long"),
    ] {
        let error = Money::parse_tier_price(text).unwrap_err().to_string();
        assert!(error.contains(cause), "{text}: {error}");
    }
}

#[test]
fn prices_are_read_as_spreadsheets_of_many_countries_save_them() {
    for (text, code, amount) in [
        ("59", " eur ", 5_900),
        ("1.234,50\u{a0}€", "EUR", 123_450),
        ("1\u{202f}234,5", "€", 123_450),
        (" $1,234.50 ", "USD", 123_450),
        ("$59", "CAD", 5_900),
        ("Fr. 1’200.–", "CHF", 120_000),
        ("9.900 kr.", "ISK", 9_900),
        ("₩99,000", "KRW", 99_000),
        ("￥５，０００", "JPY", 5_000),
        ("₹1,25,000", "INR", 12_500_000),
        ("Rp 1.500.000", "IDR", 150_000_000),
        ("\u{200f}\u{665}\u{66b}\u{662}\u{665}\u{660}", "KWD", 5_250),
    ] {
        let currency = Currency::parse_typed(code).unwrap();
        let parsed = Money::parse_price(text, Some(currency));
        assert_eq!(parsed, Ok(Money { amount, currency }), "{text}");
    }
    assert!(Money::parse_price("$59", Currency::new("EUR").ok()).is_err());
}

#[test]
fn amounts_are_shown_with_the_decimals_of_their_currency() {
    for (amount, code, text) in [
        (100, "eur", "€1.00"),
        (-5, "GBP", "-£0.05"),
        (9_900, "ISK", "ISK 9,900"),
        (5_250, "KWD", "KWD 5.250"),
        (150_000_000, "IDR", "IDR 1,500,000.00"),
        (5_000, "EUO", "EUO 50.00"),
    ] {
        assert_eq!(amount_text(amount, code), text);
    }
}

#[test]
fn a_price_that_nobody_could_pay_is_refused_unless_it_is_stored_already() {
    for (amount, code, cause) in [
        (45, "EUR", "amount: €0.45 is below the payment provider's minimum of €0.50"),
        (17_499, "HUF", "minimum of HUF 175.00"),
        (5_124, "KWD", "multiples of KWD 0.010"),
        (500_050, "MGA", "multiples of MGA 1.00"),
        (5_000, "EUO", "currency: EUO is not a currency"),
        (0, "EUO", "EUO is not a currency"),
        (5_000, "HRK", "not supported"),
        (50_000, "CUP", "not supported"),
    ] {
        let concert = concert(amount, code);
        let error = concert.check_prices(None).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
        concert.check().and(concert.check_prices(Some(&concert))).unwrap();
    }
    for (amount, code) in
        [(0, "EUR"), (50, "EUR"), (0, "CUP"), (50_000, "UGX"), (150_000_000, "IDR")]
    {
        let concert = concert(amount, code);
        concert.check().and(concert.check_prices(None)).unwrap();
    }
}

#[test]
fn only_a_currency_that_does_not_exist_can_be_corrected() {
    let right = concert(5_900, "EUR");
    assert_eq!(concert(5_000, "EUO").with_corrected_currencies(&right).as_ref(), Some(&right));
    for code in ["USD", "ANG", "HRK", "CUP"] {
        assert_eq!(concert(5_000, code).with_corrected_currencies(&right), None);
    }
}

#[test]
fn only_marked_payments_in_isk_ugx_and_mga_are_converted() {
    for (code, sent) in
        [("isk", 990_000), ("UGX", 990_000), ("MGA", 99), ("JPY", 9_900), ("HUF", 9_900)]
    {
        let unit = AmountUnit::of_payment(code, true);
        assert_eq!((unit.to_provider(9_900), unit.to_minor(sent)), (sent, 9_900));
        assert_eq!(AmountUnit::of_payment(code, false), AmountUnit::Minor);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(4217), ..Default::default() })]

    #[test]
    fn a_written_price_is_read_as_the_same_amount(
        amount in prop_oneof![0..2_000_i64, 0..2_000_000_i64, 0..i64::MAX],
        code in "EUR|USD|ISK|IDR|KWD",
    ) {
        let price = money(amount, &code);
        let parse = |text: String| Money::parse_price(&text, Some(price.currency));
        prop_assert_eq!(parse(price.to_string()), Ok(price));
        prop_assert_eq!(Money::parse_tier_price(&(price.number_text("", ".") + &code)), Ok(price));
        for (group, decimal) in [("", "."), ("'", "."), (".", ","), ("\u{a0}", ",")] {
            let is_ambiguous =
                code == "KWD" && decimal == "," && (1_000..1_000_000).contains(&amount);
            let parsed = parse(price.number_text(group, decimal)).ok();
            prop_assert_eq!(parsed, (!is_ambiguous).then_some(price));
        }
    }

    #[test]
    fn no_text_causes_a_panic_or_a_negative_price(text in "[-0-9.,' é５]{0,9}(EUR|€|jpy)|.{0,70}") {
        for parsed in [Money::parse_tier_price(&text), Money::parse_price(&text, None)] {
            prop_assert!(parsed.ok().is_none_or(|price| price.amount >= 0));
        }
    }
}
