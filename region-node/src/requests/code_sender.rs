//! The client that sent a code, for the limit on wrong guesses.
//!
//! The requests of a crowd carry no address, because that costs allocations. Only those whose body
//! or query mentions a code get one, and keep it when they are forwarded to another region.

use common::connections::ClientNetwork;
use http::request::Parts;
use http::{HeaderName, HeaderValue};
use std::net::IpAddr;

use super::caller::is_from_peer;
use super::client_address::ConnectionSource;

/// Header of a forwarded request: the address of the client. Read only on the peer port.
pub(super) const CODE_SENDER: HeaderName = HeaderName::from_static("x-boxoffice-client");

/// Request extension: the address of the client, also behind a trusted proxy.
#[derive(Clone, Copy)]
struct CodeSender(IpAddr);

/// Adds the client's address to a request that may contain a `code` or a `human_check`. Clients
/// that escape the name of the field get none, and so share one limit.
pub(crate) fn note_sender(parts: &mut Parts, source: ConnectionSource, body: &[u8]) {
    let is_in_link = parts.uri.query().is_some_and(|query| query.contains("code="));
    if is_in_link || body.windows(4).any(|word| word == b"code" || word == b"huma") {
        let sender = CodeSender(source.client_address(parts));
        parts.extensions.insert(sender);
    }
}

/// The address from which a code or a check came to this region.
pub(crate) fn sender_address(parts: &Parts) -> Option<IpAddr> {
    parts.extensions.get().map(|CodeSender(address)| *address)
}

/// The value of [`CODE_SENDER`] for a request that is forwarded.
pub(super) fn sender_header(parts: &Parts) -> Option<HeaderValue> {
    let CodeSender(address) = parts.extensions.get()?;
    HeaderValue::from_str(&address.to_string()).ok()
}

/// The network from which a code came.
pub(crate) fn sender_network(parts: &Parts) -> Option<ClientNetwork> {
    let address = if is_from_peer(parts) {
        parts.headers.get(CODE_SENDER)?.to_str().ok()?.parse().ok()?
    } else {
        parts.extensions.get::<CodeSender>()?.0
    };
    Some(ClientNetwork::of(address))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::requests::caller::CallingRegion;

    #[test]
    fn the_sender_of_a_code_is_known_in_the_next_region_and_only_a_region_can_name_one() {
        let proxy = ConnectionSource::new([10, 0, 0, 1].into(), &["10.0.0.0/8".parse().unwrap()]);
        let received = |body: &str| {
            let request = http::Request::builder().header("x-forwarded-for", "192.0.2.1");
            let request = request.header(CODE_SENDER, "192.0.2.9").body(());
            let (mut parts, ()) = request.unwrap().into_parts();
            note_sender(&mut parts, proxy, body.as_bytes());
            parts
        };
        let client = Some(ClientNetwork::of([192, 0, 2, 1].into()));
        assert_eq!(sender_network(&received("first=A")), None);
        let first = received("first=A&code=x");
        assert_eq!(sender_network(&first), client);

        let request = http::Request::builder().extension(CallingRegion("west".parse().unwrap()));
        let request = request.header(CODE_SENDER, sender_header(&first).unwrap()).body(());
        assert_eq!(sender_network(&request.unwrap().into_parts().0), client);
    }
}
