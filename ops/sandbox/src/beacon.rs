//! A beacon for draws, with the scheme, the times and the HTTP interface of drand's `quicknet`
//! (<https://github.com/drand/drand>, its HTTP server).
//!
//! Its secret key follows from the sandbox's control token. Whoever has that token knows all rounds
//! in advance, so a draw with this beacon proves nothing.

use axum::extract::Path;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use axum::{Json, Router};
use bls12_381::hash_to_curve::{ExpandMsgXmd, HashToCurve};
use bls12_381::{G1Affine, G1Projective, G2Affine, Scalar};
use cluster::node_config::BeaconSection;
use cluster::read_secret;
use cluster::secrets::SecretFiles;
use common::routing::get;
use region_api::Timestamp;
use region_api::draw::{BeaconKey, BeaconSignature, round_at, time_of_round};
use serde_json::json;
use sha2::{Digest as _, Sha256, Sha512};
use std::time::{SystemTime, UNIX_EPOCH};

/// Domain separation tag of the scheme `bls-unchained-g1-rfc9380`.
const SCHEME_TAG: &[u8] = b"BLS_SIG_BLS12381G1_XMD:SHA-256_SSWU_RO_NUL_";

/// The secret key of the sandbox's beacon.
#[derive(Clone, Copy)]
pub struct SandboxBeacon(Scalar);

impl SandboxBeacon {
    /// The beacon of the sandbox with this control token.
    pub fn new(control_token: &str) -> Self {
        let hash = Sha512::new_with_prefix("boxoffice-sandbox-beacon-1 ");
        Self(Scalar::from_bytes_wide(&hash.chain_update(control_token).finalize().into()))
    }

    /// The beacon of the sandbox of a cluster with these secrets.
    pub fn of(secrets: &SecretFiles) -> anyhow::Result<Self> {
        Ok(Self::new(&read_secret(&secrets.sandbox_control_token)?))
    }

    /// The key that verifies its rounds.
    pub fn public_key(&self) -> BeaconKey {
        let point = G2Affine::from(G2Affine::generator() * self.0);
        hex::encode(point.to_compressed()).parse().expect("a multiple of the generator is a key")
    }

    /// The signature of a round, also of a future one.
    pub fn sign(&self, round: u64) -> BeaconSignature {
        let message = Sha256::digest(round.to_be_bytes());
        let point: G1Projective =
            HashToCurve::<ExpandMsgXmd<sha2_for_bls::Sha256>>::hash_to_curve([message], SCHEME_TAG);
        BeaconSignature(G1Affine::from(point * self.0).to_compressed())
    }

    /// The section `[beacon]` of a node that reaches the sandbox at `sandbox_url`.
    pub fn node_section(&self, sandbox_url: &str) -> BeaconSection {
        let url = format!("{}/beacon", sandbox_url.trim_end_matches('/'));
        BeaconSection { urls: vec![url], public_key: self.public_key().to_string() }
    }

    /// The public routes. While `is_withheld`, every round is answered like a future one.
    pub(crate) fn router<S: Clone + Send + Sync + 'static>(
        self,
        is_withheld: impl Fn() -> bool + Clone + Send + Sync + 'static,
    ) -> Router<S> {
        let round = move |Path(round): Path<String>| {
            std::future::ready(match is_withheld() {
                true => StatusCode::NOT_FOUND.into_response(),
                false => self.answer(&round),
            })
        };
        Router::new()
            .route("/beacon/info", get(move || std::future::ready(self.info())))
            .route("/beacon/public/{round}", get(round))
    }

    /// Answers a request for a round. `latest` and `0` mean the newest; a future one gets `404`.
    pub(crate) fn answer(&self, round: &str) -> Response {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let now = Timestamp::from_ms(u64::try_from(since.as_millis()).unwrap_or(0));
        let round = match (round, round.parse()) {
            ("latest", _) | (_, Ok(0)) => latest_round(now),
            (_, Ok(round)) if round <= latest_round(now) => round,
            (_, Ok(_)) => return StatusCode::NOT_FOUND.into_response(),
            (_, Err(_)) => return StatusCode::BAD_REQUEST.into_response(),
        };
        let signature = self.sign(round);
        let randomness = hex::encode(Sha256::digest(signature.0));
        Json(json!({"round": round, "randomness": randomness, "signature": signature.to_string()}))
            .into_response()
    }

    fn info(&self) -> Response {
        let [first_s, second_s] = [1, 2].map(|round| time_of_round(round).ms() / 1000);
        let info = json!({
            "public_key": self.public_key().to_string(),
            "period": second_s - first_s,
            "genesis_time": first_s,
            "schemeID": "bls-unchained-g1-rfc9380",
            "metadata": {"beaconID": "sandbox"},
        });
        Json(info).into_response()
    }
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

    #[test]
    fn only_the_key_of_the_same_token_verifies_a_round() {
        let signature = SandboxBeacon::new("one").sign(7);
        assert!(SandboxBeacon::new("one").public_key().verify(7, &signature).is_ok());
        assert!(SandboxBeacon::new("two").public_key().verify(7, &signature).is_err());
    }
}
