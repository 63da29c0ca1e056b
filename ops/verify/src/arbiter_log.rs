//! Reads the arbiters' logs, page by page, from each arbiter.
//!
//! The entries are parsed by types of this module and not by the arbiter's code, because the audit
//! checks that code. An unknown entry is an error. The state before the first entry is read as
//! well: it is only empty if the cluster was never restored and never dropped an entry.

use anyhow::{Context as _, Result, ensure};
use arbiter_api::channels::{ChannelBooks, ChannelCall};
use arbiter_api::seat_maps::SeatMaps;
use arbiter_api::{CommittedLogItem, CommittedLogPage, ConcertOrder, LogBaseState, TicketPlace};
use cluster::ArbiterAccess;
use cluster::arbiter_client::ArbiterClient;
use quota_protocol::{ChannelId, ConcertId, Issuer, PoolId, QuotaCommand, RegionId, Tickets};
use region_api::wire::settlement::SettlementRequest;
use region_api::wire::{ConcertDefinition, SeatMove};
use region_api::{SeatMap, Timestamp};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, HashSet};

/// Index of the state that every new cluster starts with.
pub(crate) const INITIAL_INDEX: u64 = 1;
/// Latest supported format of snapshots.
const SNAPSHOT_VERSION: u64 = ConcertDefinition::FORMAT_VERSION as u64;

#[derive(Debug, Clone)]
pub struct ArbiterLog {
    /// Raft id of the arbiter.
    pub id: u64,
    /// State before the first entry.
    pub base: ReplayBase,
    /// Oldest entry that the arbiter still has.
    pub first_index: u64,
    /// Committed entries in order, without those of raft itself. Read them with
    /// [`LoggedEntry::parse`], because an audit keeps quota commands as text.
    pub entries: Vec<CommittedLogItem>,
    /// Last entry that was applied when the log was read.
    pub read_to: u64,
}

impl ArbiterLog {
    /// True if no entry is missing between the base state and the first entry.
    pub fn is_whole(&self) -> bool {
        self.first_index <= self.base.index + 1
    }
}

/// State from which a log can be replayed. The default is the empty state of a new cluster.
#[derive(Debug, Clone)]
pub struct ReplayBase {
    /// Last entry included in the state.
    pub index: u64,
    /// True if the founding entry was applied. At the initial index: the cluster was restored from
    /// a backup.
    pub founded: bool,
    /// Quota state.
    pub issuer: Issuer,
    /// Definitions of the concerts that are not archived.
    pub concerts: BTreeMap<ConcertId, ConcertDefinition>,
    /// The counters of channels.
    pub channels: ChannelBooks,
    /// The stored seat maps.
    pub seat_maps: SeatMaps,
    /// Concerts whose settlement has begun, so that operators cannot change them.
    pub settling: HashSet<ConcertId>,
    /// The concerts that are settled, so that operators cannot reopen them.
    pub settled: HashSet<ConcertId>,
    /// Concerts that are cancelled, so that operators cannot reopen them.
    pub cancelled: HashSet<ConcertId>,
    /// Ids of operators' requests that were carried out.
    pub handled_requests: HashSet<String>,
}

impl Default for ReplayBase {
    fn default() -> Self {
        Self {
            index: INITIAL_INDEX,
            founded: false,
            issuer: Issuer::default(),
            concerts: BTreeMap::new(),
            channels: ChannelBooks::default(),
            seat_maps: SeatMaps::default(),
            settling: HashSet::new(),
            settled: HashSet::new(),
            cancelled: HashSet::new(),
            handled_requests: HashSet::new(),
        }
    }
}

