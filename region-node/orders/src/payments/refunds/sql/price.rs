//! The price of a single ticket in SQL.

/// Like [`region_api::wire::price_of_ticket`], for a ticket's line and the row of its reservation
/// or copy.
macro_rules! price_of_ticket {
    ($line:literal, $row:literal) => {
        concat!(
            "coalesce((",
            $line,
            " ->> 'amount')::bigint, ",
            $row,
            ".amount / ",
            $row,
            ".quantity)"
        )
    };
}
pub(crate) use price_of_ticket;
