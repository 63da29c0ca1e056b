//! Messages to all buyers of a concert, and the preview of a change's mails.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use orders::notifications::messages;
use region_api::Code;
use region_api::wire::messages::{MailPreviewRequest, MailText, RecipientsQuestion};
use region_api::wire::settlement::SettlementStage;
use serde_json::json;
use std::sync::Arc;

use super::settlement::require_stage_before;
use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// `POST /v1/concerts/{concert}/messages` of a standalone region.
pub(crate) async fn send_message(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_stage_before(&app, &concert, SettlementStage::Archived).await?;
    let mail: MailText = region_api::body::parse(&body)?;
    if app.mailer.is_none() {
        let detail = "this region sends no mails: add the section [mail] to its configuration";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    let changed = store::concerts::messages::add(&app.db, &concert, &mail, &operator).await?;
    Ok(json_response(StatusCode::OK, &json!({ "changed": changed })))
}

/// `GET /v1/concerts/{concert}/messages`
pub(crate) async fn list_messages(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let list = messages::load_progress(&app.db, &parse_concert_name(&concert)?).await?;
    Ok(json_response(StatusCode::OK, &list))
}

/// `POST /v1/concerts/{concert}/mail-preview`
pub(crate) async fn preview_mails(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let (concert, zone) = (parse_concert_name(&concert)?, &app.config.public.time_zone);
    let MailPreviewRequest { change } = region_api::body::parse(&body)?;
    let preview = messages::preview_mails(&app.db, &concert, change, zone).await?;
    Ok(json_response(StatusCode::OK, &preview))
}

/// `POST /v1/messages/recipients` of another region.
pub(crate) async fn find_recipients(
    State(app): State<Arc<AppState>>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let question: RecipientsQuestion = region_api::body::parse(&body)?;
    match messages::find_recipients(&app.db, &question).await? {
        Some(found) => Ok(json_response(StatusCode::OK, &found)),
        None => Err(Refusal::new(Code::Unavailable, "the recipients are not listed yet")),
    }
}
