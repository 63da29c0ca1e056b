//! `/console/concerts/{concert}/overview`: a concert's sales, money and controls for a promoter.
//! Tickets come from the log, and money from the regions' books.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::{StatusCode, Uri};
use quota_protocol::ConcertId;
use region_api::{
    Money,
    preview::ShopLinks,
    revenue::{RevenueGrouping, RevenueSums},
    wire::{ConcertDefinition, Products, TierDefinition},
};

use super::waiting_list::WaitingListSection;
use super::{concert_form::gaps_before_publishing, drafts::fetch_links};
use crate::{
    contents::{
        concert_state::SoldTickets,
        layout::{count_text, grouped, moment_text, page},
    },
    context::ConsoleContext,
    parts::{
        concert_head::ConcertHead,
        controls::ConcertControls,
        day_chart::DayChart,
        takings::{ConcertTakings, CurrencySums},
    },
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::ConsoleOperator,
};

#[derive(askama::Template)]
#[template(path = "concert.html")]
struct ConcertSummaryPage {
    head: ConcertHead,
    role: ConsoleRole,
    controls: ConcertControls,
    /// Whether the form for a concert has led here.
    is_saved: bool,
    /// Whether publishing it has led here.
    is_published: bool,
    /// Whether publishing must ask first.
    has_gaps: bool,
    takings: ConcertTakings,
    tickets: SoldTickets,
    all: CurrencySums,
    today: CurrencySums,
    /// Free tickets of the box office.
    guests: u64,
    chart: Option<DayChart>,
    tiers: Vec<TierSummary>,
    /// The passes, and the trips of which tickets were sold.
    passes: Vec<TierSummary>,
    /// The codes that have a limit.
    codes: Vec<(String, SoldTickets)>,
    shop_url: Option<String>,
    waiting_list: Option<WaitingListSection>,
}

struct TierSummary {
    name: String,
    title: String,
    prices: String,
    tickets: SoldTickets,
    revenue: String,
}

impl TierSummary {
    fn new(tier: &TierDefinition, tickets: SoldTickets) -> Self {
        let mut prices = vec![tier.price.to_string()];
        for other in &tier.prices {
            prices.push(format!(
                "{} {}",
                other.title(),
                Money { amount: other.amount, ..tier.price }
            ));
        }
        prices.extend(tier.hidden.then(|| "hidden".to_owned()));
        prices.extend(tier.cancelled_at.map(|_| "cancelled".to_owned()));
        let (name, title) = (tier.tier.to_string(), tier.title().to_owned());
        Self { name, title, prices: prices.join(", "), tickets, revenue: String::new() }
    }
}

/// The log counts only tiers, so the sold passes come from the books. `sold` is by tier.
fn summarise_passes(
    definition: &ConcertDefinition,
    sold: &[SoldTickets],
    by_tier: &ConcertTakings,
) -> Vec<TierSummary> {
    let (products, mut passes) = (Products::new(definition), Vec::new());
    for pass in products.iter().filter(|it| !it.is_tier() && !it.body.is_code_limit()) {
        let sums = by_tier.sum(|row| row.key == pass.body.tier.as_str());
        if pass.trip.is_some() && sums.count(|it| it.tickets) == 0 {
            continue;
        }
        let pools = pass.pools.iter().filter_map(|&pool| sold.get(usize::from(pool)));
        let left = pools.map(SoldTickets::left).min().unwrap_or_default();
        let tickets = SoldTickets { sold: sums.tickets(), held: 0, total: sums.tickets() + left };
        passes
            .push(TierSummary { revenue: sums.revenue(), ..TierSummary::new(&pass.body, tickets) });
    }
    passes
}

/// Empty for a role that may not read codes. `sold` is by tier.
fn summarise_codes(
    mut definition: ConcertDefinition,
    sold: &[SoldTickets],
    role: ConsoleRole,
) -> Vec<(String, SoldTickets)> {
    role.0.hide_codes(&mut definition);
    let limited = definition.codes.iter().filter(|code| code.limit.is_some());
    Vec::from_iter(limited.filter_map(|code| {
        let pool = definition.product_number(code.counted_in.as_ref()?.as_str())?;
        Some((code.code.clone(), *sold.get(usize::from(pool))?))
    }))
}

