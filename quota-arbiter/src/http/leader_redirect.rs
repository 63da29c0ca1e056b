//! Redirects clients to the leader if this arbiter cannot answer.

use std::sync::Arc;

use arbiter_common::problem::LeaderHint;
use axum::{
    extract::{Request, State},
    middleware::Next,
    response::Response,
};
use http::{HeaderValue, StatusCode, Uri, header::LOCATION};

use super::{ApiContext, router::ApiPort};

/// Turns a refusal with a [`LeaderHint`] into a redirect to the same port of the leader.
pub(super) async fn redirect_to_leader(
    State((_, port)): State<(Arc<ApiContext>, ApiPort)>,
    request: Request,
    next: Next,
) -> Response {
    let uri = request.uri().clone();
    let mut response = next.run(request).await;
    let leader = response.extensions().get::<LeaderHint>();
    if let Some(location) = leader.and_then(|leader| location(leader, port, &uri)) {
        *response.status_mut() = StatusCode::TEMPORARY_REDIRECT;
        response.headers_mut().insert(LOCATION, location);
    }
    response
}

fn location(LeaderHint(leader): &LeaderHint, port: ApiPort, uri: &Uri) -> Option<HeaderValue> {
    let address = leader.address.as_ref()?;
    let base_url = match port {
        ApiPort::Peers => &address.peer_url,
        ApiPort::Operators => &address.operator_url,
    };
    let path = uri.path_and_query().map_or("/", |path| path.as_str());
    HeaderValue::from_bytes(format!("{base_url}{path}").as_bytes()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use arbiter_common::problem::KnownLeader;
    use arbiter_state::log_entry::MemberAddress;

    #[test]
    fn the_location_has_the_same_port_and_repeats_unescaped_letters() {
        let address = MemberAddress {
            peer_url: "https://a.test:7400".to_owned(),
            operator_url: "https://a.test:9080".to_owned(),
        };
        let leader = LeaderHint(KnownLeader { id: 1, address: Some(address) });
        let uri = "/v1/concerts?q=Köln".parse().unwrap();
        for (port, expected) in [
            (ApiPort::Peers, "https://a.test:7400/v1/concerts?q=Köln"),
            (ApiPort::Operators, "https://a.test:9080/v1/concerts?q=Köln"),
        ] {
            assert_eq!(location(&leader, port, &uri).unwrap().as_bytes(), expected.as_bytes());
        }
    }
}
