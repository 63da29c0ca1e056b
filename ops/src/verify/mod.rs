//! `ops verify`: an independent audit of all records.
//!
//! Reads every region's tables, every arbiter's log, the record that `ops load` keeps of each
//! `202`, and the payment provider's list of payments. Recomputes every total from single rows and
//! changes nothing.

pub mod accepted_joins;
pub mod arbiter_history;
pub mod arbiter_log;
pub mod buyer_limits;
pub mod command;
pub mod concert_books;
pub mod cross_region;
pub mod ledger;
pub mod payments;
pub mod problems;
pub mod proof;
pub mod provider;
mod region_requests;
pub mod replay;
pub mod reservations;
mod selection;

use crate::load::crowd_journal::CrowdRecord;
use anyhow::{Context, Result, bail};
use arbiter_api::{ClusterView, RegionsView};
use arbiter_history::ArbiterEvidence;
use arbiter_log::ReplayBase;
use concert_books::ConcertBooks;
use futures::{StreamExt as _, TryStreamExt as _};
use harness::cluster::arbiter_client::ArbiterClient;
use harness::cluster::client::AdminAccess;
use harness::cluster::secrets::read_master_keys;
use harness::cluster::{ArbiterAccess, ClusterFile};
use problems::{AuditProblem, ProblemList};
use proof::LostRegions;
use provider::ProviderApi;
use quota_protocol::PoolId;
use quota_protocol::issuer::RegionState;
use region_api::payment_provider::ProviderPayment;
use region_api::wire::NodeStatus;
use region_api::{ConcertName, MasterKeys, RegionName};
use region_requests::{get_from_region, list_concerts};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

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
            keys: read_master_keys(&cluster.master_keys_file)?,
            concerts: concert.into_iter().collect(),
        })
    }
}

/// Everything that one audit has read.
pub struct AuditEvidence {
    /// One element per region and concert.
    pub books: Vec<ConcertBooks>,
    /// Current status of every region that answered.
    pub status: Vec<NodeStatus>,
    /// Written-off regions that could not be read, each with the error.
    pub unreadable: Vec<(RegionName, String)>,
    /// `None` in a cluster without arbiters.
    pub arbiter_evidence: Option<ArbiterEvidence>,
    /// `None` if there is no provider to ask.
    pub provider: Option<Vec<ProviderPayment>>,
    /// Joins, payments and final states, as simulated buyers saw them.
    pub records: Vec<CrowdRecord>,
    /// Keys that sign reservation ids.
    pub keys: MasterKeys,
}

/// Output of `ops verify --json`.
#[derive(Debug, Clone, Serialize)]
pub struct AuditVerdict {
    /// True if no invariant is broken.
    pub ok: bool,
    /// Broken invariants.
    pub problems: Vec<AuditProblem>,
    /// Where the tickets of every tier are.
    pub concerts: Vec<TierTickets>,
    /// How much was read.
    pub looked_at: AuditCoverage,
    /// What the audit proves if `ok` is true, one statement per element.
    pub proven: Vec<String>,
    /// What the audit could not prove, each with the reason.
    pub not_proven: Vec<String>,
}

/// Tickets of one tier, over all regions.
#[derive(Debug, Clone, Serialize)]
pub struct TierTickets {
    /// Concert name.
    pub concert: String,
    /// Tier name.
    pub tier: String,
    /// Tickets on sale in total.
    pub total: u64,
    /// Tickets that no region holds; 0 without arbiters.
    pub pool: u64,
    /// Available tickets that a waiting buyer would take. Only computed while nothing moves.
    pub stranded: u64,
    /// Tickets by region.
    pub regions: BTreeMap<String, RegionTickets>,
}

/// Tickets of one tier in one region, recomputed from its ledger.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct RegionTickets {
    /// Tickets ever granted.
    pub granted: i64,
    /// Tickets ever returned.
    pub returned: i64,
    /// Tickets on hold.
    pub held: i64,
    /// Tickets ever sold.
    pub sold: i64,
    /// Sold tickets that were refunded.
    pub refunded: i64,
    /// Tickets that buyers can get now.
    pub available: i64,
}

impl RegionTickets {
    /// Adds the tickets of another tier.
    pub(crate) fn add(&mut self, other: &Self) {
        self.granted += other.granted;
        self.returned += other.returned;
        self.held += other.held;
        self.sold += other.sold;
        self.refunded += other.refunded;
        self.available += other.available;
    }
}

