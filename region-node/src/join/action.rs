//! Adds the buyer to the queue. The entry is on disk before the response is sent.
//!
//! Checks run in a fixed order: session, home region (`takeover`), body, concert, sale window,
//! guests, `proofs`, code, tiers, limits, identity, earlier purchases, seats, and finally the
//! queue's own checks. Nothing is stored before all of them have passed.

use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::buyer_reservations;
use inventory::catalog::concert_view::ConcertView;
use inventory::fencing::generations;
use queue::{AcceptedJoin, FinalEntry, FinalOutcome, JoinError, JoinOutcome, QueueItem};
use region_api::wire::{JoinAnswer, JoinRequest, ReservationStatus};
use region_api::{
    Code, ConcertHasher, KeyRing, ReservationId, Session, TierPreferences, UserHash, UserId,
    pack_products,
};

use super::adjacent_seats::check_adjacent_seats;
use super::draw_size::check_draw_size;
use super::open_stock;
use super::proofs::check_proofs;
use super::sale_window::{check_sale_open, has_entry_opened};
use crate::app::AppState;
use crate::codes::action::keep_codes;
use crate::codes::join_terms::{JoinTerms, read_codes};
use crate::concerts::lookup;
use crate::reservation::queue_place::QueuePlace;
use crate::reservation::reservation_lookup::{self, ReservationLookup};

/// Why a join gets no new entry.
enum JoinFailure {
    /// The request is refused in any case.
    Final(Refusal),
    /// An earlier attempt of the same request may have been accepted.
    UnlessRetry(Refusal),
}

impl From<Refusal> for JoinFailure {
    fn from(refusal: Refusal) -> Self {
        Self::Final(refusal)
    }
}

/// Adds the owner of a session to this region's queue. The status is `202` for a new entry, and
/// `200` for the reservation that the buyer already has.
pub(crate) async fn join_as(
    app: &AppState,
    parts: &Parts,
    session: &Session,
    concert: &str,
    request: JoinRequest,
) -> Result<(StatusCode, JoinAnswer), Refusal> {
    let view = lookup::find_public_concert(app, concert).await?;
    let user = buyer_hash(app, &view, &session.user)?;
    let joined = match check_and_enqueue(app, parts, session, &view, user, &request).await {
        Ok(joined) => joined,
        Err(JoinFailure::Final(refusal)) => return Err(refusal),
        Err(JoinFailure::UnlessRetry(refusal)) => {
            if refusal.code() == Code::SoldOut
                && let Ok(item) = queue_item(app, &view, user, &request)
            {
                app.join_log.note_sold_out(&view, &item);
            }
            return Box::pin(existing_or_refuse(app, &view, user, &request, refusal)).await;
        }
    };

    let (status, answer) = respond_joined(app, &view, joined).await?;
    if let (Some(tracer), StatusCode::ACCEPTED) = (&app.tracer, status) {
        tracer.follow(parts, &answer.reservation);
    }
    Ok((status, answer))
}

