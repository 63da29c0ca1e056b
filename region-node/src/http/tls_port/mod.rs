//! The port at which the node ends TLS, and speaks HTTP/2 and HTTP/1.1. `docs/design/tls.md` lists
//! its limits.
//!
//! Concurrency: one task accepts. Each connection has one task, which also runs its handlers.

mod batched_socket;
mod client_admission;
mod handshake;
mod http1;
mod http2;
mod http2_stream;
#[cfg(test)]
mod test_port;
#[cfg(test)]
mod tests;

pub(crate) use client_admission::ClientAdmission;
pub(crate) use handshake::TlsPort;