/// How much an audit read. Shows when a result without problems rests on little data.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct AuditCoverage {
    /// Ledger rows.
    pub ledger_rows: usize,
    /// Reservation rows.
    pub reservations: usize,
    /// Tickets.
    pub tickets: usize,
    /// Payments in the regions' tables.
    pub payments: usize,
    /// Payments listed by the provider; `None` if there is no provider to ask.
    pub provider_payments: Option<usize>,
    /// Joins answered with `202`, according to the records of `ops load`.
    pub accepted: u64,
    /// Arbiters whose logs were read; `None` in a cluster without arbiters.
    pub arbiters: Option<usize>,
    /// Entries in the longest of these logs.
    pub log_entries: usize,
    /// True if no ticket moved during the audit. Stranded tickets can only be detected then.
    pub at_rest: bool,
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
/// Readings until tickets that seem stranded count as stranded: they may be about to move.
const STRANDED_READS_MAX: u32 = 6;
/// Pause between two readings: two heartbeats and a round trip.
const STRANDED_PAUSE: Duration = Duration::from_millis(2_500);

/// Reads everything and checks it. Repeats both while the only problems are stranded tickets.
/// Returns the last verdict with its evidence.
pub async fn audit_until_settled(
    http: &reqwest::Client,
    sources: &AuditSources,
) -> Result<(AuditVerdict, AuditEvidence)> {
    let mut reads = 0;
    loop {
        let evidence = gather_evidence(http, sources).await?;
        let verdict = audit(&evidence);
        reads += 1;
        let only_stranded = verdict
            .problems
            .iter()
            .all(|problem| problem.invariant == "invariant_nothing_stranded");
        if verdict.ok || !only_stranded || reads == STRANDED_READS_MAX {
            return Ok((verdict, evidence));
        }
        tokio::time::sleep(STRANDED_PAUSE).await;
    }
}

