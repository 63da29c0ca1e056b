//! The review of a concert's orders: the bodies of `/v1/concerts/{concert}/review`, and the rule
//! that groups the orders of all regions.
//!
//! Invariant: only a payer selects an order. Anybody can type another buyer's address, so a mailbox
//! neither selects one nor joins two payers. Nor does an account holder, who may have namesakes.

use crate::wire::{AboveLimit, RefundOrderRequest};
use crate::{RegionName, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Query of `GET /v1/concerts/{concert}/review`.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReviewQuery {
    /// `next` of the previous page.
    pub after: Option<i64>,
    /// `false` asks only for the progress of the search.
    pub orders: Option<bool>,
}

/// A page of one region's orders.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct ReviewPage {
    /// Null unless the region is looking up the concert's payers.
    pub search: Option<PayerSearch>,
    /// The concert's `max_per_person`.
    pub limit: u16,
    /// Orders that written-off regions sold, whose payers are unknown. Only on the first page.
    pub inherited: BTreeMap<RegionName, u64>,
    /// Orders of the shop that have tickets.
    pub orders: Vec<ReviewedOrder>,
    /// Null on the last page.
    pub next: Option<i64>,
}

/// The progress of a search for payers.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct PayerSearch {
    /// Payments of the concert that it has not found yet.
    pub left: u64,
    /// Payments that the region's running search has listed, also those of other concerts.
    pub listed: u64,
    /// Why the last call to the provider failed. The search repeats it.
    pub failure: Option<String>,
}

/// A sold order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReviewedOrder {
    /// Its number, as on the receipt.
    pub order: String,
    /// The region that sold it.
    pub region: RegionName,
    /// Its queue entry.
    pub entry: i64,
    /// When its tickets were put on hold.
    pub held_at: Timestamp,
    /// Its tickets that are not void.
    pub tickets: u16,
    /// The highest limit per person since then, because a lowered one does not apply to it.
    pub limit: u16,
    /// Whether one of these tickets was used at the door.
    pub used: bool,
    /// Whether somebody else has one of them.
    pub transferred: bool,
    /// Hash of the card or account that paid. Equal in all regions, and different in each concert.
    pub payer: Option<Uuid>,
    /// The same for the bank and the verified name, with methods that identify no account.
    #[serde(default)]
    pub account_holder: Option<Uuid>,
    /// The same for the e-mail address.
    pub mailbox: Option<Uuid>,
    /// Whether no search has found its payment yet.
    pub unsearched: bool,
}

impl ReviewedOrder {
    /// Whether all its tickets are unused and still the buyer's.
    pub fn is_untouched(&self) -> bool {
        !self.used && !self.transferred
    }

    /// The request that cancels it.
    pub fn refund_request(&self, even_if_used: bool) -> RefundOrderRequest {
        RefundOrderRequest {
            entry: self.entry,
            ticket_numbers: None,
            reason: format!("review: above the limit of {} tickets", self.limit),
            above_limit: Some(AboveLimit { limit: self.limit, even_if_used }),
        }
    }
}

/// What the orders of a group have in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum GroupBy {
    /// The card or account that paid.
    Payer,
    /// The bank and the name of the account that paid.
    AccountHolder,
    /// The e-mail address.
    Mailbox,
}

/// Orders that together are above the limit.
#[derive(Debug, Clone, Serialize)]
pub struct OrderGroup {
    /// What they have in common.
    pub by: GroupBy,
    pub tickets: u64,
    /// The earliest first.
    pub orders: Vec<GroupedOrder>,
}

/// An order in a group.
#[derive(Debug, Clone, Serialize)]
pub struct GroupedOrder {
    #[serde(flatten)]
    pub order: ReviewedOrder,
    /// Whether the review proposes to cancel it.
    pub selected: bool,
}

/// The groups among the orders of all regions that have answered.
#[derive(Debug, Clone)]
pub struct Review {
    /// Tickets that a person may have.
    pub limit: u16,
    /// Those of payers first, and then the largest first.
    pub groups: Vec<OrderGroup>,
    /// All orders, by their numbers.
    pub orders: BTreeMap<String, ReviewedOrder>,
    /// As in [`ReviewPage`].
    pub inherited: BTreeMap<RegionName, u64>,
}