async fn check_and_enqueue(
    app: &AppState,
    parts: &Parts,
    session: &Session,
    view: &ConcertView,
    user: UserHash,
    request: &JoinRequest,
) -> Result<AcceptedJoin, JoinFailure> {
    use JoinFailure::UnlessRetry;

    check_sale_open(app, view).map_err(UnlessRetry)?;
    check_session(view, session)?;
    if let Err(refusal) = check_proofs(app, &view.parts().concert.definition, session) {
        let place = Box::pin(find_place_before_sign_in(app, view, session, request)).await;
        return place.ok_or(UnlessRetry(refusal));
    }
    let codes = read_codes(app, parts, view, request).map_err(UnlessRetry)?;
    let terms = JoinTerms::check(app, view, &codes, &request.tiers)
        .map_err(|refusal| UnlessRetry(refusal.into()))?;
    let whole = queue_item(app, view, user, request)?;
    let may_differ = request.code.is_some()
        || request.price_code.is_some()
        || open_stock::may_narrow(view, &whole);
    let mut queue_item = terms.apply(view, whole)?;
    for guest in &session.former_guests {
        if let Some(joined) = Box::pin(find_place_of_guest(app, view, *guest, &queue_item)).await {
            keep_codes(app, view, &joined, codes.valid).await;
            return Ok(joined);
        }
    }

    check_limit_per_person(app, view, user, &session.former_guests, request).await?;
    check_adjacent_seats(view, &queue_item).map_err(UnlessRetry)?;
    check_draw_size(view, request).map_err(UnlessRetry)?;
    let need = if request.any_quantity { 1 } else { request.quantity };
    terms.check_tickets_left(need).map_err(|refusal| UnlessRetry(refusal.into()))?;
    open_stock::narrow(view, &mut queue_item).map_err(UnlessRetry)?;
    if app.catalog.waiting() >= app.config.intake.queue_max {
        return Err(UnlessRetry(Refusal::overloaded("the region's queue is full")));
    }

    let mut joined = match enqueue(app, view, &queue_item).await {
        Err(refusal) if refusal.code() == Code::Conflict && may_differ => {
            return Err(UnlessRetry(refusal));
        }
        joined => joined?,
    };
    if replace_ended(app, view, &joined, &queue_item).await? {
        joined = enqueue(app, view, &queue_item).await?;
    }
    keep_codes(app, view, &joined, codes.valid).await;
    Ok(joined)
}

/// Refuses a session without the sign-in that the concert demands.
pub(super) fn check_session(view: &ConcertView, session: &Session) -> Result<(), Refusal> {
    let definition = &view.parts().concert.definition;
    if !definition.guests && session.user.is_guest() {
        return Err(Refusal::new(Code::Forbidden, "this concert is not open to guests; sign in"));
    }
    Ok(())
}

/// Adds a guest of the box office, who needs no session, challenge or code and has bought nothing.
pub(crate) async fn join_without_checks_of_buyer(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
    request: &JoinRequest,
) -> Result<JoinAnswer, Refusal> {
    check_sale_open(app, view)?;
    let queue_item = queue_item(app, view, user, request)?;
    check_adjacent_seats(view, &queue_item)?;
    if view.is_sold_out_for(&queue_item.tiers, request.quantity.into()) {
        return Err(Refusal::new(
            Code::SoldOut,
            "the tier has too few tickets left in all regions",
        ));
    }
    if view.is_kept_for_list(&queue_item.tiers, request.quantity.into()) {
        let detail = "the tier's tickets are kept for the waiting list; --anytime passes it";
        return Err(Refusal::new(Code::SoldOut, detail));
    }
    let joined = enqueue(app, view, &queue_item).await?;
    Ok(respond_joined(app, view, joined).await?.1)
}

/// The hash of a user in this concert.
pub(crate) fn buyer_hash(
    app: &AppState,
    view: &ConcertView,
    user: &UserId,
) -> Result<UserHash, Refusal> {
    Ok(hasher_of(&app.keys.load(), view)?.user(user))
}

/// Refuses joins while the node lacks the concert's key: with another key, a buyer would get the
/// ticket limit a second time.
pub(crate) fn hasher_of<'a>(
    ring: &'a KeyRing,
    view: &ConcertView,
) -> Result<ConcertHasher<'a>, Refusal> {
    ConcertHasher::new(ring, view.parts().concert.hash_key).map_err(|_| {
        Refusal::overloaded(
            "this node lacks the key of this concert, and needs the latest key ring",
        )
    })
}

