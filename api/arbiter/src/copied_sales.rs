//! The copies of a region's tickets, counted before its write-off. Questions and answers travel
//! with [`crate::vitals`], because an operator with a certificate has no token for the regions.

use quota_protocol::{PoolId, SeatSet, Tickets, command::CountedSales};
use region_api::{RegionName, wire::ticket_copies::CopiedSales};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A question to all regions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopiesQuestion {
    /// Number of the question at the leader.
    pub id: u64,
    /// The region that sold the tickets.
    pub region: RegionName,
}

/// A region's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopiesAnswer {
    /// Number of the question.
    pub id: u64,
    /// The copies in the answering region.
    pub copied: CopiedSales,
}

#[derive(Debug)]
pub struct PoolCopies {
    /// Copies that are not refunded.
    pub tickets: u64,
    pub refunded: u64,
    /// The seats of `tickets`, if the pool has seats.
    pub seats: Option<SeatSet>,
}

/// Fails if the count would free the place of a copy. The error has the corrected options.
pub fn check_count(
    sales: &[CountedSales],
    sold_in_total: Option<Tickets>,
    copies: &BTreeMap<PoolId, PoolCopies>,
) -> Result<(), String> {
    let counted = BTreeMap::from_iter(sales.iter().map(|row| (row.pool, row)));
    let (mut missing, mut corrected, mut added) = (Vec::new(), Vec::new(), 0);
    for (pool, copied) in copies {
        let row = counted.get(pool);
        let [sold, refunded] = row.map_or([0, 0], |it| [it.sold, it.refunded].map(Tickets::get));
        let listed = row.and_then(|it| it.seats.clone()).unwrap_or_default();
        let kept = sold.saturating_sub(refunded);
        missing.push(match &copied.seats {
            Some(seats) if !listed.contains_all(seats) => {
                format!("{pool}: the seats {}", seats.difference(&listed))
            }
            None if kept < copied.tickets => {
                format!("{pool}: {} tickets, of which {kept} are counted", copied.tickets)
            }
            _ => continue,
        });

        let seats = copied.seats.as_ref().map(|seats| seats.union(&listed));
        let refunded = refunded.max(copied.refunded);
        // A count without seats may have more sales than were copied. They must not get lost.
        let raised = sold.max(refunded + seats.as_ref().map_or(copied.tickets, SeatSet::count));
        added += raised - sold;
        let seats = seats.map(|seats| format!(" --seats {pool}={seats}")).unwrap_or_default();
        corrected.push(format!("--sold {pool}={raised} --refunded {pool}={refunded}{seats}"));
    }
    if missing.is_empty() {
        return Ok(());
    }

    let total = sold_in_total.map(|total| total.get() + added);
    corrected.extend(total.map(|total| format!("--sold-in-total {total}")));
    Err(format!(
        "the backup region has copies of tickets that the count lacks, and their places would be \
         sold twice:\n  {}\nThe region is not written off. If they were refunded, add --tickets to \
         the command. Otherwise count again with --database on a newer database, or \
         replace these options:\n{}\n",
        missing.join("\n  "),
        corrected.join("\n")
    ))
}
