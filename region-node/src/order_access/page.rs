//! `/r/{reservation}/access?key=…&then=…`: mails a one-time code, takes it, and leads to `then`.
//!
//! The page needs the key of the order link, so strangers can cause no mail and use no try. Opening
//! it changes nothing.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::HtmlText;
use http::StatusCode;
use http::request::Parts;
use orders::limits::{ACCESS_CODE_DIGITS, ACCESS_GRANT_LIFE, ACCESS_MAILS_PER_ORDER};
use orders::order_access::{ContactKey, OneTimeCode};
use region_api::{ReservationId, Session, Timestamp};
use std::sync::Arc;

use crate::app::AppState;
use crate::concerts::concert_view::ConcertFacts;
use crate::join::action::buyer_hash;
use crate::pages::frame::{
    PageFrame, PageRequest, key_in, private_page, query_value, redirect, redirect_with, render,
};
use crate::pages::mailbox_wait::MailboxWait;
use crate::problems::cookies_needed;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::{FoundReservation, OwnedReservation};
use crate::reservation::linked_order::find_with_key;
use crate::sessions::order_rights::is_granted;
use crate::sessions::visitor::{PageVisitor, check_same_site};

#[derive(askama::Template)]
#[template(path = "order-access.html")]
struct OrderAccessPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    why: HtmlText,
    effect: HtmlText,
    problem: Option<HtmlText>,
    /// Whether a code was sent that still works.
    has_code: bool,
    is_sent_again: bool,
    can_send: bool,
    address: String,
    back: String,
}

/// The page that follows the code. Anybody can put it into a link, so it must be one of ours.
fn target_path(then: Option<String>, signed_id: &str) -> String {
    let order = format!("/r/{signed_id}");
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"/-_".contains(&byte);
    then.filter(|path| path.starts_with(&order) || path.starts_with("/tickets/"))
        .filter(|path| path.bytes().all(is_plain))
        .unwrap_or(order)
}

/// Enough of an address for its owner to recognise it. The link may have been forwarded.
fn mask_address(email: &str) -> String {
    let (name, domain) = email.rsplit_once('@').unwrap_or_default();
    format!("{}…@{domain}", name.chars().take(1).collect::<String>())
}

/// Finds the order of the link. Leads a visitor who needs no code, or has no key, to the target.
async fn find_order(
    app: &AppState,
    parts: &Parts,
    signed_id: &str,
    target: &str,
    body: Bytes,
) -> Result<FoundReservation, Refusal> {
    let id = ReservationId::parse_for_routing(signed_id, &app.keys.load())?;
    if let Some(key) = key_in(&parts.uri)
        && let Some(found) = find_with_key(app, parts, id, signed_id, key, body).await?
    {
        return Ok(found);
    }
    redirect(&PageRequest::of(app, parts).link(target)).map(FoundReservation::Answered)
}

/// `GET /r/{reservation}/access`
pub(crate) async fn show_form(
    State(app): State<Arc<AppState>>,
    PathParam(signed_id): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let target = target_path(query_value(&parts, "then"), &signed_id);
    let order = match find_order(&app, &parts, &signed_id, &target, Bytes::new()).await? {
        FoundReservation::Here(order) => order,
        FoundReservation::Answered(answer) => return Ok(answer),
    };
    let access = ContactKey::of(order.view.concert_id(), &order.id).load_access(&app.db).await?;

    let request = PageRequest::of(&app, &parts).for_order_link().about_view(&order.view);
    let (language, now) = (request.language(), Timestamp::from_ms(app.catalog.now_ms()));
    let concert = order.view.whole_concert(now.ms()).translated(&language.tag);
    let address = mask_address(&access.email);
    let say = |id: &str| {
        let values = [
            ("address", address.as_str().into()),
            ("digits", ACCESS_CODE_DIGITS.into()),
            ("minutes", (ACCESS_MAILS_PER_ORDER.every.as_secs() / 60).into()),
            ("hours", (ACCESS_GRANT_LIFE.as_secs() / 3_600).into()),
        ];
        language.fill(id, values)
    };
    let (heading, why) = match (access.has_code, &app.mailer) {
        (true, _) => ("access-enter", "access-sent"),
        (false, Some(_)) => ("access", "access-how"),
        (false, None) => ("access", "find-no-mail"),
    };
    let result = query_value(&parts, "result");
    let problem = match (result.as_deref(), access.has_code) {
        (Some("limited"), _) => Some("access-too-often"),
        (Some("wrong"), true) => Some("access-wrong"),
        (Some("wrong"), false) => Some("access-ended"),
        _ => None,
    };

    let full = |wait: MailboxWait| {
        language.fill("access-mailbox-full", [("minutes", wait.minutes().into())])
    };
    let problem = request.mailbox_wait.map(full).or_else(|| problem.map(say));

    let mut page = PageFrame::new(&request, say(heading), &concert.title, "open", now);
    if problem.is_some() {
        page.title = language.fill("error-title", [("title", page.title.into())]);
    }
    let html = render(&OrderAccessPage {
        page,
        concert: ConcertFacts::new(&request, &concert),
        why: say(why),
        effect: say("access-effect"),
        problem,
        has_code: access.has_code,
        is_sent_again: result.as_deref() == Some("again"),
        can_send: app.mailer.is_some(),
        address: request.link_to_change(&target),
        back: request.link_with_key(&format!("/r/{signed_id}")),
    })?;
    Ok(private_page(&app, StatusCode::OK, html))
}

