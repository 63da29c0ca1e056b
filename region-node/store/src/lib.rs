//! The region's PostgreSQL database, and the state that all features share: concerts with their
//! lock, the registration with the arbiters, and the node's keys.

pub mod clock;
pub mod concerts;
pub mod db;
pub mod hold_clock;
pub mod holder;
pub mod leases;
pub mod ledger;
pub mod limits;
pub mod migrate;
pub mod node_keys;
pub mod notifications;
pub mod payment_pace;
pub mod seat_maps;
pub mod shop_settings;
pub mod statement_list;
pub mod storage_checks;
pub mod team_copy;
