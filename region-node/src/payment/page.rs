//! The form that leads to the provider's payment page.

use super::action;
use crate::app::AppState;
use crate::contact;
use crate::invoices::action::set_billing_address;
use crate::pages::contact_form::ContactDraft;
use crate::pages::frame::{PageRequest, redirect};
use crate::pages::price_form::{PriceForm, PriceNotice};
use crate::prices;
use crate::requests::handler_helpers::PathParam;
use crate::requests::peer_regions::SITE;
use crate::reservation::conditions;
use crate::reservation::home::OwnedReservation;
use crate::reservation::page::{IfLost, answer_form, show_draft, show_form_again};
use crate::reservation::reservation_lookup::{look_up, look_up_uncached};
use crate::ticket_names;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::header::HOST;
use http::request::Parts;
use orders::provider::ReturnUrls;
use region_api::Code;
use region_api::wire::{PaymentAnswer, ReservationStatus};
use std::sync::Arc;
use url::Url;

/// `POST /r/{reservation}/pay`: stores the prices and the address, if any, and leads to the
/// payment page. A buyer whose total or conditions have changed sees them first.
pub(crate) async fn pay(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(&app, &parts, &text, &body, IfLost::ShowPage, async |visitor, owned| {
        let page = PageRequest::of(&app, &parts);
        let language = &page.language().tag;
        let form = PriceForm::read(&body)?;
        let notice = prices::page::apply_form(&app, &parts, &owned, &form).await?.or_else(|| {
            let say = || Some(page.language().say("conditions-changed"));
            let have_changed = conditions::have_changed(&owned.view, language, &body);
            have_changed.then(|| PriceNotice { news: say(), ..PriceNotice::default() })
        });
        if notice.is_some()
            && let Some(page) =
                show_form_again(&app, &parts, &visitor, &owned, &text, &body, notice).await?
        {
            return Ok(page);
        }

        let mut draft = ContactDraft::read(&body)?;
        if !ticket_names::page::store_typed(&app, &owned, &text, &mut draft, language).await? {
            return show_draft(&app, &parts, &visitor, &owned, text.clone(), draft).await;
        }
        if draft.billing.as_mut().is_some_and(|billing| !billing.check(app.seller().e_invoices)) {
            return show_draft(&app, &parts, &visitor, &owned, text.clone(), draft).await;
        }
        if let Some(billing) = &draft.billing {
            match set_billing_address(&app, &owned, billing.address()).await {
                Err(refusal) if refusal.code() != Code::Conflict => return Err(refusal),
                // A hold that has ended gets no payment either.
                _ => {}
            }
        }
        if visitor.is_buyer(&app, &owned.id)
            && (!draft.is_empty() || lacks_address(&app, &owned, &body).await?)
        {
            let contact = match draft.check() {
                Ok(contact) => contact,
                Err(draft) => {
                    return show_draft(&app, &parts, &visitor, &owned, text.clone(), draft).await;
                }
            };
            contact::action::give_contact(&app, &owned, &text, &contact, language).await?;
        }

        let path = format!("/r/{text}");
        let own_page = page.link(&path);
        let return_urls = ReturnUrls {
            paid: return_url(&app, &parts, &page.link_with(&path, "from=payment"))?.into(),
            unpaid: return_url(&app, &parts, &own_page)?.into(),
        };
        let opening = open_payment_page(&app, &owned, &text, &return_urls, language, &form);
        let target = match opening.await {
            Ok(address) => address.unwrap_or(own_page),
            // Paid, ended or at other prices in the meantime, or not open yet: the reservation's
            // page says which.
            Err(refusal) if matches!(refusal.code(), Code::Conflict | Code::Overloaded) => own_page,
            Err(refusal) => return Err(refusal),
        };
        Ok(visitor.renewed(&app).remember(redirect(&target)?))
    })
    .await
}

/// Whether the form has the field for an address, and the hold has none yet. Without that field,
/// the order gets the address that the provider has.
async fn lacks_address(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    form: &[u8],
) -> Result<bool, Refusal> {
    let has_field = url::form_urlencoded::parse(form).any(|(name, _)| name == "email");
    if app.mailer.is_none() || !has_field || look_up(app, view, id).await?.has_contact() {
        return Ok(false);
    }
    // Another node may have stored the address a moment ago.
    let lookup = look_up_uncached(app, view, id).await?;
    Ok(lookup.status() == ReservationStatus::Held && !lookup.has_contact())
}

/// Complete address of a link, for the way back from the payment page. It has the same name of this
/// site as before, which all regions share: the cookies belong to that name.
pub(crate) fn return_url(app: &AppState, parts: &Parts, link: &str) -> Result<Url, Refusal> {
    let site = parts.headers.get(SITE).or_else(|| parts.headers.get(HOST));
    let site = site.and_then(|site| site.to_str().ok()).unwrap_or_default();
    let scheme = if app.config.uses_https() { "https" } else { "http" };
    Url::parse(&format!("{scheme}://{site}{link}")).map_err(|error| Refusal::invalid("host", error))
}

/// Opens the payment and returns the address where the buyer pays. `None` if the tickets are free:
/// they are then sold.
async fn open_payment_page(
    app: &Arc<AppState>,
    owned: &OwnedReservation,
    text: &str,
    return_urls: &ReturnUrls,
    language: &str,
    form: &PriceForm,
) -> Result<Option<String>, Refusal> {
    let payment = action::open_payment(
        app,
        owned,
        text,
        Some(return_urls),
        Some(language),
        form.shown_amount,
    )
    .await?;
    match payment.checkout_url {
        Some(address) => Ok(Some(address)),
        None if payment.intent == PaymentAnswer::FREE => Ok(None),
        None => Err(Refusal::unavailable(
            "the payment provider has no payment page",
            "no checkout_url in the provider's answer",
        )),
    }
}
