//! `GET /v1/reservations/{id}/events`: the changes of a reservation as server-sent events.
//!
//! Open streams are limited per reservation, per buyer and in total. A new stream beyond the limit
//! of a reservation or buyer replaces their oldest one instead of being refused: a phone that lost
//! its connection reconnects long before the region notices the loss. The client of the replaced
//! stream reconnects or polls.
//!
//! Concurrency: one mutex, locked when a stream opens and when it ends.

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use futures::StreamExt;
use http::request::Parts;
use parking_lot::Mutex;
use region_api::wire::Reservation;
use region_api::{ReservationId, Session, UserHash};
use std::collections::HashMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Instant;
use tokio_util::sync::CancellationToken;

use super::reservations::{self, OwnedReservation, ReservationHome};
use super::{PathParam, authentication, reservation_lookup};
use crate::app::AppState;
use crate::limits;

/// Sends each change of a reservation as a server-sent event.
#[utoipa::path(
    get, path = "/v1/reservations/{id}/events",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "Events", body = String, content_type = "text/event-stream"),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(super) async fn stream_events(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate(&app, &parts.headers)?;
    let too_many_streams = || Refusal::overloaded("too many event streams; poll instead");
    let OwnedReservation { id, view } =
        match reservations::find_reservation(&app, &caller.session, &text).await? {
            ReservationHome::ThisRegion(owned) => owned,
            ReservationHome::WrittenOff(id) => return Err(reservations::region_lost(&id.region)),
            ReservationHome::OtherRegion(id) => {
                let permit = app.event_streams.open(&id).ok_or_else(too_many_streams)?;
                let token = Some(caller.token);
                let answer = app.peers.forward(&id.region, &parts, token, Bytes::new()).await?;
                return Ok(answer.map(|body| permit.attach(body)));
            }
        };
    // Opening a stream counts as a poll, otherwise reopening it would evade the limit.
    reservations::count_poll(&app, &view, &id).await?;
    let permit = app.event_streams.open(&id).ok_or_else(too_many_streams)?;
    let now = Instant::now();
    let watch = ReservationWatch {
        app,
        session: caller.session,
        id,
        text,
        last: None,
        opened_at: now,
        last_sent_at: now,
        done: false,
    };
    let events = futures::stream::unfold(watch, |mut watch| async move {
        let event = watch.next_event().await?;
        Some((Ok::<_, Infallible>(event), watch))
    });
    let headers = [
        ("content-type", "text/event-stream"),
        ("cache-control", "no-store"),
        // Keeps nginx from buffering events.
        ("x-accel-buffering", "no"),
    ];
    Ok((headers, permit.attach(Body::from_stream(events))).into_response())
}

/// State of one event stream.
struct ReservationWatch {
    app: Arc<AppState>,
    session: Session,
    id: ReservationId,
    text: String,
    last: Option<Reservation>,
    opened_at: Instant,
    last_sent_at: Instant,
    done: bool,
}

impl ReservationWatch {
    /// Waits for the next event: a change, or a keep-alive comment. `None` ends the stream.
    async fn next_event(&mut self) -> Option<Bytes> {
        loop {
            if self.done
                || self.opened_at.elapsed() > limits::EVENTS_LIFE
                || self.app.shutdown.is_cancelled()
            {
                return None;
            }
            if self.last.is_some() {
                tokio::select! {
                    () = tokio::time::sleep(limits::EVENTS_CADENCE) => {}
                    () = self.app.shutdown.cancelled() => return None,
                }
            }
            if authentication::is_revoked(&self.app, &self.session) {
                return None;
            }
            let shown = self.read_reservation().await?;
            if self.last.as_ref().is_none_or(|last| has_visible_change(last, &shown)) {
                let data = serde_json::to_string(&shown).ok()?;
                self.done = shown.status.is_final();
                self.last = Some(shown);
                self.last_sent_at = Instant::now();
                return Some(Bytes::from(format!("event: reservation\ndata: {data}\n\n")));
            }
            if self.last_sent_at.elapsed() > limits::EVENTS_KEEPALIVE {
                self.last_sent_at = Instant::now();
                return Some(Bytes::from_static(b": alive\n\n"));
            }
        }
    }

    /// Reads the current state, or repeats the last one while the database is unavailable. `None`
    /// if the concert no longer exists.
    async fn read_reservation(&self) -> Option<Reservation> {
        let Ok(view) = self.app.catalog.find(self.id.concert.as_str()).await else {
            return self.last.clone();
        };
        let view = view?;
        match reservation_lookup::look_up(&self.app, &view, &self.id).await {
            Ok(lookup) => {
                Some(reservation_lookup::show(&view, &self.id, self.text.clone(), &lookup))
            }
            Err(_) => self.last.clone(),
        }
    }
}

/// Whether anything but `as_of` has changed.
fn has_visible_change(before: &Reservation, now: &Reservation) -> bool {
    let mut same_time = now.clone();
    same_time.as_of = before.as_of;
    same_time != *before
}

