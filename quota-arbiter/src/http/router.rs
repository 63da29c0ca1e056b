//! The routes of both ports.

use std::sync::Arc;

use arbiter_console::ConsoleContext;
use arbiter_console::ConsoleSessions;
use arbiter_raft::store::LogHistory;
use axum::{
    Json, Router,
    extract::State,
    middleware,
    response::{IntoResponse, Response},
};
use common::reloaded::Reloaded;
use common::routing::{delete, get, post, put};
use http::{StatusCode, header::CONTENT_TYPE};
use region_api::{
    Code,
    wire::{HealthAnswer, ReadinessAnswer, admin::HealthStatus},
};

use super::{
    ConsoleInbox, Refusal, auth, channels, concerts,
    console_relay::{self, ConsoleRelay},
    deletion,
    leader_redirect::redirect_to_leader,
    log, members, office_changes, operator_actions, operator_commands, raft, region, region_calls,
    revoked_keys, seats, settlement, shop, team, views, vitals,
};
use crate::{
    channel_tokens::ChannelTokens, node::NodeHandle, operator_tokens::OperatorTokens,
    tls::TlsIdentity,
};

/// Shared by all handlers.
pub struct ApiContext {
    pub node: NodeHandle,
    /// The committed log entries.
    pub history: LogHistory,
    /// Tokens accepted at the operators' port.
    pub operator_tokens: OperatorTokens,
    /// Tokens of channels, accepted there for their own counters.
    pub channel_tokens: Reloaded<ChannelTokens>,
    /// Operators who are logged in to the console.
    pub console_sessions: ConsoleSessions,
    /// Reports and answers that only the console needs.
    pub console: ConsoleInbox,
    /// Calls per second that the payment provider accepts.
    pub provider_calls_per_s: Option<u32>,
    /// Interval between two reports of a region.
    pub heartbeat_ms: u64,
    /// The certificates in use.
    pub certificates: Reloaded<TlsIdentity>,
    /// `console.url` without a slash.
    pub(crate) console_origin: Option<String>,
    /// The console's certificate, which an ACME client renews.
    pub(crate) console_certificate: Option<std::path::PathBuf>,
    /// The folder of the log.
    pub(crate) data_dir: std::path::PathBuf,
}

pub(super) fn console_context(context: &Arc<ApiContext>) -> Arc<ConsoleContext> {
    Arc::new(ConsoleContext {
        arbiter: context.clone(),
        sessions: context.console_sessions.clone(),
        memory: context.console.memory.clone(),
        provider_calls_per_s: context.provider_calls_per_s,
    })
}

/// The routes of one port.
pub fn router(context: Arc<ApiContext>, port: ApiPort) -> Router {
    let console = console_context(&context);
    let mut router = Router::new().merge(command_routes(&console)).merge(read_routes(&console));
    // For every role: regions fetch the maps of their concerts.
    router = router.route("/v1/seat-maps/{sha256}", get(seats::show_map));
    if port == ApiPort::Peers {
        let relay = ConsoleRelay::new(context.clone());
        // Each handler checks that the client has the one role that may use it.
        router = router
            .route("/v1/regions/{region}/register", post(region::register))
            .route("/v1/regions/{region}/sync", post(region::sync))
            .route("/v1/regions/{region}/free-seats/{concert}", get(region::show_free_seats))
            .route("/v1/regions/{region}/vitals", post(vitals::receive_vitals))
            .route("/v1/regions/{region}/calls", post(region_calls::take_calls))
            .route("/v1/regions/{region}/calls/{id}", get(region_calls::get_upload))
            .route("/v1/regions/{region}/calls/{id}/{status}", put(region_calls::put_answer))
            .route("/v1/regions/{region}/office", post(office_changes::wait_for_changes))
            .route("/console-relay", post(console_relay::receive_request).with_state(relay))
            .route("/raft", post(raft::receive_messages));
    }
    let authenticate = middleware::from_fn_with_state(context.clone(), auth::authenticate);
    let for_metrics =
        middleware::from_fn_with_state(context.clone(), auth::authenticate_for_metrics);
    let for_channels =
        middleware::from_fn_with_state(context.clone(), auth::authenticate_for_channels);
    let redirect = middleware::from_fn_with_state((context.clone(), port), redirect_to_leader);
    // The console has sessions instead of tokens.
    let console = match port {
        ApiPort::Operators => arbiter_console::routes(console.clone()).with_state(console),
        ApiPort::Peers => Router::new(),
    };
    router
        .fallback(unknown_route)
        .method_not_allowed_fallback(unknown_method)
        .layer(authenticate)
        .merge(console)
        .route("/metrics", get(metrics).fallback(unknown_method).layer(for_metrics))
        .route(
            "/v1/quota/{concert}/{tier}/channels/{channel}",
            get(channels::show)
                .merge(put(channels::set))
                .fallback(unknown_method)
                .layer(for_channels),
        )
        .route("/healthz", get(healthz))
        .route("/readyz", get(readyz))
        .layer(redirect)
        .with_state(context)
}

