//! Log entries: commands in an envelope with a version.
//!
//! A node stops at an entry whose version or command it does not know. If it skipped the entry, its
//! state would differ from that of the other nodes.
//!
//! Some names are stored under an earlier spelling (`serde(rename)`), here and in the snapshots, so
//! that existing logs and backups stay readable.

use std::collections::BTreeMap;

use arbiter_api::{KeyFingerprint, StandbyRequest, TicketPlace, channels::ChannelCall};
use arbiter_raft::store::DiskId;
use quota_protocol::{ChannelId, ConcertId, PoolId, QuotaCommand, RegionId, Tickets};
use region_api::keys::KeyId;
use region_api::{
    SeatMap, Timestamp,
    wire::{ConcertDefinition, SeatMove, messages::MailText, settlement::SettlementRequest},
};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use thiserror::Error;
use uuid::Uuid;

use crate::format_version::read_version;
use crate::limits::{COMMANDS_PER_ENTRY_MAX, ENTRY_SIZE_MAX_BYTES};
pub use crate::log_feature::LogFeature;
use crate::team::TeamCommand;

/// The latest version that this program writes and reads.
pub const VERSION: u32 = ConcertDefinition::FORMAT_VERSION;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogEntry {
    /// At most [`VERSION`].
    pub version: u32,
    /// Milliseconds since 1970, on the proposer's clock. The only time in the log.
    pub proposed_at_ms: u64,
    /// The content.
    pub work: EntryPayload,
}

/// The content of a log entry.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum EntryPayload {
    /// Quota commands, in order. Each names a target state, so repeating one has no effect.
    Quota(Vec<QuotaCommand>),
    /// An operator's request. A repetition with the same id has no effect.
    Request(OperatorRequest),
    /// The first members and regions, from the first leader's configuration.
    #[serde(rename = "found")]
    Bootstrap(ClusterBootstrap),
    /// The disks of members that had none in the log.
    #[serde(rename = "disks")]
    MemberDisks(BTreeMap<u64, DiskId>),
    /// Stores the present backup regions, so that a new region or a write-off changes only those
    /// that must change. Since version 2.
    KeepBackupRegions {},
    /// A channel's own call. Since version 4.
    Channel(ChannelCall),
}

/// An operator's request, with the id under which its result is remembered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OperatorRequest {
    /// Chosen by the client.
    pub id: OperatorRequestId,
    /// The operator's name, for the audit.
    pub who: String,
    pub order: OperatorCommand,
}

impl OperatorRequest {
    /// What the previous release cannot read of this request.
    pub fn feature(&self) -> Option<LogFeature> {
        match &self.order {
            OperatorCommand::SkipRegion { .. } => Some(LogFeature::SkippedRegion),
            OperatorCommand::SetStandby { .. } => Some(LogFeature::StandbyRelease),
            _ => {
                let formats = self.definitions().into_iter().map(ConcertDefinition::format_version);
                formats.max().and_then(LogFeature::of_format)
            }
        }
    }

    /// Whether it has a seat map or sets of seats.
    pub fn has_seats(&self) -> bool {
        match &self.order {
            OperatorCommand::PutSeatMap { .. } | OperatorCommand::MoveSeats { .. } => true,
            OperatorCommand::Quota(command) => has_seats(command),
            _ => self.definitions().iter().any(|it| it.seat_map.is_some()),
        }
    }

    /// The concert definitions in this request, including those that it replaces.
    pub fn definitions(&self) -> Vec<&ConcertDefinition> {
        match &self.order {
            OperatorCommand::PutConcert { definition, .. } => vec![definition.as_ref()],
            OperatorCommand::ChangeConcert { replaces, definition, .. }
            | OperatorCommand::CorrectCurrencies { replaces, definition, .. } => {
                vec![replaces.as_ref(), definition.as_ref()]
            }
            OperatorCommand::ImportConcerts { definitions, replaces } => {
                definitions.iter().chain(replaces).collect()
            }
            _ => Vec::new(),
        }
    }
}

