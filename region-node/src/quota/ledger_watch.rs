//! Finds the concerts whose counters may have changed, without reading all counters and without any
//! cost for the transactions of a sale: every change of a counter writes a ledger row.
//!
//! Ledger ids are assigned before the commit, so a row may appear behind rows that were read
//! already. The rows of the last second or two are therefore read again. A sweep over all concerts
//! with tickets finds what is slower still. A late report is never unsafe.

use crate::db::{Db, DbError, holder};
use quota_protocol::ConcertId;
use std::collections::BTreeSet;
use std::time::Instant;

use super::limits::{LEDGER_RECHECK_INTERVAL, SWEPT_CONCERTS_MAX};
use super::reported_pools::ReportedPools;

/// A position in the ledger.
pub(super) struct LedgerWatch {
    /// The highest id that was read.
    latest: u64,
    /// `latest` at the last two rechecks, the older one first.
    earlier: [u64; 2],
    rechecked_at: Instant,
    /// The concert after which the sweep continues.
    swept: Option<ConcertId>,
}

impl LedgerWatch {
    /// Begins at the end of the ledger. Read all counters afterwards.
    pub(super) async fn start(db: &Db) -> Result<Self, DbError> {
        let latest = holder::last_ledger_id(db).await?;
        Ok(Self { latest, earlier: [latest; 2], rechecked_at: Instant::now(), swept: None })
    }

    /// The concerts whose counters have to be read for the next report.
    pub(super) async fn concerts_to_read(
        &mut self,
        db: &Db,
        reported: &ReportedPools,
    ) -> Result<BTreeSet<ConcertId>, DbError> {
        let rechecks = self.rechecked_at.elapsed() >= LEDGER_RECHECK_INTERVAL;
        let after = if rechecks { self.earlier[0] } else { self.latest };
        let moved = holder::moved_concerts(db, after).await?;
        self.latest = moved.values().copied().fold(self.latest, u64::max);
        let mut concerts: BTreeSet<_> = moved.into_keys().collect();
        if rechecks {
            (self.earlier, self.rechecked_at) = ([self.earlier[1], self.latest], Instant::now());
            let swept = reported.concerts_after(self.swept, SWEPT_CONCERTS_MAX);
            self.swept = swept.last().copied().filter(|_| swept.len() == SWEPT_CONCERTS_MAX);
            concerts.extend(swept);
        }
        Ok(concerts)
    }
}
