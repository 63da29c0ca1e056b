//! Reads all rows of one concert from one region, page by page through its admin interface.
//!
//! Rows of different moments are useless for an audit, so the node sends all pages from one
//! snapshot. Nodes of the last release cannot: their pages are read singly, and again if the first
//! and the last one differ in their commit sequence.

use anyhow::{Context, Result, bail};
use cluster::client::AdminAccess;
use region_api::ConcertName;
use region_api::wire::QueueDemand;
use region_api::wire::ledger::{
    DeferredRow, DrawEntryRow, DrawPlaceRow, InvoiceDueRow, InvoiceRow, LedgerCursor, LedgerPage,
    LedgerRow, LedgerRows, LedgerState, ListEntryRow, PaymentRow, RefundRow, RejectedRangeRow,
    ReservationRow, ReservationRowState, SaleToRollUpRow, SalesRollupRow, TicketRow,
    WrittenOffTicketRow,
};
use serde::{Deserialize, Serialize};
use std::io::BufRead as _;
use std::time::Duration;
use tokio::time::timeout;

/// All rows that a region has about one concert.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ConcertBooks {
    /// Counters, concert definition and queue generations.
    pub state: LedgerState,
    /// Ledger rows by `ledger_id`.
    pub ledger: Vec<LedgerRow>,
    /// Sales that are included in the quota rows.
    pub sales_rollup: Vec<SalesRollupRow>,
    /// Sales that are not included in the quota rows yet.
    pub sales_to_roll_up: Vec<SaleToRollUpRow>,
    /// Decided reservations by entry.
    pub reservations: Vec<ReservationRow>,
    /// Deferred rows by entry and tier.
    #[serde(rename = "waitlist")]
    pub deferred_queue: Vec<DeferredRow>,
    /// Rejected ranges of the queue.
    pub rejected_ranges: Vec<RejectedRangeRow>,
    /// Payment intents.
    pub payments: Vec<PaymentRow>,
    pub refunds: Vec<RefundRow>,
    pub tickets: Vec<TicketRow>,
    /// Copies of tickets that other regions sold before their write-off.
    #[serde(default)]
    pub written_off_tickets: Vec<WrittenOffTicketRow>,
    /// Entries of the concert's draw in this region.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub draw_entries: Vec<DrawEntryRow>,
    /// Winners and reserves of all regions, by place.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub draw_places: Vec<DrawPlaceRow>,
    /// Invoices and credit notes by order, without names and addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invoices: Vec<InvoiceRow>,
    /// Changes of orders that may still lack their document.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invoices_due: Vec<InvoiceDueRow>,
    /// Entries of the waiting list, without names and addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub list_entries: Vec<ListEntryRow>,
    /// Demand of the undecided queue entries; `None` if the queue could not be read.
    pub queue_demand: Option<QueueDemand>,
}

/// A [`LedgerPage`] without the state, which each page of a snapshot repeats with all its seats.
#[derive(Deserialize)]
struct SnapshotPage {
    rows: LedgerRows,
    next: Option<LedgerCursor>,
}

/// Readings before giving up on a concert that keeps changing.
const READS_MAX: u32 = 8;
/// Longest wait for more of a snapshot: the time that a node allows one statement.
const SILENCE_MAX: Duration = Duration::from_secs(30);
/// Time limit of a whole snapshot, enough for the largest concert.
const SNAPSHOT_TIME_MAX: Duration = Duration::from_mins(30);

impl ConcertBooks {
    /// Reads a consistent view.
    pub async fn read(
        http: &reqwest::Client,
        access: &AdminAccess,
        concert: &ConcertName,
    ) -> Result<ConcertBooks> {
        let snapshot = read_snapshot(http, access, concert).await;
        let context = || format!("reading the books of {concert} in region {}", access.region);
        if let Some(books) = snapshot.with_context(context)? {
            let queue_demand = read_queue_demand(http, access, concert).await.ok();
            return Ok(ConcertBooks { queue_demand, ..books });
        }

        for attempt in 0..READS_MAX {
            let (first, books) = read_all_pages(http, access, concert).await?;
            if first == (books.state.commit_seq, books.state.counts.clone()) {
                let queue_demand = read_queue_demand(http, access, concert).await.ok();
                return Ok(ConcertBooks { queue_demand, ..books });
            }
            tokio::time::sleep(Duration::from_millis(200 << attempt.min(4))).await;
        }
        bail!(
            "the books of {concert} in {} changed during each of {READS_MAX} readings; wait for a \
             quieter moment or drain the region first",
            access.region
        )
    }

    /// True if nothing was written since the reading.
    pub async fn is_unchanged(&self, http: &reqwest::Client, access: &AdminAccess) -> Result<bool> {
        let now = read_page(http, access, &self.state.concert, None).await?.state;
        Ok((now.commit_seq, &now.counts) == (self.state.commit_seq, &self.state.counts))
    }

    /// The payments of its orders, copied ones included. May name one several times.
    pub fn intents(&self) -> impl Iterator<Item = &str> {
        let copied = self.written_off_tickets.iter().filter_map(|ticket| ticket.intent.as_deref());
        self.payments.iter().map(|payment| payment.intent.as_str()).chain(copied)
    }

    /// Region and concert, as problems name them.
    pub fn label(&self) -> String {
        format!("{}/{}", self.state.region, self.state.concert)
    }
}

