//! The port for plain HTTP beside the TLS port: redirects to https, and answers ACME challenges.
//!
//! Invariant: no route of the shop is served here. A connection carries one request, and counts as
//! idle, so a full node may close it.

use axum::response::{IntoResponse as _, Response};
use common::connections::ConnectionTable;
use common::http_server::{accept_connections, protocol};
use http::header::{HOST, LOCATION};
use http::request::Parts;
use http::uri::{Authority, PathAndQuery};
use http::{Request, StatusCode};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use percent_encoding::{CONTROLS, utf8_percent_encode};
use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use tokio::net::{TcpListener, TcpStream};
use url::Url;

use super::client_guard::ClientGuard;
use crate::limits::REDIRECT_CONNECTION_LIFE;
use crate::requests::headers;

/// Serves until the node shuts down.
pub(crate) async fn serve_redirects(
    listener: TcpListener,
    guard: Arc<ClientGuard>,
    table: Arc<ConnectionTable>,
) {
    let shutdown = &guard.app.shutdown;
    accept_connections(listener, shutdown, REDIRECT_CONNECTION_LIFE, |stream, address, _| {
        let Ok(permit) = table.admit_unlimited(address.ip()) else { return };
        let connection = serve_connection(stream, address.ip(), guard.clone());
        tokio::spawn(async move {
            tokio::select! {
                _ = tokio::time::timeout(REDIRECT_CONNECTION_LIFE, connection) => {}
                () = permit.evicted() => {}
            }
        });
    })
    .await;
}

async fn serve_connection(mut stream: TcpStream, connected: IpAddr, guard: Arc<ClientGuard>) {
    let Some(_source) = guard.admit(&mut stream, connected).await else { return };
    let service =
        service_fn(move |request: Request<Incoming>| answer(guard.clone(), request.into_parts().0));
    let connection = protocol().keep_alive(false).serve_connection(TokioIo::new(stream), service);
    if let Err(error) = connection.await {
        tracing::debug!(%error, "http.connection_failed");
    }
}

async fn answer(guard: Arc<ClientGuard>, request: Parts) -> Result<Response, Infallible> {
    let response = guard.answer_challenge(&request).await.unwrap_or_else(|| {
        let target = https_address(&request, &guard.app.config.public.base_url);
        (StatusCode::MOVED_PERMANENTLY, [(LOCATION, target)]).into_response()
    });
    Ok(headers::add(response, false))
}

/// The same host, path and query over https. The port is that of `base_url`, because the node's own
/// may be mapped, as for a container.
fn https_address(request: &Parts, base_url: &Url) -> String {
    let named = request.headers.get(HOST).and_then(|it| Authority::try_from(it.as_bytes()).ok());
    let host = named.as_ref().map(Authority::host).filter(|host| !host.is_empty());
    let host = host.or(base_url.host_str()).unwrap_or_default();
    let port = base_url.port().map_or(String::new(), |port| format!(":{port}"));
    let path = request.uri.path_and_query().map(PathAndQuery::as_str);
    let path = path.filter(|path| path.starts_with('/')).unwrap_or("/");
    format!("https://{host}{port}{}", utf8_percent_encode(path, CONTROLS))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_redirect_keeps_host_and_path_and_takes_the_port_of_the_shop() {
        for (shop, host, path, expected) in [
            ("a.example", "www.a.example", "/r/x?key=y", "www.a.example/r/x?key=y"),
            ("a.example:8443", "[::1]:8080", "/", "[::1]:8443/"),
            ("a.example", "a.example:80", "//b.example", "a.example//b.example"),
            ("a.example", "b.example/x", "*", "a.example/"),
            ("a.example", "a.example", "/?from=Köln", "a.example/?from=K%C3%B6ln"),
            ("a.example", "", "/me", "a.example/me"),
        ] {
            let request = Request::builder().uri(path).header(HOST, host).body(()).unwrap();
            let base_url = Url::parse(&format!("https://{shop}")).unwrap();
            let target = https_address(&request.into_parts().0, &base_url);
            assert_eq!(target, format!("https://{expected}"));
        }
    }
}
