//! Enters a buyer in this region's waiting list, finds the entry, and ends it.

use common::http::Refusal;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use orders::waiting_list::changes::{self, RequestedListEntry};
use orders::waiting_list::stored::{StoredListEntry, find_codes};
use orders::waiting_list::writer::ListEntryWriter;
use region_api::wire::{
    ConcertState, Contact, ReservationStatus, WaitingListEntry, WaitingListReason,
    WaitingListRequest, WaitingListStatus,
};
use region_api::{Code, ReservationId, Session, Timestamp, UserHash};
use std::sync::Arc;
use store::db::Db;
use uuid::Uuid;

use super::outlook::EntryOutlook;
use super::place::{find_draw_entry, find_place_ms, find_rejected};
use super::regions::ListEntryCaller;
use crate::app::AppState;
use crate::join::action::buyer_hash;
use crate::join::waiting_list_checks::{CheckedListEntry, ListBuyer, check_list_entry};
use crate::limits::LIST_SLOTS_PERCENT;
use crate::reservation::action::cancel_owned;
use crate::reservation::home::OwnedReservation;
use crate::reservation::reservation_lookup::look_up_uncached;

/// Starts the writer of entries, for a node with so many request slots.
pub(crate) fn start_writer(db: &Db, slots: usize) -> ListEntryWriter {
    ListEntryWriter::start(db.clone(), (slots * LIST_SLOTS_PERCENT / 100).max(1))
}

/// Somebody who enters a list.
pub(super) struct ListEntrant<'a> {
    pub(super) user: UserHash,
    /// `None` for the reader of the mail of a draw, whose address needs no confirmation.
    pub(super) session: Option<&'a Session>,
    /// The present entry, which has no offer.
    pub(super) former: Option<StoredListEntry>,
    /// The join whose place the entry gets.
    pub(super) rejected: Option<ReservationId>,
}

/// Stores the caller's entry, or changes it and keeps its place. Mails are in `language`. Returns
/// the entry, unless it was deleted meanwhile.
pub(super) async fn enter(
    caller: ListEntryCaller<'_>,
    view: &ConcertView,
    request: &WaitingListRequest,
    language: &str,
) -> Result<Option<WaitingListEntry>, Refusal> {
    let ListEntryCaller { app, parts, session, .. } = caller;
    check_has_list(app, view)?;
    let _admitted = app.list_writer.admit()?;
    let former = find_own(caller, view).await?;
    if former.as_ref().is_some_and(|it| it.status == WaitingListStatus::Offered) {
        return Ok(former.map(|it| show(app, view, &it)));
    }

    let rejected = match &request.reservation {
        Some(text) => find_rejected(app, session, view, text).await?,
        None => find_draw_entry(app, session, view).await?,
    };
    let user = buyer_hash(app, view, &session.user)?;
    let entrant = ListEntrant { user, session: Some(session), former, rejected };
    store(app, parts, view, entrant, request, language).await
}

/// Checks an entry, and stores it.
pub(super) async fn store(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
    ListEntrant { user, session, mut former, rejected }: ListEntrant<'_>,
    request: &WaitingListRequest,
    language: &str,
) -> Result<Option<WaitingListEntry>, Refusal> {
    let is_first = former.is_none();
    let ended = former.take_if(|it| it.status == WaitingListStatus::Ended);
    let mut kept = Vec::from_iter(former.as_ref().map(StoredListEntry::codes));
    if let Some(id) = &rejected {
        kept.push(find_codes(&app.db, &view.parts().concert, id).await?);
    }
    let (buyer, join) =
        (ListBuyer { user, session, former: kept }, request.to_join(Uuid::new_v4()));
    let CheckedListEntry { mut join, codes, may_have_public_tiers } =
        check_list_entry(app, parts, view, buyer, join).await?;

    // An entry that has ended without an offer passes its place on. After a sign-in, a place stays
    // with the guest who took it.
    let is_unserved =
        |it: &&StoredListEntry| it.reason.is_some_and(|it| it != WaitingListReason::DiscountGone);
    let placed = former.as_ref().or(ended.as_ref().filter(is_unserved));
    let user = placed.map(|it| it.user).or(rejected.as_ref().map(|id| id.user)).unwrap_or(user);
    let place_ms = find_place_ms(app, view, rejected.as_ref().filter(|id| id.user == user)).await?;
    let place_ms = placed.map_or(place_ms, |it| it.place_ms.min(place_ms));
    join.user = user;

    let email = request.contact().address()?.as_str().to_owned();
    let entry = RequestedListEntry {
        concert_id: view.concert_id(),
        join,
        later_tiers: request.later_tiers && may_have_public_tiers,
        codes,
        contact: Contact { name: request.name.clone(), email },
        language,
        place_ms,
        ended_offer: ended.and_then(|it| it.signed_id),
        has_account: session.is_none_or(|session| !session.user.is_guest()),
    };
    if is_first && app.list_writer.enter_first(&entry).await {
        return Ok(Some(WaitingListEntry {
            status: WaitingListStatus::Unconfirmed,
            since: Timestamp::from_ms(place_ms),
            quantity: entry.join.quantity.into(),
            tiers: view.product_names(&entry.join.tiers),
            later_tiers: entry.later_tiers,
            reservation: None,
            reason: None,
        }));
    }
    app.list_writer.enter(&entry).await?;
    Ok(find_of_user(app, view, user).await?.map(|it| show(app, view, &it)))
}

