//! `/r/{reservation}/billing-address`: the buyer changes the address on an issued invoice.
//!
//! The link in a mail is not enough for that, because it may have been forwarded.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::invoices::issued;
use region_api::wire::Invoice;
use region_api::{Code, Timestamp};
use std::sync::Arc;

use super::action::give_billing_address;
use crate::app::AppState;
use crate::pages::billing_form::BillingDraft;
use crate::pages::frame::{PageFrame, PageRequest, private_page, redirect, render};
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::{FoundReservation, OwnedReservation};
use crate::reservation::page::{IfLost, answer_form, find_to_change};
use crate::sessions::visitor::PageVisitor;

#[derive(askama::Template)]
#[template(path = "billing-address.html")]
struct BillingAddressPage<'a> {
    page: PageFrame<'a>,
    /// `None` after a refused correction.
    draft: Option<BillingDraft>,
    address: String,
    receipt: String,
}

/// `GET /r/{reservation}/billing-address`
pub(crate) async fn show_form(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let found =
        find_to_change(&app, &parts, &visitor, &text, Bytes::new(), IfLost::ShowPage).await?;
    let owned = match found {
        FoundReservation::Here(owned) => owned,
        FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
    };

    let list = issued::load(&app.db, owned.view.concert_id(), &owned.id).await?;
    let Some(invoice) = Invoice::valid_among(&list.invoices) else {
        return redirect(&receipt_link(&app, &parts, &text));
    };
    let draft = BillingDraft::new(invoice.buyer.clone().unwrap_or_default());
    Ok(visitor.remember(render_form(&app, &parts, &text, &owned, Some(draft))?))
}

/// `POST /r/{reservation}/billing-address`. An empty form changes nothing.
pub(crate) async fn change_address(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(&app, &parts, &text, &body, IfLost::ShowPage, async |visitor, owned| {
        let mut draft = BillingDraft::read(&body)?.unwrap_or_default();
        if !draft.check(app.pages.brand().has_e_invoices()) {
            return render_form(&app, &parts, &text, &owned, Some(draft));
        }

        if let Some(address) = draft.address() {
            match give_billing_address(&app, &owned, address).await {
                Err(refusal) if refusal.code() == Code::Conflict => {
                    return render_form(&app, &parts, &text, &owned, None);
                }
                given => given?,
            }
        }
        Ok(visitor.remember(redirect(&receipt_link(&app, &parts, &text))?))
    })
    .await
}

fn receipt_link(app: &AppState, parts: &Parts, signed_id: &str) -> String {
    PageRequest::of(app, parts).link(&format!("/r/{signed_id}/receipt"))
}

fn render_form(
    app: &AppState,
    parts: &Parts,
    signed_id: &str,
    owned: &OwnedReservation,
    draft: Option<BillingDraft>,
) -> Result<Response, Refusal> {
    let (request, now) = (
        PageRequest::of(app, parts).about_link(app, parts.uri.path()),
        Timestamp::from_ms(app.catalog.now_ms()),
    );
    let heading = request.language().say("billing-change");
    let title = owned.view.parts().concert.definition.title_in(&request.language().tag);
    let html = render(&BillingAddressPage {
        page: PageFrame::new(&request, heading, title, "sold", now),
        draft,
        address: request.own_link(),
        receipt: receipt_link(app, parts, signed_id),
    })?;
    Ok(private_page(app, StatusCode::OK, html))
}
