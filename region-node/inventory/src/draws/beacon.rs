//! The beacon of draws: its configuration, and the fetching and storing of a round.
//!
//! Invariant: only a signature that the configured key has made for the draw's round is stored. So
//! no relay, region or operator has to be trusted, and there is no fallback.

use super::exchange::{FetchError, fetch};
use super::stored_draw::compute;
use crate::limits;
use futures::future::select_ok;
use region_api::body::{Checked, InvalidField};
use region_api::draw::{BeaconKey, BeaconSignature, DrawName, QUICKNET_URL};
use region_api::wire::BeaconRequest;
use reqwest::Client;
use serde::Deserialize;
use store::db::{Db, DbError};
use url::Url;

/// Source of the random value of draws. By default drand's `quicknet`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BeaconConfig {
    /// Relays of the beacon, each up to `/public/ROUND`. They are called only for draws. Without
    /// any, the value comes from other regions or from `cargo ops draw beacon`. Default: drand's
    /// own relay.
    pub urls: Vec<Url>,
    /// The beacon's key in hexadecimal, the same in all regions. Without it, that of quicknet.
    pub public_key: Option<String>,
}

impl Default for BeaconConfig {
    fn default() -> Self {
        Self { urls: Vec::from_iter(QUICKNET_URL.parse()), public_key: None }
    }
}

impl Checked for BeaconConfig {
    fn check(&self) -> Result<(), InvalidField> {
        if self.urls.iter().any(|url| !matches!(url.scheme(), "http" | "https")) {
            return Err(InvalidField::new("beacon.urls", "must be http or https URLs"));
        }
        self.key().map(drop)
    }
}

impl BeaconConfig {
    /// The key that signs the rounds.
    pub fn key(&self) -> Result<BeaconKey, InvalidField> {
        let key = self.public_key.as_deref().map(str::parse::<BeaconKey>).transpose();
        let key = key.map_err(|error| InvalidField::new("beacon.public_key", error.to_string()))?;
        Ok(key.unwrap_or_default())
    }

    /// Reads a signature, and checks that it is the one of this round.
    pub async fn verify(
        &self,
        round: u64,
        request: &BeaconRequest,
    ) -> Result<BeaconSignature, InvalidField> {
        let (config, signature) = (self.clone(), request.parse_signature()?);
        compute(move || match config.key()?.verify(round, &signature) {
            Ok(()) => Ok(signature),
            Err(error) => Err(InvalidField::new("signature", error.to_string())),
        })
        .await
    }

    /// Asks all relays at once for a round. Returns the first valid answer, or the last error.
    pub async fn fetch_round(&self, http: &Client, round: u64) -> Result<BeaconSignature, String> {
        if self.urls.is_empty() {
            return Err("beacon.urls is empty".to_owned());
        }
        let ask = async |relay: &Url| {
            let url = format!("{}/public/{round}", relay.as_str().trim_end_matches('/'));
            let request = http.get(url).timeout(limits::DRAW_ANSWER_TIMEOUT);
            let body = fetch(request, limits::BEACON_ANSWER_MAX_BYTES).await?;
            let verified = self.verify(round, &serde_json::from_slice(&body)?).await;
            verified.map_err(|error| FetchError::Refused(error.to_string()))
        };
        let asked: Vec<_> = self.urls.iter().map(|relay| Box::pin(ask(relay))).collect();
        select_ok(asked).await.map(|(signature, _)| signature).map_err(|error| error.to_string())
    }
}

/// Stores the verified signature of a draw's round. Idempotent. `false` if the entry of the draw
/// has not opened.
pub async fn store(db: &Db, draw: &DrawName, signature: &BeaconSignature) -> Result<bool, DbError> {
    let update = "UPDATE draw SET beacon = coalesce(beacon, $2) WHERE draw = $1";
    Ok(db.execute(update, &[&draw.as_str(), &signature.to_string()]).await? > 0)
}
