//! The region's side of the quota protocol in SQL: its stored state, and the transactions that only
//! a region with arbiters has.
//!
//! Holds, releases, sales and refunds are ordinary transactions of other modules;
//! [`crate::concerts::concert_lock::lock`] makes them follow the protocol. `quota_protocol::Holder`
//! decides what follows from a message. It runs without locks first, because most messages change
//! nothing, and again under the locks.
//!
//! - `stored_state` reads the registration and the counters.
//! - `actions` changes them: grants, returns, registration and halt.
//! - `seats` has their part for pools with numbered seats.
//! - `continuation` prepares an older copy of the database for its registration.
//! - `copied_data` stores the rest of an answer, such as new concerts and the stock of all regions.
//!
//! Invariants: tickets move only under the concert lock. A quota row without grants does not exist
//! for the protocol.

mod actions;
pub mod arbiter_lease;
pub mod continuation;
mod copied_data;
mod lock_wait;
mod seats;
mod stored_state;

pub use actions::{
    ActionResult, HolderError, adopt, deliver, deliver_with, halt, observe, return_tickets,
    return_tickets_with,
};
pub use copied_data::{
    ConcertsCursor, WriteOffs, confirm_global_stock, existing_concerts, insert_concerts,
    store_backup_regions, store_concerts_cursor, store_draining, store_global_stock,
    store_operator_actions, store_write_offs,
};
pub use lock_wait::ConcertLockWait;
pub use seats::{contradicted_concerts, free_seats, return_seats, return_seats_with};
pub(crate) use stored_state::STATEMENTS;
pub use stored_state::note_heartbeat;
pub use stored_state::{
    RegionHolderState, check_region_mode, last_ledger_id, moved_concerts, note_contact, pool_id,
    read, read_concerts, read_registration,
};
