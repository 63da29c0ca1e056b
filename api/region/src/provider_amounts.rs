//! The amounts that Stripe can charge, and the units in which it counts them.
//!
//! Source: <https://docs.stripe.com/currencies>.

use crate::units::{Currency, Money};

/// Currencies that Stripe does not list.
const UNSUPPORTED: [&str; 14] = [
    "CUP", "ERN", "IQD", "IRR", "KPW", "LYD", "MRU", "SDG", "SSP", "STN", "SYP", "TMT", "VED",
    "ZWG",
];

/// The unit of a payment's amounts at the provider, and of its refunds and disputes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AmountUnit {
    /// The minor unit of ISO 4217, as in the books.
    Minor,
    Hundredth,
    Hundred,
}

impl AmountUnit {
    /// Key in the metadata of a payment whose amount was converted. Release 76d8c98 converted
    /// nothing, and its payments must still match their holds.
    pub const MARK: &'static str = "provider_units";

    /// The unit of new payments. `currency` may have any letter case.
    pub fn of_currency(currency: &str) -> Self {
        // Stripe also lists UGX as without decimals, but real charges follow its special case:
        // <https://github.com/WordPress/wordcamp.org/pull/1320>.
        if currency.eq_ignore_ascii_case("ISK") || currency.eq_ignore_ascii_case("UGX") {
            Self::Hundredth
        } else if currency.eq_ignore_ascii_case("MGA") {
            Self::Hundred
        } else {
            Self::Minor
        }
    }

    /// The unit of an existing payment. `is_marked`: its metadata has [`Self::MARK`].
    pub fn of_payment(currency: &str, is_marked: bool) -> Self {
        if is_marked { Self::of_currency(currency) } else { Self::Minor }
    }

    /// Whether new payments in this currency are converted.
    pub fn differs(currency: &str) -> bool {
        Self::of_currency(currency) != Self::Minor
    }

    /// Converts minor units. Rounds towards zero.
    pub fn to_provider(self, minor: i64) -> i64 {
        match self {
            Self::Minor => minor,
            Self::Hundredth => minor.saturating_mul(100),
            Self::Hundred => minor / 100,
        }
    }

    /// Converts an amount of the provider. Rounds towards zero.
    pub fn to_minor(self, amount: i64) -> i64 {
        match self {
            Self::Minor => amount,
            Self::Hundredth => amount / 100,
            Self::Hundred => amount.saturating_mul(100),
        }
    }
}

/// Why the provider cannot charge an amount.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Unchargeable {
    /// Probably a typing mistake.
    #[error("{0} is not a currency code of ISO 4217, such as EUR or USD")]
    UnknownCurrency(Currency),
    /// The currency exists or existed.
    #[error("payments in {0} are not supported; choose another currency")]
    UnsupportedCurrency(Currency),
    /// The amount, and the minimum.
    #[error("{0} is below the payment provider's minimum of {1}; free tickets have the price 0")]
    BelowMinimum(Money, Money),
    /// The amount, and the step.
    #[error("{0} cannot be charged: the payment provider takes only multiples of {1}")]
    NotAMultiple(Money, Money),
}

/// Checks that a price is free, or that the provider can charge it.
pub fn check_chargeable(price: Money) -> Result<(), Unchargeable> {
    let Money { amount, currency } = price;
    if !currency.is_known() {
        return Err(Unchargeable::UnknownCurrency(currency));
    }
    if amount == 0 {
        return Ok(());
    }
    if currency.is_withdrawn() || UNSUPPORTED.contains(&currency.as_str()) {
        return Err(Unchargeable::UnsupportedCurrency(currency));
    }

    let minimum = minimum_minor(currency);
    if amount < minimum {
        return Err(Unchargeable::BelowMinimum(price, Money { amount: minimum, currency }));
    }
    let step = amount_step(currency);
    if amount % step != 0 {
        return Err(Unchargeable::NotAMultiple(price, Money { amount: step, currency }));
    }
    Ok(())
}

/// The provider charges and refunds only multiples of this many minor units.
pub fn amount_step(currency: Currency) -> i64 {
    match (AmountUnit::of_currency(currency.as_str()), currency.decimals()) {
        (AmountUnit::Hundred, _) => 100,
        (_, 3) => 10,
        _ => 1,
    }
}

/// The smallest charge for an account that is paid out in this currency. Other accounts have the
/// minimum of their own currency, at the day's rate.
fn minimum_minor(currency: Currency) -> i64 {
    match currency.as_str() {
        "GBP" => 30,
        "ARS" | "AUD" | "BRL" | "CAD" | "CHF" | "COP" | "EUR" | "IDR" | "ILS" | "INR" | "JPY"
        | "KRW" | "NZD" | "PHP" | "RUB" | "SGD" | "USD" | "ZAR" => 50,
        "AED" | "MYR" | "PLN" | "RON" => 200,
        "DKK" => 250,
        "NOK" | "SEK" => 300,
        "HKD" => 400,
        "MXN" | "THB" => 1_000,
        "CZK" => 1_500,
        "HUF" => 17_500,
        // Stripe names none. In no other currency is less than this worth half a dollar.
        _ => 30,
    }
}
