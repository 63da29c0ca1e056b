//! Takes the names from the form of a buyer who waits, and from the form that pays.

use super::action::give_names;
use crate::app::AppState;
use crate::pages::contact_form::ContactDraft;
use crate::pages::frame::{PageRequest, redirect};
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::OwnedReservation;
use crate::reservation::page::{IfLost, answer_form, show_draft};
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use region_api::Code;
use std::sync::Arc;

/// `POST /r/{reservation}/names`
pub(crate) async fn save_names(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(&app, &parts, &text, &body, IfLost::ShowPage, async |visitor, owned| {
        let (page, mut draft) = (PageRequest::of(&app, &parts), ContactDraft::read(&body)?);
        if !store_typed(&app, &owned, &text, &mut draft, &page.language().tag).await? {
            return show_draft(&app, &parts, &visitor, &owned, text.clone(), draft).await;
        }
        Ok(visitor.remember(redirect(&page.link_with(&format!("/r/{text}"), "names=given"))?))
    })
    .await
}

/// Stores the names of a form, if it has any. Returns `false` if the page must show the draft
/// again, with its problems.
pub(crate) async fn store_typed(
    app: &AppState,
    owned: &OwnedReservation,
    text: &str,
    draft: &mut ContactDraft,
    language: &str,
) -> Result<bool, Refusal> {
    if !owned.view.is_named() || draft.names.is_empty() {
        return Ok(true);
    }
    let Some(names) = draft.names.check() else { return Ok(false) };
    match Box::pin(give_names(app, owned, text, &names, language)).await {
        Err(refusal) if refusal.code() == Code::InvalidRequest => Ok(false),
        // It was paid or has ended in the meantime: the reservation's page says which.
        Err(refusal) if refusal.code() == Code::Conflict => Ok(true),
        stored => stored.map(|()| true),
    }
}
