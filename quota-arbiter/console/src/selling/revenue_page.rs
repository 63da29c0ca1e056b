//! `/console/concerts/{concert}/revenue`: what buyers have paid and got back, from the books.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{
    extract::{Query, State, rejection::QueryRejection},
    response::Response,
};
use common::http::Refusal;
use http::StatusCode;
use jiff::civil::Date;
use quota_protocol::ConcertId;
use region_api::{
    revenue::{HIDDEN_CODE_KEY, RevenueGrouping, RevenueRow},
    wire::{FULL_PRICE, Products},
};
use serde::Deserialize;

use crate::{
    contents::layout::{grouped, page},
    context::ConsoleContext,
    parts::{
        concert_head::ConcertHead,
        day_chart::DayChart,
        takings::{ConcertTakings, payment_text},
    },
    relay::Relay,
    roles::ConsoleRole,
};

#[derive(Deserialize)]
pub(crate) struct RevenuePageQuery {
    #[serde(default)]
    by: RevenueGrouping,
}

#[derive(askama::Template)]
#[template(path = "revenue.html")]
struct RevenuePage {
    head: ConcertHead,
    missing: Vec<String>,
    is_behind: bool,
    by: &'static str,
    /// The name of each grouping, and whether it is the present one.
    groupings: [(&'static str, bool); 5],
    chart: Option<DayChart>,
    /// The title and the cells of each row.
    rows: Vec<(String, Vec<String>)>,
    /// For each currency: name, amount and explanation of its figures.
    figures: Vec<[(&'static str, String, String); 4]>,
}

/// `GET /console/concerts/{concert}/revenue?by=`
pub(crate) async fn show_revenue(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    query: Result<Query<RevenuePageQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let rule = "must be tier, category, payment, code or day";
    let by = query.map_err(|_| Refusal::invalid("by", rule))?.by;
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "revenue").await?;
    let takings = ConcertTakings::ask(&relay, role, by, &[concert.as_str()]).await;

    let (report, definition) = (takings.report.unwrap_or_default(), &head.order.definition);
    let totals = report.totals(concert.as_str());
    let products = Products::new(definition);
    let rows = report.rows.iter().map(|row| (row_title(by, &row.key, &products), cells(row)));
    let rows = rows.chain(totals.iter().map(|row| ("Total".to_owned(), cells(row)))).collect();
    let shown = RevenuePage {
        missing: takings.missing,
        is_behind: report.is_behind,
        by: by.as_str(),
        groupings: ["tier", "category", "payment", "code", "day"]
            .map(|name| (name, name == by.as_str())),
        chart: match by {
            RevenueGrouping::Day => DayChart::of(&report, definition, head.now),
            _ => None,
        },
        rows,
        figures: totals.iter().map(figures).collect(),
        head,
    };
    Ok(page(StatusCode::OK, &shown))
}

/// A tier or a category that the concert no longer has keeps its name.
fn row_title(by: RevenueGrouping, key: &str, products: &Products) -> String {
    let tiers = products.listed().map(|it| &it.body);
    let title = match (by, key) {
        (RevenueGrouping::Tier, _) => products.named(key).map(|it| it.body.title()),
        (RevenueGrouping::Category, FULL_PRICE) => Some("Full price"),
        (RevenueGrouping::Category, _) => {
            tiers.flat_map(|it| &it.prices).find(|it| it.name.as_str() == key).map(|it| it.title())
        }
        (RevenueGrouping::Payment, _) => Some(payment_text(key)),
        (RevenueGrouping::Code, "") => Some("Without a code"),
        (RevenueGrouping::Code, HIDDEN_CODE_KEY) => Some("With a code"),
        (RevenueGrouping::Day, _) => match key.parse::<Date>() {
            Ok(day) => return day.strftime("%a %-d %b %Y").to_string(),
            Err(_) => None,
        },
        _ => None,
    };
    title.unwrap_or(key).to_owned()
}

fn cells(row: &RevenueRow) -> Vec<String> {
    let sums = row.sums;
    let counts = [sums.tickets, sums.refunded_tickets].map(|it| grouped(it.unsigned_abs()));
    let amounts = [sums.paid, sums.fees, sums.going_back(), sums.kept(), sums.kept_tax()];
    counts.into_iter().chain(amounts.map(|it| row.money(it).to_string())).collect()
}

fn figures(total: &RevenueRow) -> [(&'static str, String, String); 4] {
    let (sums, money) = (total.sums, |amount| total.money(amount).to_string());
    let at_provider = match sums.disputed {
        0 => "Before payment fees".to_owned(),
        disputed => format!("Without {} in disputes", money(disputed)),
    };
    [
        ("Revenue", money(sums.kept()), format!("With {} of VAT", money(sums.kept_tax()))),
        ("Paid", money(sums.paid), format!("With {} of fees", money(sums.fees))),
        ("Refunds", money(sums.going_back()), format!("{} still to send", money(sums.owed))),
        ("At the provider", money(sums.at_provider), at_provider),
    ]
}
