//! Operators' routes for what follows a sale: settlement, archived payments and personal data.

use axum::extract::State;
use axum::response::Response;
use axum::{Extension, Router};
use bytes::Bytes;
use common::http::Refusal;
use common::routing::{get, post, put};
use http::StatusCode;
use orders::settlement::{archive, people};
use region_api::wire::settlement::{
    ArchiveRequest, ArchivedPaymentAnswer, SettlementAnswer, SettlementQuestion, SettlementRefused,
    SettlementRequest, SettlementStage,
};
use region_api::{Code, ConcertName, body};
use std::sync::Arc;
use store::concerts::PutConcertError;
use store::concerts::settlement::{self, SettlementError};
use store::holder;

use super::sale_changes::require_standalone;
use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// The routes, to be put behind the operators' authorization.
pub(crate) fn routes() -> Router<Arc<AppState>> {
    Router::new()
        .route("/v1/settlement", post(advance_concerts))
        .route("/v1/settlement/status", post(get_status))
        .route("/v1/concerts/{concert}/archive", post(archive_concert))
        .route("/v1/archived-payments/{payment}", get(get_archived_payment))
        .route("/v1/people/export", post(export_person))
        .route("/v1/people/find", post(find_person))
        .route("/v1/people/forget", post(forget_person))
        .route("/v1/people/salts", put(store_salts))
}

/// Refuses to change a concert in a region under arbiters, or once its settlement has begun.
pub(super) async fn require_changeable(
    app: &AppState,
    concert: &ConcertName,
) -> Result<(), Refusal> {
    require_stage_before(app, concert, SettlementStage::Settling).await
}

/// Refuses to change a concert in a region under arbiters, or once it has reached `stage`.
pub(super) async fn require_stage_before(
    app: &AppState,
    concert: &ConcertName,
    stage: SettlementStage,
) -> Result<(), Refusal> {
    require_standalone(app)?;
    match settlement::load(&app.db, std::slice::from_ref(concert)).await?.first() {
        Some(status) if status.stage >= stage => Err(PutConcertError::Final.into()),
        _ => Ok(()),
    }
}

async fn get_status(State(app): State<Arc<AppState>>, body: Bytes) -> Result<Response, Refusal> {
    let SettlementQuestion { concerts } = body::parse(&body)?;
    respond_with_status(&app, &concerts).await
}

async fn respond_with_status(
    app: &AppState,
    concerts: &[ConcertName],
) -> Result<Response, Refusal> {
    // First, so that the open work includes what follows from these write-offs.
    let write_offs = holder::read_registration(&app.db).await?.write_offs;
    let write_offs = write_offs.iter().map(|(region, it)| (region.to_string(), it.at)).collect();
    let concerts = settlement::load(&app.db, concerts).await?;
    Ok(json_response(StatusCode::OK, &SettlementAnswer { concerts, write_offs }))
}

async fn advance_concerts(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    advance(&app, &body::parse(&body)?, &operator).await
}

async fn archive_concert(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request = body::parse::<ArchiveRequest>(&body)?.of(parse_concert_name(&concert)?)?;
    advance(&app, &request, &operator).await
}

async fn advance(
    app: &AppState,
    request: &SettlementRequest,
    operator: &str,
) -> Result<Response, Refusal> {
    require_standalone(app)?;
    settlement::advance(&app.db, request, operator).await.map_err(|error| match error {
        SettlementError::Db(error) => store::db::write_error(error),
        SettlementError::Refused(SettlementRefused::NoSuchConcert(_)) => {
            Refusal::new(Code::NotFound, error.to_string())
        }
        SettlementError::Refused(_) => Refusal::new(Code::Conflict, error.to_string()),
    })?;
    app.services.concert_archived.notify_one();
    app.catalog.refresh_now().await;
    respond_with_status(app, &request.concerts).await
}

async fn get_archived_payment(
    State(app): State<Arc<AppState>>,
    PathParam(intent): PathParam,
) -> Result<Response, Refusal> {
    if intent.contains('\0') {
        return Err(Refusal::not_found("payment"));
    }
    let payment = archive::find_payment(&app.db, &intent).await?;
    Ok(json_response(StatusCode::OK, &ArchivedPaymentAnswer { payment }))
}

async fn export_person(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let data = people::export(&app.db, &body::parse(&body)?, &operator).await?;
    Ok(json_response(StatusCode::OK, &data))
}

async fn find_person(State(app): State<Arc<AppState>>, body: Bytes) -> Result<Response, Refusal> {
    Ok(json_response(StatusCode::OK, &people::find(&app.db, &body::parse(&body)?).await?))
}

async fn forget_person(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let forgotten = people::forget(&app.db, &body::parse(&body)?, &operator).await?;
    Ok(json_response(StatusCode::OK, &forgotten))
}

async fn store_salts(State(app): State<Arc<AppState>>, body: Bytes) -> Result<Response, Refusal> {
    let salts = people::store_salts(&app.db, &body::parse(&body)?).await?;
    Ok(json_response(StatusCode::OK, &salts))
}