fn has_seats(command: &QuotaCommand) -> bool {
    match command {
        QuotaCommand::CreatePool { seats, .. }
        | QuotaCommand::GrantUpTo { seats, .. }
        | QuotaCommand::AcceptReturn { seats, .. } => seats.is_some(),
        QuotaCommand::SetSeats { .. } => true,
        QuotaCommand::Register(page)
        | QuotaCommand::Continue { registration: page, .. }
        | QuotaCommand::RegisterPage { page, .. } => {
            page.database.as_ref().is_some_and(|database| !database.owned.is_empty())
        }
        QuotaCommand::WriteOff { sales, .. } => sales.iter().any(|it| it.seats.is_some()),
        QuotaCommand::AddRegion { .. }
        | QuotaCommand::RaiseFloors { .. }
        | QuotaCommand::SetTotal { .. }
        | QuotaCommand::Drain { .. }
        | QuotaCommand::Resume { .. }
        | QuotaCommand::Freeze { .. }
        | QuotaCommand::Thaw { .. }
        | QuotaCommand::BeginRecovery { .. }
        | QuotaCommand::FinishRecovery
        | QuotaCommand::AcceptLoss { .. }
        | QuotaCommand::RemovePools { .. } => false,
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum OperatorCommand {
    /// A single quota command.
    Quota(QuotaCommand),
    /// Creates or changes several concerts, each like `PutConcert`.
    ImportConcerts {
        /// The definitions, each with its name.
        definitions: Vec<ConcertDefinition>,
        /// The definitions that may be replaced. A concert with any other one stays as it is.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        replaces: Vec<ConcertDefinition>,
    },
    /// Creates or changes a concert, including its totals, as a whole or not at all.
    PutConcert { concert: ConcertId, definition: Box<ConcertDefinition> },
    /// Like `PutConcert`, unless somebody else has changed the definition.
    ChangeConcert {
        concert: ConcertId,
        /// The definition that the operator has read.
        replaces: Box<ConcertDefinition>,
        definition: Box<ConcertDefinition>,
    },
    /// Like `ChangeConcert`, and may replace currencies that do not exist. A command of its own,
    /// because such a `ChangeConcert` in an older log must stay refused. Since version 2.
    CorrectCurrencies {
        concert: ConcertId,
        /// The definition that the operator has read.
        replaces: Box<ConcertDefinition>,
        definition: Box<ConcertDefinition>,
    },
    /// Ends the sale of a concert.
    CloseConcert { concert: ConcertId },
    /// Opens a closed sale again.
    ReopenConcert {
        concert: ConcertId,
        /// When it closes again; `None`: at the time in its definition.
        sale_closes_at: Option<Timestamp>,
    },
    /// Cancels a concert for good: every region ends its sale and refunds all orders.
    CancelConcert { concert: ConcertId },
    /// Cancels one tier for good: every region refunds it. Since version 12.
    CancelTier { concert: ConcertId, tier: region_api::TierName },
    /// Sets the message to everybody who waits.
    SetNotice {
        concert: ConcertId,
        /// The message; `None` removes it.
        notice: Option<String>,
    },
    /// Has the regions mail all buyers. Since version 8.
    SendMessage {
        concert: ConcertId,
        /// The message, which the leader has checked.
        mail: MailText,
    },
    /// Ends the wait of a draw for a region. Since version 15.
    SkipRegion { draw: region_api::ConcertName, region: RegionId },
    /// Pauses or resumes the sale of a concert in all regions.
    PauseConcert {
        concert: ConcertId,
        /// Whether the sale pauses.
        paused: bool,
    },
    /// Begins the settlement of concerts, settles them or archives them.
    AdvanceSettlement(SettlementRequest),
    /// Stops or allows grants from all pools of a concert.
    FreezeConcert {
        concert: ConcertId,
        /// Whether grants stop.
        frozen: bool,
    },
    /// Moves tickets: from the pool at once, from a region by requesting them.
    Move {
        pool: PoolId,
        /// The pool or a region.
        from: TicketPlace,
        /// The pool or a region.
        to: TicketPlace,
        /// Number of tickets.
        tickets: Tickets,
    },
    /// Rebalances a concert at once, without tolerance and cooldown.
    Rebalance { concert: ConcertId },
    /// Sets a channel's limit or raises its counters. Since version 4.
    SetChannel(ChannelCall),
    /// States after a restore that all counters of a channel are entered. Since version 4.
    ConfirmChannel { channel: ChannelId },
    /// Stores a seat map. Since version 6.
    PutSeatMap {
        /// The map, which the leader has checked.
        #[serde(deserialize_with = "SeatMap::deserialize_stored")]
        map: SeatMap,
    },
    /// Names a stored seat map. Since version 13.
    NameSeatMap {
        map: region_api::SeatMapId,
        /// The name, which the leader has checked; empty to remove it.
        name: String,
    },
    /// Moves unallocated seats to a tier, or takes them out of sale. Since version 6.
    MoveSeats {
        concert: ConcertId,
        /// The seats, and where they go.
        moved: SeatMove,
    },
    /// Changes the team. Since version 13.
    Team(TeamCommand),
    /// Changes the shop's settings, which the leader has checked. Since version 13.
    ChangeShop(region_api::shop::ShopChange),
    /// Records whether a region's standby is released. Since version 15.
    SetStandby {
        region: RegionId,
        /// The standby, and its state.
        standby: StandbyRequest,
    },
    /// Records an arbiter's addresses, before it becomes a member.
    PutMember {
        /// Its raft id.
        id: u64,
        /// Its addresses.
        address: MemberAddress,
    },
    /// Refuses all certificates for a key from now on.
    RevokeKey {
        key: KeyFingerprint,
        /// Name of its certificate.
        name: String,
    },
    /// Selects the keys that hash the buyers of concerts that are created from now on.
    SetHashKey {
        /// Their number in the regions' key rings.
        key: KeyId,
    },
    /// Hands leadership over. Changes nothing in the state; the entry is for the audit.
    Transfer {
        /// The next leader's raft id; `None`: the present leader chooses.
        to: Option<u64>,
    },
    /// Removes the addresses of an arbiter that is no longer a member.
    ForgetMember {
        /// Its raft id.
        id: u64,
    },
}

/// The addresses of an arbiter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MemberAddress {
    /// Base URL for other arbiters, regions and operators with a certificate.
    #[serde(rename = "address")]
    pub peer_url: String,
    /// Base URL for operators with a token.
    #[serde(rename = "people")]
    pub operator_url: String,
}

/// The beginning of a new cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterBootstrap {
    /// The first members.
    pub members: BTreeMap<u64, MemberAddress>,
    /// The first regions.
    pub regions: Vec<RegionId>,
}

