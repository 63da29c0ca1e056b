//! Traces: the way of some buyers from the join to the ticket, for a collector and in the log.
//!
//! Only the request of a join is measured while it runs (`tracer`). All later spans are made from
//! the reservation's history in the database (`follower`).
//!
//! The context is stored in PostgreSQL under the key of the queue entry, not in the entry itself.
//! Entries in Redis are packed records, deleted once they are decided, and the payment comes
//! minutes later at any node: the context would have to be copied to the database anyway. This way
//! the queue, the allocator and payments do no work for traces, and a trace goes on when its node
//! dies. The price: a node that is killed loses the traces of its last second.
//!
//! One grant serves many buyers, so the arbiters get no context either. The ledger records which
//! arbiter sent each grant, and the span `quota.granted` names it with its place in the log.
//!
//! Invariants: a node begins a bounded number of traces per second, whatever clients ask for. No
//! request waits for a trace; spans that cannot be delivered are counted and dropped. Spans contain
//! neither personal data nor reservation ids.

mod context;
mod follower;
mod otlp;
mod sampler;
pub mod sql;
mod tracer;

pub use context::TRACEPARENT;
pub use follower::TraceFollower;
pub use tracer::{JoinTracer, TraceSettings};
