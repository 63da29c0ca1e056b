//! Gets a hold for a new guest, from the queue or from [`anytime`], and sells it.
//!
//! The guest follows from the `request_id`, so a repeated request finds its entry, hold or order.
//! Only a request sells: what an interrupted one leaves behind expires like any unpaid hold.

use common::http::Refusal;
use inventory::catalog::buyer_reservations;
use inventory::catalog::concert_view::ConcertView;
use inventory::catalog::status::ChosenPrices;
use inventory::holds::staff_hold::StaffRequest;
use orders::invoices::billing_address;
use orders::notifications::sql::contact::{self, GivenContact};
use orders::payments::sql::box_office::{self, BoxOfficeSale};
use orders::prices::choice::{self, PriceChoice, PriceChoiceError};
use orders::prices::offer::{HoldPrices, category_of};
use orders::ticket_names;
use region_api::wire::TicketNames;
use region_api::wire::{
    CategoryName, Contact, FULL_PRICE, IssueRequest, JoinRequest, PaidBy, Reservation,
    ReservationReason, ReservationStatus, SoldTicket, TierDefinition,
};
use region_api::{Code, Entry, ReservationId, UserHash};
use std::sync::Arc;
use store::db::write_error;
use tokio::time::Instant;

use super::{anytime, seats};
use crate::app::AppState;
use crate::concerts::lookup;
use crate::join::action::{buyer_hash, hasher_of, join_without_checks_of_buyer};
use crate::join::identity_document::{DocumentText, hash_document};
use crate::limits::{ISSUE_POLL, ISSUE_WAIT};
use crate::reservation::action::cancel_owned;
use crate::reservation::home::OwnedReservation;
use crate::reservation::reservation_lookup;

/// An order of the box office.
pub(super) struct IssuedOrder {
    pub(super) id: ReservationId,
    /// Its tickets, by their numbers. Never empty.
    pub(super) tickets: Vec<SoldTicket>,
}

/// The guest's reservation.
struct GuestReservation {
    owned: OwnedReservation,
    shown: Reservation,
    /// The entry of its row, once it is decided.
    entry: Option<Entry>,
}

/// Issues tickets, or returns those of the same request. Mails are in `language`.
pub(super) async fn issue(
    app: &AppState,
    view: Arc<ConcertView>,
    request: &IssueRequest,
    language: &str,
    operator: &str,
) -> Result<IssuedOrder, Refusal> {
    if view.parts().concert.definition.draft {
        return Err(Refusal::new(Code::Conflict, "the concert is a draft; publish it first"));
    }
    let user = buyer_hash(app, &view, &request.guest())?;
    let signed_id = match find_earlier(app, &view, user, request).await? {
        Some(signed_id) => signed_id,
        None => reserve(app, &view, user, request).await?,
    };
    let mut found = wait_for_decision(app, view, signed_id).await?;

    if let (ReservationStatus::Held, Some(first_seat)) = (found.shown.status, request.first_seat) {
        check_same_size(&found.shown, request)?;
        seats::exchange_or_cancel(app, &found.owned, &found.shown.reservation, first_seat).await?;
        found = look_up(app, found.owned, found.shown.reservation).await?;
    }
    if found.shown.status == ReservationStatus::Held {
        check_same_tickets(&found.shown, request)?;
        sell(app, &found, request, language, operator).await?;
        found = look_up(app, found.owned, found.shown.reservation).await?;
    }
    if found.shown.status != ReservationStatus::Sold {
        return Err(explain_end(&found.shown));
    }

    let tickets = found.shown.tickets.iter().map(|ticket| app.tickets.find(*ticket, |_| true));
    let tickets = futures::future::try_join_all(tickets).await?;
    check_same_tickets(&found.shown, request)?;
    check_same_payment(&tickets, request)?;
    check_same_billing_address(app, &found.owned, request).await?;
    Ok(IssuedOrder { id: found.owned.id, tickets })
}

/// The signed id of the reservation that the same request has made, if it is decided.
async fn find_earlier(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
    request: &IssueRequest,
) -> Result<Option<String>, Refusal> {
    let earlier =
        buyer_reservations::find_earlier(&app.db, view.concert_id(), user, request.request_id);
    Ok(earlier.await?.map(|found| {
        let id = found.id(app.config.region.clone(), view.parts().concert.concert.clone());
        found.signed_id.unwrap_or_else(|| id.sign(&app.keys.load()))
    }))
}

