//! Error pages: browsers that ask for a page get one, whichever part of the node refused them.
//!
//! The JSON API answers errors as problem documents. [`ProblemReader`] turns these into pages, also
//! those of other regions.

use askama::Template;
use axum::response::{IntoResponse, Redirect, Response};
use common::http::{NO_STORE, Refusal};
use documents::texts::HtmlText;
use http::header::{ACCEPT, ACCEPT_LANGUAGE, ALLOW, CONTENT_TYPE, RETRY_AFTER, SET_COOKIE};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, StatusCode, Uri};
use region_api::wire::ConcertState;
use region_api::{Code, Problem, ReservationId, Timestamp};

use crate::app::AppState;
use crate::concerts::concert_view::{JoinForm, is_sold_here, is_sold_out};
use crate::concerts::draw_notice::state_for_joins;
use crate::concerts::embed;
use crate::limits;
use crate::pages::frame::{PageFrame, PageRequest, page_headers, render};
use crate::pages::typed_links::correct_link;

/// Largest problem document that is read.
const PROBLEM_MAX_BYTES: usize = 16 * 1024;
/// Refresh interval while a place in the queue cannot be shown.
const AWAY_POLL_MS: u64 = 10_000;
/// Time until the script repeats a join during overload, seconds: a second attempt costs more than
/// the first one that it replaces.
const RESEND_AFTER_S: u64 = 5;

#[derive(Template)]
#[template(path = "problem.html")]
struct ProblemPage<'a> {
    page: PageFrame<'a>,
    why: HtmlText,
    form: Option<ProblemForm>,
}

/// A form with one button, which repeats a join or makes another one.
struct ProblemForm {
    action: String,
    fields: Vec<(String, String)>,
    why: Option<HtmlText>,
    button: HtmlText,
    /// The script sends the form after this time, seconds.
    resend_after_s: Option<u64>,
}

/// Subject of a failed request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ProblemSubject {
    Join,
    /// A place in the queue or a ticket.
    Reservation,
    Other,
}

impl ProblemSubject {
    fn of(path: &str) -> Self {
        match path {
            _ if path.ends_with("/join") => Self::Join,
            "/me" => Self::Reservation,
            _ if path.starts_with("/r/") || path.starts_with("/tickets/") => Self::Reservation,
            _ => Self::Other,
        }
    }
}

/// Remembers how a page was asked for, until its answer is known.
pub(crate) struct ProblemReader {
    uri: Uri,
    languages: Option<HeaderValue>,
}

impl ProblemReader {
    /// `None` for requests of programs.
    pub(crate) fn of(parts: &Parts) -> Option<Self> {
        let accepts_html =
            |value: &HeaderValue| value.to_str().is_ok_and(|text| text.contains("text/html"));
        let is_page = !parts.uri.path().starts_with("/v1/")
            && parts.headers.get_all(ACCEPT).iter().any(accepts_html);
        if !is_page {
            return None;
        }
        let languages = parts.headers.get(ACCEPT_LANGUAGE).cloned();
        Some(Self { uri: parts.uri.clone(), languages })
    }

    /// Whether the page for an overloaded node refreshes itself.
    pub(crate) fn is_refreshed(&self) -> bool {
        ProblemSubject::of(self.uri.path()) == ProblemSubject::Reservation
    }

    /// Replaces a problem document by a page. Returns every other answer as it is.
    pub(crate) async fn explain(self, app: &AppState, answer: Response) -> Response {
        let kind = answer.headers().get(CONTENT_TYPE);
        if kind.is_none_or(|kind| kind != Problem::CONTENT_TYPE) {
            return answer;
        }
        if answer.status() == StatusCode::NOT_FOUND
            && let Some(meant) = correct_link(&self.uri)
        {
            // HAProxy would count a 307 as a new session.
            return (page_headers(app, NO_STORE), Redirect::to(&meant)).into_response();
        }
        let (head, body) = answer.into_parts();
        let body = axum::body::to_bytes(body, PROBLEM_MAX_BYTES).await.unwrap_or_default();
        let problem = serde_json::from_slice(&body)
            .unwrap_or_else(|_| Problem::new(Code::Internal, "an unreadable problem document"));
        let (mut parts, ()) = http::Request::new(()).into_parts();
        parts.uri = self.uri;
        parts.headers.extend(self.languages.map(|languages| (ACCEPT_LANGUAGE, languages)));
        if let Some(card) = embed::explain_failure(app, &parts, head.status) {
            return card;
        }
        let request = PageRequest::of(app, &parts).about_link(app, parts.uri.path());
        let now = Timestamp::from_ms(app.catalog.now_ms());
        let away = AwayPlace::find(app, parts.uri.path()).await;
        let html = match away.filter(|_| problem.code == Code::Unavailable) {
            Some(away) => away.render(&request, now),
            None => render_problem(&request, ProblemSubject::of(parts.uri.path()), &problem, now),
        };
        match html {
            Ok(html) => {
                let mut headers = page_headers(app, NO_STORE);
                for name in [ALLOW, RETRY_AFTER, SET_COOKIE] {
                    for value in head.headers.get_all(&name) {
                        headers.append(name.clone(), value.clone());
                    }
                }
                (head.status, headers, html).into_response()
            }
            Err(refusal) => refusal.into_response(),
        }
    }
}

