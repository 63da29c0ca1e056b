//! Compares a restored database with the arbiters' floors and the copies, and describes the loss.

use crate::accept_books::LOST_STAFF_WORK;
use arbiter_api::continuation::{RegionRooms, RestoredDatabase};
use quota_protocol::PoolId;
use region_api::wire::AccessCode;
use region_api::wire::ticket_copies::CopiedSales;
use serde::Serialize;
use std::collections::BTreeMap;

/// Tickets of one pool that were sold after the backup.
#[derive(Debug, Serialize)]
pub(super) struct LaterSales {
    /// The backup region has these.
    copied: u64,
    /// Only their number was reported to the arbiters.
    lost: u64,
    /// Whether the arbiters have heard of any.
    #[serde(skip)]
    is_reported: bool,
}

/// Whether the arbiters have seen the lost time, and so know every cancellation. Restored ones wait
/// for the region, unless they have accepted its database; then they know no later sale.
pub(super) fn have_arbiters_survived(
    is_awaited: bool,
    later: &BTreeMap<String, LaterSales>,
) -> bool {
    !is_awaited && later.values().any(|sales| sales.is_reported)
}

/// The pools with later sales, by their names.
pub(super) fn compare(
    restored: &RestoredDatabase,
    rooms: &RegionRooms,
    copies: &CopiedSales,
) -> BTreeMap<String, LaterSales> {
    // By pool: the sales in the database, in the copies and in the reports.
    let mut sold: BTreeMap<String, [u64; 3]> = BTreeMap::new();
    for (pool, row) in restored.registration.database.iter().flat_map(|own| &own.rows) {
        sold.entry(pool.to_string()).or_default()[0] = row.sold.get();
    }
    for tier in &copies.tiers {
        sold.entry(format!("{}/{}", tier.concert, tier.tier)).or_default()[1] = tier.sold;
    }
    for (&concert, tiers) in &rooms.concerts {
        // The tickets under the limit of a code are listed with their own tiers.
        for (&tier, room) in tiers.iter().filter(|it| !AccessCode::is_limit_name(it.0.as_str())) {
            let pool = PoolId { concert, tier };
            sold.entry(pool.to_string()).or_default()[2] = room.former.floor.sold.get();
        }
    }

    let later = sold.into_iter().map(|(pool, [own, copied, reported])| {
        let lost = reported.saturating_sub(own.max(copied));
        (pool, LaterSales { copied: copied.saturating_sub(own), lost, is_reported: reported > own })
    });
    later.filter(|(_, sales)| sales.copied + sales.lost > 0).collect()
}

/// The text before the question.
pub(super) fn describe(
    restored: &RestoredDatabase,
    later: &BTreeMap<String, LaterSales>,
    payments: Vec<String>,
    has_copies: bool,
    fenced: &str,
) -> String {
    let mut lines = vec![format!(
        "{} continues on a database whose last movement of tickets was at {}. Its tickets stay \
         valid, unless they were returned since.",
        restored.registration.region, restored.last_moved_at
    )];
    lines.extend(later.iter().map(|(pool, LaterSales { copied, lost, .. })| {
        format!("  {pool}, tickets sold since: {copied} copied and kept, {lost} LOST")
    }));
    if later.is_empty() {
        lines.push("  Neither the arbiters nor the copies know of a later sale.".to_owned());
    }
    lines.extend(payments);

    let unknown = match has_copies {
        true => "sales, returns, transfers and admissions after the last copy",
        false => {
            "sales that the arbiters have not heard of, which are all if they were restored too, \
             and all later returns, transfers and admissions"
        }
    };
    lines.push(format!(
        "Later holds, addresses and uncopied invoices are lost too. A later draw runs again, and \
         may have other winners.\nThis command cannot know: {unknown}.\n\
         Paid orders are issued again if they have an address and their doors have not opened. \
         Other lost tickets no longer admit, and go on sale again. Their payments go back, and \
         refunds at the provider are booked. Money of the box office does not go back by itself.\n\
         {LOST_STAFF_WORK}\nYou confirm that the former database can never commit again, because: \
         {fenced}\nIf that is wrong, tickets will be sold twice."
    ));
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_arbiters_that_know_later_sales_and_do_not_wait_rule_out_a_cancellation() {
        for (is_awaited, is_reported, expected) in
            [(false, true, true), (true, true, false), (false, false, false)]
        {
            let later = [("spring/A".to_owned(), LaterSales { copied: 2, lost: 0, is_reported })];
            assert_eq!(have_arbiters_survived(is_awaited, &later.into()), expected);
        }
    }
}
