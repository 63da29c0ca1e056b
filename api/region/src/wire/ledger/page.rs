//! Pages of the ledger: `GET /v1/ledger?concert=&after=` returns every row that a region's database
//! has about a concert.
//!
//! The first request has no `after`; each next one has the `next` of the page before, until that is
//! null. A page contains rows of one table, ordered by key. If `commit_seq` and `counts` of the
//! first and the last page are equal, nothing has changed in between, and all pages are one
//! consistent view.

use super::draw_rows::*;
use super::invoice_rows::*;
use super::rows::*;
use super::waiting_list_rows::*;
use crate::names::{ConcertName, RegionName};
use crate::units::Timestamp;
use crate::wire::definition::ConcertDefinition;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;
use uuid::Uuid;

/// Answer to `GET /v1/ledger`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LedgerPage {
    /// Current state, read in the same snapshot as the rows.
    pub state: LedgerState,
    /// Rows of one table; may be empty.
    pub rows: LedgerRows,
    /// Value of `after` for the next page; null on the last one.
    #[schema(value_type = Option<String>)]
    pub next: Option<LedgerCursor>,
}

/// Current state of a concert in one region.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LedgerState {
    /// Name of the concert.
    pub concert: ConcertName,
    /// The database's number of the concert.
    pub concert_id: i32,
    /// Region that the database belongs to.
    pub region: RegionName,
    /// Identity of the database.
    pub identity: Uuid,
    /// Id of the installation, as in the metadata of its payments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub installation: Option<String>,
    /// Definition in force.
    pub definition: ConcertDefinition,
    /// Ticket limits of earlier definitions, oldest first.
    #[serde(default)]
    pub former_limits: Vec<FormerLimits>,
    /// Version of the definition.
    pub version: i64,
    /// When the sale had closed and the last waiting buyer was answered.
    pub closed_at: Option<Timestamp>,
    /// When the concert was cancelled.
    pub cancelled_at: Option<Timestamp>,
    /// Whether the sale is paused.
    #[serde(default)]
    pub paused: bool,
    /// Commit sequence: number of transactions that moved tickets of this concert.
    pub commit_seq: i64,
    /// Why the sale is halted; null if it is not.
    pub halted: Option<String>,
    /// Ticket counters, one row per tier.
    pub quota: Vec<QuotaRow>,
    /// Queue generations with their cursors, lost generations included.
    pub generations: Vec<GenerationRow>,
    /// When tickets were held without asking another region.
    #[serde(default)]
    pub unchecked_regions: Vec<UncheckedPeriod>,
    /// The concert's draw, once its entry has opened.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw: Option<DrawRow>,
    /// Number of rows in each table.
    pub counts: Vec<LedgerTableCount>,
    /// Time of the database.
    pub as_of: Timestamp,
}

impl LedgerState {
    /// Like [`LedgerRows::next`], but goes on to those further tables that the concert has.
    pub fn next_after(&self, rows: &LedgerRows, rows_max: usize) -> Option<LedgerCursor> {
        let following = || self.counts.iter().find(|count| count.kind > rows.table());
        rows.next(rows_max).or_else(|| Some(LedgerCursor::first_row(following()?.kind)))
    }
}

/// Number of rows in a table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LedgerTableCount {
    /// Name of the table.
    pub kind: LedgerTable,
    /// Number of rows that belong to the concert.
    pub rows: u64,
}

/// A table of the region's database, under the table's name.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum LedgerTable {
    /// One row per ticket movement.
    Ledger,
    /// Sales that were added to the ticket counters.
    SalesRollup,
    /// Sales that are not yet added to the ticket counters.
    SaleToRollUp,
    /// Decided reservations.
    Reservation,
    /// Deferred queue.
    Waitlist,
    /// Rejected ranges of queue entries.
    RejectedRange,
    /// Payment intents.
    Payment,
    /// Refunds.
    Refund,
    /// Tickets.
    Ticket,
    /// Copies of tickets that other regions sold before their write-off.
    WrittenOffTicket,
    /// Entries of a draw.
    DrawEntry,
    /// Winners and reserves of a draw.
    DrawPlace,
    /// Invoices and credit notes.
    Invoice,
    /// Orders that may still lack one.
    InvoiceDue,
    /// Entries of the waiting list. Only the pages of a concert with such entries have it.
    ListEntry,
}

