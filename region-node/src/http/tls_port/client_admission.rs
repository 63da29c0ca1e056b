//! The interface between the TLS port and the rest of the node.

use axum::body::Body;
use axum::response::Response;
use http::Request;
use std::convert::Infallible;
use std::net::IpAddr;
use tokio::net::TcpStream;

use crate::requests::request_admission::RequestAdmission;

/// Decides which clients get a handshake, and answers their requests.
pub(crate) trait ClientAdmission: Send + Sync + 'static {
    /// Lives as long as its connection, and as the last of its handlers.
    type Service: ConnectionService;

    /// Returns the client's address and its service, or `None` to close the connection. May read a
    /// balancer's header, within a time limit of its own.
    fn admit(
        &self,
        stream: &mut TcpStream,
        connected: IpAddr,
    ) -> impl Future<Output = Option<(IpAddr, Self::Service)>> + Send;

    /// The requests with which handshakes take turns.
    fn requests(&self) -> &RequestAdmission;
}

/// Answers the requests of one connection. Must always be ready.
pub(crate) trait ConnectionService:
    tower::Service<Request<Body>, Response = Response, Error = Infallible, Future: Send + 'static>
    + Clone
    + Send
    + Sync
    + 'static
{
}

impl<S> ConnectionService for S
where
    S: tower::Service<Request<Body>, Response = Response, Error = Infallible>,
    S: Clone + Send + Sync + 'static,
    S::Future: Send + 'static,
{
}
