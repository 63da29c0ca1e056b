//! Limits of `ops seats`, each with its reason. Those of a map are in `region_api::limits`.

use std::time::Duration;

/// A file. pretix's editor writes about 400 bytes per seat, so 100,000 seats fit.
pub(super) const FILE_MAX_BYTES: u64 = 45 << 20;
/// A CSV file: 150,000 seats with 100 bytes each.
pub(super) const CSV_MAX_BYTES: usize = 16 << 20;
/// Wrong lines after which a reader stops: a message lists no more.
pub(super) const MISTAKES_MAX: usize = 20;
/// Characters of a parser's message, which may quote a whole text of the file.
pub(super) const PARSER_MESSAGE_MAX_CHARS: usize = 200;
/// Names that an error lists as choices: about two lines.
pub(super) const CHOICES_MAX: usize = 20;
/// A coordinate or a rank: above the millimetres of any survey, and far from an overflow.
pub(super) const NUMBER_MAX: f64 = 1e12;
/// A gap above this multiple of the row's lower median is an aisle.
pub(super) const AISLE_FACTOR: f64 = 1.5;
/// Units of a map between two neighbours. One digit per seat keeps 150,000 seats within 2 MB.
pub(super) const SEAT_DISTANCE: f64 = 8.0;
/// Time for regions to return their seats: several heartbeats, and short enough for a running sale.
pub(super) const RECALLED_WITHIN: Duration = Duration::from_secs(15);
/// Pause between two looks at the pools meanwhile.
pub(super) const RECALL_POLL: Duration = Duration::from_millis(200);
