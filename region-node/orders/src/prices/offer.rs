//! The categories that a hold can have, and the lines that follow from a choice. Pure.

use inventory::catalog::status::ChosenPrices;
use region_api::wire::{
    CategoryName, FULL_PRICE, OrderLine, PriceCategory, TierDefinition, VatRate, price_of_ticket,
};
use sale::prices::{CategoryRules, ChoiceRefusal, check_choice, fee_of, lacks_full_price};

#[derive(Debug, Clone, Copy)]
pub struct HoldPrices<'a> {
    /// Its tier, as it is defined now.
    pub tier: &'a TierDefinition,
    /// The buyer's choice so far.
    pub chosen: &'a ChosenPrices,
    /// Price of all its tickets, minor units.
    pub amount: i64,
    /// Number of its tickets.
    pub quantity: u16,
}

impl HoldPrices<'_> {
    /// The price of a ticket when the hold was made. The tier may have another one by now.
    pub fn full_price(&self) -> i64 {
        self.chosen.full_price.unwrap_or_else(|| price_of_ticket(None, self.amount, self.quantity))
    }

    /// The categories that the buyer can choose, `full` first, each with the fee that applies.
    pub fn offered(&self) -> Vec<PriceCategory> {
        let mut all = self.all_categories();
        all.retain(|category| !self.lacks_code(category));
        all
    }

    /// Whether a code could open another category.
    pub fn takes_code(&self) -> bool {
        self.tier.prices.iter().any(|category| self.lacks_code(category))
    }

    /// Whether the tickets have these categories already.
    pub fn has_choice(&self, names: &[CategoryName]) -> bool {
        let is_same = |(index, name): (usize, &CategoryName)| {
            self.chosen.lines.get(index).map_or(FULL_PRICE, category_of) == name.as_str()
        };
        names.len() == usize::from(self.quantity) && names.iter().enumerate().all(is_same)
    }

    /// The lines for one category per ticket.
    pub fn lines_for(
        &self,
        names: &[CategoryName],
        vat_rate: Option<VatRate>,
    ) -> Result<Vec<OrderLine>, ChoiceRefusal> {
        let all = self.all_categories();
        let found = names.iter().map(|name| all.iter().find(|category| category.name == *name));
        let rules_of = |category: &PriceCategory| CategoryRules {
            needs_full_price: category.needs_full_price,
            lacks_code: self.lacks_code(category),
        };
        let rules: Vec<_> = found.clone().map(|category| category.map(rules_of)).collect();
        check_choice(&rules, self.quantity.into())?;
        Ok(found.flatten().map(|category| line_of(category, vat_rate)).collect())
    }

    /// The choice in which the discount of a code replaces every higher price. `None` if the code
    /// opens no discount.
    pub(super) fn discounted(&self, opened: &[CategoryName]) -> Option<Vec<CategoryName>> {
        let all = self.all_categories();
        let of_code = all.iter().filter(|category| opened.contains(&category.name));
        let discount = best_discount(of_code, self.full_price())?;

        let mut tickets: Vec<_> = self.chosen.lines.iter().map(chosen_category).collect();
        tickets.resize(self.quantity.into(), all.first()?.clone());
        give_discount(&mut tickets, discount);
        Some(tickets.into_iter().map(|ticket| ticket.name).collect())
    }

    /// A valid choice for a hold that may have another tier or fewer tickets than its buyer asked
    /// for. A category that is not offered becomes the discount of a code, or else the full price.
    pub(super) fn nearest_choice(&self, wanted: &[String]) -> Vec<CategoryName> {
        let (offered, full) = (self.offered(), full_category(self.full_price()));
        let opened = offered.iter().filter(|it| it.needs_code && !it.needs_full_price);
        let usual = best_discount(opened, full.amount).unwrap_or(&full);
        let find = |name: &String| offered.iter().find(|it| it.name.as_str() == name.as_str());

        let mut tickets: Vec<_> = wanted.iter().map(|name| find(name).unwrap_or(usual)).collect();
        tickets.sort_by_key(|ticket| ticket.needs_full_price);
        tickets.resize(self.quantity.into(), usual);
        if let Some(first) = tickets.first_mut().filter(|first| first.needs_full_price) {
            *first = usual;
        }
        tickets.into_iter().map(|ticket| ticket.name.clone()).collect()
    }

    fn lacks_code(&self, category: &PriceCategory) -> bool {
        category.needs_code && !self.chosen.opened.iter().any(|it| it == category.name.as_str())
    }

    /// A category that a ticket has keeps its terms, also if the seller has changed or removed it.
    fn all_categories(&self) -> Vec<PriceCategory> {
        let full = full_category(self.full_price());
        let mut all: Vec<_> = [full].into_iter().chain(self.tier.prices.iter().cloned()).collect();
        for category in &mut all {
            category.fee = fee_of(category.amount, category.fee, self.tier.fee);
        }
        for chosen in self.chosen.lines.iter().map(chosen_category) {
            match all.iter_mut().find(|category| category.name == chosen.name) {
                Some(category) => *category = chosen,
                None => all.push(chosen),
            }
        }
        all
    }
}

