//! Draws: the first tickets of a sale go to buyers in a random order that everybody can check.
//!
//! An entry is an ordinary join. The coordinator's node takes each draw through its steps:
//!
//! 1. `open`: [`entries`] copies the joins from before the close out of Redis. Later joins stay.
//! 2. `closed`: [`lists`] seals them.
//! 3. `sealed`: `exchange` fetches the other regions' lists, and [`beacon`] the random value.
//!    `agreement` says when the lists are final.
//! 4. `drawn`: `places` has put this region's winners in the deferred queue. The quota policy
//!    brings their tickets here, and the allocator holds them.
//! 5. `done`: the reserves are in the deferred queue, all other entries are rejected, and the
//!    allocator reads the queue again.
//!
//! Invariants: a step is one transaction that compares and sets the state under the concert locks,
//! so it happens once, also with two coordinators. The winners depend only on the stored lists and
//! the beacon. Holds still come only from the region's slice, so a draw cannot oversell.

mod agreement;
pub mod beacon;
mod coordinator;
pub mod entries;
mod exchange;
pub mod lists;
mod mails;
mod places;
pub mod receipt;
pub(crate) mod skipped;
pub mod status;
mod stored_draw;
mod transition;
pub mod wishes;

pub use beacon::BeaconConfig;
pub use coordinator::{DrawContext, run};
pub(crate) use transition::lock_in_state;

use store::db::statements::SaleStatement;

/// The declared statements of each module.
pub(crate) const STATEMENTS: [(&str, &[SaleStatement]); 6] = [
    ("draws::entries", entries::STATEMENTS),
    ("draws::lists", lists::STATEMENTS),
    ("draws::mails", mails::STATEMENTS),
    ("draws::places", places::STATEMENTS),
    ("draws::receipt", receipt::STATEMENTS),
    ("draws::status", status::STATEMENTS),
];
