//! Routes that refund tickets, and the account of a cancelled concert.

use super::action::{self, refund, refund_owned};
use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, TierPath, json_response};
use crate::reservation::home::change_owned;
use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::payments::refunds::sql::amount_refund::{self, RefundedAmount};
use orders::payments::refunds::sql::cancellation;
use orders::payments::refunds::sql::manual_refund::RefundRequester;
use orders::payments::sql::box_office;
use region_api::Entry;
use region_api::wire::ticket_copies::CopyRefundRequest;
use region_api::wire::{
    RefundAmountRequest, RefundOrderAnswer, RefundOrderRequest, RefundRequest, Reservation,
};
use std::sync::Arc;
use store::concerts::{self, ConcertRow};

/// Returns tickets, if the concert is `refundable` and its terms for returns are met. They are void
/// at once, and the money follows.
///
/// Returns end at `refundable_until`, and at the latest at `doors_open_at`, or else two hours
/// before `starts_at`. With `refundable_if_wanted`, the tier must be sold out, or somebody in the
/// order's region must wait for it. With a waiting list, the return must serve a waiting buyer of
/// any region.
///
/// If one of the tickets was used or given away, or its payment is disputed, none is returned:
/// `409`. The last full-price ticket can be returned only together with the tickets that need it.
///
/// While the concert is too busy, a return waits at most 9 s and gets `503`; repeat it.
/// Simultaneous returns of one order may share one refund.
#[utoipa::path(
    post, path = "/v1/reservations/{id}/refund",
    request_body = RefundRequest,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 202, description = "The reservation", body = Reservation),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn refund_reservation(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let RefundRequest { tickets } = region_api::body::parse(&body)?;
        Ok(json_response(
            StatusCode::ACCEPTED,
            &refund_owned(&app, &owned, text.clone(), &tickets).await?,
        ))
    })
    .await
}

async fn load_concert(app: &AppState, concert: &str) -> Result<ConcertRow, Refusal> {
    let row = concerts::load(&app.db, &parse_concert_name(concert)?).await?;
    row.ok_or_else(|| Refusal::not_found("concert"))
}

/// Operators' `POST /v1/concerts/{concert}/refund-order`
pub(crate) async fn refund_order(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let RefundOrderRequest { entry, ticket_numbers, reason, above_limit } =
        region_api::body::parse(&body)?;
    let concert_id = load_concert(&app, &concert).await?.concert_id;
    let entry = Entry::from_i64(entry).ok_or_else(|| Refusal::invalid("entry", "is no entry"))?;
    let numbers = ticket_numbers.as_deref();
    let requester = match above_limit {
        Some(above) => RefundRequester::Review { name: &operator, why: &reason, numbers, above },
        None => RefundRequester::Operator { name: &operator, why: &reason, numbers },
    };
    let paid_by = box_office::load_paid_by(&app.db, concert_id, entry.to_i64()).await?;
    let refund = refund(&app, concert_id, entry, requester).await?;
    let answer = RefundOrderAnswer {
        refunded: refund.is_some(),
        tickets: refund.map_or(0, |refund| refund.tickets),
        amount: refund.map(|refund| refund.amount),
        paid_by,
    };
    Ok(json_response(StatusCode::OK, &answer))
}

/// Operators' `POST /v1/concerts/{concert}/refund-amount`
pub(crate) async fn refund_amount(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: RefundAmountRequest = region_api::body::parse(&body)?;
    let (concert_id, services) = (load_concert(&app, &concert).await?.concert_id, &*app.services);
    let entry = Entry::from_i64(request.entry);
    let entry = entry.ok_or_else(|| Refusal::invalid("entry", "is no entry"))?;
    let paid_by = box_office::load_paid_by(&app.db, concert_id, request.entry).await?;

    let refund = amount_refund::refund_amount(&app.db, concert_id, &request, &operator, services);
    let refund = refund.await;
    app.status_reader.invalidate(concert_id, entry);
    let RefundedAmount { commit_seq, tickets } = refund?;
    if let Some(commit_seq) = commit_seq {
        services.note_commit_seq(concert_id, commit_seq);
    }
    let (refunded, amount) = (commit_seq.is_some(), Some(request.amount));
    Ok(json_response(StatusCode::OK, &RefundOrderAnswer { refunded, tickets, amount, paid_by }))
}

/// Operators' `GET /v1/concerts/{concert}/tiers/{tier}/cancellation`
pub(crate) async fn get_day_cancellation(
    State(app): State<Arc<AppState>>,
    TierPath { concert, tier }: TierPath,
) -> Result<Response, Refusal> {
    let concert = load_concert(&app, &concert).await?;
    let day = concert.definition.product_named(tier.as_str()).filter(|it| it.is_tier());
    let day = day.ok_or_else(|| Refusal::not_found("tier"))?;
    let (region, written_off) = (app.config.region.clone(), app.backups.written_off());
    let account =
        cancellation::load_day_account(&app.db, region, &concert, &day, &written_off).await?;
    Ok(json_response(StatusCode::OK, &account))
}

/// Operators' `GET /v1/concerts/{concert}/cancellation`
pub(crate) async fn get_cancellation(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let concert = load_concert(&app, &concert).await?;
    let (region, written_off) = (app.config.region.clone(), app.backups.written_off());
    let account = cancellation::load_account(&app.db, region, &concert, &written_off).await?;
    Ok(json_response(StatusCode::OK, &account))
}

/// Operators' `POST /v1/ticket-copies/{ticket}/refund`
pub(crate) async fn refund_copy(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(ticket): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let CopyRefundRequest { reason } = region_api::body::parse(&body)?;
    let ticket = ticket.parse().map_err(|_| action::copy_not_found())?;
    let answer = action::refund_copy(&app, ticket, &operator, &reason).await?;
    Ok(json_response(StatusCode::OK, &answer))
}
