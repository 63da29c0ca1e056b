//! `POST /concerts/{concert}/join`: the form of a concert.
//!
//! A visitor without a session first gets one and is redirected to the same address, marked with
//! `cookie=set`. So a double click has one session, and joins once. A browser that refuses cookies
//! gets an explanation instead of another redirect.
//!
//! The page's script gets the session beforehand, and sends `Prefer: return=representation`. The
//! answer is then the reservation's page instead of a redirect to it.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::header::LOCATION;
use http::request::Parts;
use http::{Method, StatusCode};
use inventory::catalog::concert_view::ConcertView;
use region_api::wire::{Concert, JoinAnswer, ReservationStatus};
use region_api::{Code, ReservationId, Session, Timestamp};
use std::sync::Arc;

use super::action;
use super::checked_form::CheckedForm;
use super::other_choice::{RepeatedJoin, check_replacement};
use super::requirements::{self, ChallengeStep, JoinRequirements};
use super::takeover::{self, ReceivedJoin};
use crate::app::AppState;
use crate::concerts::concert_view::{JoinForm, JoinFormProblems, render_concert};
use crate::concerts::lookup;
use crate::concerts::page::show_concert;
use crate::contact;
use crate::limits::{CHOICES_QUERY_MAX_BYTES, PLAIN_FORM_MAX_BYTES};
use crate::pages::frame::{PageRequest, private_page, query_value, redirect, redirect_with};
use crate::pages::order_page::order_page;
use crate::pages::public_pages::page_of_code;
use crate::pages::widget_policy::allow_human_check;
use crate::problems::{cookies_needed, overloaded_join};
use crate::requests::handler_helpers::PathParam;
use crate::requests::peer_regions::PREFER;
use crate::reservation;
use crate::reservation::home::{self, FoundReservation};
use crate::sessions::visitor::{PageVisitor, check_same_site};

/// `POST /concerts/{concert}/join`
pub(crate) async fn join_queue(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let form = JoinForm::read(&body);
    let visitor = PageVisitor::of(&app, &parts.headers);
    if form.use_code || form.show_trip {
        return Box::pin(show_opened_tiers(&app, &parts, &name, visitor.as_ref(), &form)).await;
    }
    let required = JoinRequirements::of(&app, &parts, &name).await;
    if required.needs_sign_in(&app, visitor.as_ref()) {
        return requirements::ask_to_sign_in(&app, &parts, &form);
    }
    let Some(visitor) = visitor else { return begin_session(&app, &parts) };
    let visitor = match required.pass_proofs(&app, &parts, visitor, &form).await? {
        ChallengeStep::Passed(visitor) => visitor,
        ChallengeStep::Asked(page) => return Ok(page),
    };

    let (session, token) = (&visitor.session, &visitor.token);
    let join = ReceivedJoin { concert: &name, session, token, parts: &parts, body };
    let mut answer = forward_or_join(&app, &join, &form).await.into_response();
    if parts.headers.get(PREFER).is_some_and(|value| value == "return=representation") {
        let target = answer.headers().get(LOCATION).cloned();
        let page = Box::pin(reservation::page::show_target(&app, parts, &visitor, target)).await;
        answer = page.unwrap_or(answer);
    }
    // A refusal also sets the cookie, because a challenge is accepted only once.
    Ok(visitor.remember(answer))
}

/// `GET /concerts/{concert}`. A link with `code` shows what the code opens.
pub(crate) async fn show_linked_concert(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let may_have_code = parts.uri.query().is_some_and(|query| query.contains("code="));
    let Some(form) = may_have_code.then(|| choices_in(&parts)).filter(|form| form.use_code) else {
        return show_concert(State(app), PathParam(name), parts).await;
    };
    let visitor = PageVisitor::of(&app, &parts.headers);
    Box::pin(show_opened_tiers(&app, &parts, &name, visitor.as_ref(), &form)).await
}