impl LedgerTable {
    /// The tables of every concert, in the order of the pages. The ledger comes first: a change
    /// that appears on a later page then has its ledger row on an earlier page, or it incremented
    /// the commit sequence.
    pub const ALL: [LedgerTable; 10] = [
        LedgerTable::Ledger,
        LedgerTable::SalesRollup,
        LedgerTable::SaleToRollUp,
        LedgerTable::Reservation,
        LedgerTable::Waitlist,
        LedgerTable::RejectedRange,
        LedgerTable::Payment,
        LedgerTable::Refund,
        LedgerTable::Ticket,
        LedgerTable::WrittenOffTicket,
    ];

    /// The tables that follow these if the concert has a draw whose entry has opened.
    pub const OF_DRAW: [LedgerTable; 2] = [LedgerTable::DrawEntry, LedgerTable::DrawPlace];

    /// The next tables, if one of them has a row of the concert.
    pub const OF_INVOICES: [LedgerTable; 2] = [LedgerTable::Invoice, LedgerTable::InvoiceDue];

    /// Name of the table.
    pub fn as_str(self) -> &'static str {
        match self {
            LedgerTable::Ledger => "ledger",
            LedgerTable::SalesRollup => "sales_rollup",
            LedgerTable::SaleToRollUp => "sale_to_roll_up",
            LedgerTable::Reservation => "reservation",
            LedgerTable::Waitlist => "waitlist",
            LedgerTable::RejectedRange => "rejected_range",
            LedgerTable::Payment => "payment",
            LedgerTable::Refund => "refund",
            LedgerTable::Ticket => "ticket",
            LedgerTable::WrittenOffTicket => "written_off_ticket",
            LedgerTable::DrawEntry => "draw_entry",
            LedgerTable::DrawPlace => "draw_place",
            LedgerTable::Invoice => "invoice",
            LedgerTable::InvoiceDue => "invoice_due",
            LedgerTable::ListEntry => "list_entry",
        }
    }

    fn next(self) -> Option<LedgerTable> {
        let index = LedgerTable::ALL.iter().position(|&table| table == self)?;
        LedgerTable::ALL.get(index + 1).copied()
    }
}

/// Rows of one table, ordered by key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", content = "rows", rename_all = "snake_case")]
pub enum LedgerRows {
    /// Key: `ledger_id`.
    Ledger(Vec<LedgerRow>),
    /// Key: `ledger_id`.
    SalesRollup(Vec<SalesRollupRow>),
    /// Key: `ledger_id`.
    SaleToRollUp(Vec<SaleToRollUpRow>),
    /// Key: `entry`.
    Reservation(Vec<ReservationRow>),
    /// Key: `entry.tier`.
    Waitlist(Vec<DeferredRow>),
    /// Key: `shard.generation.commit_seq.from_seq`.
    RejectedRange(Vec<RejectedRangeRow>),
    /// Key: `intent`.
    Payment(Vec<PaymentRow>),
    /// Key: `refund_id`.
    Refund(Vec<RefundRow>),
    /// Key: `ticket_id`.
    Ticket(Vec<TicketRow>),
    /// Key: `ticket_id`.
    WrittenOffTicket(Vec<WrittenOffTicketRow>),
    /// Key: `entry`.
    DrawEntry(Vec<DrawEntryRow>),
    /// Key: `place`.
    DrawPlace(Vec<DrawPlaceRow>),
    /// Key: `entry.ordinal`.
    Invoice(Vec<InvoiceRow>),
    /// Key: `due_id`.
    InvoiceDue(Vec<InvoiceDueRow>),
    /// Key: `user_hash`.
    ListEntry(Vec<ListEntryRow>),
}

impl LedgerRows {
    /// The table that the rows are from.
    pub fn table(&self) -> LedgerTable {
        self.summary().table
    }

    /// Number of rows.
    pub fn count(&self) -> usize {
        self.summary().rows
    }

    /// Where the next page begins, if this page could contain `rows_max` rows: after its last row
    /// or with the next table. `None` after the last of [`LedgerTable::ALL`].
    pub fn next(&self, rows_max: usize) -> Option<LedgerCursor> {
        let LedgerRowsSummary { table, rows, last_key } = self.summary();
        match last_key {
            Some(after) if rows >= rows_max => Some(LedgerCursor { table, after }),
            _ => table.next().map(LedgerCursor::first_row),
        }
    }

