//! `GET /v1/me`: the reservations and tickets of a buyer in all regions.
//!
//! Each region reads its own: decided reservations from the database, the others from the queue.
//! The backup region of a lost one adds its tickets. The region that was asked adds the answers of
//! the others, and names those that did not answer. While its queue is unavailable, a region shows
//! only what was decided, and names itself.

use bytes::Bytes;
use common::http::Refusal;
use futures::StreamExt as _;
use futures::TryStreamExt as _;
use futures::future::BoxFuture;
use http::{HeaderMap, Request, Uri};
use inventory::catalog::concert_view::ConcertView;
use inventory::draws::entries;
use orders::history::buyer_overview;
use orders::waiting_list::stored::list_concerts;
use region_api::wire::{BuyerOverview, Reservation, ReservationStatus, SoldTicket, Ticket};
use region_api::{RegionName, ReservationId, Session, UserHash, user_hashes};
use std::collections::HashSet;
use std::sync::Arc;

use crate::app::AppState;
use crate::concerts::lookup;
use crate::join::action::buyer_hash;
use crate::limits;
use crate::requests::peer_regions;
use crate::reservation::copied_reservations::CopiedReservation;
use crate::reservation::{home, reservation_lookup};

/// Concerts whose queues are searched at the same time.
const QUEUES_AT_ONCE: usize = 64;

/// Reads what a buyer has in all regions. `token` is the token of `session`, and `headers` are
/// those of the buyer's request.
pub(crate) async fn read_everywhere(
    app: &AppState,
    session: &Session,
    token: &str,
    headers: &HeaderMap,
) -> Result<BuyerOverview, Refusal> {
    let (mut request, no_body) = Request::new(Bytes::new()).into_parts();
    request.uri = Uri::from_static("/v1/me");
    request.headers = headers.clone();
    let (here, elsewhere) = tokio::join!(
        read_here(app, session),
        app.peers.forward_to_all(&request, Some(token), &no_body)
    );
    let here = match here {
        Err(refusal) if elsewhere.is_empty() => return Err(refusal),
        here => here.ok(),
    };
    let mut answers = vec![(app.config.region.clone(), here)];
    for (region, answer) in elsewhere {
        answers.push((region, peer_regions::read_json::<BuyerOverview>(answer).await));
    }
    let is_written_off = |reservation: &Reservation| {
        let id = ReservationId::parse_unverified(&reservation.reservation);
        id.is_ok_and(|id| home::is_written_off(app, &id))
    };
    let mut overview = join_answers(answers, is_written_off);
    overview.unreachable.retain(|region| !app.backups.is_gone(region));
    Ok(overview)
}

/// Joins the answers of all regions; `None` is a region without an answer. A backup region that
/// alone cannot reach another one adds copies of its tickets. They are left out if that region has
/// answered, too, unless it was written off since.
fn join_answers(
    answers: Vec<(RegionName, Option<BuyerOverview>)>,
    is_written_off: impl Fn(&Reservation) -> bool,
) -> BuyerOverview {
    let answered = answers.iter().filter(|(_, answer)| answer.is_some());
    let answered: Vec<RegionName> = answered.map(|(region, _)| region.clone()).collect();
    let mut overview = BuyerOverview::default();
    for (region, answer) in answers {
        let Some(answer) = answer else {
            overview.unreachable.push(region);
            continue;
        };
        let is_repeated = |reservation: &Reservation| {
            reservation.region != region
                && answered.contains(&reservation.region)
                && !is_written_off(reservation)
        };
        let (repeated, shown): (Vec<Reservation>, Vec<Reservation>) =
            answer.reservations.into_iter().partition(is_repeated);
        let is_shown =
            |ticket: &Ticket| repeated.iter().all(|copy| copy.reservation != ticket.reservation);
        overview.reservations.extend(shown);
        overview.tickets.extend(answer.tickets.into_iter().filter(is_shown));
        overview.waiting_lists.extend(answer.waiting_lists);
        overview.unreachable.extend(answer.unreachable);
    }
    overview.waiting_lists.sort();
    overview.waiting_lists.dedup();
    // A received ticket names no region, so its copy is known only by the same id.
    let mut received = HashSet::new();
    overview.tickets.retain(|ticket| !ticket.is_of_other_order() || received.insert(ticket.ticket));
    overview
}

