//! HTTP requests to outside services: identity provider, beacon and collector of traces.

use anyhow::{Context as _, bail};
use axum::body::{Body, to_bytes};
use http::header::LOCATION;
use serde::de::DeserializeOwned;

use crate::limits;

/// Fetches a JSON document. Errors leave out its address, which may have credentials.
pub(super) async fn fetch_json<T: DeserializeOwned>(
    client: &reqwest::Client,
    url: &str,
) -> anyhow::Result<T> {
    let response = client.get(url).timeout(limits::OUTSIDE_DOCUMENT_TIMEOUT).send().await;
    let response = response.map_err(reqwest::Error::without_url)?;
    let status = response.status();
    if !status.is_success() {
        match response.headers().get(LOCATION) {
            Some(target) => bail!("answered {status}, with a redirect to {target:?}"),
            None => bail!("answered {status}"),
        }
    }
    let body = Body::new(reqwest::Body::from(response));
    let body = to_bytes(body, limits::OUTSIDE_DOCUMENT_MAX_BYTES).await?;
    serde_json::from_slice(&body).context("answered with another kind of document")
}
