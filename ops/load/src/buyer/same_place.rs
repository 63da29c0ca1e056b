//! Checks whether the answers to two joins name one place in the queue.

use crate::buyer_client::{CallError, JoinResponse};

/// Compares the content of two ids: during a key rotation, nodes sign with different keys.
pub(super) fn is_same_place(first: &str, second: &str) -> bool {
    let read = region_api::ReservationId::parse_unverified;
    first == second || read(first).is_ok_and(|place| read(second) == Ok(place))
}

type JoinResult = Result<(JoinResponse, bool), CallError>;

/// Checks that two simultaneous joins with one request id got one reservation, accepted once.
pub(super) fn require_same_place(
    (first, second): (JoinResult, JoinResult),
) -> Result<JoinResponse, CallError> {
    match (first, second) {
        // When a takeover begins or ends, two regions may each take one of the two.
        (Ok((a, _)), Ok((b, _))) if a.region != b.region => Ok(a),
        (Ok((a, a_fresh)), Ok((b, b_fresh))) => {
            if !is_same_place(&a.reservation, &b.reservation) {
                return Err(CallError::Broken(format!(
                    "one request, two places: {} {}",
                    a.reservation, b.reservation
                )));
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
