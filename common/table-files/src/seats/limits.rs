//! Limits of the readers, each with its reason. Those of a map are in `region_api::limits`.

/// A CSV file: 150,000 seats with 100 bytes each.
pub(super) const CSV_MAX_BYTES: usize = 16 << 20;
/// Wrong lines after which a reader stops: a message lists no more.
pub const MISTAKES_MAX: usize = 20;
/// Characters of a parser's message, which may quote a whole text of the file.
pub(super) const PARSER_MESSAGE_MAX_CHARS: usize = 200;
/// Names that an error lists as choices: about two lines.
pub(super) const CHOICES_MAX: usize = 20;
/// A coordinate or a rank: above the millimetres of any survey, and far from an overflow.
pub(super) const NUMBER_MAX: f64 = 1e12;
/// A gap above this multiple of the usual distance of neighbours is an aisle.
pub(super) const AISLE_FACTOR: f64 = 1.5;
/// A gap above this multiple may be a narrow aisle. Seats of different widths stay below it.
pub(super) const DOUBTFUL_GAP_FACTOR: f64 = 1.3;
/// Seats that show a distance or a numbering of their own. Fewer may be the remains of a row.
pub(super) const PATTERN_SEATS_MIN: usize = 4;
/// Gaps that show a section's own distance: more than a box or a few scattered seats have.
pub(super) const SECTION_GAPS_MIN: usize = 12;
/// Cosine of the sharpest turn within a block. A round table of five has 0.31, and a corner 0.
pub(super) const TURN_COSINE_MIN: f64 = 0.2;
/// A larger jump in a row's numbers begins a new series, as from 27 to 101.
pub(super) const SERIES_JUMP_MAX: u64 = 20;
/// Rows, sections or shapes that a warning names: about two lines.
pub(super) const WARNED_NAMES_MAX: usize = 10;
/// Seats that a picture names one by one, in about 2 MB. Of a larger hall it has only the blocks.
pub(super) const NAMED_SEATS_MAX: u64 = 20_000;
/// Units of a map between two neighbours. One digit per seat keeps 150,000 seats within 2 MB.
pub(super) const SEAT_DISTANCE: f64 = 8.0;
