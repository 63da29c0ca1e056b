//! `POST /v1/tickets/changes`: gives the changed tickets of this region to its backup region, and
//! records which of them that one admitted while this region was lost.
//!
//! An idle region answers `304` to `If-None-Match` if it has stored nothing since that `ETag`.
//! Invoices are copied without their billing addresses.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::header::{ETAG, IF_NONE_MATCH};
use http::request::Parts;
use http::{HeaderValue, StatusCode};
use orders::tickets::sql::{door_events, invoice_copies};
use region_api::Code;
use region_api::wire::admitted_codes::AdmittedCodes;
use region_api::wire::invoice_copies::SeriesPosition;
use region_api::wire::ticket_copies::LinkDigestsRequest;
use region_api::wire::undo_check::UndoneCheckIns;
use region_api::wire::{TicketChangesAnswer, TicketChangesRequest};
use std::sync::Arc;
use store::db::idle_watch;

use crate::app::AppState;
use crate::requests::caller;
use crate::requests::handler_helpers::json_response;

/// Lists changed tickets for the backup region. The `ETag` of an idle region stands for its whole
/// database, so `304` also says that there are no new invoices.
pub(crate) async fn get_ticket_changes(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    authorize_backup(&app, &parts)?;
    let asked: TicketChangesRequest = region_api::body::parse(&body)?;
    if !asked.used.is_empty() {
        // An older database records them for the doors of its complete concerts. It confirms
        // nothing, so that the backup region repeats them if the newer database returns.
        let complete = app.services.check_has_all_commits(None).await;
        app.tickets.record_uses(&asked.used).await?;
        complete?;
    }
    app.outage_watch.note_report(asked.more_used);

    let tag = idle_watch::read_tag(&app.db).await.and_then(|it| HeaderValue::try_from(it).ok());
    if tag.is_some() && parts.headers.get(IF_NONE_MATCH) == tag.as_ref() {
        return Ok(StatusCode::NOT_MODIFIED.into_response());
    }
    let changes = match asked.copied {
        // An older copy of the database must not replace the copies that a continuation needs.
        Some(position) if !app.services.arbiter_lease.is_registered() => {
            TicketChangesAnswer { position, more: false, is_blocked: true, tickets: Vec::new() }
        }
        copied => app.tickets.changes(copied.as_ref()).await?,
    };
    let mut response = json_response(StatusCode::OK, &changes);
    if let Some(tag) = tag {
        response.headers_mut().insert(ETAG, tag);
    }
    Ok(response)
}

/// `POST /v1/tickets/invoices`: lists invoices and credit notes for the backup region.
pub(crate) async fn get_new_invoices(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    authorize_backup(&app, &parts)?;
    let copied: SeriesPosition = region_api::body::parse(&body)?;
    Ok(json_response(StatusCode::OK, &invoice_copies::load_own(&app.db, &copied).await?))
}

/// `POST /v1/tickets/links`: completes the backup region's copies from before an upgrade.
pub(crate) async fn get_link_digests(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    authorize_backup(&app, &parts)?;
    let LinkDigestsRequest { tickets } = region_api::body::parse(&body)?;
    Ok(json_response(StatusCode::OK, &app.tickets.link_digests(&tickets).await?))
}

/// `POST /v1/tickets/admitted`: checks the codes that the backup region has admitted.
pub(crate) async fn record_admitted_codes(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<StatusCode, Refusal> {
    authorize_backup(&app, &parts)?;
    let AdmittedCodes { codes } = region_api::body::parse(&body)?;
    // The admissions follow, and transfers wait for them.
    app.outage_watch.note_report(true);
    app.tickets.record_admitted_codes(&codes).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// `POST /v1/tickets/undone`: records the check-ins that the backup region took back.
pub(crate) async fn record_undone_check_ins(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<StatusCode, Refusal> {
    authorize_backup(&app, &parts)?;
    let UndoneCheckIns { undone } = region_api::body::parse(&body)?;
    for undone in &undone {
        door_events::record_undone(&app.db, undone).await?;
    }
    // The admissions follow.
    app.outage_watch.note_report(true);
    Ok(StatusCode::NO_CONTENT)
}

fn authorize_backup(app: &AppState, parts: &Parts) -> Result<(), Refusal> {
    let sender = caller::calling_region(parts);
    if sender.is_none() || sender != app.backups.backup_of(&app.config.region) {
        return Err(Refusal::new(Code::Unauthenticated, "only the backup region may ask this"));
    }
    Ok(())
}
