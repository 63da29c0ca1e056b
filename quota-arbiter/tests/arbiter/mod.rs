//! Arbiters as real processes: their API, authentication, and faults.

mod access;
mod arbiter_cluster;
mod channels;
mod console;
mod console_address;
mod disk;
mod draws;
mod faults;
mod malformed_bodies;
mod member_browser;
mod normal_operation;
mod passkeys;
mod roles;
mod seats;
mod silent_connections;
