//! Request bodies, and the variable segments of paths.

use std::{str::FromStr, time::Duration};

use axum::{
    body::Body,
    extract::{FromRequestParts, Path},
};
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use region_api::{Code, body::Checked};
use serde::de::DeserializeOwned;

use crate::limits::BODY_TIMEOUT;

/// Reads a whole body of at most `max_bytes`.
pub async fn read(body: Body, max_bytes: usize) -> Result<Bytes, Refusal> {
    read_within(body, max_bytes, BODY_TIMEOUT).await
}

/// Like [`read`], with another time limit.
pub async fn read_within(body: Body, max_bytes: usize, time: Duration) -> Result<Bytes, Refusal> {
    let reading = Limited::new(body, max_bytes).collect();
    match tokio::time::timeout(time, reading).await.map_err(|_| too_slow())? {
        Ok(body) => Ok(body.to_bytes()),
        Err(error) if error.is::<LengthLimitError>() => Err(too_large(max_bytes)),
        Err(_) => Err(cut_off()),
    }
}

/// Reads a body of any size, as long as data keeps arriving. Only for other arbiters: a snapshot
/// grows with the concerts, and whoever may send one decides this arbiter's whole state anyway.
pub async fn read_unlimited(mut body: Body) -> Result<Vec<u8>, Refusal> {
    let mut bytes = Vec::new();
    while let Some(frame) =
        tokio::time::timeout(BODY_TIMEOUT, body.frame()).await.map_err(|_| too_slow())?
    {
        if let Some(data) = frame.map_err(|_| cut_off())?.data_ref() {
            bytes.extend_from_slice(data);
        }
    }
    Ok(bytes)
}

pub fn too_large(max_bytes: usize) -> Refusal {
    Refusal::new(Code::TooLarge, format!("body: at most {max_bytes} bytes"))
}

pub fn too_slow() -> Refusal {
    Refusal::new(Code::InvalidRequest, "body: did not arrive in time")
}

pub fn cut_off() -> Refusal {
    Refusal::new(Code::InvalidRequest, "body: was cut off or not well framed")
}

/// Reads, parses and checks a body.
pub async fn parse<T: DeserializeOwned + Checked>(
    body: Body,
    max_bytes: usize,
) -> Result<T, Refusal> {
    Ok(region_api::body::parse(&read(body, max_bytes).await?)?)
}

/// The variable segments of a path, decoded.
pub struct PathSegments(Vec<String>);

impl<S: Send + Sync> FromRequestParts<S> for PathSegments {
    type Rejection = Refusal;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Refusal> {
        let path = Path::<Vec<String>>::from_request_parts(parts, state).await;
        let Path(segments) = path.map_err(|_| Refusal::new(Code::NotFound, "no such route"))?;
        Ok(Self(segments))
    }
}

impl PathSegments {
    pub fn text(&self, index: usize) -> &str {
        self.0.get(index).map(String::as_str).unwrap_or_default()
    }

    /// A segment, parsed; `name` is for the error.
    pub fn get<T: FromStr>(&self, index: usize, name: &str) -> Result<T, Refusal> {
        let not_found = |_| Refusal::new(Code::NotFound, format!("no such {name}"));
        self.text(index).parse().map_err(not_found)
    }
}
