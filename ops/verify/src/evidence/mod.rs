//! Reads the evidence for an audit: the regions' tables, the arbiters' logs, the provider's
//! payments and the records of `ops load`. Changes nothing.
//!
//! The order matters during a sale. The buyers' records and the arbiters' state are read before any
//! ledger, so the ledgers must contain all of it. The queues, the arbiters' logs and the provider
//! are read after the ledgers, and must contain all that these refer to.

pub(crate) mod region_requests;
mod selection;
mod unknown_concerts;

use crate::arbiter_history::ArbiterEvidence;
use crate::arbiter_log::{ReplayBase, pack_commands, read_log_with};
use crate::concert_books::ConcertBooks;
use crate::provider::ProviderApi;
use anyhow::{Context, Result, bail};
use arbiter_api::{ClusterView, RegionsView};
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminAccess;
use cluster::crowd_journal::{self, CrowdRecord};
use cluster::legacy::old_ids::read_all_keys;
use cluster::{ArbiterAccess, ClusterFile};
use futures::{StreamExt as _, TryStreamExt as _};
use quota_protocol::issuer::RegionState;
use region_api::payment_provider::ProviderPayment;
use region_api::wire::NodeStatus;
use region_api::{ConcertName, MasterKeys, RegionName, SeatMap, SeatMapId};
use region_requests::{get_from_region, list_concerts, read_seat_maps};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Where an audit reads from.
pub struct AuditSources {
    /// Admin interfaces of all regions.
    pub regions: Vec<AdminAccess>,
    /// Client for the arbiters and their last known members; `None` in a cluster without arbiters.
    pub arbiters: Option<(ArbiterClient, Vec<ArbiterAccess>)>,
    /// The payment provider; `None` if `cluster.json` names none.
    pub provider: Option<ProviderApi>,
    /// Files written by `ops load`.
    pub records: Vec<PathBuf>,
    /// Keys that sign reservation ids.
    pub keys: MasterKeys,
    /// Audits only these concerts; all if it is empty.
    pub concerts: BTreeSet<ConcertName>,
}

impl AuditSources {
    /// Returns the sources of a running cluster. Without `records`, these are all records that `ops
    /// load` wrote for it.
    pub fn of(
        cluster: &ClusterFile,
        concert: Option<ConcertName>,
        records: Vec<PathBuf>,
    ) -> Result<Self> {
        let keys = read_all_keys(cluster.required_master_keys_file()?)?;
        Self::with_keys(cluster, concert, records, keys)
    }

    /// Like [`Self::of`], but needs the master keys only for the ids in records of `ops load`.
    /// Without records, `keys` is random and must sign nothing.
    pub fn for_reading(
        cluster: &ClusterFile,
        concert: Option<ConcertName>,
        records: Vec<PathBuf>,
    ) -> Result<Self> {
        let unused = MasterKeys::new(&rand::random())?;
        let mut sources = Self::with_keys(cluster, concert, records, unused)?;
        if !sources.records.is_empty() {
            sources.keys = read_all_keys(cluster.required_master_keys_file()?)?;
        }
        Ok(sources)
    }

    fn with_keys(
        cluster: &ClusterFile,
        concert: Option<ConcertName>,
        records: Vec<PathBuf>,
        keys: MasterKeys,
    ) -> Result<Self> {
        let arbiters = match cluster.arbiters.is_empty() {
            true => None,
            false => Some((ArbiterClient::of(cluster)?, cluster.arbiters.clone())),
        };
        Ok(Self {
            regions: cluster.regions.iter().map(AdminAccess::of).collect::<Result<_>>()?,
            arbiters,
            provider: ProviderApi::of(cluster)?,
            records: match records.is_empty() {
                true => list_crowd_records(&cluster.records_folder)?,
                false => records,
            },
            keys,
            concerts: concert.into_iter().collect(),
        })
    }
}