/// Frees the buyer for this join if Redis does not know yet that the former entry has ended:
/// because it was sold or cancelled a moment ago, or rejected as part of a range that the queue has
/// not reached. Returns whether the buyer can join again.
async fn replace_ended(
    app: &AppState,
    view: &ConcertView,
    joined: &AcceptedJoin,
    queue_item: &QueueItem,
) -> Result<bool, Refusal> {
    let is_other_request =
        joined.outcome == JoinOutcome::Repeat && joined.item.request_id != queue_item.request_id;
    if !is_other_request {
        return Ok(false);
    }
    let id = joined.clone().into_id(&app.config.region, &view.parts().concert.concert);
    let lookup = Box::pin(look_up_existing(app, view, &id)).await?;
    // The same outcome that the outbox will send: the queue decides whether the buyer has to wait.
    let outcome = match lookup.status() {
        ReservationStatus::Sold | ReservationStatus::Refunded => FinalOutcome::Done,
        ReservationStatus::Expired if view.is_gate() => FinalOutcome::Done,
        ReservationStatus::Cancelled if lookup.had_hold() => FinalOutcome::Lapsed,
        ReservationStatus::Cancelled | ReservationStatus::Rejected => FinalOutcome::Unserved,
        _ => return Ok(false),
    };
    let former = FinalEntry { user: id.user, entry: joined.entry, outcome };
    Box::pin(app.queue.mark_final(view.queue(), &[former])).await?;
    Ok(true)
}

/// The undecided or held place that a signed-in user took as a guest.
async fn find_place_of_guest(
    app: &AppState,
    view: &ConcertView,
    guest: [u8; 16],
    queue_item: &QueueItem,
) -> Option<AcceptedJoin> {
    let user = buyer_hash(app, view, &UserId::Guest(guest)).ok()?;
    let found = app.queue.find_entry(view.queue(), QueueItem { user, ..queue_item.clone() }).await;
    found.ok().flatten().filter(|joined| joined.outcome == JoinOutcome::Repeat)
}

/// Like [`find_place_of_guest`], for all former guests. A sign-in drops their challenge and check.
async fn find_place_before_sign_in(
    app: &AppState,
    view: &ConcertView,
    session: &Session,
    request: &JoinRequest,
) -> Option<AcceptedJoin> {
    for guest in &session.former_guests {
        let user = buyer_hash(app, view, &UserId::Guest(*guest)).ok()?;
        let found =
            find_entry(app, view, request, queue_item(app, view, user, request).ok()?).await;
        if let Some(joined) = found.ok().flatten().filter(|it| it.outcome == JoinOutcome::Repeat) {
            return Some(joined);
        }
    }
    None
}

/// Checks the limit per person over all orders, for users who have bought before. A retry of an
/// earlier join passes. The allocator makes the final decision for everybody.
pub(super) async fn check_limit_per_person(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
    former_guests: &[[u8; 16]],
    request: &JoinRequest,
) -> Result<(), Refusal> {
    let mut former_users = Vec::new();
    for guest in former_guests {
        former_users.push(buyer_hash(app, view, &UserId::Guest(*guest))?);
    }

    let mut left = u64::from(view.parts().concert.definition.max_per_person);
    let mut known = false;
    for user in std::iter::once(user).chain(former_users) {
        if !app.catalog.buyers.may_have_bought(view.concert_id(), user) {
            continue;
        }
        let request_id = request.request_id;
        let earlier =
            buyer_reservations::find_earlier(&app.db, view.concert_id(), user, request_id);
        if Box::pin(earlier).await?.is_some() {
            return Ok(());
        }
        let owned =
            Box::pin(buyer_reservations::count_tickets(&app.db, view.concert_id(), user)).await?;
        left = left.saturating_sub(owned);
        known = true;
    }
    if !known {
        return Ok(());
    }
    let need = if request.any_quantity { 1 } else { u64::from(request.quantity) };
    if need <= left {
        return Ok(());
    }
    let detail = format!(
        "quantity: {} is over the limit per person over all orders; {left} are left to you",
        request.quantity
    );
    Err(Refusal::new(Code::LimitExceeded, detail))
}

