//! The crowd of `bench tour`: millions of people, of whom only those with a visit take memory.
//!
//! `people` computes each person from a number, `crowd` starts their visits, and `mailbox` brings
//! back those on a waiting list. `buyer::tour_visit` has the steps of a visit.

mod crowd;
mod mailbox;
mod people;
mod spec;

pub use crate::tour_progress::TourProgress;
pub use crowd::TourCrowd;
pub use mailbox::TourMailbox;
pub use spec::{TourBuyerOptions, TourDate, TourSpec};