/// Stores nothing unless all checks pass, so that a corrected request can keep its `request_id`.
async fn reserve(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
    request: &IssueRequest,
) -> Result<String, Refusal> {
    let concert = &view.parts().concert;
    if view.is_gate() {
        return Err(Refusal::new(Code::Conflict, "a gate sells nothing"));
    }
    let (tier, identity) = (find_tier(view, request)?, identity_of(view, request)?);
    anytime::check_allowed(app, view, tier, request.quantity)?;
    check_prices(tier, request)?;
    seats::check_allowed(view, tier, request)?;
    if request.billing_address.is_some() && concert.definition.vat_rate.is_none() {
        let problem = "this concert has no tax rate, and no invoices";
        return Err(Refusal::invalid("billing_address", problem));
    }
    let lacks_country = request.billing_address.iter().any(|it| it.trimmed().country.is_empty());
    if lacks_country && app.seller().e_invoices {
        let problem = "needs its country for the electronic invoice";
        return Err(Refusal::invalid("billing_address", problem));
    }
    if view.is_named() {
        TicketNames::read_name(&request.name)?;
    }
    if !request.anytime {
        return join(app, view, user, request, identity).await.map_err(advise_if_lifted);
    }

    let identity = match identity.filter(|_| concert.definition.max_per_identity.is_some()) {
        Some(hash) => Some(hasher_of(&app.keys.load(), view)?.identity(&concert.concert, &hash)),
        None => None,
    };
    let tier = view.product_no(&tier.tier).ok_or_else(|| Refusal::not_found("tier"))?;
    let (request_id, quantity) = (request.request_id, request.quantity);
    anytime::hold(app, view, &StaffRequest { user, request_id, identity, tier, quantity }).await?;
    let held = find_earlier(app, view, user, request).await?;
    held.ok_or_else(|| Refusal::internal("a hold has no row"))
}

async fn join(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
    request: &IssueRequest,
    identity: Option<String>,
) -> Result<String, Refusal> {
    let concert = &view.parts().concert;
    let conflict = |detail| Err(Refusal::new(Code::Conflict, detail));
    if concert.closed_at_ms.is_none() && concert.awaits_draw() {
        return conflict("the concert's draw is not done");
    }
    if concert.closed_at_ms.is_none() && concert.sale_paused {
        return conflict("the sale is paused");
    }

    let join = JoinRequest {
        request_id: request.request_id,
        quantity: request.quantity,
        tiers: std::iter::once(request.tier.clone()).collect(),
        any_quantity: false,
        identity,
        code: None,
        price_code: None,
    };
    Ok(join_without_checks_of_buyer(app, view, user, &join).await?.reservation)
}

/// `anytime` lifts the refusals of a join, except those for the stock and for faults of servers.
fn advise_if_lifted(refusal: Refusal) -> Refusal {
    use Code::{Conflict, InvalidRequest, LimitExceeded, SaleClosed, SaleNotOpen};
    match refusal.code() {
        Conflict | InvalidRequest | LimitExceeded | SaleClosed | SaleNotOpen => {
            anytime::advise(refusal)
        }
        _ => refusal,
    }
}

fn find_tier<'a>(
    view: &'a ConcertView,
    request: &IssueRequest,
) -> Result<&'a TierDefinition, Refusal> {
    let found = view.products().named(request.tier.as_str()).map(|product| &product.body);
    let unknown = || Refusal::invalid("tier", format!("this concert has no tier {}", request.tier));
    found.filter(|tier| !tier.is_code_limit()).ok_or_else(unknown)
}

/// Staff need no code for a category.
fn check_prices(tier: &TierDefinition, request: &IssueRequest) -> Result<(), Refusal> {
    let Some(names) = &request.prices else { return Ok(()) };
    let opened = tier.prices.iter().map(|category| category.name.to_string()).collect();
    let chosen = ChosenPrices { opened, ..ChosenPrices::default() };
    let hold = HoldPrices { tier, chosen: &chosen, amount: 0, quantity: request.quantity };
    let lines = hold.lines_for(names, None).map(drop);
    Ok(lines.map_err(|refusal| PriceChoiceError::of(refusal, request.quantity))?)
}