/// Id of an operator's request; a UUID in JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OperatorRequestId(pub u128);

impl Serialize for OperatorRequestId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&Uuid::from_u128(self.0))
    }
}

impl<'de> Deserialize<'de> for OperatorRequestId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Uuid::try_parse(&text).map(|id| Self(id.as_u128())).map_err(de::Error::custom)
    }
}

/// Why a log entry cannot be applied. The node stops.
#[derive(Debug, Error)]
pub enum UnreadableEntry {
    /// Written by a later version.
    #[error(
        "the log has an entry of version {0}, but this program knows versions up to {VERSION}. \
         Start the newer program on this node; no entry was skipped"
    )]
    Version(u32),
    /// Not a log entry, or an unknown command.
    #[error(
        "the log has an entry that this program cannot read ({0}). Start the program that wrote it"
    )]
    Format(#[from] serde_json::Error),
}

/// Why a log entry was not created.
#[derive(Debug, Error, PartialEq, Eq)]
pub enum EntryTooLarge {
    /// Too many commands.
    #[error("{0} commands in one entry; the limit is {COMMANDS_PER_ENTRY_MAX}")]
    Commands(usize),
    /// Too many bytes.
    #[error("the entry has {0} bytes, which is above the limit for its kind")]
    Bytes(usize),
}

