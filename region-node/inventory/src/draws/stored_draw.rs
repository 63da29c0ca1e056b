//! A draw as the database has it: its concerts, and its row once the entry has opened.

use quota_protocol::policy::draw_margin;
use region_api::draw::{BeaconSignature, DrawName, DrawTerms, TermsPool};
use region_api::wire::{DrawSettings, DrawState, WinnersSummary};
use region_api::{ConcertName, RegionName, Timestamp};
use std::collections::BTreeMap;
use std::fmt::Display;
use store::concerts::{ConcertRow, draws};
use store::db::{Db, DbError, ReadColumns as _};
use tokio_postgres::Row;

const LOAD: &str = "
SELECT d.state, coalesce(d.entries, 0) AS entries, d.terms, d.beacon, d.waiting_since, d.missing,
       d.winners, d.winners_root, d.persons, d.last_number, d.mailed_to, d.skipped,
       now() AS now
FROM (SELECT) always LEFT JOIN draw d ON d.draw = $1";

/// One reading of a draw.
#[derive(Debug, Clone)]
pub(super) struct StoredDraw {
    pub(super) settings: DrawSettings,
    /// By name.
    pub(super) concerts: Vec<ConcertRow>,
    /// `None` until the coordinator has noticed the opening of the entry.
    pub(super) state: Option<DrawState>,
    /// As sealed, or else as defined.
    pub(super) terms: DrawTerms,
    pub(super) entries: u64,
    pub(super) beacon: Option<BeaconSignature>,
    pub(super) waiting_since: Option<Timestamp>,
    pub(super) missing: Vec<RegionName>,
    pub(super) skipped: BTreeMap<RegionName, Timestamp>,
    pub(super) winners: Option<WinnersSummary>,
    /// Concert id and entry of the last contact that has its mail; `None` if no mail is due.
    pub(super) mailed_to: Option<Vec<i64>>,
    /// The database's clock.
    pub(super) now: Timestamp,
}

impl StoredDraw {
    /// `None` if no concert has this draw.
    pub(super) async fn load(db: &Db, name: &DrawName) -> Result<Option<Self>, DbError> {
        let concerts = draws::load_concerts(db, name).await?;
        let Some(draw) = concerts.first().and_then(|concert| concert.draw.as_ref()) else {
            return Ok(None);
        };
        let settings = draw.settings.clone();
        let row = db.query_one(LOAD, &[&name.as_str()]).await?;

        let text = |column| row.get::<_, Option<&str>>(column);
        let missing = row.get::<_, Option<Vec<&str>>>("missing").unwrap_or_default();
        Ok(Some(Self {
            state: text("state").and_then(DrawState::parse),
            terms: match text("terms") {
                Some(terms) => terms.parse().map_err(corrupt)?,
                None => defined_terms(&settings, &concerts),
            },
            entries: row.number("entries"),
            beacon: text("beacon").map(str::parse).transpose().map_err(corrupt)?,
            waiting_since: row.get::<_, Option<_>>("waiting_since").map(Timestamp::from_datetime),
            missing: missing
                .into_iter()
                .map(str::parse)
                .collect::<Result<_, _>>()
                .map_err(corrupt)?,
            skipped: row.json_or_null("skipped")?.unwrap_or_default(),
            winners: read_winners(&row),
            mailed_to: row.get("mailed_to"),
            now: Timestamp::from_datetime(row.get("now")),
            settings,
            concerts,
        }))
    }

    pub(super) fn name(&self) -> &str {
        self.settings.name.as_str()
    }

    /// The concerts whose sale is not closed. The books of the others no longer change.
    pub(super) fn unclosed_concerts(&self) -> impl Iterator<Item = &ConcertRow> {
        self.concerts.iter().filter(|concert| concert.closed_at_ms.is_none())
    }

    /// The concerts of the terms that can serve nobody any more, including archived ones.
    pub(super) fn ended_concerts(&self) -> Vec<ConcertName> {
        let sells = |row: &ConcertRow| {
            row.cancelled_at_ms.is_none()
                && row.definition.sale_ends_at().is_none_or(|at| self.now < at)
        };
        let mut names = Vec::from_iter(self.terms.pools.iter().map(|pool| pool.concert.clone()));
        names.dedup();
        names
            .retain(|name| !self.unclosed_concerts().any(|row| row.concert == *name && sells(row)));
        names
    }

    /// The terms as release 0.1.2 defines them: without runs, and with fewer tickets instead.
    pub(super) fn terms_with_margin(&self) -> DrawTerms {
        let mut terms = defined_terms(&self.settings, &self.concerts);
        let tiers = self.concerts.iter().flat_map(|row| &row.definition.tiers);
        for (pool, tier) in terms.pools.iter_mut().zip(tiers) {
            pool.total = pool.total.saturating_sub(tier.seats.as_ref().map_or(0, draw_margin));
            pool.runs.clear();
        }
        terms
    }

    pub(super) fn is_paused(&self) -> bool {
        self.unclosed_concerts().any(|concert| concert.sale_paused)
    }

    /// Whether the wait for winners is over.
    pub(super) fn has_waited(&self) -> bool {
        let ends_at = self.waiting_since.map(|since| since.plus_ms(self.settings.wait_ms));
        !self.is_paused() && ends_at.is_some_and(|ends_at| ends_at <= self.now)
    }
}

fn defined_terms(settings: &DrawSettings, concerts: &[ConcertRow]) -> DrawTerms {
    let mut pools = Vec::new();
    for row in concerts {
        let totals = row.draw.iter().flat_map(|draw| &draw.totals);
        pools.extend(row.definition.tiers.iter().zip(totals).map(|(tier, &total)| TermsPool {
            concert: row.concert.clone(),
            tier: tier.tier.clone(),
            total,
            runs: tier.seats.iter().flat_map(|seats| seats.runs()).map(|run| run.length).collect(),
        }));
    }
    DrawTerms { draw: settings.name.clone(), round: settings.round(), pools }
}

fn read_winners(row: &Row) -> Option<WinnersSummary> {
    Some(WinnersSummary {
        count: row.number_or_null("winners")?,
        root: row.get("winners_root"),
        persons: row.number("persons"),
        last_number: row.get("last_number"),
    })
}

/// The error for a stored value that this program would not have written.
pub(super) fn corrupt(error: impl Display) -> DbError {
    DbError::Corrupt(format!("draw: {error}"))
}

/// Runs a computation over whole lists, which takes seconds, outside the threads that serve buyers.
pub(super) async fn compute<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match tokio::task::spawn_blocking(work).await.map_err(tokio::task::JoinError::try_into_panic) {
        Ok(result) => result,
        Err(Ok(panic)) => std::panic::resume_unwind(panic),
        // The runtime is shutting down.
        Err(Err(_)) => std::future::pending().await,
    }
}