fn empty_books(state: LedgerState) -> ConcertBooks {
    ConcertBooks {
        state,
        ledger: Vec::new(),
        sales_rollup: Vec::new(),
        sales_to_roll_up: Vec::new(),
        reservations: Vec::new(),
        deferred_queue: Vec::new(),
        rejected_ranges: Vec::new(),
        payments: Vec::new(),
        refunds: Vec::new(),
        tickets: Vec::new(),
        written_off_tickets: Vec::new(),
        draw_entries: Vec::new(),
        draw_places: Vec::new(),
        invoices: Vec::new(),
        invoices_due: Vec::new(),
        list_entries: Vec::new(),
        queue_demand: None,
    }
}

fn add_rows(books: &mut ConcertBooks, rows: LedgerRows) {
    match rows {
        LedgerRows::Ledger(rows) => books.ledger.extend(rows),
        LedgerRows::SalesRollup(rows) => books.sales_rollup.extend(rows),
        LedgerRows::SaleToRollUp(rows) => books.sales_to_roll_up.extend(rows),
        LedgerRows::Reservation(rows) => books.reservations.extend(rows),
        LedgerRows::Waitlist(rows) => books.deferred_queue.extend(rows),
        LedgerRows::RejectedRange(rows) => books.rejected_ranges.extend(rows),
        LedgerRows::Payment(rows) => books.payments.extend(rows),
        LedgerRows::Refund(rows) => books.refunds.extend(rows),
        LedgerRows::Ticket(rows) => books.tickets.extend(rows),
        LedgerRows::WrittenOffTicket(rows) => books.written_off_tickets.extend(rows),
        LedgerRows::DrawEntry(rows) => books.draw_entries.extend(rows),
        LedgerRows::DrawPlace(rows) => books.draw_places.extend(rows),
        LedgerRows::Invoice(rows) => books.invoices.extend(rows),
        LedgerRows::InvoiceDue(rows) => books.invoices_due.extend(rows),
        LedgerRows::ListEntry(rows) => books.list_entries.extend(rows),
    }
}

/// Returns `None` if the node begins no snapshot. Reading single pages then works, or gives the
/// reason.
async fn read_snapshot(
    http: &reqwest::Client,
    access: &AdminAccess,
    concert: &ConcertName,
) -> Result<Option<ConcertBooks>> {
    let node = access.node_url(http).await;
    let request = http.get(format!("{node}/v1/ledger")).bearer_auth(&access.token);
    let request = request.query(&[("concert", concert.as_str()), ("snapshot", "true")]);
    let mut answer = match timeout(SILENCE_MAX, request.timeout(SNAPSHOT_TIME_MAX).send()).await {
        Ok(Ok(answer)) if answer.status().is_success() => answer,
        _ => return Ok(None),
    };

    let (mut books, mut line, mut is_complete) = (None::<ConcertBooks>, Vec::new(), false);
    while let Some(chunk) = timeout(SILENCE_MAX, answer.chunk()).await?? {
        let mut rest = &chunk[..];
        while rest.read_until(b'\n', &mut line)? > 0 && line.ends_with(b"\n") {
            let SnapshotPage { rows, next } = serde_json::from_slice(&line)?;
            let mut read = match books.take() {
                Some(read) => read,
                None => empty_books(serde_json::from_slice::<LedgerPage>(&line)?.state),
            };
            add_rows(&mut read, rows);
            (books, is_complete) = (Some(read), next.is_none());
            line.clear();
        }
    }
    if !is_complete {
        bail!("the node's answer ended early; repeat the command");
    }
    Ok(books)
}

type ReadMarker = (i64, Vec<region_api::wire::ledger::LedgerTableCount>);

async fn read_all_pages(
    http: &reqwest::Client,
    access: &AdminAccess,
    concert: &ConcertName,
) -> Result<(ReadMarker, ConcertBooks)> {
    let first = read_page(http, access, concert, None).await?;
    let marker = (first.state.commit_seq, first.state.counts.clone());
    let mut books = empty_books(first.state.clone());
    let mut page = first;
    loop {
        add_rows(&mut books, page.rows);
        books.state = page.state;
        let next = page.next.and_then(|next| skip_empty_tables(next, &books.state));
        let Some(next) = next else { return Ok((marker, books)) };
        page = read_page(http, access, concert, Some(next.to_string())).await?;
    }
}

/// Saves most requests of a small concert. Rows that arrive later change the counts, or come after
/// the last page.
fn skip_empty_tables(next: LedgerCursor, state: &LedgerState) -> Option<LedgerCursor> {
    let count = state.counts.iter().find(|count| count.kind >= next.table && count.rows > 0)?;
    Some(if count.kind == next.table { next } else { LedgerCursor::first_row(count.kind) })
}

async fn read_page(
    http: &reqwest::Client,
    access: &AdminAccess,
    concert: &ConcertName,
    after: Option<String>,
) -> Result<LedgerPage> {
    let mut request = http
        .get(format!("{}/v1/ledger", access.url))
        .bearer_auth(&access.token)
        .query(&[("concert", concert.as_str())]);
    if let Some(after) = after {
        request = request.query(&[("after", after)]);
    }
    access
        .fetch_json(request)
        .await
        .with_context(|| format!("reading the books of region {}", access.region))
}

async fn read_queue_demand(
    http: &reqwest::Client,
    access: &AdminAccess,
    concert: &ConcertName,
) -> Result<QueueDemand> {
    let request = http.get(format!("{}/v1/queue", access.url)).bearer_auth(&access.token);
    access.fetch_json(request.query(&[("concert", concert.as_str())])).await
}

/// True if the reservation has tickets on hold or sold.
pub(crate) fn has_tickets(row: &ReservationRow) -> bool {
    matches!(
        row.state,
        ReservationRowState::Held | ReservationRowState::Expiring | ReservationRowState::Sold
    )
}