impl EntryPayload {
    /// Whether it has a seat map or sets of seats.
    pub fn has_seats(&self) -> bool {
        match self {
            Self::Quota(commands) => commands.iter().any(has_seats),
            Self::Request(request) => request.has_seats(),
            _ => false,
        }
    }

    /// A write-off, a continuation and an import are limited by their requests. So is an entry
    /// with seats: one set can be larger than other entries, and cannot be split.
    fn size_max_bytes(&self) -> usize {
        use OperatorCommand::{ImportConcerts, Quota};
        match self {
            Self::Request(OperatorRequest {
                order:
                    Quota(QuotaCommand::WriteOff { .. } | QuotaCommand::Continue { .. })
                    | ImportConcerts { .. },
                ..
            }) => usize::MAX,
            _ if self.has_seats() => usize::MAX,
            _ => ENTRY_SIZE_MAX_BYTES,
        }
    }
}

impl LogEntry {
    /// An entry that the previous release reads, unless it has a [`LogFeature`].
    pub fn new(proposed_at_ms: u64, work: EntryPayload) -> Self {
        let feature = match &work {
            EntryPayload::Request(request) => request.feature(),
            _ => None,
        };
        let version = feature.map_or(ConcertDefinition::BASE_FORMAT, LogFeature::version);
        Self { version, proposed_at_ms, work }
    }

    /// The entry's bytes in the log.
    ///
    /// # Errors
    /// If it exceeds a limit.
    pub fn encode(&self) -> Result<Vec<u8>, EntryTooLarge> {
        if let EntryPayload::Quota(commands) = &self.work
            && commands.len() > COMMANDS_PER_ENTRY_MAX
        {
            return Err(EntryTooLarge::Commands(commands.len()));
        }
        // Serialising plain data into memory cannot fail.
        let bytes = serde_json::to_vec(self).unwrap_or_default();
        if bytes.len() > self.work.size_max_bytes() {
            Err(EntryTooLarge::Bytes(bytes.len()))
        } else {
            Ok(bytes)
        }
    }

    /// Reads an entry.
    ///
    /// # Errors
    /// If the entry has a later version or an unknown command.
    pub fn decode(bytes: &[u8]) -> Result<Self, UnreadableEntry> {
        let version = read_version(bytes)?;
        if version > VERSION {
            return Err(UnreadableEntry::Version(version));
        }
        Ok(serde_json::from_slice(bytes)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_is_read_as_it_was_written() {
        let entry = LogEntry::new(
            7,
            EntryPayload::Quota(vec![QuotaCommand::AddRegion { region: "east".parse().unwrap() }]),
        );
        let bytes = entry.encode().unwrap();
        assert_eq!(
            String::from_utf8_lossy(&bytes),
            concat!(
                r#"{"version":14,"proposed_at_ms":7,"#,
                r#""work":{"quota":[{"add_region":{"region":"east"}}]}}"#
            )
        );
        assert_eq!(LogEntry::decode(&bytes).unwrap(), entry);

        let first = String::from_utf8_lossy(&bytes).replace(":14,", ":1,");
        assert_eq!(LogEntry::decode(first.as_bytes()).unwrap(), LogEntry { version: 1, ..entry });
    }

    #[test]
    fn a_later_version_and_an_unknown_command_are_refused_with_different_errors() {
        let later = br#"{"version":99,"something":"else"}"#;
        assert!(matches!(LogEntry::decode(later), Err(UnreadableEntry::Version(99))));
        let unknown =
            br#"{"version":1,"proposed_at_ms":7,"work":{"quota":[{"sell_everything":{}}]}}"#;
        assert!(matches!(LogEntry::decode(unknown), Err(UnreadableEntry::Format(_))));
    }
}
