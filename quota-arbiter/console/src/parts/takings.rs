//! The revenue of all regions, for pages on which it is one figure among others.

use std::collections::BTreeMap;

use region_api::{
    Currency, Money,
    revenue::{RevenueGrouping, RevenueReport, RevenueRow, RevenueSums},
};

use crate::{
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
};

/// A way of payment, as lists of orders and reports of revenue have it.
pub(crate) fn payment_text(paid_by: &str) -> &'static str {
    match paid_by {
        "cash" => "Cash",
        "terminal" => "Card terminal",
        "guest" => "Guest",
        _ => "Online",
    }
}

/// The sum of the regions' reports.
#[derive(Default)]
pub(crate) struct ConcertTakings {
    /// `None` if the role may not see money, or no region has answered.
    pub(crate) report: Option<RevenueReport>,
    /// Reasons why the report is incomplete.
    pub(crate) missing: Vec<String>,
}

impl ConcertTakings {
    pub(crate) async fn ask(
        relay: &Relay,
        role: ConsoleRole,
        by: RevenueGrouping,
        concerts: &[&str],
    ) -> Self {
        if concerts.is_empty() || !role.may("GET /console/concerts/{concert}/revenue") {
            return Self::default();
        }
        let all = relay.ask_all::<RevenueReport>(&RegionCall::get(by.path(concerts))).await;
        let missing = all.notices("amounts");
        let reports: Vec<_> = all.answers.into_iter().map(|(_, report)| report).collect();
        Self { report: (!reports.is_empty()).then(|| RevenueReport::merge(reports)), missing }
    }

    pub(crate) fn is_behind(&self) -> bool {
        self.report.as_ref().is_some_and(|report| report.is_behind)
    }

    /// Adds up some of the rows.
    pub(crate) fn sum(&self, is_counted: impl Fn(&RevenueRow) -> bool) -> CurrencySums {
        let mut sums = CurrencySums::default();
        for row in self.report.iter().flat_map(|it| &it.rows).filter(|row| is_counted(row)) {
            *sums.0.entry(row.currency).or_default() += row.sums;
        }
        sums
    }
}

/// Sums by currency, because amounts of different currencies cannot be added.
#[derive(Default)]
pub(crate) struct CurrencySums(BTreeMap<Currency, RevenueSums>);

impl CurrencySums {
    /// One amount in each currency, or a dash without sales.
    pub(crate) fn money(&self, amount: fn(&RevenueSums) -> i64) -> String {
        let all = self.0.iter().map(|(&currency, sums)| Money { amount: amount(sums), currency });
        let texts: Vec<_> = all.map(|money| money.to_string()).collect();
        if texts.is_empty() { "–".to_owned() } else { texts.join(" + ") }
    }

    pub(crate) fn count(&self, count: fn(&RevenueSums) -> i64) -> u64 {
        self.0.values().map(|sums| u64::try_from(count(sums)).unwrap_or_default()).sum()
    }

    /// After refunds, with tax.
    pub(crate) fn revenue(&self) -> String {
        self.money(RevenueSums::kept)
    }

    /// Without refunded ones.
    pub(crate) fn tickets(&self) -> u64 {
        self.count(RevenueSums::kept_tickets)
    }
}
