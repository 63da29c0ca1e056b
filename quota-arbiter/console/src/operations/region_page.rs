//! `/console/regions/{region}`: commands about one region, each with what buyers will notice and
//! with the same command for a terminal. A write-off has no button, because its count must come
//! from the region's database.
//!
//! Buttons run the same code as the API, so the audit records the operator's name.

use std::sync::Arc;

use arbiter_common::{
    body::PathSegments,
    commands::new_id,
    view::{NodeView, ReadConsistency, unsold},
};
use arbiter_state::log_entry::OperatorCommand;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::{QuotaCommand, RegionId, Tickets, issuer::RegionState};

use crate::{
    contents::{
        charts::SalesChart,
        layout::{clock_text, duration_text, grouped, page, result_page},
    },
    context::ConsoleContext,
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

#[derive(askama::Template)]
#[template(path = "region.html")]
struct RegionPage {
    role: ConsoleRole,
    region: RegionId,
    /// Continues a sentence that begins with the region's name.
    state: &'static str,
    /// When the page was made. It does not update itself.
    clock: String,
    last_report: String,
    unsold: String,
    chart: Option<SalesChart>,
    is_draining: bool,
    is_written_off: bool,
    /// Whether it reports. A region that is running must not be written off.
    is_running: bool,
}

impl RegionPage {
    /// `None` if there is no such region.
    fn of(view: &NodeView<'_>, region: RegionId, role: ConsoleRole) -> Option<Self> {
        let issuer = view.state().issuer();
        let record = issuer.regions().get(&region)?;
        let slices = issuer.pools().values().filter_map(|pool| pool.slices.get(&region));
        let unsold_tickets: Tickets = slices.map(unsold).sum();
        let sales = view.sales().of_region(&region);
        let received_ms = view.leader().last_report_ms(&region);
        Some(Self {
            role,
            region,
            state: match record.state {
                RegionState::WrittenOff => "was written off",
                _ if view.is_silent(&region) => "does not report",
                RegionState::Active => "reports and receives tickets",
                RegionState::Draining => "is being drained and takes no new buyers",
            },
            clock: clock_text(view.meta().as_of),
            last_report: match received_ms {
                Some(at) => {
                    let age_ms = view.now_ms().saturating_sub(at);
                    format!("Its last report came {} ago.", duration_text(age_ms))
                }
                None => "It has not reported to the present leader.".to_owned(),
            },
            unsold: grouped(unsold_tickets.get()),
            chart: sales.and_then(|sales| SalesChart::new(&sales.curve(view.meta().as_of.ms()))),
            is_draining: record.state == RegionState::Draining,
            is_written_off: record.state == RegionState::WrittenOff,
            is_running: !view.is_silent(&region),
        })
    }
}

/// `GET /console/regions/{region}`
pub(crate) async fn show_region(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    role: ConsoleRole,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let region: RegionId = path.get(0, "region")?;
    let read = context
        .arbiter
        .read(ReadConsistency::Leader, move |view| RegionPage::of(view, region, role));
    let shown = read.await?.ok_or_else(|| Refusal::not_found("region"))?;
    Ok(page(StatusCode::OK, &shown))
}

/// `POST /console/regions/{region}/drain`
pub(crate) async fn drain_region(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    _: ConsoleForm,
) -> Result<Response, Refusal> {
    let command = QuotaCommand::Drain { region: path.get(0, "region")? };
    let result = context.execute(operator, new_id(), OperatorCommand::Quota(command)).await;
    Ok(result_page(result))
}

/// `POST /console/regions/{region}/resume`
pub(crate) async fn resume_region(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    _: ConsoleForm,
) -> Result<Response, Refusal> {
    let command = QuotaCommand::Resume { region: path.get(0, "region")? };
    let result = context.execute(operator, new_id(), OperatorCommand::Quota(command)).await;
    Ok(result_page(result))
}
