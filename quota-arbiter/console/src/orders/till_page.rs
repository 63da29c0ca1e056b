//! `/console/till`: the cash and the terminal's payments of today and yesterday, by seller.

use std::collections::{BTreeMap, BTreeSet};

use axum::response::Response;
use http::StatusCode;
use region_api::{
    Currency, Money,
    wire::{
        PaidBy,
        till::{TillReport, TillRow},
    },
};

use crate::{
    contents::layout::page,
    relay::{RegionCall, Relay},
};

#[derive(askama::Template)]
#[template(path = "till.html")]
struct TillPage {
    missing: Vec<String>,
    rows: Vec<TillRow>,
}

impl TillPage {
    /// The title and the amounts of each seller's line, and of the total.
    fn lines(&self, is_today: &bool) -> Vec<(&str, Vec<String>)> {
        let of_day = Vec::from_iter(self.rows.iter().filter(|row| row.is_today == *is_today));
        let sellers = BTreeSet::from_iter(of_day.iter().map(|row| row.operator.as_str()));
        let of_seller =
            |name: &str| of_day.iter().copied().filter(|it| it.operator == name).collect();
        let mut lines = Vec::from_iter(sellers.iter().map(|&it| (it, amounts(of_seller(it)))));
        lines.extend((sellers.len() > 1).then(|| ("Total", amounts(of_day))));
        lines
    }
}

/// Taken, paid back and left: in cash, and at the terminal.
fn amounts(rows: Vec<&TillRow>) -> Vec<String> {
    let columns: [fn(&TillRow) -> i64; 3] =
        [|it| it.taken, |it| it.paid_back, |it| it.taken - it.paid_back];
    let sum = |way: PaidBy, column: fn(&TillRow) -> i64| {
        let mut sums = BTreeMap::<Currency, i64>::new();
        for &row in &rows {
            *sums.entry(row.currency).or_default() += column(row) * i64::from(row.paid_by == way);
        }
        let texts = sums.into_iter().map(|(currency, amount)| Money { amount, currency });
        Vec::from_iter(texts.map(|it| it.to_string())).join(" + ")
    };
    [PaidBy::Cash, PaidBy::Terminal].map(|way| columns.map(|it| sum(way, it))).concat()
}

/// `GET /console/till`
pub(crate) async fn show_till(relay: Relay) -> Response {
    let all = relay.ask_all::<TillReport>(&RegionCall::get("/v1/till")).await;
    let missing = all.notices("sales");
    let rows = all.answers.into_iter().flat_map(|(_, report)| report.rows).collect();
    page(StatusCode::OK, &TillPage { missing, rows })
}