impl ConcertSummaryPage {
    /// Class, label and amount of each line; none before the first sale.
    fn money_rows(&self) -> Vec<(&'static str, String, String)> {
        let all = &self.all;
        if all.count(|it| it.tickets) == 0 {
            return Vec::new();
        }
        let refunded = count_text(all.count(|it| it.refunded_tickets), "ticket");
        vec![
            ("", "Paid by buyers".to_owned(), all.money(|it| it.paid)),
            ("", format!("Refunded, {refunded}"), all.money(|it| -it.going_back())),
            ("sum", "Revenue".to_owned(), all.revenue()),
            ("", "Includes VAT".to_owned(), all.money(RevenueSums::kept_tax)),
        ]
    }

    fn dates(&self) -> Vec<(&'static str, String)> {
        let (order, definition) = (&self.head.order, &self.head.order.definition);
        let (opens_at, zone) = (definition.sale_opens_at, definition.time_zone.as_ref());
        let dates = [
            ("Announcement", definition.announce_at),
            ("Presale", definition.public_opens_at.map(|_| opens_at)),
            ("Opening", definition.public_opens_at.or(Some(opens_at))),
            ("Close", order.closed_at.or(definition.sale_ends_at())),
            ("Doors", definition.doors_open_at),
        ];
        let text = |at| moment_text(zone, at);
        dates.into_iter().filter_map(|(name, at)| Some((name, text(at?)))).collect()
    }
}

/// Only regions know the shop's address. All are asked, so that silent ones take no extra time.
/// A concert that `is_new` may still be on its way to them.
async fn fetch_shop_url(relay: &Relay, concert: ConcertId, is_new: bool) -> Option<String> {
    if is_new {
        return fetch_links(relay, concert).await.ok().map(|links| links.public_url);
    }
    let call = RegionCall::get(format!("/v1/concerts/{concert}/preview"));
    let answers = relay.ask_all::<ShopLinks>(&call).await.answers;
    answers.into_iter().next().map(|(_, links)| links.public_url)
}

/// `GET /console/concerts/{concert}/overview`
pub(crate) async fn show_summary(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let (head, sold) = ConcertHead::read_with_tiers(&context, concert, role, "overview").await?;
    let tiers = head.order.definition.tiers.iter().zip(sold.iter().copied());
    let tiers = tiers.filter(|(tier, _)| !tier.is_code_limit());
    let mut tiers = Vec::from_iter(tiers.map(|(tier, sold)| TierSummary::new(tier, sold)));

    let definition = &head.order.definition;
    let is_published = uri.query() == Some("published") && !definition.draft;
    let has_books = definition.gate.is_none() && !definition.draft;
    let names = if has_books { vec![concert.as_str()] } else { Vec::new() };
    let (shop_url, waiting_list, mut takings, by_tier, by_day, by_payment) = tokio::join!(
        fetch_shop_url(&relay, concert, is_published),
        WaitingListSection::ask(&relay, &head.order),
        ConcertTakings::ask(&relay, role, RevenueGrouping::Today, &names),
        ConcertTakings::ask(&relay, role, RevenueGrouping::Tier, &names),
        ConcertTakings::ask(&relay, role, RevenueGrouping::Day, &names),
        ConcertTakings::ask(&relay, role, RevenueGrouping::Payment, &names),
    );
    for tier in &mut tiers {
        tier.revenue = by_tier.sum(|row| row.key == tier.name).revenue();
    }
    let passes = summarise_passes(definition, &sold, &by_tier);
    takings.missing.extend(by_tier.missing.into_iter().chain(by_day.missing));
    takings.missing.sort();
    takings.missing.dedup();

    let shown = ConcertSummaryPage {
        role,
        controls: ConcertControls::new(&head.order, head.now),
        is_saved: uri.query() == Some("saved"),
        is_published,
        has_gaps: !gaps_before_publishing(definition, head.now).is_empty(),
        tickets: head.tickets,
        all: takings.sum(|_| true),
        guests: by_payment.sum(|row| row.key == "guest").tickets(),
        today: takings.sum(|row| row.key == "today"),
        chart: by_day.report.and_then(|report| DayChart::of(&report, definition, head.now)),
        takings,
        tiers,
        passes,
        codes: summarise_codes(definition.clone(), &sold, role),
        shop_url,
        waiting_list,
        head,
    };
    Ok(page(StatusCode::OK, &shown))
}
