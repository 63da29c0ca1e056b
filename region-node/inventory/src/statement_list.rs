//! The list of this crate's declared statements, for the test of their plans.

use store::db::statements::SaleStatement;

/// The statements of each module.
pub const BY_MODULE: &[(&str, &[SaleStatement])] = &[
    ("all_on_hold", crate::catalog::all_on_hold::STATEMENTS),
    ("allocate", crate::allocator::allocate::STATEMENTS),
    ("cancel", crate::holds::cancel::STATEMENTS),
    ("buyer_reservations", crate::catalog::buyer_reservations::STATEMENTS),
    crate::draws::STATEMENTS[0],
    crate::draws::STATEMENTS[1],
    crate::draws::STATEMENTS[2],
    crate::draws::STATEMENTS[3],
    crate::draws::STATEMENTS[4],
    crate::draws::STATEMENTS[5],
    ("sales_rollup", crate::holds::sales_rollup::sql::STATEMENTS),
    ("gate_pace", crate::allocator::gate_pace::STATEMENTS),
    ("won_seats", crate::allocator::won_seats::STATEMENTS),
    ("gate_returns", crate::quota::gate_returns::STATEMENTS),
    ("more_time", crate::more_time::STATEMENTS),
    ("outbox", crate::holds::outbox::sql::STATEMENTS),
    ("mailed_holds", crate::holds::mailed_holds::STATEMENTS),
    ("reclaim", crate::holds::reclaim::STATEMENTS),
    ("release", crate::holds::release::STATEMENTS),
    ("seat_choice::exchange", crate::seat_choice::exchange::STATEMENTS),
    ("seat_choice::hall", crate::seat_choice::hall::STATEMENTS),
    ("seat_choice::wish", crate::seat_choice::wish::STATEMENTS),
    ("seat_wishes", crate::quota::seat_wishes::STATEMENTS),
    ("staff_demand", crate::quota::staff_demand::STATEMENTS),
    ("staff_hold", crate::holds::staff_hold::STATEMENTS),
    ("status", crate::catalog::status::STATEMENTS),
    ("list_calls", crate::waiting_list::call_sql::STATEMENTS),
    ("own_list", crate::waiting_list::own_list::STATEMENTS),
    ("waitlist", crate::allocator::waitlist::STATEMENTS),
    ("waitlist_fronts", crate::catalog::waitlist_fronts::STATEMENTS),
    ("fencing::restore_search", crate::fencing::restore_search::STATEMENTS),
];
