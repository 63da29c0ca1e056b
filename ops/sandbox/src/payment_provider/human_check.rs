//! Imitates Cloudflare Turnstile at the provider's address: a widget that lets everybody pass, and
//! a `siteverify` whose tokens work once, for 300 seconds. The secrets are the API keys. Like
//! hCaptcha, it refuses a malformed token before it looks at the secret.
//!
//! A program gets a token from `POST /human-check/token`, with the form field `hostname`. With
//! `age_s`, the token is that old.

use super::limits::{HUMAN_CHECK_TOKEN_MS, HUMAN_CHECK_TOKENS_MAX};
use super::state::SandboxState;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{Html, IntoResponse as _, Response};
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use bytes::Bytes;
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

/// The part of `turnstile` that the shop uses.
const SCRIPT: &str = r"{
  const address = new URL(document.currentScript.src), frames = new Map();
  window.turnstile = {
    render(place, { size, callback }) {
      const frame = document.createElement('iframe'), id = String(Math.random());
      const [width, height] = size === 'compact' ? [150, 140] : [300, 65];
      const src = new URL(`widget?hostname=${location.hostname}`, address);
      Object.assign(frame, { src, width, height, title: 'Check for humans of the sandbox' });
      addEventListener('message', (it) => it.source === frame.contentWindow && callback(it.data));
      frames.set(id, place.appendChild(frame));
      return id;
    },
    remove: (id) => frames.get(id).remove(),
  };
  window[address.searchParams.get('onload')]?.();
}";

const WIDGET: &str = r"<!doctype html><html lang=en><title>Sandbox</title>
<body style='background: white; font: 14px sans-serif'><main>Sandbox: everybody passes.</main>
<script>
  fetch('token', { method: 'POST', body: new URLSearchParams(location.search) })
    .then((answer) => answer.text()).then((token) => parent.postMessage(token, '*'));
</script>";

/// The fields of both forms.
#[derive(Default, Deserialize)]
#[serde(default)]
struct HumanCheckForm {
    hostname: String,
    age_s: u32,
    secret: String,
    response: String,
}

/// The hosts of the unused tokens, by their time and number.
type UnusedTokens = Arc<Mutex<BTreeMap<(u64, u64), String>>>;

/// Routes of the check.
pub(super) fn router() -> Router<Arc<SandboxState>> {
    Router::new()
        .route("/human-check/api.js", get(script))
        .route("/human-check/widget", get(widget))
        .route("/human-check/token", post(issue))
        .route("/human-check/siteverify", post(verify))
        .layer(Extension(UnusedTokens::default()))
}

async fn script() -> Response {
    ([(CONTENT_TYPE, "text/javascript")], SCRIPT).into_response()
}

async fn widget() -> Html<&'static str> {
    Html(WIDGET)
}

fn read_form(body: &[u8]) -> HumanCheckForm {
    serde_urlencoded::from_bytes(body).unwrap_or_default()
}

fn clock_ms() -> u64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64
}

async fn issue(Extension(tokens): Extension<UnusedTokens>, body: Bytes) -> Response {
    let HumanCheckForm { hostname, age_s, .. } = read_form(&body);
    if !(1..=253).contains(&hostname.len()) {
        return (StatusCode::BAD_REQUEST, "send the form field hostname\n").into_response();
    }
    let (at_ms, number) = (clock_ms().saturating_sub(u64::from(age_s) * 1_000), rand::random());
    let mut tokens = tokens.lock();
    if tokens.len() >= HUMAN_CHECK_TOKENS_MAX {
        tokens.pop_first();
    }
    tokens.insert((at_ms, number), hostname);
    format!("{at_ms}.{number}").into_response()
}

async fn verify(
    State(sandbox): State<Arc<SandboxState>>,
    Extension(tokens): Extension<UnusedTokens>,
    body: Bytes,
) -> Response {
    if sandbox.faults().human_check_silent {
        // Longer than nodes wait.
        tokio::time::sleep(Duration::from_secs(4)).await;
        return StatusCode::GATEWAY_TIMEOUT.into_response();
    }

    let form = read_form(&body);
    let refuse = |status: StatusCode, code: &str| {
        (status, Json(json!({ "success": false, "error-codes": [code] }))).into_response()
    };
    let parts = form.response.split_once('.');
    let Some(key) = parts.and_then(|(at, it)| at.parse::<u64>().ok().zip(it.parse().ok())) else {
        return refuse(StatusCode::OK, "invalid-input-response");
    };
    if !sandbox.config.is_api_key(&form.secret) {
        return refuse(StatusCode::BAD_REQUEST, "invalid-input-secret");
    }
    let hostname = tokens.lock().remove(&key);
    match hostname.filter(|_| clock_ms().saturating_sub(key.0) < HUMAN_CHECK_TOKEN_MS) {
        Some(hostname) => Json(json!({ "success": true, "hostname": hostname, "error-codes": [] }))
            .into_response(),
        None => refuse(StatusCode::OK, "timeout-or-duplicate"),
    }
}
