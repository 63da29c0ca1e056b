//! What Stripe demands of a new payment: amount, currency and payment methods.

use super::errors::ApiError;
use super::limits;
use super::stripe_form::StripeForm;
use region_api::payment_provider::{AmountUnit, Unchargeable, check_chargeable};
use region_api::{Currency, Money};

/// Checks currency, unit, minimum and maximum: <https://docs.stripe.com/currencies>. The account
/// behaves as if it were paid out in every currency.
pub(super) fn check_amount(amount: i64, currency: &str) -> Result<(), ApiError> {
    let invalid_currency = || ApiError::invalid("currency", "Invalid currency.");
    let code = Currency::new(&currency.to_ascii_uppercase()).map_err(|_| invalid_currency())?;
    if amount > limits::AMOUNT_MAX {
        return Err(ApiError::charge("amount_too_large", "The amount has too many digits."));
    }
    check_whole_units(amount, currency)?;

    let minor = AmountUnit::of_currency(currency).to_minor(amount);
    check_chargeable(Money { amount: minor, currency: code }).map_err(|error| match error {
        Unchargeable::UnknownCurrency(_) | Unchargeable::UnsupportedCurrency(_) => {
            invalid_currency()
        }
        Unchargeable::BelowMinimum(_, minimum) => {
            ApiError::charge("amount_too_small", &format!("Amount must be at least {minimum}."))
        }
        Unchargeable::NotAMultiple(..) => ApiError::invalid("amount", "The last digit must be 0."),
    })
}

fn check_whole_units(amount: i64, currency: &str) -> Result<(), ApiError> {
    let unit = AmountUnit::of_currency(currency);
    if unit.to_provider(unit.to_minor(amount)) != amount {
        return Err(ApiError::invalid("amount", "This currency has no fractions."));
    }
    Ok(())
}

/// Takes the payment methods, under the parameter's earlier or later name; by default cards. Their
/// currencies: <https://docs.stripe.com/payments/payment-methods/payment-method-support>.
pub(super) fn take_methods(form: &mut StripeForm, currency: &str) -> Result<Vec<String>, ApiError> {
    let fits = |method: &String| {
        let only = match method.as_str() {
            "bancontact" | "eps" | "ideal" => "eur",
            "blik" => "pln",
            "swish" => "sek",
            "twint" => "chf",
            _ => return true,
        };
        currency.eq_ignore_ascii_case(only)
    };
    let mut methods: Vec<String> = form.take_within("payment_method_types").into_values().collect();
    if !methods.iter().all(fits) {
        let message = "A payment method does not support this currency.";
        return Err(ApiError::invalid("payment_method_types", message));
    }
    methods.extend(form.take_within("allowed_payment_method_types").into_values().filter(fits));
    Ok(if methods.is_empty() { only_cards() } else { methods })
}

/// The default methods.
pub(super) fn only_cards() -> Vec<String> {
    vec!["card".to_owned()]
}
