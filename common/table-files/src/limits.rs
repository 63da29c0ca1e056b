//! Limits of all tables, each with its reason.

/// A file, and the unpacked content of a workbook: room for 100,000 concerts in either form.
pub const FILE_MAX_BYTES: u64 = 128 * 1024 * 1024;
/// Filled rows of a table: about as many as a spreadsheet holds.
pub(crate) const ROWS_MAX: usize = 1_000_000;
/// Filled cells of a table: they take about 600 MB of memory.
pub(crate) const CELLS_MAX: usize = 10_000_000;
/// Rows among which the names of the columns are looked for: more than any letterhead has.
pub(crate) const HEADING_WITHIN_ROWS: usize = 100;
/// Cells of each such row that are looked at, because a JSON file can be one very long line.
pub(crate) const HEADING_WITHIN_COLUMNS: usize = 200;
/// Characters of a cell that a message quotes: enough to recognise it.
pub(crate) const QUOTED_MAX_CHARS: usize = 60;
/// Rows of a guest list. Each is an order of its own, so they take a minute or two.
pub(crate) const GUESTS_MAX: usize = 1_000;
/// Its file: room for a workbook with a logo. The console's preview carries it in a form.
pub(crate) const GUEST_FILE_MAX_BYTES: usize = 2 << 20;
/// The unpacked content of such a workbook, which is read in a fraction of a second.
pub(crate) const GUEST_UNPACKED_MAX_BYTES: u64 = 8 << 20;
/// Its columns that are looked at: more than the export of an address book has.
pub(crate) const GUEST_COLUMNS_MAX: usize = 100;
/// A file that a server reads: a pretix plan of 40,000 seats, or any hall as a table.
pub(crate) const UPLOAD_MAX_BYTES: usize = 16 << 20;
/// The unpacked content of such a workbook: 150,000 seats with seven columns.
pub(crate) const UPLOAD_UNPACKED_MAX_BYTES: u64 = 48 << 20;
/// Values in such a text file: 150,000 seats with 13 columns take about 120 MB of memory.
pub(crate) const UPLOAD_VALUES_MAX: usize = 2_000_000;
