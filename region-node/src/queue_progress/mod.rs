//! The progress document: one cacheable answer for all who wait far back. `web/queue.js` reads it.
//!
//! The document decides nothing and names no buyer. Every decision about a queued reservation must
//! show in it, so that the buyer polls. A buyer for whom that does not hold gets no link to it.

mod ahead_curve;
pub(crate) mod api;
pub(crate) mod document;