/// Idempotent retry: returns the caller's existing reservation, even while new joins are refused.
/// Few database lookups run at once, so that a refused crowd cannot slow down buyers who are being
/// served. Beyond that limit the client is told to retry, unless Redis can rule out a retry.
async fn existing_or_refuse(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
    request: &JoinRequest,
    refusal: Refusal,
) -> Result<(StatusCode, JoinAnswer), Refusal> {
    if refusal.code() == Code::SaleNotOpen && !has_entry_opened(app, view) {
        return Err(refusal);
    }
    let mut is_new_request = false;
    // Redis also knows undecided entries. While it is unavailable, only the database is asked.
    if let Ok(queue_item) = queue_item(app, view, user, request) {
        match find_entry(app, view, request, queue_item).await {
            Ok(Some(joined)) => return respond_joined(app, view, joined).await,
            Err(error @ JoinError::Conflict) => return Err(error.into()),
            Ok(None) => is_new_request = !view.has_lost_entries(),
            Err(_) => {}
        }
    }
    let Ok(_permit) = app.retry_lookups.try_acquire() else {
        let is_overload = refusal.code() == Code::Overloaded;
        let may_have_bought = app.catalog.buyers.may_have_bought(view.concert_id(), user);
        return Err(if is_overload || (is_new_request && !may_have_bought) {
            refusal
        } else {
            Refusal::overloaded("too many refused joins are being checked at once")
        });
    };
    match buyer_reservations::find_earlier(&app.db, view.concert_id(), user, request.request_id)
        .await?
    {
        Some(found) => {
            let id = found.id(app.config.region.clone(), view.parts().concert.concert.clone());
            let lookup = reservation_lookup::look_up(app, view, &id).await?;
            let text = found.signed_id.unwrap_or_else(|| id.sign(&app.keys.load()));
            Ok(join_response(app, view, &id, text, &lookup, StatusCode::OK))
        }
        None => Err(refusal),
    }
}

/// Finds the buyer's entry in Redis. It has the identity of a personal code only if the first
/// attempt needed the code. The presale may have ended since, or the code may be revoked.
async fn find_entry(
    app: &AppState,
    view: &ConcertView,
    request: &JoinRequest,
    queue_item: QueueItem,
) -> Result<Option<AcceptedJoin>, JoinError> {
    let mut with_code = queue_item.clone();
    let mut typed = request.code.iter().chain(&request.price_code);
    if let Some(code) = typed.find_map(|typed| view.codes().find_personal(typed)) {
        with_code.identity = Some(code.identity);
        let found = app.queue.find_entry(view.queue(), with_code.clone()).await;
        if !matches!(found, Err(JoinError::Conflict)) {
            return found;
        }
    }
    let may_be_counted = view.parts().concert.definition.has_code_limits();
    match app.queue.find_entry(view.queue(), queue_item).await {
        Err(JoinError::Conflict) if may_be_counted || open_stock::may_narrow(view, &with_code) => {
            open_stock::find_narrowed(&app.queue, view, with_code).await
        }
        found => found,
    }
}

/// Validates the request and builds the queue entry.
pub(super) fn queue_item(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
    request: &JoinRequest,
) -> Result<QueueItem, Refusal> {
    let concert = &view.parts().concert;
    let definition = &concert.definition;
    let mut tiers = TierPreferences::new();
    for (index, tier) in request.tiers.iter().enumerate() {
        let no = view.product_no(tier);
        let no = no.ok_or_else(|| {
            Refusal::invalid(&format!("tiers[{index}]"), format!("this concert has no tier {tier}"))
        })?;
        tiers.extend(pack_products::<TierPreferences>([no]));
    }
    let over = |limit: &str, most: u16| {
        let detail = format!(
            "quantity: {} is over the limit {limit}; {most} are left to you",
            request.quantity
        );
        Err(Refusal::new(Code::LimitExceeded, detail))
    };
    if request.quantity > definition.order_limit() {
        return over("per order", definition.order_limit().min(definition.max_per_person));
    }
    if request.quantity > definition.max_per_person {
        return over("per person", definition.max_per_person);
    }
    let identity = match (&request.identity, definition.max_per_identity) {
        (_, None) => None,
        (None, Some(_)) => {
            return Err(Refusal::invalid("identity", "is required for this concert"));
        }
        (Some(_), Some(most)) if request.quantity > most => return over("per identity", most),
        (Some(identity), Some(_)) => {
            Some(hasher_of(&app.keys.load(), view)?.identity(&concert.concert, identity))
        }
    };
    let quantity =
        u8::try_from(request.quantity).map_err(|_| Refusal::invalid("quantity", "is too large"))?;
    Ok(QueueItem {
        user,
        request_id: request.request_id,
        quantity,
        tiers,
        any_quantity: request.any_quantity,
        identity,
    })
}

