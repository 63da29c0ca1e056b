//! Messages to the buyers of a concert, their tests, and the preview of a change's mails.
//!
//! Another region's question for the recipients of a message gets `503` until this one has listed
//! its own.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use orders::notifications::messages;
use region_api::Code;
use region_api::wire::messages::{
    MailPreviewRequest, MailText, MailedChange, RecipientsQuestion, TestMessageRequest,
};
use region_api::wire::settlement::SettlementStage;
use serde_json::json;
use std::sync::Arc;

use super::settlement::require_stage_before;
use crate::app::AppState;
use crate::concerts::lookup::{find_concert, parse_concert_name};
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

const NO_MAILS: &str = "this region sends no mails: add the section [mail] to its configuration";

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
        return Err(Refusal::new(Code::Conflict, NO_MAILS));
    }
    let stored = store::concerts::load(&app.db, &concert).await?;
    mail.to.check_for(&stored.ok_or_else(|| Refusal::not_found("concert"))?.definition)?;
    let changed = store::concerts::messages::add(&app.db, &concert, &mail, &operator).await?;
    Ok(json_response(StatusCode::OK, &json!({ "changed": changed })))
}

/// `POST /v1/concerts/{concert}/test-message`
pub(crate) async fn send_test_message(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: TestMessageRequest = region_api::body::parse(&body)?;
    let view = find_concert(&app, &concert).await?;
    request.mail.to.check_for(&view.parts().concert.definition)?;
    // With this status, the console asks the next region.
    let mailer = app.mailer.as_ref().ok_or_else(|| Refusal::new(Code::Unavailable, NO_MAILS))?;

    let (to, concert) = (request.address()?, view.whole_concert(app.catalog.now_ms()));
    Box::pin(mailer.send_test_message(&to, &concert, request.mail, &operator)).await?;
    Ok(json_response(StatusCode::OK, &json!({ "sent": true })))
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
    let mut preview = messages::preview_mails(&app.db, &concert, change.clone(), zone).await?;
    if let (None, MailedChange::Message(mail)) = (&preview.sample, change)
        && let Ok(view) = find_concert(&app, concert.as_str()).await
    {
        let concert = view.whole_concert(app.catalog.now_ms());
        let mail = messages::write_example(&concert, mail, "en", "[personal link]", zone);
        preview.sample = Some(MailText::new(mail.subject.clone(), mail.text()));
    }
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
