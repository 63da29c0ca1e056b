//! Routes for guests who cannot show a code: search, admission by a ticket's id, and the count.
//! Each asks all regions, and is also on the operators' port.

use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use orders::tickets::{TicketError, refusal};
use region_api::wire::door::{AdmitRequest, DoorCount, DoorSearchAnswer, DoorSearchRequest};
use region_api::wire::ticket::TicketRefusal;
use region_api::wire::{SoldTicket, TicketCheckAnswer};
use region_api::{Code, RegionName};
use serde::de::DeserializeOwned;
use std::sync::Arc;

use super::access::DoorAccess;
use super::action::{ask_in_turn, decide_where_sold};
use super::api::DoorListQuery;
use crate::app::AppState;
use crate::limits::{DOOR_DATABASE_WAIT, DOOR_REGION_WAIT};
use crate::requests::handler_helpers::json_response;
use crate::requests::{caller, peer_regions};
use crate::tickets::action::regions_away;

/// Finds tickets by the buyer's name or by order number, in a concert with `door_search`.
///
/// A name needs three letters or one Chinese character at least. After 3 s, silent regions are
/// named in `missing_regions`. The copied tickets of a lost region are found by order number only.
#[utoipa::path(
    post, path = "/v1/tickets/search",
    request_body = DoorSearchRequest,
    security(("door" = [])),
    responses(
        (status = 200, description = "The tickets of all regions", body = DoorSearchAnswer),
        (status = 403, description = "forbidden"),
        (status = 404, description = "not_found"),
    ),
)]
pub(crate) async fn search_tickets(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let access = DoorAccess::of(&app, &parts).await?;
    let request: DoorSearchRequest = region_api::body::parse(&body)?;
    let view = access.find_concert(&app, request.concert.as_str()).await?;
    check_has_search(&view)?;

    let here = async {
        // Indexes the names of the latest sales. Without that, the search still finds the others.
        let _ = orders::revenue::catch_up(&app.db, &app.shop_zone()).await;
        let tickets = app.tickets.search_guests(&view, &request.search).await.ok()?;
        Some(DoorSearchAnswer { tickets, ..DoorSearchAnswer::default() })
    };
    let mut all = DoorSearchAnswer::default();
    for (region, answer) in ask_all(&app, &parts, &body, here).await {
        match answer.filter(|answer| answer.missing_regions.is_empty()) {
            Some(answer) => {
                all.more |= answer.more;
                all.extend(answer.tickets);
            }
            None => all.missing_regions.push(region),
        }
    }
    Ok(json_response(StatusCode::OK, &all))
}

/// Checks in a ticket that a search has found.
#[utoipa::path(
    post, path = "/v1/tickets/admit",
    request_body = AdmitRequest,
    security(("door" = [])),
    responses(
        (status = 200, description = "Whether the ticket admits", body = TicketCheckAnswer),
        (status = 403, description = "forbidden"),
        (status = 404, description = "not_found"),
    ),
)]
pub(crate) async fn admit_ticket(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let access = DoorAccess::of(&app, &parts).await?;
    let request: AdmitRequest = region_api::body::parse(&body)?;
    let view = access.find_concert(&app, request.concert.as_str()).await?;
    check_has_search(&view)?;

    let here = if app.outage_watch.is_database_lost() {
        Err(regions_away(std::slice::from_ref(&app.config.region)))
    } else {
        match app.tickets.find(request.ticket, |_| true).await {
            Ok(sold) => return admit_here(&app, &parts, body, &request, &sold).await,
            Err(TicketError::NotFound) => {
                Ok(json_response(StatusCode::OK, &refusal(Some(TicketRefusal::Unknown), None)))
            }
            Err(error) => Err(error.into()),
        }
    };
    if caller::is_from_peer(&parts) {
        return here;
    }

    let mut regions: Vec<&RegionName> = app.peers.regions().collect();
    regions.sort_by_key(|region| request.region.as_ref() != Some(*region));
    ask_in_turn::<TicketCheckAnswer>(&app, &parts, &body, regions).await?.map_or(here, Ok)
}

