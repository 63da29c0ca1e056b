//! The address of a request's client, for limits and logs.
//!
//! Invariant: `X-Forwarded-For` counts only from a trusted proxy, and only its last address, which
//! that proxy wrote.

use common::connections::ClientNetwork;
use http::Request;
use http::request::Parts;
use ipnet::IpNet;
use std::net::IpAddr;
use tower::util::MapRequest;

/// Request extension: the other end of the connection.
#[derive(Clone, Copy)]
pub(crate) struct ConnectionSource {
    address: IpAddr,
    is_trusted_proxy: bool,
    is_at_tls_port: bool,
}

impl ConnectionSource {
    pub(crate) fn new(address: IpAddr, trusted_proxies: &[IpNet]) -> Self {
        let is_trusted_proxy =
            trusted_proxies.iter().any(|it| it.contains(&address.to_canonical()));
        Self { address, is_trusted_proxy, is_at_tls_port: false }
    }

    /// A source at the TLS port, which has its own list of trusted proxies.
    pub(crate) fn at_tls_port(address: IpAddr, is_trusted_proxy: bool) -> Self {
        Self { address, is_trusted_proxy, is_at_tls_port: true }
    }

    /// The address of a request's client, also behind a trusted proxy.
    pub(super) fn client_address(self, request: &Parts) -> IpAddr {
        forwarded_for(request).filter(|_| self.is_trusted_proxy).unwrap_or(self.address)
    }
}

/// Adds the client's address to the requests of a connection without a proxy.
pub(crate) fn with_client<S, B>(
    service: S,
    address: IpAddr,
) -> MapRequest<S, impl Fn(Request<B>) -> Request<B> + Copy> {
    with_source(service, ConnectionSource::new(address, &[]))
}

/// Adds the source to requests. Those of a crowd have no limit by address and are skipped, because
/// the extension costs three allocations.
pub(crate) fn with_source<S, B>(
    service: S,
    source: ConnectionSource,
) -> MapRequest<S, impl Fn(Request<B>) -> Request<B> + Copy> {
    MapRequest::new(service, move |mut request: Request<B>| {
        let path = request.uri().path();
        let starts = ["/v1/reservations/", "/concerts/", "/r/"];
        let is_fast_path = starts.iter().any(|start| path.starts_with(start))
            || path == "/v1/session"
            || path.ends_with("/reservations");
        if !is_fast_path {
            request.extensions_mut().insert(source);
        }
        request
    })
}

/// The network at the other end of the connection, which may be a proxy's. `None` at the TLS port,
/// so that its clients share a limit like those behind HAProxy.
pub(crate) fn connected_network(request: &Parts) -> Option<ClientNetwork> {
    let source = request.extensions.get::<ConnectionSource>()?;
    (!source.is_at_tls_port).then(|| ClientNetwork::of(source.address))
}

/// The network of the client, also behind a trusted proxy.
pub(crate) fn client_network(request: &Parts) -> Option<ClientNetwork> {
    let source = request.extensions.get::<ConnectionSource>()?;
    Some(ClientNetwork::of(source.client_address(request)))
}

fn forwarded_for(request: &Parts) -> Option<IpAddr> {
    let header = request.headers.get_all("x-forwarded-for").iter().next_back()?;
    header.to_str().ok()?.rsplit(',').next()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_trusted_proxy_can_name_the_client() {
        let trusted: [IpNet; 1] = ["10.0.0.0/8".parse().unwrap()];
        for (connected, header, client) in [
            ("10.0.0.1", "192.0.2.1", "192.0.2.1"),
            ("::ffff:10.0.0.1", "2001:db8::1", "2001:db8::1"),
            ("10.0.0.1", "192.0.2.9, 192.0.2.1", "192.0.2.1"),
            ("10.0.0.1", "unknown", "10.0.0.1"),
            ("198.51.100.1", "192.0.2.1", "198.51.100.1"),
        ] {
            let source = ConnectionSource::new(connected.parse().unwrap(), &trusted);
            let request = Request::builder().extension(source).header("x-forwarded-for", header);
            let found = client_network(&request.body(()).unwrap().into_parts().0);
            assert_eq!(found, Some(ClientNetwork::of(client.parse().unwrap())), "{header}");
        }
    }
}
