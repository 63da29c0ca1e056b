//! The cancellation of one tier, such as a day of a festival, and the day's share of a pass.
//!
//! Invariant: only [`ConcertDefinition::cancel_tier`] sets a tier's `cancelled_at`, and nothing
//! removes it.

use super::{ConcertDefinition, Product, TierDefinition};
use crate::Code;
use crate::names::{TierName, TierNo};
use crate::provider_amounts::amount_step;
use crate::units::{Money, Timestamp};

/// Why a tier cannot be cancelled.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CancelTierRefused {
    /// The concert has no tier or pass with this name.
    #[error("the concert has no tier {0}")]
    Unknown(TierName),
    /// The tier or its concert does not allow it, as explained.
    #[error("{0} cannot be cancelled: {1}")]
    NotAllowed(TierName, &'static str),
}

impl CancelTierRefused {
    /// The code of the answer.
    pub fn code(&self) -> Code {
        match self {
            Self::Unknown(_) => Code::NotFound,
            Self::NotAllowed(..) => Code::Conflict,
        }
    }
}

impl ConcertDefinition {
    /// Cancels a tier. Returns `false` if it was cancelled before.
    pub fn cancel_tier(
        &mut self,
        name: &TierName,
        now: Timestamp,
    ) -> Result<bool, CancelTierRefused> {
        let product = self.product_named(name.as_str()).filter(|it| !it.body.is_code_limit());
        let product = product.ok_or_else(|| CancelTierRefused::Unknown(name.clone()))?;
        // A draw would still choose winners for the tier.
        let draw_ends_at =
            self.draw.as_ref().map(|it| it.drawn_at(self.sale_opens_at).plus_ms(2 * it.wait_ms));
        let why = if self.is_train() {
            "a train is cancelled as a whole"
        } else if self.gate.is_some() {
            "a gate sells nothing"
        } else if !product.is_tier() {
            "it is a pass; cancel one of its days, or hide it to end its sale"
        } else if product.body.cancelled_at.is_some() {
            return Ok(false);
        } else if self.draft {
            "the concert is a draft; remove the tier instead"
        } else if draw_ends_at.is_some_and(|at| now < at) {
            "the concert's draw is not over; wait until twice its wait_ms after its draw_at"
        } else if self.has_open_house_seats(name) {
            "its house seats are a tier of their own; first cancel that one, or release them"
        } else {
            self.tiers[usize::from(product.number)].cancelled_at = Some(now);
            return Ok(true);
        };
        Err(CancelTierRefused::NotAllowed(name.clone(), why))
    }

    /// The definition to store in place of `before`: with its cancellations, and no others.
    #[must_use]
    pub fn with_cancellations_of(mut self, before: Option<&Self>) -> Self {
        for tier in &mut self.tiers {
            let old = before.and_then(|it| it.tiers.iter().find(|old| old.tier == tier.tier));
            tier.cancelled_at = old.and_then(|old| old.cancelled_at);
        }
        self
    }

    /// The cancelled ones of these pools. A product that has one is not sold.
    pub fn cancelled_pools(&self, pools: &[TierNo]) -> impl Iterator<Item = &TierDefinition> {
        self.pool_tiers(pools).filter(|tier| tier.cancelled_at.is_some())
    }

    /// The cancelled days of a pass that has other days left.
    pub fn days_to_refund(&self, pass: &Product) -> Vec<&TierDefinition> {
        let mut days = self.days_of(&pass.pools);
        days.retain(|day| day.cancelled_at.is_some() && pass.body.cancelled_at.is_none());
        days
    }

    /// A day's part of the price that was paid for a pass, in minor units. The days' present prices
    /// are the weights. The days count equally if they are free, or have different currencies.
    pub fn share_of_day(&self, pass: &Product, day: &TierDefinition, paid: Money) -> i64 {
        let days = self.days_of(&pass.pools);
        let sum: i128 = days.iter().map(|it| i128::from(it.price.amount)).sum();
        let (weight, sum) =
            if sum > 0 && days.iter().all(|it| it.price.currency == day.price.currency) {
                (i128::from(day.price.amount), sum)
            } else {
                (1, days.len().max(1) as i128)
            };

        // To the nearest amount that the provider can send.
        let step = i128::from(amount_step(paid.currency));
        let steps = (2 * i128::from(paid.amount) * weight + sum * step) / (2 * sum * step);
        i64::try_from(steps * step).unwrap_or(paid.amount).min(paid.amount)
    }

    /// When the last day of a product with these pools was cancelled. `None` while one is left.
    pub(super) fn last_day_cancelled_at(&self, pools: &[TierNo]) -> Option<Timestamp> {
        self.cancelled_pools(pools).next()?;
        // A tier without a window gives a pass with windows no day on which it admits.
        let mut days = self.days_of(pools);
        let has_windows = days.iter().any(|day| day.window().is_some());
        days.retain(|day| !has_windows || day.window().is_some());
        let times = days.into_iter().map(|day| day.cancelled_at);
        times.collect::<Option<Vec<_>>>()?.into_iter().max()
    }

