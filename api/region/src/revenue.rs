//! Query and answer of `GET /v1/revenue`, and the sum of the regions' answers.
//!
//! Each amount is the sum of a column of the export, in minor units.

use crate::export::{ExportedState, ExportedTicket};
use crate::limits::REVENUE_CONCERTS_MAX;
use crate::venue_zone::venue_time_text;
use crate::{ConcertName, Currency, InvalidField, Money, Timestamp, VenueZone};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::AddAssign;
use std::str::FromStr;

/// Stands for all codes in the answer to a role that may not see them. No code has brackets.
pub const HIDDEN_CODE_KEY: &str = "(hidden)";

/// The day of an instant at the venue, such as `2031-06-30`.
pub fn day_key(zone: Option<&VenueZone>, at: Timestamp) -> String {
    venue_time_text(zone, at).split(' ').next().unwrap_or_default().to_owned()
}

/// The meaning of the keys of a report.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RevenueGrouping {
    /// Name of the tier.
    #[default]
    Tier,
    /// Name of the price category.
    Category,
    /// The last code that the buyer used for the order; empty without one.
    Code,
    /// Day of the sale at the venue. Refunds count for that day too.
    Day,
    /// `today` or `earlier`, for lists of many concerts.
    Today,
    /// `online`, or at the box office `cash`, `terminal` or `guest`.
    Payment,
}

impl RevenueGrouping {
    /// Its name in a query.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Tier => "tier",
            Self::Category => "category",
            Self::Code => "code",
            Self::Day => "day",
            Self::Today => "today",
            Self::Payment => "payment",
        }
    }

    /// The path of the report about the concerts with these names.
    pub fn path(self, concerts: &[&str]) -> String {
        format!("/v1/revenue?concerts={}&by={}", concerts.join(","), self.as_str())
    }
}

impl FromStr for RevenueGrouping {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let all = [Self::Tier, Self::Category, Self::Code, Self::Day, Self::Today, Self::Payment];
        let found = all.into_iter().find(|by| by.as_str() == text);
        found.ok_or("must be tier, category, code, day, today or payment")
    }
}

/// Names a report.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RevenueQuery {
    /// Names of concerts, with commas between them.
    pub concerts: String,
    /// The keys.
    #[serde(default)]
    pub by: RevenueGrouping,
}

impl RevenueQuery {
    /// Checks the names.
    pub fn concert_names(&self) -> Result<Vec<ConcertName>, InvalidField> {
        let refuse = |message: String| InvalidField::new("concerts", message);
        let names = self.concerts.split_terminator(',');
        if names.clone().count() > REVENUE_CONCERTS_MAX {
            return Err(refuse(format!("must be at most {REVENUE_CONCERTS_MAX}")));
        }
        names.map(|name| ConcertName::new(name).map_err(|why| refuse(why.to_string()))).collect()
    }
}

/// Counts and amounts of tickets in one currency.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RevenueSums {
    /// Orders. Each counts in the row of its first ticket.
    pub orders: i64,
    /// Tickets that were issued, with the refunded ones.
    pub tickets: i64,
    /// Tickets that were refunded.
    pub refunded_tickets: i64,
    /// Prices of all tickets, with fees and tax.
    pub paid: i64,
    /// Is back with the buyers or on its way there.
    pub refunded: i64,
    /// The tax in `paid`.
    pub tax: i64,
    /// The tax in the credit notes.
    pub tax_refunded: i64,
    /// The fees in `paid`.
    pub fees: i64,
    /// Has to go back, and is not on its way.
    pub owed: i64,
    /// Is with the buyers' banks until disputes are decided.
    pub disputed: i64,
    /// Is left at the payment provider.
    pub at_provider: i64,
}

impl RevenueSums {
    /// One line of the export, without its order.
    pub fn of_ticket(line: &ExportedTicket) -> Self {
        Self {
            orders: 0,
            tickets: 1,
            refunded_tickets: i64::from(line.state == ExportedState::Refunded),
            paid: line.money.price,
            refunded: line.money.refunded,
            tax: line.money.tax,
            tax_refunded: line.money.tax_refunded,
            fees: line.money.fee,
            owed: line.money.owed,
            disputed: line.money.disputed,
            at_provider: line.money.at_provider,
        }
    }

    /// Refunds that are sent or owed.
    pub fn going_back(&self) -> i64 {
        self.refunded.saturating_add(self.owed)
    }

    /// The revenue after refunds, with tax.
    pub fn kept(&self) -> i64 {
        self.paid.saturating_sub(self.going_back())
    }

