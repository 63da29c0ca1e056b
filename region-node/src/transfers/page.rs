//! `/tickets/{ticket}/transfer`: the owner makes and withdraws a link.
//! `/tickets/{ticket}/accept?key=…`: that link.
//!
//! Opening the link changes nothing and begins no session, so mail programs may load it in advance.
//! Only its form accepts the ticket.

use askama::Template;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::price_texts::product_title;
use documents::seat_texts::SeatTexts;
use http::header::REFERRER_POLICY;
use http::request::Parts;
use http::{HeaderValue, StatusCode};
use orders::payments::refunds::returns::may_return;
use orders::tickets::sql::owner_contacts::OwnerContact;
use orders::tickets::transfers::{TransferError, TransferObstacle, TransferableTicket};
use region_api::wire::{Concert, SoldTicket, Ticket};
use region_api::{EmailAddress, Timestamp, TransferKey};
use std::sync::Arc;

use super::action::{
    FoundTicket, TransferRequest, accept_url, load_rights, needs_address, needs_name,
    prepare_acceptance,
};
use crate::app::AppState;
use crate::concerts::concert_view::ConcertFacts;
use crate::concerts::lookup;
use crate::pages::contact_form::{ContactDraft, address_problem};
use crate::pages::frame::{
    PageFrame, PageRequest, key_in, private_page, query_value, redirect, redirect_with, render,
};
use crate::pages::name_fields::NameFields;
use crate::problems::cookies_needed;
use crate::requests::handler_helpers::PathParam;
use crate::sessions::order_rights;
use crate::sessions::visitor::{PageVisitor, check_same_site};
use crate::tickets::ticket_view::ticket_link;

/// What a page about a transfer offers.
enum TransferStep {
    /// The form that makes a link. With `true`, one was withdrawn just now.
    Offer(bool),
    /// The open link, and the form that withdraws it.
    Withdraw(String),
    /// The form that accepts the ticket, with its address, and a field for the name if it has one.
    Accept(String, Option<NameFields>),
    /// Only an explanation, with the id of its text.
    Explain(&'static str),
}

#[derive(Template)]
#[template(path = "transfer.html")]
struct TransferPage<'a> {
    page: PageFrame<'a>,
    /// `None` for visitors who have neither the ticket nor its key.
    ticket: Option<TicketFacts>,
    step: TransferStep,
    /// The owner's page of the ticket.
    back: Option<String>,
    sends_mails: bool,
    needs_address: bool,
}

impl TransferPage<'_> {
    fn binds_full_price(&self) -> bool {
        self.ticket.as_ref().is_some_and(|ticket| ticket.binds_full_price)
    }
}

struct TicketFacts {
    concert: ConcertFacts,
    tier: String,
    /// Title of a price category, which may need a proof at the door.
    category: Option<String>,
    seats: Option<SeatTexts>,
    /// Whether its transfer keeps the buyer from returning the last full-price ticket.
    binds_full_price: bool,
}

impl TicketFacts {
    fn new(request: &PageRequest<'_>, concert: &Concert, sold: &Ticket, now: Timestamp) -> Self {
        let needs_full_price = sold.line.as_ref().is_some_and(|line| line.needs_full_price);
        let category = sold.line.as_ref().and_then(|line| line.title.as_deref());
        let translation = concert.translations.of(&request.language().tag);
        Self {
            concert: ConcertFacts::of_ticket(request, concert, Some(&sold.tier)),
            tier: product_title(concert, &sold.tier),
            category: category.map(|title| translation.text(title).to_owned()),
            seats: SeatTexts::new(request.language(), &sold.seat),
            binds_full_price: needs_full_price
                && !sold.is_given_away()
                && may_return(concert, &sold.tier, now),
        }
    }
}

/// Renders a step about a ticket that the visitor may see.
async fn show_step(
    app: &AppState,
    request: &PageRequest<'_>,
    sold: &SoldTicket,
    step: TransferStep,
    back: Option<String>,
) -> Result<Response, Refusal> {
    let now = Timestamp::from_ms(app.catalog.now_ms());
    let view = lookup::find_concert(app, sold.concert.as_str()).await?;
    let concert = view.whole_concert(now.ms()).translated(&request.language().tag);
    let request = &request.about(&concert);
    let (heading, state) = match step {
        TransferStep::Offer(_) => ("transfer", "sold"),
        TransferStep::Withdraw(_) => ("transfer-open", "sold"),
        TransferStep::Accept(..) => ("accept", "sold"),
        TransferStep::Explain(_) => ("transfer-impossible", "ended"),
    };
    let needs_address = needs_address(app, sold).await?;
    let html = render(&TransferPage {
        page: PageFrame::new(request, request.language().say(heading), &concert.title, state, now),
        ticket: Some(TicketFacts::new(request, &concert, &view.show_ticket(sold), now)),
        step,
        back,
        sends_mails: app.mailer.is_some(),
        needs_address,
    })?;
    Ok(page_with_key(app, StatusCode::OK, html))
}

