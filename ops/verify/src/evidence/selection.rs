//! Limits an audit to the selected concerts, and leaves out archived ones: their rows are deleted,
//! or about to be, and their pools are gone. `ops verify --archive` checks their files.

use crate::concert_books::ConcertBooks;
use crate::{AuditSources, StageSource};
use anyhow::{Result, bail};
use cluster::crowd_journal::CrowdRecord;
use region_api::wire::settlement::SettlementStage;
use region_api::{ConcertName, ReservationId};
use std::collections::BTreeSet;

/// False for a record of a concert that is not selected, so that an audit of one date does not keep
/// the records of a whole tour.
pub(super) fn may_concern(record: &CrowdRecord, selected: &BTreeSet<ConcertName>) -> bool {
    match record {
        _ if selected.is_empty() => true,
        CrowdRecord::Accepted { concert, .. } => {
            ConcertName::new(concert).ok().is_none_or(|name| selected.contains(&name))
        }
        _ => {
            let id = ReservationId::parse_unverified(record.reservation()).ok();
            id.is_none_or(|id| selected.contains(&id.concert))
        }
    }
}

/// Removes the books of archived concerts, and returns the buyers' records of the others.
pub(super) async fn select_records(
    http: &reqwest::Client,
    sources: &AuditSources,
    books: &mut Vec<ConcertBooks>,
    mut records: Vec<CrowdRecord>,
) -> Result<Vec<CrowdRecord>> {
    let archived = find_archived(http, sources, books, &records).await?;
    books.retain(|books| !archived.contains(&books.state.concert));
    let read: BTreeSet<&ConcertName> = books.iter().map(|books| &books.state.concert).collect();
    match sources.concerts.iter().find(|concert| !read.contains(concert)) {
        Some(concert) if archived.contains(concert) => {
            bail!("{concert} is archived: check its file with `ops verify --archive FILE`")
        }
        Some(concert) => bail!("no region knows a concert {concert}"),
        None => {}
    }

    let others = records.iter().filter_map(|record| match record {
        CrowdRecord::Accepted { concert, reservation, .. } => {
            archived.contains(&ConcertName::new(concert).ok()?).then(|| reservation.clone())
        }
        _ => None,
    });
    let others: BTreeSet<String> = others.collect();
    records.retain(|record| !others.contains(record.reservation()));
    Ok(records)
}

/// The archived ones of the concerts that are selected, were read, or have records of buyers.
async fn find_archived(
    http: &reqwest::Client,
    sources: &AuditSources,
    books: &[ConcertBooks],
    records: &[CrowdRecord],
) -> Result<BTreeSet<ConcertName>> {
    let mut names = sources.concerts.clone();
    names.extend(books.iter().map(|books| books.state.concert.clone()));
    names.extend(records.iter().filter_map(|record| match record {
        CrowdRecord::Accepted { concert, .. } => ConcertName::new(concert).ok(),
        _ => None,
    }));
    let names = Vec::from_iter(names);
    let servers: Vec<StageSource<'_>> = match &sources.arbiters {
        Some((arbiters, _)) => vec![StageSource::Arbiters(arbiters)],
        None => sources.regions.iter().map(|access| StageSource::Region(http, access)).collect(),
    };
    let mut all = Vec::new();
    for server in servers {
        all.extend(server.status(&names).await?);
    }
    let (archived, others): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|status| status.stage == SettlementStage::Archived);
    let mut archived: BTreeSet<_> = archived.into_iter().map(|status| status.concert).collect();
    // Two standalone regions may have concerts of the same name.
    for status in others {
        archived.remove(&status.concert);
    }
    Ok(archived)
}
