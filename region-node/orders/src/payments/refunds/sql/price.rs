//! The price of a single ticket in SQL.

/// Like [`region_api::wire::SoldTicket::price_left`], for a ticket's line and the row of its
/// reservation or copy.
macro_rules! price_left {
    ($line:literal, $row:literal) => {
        concat!(
            "coalesce((",
            $line,
            " ->> 'amount')::bigint - refunded_parts(",
            $line,
            "), ",
            $row,
            ".amount / ",
            $row,
            ".quantity)"
        )
    };
}
pub(crate) use price_left;
