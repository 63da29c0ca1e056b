//! Rules for prices. Those of the payment provider are not part of a definition's `check`, which
//! also runs for stored concerts and for the arbiters' log.

use super::{ConcertDefinition, TierDefinition};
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

impl ConcertDefinition {
    /// Whether no tier has a price, so that the sale needs no payment provider.
    pub fn is_free(&self) -> bool {
        self.tiers
            .iter()
            .all(|tier| tier.price.amount == 0 && tier.prices.iter().all(|it| it.amount == 0))
    }

    /// Refuses a price that nobody could pay, unless the tier has it in `before` too.
    pub fn check_prices(&self, before: Option<&Self>) -> Result<(), InvalidField> {
        for (index, tier) in self.tiers.iter().enumerate() {
            let old = before.and_then(|before| before.tiers.get(index));
            check_category_prices(index, tier, old)?;
            if old.is_some_and(|old| old.price == tier.price) {
                continue;
            }
            let Err(error) = check_chargeable(tier.price) else { continue };
            let part = match error {
                Unchargeable::UnknownCurrency(_) | Unchargeable::UnsupportedCurrency(_) => {
                    "currency"
                }
                Unchargeable::BelowMinimum(..) | Unchargeable::NotAMultiple(..) => "amount",
            };
            let field = format!("tiers[{index}].price.{part}");
            return Err(InvalidField::new(field, error.to_string()));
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

/// Refuses a category of the tier with this index that nobody could pay, unless it is in `old` too.
fn check_category_prices(
    index: usize,
    tier: &TierDefinition,
    old: Option<&TierDefinition>,
) -> Result<(), InvalidField> {
    for (number, category) in tier.prices.iter().enumerate() {
        if old.is_some_and(|old| old.prices.iter().any(|it| it.amount == category.amount)) {
            continue;
        }
        check_chargeable(Money { amount: category.amount, ..tier.price }).map_err(|error| {
            InvalidField::new(format!("tiers[{index}].prices[{number}].amount"), error.to_string())
        })?;
    }
    Ok(())
}
