//! Adds refunded parts to the lines of an order: an operator's amount, or the share of a cancelled
//! day. Pure. Amounts are in minor units.
//!
//! Invariants: the parts of a ticket never exceed its price. The id of a refund follows from the
//! order and the cause, so the provider pays it once, also if a restored database or an heir
//! decides it again.

use region_api::payment_provider::amount_step;
use region_api::wire::{ConcertDefinition, OrderLine, PartRefund};
use region_api::{Currency, Money, Timestamp};
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

/// An order with the lines of all its tickets.
#[derive(Debug)]
pub(crate) struct LinedOrder {
    pub(crate) entry: i64,
    /// Name of its tier or pass.
    pub(crate) product: String,
    pub(crate) intent: Option<String>,
    pub(crate) currency: Currency,
    /// At least one, by number.
    pub(crate) tickets: Vec<LinedTicket>,
    /// The database's time.
    pub(crate) read_at: Timestamp,
}

#[derive(Debug)]
pub(crate) struct LinedTicket {
    pub(crate) id: Uuid,
    pub(crate) number: u16,
    pub(crate) is_refunded: bool,
    pub(crate) line: OrderLine,
}

impl LinedTicket {
    fn is_among(&self, numbers: Option<&[u16]>) -> bool {
        !self.is_refunded && numbers.is_none_or(|all| all.contains(&self.number))
    }
}

impl LinedOrder {
    /// The id of this order's refund for a request's id, or for the name of a day.
    pub(crate) fn refund_id(&self, cause: &[u8]) -> Uuid {
        let hash = Sha256::new().chain_update(self.tickets[0].id).chain_update(cause).finalize();
        uuid::Builder::from_custom_bytes(std::array::from_fn(|at| hash[at])).into_uuid()
    }

    /// The parts of all its tickets.
    pub(crate) fn parts(&self) -> impl Iterator<Item = &PartRefund> {
        self.tickets.iter().flat_map(|ticket| &ticket.line.refunds)
    }

    /// The sum of a refund's parts. `None` if the order has none of them.
    pub(crate) fn amount_of(&self, id: Uuid) -> Option<i64> {
        self.parts().filter(|part| part.id == id).map(|part| part.amount).reduce(|a, b| a + b)
    }

    /// Divides an amount among the unrefunded tickets with these numbers, or among all. Fails with
    /// the most that they can get back.
    pub(crate) fn add_amount(
        &mut self,
        id: Uuid,
        amount: i64,
        numbers: Option<&[u16]>,
    ) -> Result<(), Money> {
        let (step, at) = (amount_step(self.currency), self.read_at);
        let named = Vec::from_iter(self.tickets.iter_mut().filter(|it| it.is_among(numbers)));
        let left = Vec::from_iter(named.iter().map(|it| it.line.price_left() / step));
        let most = left.iter().sum::<i64>() * step;
        if amount > most {
            return Err(Money { amount: most, currency: self.currency });
        }
        for (ticket, steps) in named.into_iter().zip(divide(amount / step, &left)) {
            ticket.line.refunds.push(PartRefund { id, amount: steps * step, at, day: None });
        }
        Ok(())
    }

    /// Gives each unrefunded pass the shares of cancelled days that it lacks. Returns the ids of
    /// these refunds.
    pub(crate) fn add_day_shares(&mut self, definition: &ConcertDefinition) -> Vec<Uuid> {
        let Some(pass) = definition.product_named(&self.product) else { return Vec::new() };
        let mut added = Vec::new();
        for tier in definition.days_to_refund(&pass) {
            let (id, day) = (self.refund_id(tier.tier.as_str().as_bytes()), Some(&tier.tier));
            for line in self.tickets.iter_mut().filter(|it| !it.is_refunded).map(|it| &mut it.line)
            {
                match line.refunds.iter_mut().find(|part| part.id == id) {
                    Some(known) if known.day.is_some() => continue,
                    // It was found at the provider after a restore, without its cause.
                    Some(known) => known.day = day.cloned(),
                    None => {
                        let paid = Money { amount: line.amount, currency: self.currency };
                        let amount =
                            definition.share_of_day(&pass, tier, paid).min(line.price_left());
                        line.refunds.push(PartRefund {
                            id,
                            amount,
                            at: self.read_at,
                            day: day.cloned(),
                        });
                    }
                }
                added.push(id);
            }
        }
        added.dedup();
        added
    }
}

/// Whether an id is from [`LinedOrder::refund_id`]. No other refund has a UUID of this version.
pub(crate) fn is_refund_of_parts(id: &Uuid) -> bool {
    id.get_version() == Some(uuid::Version::Custom)
}

/// Divides an amount in proportion to `limits`, whose sum is at least as large.
fn divide(amount: i64, limits: &[i64]) -> Vec<i64> {
    let sum = i128::from(limits.iter().sum::<i64>().max(1));
    let rounded_down = |limit: &i64| (i128::from(amount) * i128::from(*limit) / sum) as i64;
    let mut shares: Vec<i64> = limits.iter().map(rounded_down).collect();
    let rest = amount - shares.iter().sum::<i64>();
    let with_room = shares.iter_mut().zip(limits).filter(|(share, limit)| **share < **limit);
    with_room.take(rest as usize).for_each(|(share, _)| *share += 1);
    shares
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_amount_is_divided_in_proportion_and_to_the_last_unit() {
        for (amount, limits, shares) in [
            (90, [600, 300, 0], [60, 30, 0]),
            (100, [500, 500, 500], [34, 33, 33]),
            (1, [0, 500, 500], [0, 1, 0]),
            (1_000, [1, 999, 1], [1, 999, 0]),
            (1_001, [1, 999, 1], [1, 999, 1]),
        ] {
            assert_eq!(divide(amount, &limits), shares, "{amount} among {limits:?}");
        }
    }
}
