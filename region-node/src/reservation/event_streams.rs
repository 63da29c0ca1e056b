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
use http::request::Parts;
use region_api::wire::{Reservation, ReservationStatus};
use region_api::{ReservationId, Session};
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Instant;

use super::home::{self, OwnedReservation, ReservationHome};
use super::{action, reservation_lookup};
use crate::app::AppState;
use crate::limits;
use crate::requests::handler_helpers::PathParam;
use crate::sessions::authentication;

/// Sends each change of a reservation as a server-sent event.
#[utoipa::path(
    get, path = "/v1/reservations/{id}/events",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "Events", body = String, content_type = "text/event-stream"),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(crate) async fn stream_events(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate_for_reservation(&app, &parts.headers, &text)?;
    let too_many_streams = || Refusal::overloaded("too many event streams; poll instead");
    let OwnedReservation { id, view } =
        match home::find_reservation(&app, &caller.session, &text).await? {
            ReservationHome::ThisRegion(owned) => owned,
            ReservationHome::WrittenOff(id) => return Err(home::region_lost(&id.region)),
            ReservationHome::OtherRegion(id) => {
                let permit = app.event_streams.open(&id).ok_or_else(too_many_streams)?;
                let token = Some(caller.token);
                let answer = app.peers.forward(&id.region, &parts, token, Bytes::new()).await?;
                return Ok(answer.map(|body| permit.attach(body)));
            }
        };
    // Opening a stream counts as a poll, otherwise reopening it would evade the limit.
    action::count_poll(&app, &view, &id).await?;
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
            if let Some(last) = &self.last {
                let factor = match last.status {
                    ReservationStatus::Queued => self.app.admission.overload_level().pause_factor(),
                    _ => 1,
                };
                tokio::select! {
                    () = tokio::time::sleep(limits::EVENTS_CADENCE * factor) => {}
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
            Ok(lookup) => Some(reservation_lookup::show(
                &self.app,
                &view,
                &self.id,
                self.text.clone(),
                &lookup,
            )),
            Err(_) => self.last.clone(),
        }
    }
}

/// Whether anything but `as_of` has changed. A pass changes every second.
fn has_visible_change(before: &Reservation, now: &Reservation) -> bool {
    let mut same_time = now.clone();
    same_time.as_of = before.as_of;
    same_time.pass_url.clone_from(&before.pass_url);
    same_time != *before
}