impl ReplayBase {
    fn from_page(page: LogBaseState) -> Result<Self> {
        /// The parts of a snapshot that a replay needs; other fields are ignored.
        #[derive(Deserialize)]
        struct State {
            issuer: Issuer,
            founded: bool,
            concerts: BTreeMap<ConcertId, ConcertOrder>,
            #[serde(default)]
            channels: ChannelBooks,
            #[serde(default)]
            seat_maps: SeatMaps,
            requests: BTreeMap<String, Value>,
        }
        let version = page.state.get("version").and_then(Value::as_u64);
        ensure!(
            matches!(version, Some(1..=SNAPSHOT_VERSION)),
            "snapshots of version {version:?} are not supported"
        );
        let state = State::deserialize(page.state.get("state").unwrap_or(&Value::Null))?;
        let settling = state.concerts.values().filter(|order| order.settling_since.is_some());
        let settled = state.concerts.values().filter(|order| order.settled_at.is_some());
        let cancelled = state.concerts.values().filter(|order| order.cancelled_at.is_some());
        Ok(Self {
            cancelled: cancelled.map(|order| order.concert).collect(),
            settled: settled.map(|order| order.concert).collect(),
            settling: settling.map(|order| order.concert).collect(),
            index: page.base_index,
            founded: state.founded,
            issuer: state.issuer,
            channels: state.channels,
            seat_maps: state.seat_maps,
            concerts: state
                .concerts
                .into_iter()
                .filter(|(_, order)| order.archived_at.is_none())
                .map(|(name, order)| (name, order.definition))
                .collect(),
            handled_requests: state
                .requests
                .into_keys()
                .map(|id| Value::String(id).to_string())
                .collect(),
        })
    }

    /// Reads the base state of one arbiter.
    pub async fn fetch(arbiters: &ArbiterClient, address: &str) -> Result<Self> {
        Self::from_page(arbiters.get_from(address, "/v1/log/base").await?)
    }
}

/// Content of a log entry.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum LoggedEntry {
    /// Quota commands, applied in order.
    Quota(Vec<QuotaCommand>),
    /// An operator's request. Carried out once, even if the log contains it several times.
    Request(LoggedRequest),
    Found(ClusterFounding),
    /// The members' disks; changes no quota.
    #[serde(alias = "seen")]
    Disks(Value),
    /// The backup regions are stored; changes no quota.
    KeepBackupRegions {},
    /// A channel's own call.
    Channel(ChannelCall),
}

/// An operator's request with its idempotency id.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LoggedRequest {
    /// Id chosen by the client.
    pub id: Value,
    /// Name of the operator.
    pub who: String,
    /// The requested command.
    pub order: LoggedOrder,
}

/// Commands that operators can request.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum LoggedOrder {
    /// A single quota command.
    Quota(QuotaCommand),
    /// Creates or changes several concerts, each like `PutConcert`.
    ImportConcerts {
        /// The definitions, each with its name.
        definitions: Vec<ConcertDefinition>,
        /// The definitions that may be replaced. A concert with any other one stays as it is.
        #[serde(default)]
        replaces: Vec<ConcertDefinition>,
    },
    /// Creates or changes a concert, including its totals.
    PutConcert {
        /// Concert name.
        concert: ConcertId,
        definition: Box<ConcertDefinition>,
    },
    /// Like `PutConcert`, unless somebody else has changed the definition.
    ChangeConcert {
        concert: ConcertId,
        /// The definition that the operator has read.
        replaces: Box<ConcertDefinition>,
        definition: Box<ConcertDefinition>,
    },
    /// Like `ChangeConcert`, and may replace currencies that do not exist.
    CorrectCurrencies {
        concert: ConcertId,
        /// The definition that the operator has read.
        replaces: Box<ConcertDefinition>,
        definition: Box<ConcertDefinition>,
    },
    /// Ends the sale.
    CloseConcert {
        /// Concert name.
        concert: ConcertId,
    },
    /// Opens a closed sale again.
    ReopenConcert {
        /// Concert name.
        concert: ConcertId,
        /// When it closes again; `None`: at the time in its definition.
        sale_closes_at: Option<Timestamp>,
    },
    /// Cancels a concert for good: every region ends its sale and refunds all orders.
    CancelConcert {
        /// Concert name.
        concert: ConcertId,
    },
    /// Cancels one tier for good.
    CancelTier {
        /// Concert name.
        concert: ConcertId,
        tier: region_api::TierName,
    },
    /// Sets the message to everybody who waits.
    SetNotice {
        /// Concert name.
        concert: ConcertId,
        /// The message; `None` removes it.
        notice: Option<String>,
    },
    /// Has the regions mail all buyers.
    SendMessage {
        /// Concert name.
        concert: ConcertId,
        mail: region_api::wire::messages::MailText,
    },
    /// Ends the wait of a draw for a region.
    SkipRegion {
        /// Name of the draw.
        draw: ConcertId,
        /// Region name.
        region: quota_protocol::RegionId,
    },
    /// Pauses or resumes the sale; changes no quota.
    PauseConcert {
        /// Concert name.
        concert: ConcertId,
        /// True pauses it.
        paused: bool,
    },
    /// Begins the settlement of concerts, settles them, or archives them and removes their pools.
    AdvanceSettlement(SettlementRequest),
    /// Stops or allows grants for all pools of a concert.
    FreezeConcert {
        /// Concert name.
        concert: ConcertId,
        /// True stops grants.
        frozen: bool,
    },
    /// Moves tickets by hand.
    Move {
        pool: PoolId,
        /// Source.
        from: TicketPlace,
        /// Destination.
        to: TicketPlace,
        /// Number of tickets.
        tickets: Tickets,
    },
    /// Requests immediate rebalancing; changes no quota by itself.
    Rebalance {
        /// Concert name.
        concert: ConcertId,
    },
    /// Sets a channel's limit or raises its counters.
    SetChannel(ChannelCall),
    /// Ends the wait of a recovery for a channel.
    ConfirmChannel { channel: ChannelId },
    /// Stores a seat map.
    PutSeatMap { map: SeatMap },
    NameSeatMap {
        map: region_api::SeatMapId,
        /// Empty for none.
        name: String,
    },
    /// Moves unallocated seats to a tier, or takes them out of sale.
    MoveSeats {
        /// Concert name.
        concert: ConcertId,
        /// The seats, and where they go.
        moved: SeatMove,
    },
    /// Changes the team; changes no quota.
    Team(Value),
    /// Changes the shop's settings; changes no quota.
    ChangeShop(Value),
    /// Records a released standby; changes no quota.
    SetStandby(Value),
    /// Sets the address of an arbiter.
    PutMember {
        /// Raft id.
        id: u64,
        address: Value,
    },
    /// Transfers leadership; changes no quota.
    Transfer {
        /// Raft id of the new leader.
        to: Option<u64>,
    },
    /// Revokes the key of a certificate.
    RevokeKey {
        /// Fingerprint of the key.
        key: String,
        /// Name of the certificate.
        name: String,
    },
    /// Selects the keys that hash the buyers of new concerts; changes no quota.
    SetHashKey {
        /// Their number.
        key: u8,
    },
    /// Removes an arbiter.
    ForgetMember {
        /// Raft id.
        id: u64,
    },
}