/// Reads all regions, arbiters, the provider and the records of `ops load`.
pub async fn gather_evidence(
    http: &reqwest::Client,
    sources: &AuditSources,
) -> Result<AuditEvidence> {
    if sources.regions.is_empty() {
        bail!("there is no region to verify");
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
    let records = selection::read_records(http, sources, &mut books).await?;
    let arbiter_evidence = match (&sources.arbiters, start) {
        (Some((arbiters, _)), Some(start)) => {
            let mut arbiter_evidence = read_arbiter_logs(arbiters, start, &books).await?;
            arbiter_evidence.at_rest = books_are_unchanged(http, sources, &books).await?;
            Some(arbiter_evidence)
        }
        _ => None,
    };
    let provider = match &sources.provider {
        Some(provider) => Some(provider.read_payments(http, &books).await?),
        None => None,
    };
    Ok(AuditEvidence {
        books,
        status,
        unreadable,
        arbiter_evidence,
        provider,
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
        let data_dir = cluster_file_members
            .iter()
            .find(|known| known.id == member.id)
            .map(|known| known.data_dir.clone());
        let arbiter_api::ClusterMember { id, address, people, .. } = member;
        let arbiter = ArbiterAccess {
            id,
            peer_url: address,
            operator_url: people,
            data_dir: data_dir.unwrap_or_default(),
        };
        let base = ReplayBase::fetch(arbiters, &arbiter.peer_url).await;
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
    let books = reads.buffered(READS_AT_ONCE).try_collect().await?;
    Ok((get_from_region(http, access, "/v1/status").await?, books))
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
            Ok(base) => arbiter_log::read_log(arbiters, &member, base).await,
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
pub(crate) async fn books_are_unchanged(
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

/// Checks the invariants of one concert in one region.
pub fn audit_books(books: &ConcertBooks, problems: &mut ProblemList) {
    ledger::invariant_conservation(books, problems);
    ledger::invariant_state_is_in_the_ledger(books, problems);
    ledger::invariant_commit_order(books, problems);
    ledger::invariant_sales_rollup(books, problems);
    ledger::invariant_tickets(books, problems);
    reservations::invariant_limits(books, problems);
    reservations::invariant_one_place(books, problems);
    reservations::invariant_cursors(books, problems);
    reservations::invariant_closed(books, problems);
    payments::invariant_payments(books, problems);
}

/// Checks all invariants. Pure: equal evidence gives equal results.
pub fn audit(evidence: &AuditEvidence) -> AuditVerdict {
    let mut problems = ProblemList::default();
    for books in &evidence.books {
        audit_books(books, &mut problems);
        if evidence.arbiter_evidence.is_none() {
            ledger::invariant_nothing_seeded(books, &mut problems);
        }
    }
    let over_limits = buyer_limits::invariant_buyer_limits(&evidence.books, &mut problems);
    let mut history = None;
    let mut result = cross_region::CrossRegionResult::default();
    if let Some(arbiter_evidence) = &evidence.arbiter_evidence {
        history = arbiter_history::invariant_logs(arbiter_evidence, &mut problems);
        if let Some(history) = &history {
            cross_region::invariant_regions(&evidence.books, history, &mut problems);
            result = cross_region::invariant_all_tickets(
                &evidence.books,
                arbiter_evidence,
                history,
                &mut problems,
            );
        }
    }
    let mut lost_regions = LostRegions::from_history(history.as_ref(), &evidence.books);
    if let Some(provider) = &evidence.provider {
        payments::invariant_provider(&evidence.books, provider, &mut lost_regions, &mut problems);
    }
    let accepted = accepted_joins::invariant_accepted(evidence, &mut lost_regions, &mut problems);
    let problems = problems.into_problems();
    let logs = evidence.arbiter_evidence.iter().flat_map(|arbiter_evidence| &arbiter_evidence.logs);
    let (proven, mut not_proven) =
        proof::describe_proof(evidence, history.as_ref(), &result.undecided, &lost_regions);
    not_proven.extend(over_limits);
    AuditVerdict {
        ok: problems.is_empty(),
        problems,
        concerts: summarize_tiers(
            &evidence.books,
            history.map(|history| history.after).as_ref(),
            &result.stranded,
        ),
        proven,
        not_proven,
        looked_at: AuditCoverage {
            ledger_rows: evidence.books.iter().map(|books| books.ledger.len()).sum(),
            reservations: evidence.books.iter().map(|books| books.reservations.len()).sum(),
            tickets: evidence.books.iter().map(|books| books.tickets.len()).sum(),
            payments: evidence.books.iter().map(|books| books.payments.len()).sum(),
            provider_payments: evidence.provider.as_ref().map(Vec::len),
            accepted,
            arbiters: evidence
                .arbiter_evidence
                .as_ref()
                .map(|arbiter_evidence| arbiter_evidence.logs.len()),
            log_entries: logs.map(|log| log.entries.len()).max().unwrap_or(0),
            at_rest: evidence
                .arbiter_evidence
                .as_ref()
                .is_none_or(|arbiter_evidence| arbiter_evidence.at_rest),
        },
    }
}

fn summarize_tiers(
    all: &[ConcertBooks],
    replay: Option<&replay::LogReplay>,
    stranded: &BTreeMap<PoolId, u64>,
) -> Vec<TierTickets> {
    let mut tiers: BTreeMap<(String, usize), TierTickets> = BTreeMap::new();
    for books in all {
        let sums = ledger::tier_tickets(books);
        for (number, tier) in books.state.definition.tiers.iter().enumerate() {
            let row = tiers.entry((books.state.concert.to_string(), number)).or_insert_with(|| {
                TierTickets {
                    concert: books.state.concert.to_string(),
                    tier: tier.tier.to_string(),
                    total: 0,
                    pool: 0,
                    stranded: 0,
                    regions: BTreeMap::new(),
                }
            });
            let id = format!("{}/{}", books.state.concert, tier.tier).parse::<PoolId>().ok();
            let pool = id.and_then(|id| replay?.pool(&id));
            match pool {
                Some(pool) => (row.total, row.pool) = (pool.total.get(), pool.unallocated.get()),
                // Standalone regions have separate totals.
                None => row.total += tier.total,
            }
            row.stranded = id.and_then(|id| stranded.get(&id).copied()).unwrap_or(0);
            row.regions.insert(
                books.state.region.to_string(),
                sums.get(&(number as i16)).copied().unwrap_or_default(),
            );
        }
    }
    for row in tiers.values_mut() {
        let id = format!("{}/{}", row.concert, row.tier).parse::<PoolId>().ok();
        for (region, tickets) in id.iter().flat_map(|id| written_off_tickets(replay, id)) {
            row.regions.entry(region).or_insert(tickets);
        }
    }
    tiers.into_values().collect()
}

/// Tickets of written-off regions without readable tables; sales are those counted at the
/// write-off.
fn written_off_tickets(
    replay: Option<&replay::LogReplay>,
    id: &PoolId,
) -> Vec<(String, RegionTickets)> {
    let Some(issuer) = replay.map(|replay| &replay.issuer) else { return Vec::new() };
    let slices = issuer.pools().get(id).into_iter().flat_map(|pool| &pool.slices);
    let of_gone = slices.filter(|(region, _)| {
        issuer.regions().get(*region).is_some_and(|region| region.state == RegionState::WrittenOff)
    });
    let row = |(region, slice): (&quota_protocol::RegionId, &quota_protocol::issuer::Slice)| {
        let (granted, returned) = (slice.granted.get() as i64, slice.accepted.get() as i64);
        (
            region.to_string(),
            RegionTickets {
                granted,
                returned,
                sold: granted - returned,
                ..RegionTickets::default()
            },
        )
    };
    of_gone.map(row).collect()
}
