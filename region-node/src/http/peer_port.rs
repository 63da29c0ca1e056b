//! The port for other regions: the public interface for the requests that they forward, and the
//! routes that only regions may use.
//!
//! Each request is checked against the revoked keys, also on a connection that was open before.
//! HAProxy cannot read this traffic and chooses a node once for each connection. So the node closes
//! connections after a while, and sooner if it is not ready.
//!
//! A certificate that was revoked or names no region gets `503`. Regions fetch the status and lists
//! of draws here; these requests need no request slot and do not wait during overload.

use axum::response::{IntoResponse, Response};
use common::certificates::CertificateHolder;
use common::http::Refusal;
use common::http_server::{ClientBody, serve_with_changing_tls};
use http::header::CONNECTION;
use http::{HeaderValue, Request};
use inventory::peers::peer_tls::PeerTls;
use region_api::Code;
use std::convert::Infallible;
use std::sync::Arc;
use tokio::net::TcpListener;
use tower::Service as _;

use super::PublicService;
use super::routes::peer_router;
use crate::app::AppState;
use crate::limits;
use crate::requests::caller::CallingRegion;
use crate::requests::headers::with_headers;

/// Serves until shutdown. Ends at once if the node has no such port.
pub(crate) async fn serve(listener: Option<TcpListener>, app: &Arc<AppState>) {
    let (Some(listener), Some(tls)) = (listener, &app.peer_tls) else { return };
    let router = peer_router(app.clone());
    let service = |_| {
        let (app, tls, https) = (app.clone(), tls.clone(), app.config.uses_https());
        let service = PublicService::new(app.clone(), router.clone(), None);
        let answer = move |request| answer(app.clone(), tls.clone(), service.clone(), request);
        with_headers(tower::service_fn(answer), https)
    };
    let (connections, shutdown) = (app.config.public.connections(), app.shutdown.clone());
    serve_with_changing_tls(listener, || Some(tls.acceptor()), service, connections, shutdown)
        .await;
}

async fn answer(
    app: Arc<AppState>,
    tls: PeerTls,
    mut service: PublicService,
    mut request: Request<ClientBody>,
) -> Result<Response, Infallible> {
    let Some(holder) = request.extensions_mut().remove::<Arc<CertificateHolder>>() else {
        return Ok(refuse("the certificate names no role"));
    };
    match tls.region_of(&holder) {
        Ok(region) => request.extensions_mut().insert(CallingRegion(region)),
        Err(problem) => return Ok(refuse(problem)),
    };
    let Ok(response) = service.call(request).await;
    let age = holder.shown_at.elapsed();
    let is_over = age > limits::PEER_CONNECTION_LIFE
        || age > limits::PEER_CONNECTION_LIFE_NOT_READY && !app.readiness_problems().is_empty();
    Ok(if is_over { closing(response) } else { response })
}

/// Not `401`, which the other region would forward to a buyer whose session is valid.
fn refuse(problem: &'static str) -> Response {
    let detail = format!("the calling region is refused: {problem}");
    closing(Refusal::new(Code::Unavailable, detail).into_response())
}

fn closing(mut response: Response) -> Response {
    response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    response
}
