//! `POST /concerts/{concert}/join`: the form of a concert.
//!
//! A visitor without a session first gets one and is redirected to the same address, marked with
//! `cookie=set`. So a double click has one session, and joins once. A browser that refuses cookies
//! gets an explanation instead of another redirect.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::{Concert, JoinRequest, TierAvailability};
use region_api::{Code, TierName, Timestamp};
use smallvec::SmallVec;
use std::sync::Arc;

use super::action;
use super::identity_document::{DocumentText, hash_document};
use super::requirements::{self, ChallengeStep, JoinRequirements};
use super::takeover::{self, ReceivedJoin};
use crate::app::AppState;
use crate::concerts::concert_view::{JoinForm, JoinFormProblems, largest_quantity, render_concert};
use crate::concerts::lookup;
use crate::contact;
use crate::pages::frame::{PageRequest, private_page, query_value, redirect, redirect_with};
use crate::problems::{cookies_needed, overloaded_join};
use crate::requests::handler_helpers::PathParam;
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
    let form: JoinForm = serde_urlencoded::from_bytes(&body).unwrap_or_default();
    let visitor = PageVisitor::of(&app, &parts.headers);
    let required = JoinRequirements::of(&app, &parts, &name).await;
    if required.needs_sign_in(&app, visitor.as_ref()) {
        return requirements::ask_to_sign_in(&app, &parts, &form);
    }
    let Some(visitor) = visitor else { return begin_session(&app, &parts) };
    let visitor = match required.pass_challenge(&app, &parts, visitor, &form).await? {
        ChallengeStep::Passed(visitor) => visitor,
        ChallengeStep::Asked(page) => return Ok(page),
    };

    let (session, token) = (&visitor.session, &visitor.token);
    let join = ReceivedJoin { concert: &name, session, token, parts: &parts, body };
    // A refusal also sets the cookie, because a challenge is accepted only once.
    Ok(visitor.remember(forward_or_join(&app, &join, &form).await.into_response()))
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
    // Tickets that have sold out meanwhile are not worth the place: the form then says so.
    let is_possible = to_join_request(&owned.view.concert(app.catalog.now_ms()), form).is_ok();
    if !is_possible || reservation::action::leave_queue(app, &owned).await? {
        return Ok(None);
    }
    // The buyer got tickets in the meantime. The page of the former place shows them.
    let own_page = PageRequest::of(app, parts).link(&format!("/r/{former}"));
    Ok(Some(redirect(&own_page)?))
}

/// `GET …/join`, after a sign-in or a reload of an error page. Unlike the concert's own page,
/// this one can say that the visitor is signed in.
pub(crate) async fn back_to_concert(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let view = lookup::find_concert(&app, &name).await?;
    let (page, now_ms) = (PageRequest::of(&app, &parts), app.catalog.now_ms());
    let concert = view.concert(now_ms);
    let Some(visitor) = PageVisitor::signed_in(&app, &parts.headers) else {
        return redirect(&page.link(&format!("/concerts/{}", concert.concert)));
    };

    let (page, form) = (page.for_user(&visitor.session.user), requirements::choices_in(&parts));
    let (problems, now) = (JoinFormProblems::default(), Timestamp::from_ms(now_ms));
    let html = render_concert(&page, &concert, &form, problems, now)?;
    Ok(visitor.remember(private_page(&app, StatusCode::OK, html)))
}

/// Sets the cookie, then lets the browser repeat the form with it.
fn begin_session(app: &AppState, parts: &Parts) -> Result<Response, Refusal> {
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
    let view = lookup::find_concert(app, name).await?;
    let mut concert = view.concert(app.catalog.now_ms());
    let language = page.about(&concert).language();
    let request = match to_join_request(&concert, form) {
        Ok(request) => request,
        Err(missing) => {
            let problems = JoinFormProblems {
                first: missing.tier.then(|| language.say("choose-tickets")),
                quantity: missing.quantity.then(|| language.say("choose-quantity")),
                identity_name: missing.identity_name.then(|| language.say("enter-identity-name")),
                identity_number: missing
                    .identity_number
                    .then(|| language.say("enter-identity-number")),
            };
            return respond_with_problems(app, page, &concert, form, problems);
        }
    };
    let refusal = match action::join_as(app, parts, session, name, request).await {
        Ok((_, joined)) => {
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
        // The concert's page shows these states.
        Code::SaleNotOpen | Code::SaleClosed | Code::Forbidden | Code::ChallengeRequired => {
            return redirect(&page.link(&format!("/concerts/{}", concert.concert)));
        }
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
    respond_with_problems(app, page, &concert, form, problems)
}

/// Questions of the form without a valid answer.
struct MissingAnswers {
    tier: bool,
    quantity: bool,
    identity_name: bool,
    identity_number: bool,
}

fn to_join_request(concert: &Concert, form: &JoinForm) -> Result<JoinRequest, MissingAnswers> {
    let on_sale = |name: &str| -> Option<TierName> {
        let tier = concert.tiers.iter().find(|tier| tier.tier.as_str() == name)?;
        (tier.availability != TierAvailability::SoldOut).then(|| tier.tier.clone())
    };
    // The form of a gate asks for no tier and no quantity.
    let only_tier = concert.gate.as_ref().and(concert.tiers.first());
    let first = only_tier.map(|tier| tier.tier.clone()).or_else(|| on_sale(&form.first));
    let needs_identity = concert.max_per_identity.is_some();
    let most = if needs_identity { largest_quantity(concert) } else { concert.max_per_order };
    let quantity = if only_tier.is_some() { Some(1) } else { form.quantity };
    let quantity = quantity.filter(|quantity| (1..=most).contains(quantity));
    let read = |typed: &String| DocumentText::new(typed).filter(|_| needs_identity);
    let (name, number) = (read(&form.identity_name), read(&form.identity_number));
    let missing = MissingAnswers {
        tier: first.is_none(),
        quantity: quantity.is_none(),
        identity_name: needs_identity && name.is_none(),
        identity_number: needs_identity && number.is_none(),
    };
    let (Some(first), Some(quantity), false, false) =
        (first, quantity, missing.identity_name, missing.identity_number)
    else {
        return Err(missing);
    };

    let hash = |(name, number)| hash_document(&concert.concert, &name, &number);
    let second = on_sale(&form.second).filter(|second| *second != first);
    Ok(JoinRequest {
        // Buyers who wait or hold tickets keep their reservation, whatever the id is.
        request_id: uuid::Builder::from_random_bytes(rand::random()).into_uuid(),
        quantity,
        tiers: SmallVec::from_iter(std::iter::once(first).chain(second)),
        any_quantity: form.any_quantity,
        identity: name.zip(number).map(hash),
        code: None,
    })
}

fn respond_with_problems(
    app: &AppState,
    page: &PageRequest<'_>,
    concert: &Concert,
    form: &JoinForm,
    problems: JoinFormProblems,
) -> Result<Response, Refusal> {
    let now = Timestamp::from_ms(app.catalog.now_ms());
    let html = render_concert(page, concert, form, problems, now)?;
    Ok(private_page(app, StatusCode::UNPROCESSABLE_ENTITY, html))
}
