//! Code that all servers of Boxoffice share: configuration, secrets, logs, metrics, start and end
//! of the process, an HTTP server, TLS, errors over HTTP, durable files, admission of connections.
//!
//! The types that all interfaces put on the wire are in the pure crate `common-api`.

pub mod certificates;
pub mod config;
pub mod connections;
pub mod database_tls;
pub mod disks;
pub mod errors;
pub mod fail_points;
pub mod files;
pub mod http;
pub mod http_client;
pub mod http_server;
pub mod limits;
pub mod logging;
mod metric_names;
pub mod metrics;
pub mod named_client;
pub mod open_files;
pub mod program_name;
pub mod program_version;
pub mod programs;
pub mod reloaded;
pub mod routing;
pub mod secret_versions;
pub mod secrets;
pub mod server;
pub mod smtp_url;
pub mod tls;
