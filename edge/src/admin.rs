//! The operators' HTTP interface: routing of a network, regions, drains, load reports, HAProxy's
//! configuration, reload and metrics.
//!
//! Reads need no credentials. Writes need the operator's token or, where none is configured, a
//! connection from this machine. Errors become HTTP answers only in this file.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::SystemTime;

use axum::Router;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, Path, Query, Request, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use common::connections::ConnectionTable;
use common::http::{Refusal, bearer_token, identify_requests, secure_responses};
use common::routing::{get, post, put};
use common_api::{Code, Timestamp};
use metrics_exporter_prometheus::PrometheusHandle;
use serde::Deserialize;
use serde_json::json;

use crate::config::EdgeSettings;
use crate::config_reloader::{ConfigReloadError, ConfigReloader};
use crate::haproxy::{HaproxyError, HaproxySync};
use crate::limits::ADMIN_BODY_MAX_BYTES;
use crate::net::SharedDnsState;
use crate::regions::{LoadReport, RegionTableError, RegionTableHandle};
use crate::routing::ClientNetwork;

/// State shared by all handlers.
#[derive(Clone)]
pub struct AdminState {
    /// This edge's name in answers.
    pub node: Arc<str>,
    /// Configuration, regions and records that answers are made from.
    pub shared: Arc<SharedDnsState>,
    /// Open connections of DNS over TCP.
    pub dns_connections: Arc<ConnectionTable>,
    /// Access to the region table.
    pub table: RegionTableHandle,
    /// Reloads the configuration.
    pub reloader: Arc<ConfigReloader>,
    /// Keeps HAProxy in step.
    pub haproxy: Arc<HaproxySync>,
    /// Renders the metrics; `None` when this process has no recorder.
    pub metrics: Option<PrometheusHandle>,
}

impl From<RegionTableError> for Refusal {
    fn from(error: RegionTableError) -> Self {
        let code = match &error {
            RegionTableError::UnknownRegion(_) => Code::NotFound,
            RegionTableError::Drain(_)
            | RegionTableError::Stopping
            | RegionTableError::Client(_) => Code::Unavailable,
        };
        Self::new(code, error.to_string())
    }
}

impl From<ConfigReloadError> for Refusal {
    fn from(error: ConfigReloadError) -> Self {
        Self::new(Code::Conflict, format!("the old configuration stays in force: {error}"))
    }
}

type Answer = Result<Response, Refusal>;

/// Routes of the admin port. Without connect info every write needs a token.
pub fn router(admin: AdminState) -> Router {
    Router::new()
        .route("/v1/where", get(where_is))
        .route("/v1/regions", get(regions))
        .route("/v1/regions/{region}/drain", post(drain))
        .route("/v1/regions/{region}/resume", post(resume))
        .route("/v1/regions/{region}/report", put(report))
        .route("/v1/reload", post(reload))
        .route("/v1/status", get(status))
        .route("/haproxy.cfg", get(haproxy))
        .route("/metrics", get(metrics_text))
        .route("/healthz", get(|| async { axum::Json(json!({"status": "alive"})) }))
        .route("/readyz", get(|| async { axum::Json(json!({"ready": true, "missing": []})) }))
        .fallback(|| async { Refusal::new(Code::NotFound, "no such route") })
        .method_not_allowed_fallback(|| async {
            Refusal::new(Code::MethodNotAllowed, "see the Allow header")
        })
        .layer(DefaultBodyLimit::max(ADMIN_BODY_MAX_BYTES))
        .layer(middleware::from_fn_with_state(admin.clone(), guard))
        .layer(middleware::from_fn(identify_requests))
        .layer(middleware::from_fn(secure_responses))
        .with_state(admin)
}

/// Checks the credentials of writes.
async fn guard(State(admin): State<AdminState>, request: Request, next: Next) -> Answer {
    if !request.method().is_safe() {
        let peer = request.extensions().get::<IpAddr>().copied();
        may_change(&admin, request.headers(), peer)?;
    }
    Ok(next.run(request).await)
}

