//! The form that asks a buyer for an address, and a waiting one for the names on the tickets.

use super::action;
use crate::app::AppState;
use crate::pages::contact_form::ContactDraft;
use crate::pages::frame::{PageRequest, redirect};
use crate::pages::mailbox_wait::MailboxWait;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::page::{IfLost, answer_form, show_draft};
use crate::ticket_names;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use region_api::Code;
use std::sync::Arc;

/// The buttons of the form. Each also stores what was typed for the other.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PressedButton {
    Contact,
    Names,
}

/// `POST /r/{reservation}/contact`. The address of the page then says that the answer was
/// accepted, but never contains it.
pub(crate) async fn give_contact(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    store_form(&app, &parts, &text, &body, PressedButton::Contact).await
}

/// `POST /r/{reservation}/names`
pub(crate) async fn give_names(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    store_form(&app, &parts, &text, &body, PressedButton::Names).await
}

async fn store_form(
    app: &Arc<AppState>,
    parts: &Parts,
    text: &str,
    body: &Bytes,
    button: PressedButton,
) -> Result<Response, Refusal> {
    answer_form(app, parts, text, body, IfLost::Refuse, async |visitor, owned| {
        let (page, mut draft) = (PageRequest::of(app, parts), ContactDraft::read(body)?);
        let language = &page.language().tag;
        let has_contact = button == PressedButton::Contact || !draft.is_empty();
        // A mistyped address must not let its reader take the order's mails from the buyer.
        if has_contact && !visitor.is_buyer(app, &owned.id) {
            return Err(Refusal::new(Code::Forbidden, "only the buyer can change the address"));
        }

        if (draft.names.has_text() || !has_contact)
            && !ticket_names::page::store_typed(app, &owned, text, &mut draft, language).await?
        {
            return show_draft(app, parts, &visitor, &owned, text.to_owned(), draft).await;
        }
        let mut given = if has_contact { "contact=given" } else { "names=given" }.to_owned();
        if has_contact {
            let contact = match draft.check() {
                Ok(contact) => contact,
                Err(draft) => {
                    return show_draft(app, parts, &visitor, &owned, text.to_owned(), draft).await;
                }
            };
            action::give_contact(app, &owned, text, &contact, language).await?;
            if let Some(mailer) = &app.mailer {
                let (concert_id, entry) = (owned.view.concert_id(), owned.id.entry.to_i64());
                let address = contact.address()?;
                let wait = mailer.find_mailbox_wait(concert_id, entry, address.as_str());
                if let Some(wait) = Box::pin(wait).await?.map(MailboxWait) {
                    given = format!("{given}&{}", wait.to_parameter(app.catalog.now_ms()));
                }
            }
        }
        Ok(visitor.remember(redirect(&page.link_with(&format!("/r/{text}"), &given))?))
    })
    .await
}
