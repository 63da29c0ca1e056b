//! `…/waiting-list/confirm` and `…/leave`: the links in the mails, which need no session.
//!
//! Only a `POST` changes the entry, so mail programs may load a link in advance. Other sites cannot
//! know its key.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use http::{Method, StatusCode};
use inventory::catalog::concert_view::ConcertView;
use orders::waiting_list::changes::ListEntryError;
use orders::waiting_list::link::ListEntryLink;
use orders::waiting_list::stored::StoredListEntry;
use std::sync::Arc;

use super::action;
use super::entry_view::{ListEntryFacts, ListEntryStage};
use super::position::find_position;
use super::regions::ListEntryCaller;
use crate::app::AppState;
use crate::concerts::lookup::find_public_concert;
use crate::pages::frame::{PageRequest, query_value, redirect};
use crate::requests::handler_helpers::PathParam;
use crate::sessions::visitor::{PageVisitor, check_same_site};

fn read_link(parts: &Parts) -> Option<ListEntryLink> {
    ListEntryLink::read(&query_value(parts, "entry")?)
}

/// The answer of the link's region, if that is another one and still exists.
async fn forward(app: &AppState, parts: &Parts) -> Result<Option<Response>, Refusal> {
    let Some(ListEntryLink { region, .. }) = read_link(parts) else { return Ok(None) };
    if app.peers.regions().all(|peer| *peer != region) || app.backups.is_gone(&region) {
        return Ok(None);
    }
    app.peers.forward(&region, parts, None, Bytes::new()).await.map(Some)
}

async fn find_linked(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
) -> Result<Option<StoredListEntry>, Refusal> {
    let Some(link) = read_link(parts) else { return Ok(None) };
    let entry = app.list_writer.find_of_link(link.key).await?;
    Ok(entry.filter(|entry| entry.concert_id == view.concert_id()))
}

fn unknown_link(app: &AppState, parts: &Parts, view: &ConcertView) -> Result<Response, Refusal> {
    ListEntryFacts::notice(ListEntryStage::UnknownLink).respond(
        app,
        parts,
        view,
        StatusCode::NOT_FOUND,
    )
}

/// `GET|POST /concerts/{concert}/waiting-list/confirm`
pub(crate) async fn confirm(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    if let Some(answer) = forward(&app, &parts).await? {
        return Ok(answer);
    }
    let view = find_public_concert(&app, &name).await?;
    let _admitted = app.list_writer.admit()?;
    let mut entry = find_linked(&app, &parts, &view).await?;
    if parts.method == Method::POST
        && let Some(found) = entry.take()
    {
        match Box::pin(app.list_writer.confirm(found)).await {
            Err(ListEntryError::Full) => {
                let page = ListEntryFacts::notice(ListEntryStage::Full);
                return page.respond(&app, &parts, &view, StatusCode::CONFLICT);
            }
            confirmed => entry = confirmed?,
        }
    }

    let Some(entry) = entry else { return unknown_link(&app, &parts, &view) };
    let stage = match ListEntryStage::of(&app, &view, &entry) {
        ListEntryStage::MailSent => ListEntryStage::ToConfirm,
        stage => stage,
    };
    // The same link shows the position later.
    let position = match parts.method == Method::POST && app.list_writer.is_crowded() {
        true => None,
        false => find_position(&app, &view, &entry).await,
    };
    let link = Some(&entry.link);
    let page = ListEntryFacts { stage, entry: Some(&entry), link, position, form: None };
    page.respond(&app, &parts, &view, StatusCode::OK)
}

/// `GET|POST /concerts/{concert}/waiting-list/leave`. Without a key, for the visitor's own entry.
pub(crate) async fn leave(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    if let Some(answer) = forward(&app, &parts).await? {
        return Ok(answer);
    }
    let view = find_public_concert(&app, &name).await?;
    if query_value(&parts, "entry").is_none() {
        return leave_by_session(&app, &parts, &view).await;
    }
    let entry = find_linked(&app, &parts, &view).await?;
    let Some(entry) = entry else { return unknown_link(&app, &parts, &view) };

    let stage = if parts.method == Method::POST {
        action::leave(&app, &view, &entry).await?;
        ListEntryStage::Ended
    } else if ListEntryStage::of(&app, &view, &entry) == ListEntryStage::Offered {
        ListEntryStage::Offered
    } else {
        ListEntryStage::ToLeave
    };
    let link = Some(&entry.link);
    let page = ListEntryFacts { stage, entry: Some(&entry), link, position: None, form: None };
    page.respond(&app, &parts, &view, StatusCode::OK)
}

async fn leave_by_session(
    app: &AppState,
    parts: &Parts,
    view: &Arc<ConcertView>,
) -> Result<Response, Refusal> {
    if parts.method != Method::POST {
        let own_page = parts.uri.path().trim_end_matches("/leave");
        return redirect(&PageRequest::of(app, parts).link(own_page));
    }
    check_same_site(app, &parts.headers)?;
    let visitor = PageVisitor::known(app, &parts.headers)?;
    let caller = ListEntryCaller { app, parts, session: &visitor.session, token: &visitor.token };
    action::leave_own(caller, view).await?;

    let page = ListEntryFacts::notice(ListEntryStage::Ended);
    Ok(visitor.remember(page.respond(app, parts, view, StatusCode::OK)?))
}