fn identity_of(view: &ConcertView, request: &IssueRequest) -> Result<Option<String>, Refusal> {
    let Some(number) = &request.identity_number else { return Ok(request.identity.clone()) };
    let read = |field: &str, typed: &str| {
        let refusal = || Refusal::invalid(field, "must be given as it is on the identity document");
        DocumentText::new(typed).ok_or_else(refusal)
    };
    let (name, number) = (read("name", &request.name)?, read("identity_number", number)?);
    Ok(Some(hash_document(&view.parts().concert.concert, &name, &number)))
}

async fn look_up(
    app: &AppState,
    owned: OwnedReservation,
    signed_id: String,
) -> Result<GuestReservation, Refusal> {
    // Only a current view knows the ranges that were rejected meanwhile.
    let (view, id) = (lookup::find_concert(app, owned.id.concert.as_str()).await?, owned.id);
    let found = reservation_lookup::look_up_uncached(app, &view, &id).await?;
    let shown = reservation_lookup::show(app, &view, &id, signed_id, &found);
    Ok(GuestReservation { owned: OwnedReservation { id, view }, shown, entry: found.entry() })
}

/// Waits until the reservation has left the queue. Cancels it if that takes too long.
async fn wait_for_decision(
    app: &AppState,
    view: Arc<ConcertView>,
    signed_id: String,
) -> Result<GuestReservation, Refusal> {
    let id = ReservationId::parse_unverified(&signed_id)?;
    let mut found = look_up(app, OwnedReservation { id, view }, signed_id).await?;
    let deadline = Instant::now() + ISSUE_WAIT;
    while found.shown.status == ReservationStatus::Queued {
        if Instant::now() < deadline {
            tokio::time::sleep(ISSUE_POLL).await;
        } else {
            match cancel_owned(app, &found.owned, found.shown.reservation.clone()).await {
                // It was rejected meanwhile, or a repetition of the request has sold it.
                Err(refusal) if refusal.code() == Code::Conflict => {}
                cancelled => drop(cancelled?),
            }
            return look_up(app, found.owned, found.shown.reservation).await;
        }
        found = look_up(app, found.owned, found.shown.reservation).await?;
    }
    Ok(found)
}

async fn sell(
    app: &AppState,
    GuestReservation { owned, shown, entry }: &GuestReservation,
    request: &IssueRequest,
    language: &str,
    operator: &str,
) -> Result<(), Refusal> {
    let entry = entry.ok_or_else(|| Refusal::internal("a hold has no row"))?;
    let (view, signed_id) = (&owned.view, shown.reservation.as_str());
    if !choose_prices(app, view, entry, shown, request).await? {
        return Ok(());
    }
    store_contact(app, owned, signed_id, request, language).await?;
    if view.is_named() {
        let (id, names) = (&owned.id, vec![request.name.clone(); request.quantity.into()]);
        // If the hold has ended, it is not sold either.
        let stored =
            ticket_names::give(&app.db, view.concert_id(), (id, signed_id), language, &names);
        stored.await.map_err(write_error)?;
    }
    let address = request.billing_address.as_ref();
    let stored = billing_address::set(&app.db, view.concert_id(), &owned.id, address).await;
    stored.map_err(write_error)?;

    let (concert_id, paid_by, reason) = (view.concert_id(), request.paid_by, &request.reason);
    let sale =
        BoxOfficeSale { concert_id, entry: entry.to_i64(), signed_id, paid_by, operator, reason };
    let sold = box_office::sell_hold(&app.db, &sale, &*app.services).await;
    app.status_reader.invalidate(concert_id, owned.id.entry);
    sold.map_err(write_error)
}

/// Unlike a buyer's contact, it is also stored without an address, and in a region without mails.
async fn store_contact(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    signed_id: &str,
    request: &IssueRequest,
    language: &str,
) -> Result<(), Refusal> {
    let email = match request.contact() {
        Some(contact) => contact.address()?.as_str().to_owned(),
        None if request.name.is_empty() => return Ok(()),
        None => String::new(),
    };
    let (concert_id, contact) = (view.concert_id(), &Contact { name: request.name.clone(), email });
    let given =
        GivenContact { concert_id, entry: id.entry, user: id.user, signed_id, contact, language };
    let is_stored = contact::give(&app.db, &given).await.map_err(write_error)?;
    is_stored.then_some(()).ok_or_else(other_request)
}

