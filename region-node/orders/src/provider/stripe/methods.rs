//! The payment methods that a seller may offer. All confirm a payment at once; debits, transfers
//! and vouchers take days, and a hold lasts minutes.
//!
//! Currencies: <https://docs.stripe.com/payments/payment-methods/payment-method-support>.

use region_api::Currency;
use std::collections::BTreeMap;

/// Cards, including those in Apple Pay and Google Pay.
pub(super) const CARD: &str = "card";
/// Each method with its currencies, which are empty if only Stripe checks them, and with the days
/// for which a payment can be refunded, where a limit is known.
const METHODS: [(&str, &[&str], Option<u16>); 15] = [
    (CARD, &[], None),
    ("alipay", &[], Some(90)),
    ("bancontact", &["EUR"], Some(180)),
    ("blik", &["PLN"], None),
    ("eps", &["EUR"], Some(180)),
    ("ideal", &["EUR"], Some(180)),
    ("link", &[], None),
    ("mobilepay", &["DKK", "EUR", "NOK", "SEK"], None),
    ("p24", &["EUR", "PLN"], Some(180)),
    ("paypal", &[], Some(180)),
    ("pix", &[], Some(90)),
    ("revolut_pay", &[], Some(180)),
    ("swish", &["SEK"], Some(365)),
    ("twint", &["CHF"], Some(180)),
    ("wechat_pay", &[], Some(180)),
];
/// A Pix can be paid for as long as a usual hold lasts, instead of four hours.
const PIX_OPEN_S: &str = "600";

/// Checks the setting `payments.methods`: names of methods by currency.
pub fn check_methods(setting: &BTreeMap<String, Vec<String>>) -> Result<(), String> {
    for (key, names) in setting {
        let code = key.to_ascii_uppercase();
        if !Currency::new(&code).is_ok_and(Currency::is_known) {
            return Err(format!("{key} is not a currency code of ISO 4217"));
        }
        if names.is_empty() {
            return Err(format!("{code} needs at least one method"));
        }
        for (index, name) in names.iter().enumerate() {
            let Some((_, currencies, _)) = METHODS.iter().find(|(known, ..)| known == name) else {
                let all = METHODS.map(|(known, ..)| known).join(", ");
                return Err(format!("{name} is not among the methods that confirm at once: {all}"));
            };
            if !currencies.is_empty() && !currencies.contains(&code.as_str()) {
                return Err(format!("{name} takes only {}, not {code}", currencies.join(", ")));
            }
            if names[..index].contains(name) {
                return Err(format!("{code} has {name} twice"));
            }
        }
    }
    Ok(())
}

/// Those of the methods whose payments can be refunded only for some days, with that number.
pub fn refund_days(methods: &[String]) -> BTreeMap<String, u16> {
    let offered = METHODS.iter().filter(|(name, ..)| methods.iter().any(|it| it == name));
    offered.filter_map(|&(name, _, days)| Some((name.to_owned(), days?))).collect()
}

/// Form fields that offer these methods, or cards if there are none.
pub(super) fn method_fields(methods: &[String], api_version: &str) -> Vec<(String, String)> {
    // Later versions have only a filter of the methods that the dashboard has turned on.
    let is_filter = api_version >= "2026-09-30";
    let list = if is_filter { "allowed_payment_method_types" } else { "payment_method_types" };

    let names = methods.iter().map(String::as_str).chain(methods.is_empty().then_some(CARD));
    let mut fields = Vec::new();
    for (index, name) in names.enumerate() {
        fields.push((format!("{list}[{index}]"), name.to_owned()));
        let (option, value) = match name {
            "wechat_pay" => ("client", "web"),
            "pix" => ("expires_after_seconds", PIX_OPEN_S),
            _ => continue,
        };
        fields.push((format!("payment_method_options[{name}][{option}]"), value.to_owned()));
    }
    fields
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_has_the_refund_period_of_each_method() {
        let manual = include_str!("../../../../../docs/operations/payments.md");
        let periods = refund_days(&METHODS.map(|(name, ..)| name.to_owned()));
        for (name, days) in &periods {
            let row = manual.lines().find(|row| row.starts_with(&format!("| {days} days |")));
            assert!(row.is_some_and(|row| row.contains(&format!("`{name}`"))), "{name}");
        }
        assert_eq!(refund_days(&[CARD.into(), "ideal".into()]), [("ideal".into(), 180)].into());
    }

    #[test]
    fn the_list_of_methods_has_the_name_that_the_api_version_knows() {
        let field = |name: &str, value: &str| (name.to_owned(), value.to_owned());
        assert_eq!(method_fields(&[], "2024-06-20"), [field("payment_method_types[0]", "card")]);
        assert_eq!(
            method_fields(&["pix".to_owned()], "2026-09-30.endive"),
            [
                field("allowed_payment_method_types[0]", "pix"),
                field("payment_method_options[pix][expires_after_seconds]", "600"),
            ]
        );
    }
}
