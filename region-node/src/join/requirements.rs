//! Steps between the form of a concert and the join: a sign-in, a solved challenge and a check
//! for humans.
//!
//! The region that the browser asks takes these steps, because they set cookies. They come before
//! anything is forwarded or a former place is given up. The join itself checks them again.

use askama::Template;
use axum::response::Response;
use common::http::Refusal;
use documents::texts::HtmlText;
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use region_api::wire::{ChallengeAnswer, ChallengeSolution, ConcertState};
use region_api::{Code, Session, Timestamp};
use std::sync::Arc;
use store::clock;

use super::action::buyer_hash;
use super::proofs::{check_proofs, lacks_challenge, lacks_human_check};
use crate::app::AppState;
use crate::concerts::concert_view::JoinForm;
use crate::concerts::lookup::find_public_concert;
use crate::pages::frame::{PageFrame, PageRequest, private_page, render};
use crate::pages::widget_policy::allow_human_check;
use crate::requests::caller::is_from_peer;
use crate::sessions::api::new_challenge;
use crate::sessions::visitor::PageVisitor;
use crate::sign_in::page::offer_sign_in;

/// The concert whose demands a session has to meet here.
pub(crate) struct JoinRequirements(Option<Arc<ConcertView>>);

/// Result of the steps for the challenge and the check.
pub(crate) enum ChallengeStep {
    /// The visitor needs none, or has passed them.
    Passed(PageVisitor),
    /// The page that takes one and sends the form again.
    Asked(Response),
}

#[derive(Template)]
#[template(path = "challenge.html")]
struct ChallengePage<'a> {
    page: PageFrame<'a>,
    challenge: ChallengeAnswer,
    fields: Vec<(String, String)>,
    /// After a refused solution the buyer sends the next one, so that a fault causes no loop.
    is_repeated: bool,
}

#[derive(Template)]
#[template(path = "human-check.html")]
struct HumanCheckPage<'a> {
    page: PageFrame<'a>,
    concert: &'a str,
    fields: Vec<(String, String)>,
    /// Why the last try failed. The buyer then sends the next one, so that a fault causes no loop.
    problem: Option<HtmlText>,
    contact: Option<HtmlText>,
}

impl JoinRequirements {
    /// Demands nothing if the concert is unknown or its sale is over: the join reports that.
    pub(crate) async fn of(app: &AppState, parts: &Parts, concert: &str) -> Self {
        let Ok(view) = find_public_concert(app, concert).await else { return Self(None) };
        let state = view.state(app.catalog.now_ms());
        let is_over = matches!(state, ConcertState::Closed | ConcertState::Cancelled);
        Self((!is_from_peer(parts) && !is_over).then_some(view))
    }

    /// Whether the visitor has to sign in first, and can do so on these pages.
    pub(crate) fn needs_sign_in(&self, app: &AppState, visitor: Option<&PageVisitor>) -> bool {
        self.0.as_ref().is_some_and(|view| !view.parts().concert.definition.guests)
            && app.code_flow.is_some()
            && visitor.is_none_or(|visitor| visitor.session.user.is_guest())
    }

    /// Accepts the solution and the token in the form, or asks for what is missing.
    pub(crate) async fn pass_proofs(
        &self,
        app: &AppState,
        parts: &Parts,
        mut visitor: PageVisitor,
        form: &JoinForm,
    ) -> Result<ChallengeStep, Refusal> {
        let Some(view) = &self.0 else { return Ok(ChallengeStep::Passed(visitor)) };
        let definition = &view.parts().concert.definition;
        if check_proofs(app, definition, &visitor.session).is_ok()
            || Box::pin(keeps_place(app, parts, view, &visitor.session, form)).await
        {
            return Ok(ChallengeStep::Passed(visitor));
        }

        if lacks_challenge(definition, &visitor.session) {
            match Box::pin(pass_challenge(app, parts, visitor, form)).await? {
                ChallengeStep::Passed(passed) => visitor = passed,
                asked => return Ok(asked),
            }
        }
        if lacks_human_check(app, definition, &visitor.session) {
            return Box::pin(pass_human_check(app, parts, view, visitor, form)).await;
        }
        Ok(ChallengeStep::Passed(visitor))
    }
}