/// Gives the hold the prices of the request. Returns `false` if it is no hold any more.
async fn choose_prices(
    app: &AppState,
    view: &ConcertView,
    entry: Entry,
    hold: &Reservation,
    request: &IssueRequest,
) -> Result<bool, Refusal> {
    let names = match &request.prices {
        Some(names) => names.clone(),
        None if hold.lines.is_empty() || request.paid_by == PaidBy::Guest => return Ok(true),
        // An interrupted attempt has chosen other prices.
        None => {
            let full = CategoryName::new(FULL_PRICE).map_err(Refusal::internal)?;
            vec![full; request.quantity.into()]
        }
    };
    let categories = find_tier(view, request)?.prices.iter();
    let all: Vec<CategoryName> = categories.map(|category| category.name.clone()).collect();
    let opened = Some(all.as_slice()).filter(|all| !all.is_empty());

    let (definition, choice) =
        (&view.parts().concert.definition, PriceChoice { names: Some(&names), opened });
    match choice::choose(&app.db, view.concert_id(), entry, definition, choice).await {
        Ok(()) => Ok(true),
        Err(PriceChoiceError::NotHeld) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

fn other_request() -> Refusal {
    let detail = "request_id: was used for other tickets or another payment; use a new one";
    Refusal::new(Code::Conflict, detail)
}

fn check_same_tickets(order: &Reservation, request: &IssueRequest) -> Result<(), Refusal> {
    check_same_size(order, request)?;
    let is_same = request.first_seat.is_none() || order.first_seat == request.first_seat;
    is_same.then_some(()).ok_or_else(other_request)
}

fn check_same_size(order: &Reservation, request: &IssueRequest) -> Result<(), Refusal> {
    let is_same = order.tier.as_ref() == Some(&request.tier) && order.quantity == request.quantity;
    is_same.then_some(()).ok_or_else(other_request)
}

fn check_same_payment(tickets: &[SoldTicket], request: &IssueRequest) -> Result<(), Refusal> {
    let is_same = |(index, ticket): (usize, &SoldTicket)| {
        let asked = request.prices.as_ref().and_then(|names| names.get(index));
        ticket.paid_by == Some(request.paid_by)
            && ticket.line.as_ref().map_or(FULL_PRICE, category_of)
                == asked.map_or(FULL_PRICE, CategoryName::as_str)
    };
    tickets.iter().enumerate().all(is_same).then_some(()).ok_or_else(other_request)
}

/// A repetition cannot add an address to an invoice, and must not seem to.
async fn check_same_billing_address(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    request: &IssueRequest,
) -> Result<(), Refusal> {
    let given = &request.billing_address;
    if given.is_none() || billing_address::load(&app.db, view.concert_id(), id).await? == *given {
        return Ok(());
    }
    let detail = "billing_address: this request's order was issued without it; correct its invoice";
    Err(Refusal::new(Code::Conflict, detail))
}

/// The refusal for a reservation that has no tickets and never will.
fn explain_end(reservation: &Reservation) -> Refusal {
    use ReservationReason::{ConcertCancelled, DayCancelled, Limit, SaleClosed, SoldOut};
    let waited = format!(
        "none came within {} s, because buyers are ahead in the queue or hold the rest",
        ISSUE_WAIT.as_secs()
    );
    let was_queued = reservation.tier.is_none();
    let (code, why) = match (reservation.status, reservation.reason) {
        (ReservationStatus::Refunded, _) => {
            return Refusal::new(Code::Conflict, "the tickets of this request were refunded");
        }
        (_, Some(SoldOut)) => (Code::SoldOut, "the tier has too few left"),
        (_, Some(Limit)) => (Code::LimitExceeded, "they are over a limit of the concert"),
        (_, Some(SaleClosed)) => (Code::SaleClosed, "the sale is over"),
        (_, Some(ConcertCancelled)) => (Code::SaleClosed, "the concert is cancelled"),
        (_, Some(DayCancelled)) => (Code::SaleClosed, "a day of these tickets is cancelled"),
        (ReservationStatus::Cancelled, _) if was_queued => (Code::Conflict, waited.as_str()),
        _ => (Code::Conflict, "their hold has ended"),
    };
    let detail = format!("no tickets were issued: {why}. Another attempt needs a new request_id");
    match (reservation.status, reservation.reason) {
        (_, Some(Limit | SaleClosed)) | (ReservationStatus::Cancelled, None) if was_queued => {
            anytime::advise(Refusal::new(code, detail))
        }
        _ => Refusal::new(code, detail),
    }
}
