//! The limit of a shared code, which is kept as stock.
//!
//! A server adds a hidden tier `code-limit.N` whose total is the limit. For each product P that the
//! code opens, it adds a hidden pass `code-limit.N-P` that takes P's pools and that tier. A join
//! waits for this pass. Its hold takes the pools of the pass, but is a hold of P. Where one limited
//! code opens P and another a price of P, a pass such as `code-limit.a-P` takes both their tiers.
//!
//! Invariant: like all tiers and passes, these keep their numbers, also after their code is gone.
//! The tier's title then has a digest of the code, so that the same text continues its count.

use super::definition_checks::check_range;
use super::{AccessCode, ConcertDefinition, PassDefinition, Product, TierDefinition};
use crate::body::InvalidField;
use crate::limits::{
    PASSES_PER_CONCERT_MAX, PASSES_WITH_CODE_PAIRS_MAX, TIER_TOTAL_MAX, TIERS_PER_CONCERT_MAX,
};
use crate::names::TierName;
use crate::units::Money;
use common_api::product_numbers::{FIRST_PASS, ProductNo};
use sha2::{Digest as _, Sha256};

/// [`TierName`] allows a dot only here, so no tier of an earlier release has such a name.
const NAME_PREFIX: &str = "code-limit.";

impl TierDefinition {
    /// Whether this tier, or the pass with this body, only counts the tickets of a code.
    pub fn is_code_limit(&self) -> bool {
        AccessCode::is_limit_name(self.tier.as_str())
    }
}

impl PassDefinition {
    /// The tiers of the limits against which this pass counts a ticket.
    fn limits(&self) -> impl Iterator<Item = &TierName> {
        self.takes.iter().filter(|name| AccessCode::is_limit_name(name.as_str()))
    }
}

impl AccessCode {
    /// Whether a tier or a pass with this name only counts the tickets of a code.
    pub fn is_limit_name(name: &str) -> bool {
        name.starts_with(NAME_PREFIX)
    }

    /// The title of its limit's tier while the code is removed.
    fn title_when_removed(&self) -> String {
        let digest = Sha256::digest(format!("{NAME_PREFIX}{}", Self::fold(&self.code)));
        format!("removed code {}", hex::encode(&digest[..8]))
    }

    /// Whether a buyer may need this code for a product, or for one of its prices.
    fn applies_to(&self, product: &TierDefinition) -> bool {
        // Another code opens a hidden product. No limit can count seats.
        self.opens(product)
            || self.has_price(product) && (!product.hidden || product.seats.is_none())
    }

    fn opens(&self, product: &TierDefinition) -> bool {
        if product.hidden { self.tiers.contains(&product.tier) } else { self.presale }
    }

    fn has_price(&self, product: &TierDefinition) -> bool {
        product.prices.iter().any(|it| self.prices.contains(&it.name))
    }
}

impl ConcertDefinition {
    /// The product that a buyer gets who has waited for `wished`.
    pub fn sold_as(&self, wished: ProductNo) -> ProductNo {
        let pass = wished.checked_sub(FIRST_PASS).and_then(|at| self.passes.get(usize::from(at)));
        pass.and_then(|pass| split_name(&pass.tier)).map_or(wished, |(_, product)| product)
    }

    /// The pass that counts a product in the tier `limit`.
    pub fn counted_as(&self, product: ProductNo, limit: &TierName) -> Option<ProductNo> {
        let mut passes = (FIRST_PASS..).zip(&self.passes);
        let found = passes.find(|(_, it)| split_name(&it.tier) == Some((limit.as_str(), product)));
        found.map(|(number, _)| number)
    }

    /// The pass that counts a product in the tiers of two different limits.
    pub fn counted_twice_as(
        &self,
        product: ProductNo,
        limits: [&TierName; 2],
    ) -> Option<ProductNo> {
        let counts = |pass: &PassDefinition| {
            split_name(&pass.tier).is_some_and(|(_, sold)| sold == product)
                && limits.iter().all(|limit| pass.takes.contains(limit))
        };
        (FIRST_PASS..).zip(&self.passes).find(|(_, pass)| counts(pass)).map(|(number, _)| number)
    }

    /// The tiers of the limits against which a buyer counts who has waited for `wished`.
    pub fn limits_of(&self, wished: ProductNo) -> impl Iterator<Item = &TierName> {
        let pass = wished.checked_sub(FIRST_PASS).and_then(|at| self.passes.get(usize::from(at)));
        pass.into_iter().flat_map(PassDefinition::limits)
    }