/// Explains an obstacle, without a word about the ticket.
fn show_obstacle(
    app: &AppState,
    request: &PageRequest<'_>,
    obstacle: TransferObstacle,
) -> Result<Response, Refusal> {
    let (heading, status) = match obstacle {
        TransferObstacle::GivenAway => ("transfer-given", StatusCode::OK),
        TransferObstacle::LinkEnded => ("accept-ended", StatusCode::GONE),
        _ => ("transfer-impossible", StatusCode::CONFLICT),
    };
    let (heading, now) = (request.language().say(heading), app.catalog.now_ms());
    let html = render(&TransferPage {
        page: PageFrame::new(
            request,
            heading,
            request.brand().name(),
            "ended",
            Timestamp::from_ms(now),
        ),
        ticket: None,
        step: explain(obstacle),
        back: None,
        sends_mails: false,
        needs_address: false,
    })?;
    Ok(page_with_key(app, status, html))
}

fn explain(obstacle: TransferObstacle) -> TransferStep {
    TransferStep::Explain(match obstacle {
        TransferObstacle::NotAllowed => "transfer-not-allowed",
        TransferObstacle::DoorsOpen => "transfer-too-late",
        TransferObstacle::Used => "transfer-used",
        TransferObstacle::Void => "transfer-void",
        TransferObstacle::RegionLost => "transfer-region-lost",
        TransferObstacle::GivenAway => "transfer-given-why",
        TransferObstacle::LinkEnded => "accept-ended-why",
    })
}

/// A page whose address is no request's referrer, also not on this site.
fn page_with_key(app: &AppState, status: StatusCode, html: String) -> Response {
    let mut page = private_page(app, status, html);
    page.headers_mut().insert(REFERRER_POLICY, HeaderValue::from_static("strict-origin"));
    page
}

