//! The addresses that accept the key of a hold.

use http::Uri;
use percent_encoding::percent_decode_str;
use region_api::hold_key::HoldKey;

/// The routes below a reservation that a buyer needs until the payment.
const STEPS: [&str; 8] = ["", "pay", "payment", "prices", "names", "seats", "more-time", "cancel"];

/// Whether the page or the API route with this path accepts the key.
pub(crate) fn takes_hold_key(path: &str) -> bool {
    let below = path.strip_prefix("/r/").or_else(|| path.strip_prefix("/v1/reservations/"));
    below.is_some_and(|below| STEPS.contains(&below.split_once('/').unwrap_or_default().1))
}

/// The key in a request's address, right or wrong. Other routes ignore it.
pub(crate) fn hold_key_in(uri: &Uri) -> Option<HoldKey> {
    let query = uri.query().filter(|query| query.contains("key") && takes_hold_key(uri.path()))?;
    HoldKey::find(&percent_decode_str(query).decode_utf8_lossy())
}
