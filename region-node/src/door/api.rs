//! Routes for door staff: the check-in, taking it back, and the list of void tickets.

use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::header::{ACCEPT, CONTENT_TYPE};
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use orders::tickets::refusal;
use region_api::wire::door::DoorConcert;
use region_api::wire::ticket::TicketRefusal;
use region_api::wire::undo_check::{UndoCheckAnswer, UndoCheckRequest};
use region_api::wire::{TicketCheckAnswer, TicketCheckRequest};
use region_api::{ConcertName, ScannedCode, TicketCode, Timestamp};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

use super::access::DoorAccess;
use super::action::{decide_where_sold, read_door_list};
use crate::app::AppState;
use crate::requests::caller;
use crate::requests::handler_helpers::json_response;

/// An answer about a ticket's code.
pub(super) trait DoorAnswer: Serialize + DeserializeOwned {
    fn refused(reason: TicketRefusal, code: Option<TicketCode>) -> Self;
    /// Whether the region that answered does not have the ticket.
    fn is_unknown(&self) -> bool;
}

impl DoorAnswer for TicketCheckAnswer {
    fn refused(reason: TicketRefusal, code: Option<TicketCode>) -> Self {
        refusal(Some(reason), code)
    }

    fn is_unknown(&self) -> bool {
        self.reason == Some(TicketRefusal::Unknown)
    }
}

impl DoorAnswer for UndoCheckAnswer {
    fn refused(reason: TicketRefusal, code: Option<TicketCode>) -> Self {
        let ticket = code.map(|code| code.ticket);
        Self { undone: false, reason: Some(reason), transferred: false, ticket }
    }

    fn is_unknown(&self) -> bool {
        self.reason == Some(TicketRefusal::Unknown)
    }
}

/// Verifies a code, and that it is for the door's concert. The error is the answer to the door.
fn read_code<A: DoorAnswer>(
    app: &AppState,
    access: &DoorAccess,
    text: &str,
    concert: Option<ConcertName>,
) -> Result<TicketCode, A> {
    let code = app.tickets.verify_code(text);
    let code = code.ok_or_else(|| A::refused(TicketRefusal::Forged, None))?;
    if !access.allows(code.concert.as_str())
        || concert.is_some_and(|concert| concert != code.concert)
    {
        return Err(A::refused(TicketRefusal::OtherConcert, Some(code)));
    }
    Ok(code)
}

/// For doors that also decide without a connection.
#[derive(Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ScanQuery {
    /// A new id for each scan.
    scan: Option<Uuid>,
    /// The door has already admitted the guest, without an answer to this scan.
    admitted: Option<bool>,
    /// With `admitted`: when that was. A pass then uses the window of that time.
    #[param(value_type = Option<String>, format = DateTime)]
    at: Option<Timestamp>,
}

/// Checks a ticket at the entrance.
///
/// Spaces, line ends, quotes and a scanner's prefix such as `]Q1` do not change a code.
#[utoipa::path(
    post, path = "/v1/tickets/check",
    params(ScanQuery),
    request_body = TicketCheckRequest,
    security(("door" = [])),
    responses(
        (status = 200, description = "Whether the ticket admits", body = TicketCheckAnswer),
    ),
)]
pub(crate) async fn check_ticket(
    State(app): State<Arc<AppState>>,
    query: Result<Query<ScanQuery>, QueryRejection>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let access = DoorAccess::of(&app, &parts).await?;
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let mut check: TicketCheckRequest = region_api::body::parse(&body)?;
    let code =
        match read_code::<TicketCheckAnswer>(&app, &access, &check.code, check.concert.take()) {
            Ok(code) => code,
            Err(answer) => return Ok(json_response(StatusCode::OK, &answer)),
        };

    // Other regions get the check in the form that every release reads.
    check.code = ScannedCode::new(&check.code).as_str().to_owned();
    let body = serde_json::to_vec(&check).map_err(Refusal::internal)?.into();
    let here = async {
        if query.admitted == Some(true) {
            let scan = query.scan.unwrap_or_else(Uuid::new_v4);
            return app.tickets.record_admission_at(code.clone(), scan, query.at).await;
        }
        app.tickets.check_scan(code.clone(), check.identity.as_deref(), query.scan).await
    };
    decide_where_sold(&app, &parts, body, code.clone(), here).await
}

