//! The edge in front of real regions: where buyers are sent, and what happens when a region or node
//! fails.

mod abuse;
mod countries;
mod edge_setup;
mod entrances;
mod haproxy;
mod haproxy_socket;
mod ipv6;
mod shared_place;
mod spillover;
mod trusted_proxies;
