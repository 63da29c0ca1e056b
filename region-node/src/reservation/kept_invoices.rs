//! The documents of an order whose concert is archived or whose contact has ended.
//!
//! They are looked for only after a request was refused, so other requests pay nothing for them.

use axum::response::Response;
use common::http::Refusal;
use documents::concert_times::VenueClock;
use documents::invoice_view::InvoiceView;
use documents::invoice_xml::view_with_file;
use http::StatusCode;
use http::request::Parts;
use orders::settlement::invoice_recipients::{BuyerCredential, load_documents};
use region_api::order_link::OrderKey;
use region_api::wire::Invoice;
use region_api::{Code, ReservationId, Session, Timestamp};

use crate::app::AppState;
use crate::pages::frame::{PageFrame, PageRequest, key_in, private_page, render};
use crate::sessions::visitor::PageVisitor;

#[derive(askama::Template)]
#[template(path = "kept-invoices.html")]
struct KeptInvoicesPage<'a> {
    page: PageFrame<'a>,
    invoices: Vec<InvoiceView>,
}

/// The documents that a session or a key still opens. Returns `refusal` if there are none.
pub(crate) async fn load_or_refuse(
    app: &AppState,
    signed_id: &str,
    session: Option<&Session>,
    key: Option<OrderKey>,
    refusal: Refusal,
) -> Result<Vec<Invoice>, Refusal> {
    if !matches!(refusal.code(), Code::NotFound | Code::Forbidden) {
        return Err(refusal);
    }
    let id = ReservationId::parse(signed_id, &app.keys.load()).ok();
    let Some(id) = id.filter(|id| id.region == app.config.region) else { return Err(refusal) };
    let is_owner = session.is_some_and(|session| session.owns(&app.keys.load(), id.user));
    let credential = match key {
        _ if is_owner => BuyerCredential::Session,
        Some(key) => BuyerCredential::Link(key),
        None => return Err(refusal),
    };

    let found = load_documents(&app.db, &app.keys, &id, signed_id, credential).await?;
    if found.is_empty() { Err(refusal) } else { Ok(found) }
}

/// Shows the documents in place of a page of their order that was refused.
pub(super) async fn show_or_refuse(
    app: &AppState,
    parts: &Parts,
    signed_id: &str,
    refusal: Refusal,
) -> Result<Response, Refusal> {
    let session = PageVisitor::of(app, &parts.headers).map(|visitor| visitor.session);
    let key = key_in(&parts.uri);
    let invoices = load_or_refuse(app, signed_id, session.as_ref(), key, refusal).await?;

    let request = PageRequest::of(app, parts).for_order_link();
    let (language, now) = (request.language(), Timestamp::from_ms(app.catalog.now_ms()));
    let clock = VenueClock { language, zone: None, shop_zone: app.pages.time_zone() };
    let title = invoices.first().map_or("", |invoice| invoice.concert.title.as_str());
    let html = render(&KeptInvoicesPage {
        page: PageFrame::new(&request, language.say("kept-invoices"), title, "sold", now),
        invoices: invoices.iter().map(|invoice| view_with_file(clock, invoice)).collect(),
    })?;
    Ok(private_page(app, StatusCode::OK, html))
}