/// First entry of a cluster.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterFounding {
    /// Addresses of the first members.
    pub members: Value,
    /// Regions known from the start.
    pub regions: Vec<RegionId>,
}

impl LoggedEntry {
    /// Parses the content of an entry.
    pub fn parse(item: &CommittedLogItem) -> Result<Self, serde_json::Error> {
        match &item.work {
            Value::String(packed) => Self::deserialize(&serde_json::from_str::<Value>(packed)?),
            work => Self::deserialize(work),
        }
    }
}

/// Replaces quota commands by their JSON text, which takes a fraction of the memory. A sale logs
/// the counters of all its pools in every round.
pub(crate) fn pack_commands(mut item: CommittedLogItem) -> CommittedLogItem {
    if item.work.get("quota").is_some() {
        // The copy has no spare capacity.
        item.work = Value::from(item.work.to_string().as_str());
    }
    item
}

/// Reads the whole log of one arbiter, and converts the entries page by page. `base` must have been
/// read from it before.
pub(crate) async fn read_log_with(
    arbiters: &ArbiterClient,
    arbiter: &ArbiterAccess,
    base: ReplayBase,
    convert: fn(CommittedLogItem) -> CommittedLogItem,
) -> Result<ArbiterLog> {
    let mut after = 0;
    let mut log =
        ArbiterLog { id: arbiter.id, base, first_index: 0, entries: Vec::new(), read_to: 0 };
    loop {
        let path = format!("/v1/log?after={after}&stale=true");
        let page: CommittedLogPage = arbiters
            .get_from(&arbiter.peer_url, &path)
            .await
            .with_context(|| format!("reading the log of arbiter {}", arbiter.id))?;
        if after == 0 {
            log.first_index = page.first_index;
        }
        // Without a gap, a page begins right after the previous one, or with the oldest entry.
        ensure!(
            page.first_index <= after.max(log.first_index) + 1,
            "the log was truncated while it was read; run verify again"
        );
        log.entries.extend(page.entries.into_iter().map(convert));
        log.read_to = page.meta.index;
        match page.next_after {
            // Stops at a page that points backwards, which would loop forever.
            Some(next) if next > after => after = next,
            _ => return Ok(log),
        }
    }
}