impl Review {
    /// `limit` replaces the concert's limits, and `by` keeps one kind of groups.
    ///
    /// Groups by mailbox leave out the selected orders, so that a payer does not appear twice.
    pub fn new(pages: Vec<ReviewPage>, limit: Option<u16>, by: Option<GroupBy>) -> Self {
        let highest = pages.iter().map(|page| page.limit).max().unwrap_or_default();
        let (mut orders, mut inherited) = (BTreeMap::new(), BTreeMap::new());
        for page in pages {
            inherited.extend(page.inherited);
            for order in page.orders {
                let limit = limit.unwrap_or(order.limit);
                orders.insert(order.order.clone(), ReviewedOrder { limit, ..order });
            }
        }

        let mut review =
            Self { limit: limit.unwrap_or(highest), groups: Vec::new(), orders, inherited };
        for kind in [GroupBy::Payer, GroupBy::AccountHolder, GroupBy::Mailbox] {
            if by.is_none_or(|only| only == kind) {
                let mut left = BTreeMap::from_iter(&review.orders);
                for order in review.selected() {
                    left.remove(&order.order);
                }
                let groups = find_groups(left.into_values(), kind);
                review.groups.extend(groups);
            }
        }
        review
    }

    /// The orders that the review proposes to cancel.
    pub fn selected(&self) -> impl Iterator<Item = &ReviewedOrder> {
        let grouped = self.groups.iter().flat_map(|group| &group.orders);
        grouped.filter(|it| it.selected).map(|it| &it.order)
    }

    /// Counts the orders that were free, or whose payment names no payer.
    pub fn without_payer(&self) -> usize {
        let unnamed = self.orders.values().filter(|it| it.payer.or(it.account_holder).is_none());
        unnamed.filter(|it| !it.unsearched).count()
    }

    /// Counts the orders whose payment no search has found yet.
    pub fn unsearched(&self) -> usize {
        self.orders.values().filter(|it| it.unsearched).count()
    }

    /// Sentences about the orders that the groups by payer cannot contain.
    pub fn gaps(&self) -> Vec<String> {
        let count = |orders: usize| format!("{orders} of {} orders", self.orders.len());
        let mut gaps = Vec::new();
        if let orders @ 1.. = self.without_payer() {
            let why = "free, or paid in a way that names no card or account";
            gaps.push(format!("Without a payer: {} ({why}).", count(orders)));
        }
        if let orders @ 1.. = self.unsearched() {
            gaps.push(format!("Not looked up yet: {}. Review again.", count(orders)));
        }
        for (region, orders) in &self.inherited {
            let what = "its orders are left out, because their payers are unknown";
            gaps.push(format!("{region} was written off: {what} ({orders} in all)."));
        }
        gaps
    }
}

fn find_groups<'a>(
    orders: impl Iterator<Item = &'a ReviewedOrder>,
    by: GroupBy,
) -> Vec<OrderGroup> {
    let mut by_hash: BTreeMap<Uuid, Vec<&ReviewedOrder>> = BTreeMap::new();
    for order in orders {
        let hash = match by {
            GroupBy::Payer => order.payer,
            GroupBy::AccountHolder => order.account_holder,
            GroupBy::Mailbox => order.mailbox,
        };
        if let Some(hash) = hash {
            by_hash.entry(hash).or_default().push(order);
        }
    }

    let mut groups = Vec::from_iter(by_hash.into_values().filter_map(|it| form_group(it, by)));
    groups.sort_by_key(|group| std::cmp::Reverse(group.tickets));
    groups
}