fn render_problem(
    request: &PageRequest<'_>,
    subject: ProblemSubject,
    problem: &Problem,
    now: Timestamp,
) -> Result<String, Refusal> {
    use ProblemSubject::{Join, Other, Reservation};
    let language = request.language();
    let retry_minutes = problem.retry_after_ms.unwrap_or_default().div_ceil(60_000).max(1);
    let (heading, why) = match (problem.code, subject) {
        (Code::NotFound | Code::MethodNotAllowed, _) => ("not-found", "not-found-why"),
        (Code::Forbidden, Join) => ("other-site", "other-site-why"),
        (Code::Unauthenticated | Code::Forbidden, _) => ("not-owner", "not-owner-why"),
        (Code::Overloaded, Join) => ("overloaded-join", "overloaded-why"),
        (Code::Overloaded, Reservation) => ("overloaded-place", "away-why"),
        (Code::Overloaded, Other) => ("overloaded", "overloaded-why"),
        (Code::Unavailable, Reservation) => ("away", "away-why"),
        (Code::Unavailable, _) => ("unavailable", "unavailable-why"),
        (Code::RateLimited, _) => ("too-soon", "too-soon-why"),
        (Code::Internal, _) => ("failed", "failed-why"),
        _ => ("too-late", "not-found-why"),
    };
    let heading = language.fill(heading, [("minutes", retry_minutes.into())]);
    let mut page = PageFrame::new(request, heading, request.brand().name(), "ended", now);
    if subject == Reservation && matches!(problem.code, Code::Overloaded | Code::Unavailable) {
        page = page.refreshing(AWAY_POLL_MS, false);
    }
    render(&ProblemPage { page, why: language.say(why), form: None })
}

/// A reservation whose region does not answer.
struct AwayPlace {
    since: Timestamp,
    /// The concert and the same choices, for joining here. `None` if that is not possible.
    other_place: Option<(String, JoinForm)>,
}

impl AwayPlace {
    async fn find(app: &AppState, path: &str) -> Option<Self> {
        let text = path.strip_prefix("/r/")?.split('/').next()?;
        let id = ReservationId::parse_for_routing(text, &app.keys.load()).ok()?;
        let since = app.peer_watch.lost_since(&id.region, limits::TAKEOVER_AFTER)?;
        let view = app.catalog.find(id.concert.as_str()).await.ok()??;
        let concert = view.concert(app.catalog.now_ms());
        let wished = view.product_names(&id.tiers);
        let tier = |at: usize| wished.get(at).map(ToString::to_string);
        let form = JoinForm {
            first: tier(0)?,
            second: tier(1).unwrap_or_default(),
            quantity: Some(id.quantity.into()),
            any_quantity: id.any_quantity,
            ..JoinForm::default()
        };
        let is_on_sale = state_for_joins(&concert, concert.as_of) == ConcertState::Open
            && (concert.has_tier_codes || !is_sold_out(&concert))
            && is_sold_here(&concert, app.code_flow.is_some());
        let other_place = is_on_sale.then(|| (format!("/concerts/{}/join", concert.concert), form));
        Some(Self { since, other_place })
    }

    fn render(self, request: &PageRequest<'_>, now: Timestamp) -> Result<String, Refusal> {
        let language = request.language();
        let page =
            PageFrame::new(request, language.say("away"), request.brand().name(), "away", now);
        let since = request.clock(self.since);
        render(&ProblemPage {
            page: page.refreshing(AWAY_POLL_MS, false),
            why: language.fill("away-since", [("time", (&since).into())]),
            form: self.other_place.map(|(path, form)| ProblemForm {
                action: request.link(&path),
                fields: form.fields(),
                why: Some(language.say("join-here-why")),
                button: language.say("join-here"),
                resend_after_s: None,
            }),
        })
    }
}

/// The answer to a join during overload: the script or a button repeats it with the same choices.
pub(crate) fn overloaded_join(
    app: &AppState,
    request: &PageRequest<'_>,
    form: &JoinForm,
) -> Result<Response, Refusal> {
    let form = ProblemForm {
        action: request.own_link(),
        fields: form.fields(),
        why: None,
        button: request.language().say("try-again"),
        resend_after_s: Some(RESEND_AFTER_S),
    };
    let html = render_notice(app, request, "overloaded-join", "overloaded-why", Some(form))?;
    let headers = HeaderMap::from_iter([(RETRY_AFTER, HeaderValue::from_static("2"))]);
    Ok((StatusCode::SERVICE_UNAVAILABLE, page_headers(app, NO_STORE), headers, html)
        .into_response())
}

/// The answer to a visitor whose browser refuses cookies. The form has to be filled in again.
pub(crate) fn cookies_needed(
    app: &AppState,
    request: &PageRequest<'_>,
) -> Result<Response, Refusal> {
    let html = render_notice(app, request, "cookies", "cookies-why", None)?;
    Ok((StatusCode::FORBIDDEN, page_headers(app, NO_STORE), html).into_response())
}

/// Renders a heading with an explanation.
fn render_notice(
    app: &AppState,
    request: &PageRequest<'_>,
    heading: &str,
    why: &str,
    form: Option<ProblemForm>,
) -> Result<String, Refusal> {
    let request = &request.clone().about_link(app, &request.own_link());
    let language = request.language();
    let now = Timestamp::from_ms(app.catalog.now_ms());
    let mut page =
        PageFrame::new(request, language.say(heading), request.brand().name(), "ended", now);
    page.is_live = form.is_some();
    render(&ProblemPage { page, why: language.say(why), form })
}
