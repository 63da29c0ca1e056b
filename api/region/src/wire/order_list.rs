//! `POST /v1/orders/search`: the paid orders of a region, and one list for all regions.
//!
//! Types with a buyer's name or address have no `Debug`, so that no log can contain them.

use crate::body::{Checked, InvalidField};
use crate::limits::{ORDER_PAGE_DEFAULT, ORDER_PAGE_MAX, ORDER_SEARCH_MAX_BYTES};
use crate::title::clean_line;
use crate::{ConcertName, Money, RegionName, Timestamp, VenueZone};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The request. It is a `POST`, because an address must not contain what staff search for.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OrderSearch {
    /// Only the orders of this concert.
    pub concert: Option<ConcertName>,
    /// A number, id, code, link, e-mail address or name. Empty for all orders.
    pub search: String,
    /// One of [`Self::ALL_KINDS`]. Needs `concert`, and excludes `search`.
    pub only: Option<String>,
    /// The most orders in the answer.
    pub limit: Option<u16>,
    /// `next` of the previous page.
    pub after: Option<OrderCursor>,
}

impl OrderSearch {
    /// The route.
    pub const PATH: &str = "/v1/orders/search";
    /// Free orders of the box office, its paid ones, and orders with any refund or an open dispute.
    pub const KINDS: [&str; 4] = ["guests", "box-office", "refunded", "disputed"];
    /// [`Self::KINDS`], whose length is part of its released type, and the orders that a message
    /// would concern but that have no e-mail address.
    pub const ALL_KINDS: &[&str] = &["guests", "box-office", "refunded", "disputed", "no-address"];

    /// `limit`, or its default.
    pub fn page_size(&self) -> u16 {
        self.limit.unwrap_or(ORDER_PAGE_DEFAULT)
    }
}

impl Checked for OrderSearch {
    fn check(&self) -> Result<(), InvalidField> {
        if !(1..=ORDER_PAGE_MAX).contains(&self.page_size()) {
            return Err(InvalidField::new("limit", format!("must be 1 to {ORDER_PAGE_MAX}")));
        }
        if self.search.len() > ORDER_SEARCH_MAX_BYTES || self.search.contains('\0') {
            let message = format!("must be a text of at most {ORDER_SEARCH_MAX_BYTES} bytes");
            return Err(InvalidField::new("search", message));
        }
        match self.only.as_deref() {
            Some(kind) if !Self::ALL_KINDS.contains(&kind) => Err(InvalidField::new(
                "only",
                format!("must be one of {}", Self::ALL_KINDS.join(", ")),
            )),
            Some(_) if self.concert.is_none() || !self.search.is_empty() => {
                Err(InvalidField::new("only", "needs a concert, and no text to search for"))
            }
            _ => Ok(()),
        }
    }

    fn clean_texts(&mut self) {
        self.search = clean_line(&self.search);
    }
}

/// The position of an order in the list of all regions. The list begins with the greatest.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct OrderCursor {
    /// Time of the sale.
    pub sold_at: Timestamp,
    /// The region that sold the order.
    pub region: RegionName,
    /// Its concert, in the database that has the order.
    pub concert_id: i32,
    /// Its queue entry.
    pub entry: i64,
}

/// The text is no [`OrderCursor`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("must be `next` of the previous page")]
pub struct OrderCursorError;

impl OrderCursor {
    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.splitn(4, '.');
        Some(Self {
            sold_at: Timestamp::from_ms(parts.next()?.parse().ok()?),
            region: parts.next()?.parse().ok()?,
            concert_id: parts.next()?.parse().ok()?,
            entry: parts.next()?.parse().ok()?,
        })
    }
}

impl FromStr for OrderCursor {
    type Err = OrderCursorError;

    fn from_str(text: &str) -> Result<Self, OrderCursorError> {
        Self::parse(text).ok_or(OrderCursorError)
    }
}

impl TryFrom<String> for OrderCursor {
    type Error = OrderCursorError;

    fn try_from(text: String) -> Result<Self, OrderCursorError> {
        text.parse()
    }
}

impl fmt::Display for OrderCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}.{}", self.sold_at.ms(), self.region, self.concert_id, self.entry)
    }
}

impl From<OrderCursor> for String {
    fn from(cursor: OrderCursor) -> Self {
        cursor.to_string()
    }
}

/// The state of a whole order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PaidOrderState {
    /// No ticket was refunded.
    Paid,
    /// Some tickets were refunded.
    PartlyRefunded,
    /// All tickets were refunded.
    Refunded,
    /// The buyer's bank has the money until a dispute is decided.
    Disputed,
}