    /// The tax after refunds.
    pub fn kept_tax(&self) -> i64 {
        self.tax.saturating_sub(self.tax_refunded)
    }

    /// Tickets that are not refunded.
    pub fn kept_tickets(&self) -> i64 {
        self.tickets.saturating_sub(self.refunded_tickets)
    }
}

impl AddAssign for RevenueSums {
    fn add_assign(&mut self, other: Self) {
        for (sum, more) in [
            (&mut self.orders, other.orders),
            (&mut self.tickets, other.tickets),
            (&mut self.refunded_tickets, other.refunded_tickets),
            (&mut self.paid, other.paid),
            (&mut self.refunded, other.refunded),
            (&mut self.tax, other.tax),
            (&mut self.tax_refunded, other.tax_refunded),
            (&mut self.fees, other.fees),
            (&mut self.owed, other.owed),
            (&mut self.disputed, other.disputed),
            (&mut self.at_provider, other.at_provider),
        ] {
            *sum = sum.saturating_add(more);
        }
    }
}

/// The tickets of a concert that have one key and one currency.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevenueRow {
    /// Name of the concert.
    pub concert: String,
    /// See [`RevenueGrouping`].
    pub key: String,
    /// Currency of the amounts.
    pub currency: Currency,
    /// Counts and amounts.
    #[serde(flatten)]
    pub sums: RevenueSums,
}

impl RevenueRow {
    /// An amount in the row's currency.
    pub fn money(&self, amount: i64) -> Money {
        Money { amount, currency: self.currency }
    }
}

/// The revenue in one region, or in several.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevenueReport {
    /// Sorted by concert, key and currency.
    pub rows: Vec<RevenueRow>,
    /// Whether sales or refunds may be missing: they wait to be added, or the books are halted.
    pub is_behind: bool,
}

impl RevenueReport {
    /// Adds up the rows that have the same concert, key and currency.
    pub fn merge(reports: Vec<Self>) -> Self {
        let is_behind = reports.iter().any(|report| report.is_behind);
        Self { rows: add_up(reports.into_iter().flat_map(|it| it.rows).collect()), is_behind }
    }

    /// A concert's total in each currency.
    pub fn totals(&self, concert: &str) -> Vec<RevenueRow> {
        let rows = self.rows.iter().filter(|row| row.concert == concert);
        add_up(rows.map(|row| RevenueRow { key: "total".to_owned(), ..row.clone() }).collect())
    }
}

fn add_up(rows: Vec<RevenueRow>) -> Vec<RevenueRow> {
    let mut by_key: BTreeMap<(String, String, Currency), RevenueSums> = BTreeMap::new();
    for row in rows {
        *by_key.entry((row.concert, row.key, row.currency)).or_default() += row.sums;
    }
    let row = |((concert, key, currency), sums)| RevenueRow { concert, key, currency, sums };
    by_key.into_iter().map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(concert: &str, key: &str, currency: &str, paid: i64) -> RevenueRow {
        RevenueRow {
            concert: concert.to_owned(),
            key: key.to_owned(),
            currency: Currency::new(currency).unwrap(),
            sums: RevenueSums { paid, ..RevenueSums::default() },
        }
    }

    #[test]
    fn regions_add_up_but_currencies_and_concerts_stay_apart() {
        let east = vec![row("a", "today", "EUR", 1), row("b", "today", "EUR", 2)];
        let west = vec![
            row("a", "today", "EUR", 4),
            row("a", "earlier", "USD", 8),
            row("a", "earlier", "EUR", 16),
        ];
        let report = RevenueReport::merge(vec![
            RevenueReport { rows: east, is_behind: false },
            RevenueReport { rows: west, is_behind: true },
        ]);

        assert!(report.is_behind);
        assert_eq!(report.rows[2], row("a", "today", "EUR", 5));
        assert_eq!(report.totals("a"), [row("a", "total", "EUR", 21), row("a", "total", "USD", 8)]);
    }

    #[test]
    fn a_query_names_a_limited_number_of_concerts() {
        let count = |concerts: &str| {
            let query = RevenueQuery { concerts: concerts.to_owned(), by: RevenueGrouping::Day };
            query.concert_names().ok().map(|names| names.len())
        };
        assert_eq!(["", "may,june", "may,,june", "a/b"].map(count), [Some(0), Some(2), None, None]);
        assert_eq!(count(&"may,".repeat(REVENUE_CONCERTS_MAX + 1)), None);
    }
}
