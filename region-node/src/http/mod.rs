//! The region's two HTTP APIs: the public one for buyers and the operators' one. Other regions use
//! the public one and a few more routes at their own port, see `peer_port`.
//!
//! [`common::http_server`] owns the connections and knows nothing of the API. Every public request
//! first passes [`PublicService`], which answers joins and polls itself and leaves the rest to
//! [`router`].
//!
//! Resources that a client can occupy, and their limits:
//!
//! | resource | limit | module |
//! |---|---|---|
//! | connections | per client network; idle ones end, first those of a full node | `http_server` |
//! | handshakes, HTTP/2 streams | turns; per connection | `tls_port` |
//! | connections, requests and sessions at the TLS port | per client and IPv6 /48 | `guard` |
//! | memory of request bodies | size, deadline, total | `admission` |
//! | requests in progress | per kind of request | `admission` |
//! | event streams | per reservation and buyer | `open_streams` |
//! | requests forwarded to other regions | per region | `peer_regions` |

pub(crate) mod guard;
mod openapi;
mod page_routes;
pub(crate) mod peer_port;
mod public_service;
mod routes;
pub(crate) mod tls_port;

pub use public_service::PublicService;
pub use routes::{admin_router, router};