fn command_routes(console: &Arc<ConsoleContext>) -> Router<Arc<ApiContext>> {
    Router::new()
        .route("/v1/concerts", post(concerts::import))
        .route(
            "/v1/concerts/{concert}",
            put(operator_commands::put_concert).merge(delete(deletion::handle_delete)),
        )
        .route("/v1/concerts/{concert}/change", post(operator_commands::change_concert))
        .route("/v1/concerts/{concert}/close", post(operator_commands::close_concert))
        .route("/v1/concerts/{concert}/reopen", post(operator_commands::reopen_concert))
        .route("/v1/concerts/{concert}/cancel", post(operator_commands::cancel_concert))
        .route("/v1/concerts/{concert}/tiers/{tier}/cancel", post(operator_commands::cancel_tier))
        .route("/v1/draws/{draw}/regions/{region}/skip", post(operator_commands::skip_region))
        .route("/v1/concerts/{concert}/messages", post(operator_commands::send_message))
        .route("/v1/concerts/{concert}/notice", put(operator_commands::set_notice))
        .route("/v1/concerts/{concert}/pause", post(operator_commands::pause_concert))
        .route("/v1/concerts/{concert}/resume", post(operator_commands::resume_concert))
        .route("/v1/concerts/{concert}/seat-moves", post(seats::move_seats))
        .route("/v1/seat-maps/{sha256}", put(seats::put_map))
        .route("/v1/seat-maps/{sha256}/name", put(seats::name_map))
        .route("/v1/quota/{concert}/{tier}/move", post(operator_commands::move_tickets))
        .route("/v1/quota/{concert}/{tier}/total", put(operator_commands::set_total))
        .route("/v1/quota/{concert}/open", post(operator_commands::open_pools))
        .route("/v1/quota/{concert}/rebalance", post(operator_commands::rebalance))
        .route("/v1/quota/{concert}/freeze", post(operator_commands::freeze))
        .route("/v1/quota/{concert}/thaw", post(operator_commands::thaw))
        .route("/v1/channels/{channel}/confirm", post(channels::confirm))
        .route("/v1/regions/{region}", put(operator_commands::add_region))
        .route("/v1/regions/{region}/drain", post(operator_commands::drain_region))
        .route("/v1/regions/{region}/resume", post(operator_commands::resume_region))
        .route("/v1/regions/{region}/write-off", post(super::write_off::write_off_region))
        .route("/v1/regions/{region}/standby", put(operator_commands::set_standby))
        .route("/v1/regions/{region}/accept-loss", post(operator_commands::accept_loss))
        .route(
            "/v1/regions/{region}/continuation",
            get(views::rooms).merge(post(operator_commands::continue_region)),
        )
        .route("/v1/hash-keys/{key}/activate", post(operator_commands::activate_hash_key))
        .route("/v1/revoked-keys/{fingerprint}", put(revoked_keys::revoke))
        .route("/v1/concerts/{concert}/archive", post(settlement::archive))
        .route("/v1/settlement", post(settlement::advance))
        .route("/v1/settlement/backup", post(settlement::backup_after))
        .route("/v1/settlement/status", post(settlement::status))
        .route("/v1/team", get(team::list))
        .route("/v1/team/{name}", delete(team::remove))
        .route("/v1/team/{name}/invitation", post(team::invite))
        .route("/v1/team/{name}/roles", put(team::change_roles))
        .route("/v1/local-link", post(team::invite_local_admin))
        .route("/v1/shop", get(shop::show).merge(post(shop::change)))
        .route("/v1/cluster/members", post(members::add_member))
        .route("/v1/cluster/members/{id}", delete(members::remove_member))
        .route("/v1/cluster/transfer", post(members::transfer_leadership))
        .route("/v1/checks", post(arbiter_console::receive_check).with_state(console.clone()))
        .route("/v1/plans", post(arbiter_console::receive_plan).with_state(console.clone()))
        .route_layer(middleware::from_fn(auth::require_operator))
}

fn read_routes(console: &Arc<ConsoleContext>) -> Router<Arc<ApiContext>> {
    Router::new()
        .route("/v1/concerts", get(concerts::list))
        .route("/v1/concerts/{concert}", get(concerts::show))
        .route("/v1/quota/{concert}", get(views::quota))
        .route("/v1/channels", get(channels::list))
        .route("/v1/regions", get(views::regions))
        .route("/v1/seat-maps", get(seats::show_maps))
        .route("/v1/overview", get(arbiter_console::get_overview).with_state(console.clone()))
        .route(
            "/v1/plans/{concert}",
            get(arbiter_console::compare_plan).with_state(console.clone()),
        )
        .route("/v1/cluster", get(views::cluster))
        .route("/v1/revoked-keys", get(revoked_keys::list))
        .route("/v1/log", get(log::page))
        .route("/v1/log/base", get(log::base))
        .route("/v1/operator-actions", get(operator_actions::page))
        .route("/v1/backup", get(views::backup))
        .route_layer(middleware::from_fn(auth::require_reader))
}

/// Nodes compare their clocks with `Date`. The server's own stands still after a step back.
async fn healthz() -> Response {
    let date = [(http::header::DATE, httpdate::fmt_http_date(std::time::SystemTime::now()))];
    (date, Json(HealthAnswer { status: HealthStatus::Alive })).into_response()
}

/// An arbiter is ready while it knows a leader: it can answer or redirect every request.
async fn readyz(State(context): State<Arc<ApiContext>>) -> Response {
    let ready = context.node.status().leader.is_some();
    let missing = if ready { Vec::new() } else { vec!["leader".to_owned()] };
    let code = if ready { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    (code, Json(ReadinessAnswer { ready, missing })).into_response()
}

async fn metrics(State(context): State<Arc<ApiContext>>) -> Response {
    let text = crate::metrics::render(&context.node.status());
    ([(CONTENT_TYPE, "text/plain; version=0.0.4")], text).into_response()
}

async fn unknown_route() -> Refusal {
    Refusal::new(Code::NotFound, "no such route")
}

/// The router adds the `Allow` header.
async fn unknown_method() -> Refusal {
    Refusal::new(Code::MethodNotAllowed, "this route has other methods; see Allow")
}

/// The two ports of an arbiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ApiPort {
    /// For other arbiters, regions and operators with a client certificate.
    Peers,
    /// For operators with a token.
    Operators,
}
