//! Finds when a concert was sold out, or nearly. Pure.

use serde::Serialize;
use std::time::Duration;

/// An order, as its buyer saw it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SeenSale {
    /// Time since the start of the crowd.
    pub(crate) after: Duration,
    pub(crate) tickets: u16,
}

/// Minutes from the start of a crowd until shares of all tickets were sold. `None` means never.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub struct SellOutMinutes {
    /// Until 99 %.
    pub percent_99: Option<f64>,
    /// Until 99.9 %.
    pub percent_99_9: Option<f64>,
    /// Until the last ticket.
    pub all: Option<f64>,
}

impl SellOutMinutes {
    /// Counts back from the `unsold` tickets at the end, so that sales before the crowd count too.
    /// `sales` are in the order of their times.
    pub(crate) fn of(sales: &[SeenSale], total: u64, unsold: u64) -> Self {
        let minutes_until = |unsold_max: u64| {
            let mut spare = unsold_max.checked_sub(unsold)?;
            for sale in sales.iter().rev() {
                match spare.checked_sub(sale.tickets.into()) {
                    Some(rest) => spare = rest,
                    None => return Some(sale.after.as_secs() as f64 / 60.0),
                }
            }
            Some(0.0)
        };
        Self {
            percent_99: minutes_until(total / 100),
            percent_99_9: minutes_until(total / 1_000),
            all: minutes_until(0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_reached_by_the_sale_that_leaves_no_more_than_the_rest() {
        let sales = [(1, 980), (2, 10), (3, 8), (4, 1), (5, 1)]
            .map(|(minutes, tickets)| SeenSale { after: Duration::from_mins(minutes), tickets });
        for (sales, unsold, expected) in [
            (&sales[..], 0, [Some(2.0), Some(4.0), Some(5.0)]),
            (&sales[..4], 1, [Some(2.0), Some(4.0), None]),
            (&sales[..2], 10, [Some(2.0), None, None]),
            (&sales[..1], 20, [None; 3]),
            // The other tickets were sold before the crowd came.
            (&sales[3..], 0, [Some(0.0), Some(4.0), Some(5.0)]),
        ] {
            let found = SellOutMinutes::of(sales, 1_000, unsold);
            assert_eq!([found.percent_99, found.percent_99_9, found.all], expected, "{sales:?}");
        }
    }
}
