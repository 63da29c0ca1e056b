//! Rules for prices. Those of the payment provider are not part of a definition's `check`, which
//! also runs for stored concerts and for the arbiters' log.

use super::{ConcertDefinition, PassDefinition, TierDefinition};
use crate::body::InvalidField;
use crate::limits::{LOW_VALUE_CURRENCIES, LOW_VALUE_PRICE_MINOR_MAX, PRICE_MINOR_MAX};
use crate::provider_amounts::{Unchargeable, check_chargeable};
use crate::units::{Currency, Money};

/// The highest price of a ticket.
fn highest_price(currency: Currency) -> Money {
    let is_low = LOW_VALUE_CURRENCIES.contains(&currency.as_str());
    Money { amount: if is_low { LOW_VALUE_PRICE_MINOR_MAX } else { PRICE_MINOR_MAX }, currency }
}

/// Refuses a price of one ticket that is negative or too high.
pub(super) fn check_amount(field: &str, price: Money) -> Result<(), InvalidField> {
    let highest = highest_price(price.currency);
    if (0..=highest.amount).contains(&price.amount) {
        return Ok(());
    }
    Err(InvalidField::new(
        field,
        format!("must be 0 to {} minor units ({highest})", highest.amount),
    ))
}

impl TierDefinition {
    /// Its own price, and those of its categories.
    pub(super) fn all_prices(&self) -> impl Iterator<Item = Money> {
        let others = self.prices.iter().map(|it| Money { amount: it.amount, ..self.price });
        std::iter::once(self.price).chain(others)
    }
}

impl ConcertDefinition {
    /// Whether nothing has a price, so that the sale needs no payment provider.
    pub fn is_free(&self) -> bool {
        let is_free = |tier: &TierDefinition| tier.all_prices().all(|price| price.amount == 0);
        self.tiers.iter().all(is_free)
            && self.passes.iter().all(|pass| is_free(&pass.body()))
            && self.trip_prices.values().all(|price| price.amount == 0)
    }

    /// Refuses a price that nobody could pay, unless the tier has it in `before` too.
    pub fn check_prices(&self, before: Option<&Self>) -> Result<(), InvalidField> {
        for (index, tier) in self.tiers.iter().enumerate() {
            let old = before.and_then(|before| before.tiers.get(index));
            check_new_prices(&format!("tiers[{index}]"), tier, old)?;
        }
        for (index, pass) in self.passes.iter().enumerate() {
            let old = before.and_then(|before| before.passes.get(index)).map(PassDefinition::body);
            check_new_prices(&format!("passes[{index}]"), &pass.body(), old.as_ref())?;
        }
        // The sum of chargeable prices is chargeable too.
        for name in self.trip_prices.keys() {
            let body = |concert: &Self| concert.product_named(name.as_str()).map(|it| it.body);
            let Some(trip) = body(self) else { continue };
            check_new_prices("", &trip, before.and_then(body).as_ref())
                .map_err(|error| InvalidField::new(format!("trip_prices.{name}"), error.message))?;
        }
        Ok(())
    }

    /// This definition with the prices of `new` for the tiers whose currency does not exist, or
    /// `None` if `new` corrects none. Orders have the currency of their tier, so it may change only
    /// if nobody can have paid in it.
    pub fn with_corrected_currencies(&self, new: &Self) -> Option<Self> {
        let mut corrected = None;
        for (index, (old, new)) in self.tiers.iter().zip(&new.tiers).enumerate() {
            if !old.price.currency.is_known() && new.price.currency.is_known() {
                corrected.get_or_insert_with(|| self.clone()).tiers[index].price = new.price;
            }
        }
        corrected
    }
}

/// Refuses a price of the tier at this path that nobody could pay, unless it is in `old` too.
fn check_new_prices(
    path: &str,
    tier: &TierDefinition,
    old: Option<&TierDefinition>,
) -> Result<(), InvalidField> {
    for (number, category) in tier.prices.iter().enumerate() {
        if old.is_some_and(|old| old.prices.iter().any(|it| it.amount == category.amount)) {
            continue;
        }
        check_chargeable(Money { amount: category.amount, ..tier.price }).map_err(|error| {
            InvalidField::new(format!("{path}.prices[{number}].amount"), error.to_string())
        })?;
    }
    if old.is_some_and(|old| old.price == tier.price) {
        return Ok(());
    }
    check_chargeable(tier.price).map_err(|error| {
        let part = match error {
            Unchargeable::UnknownCurrency(_) | Unchargeable::UnsupportedCurrency(_) => "currency",
            Unchargeable::BelowMinimum(..) | Unchargeable::NotAMultiple(..) => "amount",
        };
        InvalidField::new(format!("{path}.price.{part}"), error.to_string())
    })
}