/// Takes a check-in back, so that the ticket admits once more.
#[utoipa::path(
    post, path = "/v1/tickets/undo-check",
    request_body = UndoCheckRequest,
    security(("door" = [])),
    responses(
        (status = 200, description = "Whether a check-in was taken back", body = UndoCheckAnswer),
    ),
)]
pub(crate) async fn undo_check(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let access = DoorAccess::of(&app, &parts).await?;
    let UndoCheckRequest { code, cause, concert } = region_api::body::parse(&body)?;
    let code = match read_code::<UndoCheckAnswer>(&app, &access, &code, concert) {
        Ok(code) => code,
        Err(answer) => return Ok(json_response(StatusCode::OK, &answer)),
    };

    let here = app.tickets.undo_check(code.clone(), cause);
    decide_where_sold(&app, &parts, body, code, here).await
}

/// Query parameters of the list and the count for doors.
#[derive(Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct DoorListQuery {
    pub(super) concert: String,
}

/// Lists the void, used and transferred tickets of all regions, for doors without a connection.
///
/// The answer is a JSON Web Signature of a `DoorTicketList`. The backup region of a lost one adds
/// what it has copied.
#[utoipa::path(
    get, path = "/v1/tickets/void",
    params(DoorListQuery),
    security(("door" = [])),
    responses(
        (
            status = 200, description = "The list; as text/plain if Accept asks for exactly that",
            content((String = "application/jose"), (String = "text/plain")),
        ),
        (status = 403, description = "forbidden"),
        (status = 404, description = "not_found"),
    ),
)]
pub(crate) async fn get_door_list(
    State(app): State<Arc<AppState>>,
    query: Result<Query<DoorListQuery>, QueryRejection>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let access = DoorAccess::of(&app, &parts).await?;
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let view = access.find_concert(&app, &query.concert).await?;
    let mut list = app.tickets.list_for_doors(&view).await?;
    if !caller::is_from_peer(&parts) {
        list.about = Some(describe_concert(&view));
        list.legacy_digests = app.tickets.legacy_digests(&list.concert);
        for (region, answer) in app.peers.forward_to_all(&parts, None, &Bytes::new()).await {
            // The other region does not sell this concert.
            if answer.as_ref().is_ok_and(|answer| answer.status() == StatusCode::NOT_FOUND) {
                continue;
            }
            match read_door_list(&app, &region, answer).await {
                Some(other) => {
                    list.void.extend(other.void);
                    list.used.extend(other.used);
                    list.add_transferred(other.transferred);
                }
                None if app.backups.is_gone(&region) => {}
                None => list.unreachable.push(region),
            }
        }
    }
    let signed = app.tickets.sign_list(&list).map_err(Refusal::internal)?;
    // Generators of clients know no JOSE.
    let wants_text = parts.headers.get(ACCEPT).is_some_and(|kind| kind == "text/plain");
    let headers = [(CONTENT_TYPE, if wants_text { "text/plain" } else { "application/jose" })];
    Ok((headers, signed).into_response())
}

fn describe_concert(view: &ConcertView) -> DoorConcert {
    let definition = &view.parts().concert.definition;
    let tiers = view.products().iter().map(|product| &product.body);
    DoorConcert {
        title: definition.title.clone(),
        tiers: tiers.map(|tier| (tier.tier.to_string(), tier.title().to_owned())).collect(),
        personal: definition.max_per_identity.is_some(),
        door_search: definition.door_search,
        named: definition.named,
    }
}
