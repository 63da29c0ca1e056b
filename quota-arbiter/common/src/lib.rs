//! The code that the arbiter's server and its console share: the trait between them, the view of a
//! node, the nodes' vitals, and the common parts of their routes.

pub mod backend;
pub mod body;
pub mod commands;
pub mod connection;
pub mod limits;
pub mod node_reports;
pub mod problem;
pub mod region_questions;
pub mod route_roles;
pub mod sales_history;
pub mod seat_reads;
pub mod view;
