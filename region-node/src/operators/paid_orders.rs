//! The routes with which staff find a paid order and help its buyer.

use axum::Router;
use axum::extract::{FromRequestParts, Path, State};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use common::routing::{get, post, put};
use documents::ticket_pdf::TicketPdf;
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use orders::back_office::changes::{OrderChangeError, OrderEditor};
use orders::back_office::details::StaffOrder;
use orders::back_office::{search, till};
use orders::history::order_state;
use orders::notifications::sql::contact::load_guest_name;
use orders::payments::refunds::sql::hand_refunds::{HandPayment, PaidByHand, record_paid};
use orders::payments::refunds::sql::manual_refund::RefundRequester;
use orders::payments::refunds::sql::preview::preview_refund;
use region_api::wire::reversal::RefundActionAnswer;
use region_api::wire::till::PayBackRequest;
use region_api::wire::{
    AddressChange, NameChange, OrderSearch, RefundOrderAnswer, RefundPreviewRequest, ResendRequest,
    Ticket, TicketStatus, VoidRequest,
};
use region_api::{Code, Entry, Money, OrderNumber};
use std::sync::Arc;
use store::concerts::concert_lock::FencingSource as _;

use crate::app::AppState;
use crate::concerts::lookup::{find_concert, parse_concert_name};
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::json_response;
use crate::tickets::action::wait_for_backup_report;

/// The routes of this file.
pub(crate) fn routes() -> Router<Arc<AppState>> {
    Router::new()
        .route("/v1/orders/search", post(search_orders))
        .route("/v1/till", get(get_till))
        .route("/v1/concerts/{concert}/orders/{number}/refund-preview", post(get_refund_preview))
        .route("/v1/concerts/{concert}/orders/{number}/undo", post(undo_sale))
        .route("/v1/concerts/{concert}/orders/{number}/pay-back", post(pay_back))
        .route("/v1/concerts/{concert}/orders/{number}/details", get(get_details))
        .route("/v1/concerts/{concert}/orders/{number}/pdf", get(get_pdf))
        .route("/v1/concerts/{concert}/orders/{number}/resend", post(resend_tickets))
        .route("/v1/concerts/{concert}/orders/{number}/contact", put(change_address))
        .route("/v1/concerts/{concert}/orders/{number}/name", put(rename_ticket))
        .route("/v1/concerts/{concert}/orders/{number}/seats", put(super::other_seats::put_seats))
        .route("/v1/concerts/{concert}/orders/{number}/void", post(void_tickets))
}

/// The order in the path of a request, and the operator who asks.
pub(super) struct RequestedOrder {
    pub(super) app: Arc<AppState>,
    pub(super) view: Arc<ConcertView>,
    pub(super) order: StaffOrder,
    operator: String,
}

impl FromRequestParts<Arc<AppState>> for RequestedOrder {
    type Rejection = Refusal;

    async fn from_request_parts(parts: &mut Parts, app: &Arc<AppState>) -> Result<Self, Refusal> {
        let path = Path::<(String, String)>::from_request_parts(parts, app).await;
        let Path((concert, number)) = path.map_err(|_| Refusal::not_found("order"))?;
        let number =
            number.parse::<OrderNumber>().map_err(|error| Refusal::invalid("number", error))?;
        let operator = parts.extensions.get::<OperatorName>().map(|name| name.0.to_string());
        let operator = operator.ok_or_else(|| Refusal::internal("no operator"))?;

        let (name, view) = (parse_concert_name(&concert)?, find_concert(app, &concert).await?);
        let (region, is_whole) = (&app.config.region, number.has_check_letters());
        let order =
            StaffOrder::find(&app.db, &app.tickets, region, view.concert_id(), &name, number);
        match Box::pin(order).await? {
            Some(order) => Ok(Self { app: app.clone(), view, order, operator }),
            None if is_whole => Err(Refusal::not_found("paid order")),
            None => {
                Err(Refusal::invalid("number", "lacks its last four letters; a search finds them"))
            }
        }
    }
}

impl RequestedOrder {
    pub(super) fn editor(&self) -> OrderEditor<'_> {
        let fencing = self.app.services.fencing_token(self.view.concert_id());
        let are_doors_open =
            self.view.are_doors_open(self.order.first().tier.as_str(), self.app.catalog.now_ms());
        let (db, order, operator) = (&self.app.db, &self.order, &self.operator);
        OrderEditor { db, order, operator, fencing, are_doors_open }
    }
}

async fn search_orders(State(app): State<Arc<AppState>>, body: Bytes) -> Result<Response, Refusal> {
    let mut asked: OrderSearch = region_api::body::parse(&body)?;
    if let Some(code) = app.tickets.verify_code(&asked.search) {
        asked.search = code.ticket.to_string();
    }

    orders::revenue::catch_up(&app.db, &app.shop_zone()).await?;
    let list = search::find(&app.db, &app.config.region, &asked).await?;
    Ok(json_response(StatusCode::OK, &list))
}

async fn get_details(requested: RequestedOrder) -> Result<Response, Refusal> {
    let RequestedOrder { app, view, order, operator } = &requested;
    orders::revenue::catch_up(&app.db, &app.shop_zone()).await?;
    let concert = view.whole_concert(app.catalog.now_ms());
    let mut details = order.load_details(&app.db, view, &concert).await?;
    details.may_undo = details.paid_by.is_some()
        && till::find_undo_obstacle(&app.db, order, operator).await?.is_none();
    Ok(json_response(StatusCode::OK, &details))
}

