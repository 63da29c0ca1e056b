//! `bench crowd --visit`: the cost of a buyer with a browser, from the TLS handshake through ten
//! minutes far back in the queue.
//!
//! Each build has one cluster, whose queues are filled once. A setup is a way into a cluster.
//!
//! New buyers are spread over the three regions as 60, 25 and 15 %. The setups reverse their order
//! after each round, and a refused request fails the bench. The time of nginx, which stands for a
//! CDN, is in no sum.
//!
//! The buyers send Chromium's headers, use TLS tickets, and connect again when the server has
//! closed. The test `simulated_browser` compares their requests and handshakes with Chromium's.
//! Unlike it, they offer no post-quantum key, open no spare connection in advance, and send their
//! cookies in full.
//!
//! The buyers' pauses and the idle timeouts of their connections are divided by 60, so that 500
//! buyers poll like 30,000. Everything else keeps its real period, as it would for that crowd. In
//! real time, a crowd of only 500 would miss the cache 60 times as often.
//!
//! A cluster's periodic work does not grow with the crowd, and is large beside a small one. Each
//! round measures it without buyers, and subtracts it from each kind of server, down to zero at
//! most. The results also show each sum without this subtraction.

mod figures;
mod filled_cluster;
mod limits;
mod options;
mod rounds;
mod setups;

pub(super) use options::VisitOptions;
pub(super) use rounds::run;