/// The category that a code gives without a choice: its cheapest below the full price. Those with
/// conditions come last, so that adults do not get the tickets of children.
pub fn best_discount<'a>(
    opened: impl Iterator<Item = &'a PriceCategory>,
    full_price: i64,
) -> Option<&'a PriceCategory> {
    let cheaper = opened.filter(|category| category.amount < full_price);
    cheaper.min_by_key(|it| (it.needs_full_price, !it.proof.is_empty(), it.amount))
}

/// Replaces every higher price by the discount. One that is not sold on its own leaves the cheapest
/// ticket that is.
pub fn give_discount(tickets: &mut [PriceCategory], discount: &PriceCategory) {
    let sold_alone = (0..tickets.len()).filter(|&index| !tickets[index].needs_full_price);
    let kept = sold_alone.min_by_key(|&index| tickets[index].amount);
    let kept = kept.filter(|_| discount.needs_full_price);
    for (index, ticket) in tickets.iter_mut().enumerate() {
        if ticket.amount > discount.amount && Some(index) != kept {
            ticket.clone_from(discount);
        }
    }
}

/// A tier's own price as a category.
pub fn full_category(amount: i64) -> PriceCategory {
    chosen_category(&OrderLine { amount, ..OrderLine::default() })
}

/// Name of a line's category; `full` for the price of the hold.
pub fn category_of(line: &OrderLine) -> &str {
    line.category.as_ref().map_or(FULL_PRICE, CategoryName::as_str)
}

fn chosen_category(line: &OrderLine) -> PriceCategory {
    PriceCategory {
        name: CategoryName::new(category_of(line)).expect("both names are valid"),
        title: line.title.clone().unwrap_or_default(),
        amount: line.amount,
        fee: line.fee,
        proof: line.proof.clone().unwrap_or_default(),
        needs_full_price: line.needs_full_price,
        needs_code: false,
    }
}

fn line_of(category: &PriceCategory, vat_rate: Option<VatRate>) -> OrderLine {
    let named = Some(category).filter(|category| category.name.as_str() != FULL_PRICE);
    OrderLine {
        category: named.map(|category| category.name.clone()),
        title: named.map(|category| category.title().to_owned()),
        amount: category.amount,
        fee: category.fee,
        proof: Some(category.proof.clone()).filter(|proof| !proof.is_empty()),
        needs_full_price: category.needs_full_price,
        vat_rate,
        refunds: Vec::new(),
    }
}