/// Adds the entry to the queue. Creates the queue generation and retries if the shard had none.
async fn enqueue(
    app: &AppState,
    view: &ConcertView,
    queue_item: &QueueItem,
) -> Result<AcceptedJoin, Refusal> {
    match app.queue.join(view.queue(), queue_item.clone()).await {
        Err(JoinError::NoGeneration { .. }) => {
            Box::pin(generations::ensure(&app.services, &view.parts().concert)).await?;
            Ok(app.queue.join(view.queue(), queue_item.clone()).await?)
        }
        joined => Ok(joined?),
    }
}

async fn respond_joined(
    app: &AppState,
    view: &ConcertView,
    joined: AcceptedJoin,
) -> Result<(StatusCode, JoinAnswer), Refusal> {
    app.join_log.note_accepted(view, &joined);
    let outcome = joined.outcome;
    let id = joined.into_id(&app.config.region, &view.parts().concert.concert);
    if outcome == JoinOutcome::Fresh {
        app.catalog.note_joined();
        return Ok(join_response(
            app,
            view,
            &id,
            id.sign(&app.keys.load()),
            &ReservationLookup::Queued,
            StatusCode::ACCEPTED,
        ));
    }
    let lookup = Box::pin(look_up_existing(app, view, &id)).await?;
    Ok(join_response(app, view, &id, id.sign(&app.keys.load()), &lookup, StatusCode::OK))
}

/// Looks up an entry that Redis has returned, in the concert's latest view. After a refresh during
/// that call, neither `view` nor the catalog's list would contain a recent cancellation.
async fn look_up_existing(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<ReservationLookup, Refusal> {
    let latest = app.catalog.view(id.concert.as_str());
    reservation_lookup::look_up(app, latest.as_deref().unwrap_or(view), id).await
}

fn join_response(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
    reservation: String,
    lookup: &ReservationLookup,
    status: StatusCode,
) -> (StatusCode, JoinAnswer) {
    let overload = app.note_overload();
    let place = lookup.place(view, id, overload);
    let mut url = String::with_capacity(app.public_url.len() + reservation.len() + 17);
    url.push_str(&app.public_url);
    url.push_str("/v1/reservations/");
    url.push_str(&reservation);
    let now = lookup.status();
    let answer = JoinAnswer {
        reservation,
        status: now,
        position: place.and_then(QueuePlace::position),
        estimated_wait_ms: place.and_then(|place| place.wait_ms(view, id)),
        poll_after_ms: reservation_lookup::poll_after_ms(app, view, lookup, place, overload),
        region: app.config.region.clone(),
        url,
    };
    debug_assert!(status != StatusCode::ACCEPTED || answer.status == ReservationStatus::Queued);
    (status, answer)
}

/// How many more tickets the limit per person allows the buyer.
pub(super) async fn count_tickets_left(
    app: &AppState,
    view: &ConcertView,
    session: &Session,
    max_per_person: u16,
) -> Result<u64, Refusal> {
    let mut left = u64::from(max_per_person);
    for user in session.users() {
        let user = buyer_hash(app, view, &user)?;
        let owned = buyer_reservations::count_tickets(&app.db, view.concert_id(), user);
        left = left.saturating_sub(owned.await?);
    }
    Ok(left)
}