/// Reads the buyer's reservations and tickets in this region.
pub(crate) fn read_here<'a>(
    app: &'a AppState,
    session: &'a Session,
) -> BoxFuture<'a, Result<BuyerOverview, Refusal>> {
    Box::pin(async move {
        let Ok(_permit) = app.retry_lookups.try_acquire() else {
            return Err(Refusal::overloaded("too many overviews are being read at once"));
        };
        if app.catalog.age_ms().is_none() {
            return Err(lookup::catalog_not_loaded());
        }
        let (decided, queued) = tokio::join!(read_decided(app, session), read_places(app, session));
        let (decided, is_complete) = (decided?, queued.is_ok());
        let queued = queued.unwrap_or_default();
        let known: HashSet<_> =
            decided.iter().map(|(id, _)| (id.concert.clone(), id.entry)).collect();
        let queued =
            queued.into_iter().filter(|(id, _)| !known.contains(&(id.concert.clone(), id.entry)));
        let mut all: Vec<(ReservationId, String)> = decided.into_iter().chain(queued).collect();
        // If this region was written off, its backup region shows what it had sold.
        all.retain(|(id, _)| !home::is_written_off(app, id));
        all.sort_by_key(|(id, _)| std::cmp::Reverse(id.arrival_ms));
        let mut overview = BuyerOverview::default();
        if !is_complete {
            overview.unreachable.push(app.config.region.clone());
        }
        for (id, text) in all {
            let Some(view) = app.catalog.find(id.concert.as_str()).await? else { continue };
            let lookup = reservation_lookup::look_up(app, &view, &id).await?;
            let shown = reservation_lookup::show(app, &view, &id, text, &lookup);
            if shown.status == ReservationStatus::Sold {
                let owner = |hash: UserHash| session.owns(&app.keys.load(), hash);
                let tickets = shown.tickets.iter().map(|ticket| app.tickets.get(*ticket, owner));
                overview.tickets.extend(futures::future::try_join_all(tickets).await?);
            }
            overview.reservations.push(shown);
        }
        add_copied(app, session, &mut overview).await?;
        let users = user_hashes_of(app, session);
        if app.mailer.is_some() {
            overview.waiting_lists = list_concerts(&app.db, &users).await?;
        }
        let received = app.tickets.list_received(&users, limits::OVERVIEW_TICKETS_MAX).await?;
        add_tickets(app, &received, &mut overview).await?;
        Ok(overview)
    })
}

/// All hashes of the buyer, also those from before a rotation of the key.
fn user_hashes_of(app: &AppState, session: &Session) -> Vec<UserHash> {
    let hashes = |user| user_hashes(&app.keys.load(), &user).collect::<Vec<_>>();
    session.users().flat_map(hashes).collect()
}

/// Adds what the buyer bought in lost regions whose tickets are copied here.
async fn add_copied(
    app: &AppState,
    session: &Session,
    overview: &mut BuyerOverview,
) -> Result<(), Refusal> {
    for copied in CopiedReservation::of_buyer(app, &user_hashes_of(app, session)).await? {
        let shown = copied.show(app).await?;
        if shown.status == ReservationStatus::Sold {
            add_tickets(app, &copied.0, overview).await?;
        }
        overview.reservations.push(shown);
    }
    Ok(())
}

async fn add_tickets(
    app: &AppState,
    tickets: &[SoldTicket],
    overview: &mut BuyerOverview,
) -> Result<(), Refusal> {
    for sold in tickets {
        overview.tickets.push(app.tickets.show(sold).await?);
    }
    Ok(())
}