/// Everything that one audit has read.
pub struct AuditEvidence {
    /// One element per region and concert.
    pub books: Vec<ConcertBooks>,
    /// The maps of these concerts.
    pub seat_maps: BTreeMap<SeatMapId, SeatMap>,
    /// Current status of every region that answered.
    pub status: Vec<NodeStatus>,
    /// Written-off regions that could not be read, each with the error.
    pub unreadable: Vec<(RegionName, String)>,
    /// `None` in a cluster without arbiters.
    pub arbiter_evidence: Option<ArbiterEvidence>,
    /// `None` if there is no provider to ask.
    pub provider: Option<Vec<ProviderPayment>>,
    /// This installation's unrefunded payments for concerts that no server knows.
    pub of_unknown_concerts: Vec<ProviderPayment>,
    /// Joins, payments and final states, as simulated buyers saw them.
    pub records: Vec<CrowdRecord>,
    /// Keys that sign reservation ids.
    pub keys: MasterKeys,
}

/// Lists the records of `ops load` in a folder. A missing folder counts as empty.
pub fn list_crowd_records(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = match std::fs::read_dir(folder) {
        Ok(entries) => entries,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(error).with_context(|| format!("listing {}", folder.display())),
    };
    let mut records = Vec::new();
    for entry in entries {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "jsonl") {
            records.push(path);
        }
    }
    records.sort();
    Ok(records)
}

/// Concerts that are read from a region at once: a quarter of a node's usual connections.
const READS_AT_ONCE: usize = 4;

/// Reads all regions, arbiters, the provider and the records of `ops load`.
pub async fn gather_evidence(
    http: &reqwest::Client,
    sources: &AuditSources,
) -> Result<AuditEvidence> {
    if sources.regions.is_empty() {
        bail!("there is no region to verify");
    }
    let mut records = Vec::new();
    for path in &sources.records {
        let read = crowd_journal::read_records(path)?.into_iter();
        records.extend(read.filter(|record| selection::may_concern(record, &sources.concerts)));
    }
    let start = match &sources.arbiters {
        Some((arbiters, members)) => Some(read_initial_state(arbiters, members).await?),
        None => None,
    };
    let mut books = Vec::new();
    let mut status = Vec::new();
    let mut unreadable = Vec::new();
    for access in &sources.regions {
        match read_region(http, access, &sources.concerts).await {
            Ok((node_status, region_books)) => {
                status.push(node_status);
                books.extend(region_books);
            }
            // A written-off region usually has no database any more. Its sales are what the
            // operator counted at the write-off.
            Err(error)
                if start
                    .as_ref()
                    .is_some_and(|start| start.written_off.contains(access.region.as_str())) =>
            {
                unreadable.push((access.region.clone(), format!("{error:#}")));
            }
            Err(error) => return Err(error),
        }
    }
    let records = selection::select_records(http, sources, &mut books, records).await?;
    let arbiter_evidence = match (&sources.arbiters, start) {
        (Some((arbiters, _)), Some(start)) => {
            let mut arbiter_evidence = read_arbiter_logs(arbiters, start, &books).await?;
            arbiter_evidence.at_rest = books_are_unchanged(http, sources, &books).await?;
            Some(arbiter_evidence)
        }
        _ => None,
    };
    let (provider, of_unknown_concerts) = match &sources.provider {
        Some(provider) => {
            let since_s = unknown_concerts::search_since_s(sources);
            let read = provider.read_with_others(http, &books, since_s).await?;
            let unknown = unknown_concerts::select(http, sources, read.of_other_concerts).await?;
            (Some(read.of_books), unknown)
        }
        None => (None, Vec::new()),
    };
    Ok(AuditEvidence {
        seat_maps: read_seat_maps(http, &sources.regions, &books).await?,
        books,
        status,
        unreadable,
        arbiter_evidence,
        provider,
        of_unknown_concerts,
        records,
        keys: sources.keys.clone(),
    })
}

/// State of the arbiters, read before any ledger.
struct InitialArbiterState {
    index: u64,
    written_off: BTreeSet<String>,
    /// The state that each arbiter's log continues, or why it could not be read.
    bases: Vec<(ArbiterAccess, Result<ReplayBase>)>,
}

