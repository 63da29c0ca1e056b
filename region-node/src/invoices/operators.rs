//! The operators' routes: a document by its number, those of a period, and a correction.

use axum::Extension;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::ShopLanguages;
use documents::{invoice_pdf, invoice_xml};
use http::{HeaderMap, StatusCode};
use orders::export::load_period_page;
use orders::invoices::correction::Corrector;
use orders::invoices::{issued, numbered_order};
use orders::limits::EXPORT_PAGE_LINES;
use region_api::export::InvoicePeriod;
use region_api::wire::InvoiceCorrection;
use region_api::{Code, OrderNumber};
use std::sync::Arc;

use super::action;
use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// `GET /v1/invoices/{number}/pdf`, in the language of `Accept-Language`.
pub(crate) async fn get_pdf(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(number): PathParam,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    let invoice = issued::load_for_operator(&app.db, &number, &operator).await?;
    let invoice = invoice.ok_or_else(|| Refusal::not_found("invoice or credit note"))?;

    let language = ShopLanguages::current().for_operator(&headers);
    let zone = app.pages.time_zone().clone();
    let file = invoice_pdf::render(invoice, language, zone).await.map_err(Refusal::internal)?;
    let headers =
        [("content-type", "application/pdf"), ("content-language", language.tag.as_str())];
    Ok((headers, file).into_response())
}

/// `GET /v1/invoices/{number}/xml`, in the language of `Accept-Language`.
pub(crate) async fn get_xml(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(number): PathParam,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    let invoice = issued::load_for_operator(&app.db, &number, &operator).await?;
    let invoice = invoice.ok_or_else(|| Refusal::not_found("invoice or credit note"))?;

    let language = ShopLanguages::current().for_operator(&headers);
    let file = invoice_xml::write(&invoice, language, app.pages.time_zone())
        .map_err(|why| Refusal::new(Code::Conflict, format!("there is no XML file: {why}")))?;
    let headers =
        [("content-type", invoice_xml::MEDIA_TYPE), ("content-language", language.tag.as_str())];
    Ok((headers, file).into_response())
}

/// `GET /v1/invoices?from=&to=&after=`
pub(crate) async fn list_period(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    period: Result<Query<InvoicePeriod>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(period) = period.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let (region, shop_zone) = (&app.config.region, app.shop_zone());
    let page = load_period_page(&app.db, region, &period, &operator, shop_zone, EXPORT_PAGE_LINES);
    Ok(json_response(StatusCode::OK, &page.await?))
}

/// `POST /v1/concerts/{concert}/orders/{number}/correct-invoice`
pub(crate) async fn correct_invoice(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    path: Result<Path<(String, String)>, PathRejection>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let Path((concert, number)) = path.map_err(|_| Refusal::not_found("order"))?;
    let correction: InvoiceCorrection = region_api::body::parse(&body)?;
    let number =
        number.parse::<OrderNumber>().map_err(|error| Refusal::invalid("number", error))?;
    // Without them, a number fits an order of nearly every concert, and documents are final.
    if !number.has_check_letters() {
        return Err(Refusal::invalid("number", "lacks its last four letters; the export has them"));
    }

    let concert = parse_concert_name(&concert)?;
    let order = numbered_order::find(&app.db, &app.config.region, &concert, &number).await?;
    let order = order.ok_or_else(|| Refusal::not_found("order"))?;
    let corrector = Corrector::Operator(&operator);
    let corrected =
        action::correct_invoice(&app, order.concert_id, order.entry, &correction, corrector);
    Ok(json_response(StatusCode::OK, &corrected.await?))
}