    fn summary(&self) -> LedgerRowsSummary {
        fn summary<Row>(
            table: LedgerTable,
            rows: &[Row],
            key: impl Fn(&Row) -> String,
        ) -> LedgerRowsSummary {
            LedgerRowsSummary { table, rows: rows.len(), last_key: rows.last().map(key) }
        }
        match self {
            LedgerRows::Ledger(rows) => {
                summary(LedgerTable::Ledger, rows, |row| row.ledger_id.to_string())
            }
            LedgerRows::SalesRollup(rows) => {
                summary(LedgerTable::SalesRollup, rows, |row| row.ledger_id.to_string())
            }
            LedgerRows::SaleToRollUp(rows) => {
                summary(LedgerTable::SaleToRollUp, rows, |row| row.ledger_id.to_string())
            }
            LedgerRows::Reservation(rows) => {
                summary(LedgerTable::Reservation, rows, |row| row.entry.to_string())
            }
            LedgerRows::Waitlist(rows) => {
                summary(LedgerTable::Waitlist, rows, |row| format!("{}.{}", row.entry, row.tier))
            }
            LedgerRows::RejectedRange(rows) => summary(LedgerTable::RejectedRange, rows, |row| {
                format!("{}.{}.{}.{}", row.shard, row.generation, row.commit_seq, row.from_seq)
            }),
            LedgerRows::Payment(rows) => {
                summary(LedgerTable::Payment, rows, |row| row.intent.clone())
            }
            LedgerRows::Refund(rows) => {
                summary(LedgerTable::Refund, rows, |row| row.refund_id.to_string())
            }
            LedgerRows::Ticket(rows) => {
                summary(LedgerTable::Ticket, rows, |row| row.ticket_id.to_string())
            }
            LedgerRows::WrittenOffTicket(rows) => {
                summary(LedgerTable::WrittenOffTicket, rows, |row| row.ticket_id.to_string())
            }
            LedgerRows::DrawEntry(rows) => {
                summary(LedgerTable::DrawEntry, rows, |row| row.entry.to_string())
            }
            LedgerRows::DrawPlace(rows) => {
                summary(LedgerTable::DrawPlace, rows, |row| row.place.to_string())
            }
            LedgerRows::Invoice(rows) => {
                summary(LedgerTable::Invoice, rows, |row| format!("{}.{}", row.entry, row.ordinal))
            }
            LedgerRows::InvoiceDue(rows) => {
                summary(LedgerTable::InvoiceDue, rows, |row| row.due_id.to_string())
            }
            LedgerRows::ListEntry(rows) => {
                summary(LedgerTable::ListEntry, rows, |row| row.user_hash.to_string())
            }
        }
    }
}

struct LedgerRowsSummary {
    table: LedgerTable,
    rows: usize,
    last_key: Option<String>,
}

/// Position in the pages: a table and the key of the last row that was read. Written `table:key`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LedgerCursor {
    /// The table.
    pub table: LedgerTable,
    /// Key of the last row that was read: its columns joined with `.`, at most 128 visible ASCII
    /// characters. Empty before the first row.
    pub after: String,
}

/// A text that is no [`LedgerCursor`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("after: must be the `next` of a page")]
pub struct LedgerCursorError;

impl LedgerCursor {
    /// Length of the longest key.
    pub(crate) const KEY_MAX_BYTES: usize = 128;

    /// The beginning of the first page.
    pub fn start() -> LedgerCursor {
        LedgerCursor::first_row(LedgerTable::Ledger)
    }

    /// The beginning of a table.
    pub fn first_row(table: LedgerTable) -> LedgerCursor {
        LedgerCursor { table, after: String::new() }
    }

    /// The key as `N` numbers; `None` at the beginning of a table.
    pub fn numbers<const N: usize>(&self) -> Result<Option<[i64; N]>, LedgerCursorError> {
        if self.after.is_empty() {
            return Ok(None);
        }
        let numbers = self.after.split('.').map(str::parse).collect::<Result<Vec<i64>, _>>();
        let numbers = numbers.map_err(|_| LedgerCursorError)?;
        numbers.try_into().map(Some).map_err(|_| LedgerCursorError)
    }
}

impl fmt::Display for LedgerCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.table.as_str(), self.after)
    }
}

impl FromStr for LedgerCursor {
    type Err = LedgerCursorError;
    fn from_str(text: &str) -> Result<Self, LedgerCursorError> {
        let (table, after) = text.split_once(':').ok_or(LedgerCursorError)?;
        let mut tables = LedgerTable::ALL
            .into_iter()
            .chain(LedgerTable::OF_DRAW)
            .chain(LedgerTable::OF_INVOICES)
            .chain([LedgerTable::ListEntry]);
        let table = tables.find(|known| known.as_str() == table).ok_or(LedgerCursorError)?;
        if after.len() > Self::KEY_MAX_BYTES || !after.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(LedgerCursorError);
        }
        Ok(LedgerCursor { table, after: after.to_owned() })
    }
}

impl Serialize for LedgerCursor {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for LedgerCursor {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}
