//! Decides which price categories a buyer may choose for the tickets of a hold.
//!
//! Amounts are in minor units.

/// The rules of a category, for one buyer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CategoryRules {
    /// The order also needs a ticket without this rule.
    pub needs_full_price: bool,
    /// The category needs a code that the buyer has not entered.
    pub lacks_code: bool,
}

/// Why a choice is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChoiceRefusal {
    /// It has more or fewer categories than the hold has tickets.
    WrongCount,
    /// The category with this index does not exist, or needs a code. Both get the same answer, so
    /// that nobody finds a discount by its name.
    NotOffered(usize),
    /// All chosen categories need a ticket at the full price.
    NeedsFullPrice,
}

/// Checks the categories for a hold of `quantity` tickets. `None` is an unknown category.
pub fn check_choice(
    chosen: &[Option<CategoryRules>],
    quantity: usize,
) -> Result<(), ChoiceRefusal> {
    if chosen.len() != quantity {
        return Err(ChoiceRefusal::WrongCount);
    }
    if let Some(index) = chosen.iter().position(|rules| rules.is_none_or(|it| it.lacks_code)) {
        return Err(ChoiceRefusal::NotOffered(index));
    }
    if lacks_full_price(chosen.iter().flatten().map(|rules| rules.needs_full_price)) {
        return Err(ChoiceRefusal::NeedsFullPrice);
    }
    Ok(())
}

/// Whether an order has tickets, and only ones that need a ticket at the full price. The items
/// are `needs_full_price` of its tickets.
pub fn lacks_full_price(tickets: impl IntoIterator<Item = bool>) -> bool {
    tickets.into_iter().reduce(|all, needs| all && needs).unwrap_or(false)
}

/// The part of a ticket's price that is a fee: its category's fee, or else its tier's.
pub fn fee_of(amount: i64, category_fee: Option<i64>, tier_fee: Option<i64>) -> Option<i64> {
    category_fee.or(tier_fee).map(|fee| fee.min(amount))
}

#[cfg(test)]
mod tests {
    use super::ChoiceRefusal::{NeedsFullPrice, NotOffered, WrongCount};
    use super::*;

    #[test]
    fn a_choice_needs_an_offered_category_for_each_ticket_and_one_that_stands_alone() {
        let full = Some(CategoryRules::default());
        let child = Some(CategoryRules { needs_full_price: true, lacks_code: false });
        let member = Some(CategoryRules { needs_full_price: false, lacks_code: true });
        for (chosen, expected) in [
            (vec![full, full], Ok(())),
            (vec![child, full], Ok(())),
            (vec![child, child], Err(NeedsFullPrice)),
            (vec![full, member], Err(NotOffered(1))),
            (vec![None, full], Err(NotOffered(0))),
            (vec![full], Err(WrongCount)),
            (vec![full, full, child], Err(WrongCount)),
        ] {
            assert_eq!(check_choice(&chosen, 2), expected, "{chosen:?}");
        }
        assert!(!lacks_full_price([]), "all tickets can be returned together");
    }

    #[test]
    fn the_fee_is_the_categorys_or_the_tiers_and_never_above_the_price() {
        assert_eq!(fee_of(900, None, None), None);
        assert_eq!(fee_of(900, None, Some(200)), Some(200));
        assert_eq!(fee_of(900, Some(0), Some(200)), Some(0));
        assert_eq!(fee_of(150, None, Some(200)), Some(150));
    }
}