    /// Whether a code has a limit, or had one.
    pub fn has_code_limits(&self) -> bool {
        self.tiers.iter().any(TierDefinition::is_code_limit)
            || self.codes.iter().any(|code| code.limit.is_some() || code.counted_in.is_some())
    }

    /// The definition as its seller has written it. Its tiers and passes may have other numbers.
    #[must_use]
    pub fn without_limit_stock(mut self) -> Self {
        self.tiers.retain(|tier| !tier.is_code_limit());
        self.passes.retain(|pass| !AccessCode::is_limit_name(pass.tier.as_str()));
        self.codes.iter_mut().for_each(|code| code.counted_in = None);
        self
    }

    /// The definition to store in place of `before`, with the tiers and passes of all limits.
    #[must_use]
    pub fn with_limit_stock(self, before: Option<&Self>) -> Self {
        let before = before.filter(|it| it.has_code_limits()).unwrap_or(&self);
        if !before.has_code_limits() {
            return self;
        }
        let mut new = self.clone().without_limit_stock();
        if new.continues(&before.clone().without_limit_stock()) {
            new.keep_limit_stock(before);
        }
        for index in 0..new.codes.len() {
            new.add_limit_stock(index);
        }
        new.add_code_pairs();

        // Titles and prices may have changed, also for buyers who wait with a former code.
        for index in 0..new.passes.len() {
            let (old, name) = (&new.passes[index], split_name(&new.passes[index].tier));
            if let Some(pass) = name.and_then(|(stem, no)| new.limit_pass(stem, no, old.limits())) {
                new.passes[index] = pass;
            }
        }
        new
    }

    /// Whether the products of `before` keep their numbers. Only a draft may begin anew.
    fn continues(&self, before: &Self) -> bool {
        let tiers = |of: &Self| Vec::from_iter(of.tiers.iter().map(|it| it.tier.clone()));
        let passes = |of: &Self| Vec::from_iter(of.passes.iter().map(|it| it.tier.clone()));
        let is_other_sale =
            before.draft && (self.draw.is_some() || self.seat_map != before.seat_map);
        !is_other_sale
            && tiers(self).starts_with(&tiers(before))
            && passes(self).starts_with(&passes(before))
    }

    fn keep_limit_stock(&mut self, before: &Self) {
        for (index, tier) in before.tiers.iter().enumerate().filter(|(_, it)| it.is_code_limit()) {
            let kept = self.limit_tier(tier.tier.clone(), tier.total);
            let mut kept = kept.unwrap_or_else(|| tier.clone());
            let old = before.codes.iter().find(|it| it.counted_in.as_ref() == Some(&tier.tier));
            let title = old.map_or_else(|| tier.title.clone(), AccessCode::title_when_removed);
            match self.codes.iter_mut().find(|it| it.title_when_removed() == title) {
                Some(code) => code.counted_in = Some(tier.tier.clone()),
                None => kept.title = title,
            }
            self.tiers.insert(index, kept);
        }
        for (index, pass) in before.passes.iter().enumerate() {
            if AccessCode::is_limit_name(pass.tier.as_str()) {
                self.passes.insert(index, pass.clone());
            }
        }
    }

    /// Gives a code with a limit its tier, and the passes that it lacks.
    fn add_limit_stock(&mut self, index: usize) -> Option<()> {
        let code = self.codes[index].clone();
        let limit = code.limit?;
        let number = self.tiers.iter().filter(|it| it.is_code_limit()).count() + 1;
        let new_name = || TierName::new(&format!("{NAME_PREFIX}{number}")).ok();
        let name = code.counted_in.clone().or_else(new_name)?;
        let tier = self.limit_tier(name.clone(), limit)?;
        match self.tiers.iter_mut().find(|it| it.tier == name) {
            Some(known) => *known = tier,
            None => self.tiers.push(tier),
        }

        for product in self.products_of(&code) {
            if self.counted_as(product.number, &name).is_none() {
                let pass = self.limit_pass(name.as_str(), product.number, [&name]);
                self.passes.extend(pass);
            }
        }
        self.codes[index].counted_in = Some(name);
        Some(())
    }

