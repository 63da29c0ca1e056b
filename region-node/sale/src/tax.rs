//! The tax that prices include. Amounts are in minor units, and rates in thousandths of a percent.
//!
//! Tax is rounded once per order, not per ticket. A credit note has the tax of the order before the
//! refund minus that of the rest. So the documents of an order always add up to the tax of the
//! money that the seller keeps.

/// 100 percent.
const WHOLE_RATE: i128 = 100_000;

/// The tax in an amount. Half a minor unit is rounded up.
pub fn included_tax(amount: i64, rate: u32) -> i64 {
    let gross_rate = WHOLE_RATE + i128::from(rate);
    let doubled = 2 * i128::from(amount) * i128::from(rate);
    // The tax is smaller than the amount, so it fits.
    (doubled + gross_rate).div_euclid(2 * gross_rate) as i64
}

/// The tax of a credit note that gives `refunded` of `kept_before` back.
pub fn credited_tax(kept_before: i64, refunded: i64, rate: u32) -> i64 {
    included_tax(kept_before, rate) - included_tax(kept_before - refunded, rate)
}

/// The tax of each line of a document. They add up to the document's tax, and each is less than one
/// minor unit from its exact value.
///
/// `rest` is the money of the order outside this document: 0 for its invoice, and what the seller
/// keeps after a credit note.
pub fn spread_tax(rest: i64, amounts: &[i64], rate: u32) -> Vec<i64> {
    let mut sum = rest;
    let tax_of = |&amount: &i64| {
        sum += amount;
        credited_tax(sum, amount, rate)
    };
    amounts.iter().map(tax_of).collect()
}
