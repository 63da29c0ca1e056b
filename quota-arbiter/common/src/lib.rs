//! The code that the arbiter's server and its console share: the trait between them, the view of a
//! node, the nodes' vitals, and the common parts of their routes.

#[doc(hidden)]
pub mod backend;
#[doc(hidden)]
pub mod body;
#[doc(hidden)]
pub mod commands;
#[doc(hidden)]
pub mod connection;
pub mod limits;
#[doc(hidden)]
pub mod node_reports;
#[doc(hidden)]
pub mod problem;
#[doc(hidden)]
pub mod region_questions;
#[doc(hidden)]
pub mod route_roles;
pub mod sales_history;
#[doc(hidden)]
pub mod seat_reads;
#[doc(hidden)]
pub mod view;
