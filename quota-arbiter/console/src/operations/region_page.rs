//! `/console/regions/{region}`: commands about one region, each with what buyers will notice and
//! with the same command for a terminal. The most harmful one comes last and wants the region's
//! name typed.
//!
//! Buttons run the same code as the API, so the audit records the operator's name.

use std::sync::Arc;

use arbiter_api::WriteOffRequest;
use arbiter_common::{
    backend::ConsoleCommand,
    body::PathSegments,
    commands::{new_id, parse_id},
    view::{NodeView, ReadConsistency, unsold},
};
use arbiter_state::log_entry::OperatorCommand;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use common_api::Checked as _;
use http::StatusCode;
use quota_protocol::{
    PoolId, QuotaCommand, RegionId, Tickets, command::CountedSales, issuer::RegionState,
};
use region_api::{Code, SeatSet};

use crate::{
    contents::{
        charts::SalesChart,
        layout::{clock_text, duration_text, grouped, page, result_page},
    },
    context::ConsoleContext,
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

/// Beginning of the names of the fields for sold tickets; the pool follows.
const SOLD_FIELD: &str = "sold ";
/// The same for refunded tickets.
const REFUNDED_FIELD: &str = "refunded ";
/// The same for the seats that stay sold. Only pools with seats have it.
const SEATS_FIELD: &str = "seats ";

/// Pools in the form of a write-off. Nobody types more, and 150 make a page of 100 kB.
const FORM_POOLS_MAX: usize = 100;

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
    /// Whether restored arbiters wait for it. They cannot list the pools for a form.
    is_awaited: bool,
    /// Pools whose sales an operator has to count for a write-off.
    pools: Vec<PoolFields>,
    request_id: String,
}

struct PoolFields {
    pool: PoolId,
    /// Tickets that the region has reported as sold.
    sold: Tickets,
    refunded: Tickets,
    has_seats: bool,
}

impl RegionPage {
    /// `None` if there is no such region.
    fn of(view: &NodeView<'_>, region: RegionId, role: ConsoleRole) -> Option<Self> {
        let issuer = view.state().issuer();
        let record = issuer.regions().get(&region)?;
        let is_awaited = issuer.recovering().is_some_and(|awaited| awaited.contains(&region));
        let (mut unsold_tickets, mut pools) = (Tickets::ZERO, Vec::new());
        for (id, pool) in issuer.pools() {
            let slice = issuer.slice(&region, id);
            unsold_tickets += unsold(&slice);
            if !slice.granted.is_zero() {
                let (sold, refunded) = (slice.floor.sold, slice.floor.refunded);
                pools.push(PoolFields {
                    pool: *id,
                    sold,
                    refunded,
                    has_seats: pool.seats.is_some(),
                });
            }
        }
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
            is_awaited,
            pools,
            request_id: uuid::Uuid::new_v4().to_string(),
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

/// `POST /console/regions/{region}/write-off`
pub(crate) async fn write_off_region(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let region: RegionId = path.get(0, "region")?;
    let writing_off = async {
        let request = write_off_request(&region, &form)?;
        let id = parse_id("request_id", &request.request_id)?;
        context
            .arbiter
            .clone()
            .propose(operator, ConsoleCommand::WriteOff(id, region, request))
            .await
    };
    let label_of = |field: &str| match field {
        "request_id" => None,
        "fenced" => Some("How was the database stopped for ever?".to_owned()),
        "region" => Some(format!("Type {region} to write it off for ever")),
        counted => Some(format!("Counted: {counted}")),
    };
    Ok(match writing_off.await {
        Ok(reply) => result_page(Ok(reply)),
        Err(refusal) => crate::parts::refused_form::show_again(refusal, &form, label_of),
    })
}

/// Reads the form of a write-off.
fn write_off_request(region: &RegionId, form: &ConsoleForm) -> Result<WriteOffRequest, Refusal> {
    if form.text("region") != region.as_str() {
        let detail = format!("type {region} to confirm; nothing was done");
        return Err(Refusal::new(Code::InvalidRequest, detail));
    }
    let mut sales = Vec::new();
    for name in form.names() {
        let Some(pool) = name.strip_prefix(SOLD_FIELD) else { continue };
        let refunded = tickets(form, &format!("{REFUNDED_FIELD}{pool}"))?;
        let sold = tickets(form, name)?;
        let seats = seats(form, &format!("{SEATS_FIELD}{pool}"))?;
        let pool: PoolId = pool.parse().map_err(|error| Refusal::invalid(name, error))?;
        sales.push(CountedSales { pool, sold, refunded, seats });
    }
    let fenced = form.text("fenced").to_owned();
    let request_id = form.text("request_id").to_owned();
    let request = WriteOffRequest { fenced, sales, sold_in_total: None, request_id };
    request.check().map_err(|error| Refusal::invalid(&error.field, error.message))?;
    Ok(request)
}

fn tickets(form: &ConsoleForm, name: &str) -> Result<Tickets, Refusal> {
    let number = form.text(name).parse::<u64>().ok();
    let tickets = number.and_then(|number| Tickets::new(number).ok());
    tickets.ok_or_else(|| Refusal::invalid(name, "must be a number of tickets"))
}

/// `None` if the form has no such field.
fn seats(form: &ConsoleForm, name: &str) -> Result<Option<SeatSet>, Refusal> {
    let parsed =
        form.names().any(|field| field == name).then(|| form.text(name).parse::<SeatSet>());
    parsed.transpose().map_err(|error| Refusal::invalid(name, error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_write_off_needs_the_typed_name_and_the_sales_of_each_pool() {
        let region: RegionId = "south".parse().unwrap();
        let complete = [
            ("region", "south"),
            ("fenced", "disks destroyed"),
            ("request_id", "8f9c3c1e-3f0a-4d0e-9d57-0a4f1c9b8f11"),
            ("sold demo/A", "312"),
            ("refunded demo/A", "4"),
            ("seats demo/A", "0-299, 301-308"),
            ("sold demo/B", "0"),
            ("refunded demo/B", "0"),
        ];
        let request = write_off_request(&region, &ConsoleForm::of(&complete)).unwrap();
        let sales = request.sales.iter().map(|row| (row.pool.to_string(), row.sold.get()));
        let sales = sales.collect::<Vec<_>>();
        assert_eq!(sales, [("demo/A".to_owned(), 312), ("demo/B".to_owned(), 0)]);
        assert_eq!(
            (request.fenced.as_str(), request.sales[0].refunded.get()),
            ("disks destroyed", 4)
        );
        let seats = request.sales.iter().map(|row| row.seats.as_ref().map(SeatSet::count));
        assert_eq!(Vec::from_iter(seats), [Some(308), None]);
        for (field, wrong) in [
            ("seats demo/A", "row 1"),
            ("region", "west"),
            ("region", ""),
            ("fenced", " "),
            ("sold demo/A", ""),
            ("refunded demo/B", "-1"),
        ] {
            let mut fields = complete;
            for (name, value) in &mut fields {
                if *name == field {
                    *value = wrong;
                }
            }
            let refused = write_off_request(&region, &ConsoleForm::of(&fields));
            assert!(refused.is_err(), "{field}: {wrong:?}");
        }
    }
}
