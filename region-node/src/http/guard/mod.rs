//! The protections that HAProxy otherwise gives, for a node that ends TLS: limits per client,
//! trusted proxies, the redirect to https, and ACME challenges.
//!
//! [`ClientGuard`] admits a connection before its handshake, and `guarded_service` each request
//! before its body is read.

mod acme_relay;
mod client_counts;
mod client_guard;
mod guarded_service;
mod redirect_port;

pub(crate) use client_guard::ClientGuard;
pub(crate) use guarded_service::GuardedPort;
pub(crate) use redirect_port::serve_redirects;
