//! Routes for the copies of other regions' tickets: operators count and complete them before a
//! write-off, and other regions copy the inherited ones.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::tickets::sql::inherited_tickets;
use region_api::wire::ticket_copies::{
    InheritedTicketsRequest, TicketImportAnswer, TicketImportRequest,
};
use region_api::{Code, RegionName, Timestamp};
use std::sync::Arc;

use super::action::check_import;
use crate::app::AppState;
use crate::limits;
use crate::requests::caller;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// Other regions' `POST /v1/tickets/inherited`
pub(crate) async fn get_inherited_tickets(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let InheritedTicketsRequest { sold_by, copied } = region_api::body::parse(&body)?;
    let backups = &app.backups;
    let reader = match backups.is_heir_of(&sold_by) {
        true => backups.backup_of(&app.config.region).cloned(),
        false => backups.heir_of(&sold_by),
    };
    let may_read = reader.is_some() && caller::calling_region(&parts) == reader.as_ref();
    let Some(until) = backups.written_off_at(&sold_by).filter(|_| may_read) else {
        let detail = "only the heir and its backup region may ask this";
        return Err(Refusal::new(Code::Unauthenticated, detail));
    };

    // A backup region that was replaced before the write-off sends none of its outdated copies.
    let are_current = backups.is_heir_of(&sold_by)
        || inherited_tickets::has_copied(&app.db, &sold_by, until).await?;
    let until = if are_current { until } else { Timestamp::from_ms(0) };
    let most = limits::TICKET_COPIES_PER_MESSAGE;
    let changes = inherited_tickets::changes(&app.db, &sold_by, until, copied.as_ref(), most);
    Ok(json_response(StatusCode::OK, &changes.await?))
}

/// Operators' `GET /v1/copied-regions/{region}`
pub(crate) async fn count_copies(
    State(app): State<Arc<AppState>>,
    PathParam(region): PathParam,
) -> Result<Response, Refusal> {
    let region = RegionName::new(&region).map_err(|error| Refusal::invalid("region", error))?;
    let copied = inherited_tickets::count(&app.db, &region, app.backups.written_off_at(&region));
    Ok(json_response(StatusCode::OK, &copied.await?))
}

/// Operators' `PUT /v1/ticket-copies`
pub(crate) async fn import_copies(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let TicketImportRequest { tickets } = region_api::body::parse(&body)?;
    for ticket in &tickets {
        check_import(&app, ticket)?;
    }
    let changed = inherited_tickets::merge(&app.db, &tickets, Some(&operator)).await?;
    Ok(json_response(StatusCode::OK, &TicketImportAnswer { changed }))
}
