//! The list of this crate's declared statements, for the test of their plans.

use crate::db::statements::SaleStatement;

/// The statements of each module.
pub const BY_MODULE: &[(&str, &[SaleStatement])] = &[
    ("buyer_limits", crate::leases::buyer_limits::STATEMENTS),
    ("clock_watch", crate::db::clock_watch::sql::STATEMENTS),
    ("continuation", crate::holder::continuation::STATEMENTS),
    ("due_work", crate::db::due_work::STATEMENTS),
    ("hold_clock", crate::hold_clock::STATEMENTS),
    ("hold_clock::outage", crate::hold_clock::outage::STATEMENTS),
    ("holder", crate::holder::STATEMENTS),
    ("idle_watch", crate::db::idle_watch::sql::STATEMENTS),
    ("later_tiers", crate::concerts::later_tiers::STATEMENTS),
    ("notifications::store", crate::notifications::store::STATEMENTS),
    ("payments::pace", crate::payment_pace::sql::STATEMENTS),
    ("payments::unused_openings", crate::payment_pace::unused_openings::STATEMENTS),
    ("settlement", crate::concerts::settlement::STATEMENTS),
    ("snapshot", crate::concerts::snapshot::STATEMENTS),
    ("usage", crate::concerts::usage::STATEMENTS),
];
