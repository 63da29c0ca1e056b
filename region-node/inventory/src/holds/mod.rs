//! Ends holds and places in the queue, and records the result in the stock and in Redis. Also
//! makes the holds that pass the queue.

pub mod cancel;
pub mod canceller;
pub mod mailed_holds;
pub mod outbox;
pub mod reclaim;
pub mod recycler;
pub mod release;
pub mod sales_rollup;
pub mod staff_hold;
pub mod unseen;
