//! Arbiters as real processes: their API, authentication, and faults.

mod access;
mod arbiter_cluster;
mod channels;
mod console;
mod disk;
mod draws;
mod faults;
mod malformed_bodies;
mod normal_operation;
mod roles;
mod seats;
mod silent_connections;