fn may_change(
    admin: &AdminState,
    headers: &HeaderMap,
    peer: Option<IpAddr>,
) -> Result<(), Refusal> {
    // Browsers send an origin: a web page in an operator's browser must not drain a region.
    if headers.contains_key(header::ORIGIN) {
        return Err(Refusal::new(Code::Forbidden, "not from a browser's page"));
    }
    let Some(token) = admin.reloader.admin_token() else {
        let local = peer.is_some_and(|ip| ip.to_canonical().is_loopback());
        return if local {
            Ok(())
        } else {
            Err(Refusal::new(Code::Unauthenticated, "no admin token is configured"))
        };
    };
    match bearer_token(headers) {
        Some(given) if token.matches(given) => Ok(()),
        _ => Err(Refusal::new(Code::Unauthenticated, "an operator's bearer token is needed")),
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WhereParameters {
    ip: String,
}

async fn where_is(
    State(admin): State<AdminState>,
    query: Result<Query<WhereParameters>, axum::extract::rejection::QueryRejection>,
) -> Answer {
    let Query(WhereParameters { ip }) =
        query.map_err(|e| Refusal::new(Code::InvalidRequest, format!("ip: {e}")))?;
    let client = parse_network(&ip).ok_or_else(|| {
        Refusal::new(Code::InvalidRequest, "ip: an address or a network is needed")
    })?;
    let explanation = admin.shared.snapshot.load().explain(client);
    Ok(with_origin(&admin, serde_json::to_value(explanation).unwrap_or_default()))
}

/// Reads an address or a network.
pub(crate) fn parse_network(text: &str) -> Option<ClientNetwork> {
    if let Ok(address) = text.parse::<IpAddr>() {
        return Some(ClientNetwork { address, prefix: if address.is_ipv4() { 32 } else { 128 } });
    }
    let network: ipnet::IpNet = text.parse().ok()?;
    Some(ClientNetwork { address: network.network(), prefix: network.prefix_len() })
}

/// Adds the edge's name and the time to a JSON object.
fn with_origin(admin: &AdminState, mut value: serde_json::Value) -> Response {
    if let Some(object) = value.as_object_mut() {
        object.insert("node".to_owned(), json!(*admin.node));
        object
            .insert("as_of".to_owned(), json!(Timestamp::from_datetime(SystemTime::now().into())));
    }
    axum::Json(value).into_response()
}

async fn regions(State(admin): State<AdminState>) -> Answer {
    let views = admin.table.views().await?;
    Ok(with_origin(&admin, json!({ "regions": views })))
}

async fn drain(State(admin): State<AdminState>, Path(region): Path<String>) -> Answer {
    Ok(axum::Json(admin.table.set_drained(region, true).await?).into_response())
}

async fn resume(State(admin): State<AdminState>, Path(region): Path<String>) -> Answer {
    Ok(axum::Json(admin.table.set_drained(region, false).await?).into_response())
}

async fn report(
    State(admin): State<AdminState>,
    Path(region): Path<String>,
    body: Result<Bytes, axum::extract::rejection::BytesRejection>,
) -> Answer {
    let body = body
        .map_err(|_| Refusal::new(Code::TooLarge, format!("over {ADMIN_BODY_MAX_BYTES} bytes")))?;
    let report = LoadReport::from_json(&body)
        .map_err(|e| Refusal::new(Code::InvalidRequest, e.to_string()))?;
    admin.table.report(region, report).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

async fn reload(State(admin): State<AdminState>) -> Answer {
    let needs_restart = admin.reloader.reload(&admin.table).await?;
    Ok(with_origin(&admin, json!({ "reloaded": true, "needs_restart": needs_restart })))
}

async fn status(State(admin): State<AdminState>) -> Answer {
    let snapshot = admin.shared.snapshot.load();
    let body = json!({
        "zone": snapshot.zone.apex().to_string(),
        "geo": snapshot.geo.describe(),
        "last_reload_error": admin.reloader.last_error(),
        "haproxy_trouble": admin.haproxy.last_error(),
        "regions": admin.table.views().await?,
    });
    Ok(with_origin(&admin, body))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct HaproxyParameters {
    region: String,
}

async fn haproxy(
    State(admin): State<AdminState>,
    query: Result<Query<HaproxyParameters>, axum::extract::rejection::QueryRejection>,
) -> Answer {
    let Query(HaproxyParameters { region }) =
        query.map_err(|e| Refusal::new(Code::InvalidRequest, format!("region: {e}")))?;
    let config: Arc<EdgeSettings> = admin.reloader.config();
    let found = config.regions.iter().find(|r| r.name == region);
    let found = found.ok_or_else(|| Refusal::from(RegionTableError::UnknownRegion(region)))?;
    let text = config.haproxy.write(found, &config.regions).map_err(|e| match e {
        HaproxyError::NoNodes(_) => Refusal::new(Code::NotFound, e.to_string()),
        other => Refusal::new(Code::Internal, other.to_string()),
    })?;
    Ok(([(header::CONTENT_TYPE, "text/plain; charset=utf-8")], text).into_response())
}

async fn metrics_text(State(admin): State<AdminState>) -> Answer {
    let Some(handle) = &admin.metrics else {
        return Err(Refusal::new(Code::NotFound, "this process records no metrics"));
    };
    admin.shared.stats.publish(admin.dns_connections.len());
    for view in admin.table.views().await? {
        let usable = f64::from(u8::from(view.state == "up"));
        metrics::gauge!("boxoffice_edge_region_usable", "region" => view.region.clone())
            .set(usable);
        let away: f64 = view.handover.iter().map(|(_, share)| share).sum();
        metrics::gauge!("boxoffice_edge_region_spillover_ratio", "region" => view.region).set(away);
    }
    let text = handle.render();
    Ok(([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], text).into_response())
}