/// `POST /r/{reservation}/access`: tries the field `code`, or without it asks for a mail. A visitor
/// without a session first becomes a guest, and repeats the form: a browser that refuses cookies
/// would use the code up for nothing.
pub(crate) async fn take_form(
    State(app): State<Arc<AppState>>,
    PathParam(signed_id): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    ReservationId::parse_for_routing(&signed_id, &app.keys.load())?;
    let request = PageRequest::of(&app, &parts).for_order_link();
    let target = target_path(query_value(&parts, "then"), &signed_id);
    if request.order_link().is_none() {
        return redirect(&request.link(&target));
    }

    let form = request.link_to_change(&target);
    let Some(visitor) = PageVisitor::of(&app, &parts.headers) else {
        if query_value(&parts, "cookie").is_some() {
            return cookies_needed(&app, &request);
        }
        let again = redirect_with(StatusCode::TEMPORARY_REDIRECT, &format!("{form}&cookie=set"))?;
        return Ok(PageVisitor::new_guest(&app).remember(again));
    };
    let order = match find_order(&app, &parts, &signed_id, &target, body.clone()).await? {
        FoundReservation::Here(order) => order,
        FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
    };

    let contact = ContactKey::of(order.view.concert_id(), &order.id);
    let next = if let Some(typed) = read_field(&body, "code") {
        match try_code(&app, &visitor.session, &order, &typed).await? {
            true => request.link(&target),
            false => format!("{form}&result=wrong"),
        }
    } else if let Some(wait) = MailboxWait::find(&app, contact).await? {
        format!("{form}&{}", wait.to_parameter(app.catalog.now_ms()))
    } else if app.mailer.is_some() {
        match contact.request_code(&app.db).await? {
            true if read_field(&body, "again").is_some() => format!("{form}&result=again"),
            true => form,
            false => format!("{form}&result=limited"),
        }
    } else {
        form
    };
    Ok(visitor.remember(redirect(&next)?))
}

fn read_field(body: &[u8], name: &str) -> Option<String> {
    let field = url::form_urlencoded::parse(body).find(|(key, _)| key == name);
    field.map(|(_, value)| value.into_owned())
}

/// Returns whether the session may act on the order now. A text that cannot be a code uses no try.
async fn try_code(
    app: &AppState,
    session: &Session,
    OwnedReservation { id, view }: &OwnedReservation,
    typed: &str,
) -> Result<bool, Refusal> {
    let Some(code) = OneTimeCode::read(typed) else { return Ok(false) };
    let user = buyer_hash(app, view, &session.user)?;
    let contact = ContactKey::of(view.concert_id(), id);
    contact.try_code(&app.db, &code, user).await?;

    // Of a double click, the other request may have used the code.
    let access = contact.load_access(&app.db).await?;
    Ok(is_granted(app, session, &access))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_leads_only_to_pages_of_the_order_or_of_a_ticket() {
        for path in ["/r/A_b/refund", "/tickets/0a-1b/transfer"] {
            assert_eq!(target_path(Some(path.into()), "A_b"), path);
        }
        for path in ["", "//other.example", "/r/other", "/tickets/../sign-out", "/r/A_b\r\nx: y"] {
            assert_eq!(target_path(Some(path.into()), "A_b"), "/r/A_b", "{path:?}");
        }
    }
}