/// Shows the form again with the tiers that its code opens, or those of its trip. Needs no session.
async fn show_opened_tiers(
    app: &AppState,
    parts: &Parts,
    concert: &str,
    visitor: Option<&PageVisitor>,
    form: &JoinForm,
) -> Result<Response, Refusal> {
    let view = lookup::find_public_concert(app, concert).await?;
    let mut page = PageRequest::of(app, parts).about_view(&view);
    if let Some(visitor) = visitor {
        page = page.for_user(&visitor.session.user);
    }
    let CheckedForm { concert, form, request } =
        CheckedForm::new(app, parts, &view, form, page.language());
    let (problems, query) = (request.err().unwrap_or_default(), form.to_query());

    // The whole crowd of a presale may come by the same link, unless its codes are personal.
    let is_plain_link = parts.method == Method::GET
        && form.counts.is_empty()
        && query.len() <= CHOICES_QUERY_MAX_BYTES
        && form.codes().into_iter().flatten().all(|it| view.codes().find_personal(it).is_none())
        && page.is_updating();
    if is_plain_link && problems.is_empty() && visitor.is_none_or(|it| it.session.user.is_guest()) {
        let (page, now) = (page.timeless(), Timestamp::from_ms(app.catalog.now_ms()));
        let render = || render_concert(&page, &concert, &form, problems, now);
        let answer = page_of_code(app, &parts.headers, &page, &query, render)?;
        return Ok(allow_human_check(app, concert.human_check, answer));
    }
    respond_with_problems(app, parts, &page, &concert, &form, problems)
}

async fn forward_or_join(
    app: &Arc<AppState>,
    join: &ReceivedJoin<'_>,
    form: &JoinForm,
) -> Result<Response, Refusal> {
    let answer = if form.instead_of.is_empty() {
        takeover::forward_to_home(app, join).await?
    } else {
        Box::pin(leave_former_place(app, join, form)).await?
    };
    if let Some(answer) = answer {
        return Ok(answer);
    }
    let page = PageRequest::of(app, join.parts).for_user(&join.session.user);
    let mut answer = join_with_form(app, &page, join, form).await?;
    if answer.status() == StatusCode::SERVICE_UNAVAILABLE && app.is_draining() {
        answer = Box::pin(takeover::hand_over(app, join, answer)).await?;
    }
    Ok(answer)
}

/// Leaves the place that the buyer gives up for other tickets. `None` if the buyer can join again
/// here. The region of the former place takes the new one too, unless it drains.
async fn leave_former_place(
    app: &AppState,
    join: &ReceivedJoin<'_>,
    form: &JoinForm,
) -> Result<Option<Response>, Refusal> {
    let (ReceivedJoin { session, token, parts, body, .. }, former) = (join, &form.instead_of);
    let found = home::find_or_forward(app, session, token, former, parts, body.clone());
    let owned = match found.await {
        Ok(FoundReservation::Here(owned)) => owned,
        Ok(FoundReservation::Answered(answer)) => {
            return Ok((!takeover::is_handed_over(&answer)).then_some(answer));
        }
        // The former place was lost with its region.
        Err(refusal) if refusal.code() == Code::Conflict => return Ok(None),
        Err(refusal) => return Err(refusal),
    };
    // Tickets that have sold out meanwhile or lack their code are not worth the place.
    let page = PageRequest::of(app, parts).for_user(&session.user).about_view(&owned.view);
    let checked = CheckedForm::new(app, parts, &owned.view, form, page.language());
    let request = match checked.request {
        Ok(request) => request,
        Err(problems) => {
            let (concert, form) = (&checked.concert, &checked.form);
            return respond_with_problems(app, parts, &page, concert, form, problems).map(Some);
        }
    };
    if form.give_back {
        // The join then finds the hold, and says why it stays.
        if check_replacement(app, &owned.view, &owned.id, &request).is_err() {
            return Ok(None);
        }
        match reservation::action::cancel_owned(app, &owned, former.clone()).await {
            Err(refusal) if refusal.code() != Code::Conflict => return Err(refusal),
            _ => {}
        }
    }
    // The steppers are a choice of their own, about which a buyer with a hold is asked.
    let has_left = reservation::action::leave_queue(app, &owned).await?;
    if has_left || !(form.give_back || form.counts.is_empty()) {
        return Ok(None);
    }
    // The buyer got tickets in the meantime, or has paid. The page of the former place shows them.
    Ok(Some(redirect(&page.link(&format!("/r/{former}")))?))
}

