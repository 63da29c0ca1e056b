//! Authoritative DNS that sends every client network to the nearest healthy region with stock, and
//! the configuration of the HAProxy in front of a region's nodes.
//!
//! | module | contents | pure |
//! |---|---|---|
//! | `wire` | DNS wire format: reads queries, writes answers | yes |
//! | `zone` | the zone's fixed records | yes |
//! | `geo` | country, position and operator of a network | yes, once read |
//! | `routing` | the region for a client network, and the reasons | yes |
//! | `dns` | the answer to a query; cookies; rate limits | yes |
//! | `regions` | health, load, drains, spillover | except `table_task`, `drains` |
//! | `dns::snapshot` | everything that answers are made from | yes, once read |
//! | `config`, `config_reloader` | configuration and secrets | no |
//! | `name_lookup` | addresses of names in the configuration | no |
//! | `haproxy` | HAProxy's file, running HAProxy and keeping it in step | no |
//! | `net`, `admin`, `server` | DNS sockets, admin port, start and stop | no |
//!
//! Invariant: `dns::answer` makes every answer from one `AnswerSnapshot`, over UDP and TCP.

pub mod admin;
pub mod cli;
pub mod config;
pub mod config_reloader;
pub mod dns;
pub mod geo;
pub mod haproxy;
pub mod limits;
pub mod name_lookup;
pub mod net;
pub mod regions;
pub mod routing;
pub mod server;
pub mod wire;
pub mod zone;