/// Keeps the first order, and each later one that still fits. `None` if all do.
fn form_group(mut orders: Vec<&ReviewedOrder>, by: GroupBy) -> Option<OrderGroup> {
    orders.sort_by_key(|&order| (order.held_at, &order.order));
    let (mut kept, mut is_above_limit) = (0, false);
    let mut group = OrderGroup { by, tickets: 0, orders: Vec::new() };
    for order in orders {
        let tickets = u64::from(order.tickets);
        let is_surplus = kept > 0 && kept + tickets > u64::from(order.limit);
        let selected = is_surplus && by == GroupBy::Payer && order.is_untouched();
        if !selected {
            kept += tickets;
        }
        is_above_limit |= is_surplus;
        group.tickets += tickets;
        group.orders.push(GroupedOrder { order: order.clone(), selected });
    }
    is_above_limit.then_some(group)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads orders such as `4ax`, the earliest first: tickets, payer and mailbox, with `-` for
    /// none. Then `u` is used, `t` transferred, and `8` the limit in its time. Regions alternate.
    /// All orders with `h` have one account holder.
    fn pages(orders: &str) -> Vec<ReviewPage> {
        let hash = |letter: u8| (letter != b'-').then(|| Uuid::from_u128(letter.into()));
        let page = |(number, text): (u16, &str)| {
            let (bytes, marks) = (text.as_bytes(), &text[3..]);
            let region = ["west", "east"][usize::from(number % 2)];
            let order = ReviewedOrder {
                order: format!("{region}-{number}"),
                region: region.parse().unwrap(),
                entry: number.into(),
                held_at: Timestamp::from_ms(number.into()),
                tickets: (bytes[0] - b'0').into(),
                limit: if marks.contains('8') { 8 } else { 4 },
                used: marks.contains('u'),
                transferred: marks.contains('t'),
                payer: hash(bytes[1]),
                account_holder: marks.contains('h').then(Uuid::max),
                mailbox: hash(bytes[2]),
                unsearched: marks.contains('?'),
            };
            ReviewPage { limit: 4, orders: vec![order], ..ReviewPage::default() }
        };
        (0..).zip(orders.split(' ')).map(page).collect()
    }

    /// The positions of each group's orders, with `*` after the selected ones.
    fn describe(review: &Review) -> String {
        let group = |group: &OrderGroup| {
            let order = |it: &GroupedOrder| {
                format!(" {}{}", it.order.entry, if it.selected { "*" } else { "" })
            };
            format!("{:?}{}", group.by, String::from_iter(group.orders.iter().map(order)))
        };
        Vec::from_iter(review.groups.iter().map(group)).join(", ")
    }

    #[test]
    fn a_payer_keeps_the_earliest_orders_that_fit_and_a_mailbox_selects_nothing() {
        for (case, orders, groups) in [
            ("a script", "4ax 4ax 4ax", "Payer 0 1* 2*"),
            ("a family", "2ax 1ay 1bx 1ax", ""),
            ("a later order fits", "3ax 2ax 1ax 1ax", "Payer 0 1* 2 3*"),
            ("a typed address", "4ax 4ax 4bx", "Payer 0 1*, Mailbox 0 2"),
            ("no chain", "4ax 4bx 4by 4cy", "Payer 1 2*, Mailbox 0 1"),
            ("no payer", "4-x 4-y 4-- 4--", ""),
            ("one bank account", "4-xh 4-y 4-zh", "AccountHolder 0 2"),
            ("used and transferred", "4ax 4ayu 4azt 4aw", "Payer 0 1 2 3*"),
            ("a lowered limit", "4ax8 4ax8 1ax", "Payer 0 1 2*"),
            ("the largest first", "4ax 1ax 4by 4by", "Payer 2 3*, Payer 0 1*"),
        ] {
            assert_eq!(describe(&Review::new(pages(orders), None, None)), groups, "{case}");
        }
    }

    #[test]
    fn another_limit_applies_to_all_orders_but_the_first() {
        let review = |limit, by| describe(&Review::new(pages("4ax8 2ax8 4by"), limit, by));
        assert_eq!(review(None, None), "");
        assert_eq!(review(Some(2), None), "Payer 0 1*");
        assert_eq!(review(Some(2), Some(GroupBy::Mailbox)), "Mailbox 0 1");
    }

    /// A refund takes an order out of the pages, and so does a silent region.
    #[test]
    fn an_interrupted_review_selects_the_same_and_a_missing_order_accuses_nobody() {
        let selected = |pages| {
            Vec::from_iter(Review::new(pages, None, None).selected().map(|order| order.entry))
        };
        for sizes in 0..4_u32.pow(4) {
            let size = |position: u32| 1 + (sizes >> (2 * position)) % 4;
            let orders = Vec::from_iter((0..4).map(|it| format!("{}ax", size(it))));
            let all = pages(&orders.join(" "));
            let first = selected(all.clone());
            assert_eq!(first.is_empty(), (0..4).map(size).sum::<u32>() <= 4);

            for gone in 0..4 {
                let mut rest = all.clone();
                rest.retain(|page| page.orders[0].entry != gone);
                let (second, mut expected) = (selected(rest), first.clone());
                expected.retain(|entry| *entry != gone);
                assert!(second.is_empty() || !first.is_empty(), "{orders:?}");
                assert!(!first.contains(&gone) || second == expected, "{orders:?}");
            }
        }
    }

    #[test]
    fn the_orders_that_no_payer_can_have_are_counted() {
        let mut pages = pages("4ax 1-y 1-z? 1-- 1--h");
        pages[0].inherited.insert("north".parse().unwrap(), 7);
        let gaps = Review::new(pages, None, None).gaps().join("\n");
        for part in ["payer: 2 of 5", "yet: 1 of 5", "north was written off", "(7 in all)"] {
            assert!(gaps.contains(part), "{gaps}");
        }
    }
}
