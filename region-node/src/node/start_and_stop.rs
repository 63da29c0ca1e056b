//! What probes and balancers see of a node before it serves, and after the signal to stop.

use axum::Router;
use common::http::Refusal;
use common::http_server::{admin_connections, serve};
use common::routing::get;
use common::tls::TlsAcceptor;
use region_api::Code;
use std::io;
use std::os::fd::AsFd as _;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio_util::sync::{CancellationToken, DropGuard};

use crate::app::AppState;
use crate::health;

/// Answers `/healthz` at the operators' port, and all else with `503`, until the guard is dropped.
/// The port stays open afterwards.
pub(super) fn answer_probes(
    admin: &TcpListener,
    tls: Option<TlsAcceptor>,
) -> io::Result<DropGuard> {
    let listener = TcpListener::from_std(admin.as_fd().try_clone_to_owned()?.into())?;
    let router: Router =
        Router::new().route("/healthz", get(health::get_health)).fallback(refuse_while_starting);
    let started = CancellationToken::new();
    tokio::spawn(serve(
        listener,
        tls,
        move |_| router.clone(),
        admin_connections(),
        started.clone(),
    ));
    Ok(started.drop_guard())
}

async fn refuse_while_starting() -> Refusal {
    let detail = "the node is starting: it waits for its database or migrates it";
    Refusal::new(Code::Unavailable, detail).retry(common::limits::RETRY_AFTER)
}

/// Marks the node as stopping at `signal`, and shuts it down `public.stop_delay_ms` later.
pub(super) async fn stop_after_delay(app: Arc<AppState>, signal: CancellationToken) {
    let delay = async {
        signal.cancelled().await;
        app.stopping.cancel();
        tokio::time::sleep(Duration::from_millis(app.config.public.stop_delay_ms)).await;
    };
    app.shutdown.run_until_cancelled(delay).await;
    app.shutdown.cancel();
}