async fn get_till(State(app): State<Arc<AppState>>) -> Result<Response, Refusal> {
    Ok(json_response(StatusCode::OK, &till::load_report(&app.db, &app.shop_zone()).await?))
}

async fn get_refund_preview(requested: RequestedOrder, body: Bytes) -> Result<Response, Refusal> {
    let RefundPreviewRequest { ticket_numbers } = region_api::body::parse(&body)?;
    let (db, tickets) = (&requested.app.db, requested.order.tickets());
    let preview = preview_refund(db, tickets, ticket_numbers.as_deref()).await?;
    Ok(json_response(StatusCode::OK, &preview))
}

/// Refunds the operator's own last sale, out of their till.
/// Succeeds also if it is refunded already.
async fn undo_sale(requested: RequestedOrder) -> Result<Response, Refusal> {
    let RequestedOrder { app, view, order, operator } = &requested;
    wait_for_backup_report(app, order.first().ticket_id).await?;
    if let Some(obstacle) = till::find_undo_obstacle(&app.db, order, operator).await? {
        return Err(Refusal::new(Code::Conflict, format!("{obstacle}; ask finance for a refund")));
    }

    let first = order.first();
    let entry = Entry::from_i64(first.entry).ok_or_else(|| Refusal::not_found("order"))?;
    let by = RefundRequester::Operator { name: operator, why: "sale undone", numbers: None };
    let refund = crate::refunds::action::refund(app, view.concert_id(), entry, by).await?;
    if let Some(refund) = refund {
        record_paid(&app.db, PaidByHand::Refund(refund.refund_id), operator, None).await?;
    }
    let answer = RefundOrderAnswer {
        refunded: refund.is_some(),
        tickets: refund.map_or(0, |refund| refund.tickets),
        amount: refund.map(|refund| refund.amount),
        paid_by: first.paid_by,
    };
    Ok(json_response(StatusCode::OK, &answer))
}

/// Records that the operator has paid back the box office's money for refunded tickets.
async fn pay_back(requested: RequestedOrder, body: Bytes) -> Result<Response, Refusal> {
    let RequestedOrder { app, order, operator, .. } = &requested;
    let PayBackRequest { amount } = region_api::body::parse(&body)?;
    let currency = order.first().currency;
    if amount.currency != currency {
        return Err(Refusal::invalid("amount", format!("must be in {currency}, like the order")));
    }

    let applied = match order.pay_back(&app.db, amount.amount, operator).await? {
        HandPayment::Recorded => true,
        HandPayment::NothingOwed => false,
        HandPayment::OtherAmount(amount) => {
            let detail = format!("the buyer is owed {}", Money { amount, currency });
            return Err(Refusal::new(Code::Conflict, detail));
        }
    };
    Ok(json_response(StatusCode::OK, &RefundActionAnswer { applied }))
}

/// The file of the buyer's mail. A ticket that was given away has no code in it.
async fn get_pdf(requested: RequestedOrder) -> Result<Response, Refusal> {
    let RequestedOrder { app, view, order, .. } = &requested;
    let tickets: Vec<Ticket> = order.tickets().iter().map(|it| view.show_ticket(it)).collect();
    if tickets.iter().all(|ticket| ticket.status == TicketStatus::Void) {
        return Err(OrderChangeError::NoTickets.into());
    }
    requested.editor().record_print().await?;

    let first = order.first();
    let state = order_state::load_refunds(&app.db, order.tickets()).await?;
    let pdf = TicketPdf {
        language: order.load_language(&app.db).await?,
        buyer: load_guest_name(&app.db, view.concert_id(), first).await?,
        time_zone: app.pages.time_zone().clone(),
        concert: view.whole_concert(app.catalog.now_ms()),
        seller: app.seller(),
        tickets,
        first_number: 1,
        quantity: first.quantity,
        amount: Money { amount: first.amount, currency: first.currency },
    };
    let file = pdf.render_with(state).await.map_err(Refusal::internal)?;
    Ok(([("content-type", "application/pdf")], file).into_response())
}

async fn resend_tickets(requested: RequestedOrder, body: Bytes) -> Result<Response, Refusal> {
    let request: ResendRequest =
        if body.is_empty() { ResendRequest::default() } else { region_api::body::parse(&body)? };
    let done = requested.editor().resend(request.request_id).await?;
    Ok(json_response(StatusCode::OK, &done))
}

async fn change_address(requested: RequestedOrder, body: Bytes) -> Result<Response, Refusal> {
    let change: AddressChange = region_api::body::parse(&body)?;
    let RequestedOrder { app, view, order, .. } = &requested;
    wait_for_backup_report(app, order.first().ticket_id).await?;

    let done = requested.editor().change_address(&change).await?;
    if let Some(entry) = Entry::from_i64(order.first().entry) {
        app.status_reader.invalidate(view.concert_id(), entry);
    }
    Ok(json_response(StatusCode::OK, &done))
}

async fn rename_ticket(requested: RequestedOrder, body: Bytes) -> Result<Response, Refusal> {
    let change: NameChange = region_api::body::parse(&body)?;
    let RequestedOrder { app, view, order, .. } = &requested;
    if !view.is_named() {
        return Err(Refusal::new(Code::Conflict, "the tickets of this concert have no names"));
    }
    wait_for_backup_report(app, order.first().ticket_id).await?;

    Ok(json_response(StatusCode::OK, &requested.editor().rename(&change).await?))
}

async fn void_tickets(requested: RequestedOrder, body: Bytes) -> Result<Response, Refusal> {
    let request: VoidRequest = region_api::body::parse(&body)?;
    let done = requested.editor().void(&request).await?;
    Ok(json_response(StatusCode::OK, &done))
}