/// `GET …/join`, after a sign-in or a reload of an error page. Unlike the concert's own page,
/// this one can say that the visitor is signed in.
pub(crate) async fn back_to_concert(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let form = choices_in(&parts);
    if form.use_code {
        return Box::pin(show_linked_concert(State(app), PathParam(name), parts)).await;
    }
    let view = lookup::find_public_concert(&app, &name).await?;
    let (page, now_ms) = (PageRequest::of(&app, &parts), app.catalog.now_ms());
    let concert = view.concert(now_ms).translated(&page.language().tag);
    let Some(visitor) = PageVisitor::signed_in(&app, &parts.headers) else {
        return redirect(&page.link(&format!("/concerts/{}", concert.concert)));
    };

    let page = page.for_user(&visitor.session.user);
    let problems = JoinFormProblems::default();
    Ok(visitor.remember(respond_with_problems(&app, &parts, &page, &concert, &form, problems)?))
}

/// The choices in the address of a link, or in the one to which a sign-in returns.
pub(crate) fn choices_in(parts: &Parts) -> JoinForm {
    let JoinForm {
        first, quantity, counts, second, any_quantity, from, to, code, price_code, ..
    } = JoinForm::read(parts.uri.query().unwrap_or_default().as_bytes());
    let empty = JoinForm::default();
    let mut form = JoinForm { first, quantity, counts, second, any_quantity, from, to, ..empty };
    // Pictures and frames of other sites must not use up the guesses of the visitor's network.
    if parts.headers.get("sec-fetch-dest").is_none_or(|kind| kind == "document") {
        (form.code, form.price_code) = (code, price_code);
    }
    form.use_code = form.codes() != [None; 2];
    form
}

/// Sets the cookie, then lets the browser repeat the form with it.
pub(crate) fn begin_session(app: &AppState, parts: &Parts) -> Result<Response, Refusal> {
    let page = PageRequest::of(app, parts);
    if query_value(parts, "cookie").is_some() {
        return cookies_needed(app, &page);
    }
    let address = page.link_with(parts.uri.path(), "cookie=set");
    let answer = redirect_with(StatusCode::TEMPORARY_REDIRECT, &address)?;
    Ok(PageVisitor::new_guest(app).remember(answer))
}

