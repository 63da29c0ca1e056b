//! What ISO 4217 says about a currency, and amounts as text.

use crate::units::{Currency, Money};
use std::fmt;

/// Withdrawn codes that the crate lacks, and in which stored orders may have been paid.
const WITHDRAWN: [&str; 3] = ["ANG", "MRO", "STD"];

impl Currency {
    /// The entry of ISO 4217. `None` also for metals, funds and test codes.
    pub(super) fn iso(self) -> Option<iso_currency::Currency> {
        let entry = iso_currency::Currency::from_code(self.as_str());
        entry.filter(|entry| !entry.is_fund() && !entry.is_special())
    }

    /// Whether this is or was the money of a country. Stored concerts may have other codes.
    pub fn is_known(self) -> bool {
        self.iso().is_some() || self.is_withdrawn()
    }

    /// Whether another currency has replaced this one.
    pub fn is_withdrawn(self) -> bool {
        self.iso().is_some_and(|entry| entry.is_superseded().is_some())
            || WITHDRAWN.contains(&self.as_str())
    }

    /// Digits after the decimal point; 2 for unknown codes.
    pub fn decimals(self) -> u32 {
        self.iso().and_then(iso_currency::Currency::exponent).map_or(2, u32::from)
    }
}

impl Money {
    /// The number without sign and currency, such as `1,234.50`, with a language's separators.
    pub fn number_text(self, group_separator: &str, decimal_separator: &str) -> String {
        let decimals = self.currency.decimals() as usize;
        let digits = format!("{:01$}", self.amount.unsigned_abs(), decimals + 1);
        let (whole, fraction) = digits.split_at(digits.len() - decimals);

        let mut text = String::new();
        for (index, digit) in whole.char_indices() {
            if index > 0 && (whole.len() - index).is_multiple_of(3) {
                text.push_str(group_separator);
            }
            text.push(digit);
        }
        if decimals > 0 {
            text.extend([decimal_separator, fraction]);
        }
        text
    }
}

/// As on the shop's English pages: `€1,234.50`, `JPY 5,000`.
impl fmt::Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.amount < 0 { "-" } else { "" };
        let number = self.number_text(",", ".");
        f.pad(&match self.currency.as_str() {
            "EUR" => format!("{sign}€{number}"),
            "GBP" => format!("{sign}£{number}"),
            "USD" => format!("{sign}${number}"),
            code => format!("{code} {sign}{number}"),
        })
    }
}

/// Formats minor units like [`Money`], for rows that have their currency as text in any case.
pub fn amount_text(amount: i64, currency: &str) -> String {
    match Currency::new(&currency.to_ascii_uppercase()) {
        Ok(currency) => Money { amount, currency }.to_string(),
        Err(_) => amount.to_string(),
    }
}