    /// The pools without the hidden tiers that only limit the number of passes: those without
    /// a window. If none of the pools has a window, a hidden tier with a price is a day.
    fn days_of(&self, pools: &[TierNo]) -> Vec<&TierDefinition> {
        let all = || self.pool_tiers(pools).filter(|tier| !tier.is_code_limit());
        let has_windows = all().any(|tier| tier.window().is_some());
        let is_day = |tier: &&TierDefinition| {
            !tier.hidden || tier.window().is_some() || !has_windows && tier.price.amount > 0
        };
        let days: Vec<_> = all().filter(is_day).collect();
        if days.is_empty() { all().collect() } else { days }
    }

    /// The tiers with these numbers.
    pub fn pool_tiers(&self, pools: &[TierNo]) -> impl Iterator<Item = &TierDefinition> {
        pools.iter().filter_map(|&no| self.tiers.get(usize::from(no)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn at(ms: u64) -> Timestamp {
        Timestamp::from_ms(ms)
    }

    /// `weekend` takes both days and the hidden tier `cap`.
    fn festival(currency: &str, [fri, sat]: [i64; 2]) -> ConcertDefinition {
        let price = |amount: i64| json!({"amount": amount, "currency": currency});
        let day = |name: &str, amount, from: u64| {
            json!({"tier": name, "total": 9, "price": price(amount),
                   "admits_from": at(from), "admits_until": at(from + 10)})
        };
        let cap = json!({"tier": "cap", "total": 9, "price": price(500), "hidden": true});
        let pass = json!({"tier": "weekend", "price": price(0), "takes": ["fri", "sat", "cap"]});
        let festival = json!({"title": "T", "sale_opens_at": at(1), "passes": [pass],
            "tiers": [day("fri", fri, 100), day("sat", sat, 200), cap]});
        serde_json::from_value(festival).unwrap()
    }

    fn cancel(festival: &mut ConcertDefinition, name: &str, ms: u64) -> Result<bool, Code> {
        festival.cancel_tier(&name.parse().unwrap(), at(ms)).map_err(|refused| refused.code())
    }

    #[test]
    fn a_day_has_its_share_of_the_price_that_was_paid() {
        for (currency, prices, paid, share) in [
            ("EUR", [8_000, 9_000], 15_000, 7_941),
            ("EUR", [8_000, 8_000], 101, 51),
            ("EUR", [8_000, 9_000], 0, 0),
            ("EUR", [8_000, 0], 15_000, 0),
            ("EUR", [0, 9_000], 15_000, 15_000),
            ("EUR", [0, 0], 15_000, 7_500),
            ("KWD", [8_000, 9_000], 15_000, 7_940),
        ] {
            let festival = festival(currency, prices);
            let (pass, sat) = (festival.product_named("weekend").unwrap(), &festival.tiers[1]);
            let paid = Money { amount: paid, ..sat.price };
            assert_eq!(festival.share_of_day(&pass, sat, paid), share, "{prices:?}, {paid}");
        }
    }

    #[test]
    fn a_pass_loses_the_window_of_a_cancelled_day_and_ends_with_its_last_day() {
        let mut festival = festival("EUR", [8_000, 9_000]);
        assert_eq!(cancel(&mut festival, "sun", 5), Err(Code::NotFound));
        assert_eq!(cancel(&mut festival, "weekend", 5), Err(Code::Conflict));
        assert_eq!(cancel(&mut festival, "sat", 5), Ok(true));
        assert_eq!(cancel(&mut festival, "sat", 6), Ok(false));
        let pass = festival.product_named("weekend").unwrap();
        assert_eq!(pass.windows, [festival.tiers[0].window().unwrap()]);
        assert_eq!(festival.days_to_refund(&pass), [&festival.tiers[1]]);
        assert_eq!(pass.body.cancelled_at, None);

        assert_eq!(cancel(&mut festival, "fri", 7), Ok(true));
        let pass = festival.product_named("weekend").unwrap();
        assert_eq!((pass.body.cancelled_at, festival.days_to_refund(&pass)), (Some(at(7)), vec![]));
        assert!(!pass.windows.is_empty(), "without a window, it would admit at any time");
    }

    #[test]
    fn a_tier_without_a_window_keeps_no_pass_valid() {
        let mut festival = festival("EUR", [8_000, 9_000]);
        (festival.tiers[0].admits_from, festival.tiers[0].admits_until) = (None, None);
        cancel(&mut festival, "sat", 5).unwrap();
        assert_eq!(festival.product_named("weekend").unwrap().body.cancelled_at, Some(at(5)));
    }

    #[test]
    fn a_new_definition_neither_adds_nor_removes_a_cancellation() {
        let plain = festival("EUR", [8_000, 9_000]);
        let mut cancelled = plain.clone();
        cancel(&mut cancelled, "sat", 5).unwrap();
        assert_eq!(plain.clone().with_cancellations_of(Some(&cancelled)), cancelled);
        assert_eq!(cancelled.clone().with_cancellations_of(Some(&plain)), plain);
        assert_eq!(cancelled.with_cancellations_of(None), plain);
    }
}
