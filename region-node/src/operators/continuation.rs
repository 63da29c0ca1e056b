//! The node's steps of `region continue`, which prepares an older copy of the database.
//! `region accept-books` takes only those that issue lost orders again.

use arbiter_api::continuation::{ContinuationStep, LostPayment, ReissueRooms, RestoredTickets};
use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use inventory::fencing::generations;
use orders::continuation::{
    LostOrder, OrderReissue, fit_into_rooms, restore_invoices, restore_tickets,
};
use region_api::wire::SoldTicket;
use region_api::{Code, Entry, Timestamp};
use std::collections::BTreeSet;
use std::sync::Arc;
use store::concerts::concert_lock::FencingSource as _;
use store::concerts::{self, ConcertRow, settlement};
use store::holder::continuation::{self, ContinuedConcert};

use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::json_response;

/// `GET /v1/continuation`
pub(crate) async fn get_database(State(app): State<Arc<AppState>>) -> Result<Response, Refusal> {
    check_has_arbiters(&app)?;
    Ok(json_response(StatusCode::OK, &continuation::describe(&app.db).await?))
}

/// `PUT /v1/continuation`
pub(crate) async fn take_step(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let step: ContinuationStep = region_api::body::parse(&body)?;
    if !matches!(
        step,
        ContinuationStep::FindLostPayments { .. } | ContinuationStep::Reissue { rooms: None, .. }
    ) {
        check_has_arbiters(&app)?;
    }
    Ok(match step {
        ContinuationStep::Begin { fenced } => {
            let identity = continuation::begin(&app.db, &operator, &fenced).await?;
            let empty = || Refusal::new(Code::Conflict, "the database is empty");
            json_response(StatusCode::OK, &identity.ok_or_else(empty)?)
        }
        ContinuationStep::Restore { identity, concert, tickets } => {
            let restored = restore(&app, ContinuedConcert { identity, concert }, &tickets).await?;
            json_response(StatusCode::OK, &restored)
        }
        ContinuationStep::FindLostPayments { position } => {
            json_response(StatusCode::OK, &app.payments.find_lost_payments(position).await?)
        }
        ContinuationStep::Reissue { payments, paid_entries, rooms } => {
            let issued = reissue(&app, &operator, &payments, &paid_entries, rooms.as_ref()).await?;
            json_response(StatusCode::OK, &issued)
        }
        ContinuationStep::RestoreInvoices { identity, invoices } => {
            let restored = restore_invoices(&app.db, &app.config.region, identity, &invoices);
            json_response(StatusCode::OK, &restored.await?)
        }
        ContinuationStep::Fit { identity, concert, rooms, ends_holds } => {
            let concert = ContinuedConcert { identity, concert };
            let rooms: Vec<_> = rooms.iter().map(|(tier, room)| (tier.as_str(), room)).collect();
            let voided = match load_concert(&app, concert).await? {
                Some(_) => fit_into_rooms(&app.db, concert, &rooms, ends_holds).await?,
                None => 0,
            };
            json_response(StatusCode::OK, &voided)
        }
    })
}

fn check_has_arbiters(app: &AppState) -> Result<(), Refusal> {
    if app.services.arbiter_lease.is_standalone() {
        let detail = "a standalone region continues with `region accept-books`";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    Ok(())
}

/// `None` if the concert is archived.
async fn load_concert(app: &AppState, of: ContinuedConcert) -> Result<Option<ConcertRow>, Refusal> {
    let name = parse_concert_name(of.concert.as_str())?;
    let row = concerts::load(&app.db, &name).await?;
    if row.is_none() && settlement::find_archived(&app.db, &[name.as_str()]).await?.is_empty() {
        let detail = format!("the arbiters have not sent {name}; if they lack it, create it again");
        return Err(Refusal::new(Code::NotFound, detail));
    }
    Ok(row)
}

async fn restore(
    app: &AppState,
    concert: ContinuedConcert,
    tickets: &[SoldTicket],
) -> Result<RestoredTickets, Refusal> {
    let Some(row) = load_concert(app, concert).await? else {
        return Ok(RestoredTickets::default());
    };
    let entries: Vec<Entry> = tickets.iter().filter_map(|it| Entry::from_i64(it.entry)).collect();
    generations::end_generations_of(&app.services, &row, &entries).await?;

    let is_signed = |it: &SoldTicket| it.region == app.config.region && app.tickets.is_signed(it);
    // The copies say which key has paid them. This node may have another one by now.
    let provider = app.payments.provider().name();
    Ok(restore_tickets(&app.db, concert, tickets, provider, &is_signed).await?)
}

/// `payments` are of one concert, and at least one.
async fn reissue(
    app: &AppState,
    operator: &str,
    payments: &[LostPayment],
    paid_entries: &BTreeSet<i64>,
    rooms: Option<&ReissueRooms>,
) -> Result<Vec<String>, Refusal> {
    let name = parse_concert_name(&payments[0].concert)?;
    let Some(concert) = &concerts::load(&app.db, &name).await? else { return Ok(Vec::new()) };
    let now = Timestamp::from_ms(store::clock::now_ms());
    let read = |payment| LostOrder::read(payment, concert, &app.keys.load(), now);
    let orders = Vec::from_iter(payments.iter().filter_map(read));
    if orders.is_empty() {
        return Ok(Vec::new());
    }
    let entries = Vec::from_iter(orders.iter().map(|order| order.entry));
    generations::end_generations_of(&app.services, concert, &entries).await?;

    let (db, provider) = (&app.db, app.payments.provider_name());
    let fencing = app.services.fencing_token(concert.concert_id);
    let reissue = OrderReissue { db, concert, rooms, fencing, paid_entries, provider, operator };
    Ok(reissue.issue(&orders).await?)
}
