//! The tickets without seats that a region can return when the arbiters request some.

use crate::{limits::HEAD_QUANTITIES_MAX, message::QueueDemand};

/// Returns how many of the `available` tickets the waiting buyers cannot use. The arbiters may have
/// them even while buyers wait: a single ticket is useless to a buyer who wants two, but may be
/// useful in another region.
pub fn returnable_tickets(available: u64, demand: &QueueDemand) -> u64 {
    let mut left = available;
    for quantity in demand.head_quantities.iter().map(|quantity| quantity.get()) {
        left -= if quantity <= left { quantity } else { 0 };
    }
    // The report lists only the head of the queue. Buyers behind it may need tickets too.
    if demand.head_quantities.len() >= HEAD_QUANTITIES_MAX && left > 0 {
        let head: u64 = demand.head_quantities.iter().map(|quantity| quantity.get()).sum();
        let smallest =
            demand.head_quantities.iter().map(|quantity| quantity.get()).min().unwrap_or(u64::MAX);
        if smallest <= left {
            left = left.saturating_sub(demand.queued.get().saturating_sub(head));
        }
    }
    left
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tickets::Tickets;

    fn demand(queued: u32, head: &[u32]) -> QueueDemand {
        QueueDemand {
            queued: Tickets::from_u32(queued),
            head_quantities: head.iter().map(|quantity| Tickets::from_u32(*quantity)).collect(),
            ..QueueDemand::default()
        }
    }

    #[test]
    fn tickets_that_no_waiting_buyer_can_use_are_returned() {
        assert_eq!(returnable_tickets(10, &demand(0, &[])), 10);
        assert_eq!(returnable_tickets(10, &demand(6, &[4, 2])), 4);
        assert_eq!(returnable_tickets(3, &demand(8, &[4, 4])), 3, "no buyer can use three tickets");
        assert_eq!(
            returnable_tickets(3, &demand(9, &[4, 4, 1])),
            2,
            "one buyer wants a single ticket"
        );
        assert_eq!(
            returnable_tickets(100, &demand(500, &[2; 32])),
            0,
            "more buyers wait behind a full head"
        );
        assert_eq!(returnable_tickets(100, &demand(74, &[2; 32])), 26);
        assert_eq!(returnable_tickets(0, &demand(9, &[1])), 0);
    }
}
