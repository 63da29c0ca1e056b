//! `/console/orders`, and the same list for one concert.
//!
//! A search is a `POST`, so that no address, log or browser history has a buyer's name.

use std::sync::Arc;

use arbiter_common::{body::PathSegments, view::ReadConsistency};
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::{StatusCode, Uri};
use quota_protocol::ConcertId;
use region_api::{
    body::Checked as _,
    wire::{ListedOrder, OrderCursor, OrderList, OrderSearch},
};

use super::words::OrderTag;
use crate::{
    contents::layout::{moment_text, page},
    context::ConsoleContext,
    parts::{
        concert_head::{ConcertHead, poster_path},
        takings::payment_text,
    },
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::ConsoleForm,
};

#[derive(askama::Template, Default)]
#[template(path = "orders.html")]
struct OrderListPage {
    head: Option<ConcertHead>,
    /// The address of this page.
    path: String,
    search: String,
    /// The kind of orders in the list; empty for all.
    only: String,
    mistake: Option<String>,
    missing: Vec<String>,
    is_behind: bool,
    /// Whether the orders only have words of the searched address.
    is_similar: bool,
    /// The pages for rarer tasks that the role may open, with their names.
    tasks: Vec<(&'static str, &'static str)>,
    /// Whether some orders have no name, because their region was written off.
    has_write_off: bool,
    rows: Vec<OrderListRow>,
    next: Option<OrderCursor>,
}

impl OrderListPage {
    /// Each filter's value and name, and whether it is the present one.
    fn filters(&self) -> Vec<(&'static str, &'static str, bool)> {
        let kinds = [""].into_iter().chain(OrderSearch::ALL_KINDS.iter().copied());
        let named =
            kinds.zip(["All", "Guests", "Cash and terminal", "Refunded", "Disputed", "No address"]);
        named
            .map(|(kind, name)| (kind, name, self.search.is_empty() && self.only == kind))
            .collect()
    }
}

struct OrderListRow {
    order: ListedOrder,
    /// Name, address and number, as far as they are known: the first, and the others.
    heading: String,
    below: String,
    poster: String,
    tag: OrderTag,
    payment: &'static str,
    time: String,
}

impl OrderListRow {
    fn new(order: ListedOrder, poster: String) -> Self {
        let mut names = order.name.iter().chain(&order.email).chain([&order.order]).cloned();
        let heading = names.next().unwrap_or_default();
        let below = names.collect::<Vec<_>>().join(" · ");
        let tag = OrderTag::of(order.state, order.total.amount == 0);
        let time = moment_text(order.time_zone.as_ref(), order.sold_at);
        Self { payment: payment_text(&order.paid_by), order, heading, below, poster, tag, time }
    }
}

/// `GET /console/orders` and `GET /console/concerts/{concert}/orders?only=`
pub(crate) async fn show_orders(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let only = uri.query().and_then(|query| query.strip_prefix("only="));
    let only = only.filter(|kind| !kind.is_empty()).map(str::to_owned);
    list(&context, role, &relay, &path, OrderSearch { only, ..OrderSearch::default() }).await
}

/// `POST` to the same addresses: a search, or the next page.
pub(crate) async fn find_orders(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let after = Some(form.text("after")).filter(|text| !text.is_empty());
    let after = after.map(str::parse::<OrderCursor>).transpose();
    let after = after.map_err(|error| Refusal::invalid("after", error))?;
    let only = Some(form.text("only").to_owned()).filter(|kind| !kind.is_empty());
    let asked =
        OrderSearch { search: form.text("q").to_owned(), only, after, ..OrderSearch::default() };
    list(&context, role, &relay, &path, asked).await
}

async fn list(
    context: &ConsoleContext,
    role: ConsoleRole,
    relay: &Relay,
    path: &PathSegments,
    mut asked: OrderSearch,
) -> Result<Response, Refusal> {
    let tasks = [("/console/refunds", "Failed refunds"), ("/console/erase", "Erase a buyer…")];
    let mut shown = OrderListPage {
        tasks: tasks.into_iter().filter(|(path, _)| role.may(&format!("GET {path}"))).collect(),
        path: "/console/orders".to_owned(),
        search: asked.search.clone(),
        only: asked.only.clone().unwrap_or_default(),
        has_write_off: !relay.written_off().is_empty(),
        ..OrderListPage::default()
    };
    if !path.text(0).is_empty() {
        let concert: ConcertId = path.get(0, "concert")?;
        asked.concert = Some(path.get(0, "concert")?);
        shown.path = format!("/console/concerts/{concert}/orders");
        shown.head = Some(ConcertHead::read(context, concert, role, "orders").await?);
    }
    if let Err(mistake) = asked.check() {
        shown.mistake = Some(format!("The search {}.", mistake.message));
        return Ok(page(StatusCode::BAD_REQUEST, &shown));
    }

    let answers = relay.ask_all::<OrderList>(&RegionCall::post(OrderSearch::PATH, &asked)).await;
    shown.missing = answers.notices("orders");
    let pages = answers.answers.into_iter().map(|(_, part)| part).collect();
    let OrderList { orders, next, is_behind, is_similar } =
        OrderList::merge(pages, asked.page_size());

    let posters = read_posters(context, &orders).await?;
    let rows = orders.into_iter().zip(posters).map(|(it, poster)| OrderListRow::new(it, poster));
    let shown = OrderListPage { rows: rows.collect(), next, is_behind, is_similar, ..shown };
    Ok(page(StatusCode::OK, &shown))
}

/// One address for each order; empty if the arbiters lack its concert.
async fn read_posters(
    context: &ConsoleContext,
    orders: &[ListedOrder],
) -> Result<Vec<String>, Refusal> {
    let concerts: Vec<Option<ConcertId>> =
        orders.iter().map(|order| order.concert.as_str().parse().ok()).collect();
    let read = context.arbiter.read(ReadConsistency::Leader, move |view| {
        let known = concerts.iter().map(|id| view.state().concert(id.as_ref()?).map(poster_path));
        known.map(Option::unwrap_or_default).collect::<Vec<String>>()
    });
    Ok(read.await?)
}
