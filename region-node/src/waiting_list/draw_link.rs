//! `/r/{reservation}/waiting-list?key=…`: the link in the mail to a loser or a reserve of a draw.
//! It enters the list with the drawn number, in any browser.
//!
//! The key can do no more: tickets and address are those of the draw, and an entry that exists
//! stays as it is. Only a `POST` enters, so mail programs may load the link in advance.

use askama::Template;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::price_texts::list_titles;
use documents::texts::{HtmlText, PageLanguage};
use http::request::Parts;
use http::{Method, StatusCode};
use inventory::catalog::concert_view::ConcertView;
use orders::notifications::sql::order_links::load_address;
use region_api::order_link::OrderKey;
use region_api::wire::{WaitingListRequest, WaitingListStatus};
use region_api::{Code, ReservationId};
use std::sync::Arc;

use super::action::{self, ListEntrant};
use super::entry_view::{ListEntryFacts, ListEntryStage};
use super::page::explain;
use super::place::gives_place;
use crate::app::AppState;
use crate::concerts::concert_view::JoinForm;
use crate::concerts::lookup::find_public_concert;
use crate::concerts::waiting_list_form::{presets_later_tiers, takes_list_entries};
use crate::pages::frame::{PageRequest, key_in, redirect, render};
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::is_written_off;

#[derive(Template)]
#[template(path = "waiting-list-draw-form.html")]
struct DrawLinkForm {
    page: &'static PageLanguage,
    address: String,
    asked_for: HtmlText,
    tiers: String,
    later_tiers: bool,
    problem: Option<HtmlText>,
}

/// `GET|POST /r/{reservation}/waiting-list`
pub(crate) async fn enter(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let id = ReservationId::parse_for_routing(&text, &app.keys.load())?;
    let page = PageRequest::of(&app, &parts);
    let usual_form = page.link(&format!("/concerts/{}/waiting-list", id.concert));
    let Some(key) = key_in(&parts.uri).filter(|_| !is_written_off(&app, &id)) else {
        return redirect(&usual_form);
    };
    if id.region != app.config.region {
        return app.peers.forward(&id.region, &parts, None, body).await;
    }

    let view = find_public_concert(&app, id.concert.as_str()).await?;
    let email = load_address(&app.db, view.concert_id(), &id).await?;
    let opens = |email: &String| {
        OrderKey::new(&app.keys.load(), &text, email).is_some_and(|own| own.matches(key))
    };
    let Some(email) = email.filter(opens) else {
        return Err(Refusal::new(Code::Forbidden, "this link opens no entry, or not any more"));
    };
    if !takes_list_entries(&page, &view.concert(app.catalog.now_ms()))
        || !gives_place(&app, &view, &id).await?
    {
        return redirect(&usual_form);
    }
    let address = page.link_with(parts.uri.path(), &key.to_parameter());
    let later_tiers = JoinForm::read(&body).later_tiers;
    Box::pin(show_or_enter(&app, &parts, &view, id, email, later_tiers, address)).await
}

async fn show_or_enter(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
    id: ReservationId,
    email: String,
    later_tiers: bool,
    address: String,
) -> Result<Response, Refusal> {
    let _admitted = app.list_writer.admit()?;
    let former = action::find_of_user(app, view, id.user).await?;
    if let Some(entry) = former.as_ref().filter(|it| it.status != WaitingListStatus::Ended) {
        let page = ListEntryFacts::notice(ListEntryStage::of(app, view, entry));
        return page.respond(app, parts, view, StatusCode::OK);
    }

    let language = PageRequest::of(app, parts).about_view(view).language();
    let request = WaitingListRequest {
        quantity: id.quantity.into(),
        tiers: view.product_names(&id.tiers).into(),
        later_tiers,
        any_quantity: id.any_quantity,
        email,
        ..WaitingListRequest::default()
    };
    let (mut problem, mut status) = (None, StatusCode::OK);
    if parts.method == Method::POST {
        let entrant = ListEntrant { user: id.user, session: None, former, rejected: Some(id) };
        match action::store(app, parts, view, entrant, &request, &language.tag).await {
            Ok(_) => return redirect(&address),
            Err(refusal) => problem = Some(language.say(explain(refusal)?)),
        }
        status = StatusCode::UNPROCESSABLE_ENTITY;
    }

    let concert = view.whole_concert(app.catalog.now_ms()).translated(&language.tag);
    let form = render(&DrawLinkForm {
        page: language,
        address,
        asked_for: language.fill("asked-for", [("quantity", request.quantity.into())]),
        tiers: list_titles(&concert, &request.tiers),
        later_tiers: later_tiers
            || problem.is_none() && presets_later_tiers(&concert, &request.tiers),
        problem,
    })?;
    let page = ListEntryFacts { form: Some(form), ..ListEntryFacts::notice(ListEntryStage::Form) };
    page.respond(app, parts, view, status)
}
