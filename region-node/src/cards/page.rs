//! The form that leads to the provider's page for a card, and the way back from there.

use super::action::{self, CardPageOptions};
use crate::app::AppState;
use crate::contact::action::lacks_address;
use crate::pages::contact_form::ContactDraft;
use crate::pages::frame::{PageRequest, redirect};
use crate::payment::page::return_url;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::card_view::find_card_entry;
use crate::reservation::conditions;
use crate::reservation::home::FoundReservation;
use crate::reservation::page::{IfLost, answer_form, back, find_to_change, show_draft};
use crate::sessions::visitor::PageVisitor;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use orders::provider::ReturnUrls;
use region_api::Code;
use std::sync::Arc;

/// `POST /r/{reservation}/card`: stores the consent, and leads to the provider's page.
pub(crate) async fn save_card(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(&app, &parts, &text, &body, IfLost::ShowPage, async |visitor, owned| {
        let page = PageRequest::of(&app, &parts);
        let own_page = page.link(&format!("/r/{text}"));
        // A card counts for all entries of its user, and a one-time code for only one of them.
        if !visitor.is_buyer(&app, &owned.id) {
            return Err(Refusal::new(Code::Forbidden, "only the buyer can save a card"));
        }
        if lacks_address(&app, &owned).await? {
            let draft = ContactDraft::default().asking_for_address();
            return show_draft(&app, &parts, &visitor, &owned, text.clone(), draft).await;
        }
        if conditions::have_changed(&owned.view, &page.language().tag, &body) {
            return Ok(visitor.remember(redirect(&own_page)?));
        }
        let options = CardPageOptions {
            return_urls: own_return_urls(&app, &parts, &text)?,
            language: Some(&page.language().tag),
            shown_amount: read_amount(&body)?,
        };
        let target = match action::save_card(&app, &owned, options).await {
            Ok(answer) => answer.checkout_url.unwrap_or(own_page),
            // The entry has closed or ended in the meantime: the reservation's page says which.
            Err(refusal) if refusal.code() == Code::Conflict => own_page,
            Err(refusal) => return Err(refusal),
        };
        Ok(visitor.renewed(&app).remember(redirect(&target)?))
    })
    .await
}

/// `GET /r/{reservation}/card`: the buyer is back from the provider, maybe before its webhook.
pub(crate) async fn return_with_card(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    if let Ok(visitor) = PageVisitor::known(&app, &parts.headers) {
        let found = find_to_change(&app, &parts, &visitor, &text, Bytes::new(), IfLost::ShowPage);
        match found.await? {
            FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
            FoundReservation::Here(owned) => {
                // After a failure, the webhook or a later check finds the card.
                if let Ok(entry) = find_card_entry(&app, &owned)
                    && let Err(error) = app.payments.check_card(&entry.draw.name, entry.user).await
                {
                    tracing::warn!(%error, "cards.check_postponed");
                }
            }
        }
    }
    back(State(app), PathParam(text), parts).await
}

/// The ways back to the reservation's page.
pub(super) fn own_return_urls(
    app: &AppState,
    parts: &Parts,
    text: &str,
) -> Result<ReturnUrls, Refusal> {
    let page = PageRequest::of(app, parts);
    Ok(ReturnUrls {
        paid: return_url(app, parts, &page.link(&format!("/r/{text}/card")))?.into(),
        unpaid: return_url(app, parts, &page.link(&format!("/r/{text}")))?.into(),
    })
}

/// The highest charge that the form has shown.
fn read_amount(body: &[u8]) -> Result<Option<i64>, Refusal> {
    let field = url::form_urlencoded::parse(body).find(|(name, _)| name == "amount");
    let parse = |text: &str| text.parse().ok().filter(|amount| *amount >= 0);
    let invalid = || Refusal::invalid("amount", "must be a whole number of minor units");
    field.map(|(_, text)| parse(&text).ok_or_else(invalid)).transpose()
}