    /// Adds the passes for buyers with one limited code for a product and another for its price.
    fn add_code_pairs(&mut self) {
        let mut limited = self.codes.clone();
        limited.retain(|code| code.limit.is_some());
        for opener in &limited {
            for product in self.products_of(opener).iter().filter(|it| opener.opens(&it.body)) {
                for discount in limited.iter().filter(|it| it.has_price(&product.body)) {
                    let limits = opener.counted_in.as_ref().zip(discount.counted_in.as_ref());
                    let pass =
                        limits.and_then(|both| self.new_pair_pass(product.number, both.into()));
                    self.passes.extend(pass);
                }
            }
        }
    }

    fn new_pair_pass(&self, product: ProductNo, limits: [&TierName; 2]) -> Option<PassDefinition> {
        if limits[0] == limits[1]
            || self.counted_twice_as(product, limits).is_some()
            || self.passes.len() >= PASSES_WITH_CODE_PAIRS_MAX
        {
            return None;
        }
        let passes = ('a'..='z').map(|letter| format!("{NAME_PREFIX}{letter}"));
        let mut passes = passes.filter_map(|stem| self.limit_pass(&stem, product, limits));
        passes.find(|new| self.passes.iter().all(|it| it.tier != new.tier))
    }

    fn products_of(&self, code: &AccessCode) -> Vec<Product> {
        self.listed_products().filter(|it| code.applies_to(&it.body)).collect()
    }

    fn limit_tier(&self, name: TierName, total: u64) -> Option<TierDefinition> {
        let price = Money { amount: 0, ..self.tiers.first()?.price };
        Some(TierDefinition { hidden: true, ..TierDefinition::new(name, price, total) })
    }

    fn limit_pass<'a>(
        &self,
        stem: &str,
        number: ProductNo,
        limits: impl IntoIterator<Item = &'a TierName>,
    ) -> Option<PassDefinition> {
        let Product { body, pools, .. } = self.product(number)?;
        let pools = pools.iter().map(|&pool| self.tiers[usize::from(pool)].tier.clone());
        let takes = pools.chain(limits.into_iter().cloned()).collect();
        // Hexadecimal, because a name has at most 16 characters.
        let name = TierName::new(&format!("{stem}-{number:x}")).ok()?;
        let pass = PassDefinition::new(name, body.price, takes);
        Some(PassDefinition { title: body.title().to_owned(), hidden: true, ..pass })
    }

    /// Accepts a definition with or without the stock of its limits.
    pub(super) fn check_code_limits(&self) -> Result<(), InvalidField> {
        let (mut tiers, mut passes) = (0, 0);
        for product in self.listed_products() {
            match (product.body.is_code_limit(), product.is_tier()) {
                (true, _) if product.body.hidden => {}
                (true, _) => {
                    let message = format!("names that begin with {NAME_PREFIX:?} are reserved");
                    return Err(InvalidField::new("tiers", message));
                }
                (false, true) => tiers += 1,
                (false, false) => passes += 1,
            }
        }

        for (index, code) in self.codes.iter().enumerate() {
            let Some(limit) = code.limit else { continue };
            let field = format!("codes[{index}].limit");
            check_range(&field, limit, 0, TIER_TOTAL_MAX)?;
            let products = self.products_of(code);
            (tiers, passes) = (tiers + 1, passes + products.len());
            let message = if self.gate.is_some() {
                "a gate has no tickets to limit; lower its capacity instead"
            } else if self.draw.is_some() {
                "a limit cannot be combined with a draw; use personal codes, or let the code open \
                 a hidden tier with that many tickets"
            } else if products.iter().any(|it| it.body.seats.is_some()) {
                "a limit cannot count numbered seats; use personal codes, or let the code open a \
                 hidden tier with that many seats"
            } else if self.is_train() {
                "a limit cannot count the trips of a train; use personal codes, or let the code \
                 open a hidden class with that many places"
            } else if tiers > TIERS_PER_CONCERT_MAX || passes > PASSES_PER_CONCERT_MAX {
                "too many limits for this number of tiers and passes; use fewer, or personal codes"
            } else {
                continue;
            };
            return Err(InvalidField::new(field, message));
        }
        Ok(())
    }
}

/// The stem and the product in the name of a pass that counts a code's tickets. With one limit, the
/// stem is its tier.
fn split_name(pass: &TierName) -> Option<(&str, ProductNo)> {
    let name = Some(pass.as_str()).filter(|name| AccessCode::is_limit_name(name))?;
    let (limit, product) = name.rsplit_once('-')?;
    Some((limit, ProductNo::from_str_radix(product, 16).ok()?))
}
