//! Reads all rows of one concert from one region, page by page through its admin interface.
//!
//! Rows that changed during the reading are useless for an audit. If the first and the last page
//! have different commit sequences, everything is read again, a limited number of times.

use anyhow::{Context, Result, bail};
use harness::cluster::client::{self, AdminAccess};
use region_api::ConcertName;
use region_api::wire::QueueDemand;
use region_api::wire::ledger::{
    LedgerCursor, LedgerPage, LedgerRow, LedgerRows, LedgerState, PaymentRow, RefundRow,
    RejectedRangeRow, ReservationRow, SaleToRollUpRow, SalesRollupRow, TicketRow, WaitlistRow,
    WrittenOffTicketRow,
};
use serde::{Deserialize, Serialize};
use std::time::Duration;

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
    /// Waitlist rows by entry and tier.
    pub waitlist: Vec<WaitlistRow>,
    /// Rejected ranges of the queue.
    pub rejected_ranges: Vec<RejectedRangeRow>,
    /// Payment intents.
    pub payments: Vec<PaymentRow>,
    /// Refunds.
    pub refunds: Vec<RefundRow>,
    /// Tickets.
    pub tickets: Vec<TicketRow>,
    /// Copies of tickets that other regions sold before their write-off.
    #[serde(default)]
    pub written_off_tickets: Vec<WrittenOffTicketRow>,
    /// Demand of the undecided queue entries; `None` if the queue could not be read.
    pub queue_demand: Option<QueueDemand>,
}

/// Readings before giving up on a concert that keeps changing.
const READS_MAX: u32 = 8;

impl ConcertBooks {
    /// Reads a consistent view.
    pub async fn read(
        http: &reqwest::Client,
        access: &AdminAccess,
        concert: &ConcertName,
    ) -> Result<ConcertBooks> {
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

type ReadMarker = (i64, Vec<region_api::wire::ledger::LedgerTableCount>);

async fn read_all_pages(
    http: &reqwest::Client,
    access: &AdminAccess,
    concert: &ConcertName,
) -> Result<(ReadMarker, ConcertBooks)> {
    let first = read_page(http, access, concert, None).await?;
    let marker = (first.state.commit_seq, first.state.counts.clone());
    let mut books = ConcertBooks {
        state: first.state.clone(),
        ledger: Vec::new(),
        sales_rollup: Vec::new(),
        sales_to_roll_up: Vec::new(),
        reservations: Vec::new(),
        waitlist: Vec::new(),
        rejected_ranges: Vec::new(),
        payments: Vec::new(),
        refunds: Vec::new(),
        tickets: Vec::new(),
        written_off_tickets: Vec::new(),
        queue_demand: None,
    };
    let mut page = first;
    loop {
        match page.rows {
            LedgerRows::Ledger(rows) => books.ledger.extend(rows),
            LedgerRows::SalesRollup(rows) => books.sales_rollup.extend(rows),
            LedgerRows::SaleToRollUp(rows) => books.sales_to_roll_up.extend(rows),
            LedgerRows::Reservation(rows) => books.reservations.extend(rows),
            LedgerRows::Waitlist(rows) => books.waitlist.extend(rows),
            LedgerRows::RejectedRange(rows) => books.rejected_ranges.extend(rows),
            LedgerRows::Payment(rows) => books.payments.extend(rows),
            LedgerRows::Refund(rows) => books.refunds.extend(rows),
            LedgerRows::Ticket(rows) => books.tickets.extend(rows),
            LedgerRows::WrittenOffTicket(rows) => books.written_off_tickets.extend(rows),
        }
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
    client::fetch_json(request)
        .await
        .with_context(|| format!("reading the books of region {}", access.region))
}

async fn read_queue_demand(
    http: &reqwest::Client,
    access: &AdminAccess,
    concert: &ConcertName,
) -> Result<QueueDemand> {
    let request = http.get(format!("{}/v1/queue", access.url)).bearer_auth(&access.token);
    client::fetch_json(request.query(&[("concert", concert.as_str())])).await
}
