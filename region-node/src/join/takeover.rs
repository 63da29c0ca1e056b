//! Joins of buyers whose home region is another one.
//!
//! The home region takes them, so that a buyer has one place per concert. If it drains, or has
//! taken no joins for some seconds, the region that was asked takes them, with the session that the
//! buyer has. The queue entry is the record of that: it says who was taken, and is found again by
//! later joins. A home that drains is asked first, because the buyer may have a place there. A join
//! of a buyer at home needs no other region.
//!
//! Regions decide this alone, each by what it sees. So these things happen at the same time, and a
//! buyer may have a place in several regions:
//!
//! - *Two regions take the same buyer*, who asked both while the home was away.
//! - *The home returns* while the buyer has a place here. Joins here find that place first; the
//!   older one at home is served too.
//! - *A cut in one direction*: the home takes joins, but this region cannot reach it.
//! - *The home stored a join and its answer was lost.* The repeated join, with the same
//!   `request_id`, gets a place here.
//!
//! Invariants: no place is lost, because nobody ends a place for these reasons. No ticket is sold
//! twice, because only people move. A buyer gets no more tickets than allowed, because regions ask
//! each other before they hold any, and the first hold ends the buyer's other places.

use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use inventory::peers::peer_watch::{JOINS, JoinIntake, hands_joins_over};
use queue::JoinError;
use region_api::Session;
use region_api::wire::JoinRequest;

use super::action::{buyer_hash, queue_item};
use crate::app::AppState;
use crate::requests::caller::is_from_peer;

/// A join, as it arrived: a request of the API, or the form of a concert's page.
pub(crate) struct ReceivedJoin<'a> {
    /// Name of the concert in the path.
    pub(crate) concert: &'a str,
    /// The buyer.
    pub(crate) session: &'a Session,
    /// The token of `session`.
    pub(crate) token: &'a str,
    /// The request without its body.
    pub(crate) parts: &'a Parts,
    /// The body.
    pub(crate) body: Bytes,
}

impl ReceivedJoin<'_> {
    /// Another region forwarded the join, because the buyer's home takes none or because this is
    /// the home.
    fn is_forwarded(&self) -> bool {
        is_from_peer(self.parts)
    }
}

/// Forwards a join to the buyer's home region. `None` if this region has to take it.
pub(crate) async fn forward_to_home(
    app: &AppState,
    join: &ReceivedJoin<'_>,
) -> Result<Option<Response>, Refusal> {
    if join.session.home == app.config.region || join.is_forwarded() {
        return Ok(None);
    }
    Box::pin(forward_or_take_over(app, join)).await
}

async fn forward_or_take_over(
    app: &AppState,
    join: &ReceivedJoin<'_>,
) -> Result<Option<Response>, Refusal> {
    let home = &join.session.home;
    if has_place_here(app, join).await {
        return Ok(None);
    }
    let is_draining = app.peer_watch.hands_joins_over(home);
    if is_draining || !app.peer_watch.is_taken_over(home) {
        let token = Some(join.token);
        match app.peers.forward(home, join.parts, token, join.body.clone()).await {
            Ok(answer) if is_handed_over(&answer) => {}
            Ok(answer) => return Ok(Some(answer)),
            // The home has stopped since the last check.
            Err(error) if is_draining && !error.has_unknown_side_effects() => {}
            Err(error) => return Err(error),
        }
    }
    ::metrics::counter!("boxoffice_joins_taken_over_total", "home" => home.to_string())
        .increment(1);
    Ok(None)
}

/// Whether another region refused a join because it drains. This region then takes the join.
pub(crate) fn is_handed_over(answer: &Response) -> bool {
    answer.status() == StatusCode::SERVICE_UNAVAILABLE && hands_joins_over(answer.headers())
}

/// Whether the buyer has a place in this region's queue, or a result of the same request.
async fn has_place_here(app: &AppState, join: &ReceivedJoin<'_>) -> bool {
    let Ok(Some(view)) = app.catalog.find(join.concert).await else { return false };
    let Ok(user) = buyer_hash(app, &view, &join.session.user) else { return false };
    let Ok(request) = region_api::body::parse::<JoinRequest>(&join.body) else {
        // A form has no request id.
        return matches!(app.queue.find_place(view.queue(), user).await, Ok(Some(_)));
    };
    let Ok(item) = queue_item(app, &view, user, &request) else { return false };
    match app.queue.find_entry(view.queue(), item).await {
        Ok(found) => found.is_some(),
        Err(error) => error == JoinError::Conflict,
    }
}

/// Forwards a join that this draining region refused to the first region that takes it. Returns
/// `refused` if there is none.
pub(crate) async fn hand_over(
    app: &AppState,
    join: &ReceivedJoin<'_>,
    mut refused: Response,
) -> Result<Response, Refusal> {
    if common::fail_points::is_switched_off("peers.hand_over") {
        return Ok(refused);
    }
    if join.is_forwarded() {
        // The region that asked takes the join.
        refused.headers_mut().insert(JOINS, JoinIntake::HandedOver.to_header());
        return Ok(refused);
    }
    for region in app.peer_watch.taking_joins() {
        match app.peers.forward(&region, join.parts, Some(join.token), join.body.clone()).await {
            Ok(answer) if answer.status() != StatusCode::SERVICE_UNAVAILABLE => return Ok(answer),
            // The region may have stored the join: another one must not take it too.
            Err(error) if error.has_unknown_side_effects() => return Err(error),
            Ok(_) | Err(_) => {}
        }
    }
    Ok(refused)
}
