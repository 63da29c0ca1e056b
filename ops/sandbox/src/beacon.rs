//! A beacon for draws, with the scheme, the times and the HTTP interface of drand's `quicknet`
//! (<https://github.com/drand/drand>, its HTTP server).

use axum::extract::Path;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use axum::{Json, Router};
use cluster::sandbox_beacon::SandboxBeacon;
use common::routing::get;
use region_api::Timestamp;
use region_api::draw::{round_at, time_of_round};
use serde_json::json;
use sha2::{Digest as _, Sha256};
use std::time::{SystemTime, UNIX_EPOCH};

/// The public routes. While `is_withheld`, every round is answered like a future one.
pub(crate) fn router<S: Clone + Send + Sync + 'static>(
    beacon: SandboxBeacon,
    is_withheld: impl Fn() -> bool + Clone + Send + Sync + 'static,
) -> Router<S> {
    let round = move |Path(round): Path<String>| {
        std::future::ready(match is_withheld() {
            true => StatusCode::NOT_FOUND.into_response(),
            false => answer(beacon, &round),
        })
    };
    Router::new()
        .route("/beacon/info", get(move || std::future::ready(info(beacon))))
        .route("/beacon/public/{round}", get(round))
}

/// Answers a request for a round. `latest` and `0` mean the newest; a future one gets `404`.
pub(crate) fn answer(beacon: SandboxBeacon, round: &str) -> Response {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let now = Timestamp::from_ms(u64::try_from(since.as_millis()).unwrap_or(0));
    let round = match (round, round.parse()) {
        ("latest", _) | (_, Ok(0)) => latest_round(now),
        (_, Ok(round)) if round <= latest_round(now) => round,
        (_, Ok(_)) => return StatusCode::NOT_FOUND.into_response(),
        (_, Err(_)) => return StatusCode::BAD_REQUEST.into_response(),
    };
    let signature = beacon.sign(round);
    let randomness = hex::encode(Sha256::digest(signature.0));
    Json(json!({"round": round, "randomness": randomness, "signature": signature.to_string()}))
        .into_response()
}

fn info(beacon: SandboxBeacon) -> Response {
    let [first_s, second_s] = [1, 2].map(|round| time_of_round(round).ms() / 1000);
    let info = json!({
        "public_key": beacon.public_key().to_string(),
        "period": second_s - first_s,
        "genesis_time": first_s,
        "schemeID": "bls-unchained-g1-rfc9380",
        "metadata": {"beaconID": "sandbox"},
    });
    Json(info).into_response()
}

/// The newest round that is published at `now`.
fn latest_round(now: Timestamp) -> u64 {
    round_at(now.plus_ms(1)) - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_is_published_at_its_time_and_no_earlier() {
        let at = time_of_round(1_000).ms();
        let latest = [at - 1, at, at + 2_999].map(|ms| latest_round(Timestamp::from_ms(ms)));
        assert_eq!(latest, [999, 1_000, 1_000]);
    }
}