/// Checks the ticket in as if its present code had been scanned.
async fn admit_here(
    app: &AppState,
    parts: &Parts,
    body: Bytes,
    request: &AdmitRequest,
    sold: &SoldTicket,
) -> Result<Response, Refusal> {
    let refused = match app.tickets.verify_code(&sold.code) {
        _ if sold.concert != request.concert => refusal(Some(TicketRefusal::OtherConcert), None),
        // The name on the order is not that of the new owner.
        code if sold.is_given_away() && sold.name.is_none() => {
            TicketCheckAnswer { transferred: true, ..refusal(Some(TicketRefusal::Void), code) }
        }
        None => refusal(Some(TicketRefusal::Forged), None),
        Some(code) => {
            let here = app.tickets.check(code.clone(), None);
            return decide_where_sold(app, parts, body, code, here).await;
        }
    };
    Ok(json_response(StatusCode::OK, &refused))
}

/// Counts the tickets of a concert that are checked in.
///
/// With windows, it counts the tickets that admit now. While no window is open, it counts those of
/// the last one, or else of the first. After 3 s, silent regions are named in `missing_regions`.
/// The tickets of a lost region are counted after its write-off.
#[utoipa::path(
    get, path = "/v1/tickets/count",
    params(DoorListQuery),
    security(("door" = [])),
    responses(
        (status = 200, description = "The sums of all regions", body = DoorCount),
        (status = 403, description = "forbidden"),
        (status = 404, description = "not_found"),
    ),
)]
pub(crate) async fn count_tickets(
    State(app): State<Arc<AppState>>,
    query: Result<Query<DoorListQuery>, QueryRejection>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let access = DoorAccess::of(&app, &parts).await?;
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let view = access.find_concert(&app, &query.concert).await?;

    let here = async { app.tickets.count_guests(&view).await.ok() };
    let mut all = DoorCount::default();
    for (region, count) in ask_all(&app, &parts, &Bytes::new(), here).await {
        match count.filter(|count| count.missing_regions.is_empty()) {
            Some(count) => {
                all.inside = all.inside.saturating_add(count.inside);
                all.tickets = all.tickets.saturating_add(count.tickets);
            }
            None => all.missing_regions.push(region),
        }
    }
    Ok(json_response(StatusCode::OK, &all))
}

/// Each region checks this itself, because the names of its buyers leave it.
fn check_has_search(view: &ConcertView) -> Result<(), Refusal> {
    if view.parts().concert.definition.door_search {
        return Ok(());
    }
    let detail = "this concert admits only by code; turn on its search at the door (--door-search)";
    Err(Refusal::new(Code::Forbidden, detail))
}

/// The answers of this region and, unless one of them asks, of all others. `None` stands for an
/// answer that failed or came too late.
async fn ask_all<T: DeserializeOwned + Default>(
    app: &AppState,
    parts: &Parts,
    body: &Bytes,
    here: impl Future<Output = Option<T>>,
) -> Vec<(RegionName, Option<T>)> {
    let mut others = Vec::new();
    for region in app.peers.regions() {
        if !caller::is_from_peer(parts) && !app.backups.is_gone(region) {
            others.push(ask_region::<T>(app, parts, body, region));
        }
    }
    let here = tokio::time::timeout(DOOR_DATABASE_WAIT, here);
    let (here, mut answers) = tokio::join!(here, futures::future::join_all(others));
    answers.push((app.config.region.clone(), here.ok().flatten()));
    answers
}

async fn ask_region<T: DeserializeOwned + Default>(
    app: &AppState,
    parts: &Parts,
    body: &Bytes,
    region: &RegionName,
) -> (RegionName, Option<T>) {
    let forwarded = app.peers.forward(region, parts, None, body.clone());
    let Ok(Ok(response)) = tokio::time::timeout(DOOR_REGION_WAIT, forwarded).await else {
        return (region.clone(), None);
    };
    // The other region does not sell this concert.
    if response.status() == StatusCode::NOT_FOUND {
        return (region.clone(), Some(T::default()));
    }
    (region.clone(), peer_regions::read_json(Ok(response)).await)
}