async fn join_with_form(
    app: &Arc<AppState>,
    page: &PageRequest<'_>,
    &ReceivedJoin { concert: name, session, parts, .. }: &ReceivedJoin<'_>,
    form: &JoinForm,
) -> Result<Response, Refusal> {
    let view = lookup::find_public_concert(app, name).await?;
    let language = page.clone().about_view(&view).language();
    let CheckedForm { mut concert, form, request } =
        CheckedForm::new(app, parts, &view, form, language);
    let form = &form;
    let request = match request {
        Ok(request) => request,
        Err(problems) => {
            // As in the API, a buyer who has a place needs no code to get it again.
            if problems.code.is_some()
                && form.instead_of.is_empty()
                && let Some(place) = Box::pin(find_place(app, &view, session)).await
            {
                return redirect(&page.link(&format!("/r/{place}")));
            }
            return respond_with_problems(app, parts, page, &concert, form, problems);
        }
    };
    let refusal = match action::join_as(app, parts, session, name, request.clone()).await {
        Ok((status, joined)) => {
            let (request, reservation) = (&request, joined.reservation.as_str());
            let join = RepeatedJoin { view: &view, concert: &concert, form, request, reservation };
            if status == StatusCode::OK
                && let Some(html) = Box::pin(join.ask(app, page, session)).await?
            {
                return Ok(private_page(app, StatusCode::OK, html));
            }
            keep_prices(app, &view, &concert, form, &joined).await;
            let path = format!("/r/{}", joined.reservation);
            let has_contact =
                contact::action::keep_contact(app, &view, &form.instead_of, &joined.reservation)
                    .await;
            return redirect(&match has_contact {
                true => page.link_with(&path, "contact=given"),
                false => page.link(&path),
            });
        }
        Err(refusal) => refusal,
    };
    let problems = match refusal.code() {
        Code::Overloaded => return overloaded_join(app, page, form),
        // A redirect would lose what the buyer has prepared.
        Code::SaleNotOpen if form.early => JoinFormProblems {
            early: Some(language.say("opens-early")),
            ..JoinFormProblems::default()
        },
        // The concert's page shows these states.
        Code::SaleNotOpen | Code::SaleClosed | Code::Forbidden | Code::ChallengeRequired => {
            return redirect(&page.link(&format!("/concerts/{}", concert.concert)));
        }
        // The codes have changed since the form was checked.
        Code::CodeRequired => JoinFormProblems {
            code: Some(language.say("code-wrong")),
            ..JoinFormProblems::default()
        },
        Code::SoldOut => JoinFormProblems {
            first: Some(language.say("tickets-gone")),
            ..JoinFormProblems::default()
        },
        Code::LimitExceeded => {
            let left =
                Box::pin(action::count_tickets_left(app, &view, session, concert.max_per_person))
                    .await?;
            let text = language.fill("limit-left", [("left", left.into())]);
            concert.max_per_person = u16::try_from(left.max(1)).unwrap_or(concert.max_per_person);
            JoinFormProblems { quantity: Some(text), ..JoinFormProblems::default() }
        }
        _ => return Err(refusal),
    };
    respond_with_problems(app, parts, page, &concert, form, problems)
}

/// Keeps the chosen prices for the hold. A change to other tickets has no steppers, and leaves the
/// earlier choice.
async fn keep_prices(
    app: &AppState,
    view: &ConcertView,
    concert: &Concert,
    form: &JoinForm,
    joined: &JoinAnswer,
) {
    let has_categories = concert.tiers.iter().any(|tier| !tier.prices.is_empty());
    if has_categories
        && (form.instead_of.is_empty() || !form.counts.is_empty())
        && let Some(tier) = concert.product(&form.first)
        && let Ok(id) = ReservationId::parse_unverified(&joined.reservation)
    {
        let names: Vec<_> = match joined.status {
            ReservationStatus::Queued => form.counts.choice_in(&tier),
            // The hold of a repeated join may have other prices already.
            _ => form.counts.tickets_in(&tier).into_iter().map(|ticket| ticket.name).collect(),
        };
        Box::pin(app.discounts.keep_choice(view.concert_id(), id.user, &names)).await;
        app.status_reader.invalidate(view.concert_id(), id.entry);
    }
}

/// The reservation with which the buyer waits or holds tickets in this region.
async fn find_place(app: &AppState, view: &ConcertView, session: &Session) -> Option<String> {
    let user = action::buyer_hash(app, view, &session.user).ok()?;
    let place = app.queue.find_place(view.queue(), user).await.ok()??;
    Some(place.into_id(&app.config.region, &view.parts().concert.concert).sign(&app.keys.load()))
}

fn respond_with_problems(
    app: &AppState,
    parts: &Parts,
    page: &PageRequest<'_>,
    concert: &Concert,
    form: &JoinForm,
    problems: JoinFormProblems,
) -> Result<Response, Refusal> {
    let now = Timestamp::from_ms(app.catalog.now_ms());
    let status =
        if problems.is_empty() { StatusCode::OK } else { StatusCode::UNPROCESSABLE_ENTITY };
    let html = render_concert(page, concert, form, problems, now)?;
    let is_large = html.len() > PLAIN_FORM_MAX_BYTES;
    let mut answer = order_page(app, parts, html, is_large);
    *answer.status_mut() = status;
    Ok(allow_human_check(app, concert.human_check, answer))
}