/// Reservations with a row and stored entries of draws, and the text of their ids.
async fn read_decided(
    app: &AppState,
    session: &Session,
) -> Result<Vec<(ReservationId, String)>, Refusal> {
    let users = user_hashes_of(app, session);
    let most = limits::OVERVIEW_RESERVATIONS_MAX;
    let rows = buyer_overview::load(&app.db, &app.config.region, &users, most).await?;
    let with_text = |row: buyer_overview::BuyerReservation| {
        let text = row.signed_id.unwrap_or_else(|| row.id.sign(&app.keys.load()));
        (row.id, text)
    };

    // An entry keeps the whole request, which the row of its hold does not.
    let mut found = Vec::new();
    for &user in &users {
        for entry in entries::of_user(&app.db, user).await? {
            let id = entry.id(app.config.region.clone());
            found.push((id.clone(), id.sign(&app.keys.load())));
        }
    }
    let entered: HashSet<_> = found.iter().map(|(id, _)| (id.concert.clone(), id.entry)).collect();
    let rows = rows.into_iter().map(with_text);
    found.extend(rows.filter(|(id, _)| !entered.contains(&(id.concert.clone(), id.entry))));
    Ok(found)
}

/// Undecided and held entries in the queues of all active concerts.
async fn read_places(
    app: &AppState,
    session: &Session,
) -> Result<Vec<(ReservationId, String)>, Refusal> {
    let active = app.queue.active_concerts().await?;
    let has_buyers = |view: &&Arc<ConcertView>| {
        let is_active = view.has_undecided() || active.contains(&view.concert_id());
        is_active && view.parts().concert.closed_at_ms.is_none()
    };
    let open: Vec<_> = app.catalog.views().values().filter(has_buyers).cloned().collect();
    let mut places = Vec::new();
    for view in open {
        // A concert whose key this node lacks must not hide the others.
        let users = session.users().flat_map(|user| buyer_hash(app, &view, &user));
        places.extend(users.map(|user| (view.clone(), user)));
    }
    let places = places.into_iter().map(|(view, user)| async move {
        let place = app.queue.find_place(view.queue(), user).await?;
        Ok::<_, Refusal>(
            place.map(|place| place.into_id(&app.config.region, &view.parts().concert.concert)),
        )
    });
    let places: Vec<Option<ReservationId>> =
        futures::stream::iter(places).buffer_unordered(QUEUES_AT_ONCE).try_collect().await?;
    let with_text = |id: ReservationId| {
        let text = id.sign(&app.keys.load());
        (id, text)
    };
    Ok(places.into_iter().flatten().map(with_text).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::{ConcertName, Timestamp};

    fn name(region: &str) -> RegionName {
        RegionName::new(region).unwrap()
    }

    /// An answer with one sold reservation of `region`.
    fn answer_with(region: &str) -> BuyerOverview {
        let reservation = Reservation {
            reservation: format!("bought in {region}"),
            concert: ConcertName::new("demo").unwrap(),
            status: ReservationStatus::Sold,
            reason: None,
            position: None,
            estimated_wait_ms: None,
            chance: None,
            poll_after_ms: None,
            tier: None,
            quantity: 1,
            amount: None,
            lines: Vec::new(),
            prices: Vec::new(),
            pay_opens_at: None,
            hold_expires_at: None,
            more_time_available: false,
            last_payment: None,
            pass_url: None,
            tickets: Vec::new(),
            refunded_tickets: Vec::new(),
            seats: Vec::new(),
            first_seat: None,
            notice: None,
            region: name(region),
            as_of: Timestamp::from_ms(0),
        };
        BuyerOverview { reservations: vec![reservation], ..BuyerOverview::default() }
    }

    #[test]
    fn copies_are_shown_if_their_region_has_not_answered_or_was_written_off() {
        let regions = |east: Option<BuyerOverview>, is_written_off: bool| {
            // West has the copies of east's tickets.
            let answers = vec![(name("west"), Some(answer_with("east"))), (name("east"), east)];
            let overview = join_answers(answers, |_| is_written_off);
            (overview.reservations.len(), overview.unreachable)
        };
        assert_eq!(regions(Some(answer_with("east")), false), (1, vec![]));
        assert_eq!(regions(Some(BuyerOverview::default()), false), (0, vec![]));
        assert_eq!(regions(None, false), (1, vec![name("east")]));
        let from_before = regions(Some(BuyerOverview::default()), true);
        assert_eq!(from_before, (1, vec![]), "east has a new database");
    }
}
