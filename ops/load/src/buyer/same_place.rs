//! Checks whether the answers to two joins name one place in the queue.

use crate::buyer_client::{CallError, JoinResponse, PolledReservation};
use region_api::ReservationId;
use std::time::Duration;

/// A node shows a rejected range only after it has read the concert again.
const REJECTION_POLLS_MAX: usize = 10;
const REJECTION_POLL_PAUSE: Duration = Duration::from_millis(500);

/// Compares the content of two ids: during a key rotation, nodes sign with different keys.
pub(super) fn is_same_place(first: &str, second: &str) -> bool {
    let read = ReservationId::parse_unverified;
    first == second || read(first).is_ok_and(|place| read(second) == Ok(place))
}

type JoinResult = Result<(JoinResponse, bool), CallError>;
type PollResult = Result<PolledReservation, CallError>;

/// Checks that two simultaneous joins with one request id got one reservation, accepted once,
/// unless it was rejected between the two. `poll` reads a reservation.
pub(super) async fn require_same_place<F: Future<Output = PollResult>>(
    (first, second): (JoinResult, JoinResult),
    poll: impl Fn(String) -> F,
) -> Result<JoinResponse, CallError> {
    match (first, second) {
        // When a takeover begins or ends, two regions may each take one of the two.
        (Ok((a, _)), Ok((b, _))) if a.region != b.region => Ok(a),
        (Ok((a, a_fresh)), Ok((b, b_fresh))) => {
            if !is_same_place(&a.reservation, &b.reservation) {
                return require_earlier_rejected([a, b], REJECTION_POLL_PAUSE, poll).await;
            }
            if a_fresh && b_fresh {
                return Err(CallError::Broken(format!(
                    "one request accepted twice: {}",
                    a.reservation
                )));
            }
            Ok(a)
        }
        (Ok((joined, _)), Err(_)) | (Err(_), Ok((joined, _))) => Ok(joined),
        (Err(error), Err(_)) => Err(error),
    }
}

/// Returns the later place. The queue forgets the requests of a rejected range, so a copy that
/// arrives after such a rejection is a new join.
async fn require_earlier_rejected<F: Future<Output = PollResult>>(
    mut places: [JoinResponse; 2],
    pause: Duration,
    poll: impl Fn(String) -> F,
) -> Result<JoinResponse, CallError> {
    places
        .sort_by_key(|it| ReservationId::parse_unverified(&it.reservation).ok().map(|id| id.entry));
    let [earlier, later] = places;
    for _ in 0..REJECTION_POLLS_MAX {
        let seen = poll(earlier.reservation.clone()).await.ok();
        match seen.as_ref().map(|it| (it.status.as_str(), it.reason.as_deref())) {
            Some(("rejected", Some("sold_out" | "sale_closed"))) => return Ok(later),
            Some(("queued", _)) | None => tokio::time::sleep(pause).await,
            Some(_) => break,
        }
    }
    let (earlier, later) = (earlier.reservation, later.reservation);
    Err(CallError::Broken(format!("one request, two places: {earlier} {later}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{from_value, json};
    use std::cell::RefCell;

    /// Checks two places. Polls of the earlier one see these states, and then get no answer.
    async fn check(states: &[(&str, Option<&str>)]) -> Result<String, String> {
        let joined = |id| {
            let answer = json!({"reservation": id, "status": "queued", "region": "east"});
            from_value(answer).unwrap()
        };
        let states = RefCell::new(states.iter());
        let poll = |id: String| {
            assert_eq!(id, "earlier");
            let seen = states.borrow_mut().next().map(|(status, reason)| {
                let seen =
                    json!({"reservation": id, "status": status, "reason": reason, "quantity": 1});
                from_value(seen).unwrap()
            });
            std::future::ready(seen.ok_or_else(|| CallError::NoAnswer(String::new())))
        };
        let places = ["earlier", "later"].map(joined);
        let kept = require_earlier_rejected(places, Duration::ZERO, poll).await;
        kept.map(|it| it.reservation).map_err(|error| error.to_string())
    }

    #[tokio::test]
    async fn a_request_gets_a_second_place_only_after_a_rejection_of_the_first() {
        let (queued, sold_out) = (("queued", None), ("rejected", Some("sold_out")));
        assert_eq!(check(&[queued, sold_out]).await.unwrap(), "later");
        assert_eq!(check(&[("rejected", Some("sale_closed"))]).await.unwrap(), "later");

        let waiting = [queued; REJECTION_POLLS_MAX];
        for states in [&waiting[..], &[("held", None)], &[("rejected", Some("limit"))], &[]] {
            let error = check(states).await.unwrap_err();
            assert!(error.ends_with("two places: earlier later"), "{states:?}: {error}");
        }
    }
}
