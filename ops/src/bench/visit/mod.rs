//! `bench crowd --visit`: the cost of a buyer with a browser, from the TLS handshake through ten
//! minutes far back in the queue. `docs/performance.md` explains the method.
//!
//! Each build has one cluster, whose queues are filled once. A setup is a way into a cluster.

mod figures;
mod filled_cluster;
mod limits;
mod options;
mod rounds;
mod setups;

pub(super) use options::VisitOptions;
pub(super) use rounds::run;
