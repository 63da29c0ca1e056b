//! Traces: the way of some buyers from the join to the ticket, for a collector and in the log.
//!
//! Only the request of a join is measured while it runs (`tracer`). All later spans are made from
//! the reservation's history in the database (`follower`). So the queue, the allocator, payments
//! and the exchange with the arbiters carry no trace context and do no work for traces, and a trace
//! goes on when its node dies.
//!
//! Invariants: a node begins a bounded number of traces per second, whatever clients ask for. No
//! request waits for a trace; spans that cannot be delivered are counted and dropped. Spans contain
//! neither personal data nor reservation ids.

mod context;
mod follower;
mod otlp;
mod sampler;
mod tracer;

pub use context::TRACEPARENT;
pub use follower::TraceFollower;
pub use tracer::JoinTracer;
