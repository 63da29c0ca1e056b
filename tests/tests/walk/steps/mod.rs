//! The kinds of steps. A step chooses its subject with `walk.dice`, and returns if there is none.
//! Otherwise it notes what it does, sends its requests, and changes the model.

mod buying;
mod codes;
pub(crate) mod days;
pub(crate) mod documents;
pub(crate) mod doors;
pub(crate) mod draws;
pub(crate) mod late_codes;
mod names;
pub(crate) mod outages;
pub(crate) mod presence;
mod review;
mod seats;
pub(crate) mod seller;
mod tickets;
mod waiting_list;
mod waiting_list_changes;

use crate::breach::Checked;
use crate::plan::Phase::{self, Entry, Evening, Partition, Sale, Sealed};
use crate::setup::ConcertSetup;
use crate::walk::Walk;
use futures::future::LocalBoxFuture;

pub(crate) struct StepKind {
    pub(crate) name: &'static str,
    pub(crate) take: fn(&mut Walk) -> LocalBoxFuture<'_, Checked>,
    pub(crate) applies_to: fn(&ConcertSetup) -> bool,
    weights: &'static [(Phase, u32)],
}

impl StepKind {
    pub(crate) fn weight(&self, phase: Phase) -> u32 {
        self.weights.iter().find(|(of, _)| *of == phase).map_or(0, |(_, weight)| *weight)
    }
}

macro_rules! step {
    ($module:ident::$name:ident, $($phase:ident: $weight:literal),+) => {
        step!($module::$name, $($phase: $weight),+; |_| true)
    };
    ($module:ident::$name:ident, $($phase:ident: $weight:literal),+; $applies_to:expr) => {
        StepKind {
            name: stringify!($name),
            take: |walk| Box::pin($module::$name(walk)),
            applies_to: $applies_to,
            weights: &[$(($phase, $weight)),+],
        }
    };
}

/// Each kind, with its weight in the phases in which it may happen, and the setups that it needs.
pub(crate) static STEP_KINDS: &[StepKind] = &[
    step!(draws::enter, Entry: 20),
    step!(buying::join, Sealed: 1, Sale: 8, Evening: 1),
    step!(buying::crowd, Sale: 4),
    step!(buying::buy, Sale: 8),
    step!(buying::pay, Sale: 6),
    step!(buying::leave, Entry: 2, Sale: 4),
    step!(buying::issue, Sale: 2, Evening: 1),
    step!(codes::share_code, Sale: 4),
    step!(codes::use_limited_code, Sale: 2; ConcertSetup::allows_limits),
    step!(seats::choose_seats, Sale: 8),
    step!(seats::reseat, Sale: 4, Evening: 1),
    step!(tickets::transfer, Sale: 3, Partition: 8, Evening: 1),
    step!(tickets::give_back, Sale: 4, Partition: 1, Evening: 1),
    step!(tickets::refund, Sale: 1, Partition: 1),
    step!(tickets::refund_amount, Sale: 1, Partition: 1, Evening: 1),
    step!(tickets::void, Sale: 1, Partition: 1, Evening: 1),
    step!(tickets::change_address, Sale: 2, Partition: 2, Evening: 1),
    step!(tickets::correct_address, Sale: 3, Partition: 2, Evening: 1),
    step!(names::name_early, Entry: 6, Sealed: 1, Sale: 3; ConcertSetup::has_names),
    step!(names::rename, Sale: 4, Partition: 3, Evening: 1; ConcertSetup::has_names),
    step!(late_codes::switch_codes, Sale: 3, Partition: 3, Evening: 1;
        ConcertSetup::has_late_codes),
    step!(late_codes::open_link_at_backup, Partition: 10),
    step!(review::buy_as_tout, Sale: 7),
    step!(review::review, Sale: 3, Partition: 3),
    step!(review::review_for_list, Evening: 12),
    step!(waiting_list::offer_to_list, Evening: 3),
    step!(waiting_list_changes::hide_listed_tier, Evening: 2),
    step!(waiting_list_changes::revoke_listed_code, Evening: 6; ConcertSetup::has_personal_codes),
    step!(waiting_list_changes::list_with_limited_code, Evening: 3; ConcertSetup::allows_limits),
    step!(waiting_list_changes::move_listed_day, Evening: 4; ConcertSetup::has_times),
    step!(days::move_times, Sale: 5, Partition: 3, Evening: 2; ConcertSetup::has_times),
    step!(days::cancel_day, Sale: 1, Evening: 4; ConcertSetup::is_festival),
    step!(documents::correct, Sale: 3, Partition: 1, Evening: 1),
    step!(doors::scan, Sale: 2, Partition: 2, Evening: 2),
    step!(doors::scan_at_backup, Partition: 8),
    step!(doors::admit_offline, Sale: 1, Evening: 1),
    step!(doors::undo_scan, Sale: 1, Evening: 1),
    step!(seller::change, Sealed: 1, Sale: 2),
    step!(seller::switch_doors, Sale: 4, Partition: 3, Evening: 2; ConcertSetup::has_doors),
    step!(seller::enlarge, Sale: 1),
    step!(seller::channel, Sale: 3),
    step!(seller::cancel, Entry: 1, Sealed: 2, Evening: 1),
    step!(seller::archive, Evening: 2),
];
