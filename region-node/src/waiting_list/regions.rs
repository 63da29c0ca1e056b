//! Finds the region of an entry.
//!
//! A new entry goes to the region of its rejected reservation, or else to the buyer's home. An
//! account has other homes on other devices, so reading and leaving ask all regions.

use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use region_api::{RegionName, ReservationId, Session};

use crate::app::AppState;
use crate::requests::caller::is_from_peer;
use crate::reservation::home::is_written_off;

/// A buyer's request about the own entry.
#[derive(Clone, Copy)]
pub(super) struct ListEntryCaller<'a> {
    pub(super) app: &'a AppState,
    pub(super) parts: &'a Parts,
    pub(super) session: &'a Session,
    /// The token of `session`.
    pub(super) token: &'a str,
}

impl ListEntryCaller<'_> {
    /// Forwards a new or changed entry. `None` if this region has to take it. `region` is that of
    /// the entry, if the request names it.
    pub(super) async fn forward(
        self,
        reservation: Option<&str>,
        region: Option<RegionName>,
        body: Bytes,
    ) -> Result<Option<Response>, Refusal> {
        let Self { app, parts, session, token } = self;
        let id = reservation.map(|text| ReservationId::parse_for_routing(text, &app.keys.load()));
        let id = id.transpose().map_err(|_| Refusal::invalid("reservation", "is not an id"))?;
        let region = match id.filter(|id| !is_written_off(app, id)).map(|id| id.region).or(region) {
            Some(region) => region,
            None if app.peer_watch.is_taken_over(&session.home) => return Ok(None),
            None => session.home.clone(),
        };
        if region == app.config.region || is_from_peer(parts) {
            return Ok(None);
        }
        app.peers.forward(&region, parts, Some(token), body).await.map(Some)
    }

    /// Sends the request to all other regions, and returns a successful answer. Fails if the home
    /// region does not answer, because the entry is most likely there.
    pub(super) async fn ask_others(self) -> Result<Option<Response>, Refusal> {
        let Self { app, parts, session, token } = self;
        if is_from_peer(parts) {
            return Ok(None);
        }
        let mut found = None;
        for (region, answer) in app.peers.forward_to_all(parts, Some(token), &Bytes::new()).await {
            let is_home = region == session.home && !app.backups.is_gone(&region);
            match answer {
                Ok(answer) if answer.status().is_success() && (is_home || found.is_none()) => {
                    found = Some(answer);
                }
                Ok(answer) if is_home && answer.status().is_server_error() => {
                    return Err(Refusal::unavailable(
                        "the home region has failed",
                        answer.status(),
                    ));
                }
                Err(refusal) if is_home => return Err(refusal),
                _ => {}
            }
        }
        Ok(found)
    }
}
