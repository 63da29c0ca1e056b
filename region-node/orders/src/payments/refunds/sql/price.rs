//! The price of a single ticket in SQL.

/// Like [`region_api::wire::price_of_ticket`], for a row of a reservation or of a ticket's copy.
macro_rules! price_per_ticket {
    ($row:literal) => {
        concat!("(", $row, ".amount / ", $row, ".quantity)")
    };
}
pub(super) use price_per_ticket;