pub(super) fn check_has_list(app: &AppState, view: &ConcertView) -> Result<(), Refusal> {
    if view.parts().concert.definition.waiting_list_hold_ms.is_none() {
        return Err(Refusal::new(Code::Conflict, "this concert has no waiting list"));
    }
    if app.mailer.is_none() {
        return Err(Refusal::new(Code::Conflict, "this shop sends no mails, so it has no list"));
    }
    Ok(())
}

/// The caller's entry in this region, also one from before a sign-in. An ended one comes last.
pub(super) async fn find_own(
    ListEntryCaller { app, session, .. }: ListEntryCaller<'_>,
    view: &ConcertView,
) -> Result<Option<StoredListEntry>, Refusal> {
    let mut entries: Vec<StoredListEntry> = Vec::new();
    for user in session.users() {
        entries.extend(find_of_user(app, view, buyer_hash(app, view, &user)?).await?);
    }
    Ok(entries.into_iter().min_by_key(|entry| entry.status == WaitingListStatus::Ended))
}

pub(super) async fn find_of_user(
    app: &AppState,
    view: &ConcertView,
    user: UserHash,
) -> Result<Option<StoredListEntry>, Refusal> {
    let mut found = app.list_writer.find_of_user(view.concert_id(), user).await?;
    // The list notices the end of a hold only in its next round.
    if let Some(entry) = &mut found
        && let (WaitingListStatus::Offered, Some(text)) = (entry.status, &entry.signed_id)
    {
        let id = ReservationId::parse_unverified(text)?;
        if look_up_uncached(app, view, &id).await?.status() != ReservationStatus::Held {
            (entry.status, entry.reason) = (WaitingListStatus::Ended, None);
        }
    }
    Ok(found)
}

/// Shows an entry as ended while its concert has no sale or no list, or its buyer may have none of
/// its tickets. All of these may come back.
pub(super) fn show(
    app: &AppState,
    view: &ConcertView,
    entry: &StoredListEntry,
) -> WaitingListEntry {
    let is_offered = entry.status == WaitingListStatus::Offered;
    let EntryOutlook { has_tickets_to_wait_for, reason } = EntryOutlook::of(app, view, entry);
    let is_served = has_tickets_to_wait_for
        && view.state(app.catalog.now_ms()) == ConcertState::Open
        && check_has_list(app, view).is_ok();
    WaitingListEntry {
        status: if is_served || is_offered { entry.status } else { WaitingListStatus::Ended },
        since: Timestamp::from_ms(entry.place_ms),
        quantity: entry.quantity,
        tiers: view.product_names(&entry.tiers),
        later_tiers: entry.later_tiers,
        reservation: entry.signed_id.clone().filter(|_| is_offered),
        reason,
    }
}

/// Deletes an entry, and gives the tickets of its offer to the next buyer.
pub(super) async fn leave(
    app: &AppState,
    view: &Arc<ConcertView>,
    entry: &StoredListEntry,
) -> Result<(), Refusal> {
    if let Some(text) = &entry.signed_id {
        let owned =
            OwnedReservation { id: ReservationId::parse_unverified(text)?, view: view.clone() };
        match Box::pin(cancel_owned(app, &owned, text.clone())).await {
            Err(refusal) if refusal.code() != Code::Conflict => return Err(refusal),
            // A hold that was paid or has ended stays as it is.
            _ => {}
        }
    }
    Ok(changes::remove(&app.db, entry).await?)
}

/// Ends the caller's entries in all regions.
pub(super) async fn leave_own(
    caller: ListEntryCaller<'_>,
    view: &Arc<ConcertView>,
) -> Result<(), Refusal> {
    while let Some(entry) = find_own(caller, view).await? {
        leave(caller.app, view, &entry).await?;
    }
    caller.ask_others().await.map(drop)
}
