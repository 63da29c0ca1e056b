//! The region's half of the policy for numbered seats: which free seats it gives back.
//!
//! A request for spare seats is a number from the region's last report, and seats may have become
//! free there since. So a region returns whole runs of its spare seats, the worst first, until it
//! has reached or passed that number. Only a recall names its seats.

use crate::{SeatSet, message::QueueDemand, tickets::Tickets};

/// The seats that a region returns now, of which the arbiters ask for `requested`.
///
/// Runs that are too short for every waiting buyer go back unasked: another region may have a buyer
/// for them, and the pool joins them with their neighbours. Beyond those, the region returns the
/// worst of the seats that its queue does not need. It keeps those that its own buyers wish for.
///
/// It returns whole runs, and so may exceed `requested`. That number is from its last report, and
/// would cut a run if seats have become free since.
pub fn seats_to_return(free: &SeatSet, requested: Tickets, demand: &QueueDemand) -> SeatSet {
    if let Some(won) = &demand.won_seats {
        return free.difference(won);
    }
    let least = smallest_request(demand).unwrap_or(1);
    if least == 1 && requested.is_zero() {
        return SeatSet::EMPTY;
    }
    let short: SeatSet = free.runs().iter().copied().filter(|run| run.length < least).collect();
    let spare = spare_seats(free.difference(&short), demand, least);

    let mut missing = requested.get().saturating_sub(short.count());
    let worst = spare.runs().iter().rev().copied().take_while(|run| {
        let is_needed = missing > 0;
        missing = missing.saturating_sub(run.length.into());
        is_needed
    });
    let seats = short.union(&worst.collect());
    demand.wishes.iter().fold(seats, |seats, wish| seats.difference(wish))
}

/// The fewest adjacent seats that a waiting buyer can use; `None` if nobody waits.
pub(super) fn smallest_request(demand: &QueueDemand) -> Option<u32> {
    let least = demand.head_quantities.iter().copied().min().map_or(1, run_length);
    (!demand.queued.is_zero()).then_some(least.max(1))
}

pub(super) fn run_length(tickets: Tickets) -> u32 {
    u32::try_from(tickets.get()).unwrap_or(u32::MAX)
}

/// The seats that are left once the allocator has served the queue.
fn spare_seats(mut left: SeatSet, demand: &QueueDemand, least: u32) -> SeatSet {
    for quantity in &demand.head_quantities {
        if let Some(run) = left.best_run(run_length(*quantity)) {
            left.remove(run);
        }
    }

    // Of the buyers behind the head, only the sum of their tickets is known.
    let behind = demand.queued.saturating_sub(demand.head_quantities.iter().copied().sum());
    let usable: SeatSet = left.runs().iter().copied().filter(|run| run.length >= least).collect();
    left.difference(&usable.lowest(behind.get()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_region_returns_short_runs_and_the_worst_seats_that_its_queue_does_not_need() {
        let free: SeatSet = "0,2-3,5-9,11-14".parse().unwrap();
        for (head, behind, requested, returned) in [
            (&[][..], 0, 0, ""),
            (&[], 0, 5, "5-9,11-14"),
            (&[], 0, 99, "0,2-3,5-9,11-14"),
            (&[6, 1], 0, 0, ""),
            (&[3], 0, 0, "0,2-3"),
            (&[3], 0, 4, "0,2-3,11-14"),
            (&[6], 0, 0, "0,2-3,5-9,11-14"),
            (&[5, 2], 0, 99, "0,11-14"),
            (&[2], 6, 99, "0,12-14"),
            (&[2], 600, 99, "0"),
        ] {
            let demand = QueueDemand {
                queued: Tickets::from_u32(head.iter().sum::<u32>() + behind),
                head_quantities: head.iter().copied().map(Tickets::from_u32).collect(),
                ..QueueDemand::default()
            };
            let seats = seats_to_return(&free, Tickets::from_u32(requested), &demand);
            assert_eq!(seats.to_string(), returned, "{head:?}, {behind} behind, {requested} asked");
        }
    }

    #[test]
    fn without_a_queue_a_region_returns_the_fewest_whole_runs_that_meet_the_request() {
        for pattern in 0..1u32 << 8 {
            let free: SeatSet = (0..8u32).filter(|seat| pattern & (1 << seat) != 0).collect();
            for requested in 0..10 {
                let (asked, demand) = (Tickets::from_u32(requested), QueueDemand::default());
                let seats = seats_to_return(&free, asked, &demand);
                let case = format!("{requested} of {free}: {seats}");
                assert!(free.runs().ends_with(seats.runs()), "{case}");
                assert!(seats.count() >= free.count().min(asked.get()), "{case}");
                let without_best =
                    seats.runs().first().map(|run| seats.count() - u64::from(run.length));
                assert!(without_best.is_none_or(|count| count < asked.get()), "{case}");
            }
        }
    }
}
