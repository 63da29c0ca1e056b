//! `/console/order`: finds an order in all regions and shows its whole life.
//!
//! The question reaches the regions with the answers to their vitals. It exists only while the
//! operator's request waits, and is in no address, log or file.

use std::{collections::BTreeSet, sync::Arc};

use arbiter_api::limits::{FOUND_ORDERS_MAX, TEXT_MAX_CHARS};
use arbiter_common::view::ReadConsistency;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::RegionId;
use region_api::wire::{OrderHistory, OrderStep};

use crate::{
    contents::layout::{list_text, page, second_text},
    context::ConsoleContext,
    limits::ORDER_SEARCH_TIMEOUT,
    sessions::{ConsoleForm, ConsoleOperator},
};

#[derive(askama::Template, Default)]
#[template(path = "order.html")]
struct OrderPage {
    /// The result of a search, in words.
    result: Option<String>,
    /// Regions that did not answer.
    missing: Option<String>,
    /// Regions that were ever written off, with commas; empty if there are none.
    written_off: String,
    /// Whether a region may have more orders than it sent.
    is_cut: bool,
    orders: Vec<ShownOrder>,
}

struct ShownOrder {
    heading: String,
    /// Set if the join was sampled.
    trace_id: Option<String>,
    /// Times, steps in words, and details.
    events: Vec<(String, String, String)>,
}

impl ShownOrder {
    fn new(region: &RegionId, order: OrderHistory) -> Self {
        let OrderHistory { concert, status, reason, amount, trace_id, steps, .. } = order;
        let status = format!("{status:?}").to_lowercase();
        let mut heading = format!("{concert} in {region}: {status}");
        heading.extend(reason.map(|reason| format!(" ({})", reason.as_str().replace('_', " "))));
        heading.extend(amount.map(|price| format!(", {price}")));
        let event = |step: OrderStep| (second_text(step.at), step_words(&step.step), step.text);
        Self { heading, trace_id, events: steps.into_iter().map(event).collect() }
    }
}

/// Most names of steps need only spaces, such as `payment.opened`.
fn step_words(step: &str) -> String {
    let words = match step {
        OrderStep::JOINED => "joined the queue",
        OrderStep::GRANTED => "tickets granted",
        "hold.made" => "tickets held",
        "conditions.accepted" => "conditions accepted",
        "ledger.sell" => "tickets sold",
        "ledger.release" => "tickets released",
        "seats.exchanged" => "other seats chosen",
        "ledger.refund" => "tickets taken back",
        other => other,
    };
    words.replace(['.', '_'], " ")
}

/// `GET /console/order`
pub(crate) async fn show_form(_: ConsoleOperator) -> Response {
    page(StatusCode::OK, &OrderPage::default())
}

/// `POST /console/order`
pub(crate) async fn find_order(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let text = form.text("order");
    if text.is_empty() || text.len() > TEXT_MAX_CHARS || text.contains(char::is_control) {
        let result = Some("That is no number, id or e-mail address. Paste one of them.".to_owned());
        return Ok(page(StatusCode::BAD_REQUEST, &OrderPage { result, ..OrderPage::default() }));
    }
    let read = context.arbiter.read(ReadConsistency::Leader, |view| {
        let issuer = view.state().issuer();
        let regions = issuer.regions().keys().copied();
        let has_database = |region: &_| issuer.current_registration(region).identity.is_some();
        let regions = regions.filter(has_database).collect::<BTreeSet<_>>();
        (regions, list_text(view.state().write_offs().into_keys()))
    });
    let (regions, written_off) = read.await?;
    tracing::info!(operator, "console.order_searched");
    let awaited = context.arbiter.vitals().into_keys().collect();
    let answers =
        context.memory.searches.ask(text.to_owned(), &awaited, ORDER_SEARCH_TIMEOUT).await;
    let missing = regions.iter().filter(|region| !answers.contains_key(region)).collect::<Vec<_>>();
    let is_cut = answers.values().any(|orders| orders.len() >= FOUND_ORDERS_MAX);
    let orders = answers.into_iter().flat_map(|(region, orders)| {
        orders.into_iter().map(move |order| ShownOrder::new(&region, order))
    });
    let orders = orders.collect::<Vec<_>>();
    let result = match orders.len() {
        0 => "No order was found.".to_owned(),
        1 => "1 order was found.".to_owned(),
        count => format!("{count} orders were found."),
    };
    let missing = (!missing.is_empty()).then(|| list_text(missing));
    Ok(page(
        StatusCode::OK,
        &OrderPage { result: Some(result), missing, written_off, is_cut, orders },
    ))
}
