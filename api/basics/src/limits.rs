//! Limits of the shared wire types, each with its reason.

/// Characters of a typed price: twice the longest amount with separators and currency.
pub(crate) const PRICE_TEXT_MAX_CHARS: usize = 64;
/// Titles and venues, in characters as a reader counts them: a few lines on a ticket.
pub const TITLE_MAX_CHARS: usize = 200;
/// Mean size of such a character in a text of full length: a Thai letter with two marks has nine.
pub const CHARACTER_MAX_BYTES: usize = 10;
/// Titles and venues, in bytes of UTF-8. Without it, one character could have any number of marks.
pub const TITLE_MAX_BYTES: usize = TITLE_MAX_CHARS * CHARACTER_MAX_BYTES;

/// Characters of a request body that an error message quotes: enough to find the place, too few to
/// fill a log.
pub const QUOTE_MAX_CHARS: usize = 300;

/// Seats are numbered below this: the largest map, if each of its seats were a block.
pub const SEAT_NUMBERS: u32 = 300_000;

/// Longest time between two requests of a queued buyer's page: a pause of 60 s, and 30 % of jitter.
pub const POLL_GAP_MAX_S: u64 = 78;
/// How long a buyer's idle connection stays open. It outlasts every pause, also on a slow line,
/// because a TLS handshake costs as much as ten polls.
pub const BUYER_IDLE_TIMEOUT_S: u64 = POLL_GAP_MAX_S + 12;
