//! Serves waiting lists: gives free tickets to the entries that have waited longest in any region.
//! `docs/design/waiting-list.md` explains the design, and `orders` stores the entries.
//!
//! Invariants: a list moves no ticket itself, but joins the queue for its buyers. While an entry
//! has a call or an offer, its concert has a row in `list_due`.

pub(crate) mod call_sql;
mod call_terms;
mod calls;
mod due_tiers;
mod entry_review;
mod own_entries;
pub(crate) mod own_list;
mod questions;
mod round;

pub use entry_review::{EntryObstacle, EntryReview};
pub use questions::{ListQuestion, answer, survey};
pub(crate) use round::log_failure;
pub use round::{ListContext, ListRounds, run};