/// Answers a visitor who has a session, in the region that sold the ticket.
async fn answer_visitor(
    app: &AppState,
    parts: &Parts,
    visitor: &PageVisitor,
    (ticket, body): (&str, Bytes),
    answer: impl AsyncFnOnce(TransferableTicket<'_>) -> Result<Response, Refusal>,
) -> Result<Response, Refusal> {
    let request = TransferRequest { app, parts, ticket, token: Some(&visitor.token), body };
    Ok(visitor.remember(match request.find().await? {
        FoundTicket::Here(ticket) => answer(*ticket).await?,
        FoundTicket::Answered(forwarded) => forwarded,
    }))
}

/// `GET /tickets/{ticket}/transfer`
pub(crate) async fn show_offer(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    answer_visitor(&app, &parts, &visitor, (&id, Bytes::new()), async |ticket| {
        let (request, state) = (PageRequest::of(&app, &parts), ticket.state().await?);
        let rights = load_rights(&app, &visitor.session, &ticket.sold).await?;
        match state.check_owner(|user| rights.acts_as(user)) {
            Err(TransferError::Refused(obstacle)) => {
                return show_obstacle(&app, &request, obstacle);
            }
            other => other?,
        }
        let sold = &ticket.sold;
        let step = match (state.obstacle, state.key) {
            // A link that is open can be withdrawn, also while nobody can accept it.
            (None | Some(TransferObstacle::NotAllowed), Some(key)) => {
                TransferStep::Withdraw(accept_url(&app, &parts, sold.ticket_id, key)?)
            }
            (Some(obstacle), _) => explain(obstacle),
            (None, None) => TransferStep::Offer(query_value(&parts, "withdrawn").is_some()),
        };
        let back = ticket_link(&request, &sold.clone().without_order().show(), "");
        show_step(&app, &request, sold, step, Some(back)).await
    })
    .await
}

/// `POST /tickets/{ticket}/transfer`: makes a link, or ends it if the form has `withdraw`.
pub(crate) async fn change_offer(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let withdraws = url::form_urlencoded::parse(&body).any(|(name, _)| name == "withdraw");
    answer_visitor(&app, &parts, &visitor, (&id, body), async |ticket| {
        let request = PageRequest::of(&app, &parts);
        let rights = load_rights(&app, &visitor.session, &ticket.sold).await?;
        let path = format!("/tickets/{}/transfer", ticket.sold.ticket_id);
        let changed = match withdraws {
            true => ticket.withdraw(|user| rights.acts_as(user), &*app.services).await,
            false => ticket.offer(|user| rights.acts_as(user), &*app.services).await.map(drop),
        };
        match changed {
            Ok(()) if withdraws => redirect(&request.link_with(&path, "withdrawn")),
            // The page says why the ticket cannot be transferred.
            Ok(()) | Err(TransferError::Refused(_)) => redirect(&request.link(&path)),
            Err(error) => Err(error.into()),
        }
    })
    .await
}

/// The address of the request's own page, with the key and further options.
fn link_with_key(request: &PageRequest<'_>, parts: &Parts, more: &str) -> String {
    let key = key_in(&parts.uri).map(|key| key.to_parameter()).unwrap_or_default();
    request.link_with(parts.uri.path(), &format!("{key}{more}"))
}

/// Leads the owner of a ticket to its page.
async fn lead_to_ticket(
    app: &AppState,
    request: &PageRequest<'_>,
    visitor: &PageVisitor,
    ticket: &TransferableTicket<'_>,
) -> Result<Response, Refusal> {
    let sold = order_rights::find_ticket(app, &visitor.session, ticket.sold.ticket_id).await?;
    redirect(&ticket_link(request, &sold.show(), ""))
}

/// `GET /tickets/{ticket}/accept?key=…`
pub(crate) async fn show_link(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::of(&app, &parts.headers);
    let token = visitor.as_ref().map(|visitor| visitor.token.as_str());
    let request =
        TransferRequest { app: &app, parts: &parts, ticket: &id, token, body: Bytes::new() };
    let answer = match request.find().await? {
        FoundTicket::Here(ticket) => {
            show_link_here(&app, &parts, visitor.as_ref(), &ticket).await?
        }
        FoundTicket::Answered(forwarded) => forwarded,
    };
    Ok(match visitor {
        Some(visitor) => visitor.remember(answer),
        None => answer,
    })
}

async fn show_link_here(
    app: &AppState,
    parts: &Parts,
    visitor: Option<&PageVisitor>,
    ticket: &TransferableTicket<'_>,
) -> Result<Response, Refusal> {
    let (request, state) = (PageRequest::of(app, parts), ticket.state().await?);
    let owner = match visitor {
        Some(visitor) => {
            let rights = load_rights(app, &visitor.session, &ticket.sold).await?;
            state.check_owner(|user| rights.acts_as(user)).is_ok().then_some(visitor)
        }
        None => None,
    };
    match (owner, state.check_key(key_in(&parts.uri).map(TransferKey::from))) {
        // The owner tries the link out.
        (Some(_), Ok(())) => {
            redirect(&request.link(&format!("/tickets/{}/transfer", ticket.sold.ticket_id)))
        }
        // The new owner opens it again.
        (Some(owner), Err(_)) => lead_to_ticket(app, &request, owner, ticket).await,
        (None, Ok(())) => {
            let typed = parts.extensions.get::<ContactDraft>().cloned().unwrap_or_default().names;
            let names = needs_name(app, ticket).await?;
            let names = names.then(|| NameFields::for_new_owner(request.language(), &typed));
            let step = TransferStep::Accept(link_with_key(&request, parts, ""), names);
            show_step(app, &request, &ticket.sold, step, None).await
        }
        (None, Err(obstacle)) => show_obstacle(app, &request, obstacle),
    }
}

/// `POST /tickets/{ticket}/accept?key=…`. A visitor without a session first becomes a guest, and
/// repeats the form: a browser that refuses cookies would take the ticket and lose it.
pub(crate) async fn accept(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    mut parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let mut draft = ContactDraft::read(&body)?;
    let name = draft.names.check().and_then(|names| names.into_iter().next());
    let email = (!draft.is_empty()).then(|| draft.email.parse::<EmailAddress>()).transpose();
    let problem = email.as_ref().err().copied().map(address_problem);
    parts.extensions.insert(ContactDraft { problem, ..draft });
    let request = PageRequest::of(&app, &parts);
    let Some(visitor) = PageVisitor::of(&app, &parts.headers) else {
        if query_value(&parts, "cookie").is_some() {
            return cookies_needed(&app, &request);
        }
        let again = link_with_key(&request, &parts, "&cookie=set");
        let answer = redirect_with(StatusCode::TEMPORARY_REDIRECT, &again)?;
        return Ok(PageVisitor::new_guest(&app).remember(answer));
    };

    answer_visitor(&app, &parts, &visitor, (&id, body.clone()), async |ticket| {
        let Ok(email) = email.clone() else {
            return show_link_here(&app, &parts, Some(&visitor), &ticket).await;
        };
        if email.is_none() && needs_address(&app, &ticket.sold).await? {
            let mut parts = parts.clone();
            parts.extensions.insert(ContactDraft::read(&body)?.asking_for_address());
            return show_link_here(&app, &parts, Some(&visitor), &ticket).await;
        }
        let is_named = needs_name(&app, &ticket).await?;
        if is_named && name.is_none() {
            return show_link_here(&app, &parts, Some(&visitor), &ticket).await;
        }
        let ticket = ticket.with_new_name(name.clone().filter(|_| is_named));
        let language = request.language().tag.clone();
        let contact = email.map(|email| OwnerContact { email, language });
        let (key, session) = (key_in(&parts.uri).map(TransferKey::from), &visitor.session);
        let user = prepare_acceptance(&app, session, &ticket).await?;
        let rights = load_rights(&app, session, &ticket.sold).await?;
        match ticket
            .accept_with(contact.as_ref(), key, user, |user| rights.acts_as(user), &*app.services)
            .await
        {
            Ok(()) => lead_to_ticket(&app, &request, &visitor, &ticket).await,
            Err(TransferError::Refused(obstacle)) => show_obstacle(&app, &request, obstacle),
            Err(error) => Err(error.into()),
        }
    })
    .await
}