/// Whether the form asks for no new place. The join or the list decides whether that is true.
async fn keeps_place(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
    session: &Session,
    form: &JoinForm,
) -> bool {
    if !parts.uri.path().ends_with("/join") {
        return !form.reservation.is_empty() || !form.entry_region.is_empty();
    }
    if !form.instead_of.is_empty() {
        return false;
    }
    for user in session.users() {
        let Ok(user) = buyer_hash(app, view, &user) else { return false };
        if matches!(app.queue.find_place(view.queue(), user).await, Ok(Some(_))) {
            return true;
        }
    }
    false
}

async fn pass_challenge(
    app: &AppState,
    parts: &Parts,
    visitor: PageVisitor,
    form: &JoinForm,
) -> Result<ChallengeStep, Refusal> {
    let is_repeated = !form.nonce.is_empty();
    if is_repeated {
        let solution =
            ChallengeSolution { nonce: form.nonce.clone(), solution: form.solution.clone() };
        match visitor.with_solution(app, &solution).await {
            Ok(visitor) => return Ok(ChallengeStep::Passed(visitor)),
            Err(refusal) if refusal.code() == Code::InvalidRequest => {}
            Err(refusal) => return Err(refusal),
        }
    }

    let request = PageRequest::of(app, parts).about_link(app, parts.uri.path());
    let html = render(&ChallengePage {
        page: step_frame(&request),
        challenge: new_challenge(app),
        fields: form.fields(),
        is_repeated,
    })?;
    Ok(ChallengeStep::Asked(visitor.remember(private_page(app, StatusCode::FORBIDDEN, html))))
}

async fn pass_human_check(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
    visitor: PageVisitor,
    form: &JoinForm,
) -> Result<ChallengeStep, Refusal> {
    let mut problem = app.human_check.is_none().then_some("human-check-away");
    if !form.human_check.is_empty() {
        problem = match visitor.with_human_check(app, parts, &form.human_check).await {
            Ok(visitor) => return Ok(ChallengeStep::Passed(visitor)),
            Err(refusal) if refusal.code() == Code::Forbidden => Some("human-check-refused"),
            Err(_) => Some("human-check-away"),
        };
    }

    let request = PageRequest::of(app, parts).about_link(app, parts.uri.path());
    let language = request.language();
    let ask = |to: String| language.fill("human-check-contact", [("contact", to.as_str().into())]);
    let html = render(&HumanCheckPage {
        page: step_frame(&request),
        concert: view.parts().concert.concert.as_str(),
        fields: form.fields(),
        problem: problem.map(|id| language.say(id)),
        contact: app.seller().contact.map(ask),
    })?;
    // With another status, the script of the concert's page would not open this one.
    let page = allow_human_check(app, true, private_page(app, StatusCode::FORBIDDEN, html));
    Ok(ChallengeStep::Asked(visitor.remember(page)))
}

fn step_frame<'a>(request: &'a PageRequest<'a>) -> PageFrame<'a> {
    let (heading, now) = (request.language().say("challenge"), Timestamp::from_ms(clock::now_ms()));
    PageFrame::new(request, heading, request.brand().name(), "open", now)
}

/// Asks the visitor to sign in, and then to return to the form with the same choices.
pub(crate) fn ask_to_sign_in(
    app: &AppState,
    parts: &Parts,
    form: &JoinForm,
) -> Result<Response, Refusal> {
    let request = PageRequest::of(app, parts);
    let back = request.link_with(parts.uri.path(), &form.to_query());
    let texts = ["sign-in-first", "sign-in-first-why"];
    offer_sign_in(app, &request, StatusCode::FORBIDDEN, texts, &back)
}