/// The open event streams of a node.
pub struct EventStreams {
    total_max: usize,
    open: Mutex<OpenStreams>,
}

#[derive(Default)]
struct OpenStreams {
    total: usize,
    next_number: u64,
    /// Streams of each buyer, oldest first.
    by_buyer: HashMap<UserHash, Vec<OpenStream>>,
}

struct OpenStream {
    number: u64,
    reservation: ReservationId,
    replaced: CancellationToken,
}

impl EventStreams {
    /// `total_max`: open streams of this node.
    pub fn new(total_max: usize) -> Arc<Self> {
        Arc::new(Self { total_max, open: Mutex::default() })
    }

    /// Registers a stream for this reservation. `None` if the node has reached its limit.
    pub(super) fn open(self: &Arc<Self>, reservation: &ReservationId) -> Option<EventStreamPermit> {
        let mut open = self.open.lock();
        let streams = open.by_buyer.get(&reservation.user).map_or(&[][..], Vec::as_slice);
        let same = |stream: &OpenStream| stream.reservation == *reservation;
        let of_reservation = streams.iter().filter(|stream| same(stream)).count();
        let replaced = if of_reservation >= limits::EVENT_STREAMS_PER_RESERVATION_MAX {
            streams.iter().find(|stream| same(stream))
        } else if streams.len() >= limits::EVENT_STREAMS_PER_BUYER_MAX {
            streams.first()
        } else {
            None
        };
        if let Some(stream) = replaced {
            stream.replaced.cancel();
            let number = stream.number;
            open.remove(reservation.user, number);
        }
        if open.total >= self.total_max {
            return None;
        }
        open.total += 1;
        open.next_number += 1;
        let (number, replaced) = (open.next_number, CancellationToken::new());
        let stream =
            OpenStream { number, reservation: reservation.clone(), replaced: replaced.clone() };
        open.by_buyer.entry(reservation.user).or_default().push(stream);
        Some(EventStreamPermit { streams: self.clone(), buyer: reservation.user, number, replaced })
    }
}

impl OpenStreams {
    fn remove(&mut self, buyer: UserHash, number: u64) {
        let Some(streams) = self.by_buyer.get_mut(&buyer) else { return };
        let Some(at) = streams.iter().position(|stream| stream.number == number) else { return };
        streams.remove(at);
        self.total -= 1;
        if streams.is_empty() {
            self.by_buyer.remove(&buyer);
        }
    }
}

/// Registration of an open stream. Dropping it removes the stream.
pub(super) struct EventStreamPermit {
    streams: Arc<EventStreams>,
    buyer: UserHash,
    number: u64,
    replaced: CancellationToken,
}

impl EventStreamPermit {
    /// Ties the permit to a response body, which ends early if another stream replaces this one.
    pub(super) fn attach(self, body: Body) -> Body {
        let replaced = async move {
            let permit = self;
            permit.replaced.cancelled().await;
        };
        Body::from_stream(body.into_data_stream().take_until(Box::pin(replaced)))
    }
}

impl Drop for EventStreamPermit {
    fn drop(&mut self) {
        self.streams.open.lock().remove(self.buyer, self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::{ConcertName, Entry, RegionName};

    fn reservation(buyer: u8, sequence: u64) -> ReservationId {
        ReservationId {
            region: RegionName::new("east").unwrap(),
            concert: ConcertName::new("demo").unwrap(),
            entry: Entry::new(0, 1, sequence).unwrap(),
            arrival_ms: 1,
            user: UserHash([buyer; 16]),
            quantity: 1,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
            identity: None,
        }
    }

    fn ended(permits: &[EventStreamPermit]) -> Vec<usize> {
        (0..permits.len()).filter(|at| permits[*at].replaced.is_cancelled()).collect()
    }

    #[test]
    fn a_third_stream_of_a_reservation_ends_the_first() {
        let streams = EventStreams::new(100);
        let open = |sequence| streams.open(&reservation(7, sequence)).unwrap();
        let permits = [open(1), open(2), open(1), open(1)];
        assert_eq!(ended(&permits), [0]);
        assert_eq!(streams.open.lock().total, 3);
        drop(permits);
        assert!(streams.open.lock().total == 0 && streams.open.lock().by_buyer.is_empty());
    }

    #[test]
    fn a_buyer_s_streams_are_bounded_over_all_reservations() {
        let streams = EventStreams::new(100);
        let permits: Vec<_> =
            (1..=10).map(|number| streams.open(&reservation(7, number)).unwrap()).collect();
        assert_eq!(ended(&permits), [0, 1, 2, 3]);
        assert!(streams.open(&reservation(8, 1)).is_some());
    }

    #[test]
    fn a_full_node_refuses_new_streams_and_still_replaces_old_ones() {
        let streams = EventStreams::new(2);
        let _permits = [1, 1].map(|number| streams.open(&reservation(7, number)).unwrap());
        assert!(streams.open(&reservation(8, 1)).is_none());
        assert!(streams.open(&reservation(7, 1)).is_some());
    }
}
