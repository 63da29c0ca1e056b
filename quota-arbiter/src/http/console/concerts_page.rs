//! `/console/concerts`: pauses and resumes sales, each with one press.

use std::{cmp::Reverse, sync::Arc};

use arbiter_api::ConcertOrder;
use axum::{extract::State, response::Response};
use http::StatusCode;
use quota_protocol::ConcertId;

use super::{
    layout::page,
    region_page::result_page,
    sales_overview::is_on_sale,
    sessions::{ConsoleForm, ConsoleOperator},
};
use crate::{
    http::{
        ApiContext, Refusal,
        body::PathSegments,
        command_request::{execute, new_id},
    },
    log_entry::OperatorCommand,
    node::{NodeView, ReadConsistency},
};

/// Concerts on the page, so that it stays short.
const CONCERTS_MAX: usize = 100;

#[derive(askama::Template)]
#[template(path = "concerts.html")]
struct ConcertsPage {
    /// Paused ones first, then those that opened last.
    concerts: Vec<ConcertControl>,
    /// Number of concerts on sale that are not on the page.
    more: usize,
}

struct ConcertControl {
    name: ConcertId,
    title: String,
    is_paused: bool,
}

impl ConcertsPage {
    fn of(view: &NodeView<'_>) -> Self {
        let now = view.meta().as_of;
        let orders = view.state().concerts().values();
        let mut orders: Vec<&ConcertOrder> =
            orders.filter(|order| is_on_sale(order, now)).collect();
        orders.sort_by_key(|order| (!order.paused, Reverse(order.definition.sale_opens_at)));
        let control = |order: &&ConcertOrder| ConcertControl {
            name: order.concert,
            title: order.definition.title.clone(),
            is_paused: order.paused,
        };
        Self {
            concerts: orders.iter().take(CONCERTS_MAX).map(control).collect(),
            more: orders.len().saturating_sub(CONCERTS_MAX),
        }
    }
}

/// `GET /console/concerts`
pub(super) async fn show_concerts(
    State(context): State<Arc<ApiContext>>,
    _: ConsoleOperator,
) -> Result<Response, Refusal> {
    let shown = context.node.read(ReadConsistency::Leader, ConcertsPage::of).await?;
    Ok(page(StatusCode::OK, &shown))
}

/// `POST /console/concerts/{concert}/pause`
pub(super) async fn pause_concert(
    State(context): State<Arc<ApiContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    _: ConsoleForm,
) -> Result<Response, Refusal> {
    let command = OperatorCommand::PauseConcert { concert: path.get(0, "concert")?, paused: true };
    Ok(result_page(execute(&context, operator, new_id(), command).await))
}

/// `POST /console/concerts/{concert}/resume`
pub(super) async fn resume_concert(
    State(context): State<Arc<ApiContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    _: ConsoleForm,
) -> Result<Response, Refusal> {
    let command = OperatorCommand::PauseConcert { concert: path.get(0, "concert")?, paused: false };
    Ok(result_page(execute(&context, operator, new_id(), command).await))
}