/// Whether a return takes the last full-price ticket from tickets that need one. `tickets` has the
/// order's unrefunded tickets: each one's line, and whether it is returned.
pub fn takes_last_full_price<'a>(
    tickets: impl Iterator<Item = (&'a OrderLine, bool)> + Clone,
) -> bool {
    let kept = tickets.clone().filter(|(_, is_returned)| !is_returned);
    lacks_full_price(kept.map(|(line, _)| line.needs_full_price))
        && !lacks_full_price(tickets.map(|(line, _)| line.needs_full_price))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn tier() -> TierDefinition {
        let prices = json!([
            {"name": "child", "amount": 150, "needs_full_price": true},
            {"name": "member", "title": "Members", "amount": 4_000, "fee": 0, "needs_code": true},
        ]);
        let tier = json!({"tier": "A", "title": "A", "total": 9, "fee": 200, "prices": prices,
                          "price": {"amount": 7_000, "currency": "EUR"}});
        serde_json::from_value(tier).unwrap()
    }

    fn names(names: [&str; 2]) -> [CategoryName; 2] {
        names.map(|name| name.parse().unwrap())
    }

    #[test]
    fn a_hold_keeps_its_full_price_and_the_terms_of_its_chosen_categories() {
        let (mut tier, none) = (tier(), ChosenPrices::default());
        let hold = HoldPrices { tier: &tier, chosen: &none, amount: 10_000, quantity: 2 };
        let lines = hold.lines_for(&names(["full", "child"]), None).unwrap();
        let prices: Vec<_> = lines.iter().map(|line| (line.amount, line.fee)).collect();
        assert_eq!(prices, [(5_000, Some(200)), (150, Some(150))]);

        tier.prices.clear();
        let chosen = ChosenPrices { lines: lines.clone(), full_price: Some(5_000), ..none };
        let hold = HoldPrices { tier: &tier, chosen: &chosen, amount: 5_150, quantity: 2 };
        let swapped = hold.lines_for(&names(["child", "full"]), None).unwrap();
        assert_eq!(swapped, [lines[1].clone(), lines[0].clone()]);
        assert!(hold.has_choice(&names(["full", "child"])));
        assert!(!hold.has_choice(&names(["child", "full"])));
    }

    #[test]
    fn a_discount_is_neither_shown_nor_accepted_before_its_code() {
        let (tier, none) = (tier(), ChosenPrices::default());
        let hold = HoldPrices { tier: &tier, chosen: &none, amount: 10_000, quantity: 2 };
        let choice = names(["full", "member"]);
        assert_eq!((hold.offered().len(), hold.takes_code()), (2, true));
        assert_eq!(hold.lines_for(&choice, None), Err(ChoiceRefusal::NotOffered(1)));

        let opened = ChosenPrices { opened: vec!["member".into()], ..ChosenPrices::default() };
        let hold = HoldPrices { chosen: &opened, ..hold };
        assert_eq!((hold.offered().len(), hold.takes_code()), (3, false));
        assert_eq!(hold.lines_for(&choice, None).unwrap()[1].fee, Some(0));
    }

    #[test]
    fn the_prices_of_a_join_fit_fewer_tickets_and_another_tier() {
        let tier = tier();
        for (wanted, opened, expected) in [
            ("full child", "", ["full", "child"]),
            ("child child full", "", ["full", "child"]),
            ("child child", "", ["full", "child"]),
            ("member pupil", "", ["full", "full"]),
            ("full pupil", "member", ["full", "member"]),
            ("full", "", ["full", "full"]),
        ] {
            let chosen = ChosenPrices { opened: vec![opened.into()], ..ChosenPrices::default() };
            let hold = HoldPrices { tier: &tier, chosen: &chosen, amount: 10_000, quantity: 2 };
            let wanted: Vec<String> = wanted.split(' ').map(str::to_owned).collect();
            assert_eq!(hold.nearest_choice(&wanted), names(expected), "{wanted:?}");
        }
    }

    #[test]
    fn the_last_full_price_ticket_goes_back_only_with_those_that_need_it() {
        let full = &OrderLine::default();
        let child = &OrderLine { needs_full_price: true, ..OrderLine::default() };
        for (tickets, expected) in [
            (vec![(full, true), (child, false)], true),
            (vec![(full, true), (child, true)], false),
            (vec![(full, false), (child, true)], false),
            (vec![(full, true), (full, false), (child, false)], false),
            // An operator has refunded the full-price ticket before.
            (vec![(child, true), (child, false)], false),
        ] {
            assert_eq!(takes_last_full_price(tickets.iter().copied()), expected, "{tickets:?}");
        }
    }

    #[test]
    fn a_code_lowers_every_higher_price_and_leaves_a_valid_choice() {
        let mut tier = tier();
        let more = json!([
            {"name": "friend", "amount": 0, "needs_full_price": true},
            {"name": "pupil", "amount": 1_000, "proof": "School card"},
            {"name": "staff", "amount": 3_000},
            {"name": "patron", "amount": 9_000},
        ]);
        tier.prices.extend(serde_json::from_value::<Vec<PriceCategory>>(more).unwrap());
        let none = ChosenPrices { opened: vec!["member".into()], ..ChosenPrices::default() };
        let new = HoldPrices { tier: &tier, chosen: &none, amount: 10_000, quantity: 2 };
        assert_eq!(new.discounted(&names(["member", "gone"])).unwrap(), names(["member"; 2]));
        assert_eq!(new.discounted(&names(["patron", "gone"])), None);

        for (before, opened, expected) in [
            (["full", "child"], ["member", "patron"], ["member", "child"]),
            (["staff", "full"], ["member", "patron"], ["staff", "member"]),
            (["full", "full"], ["member", "staff"], ["staff", "staff"]),
            (["full", "full"], ["member", "pupil"], ["member", "member"]),
            (["full", "full"], ["member", "friend"], ["member", "member"]),
            (["full", "full"], ["friend", "patron"], ["full", "friend"]),
            (["child", "full"], ["friend", "patron"], ["friend", "full"]),
            (["full", "staff"], ["friend", "patron"], ["friend", "staff"]),
        ] {
            let lines = new.lines_for(&names(before), None).unwrap();
            let chosen = ChosenPrices { lines, ..none.clone() };
            let hold = HoldPrices { chosen: &chosen, ..new };
            let discounted = hold.discounted(&names(opened)).unwrap();
            assert_eq!(discounted, names(expected), "{before:?} with {opened:?}");
            assert!(hold.lines_for(&discounted, None).is_ok(), "{discounted:?}");
        }
    }
}