/// Asks the leader for the current members, since the cluster file may be out of date.
async fn read_initial_state(
    arbiters: &ArbiterClient,
    cluster_file_members: &[ArbiterAccess],
) -> Result<InitialArbiterState> {
    let cluster: ClusterView = arbiters.get("/v1/cluster").await?;
    let regions: RegionsView = arbiters.get("/v1/regions").await?;
    let written_off =
        regions.regions.iter().filter(|region| region.state == RegionState::WrittenOff);
    let written_off = written_off.map(|region| region.region.to_string()).collect();
    let mut bases = Vec::new();
    for member in cluster.members {
        let known = cluster_file_members.iter().find(|known| known.id == member.id);
        let arbiter_api::ClusterMember { id, address, operator_url, .. } = member;
        let mut arbiter = ArbiterAccess {
            id,
            peer_url: address,
            operator_url,
            data_dir: known.map(|known| known.data_dir.clone()).unwrap_or_default(),
        };
        let mut base = ReplayBase::fetch(arbiters, &arbiter.peer_url).await;
        // The operator may reach an arbiter at another address than the members do: on loopback,
        // or through a tunnel.
        if let Some(known) = known.filter(|it| base.is_err() && it.peer_url != arbiter.peer_url) {
            arbiter = known.clone();
            base = ReplayBase::fetch(arbiters, &arbiter.peer_url).await;
        }
        bases.push((arbiter, base));
    }
    // Read after the states, so that no state is newer than this index.
    let index = arbiters.get::<ClusterView>("/v1/cluster").await?.meta.index;
    Ok(InitialArbiterState { index, written_off, bases })
}

async fn read_region(
    http: &reqwest::Client,
    access: &AdminAccess,
    only: &BTreeSet<ConcertName>,
) -> Result<(NodeStatus, Vec<ConcertBooks>)> {
    let concerts = futures::stream::iter(list_concerts(http, access, only).await?);
    let reads = concerts.map(|name| async move { ConcertBooks::read(http, access, &name).await });
    let books: Vec<ConcertBooks> = reads.buffered(READS_AT_ONCE).try_collect().await?;

    // The status lists only some concerts, and nothing else has the current end of a queue.
    let mut status: NodeStatus = get_from_region(http, access, "/v1/status").await?;
    for ConcertBooks { state, queue_demand, .. } in &books {
        let has_queue = queue_demand.as_ref().is_some_and(|demand| demand.requests > 0);
        if has_queue && status.concerts.iter().all(|listed| listed.concert != state.concert) {
            let path = format!("/v1/status?concert={}", state.concert);
            let named: NodeStatus = get_from_region(http, access, &path).await?;
            status.concerts.extend(named.concerts);
        }
    }
    Ok((status, books))
}

/// Reads the leader's totals of every concert, then every arbiter's log. Notes arbiters that do not
/// answer.
async fn read_arbiter_logs(
    arbiters: &ArbiterClient,
    start: InitialArbiterState,
    books: &[ConcertBooks],
) -> Result<ArbiterEvidence> {
    let concerts: BTreeSet<&ConcertName> = books.iter().map(|books| &books.state.concert).collect();
    let mut quota_views = Vec::new();
    for concert in concerts {
        quota_views.push(arbiters.get(&format!("/v1/quota/{concert}")).await?);
    }
    let (mut logs, mut unreachable_arbiters) = (Vec::new(), Vec::new());
    for (member, base) in start.bases {
        let read = match base {
            Ok(base) => read_log_with(arbiters, &member, base, pack_commands).await,
            Err(error) => Err(error),
        };
        match read {
            Ok(log) => logs.push(log),
            Err(error) => unreachable_arbiters.push((member.id, format!("{error:#}"))),
        }
    }
    Ok(ArbiterEvidence {
        logs,
        unreachable_arbiters,
        index_before_ledgers: start.index,
        quota_views,
        at_rest: false,
    })
}

/// True if no region has written anything since its tables were read.
pub async fn books_are_unchanged(
    http: &reqwest::Client,
    sources: &AuditSources,
    books: &[ConcertBooks],
) -> Result<bool> {
    for books in books {
        let access = sources.regions.iter().find(|access| access.region == books.state.region);
        if let Some(access) = access
            && !books.is_unchanged(http, access).await?
        {
            return Ok(false);
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_records_and_signatures_need_the_master_keys() {
        let profile: ClusterFile = serde_json::from_str(r#"{"regions": []}"#).unwrap();
        assert!(AuditSources::for_reading(&profile, None, Vec::new()).is_ok());
        for refused in [
            AuditSources::for_reading(&profile, None, vec!["record.jsonl".into()]),
            AuditSources::of(&profile, None, Vec::new()),
        ] {
            assert!(refused.is_err_and(|error| error.to_string().contains("`master_keys_file`")));
        }
    }
}