impl PaidOrderState {
    /// The state of an order with so many tickets.
    pub fn of(tickets: usize, refunded: usize, is_disputed: bool) -> Self {
        match refunded {
            _ if is_disputed => Self::Disputed,
            0 => Self::Paid,
            _ if refunded < tickets => Self::PartlyRefunded,
            _ => Self::Refunded,
        }
    }
}

/// An order in a list.
#[derive(Clone, Serialize, Deserialize)]
pub struct ListedOrder {
    /// Its number, as on the receipt.
    pub order: String,
    /// The region that sold it.
    pub region: RegionName,
    pub concert: ConcertName,
    pub concert_title: String,
    pub time_zone: Option<VenueZone>,
    /// Time of the sale.
    pub sold_at: Timestamp,
    /// The buyer's name.
    pub name: Option<String>,
    /// The buyer's e-mail address.
    pub email: Option<String>,
    pub tier_title: String,
    /// Number of tickets, with the refunded ones.
    pub tickets: u32,
    pub state: PaidOrderState,
    /// Price of all tickets.
    pub total: Money,
    /// `provider`, `free`, or at the box office `guest`, `cash` or `terminal`.
    pub paid_by: String,
    /// Its position.
    pub cursor: OrderCursor,
}

/// One page of orders, the newest first.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct OrderList {
    pub orders: Vec<ListedOrder>,
    /// Null on the last page.
    pub next: Option<OrderCursor>,
    /// Whether some sales or refunds are not in the list yet, as during a rush.
    pub is_behind: bool,
    /// No order has the searched e-mail address. These have the words before its `@`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_similar: bool,
}

impl OrderList {
    /// The newest `page_size` orders of pages that began at the same position. Similar orders are
    /// left out if any page has the searched address.
    pub fn merge(mut pages: Vec<Self>, page_size: u16) -> Self {
        let is_behind = pages.iter().any(|page| page.is_behind);
        pages.retain(|page| !page.orders.is_empty());
        let is_similar = !pages.is_empty() && pages.iter().all(|page| page.is_similar);
        pages.retain(|page| page.is_similar == is_similar);

        let has_next = pages.iter().any(|page| page.next.is_some());
        let mut orders: Vec<_> = pages.into_iter().flat_map(|page| page.orders).collect();
        orders.sort_by(|left, right| left.cursor.cmp(&right.cursor).reverse());

        let has_next = has_next || orders.len() > usize::from(page_size);
        orders.truncate(usize::from(page_size));
        let next = orders.last().filter(|_| has_next).map(|last| last.cursor.clone());
        Self { orders, next, is_behind, is_similar }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    const REGIONS: [&str; 3] = ["east", "east-2", "west"];

    fn listed(cursor: &OrderCursor) -> ListedOrder {
        let order = serde_json::json!({
            "order": "", "region": cursor.region, "concert": "gala", "concert_title": "",
            "sold_at": cursor.sold_at, "tier_title": "", "tickets": 1, "state": "paid",
            "total": {"amount": 0, "currency": "EUR"}, "paid_by": "free", "cursor": cursor,
        });
        serde_json::from_str(&order.to_string()).unwrap()
    }

    fn read_all_pages(all: &[OrderCursor], size: u16) -> Vec<OrderCursor> {
        let mut seen: Vec<OrderCursor> = Vec::new();
        loop {
            let pages = REGIONS.map(|region| {
                let own = all.iter().filter(|it| it.region.as_str() == region);
                let left = own.filter(|it| seen.last().is_none_or(|last| *it < last));
                let page = OrderList { orders: left.map(listed).collect(), ..OrderList::default() };
                OrderList::merge(vec![page], size)
            });
            let page = OrderList::merge(pages.into(), size);
            seen.extend(page.orders.into_iter().map(|order| order.cursor));
            let Some(next) = page.next else { return seen };
            assert!(Some(&next) == seen.last() && seen.len() < all.len());
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn pages_have_each_order_once_also_if_many_were_sold_at_the_same_time(
            sales in prop::collection::btree_set((0..3_u64, 0..3_usize, 0..4_i64), 0..12),
            size in 1..5_u16,
        ) {
            let cursor = |&(ms, region, entry): &(u64, usize, i64)| -> OrderCursor {
                format!("{ms}.{}.1.{entry}", REGIONS[region]).parse().unwrap()
            };
            let all: Vec<OrderCursor> = sales.iter().rev().map(cursor).collect();
            prop_assert_eq!(read_all_pages(&all, size), all);
        }

        #[test]
        fn any_cursor_that_is_read_can_be_written(text in "[0-9]{0,21}\\.[a-cé]{0,2}[-.0-2]{0,6}") {
            if let Ok(cursor) = text.parse::<OrderCursor>() {
                prop_assert_eq!(cursor.to_string().parse::<OrderCursor>(), Ok(cursor));
            }
        }
    }
}
