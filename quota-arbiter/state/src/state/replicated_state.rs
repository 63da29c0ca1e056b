//! The replicated state, and how log entries and snapshots change it.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    ops::RangeBounds,
    sync::Arc,
};

use arbiter_api::{
    ConcertOrder, KeyFingerprint, RevokedKey, StandbyKind, channels::ChannelBooks,
    seat_maps::SeatMaps, sync::RegionWriteOff,
};
use arbiter_raft::{raft::StateMachine, store::DiskId};
use quota_protocol::{
    CommandOutcome, ConcertId, Incarnation, Issuer, QuotaCommand, RegionId,
    command::CommandRefused, issuer::RegionState,
};
use region_api::{Code, Timestamp, shop::ShopDocument, wire::ConcertDefinition};
use serde::{Deserialize, Serialize, de::IgnoredAny};
use sha2::{Digest, Sha256};
use thiserror::Error;

use super::{
    BackupPlan, ChangeSet, CommandEffect, OperatorActions, compression, draws::DrawIndex, legacy,
    sold_tickets::SoldBefore,
};
use crate::{
    format_version::read_version,
    limits::{PLAIN_SNAPSHOT_CONCERTS_MAX, REQUESTS_REMEMBERED_MAX},
    log_entry::{
        ClusterBootstrap, EntryPayload, LogEntry, LogFeature, MemberAddress, OperatorRequest,
        OperatorRequestId, UnreadableEntry,
    },
    team::Team,
};

/// Latest version of the snapshot format.
const SNAPSHOT_VERSION: u32 = crate::log_entry::VERSION;

/// Stands for the pool where an operator names a region. No region may have this name.
pub const POOL: &str = "pool";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReplicatedState {
    pub(super) issuer: Issuer,
    #[serde(rename = "founded")]
    bootstrapped: bool,
    /// Boxed, because half of the room in a map is unused if keys are inserted in order.
    pub(super) concerts: BTreeMap<ConcertId, Box<ConcertOrder>>,
    pub(super) concerts_version: u64,
    /// The concerts by the version of their latest change. Follows from `concerts`.
    #[serde(skip)]
    pub(super) concerts_by_version: BTreeMap<u64, ConcertId>,
    #[serde(skip)]
    pub(super) draws: DrawIndex,
    #[serde(default, skip_serializing_if = "ChannelBooks::is_empty")]
    pub(super) channels: ChannelBooks,
    #[serde(default, skip_serializing_if = "SeatMaps::is_empty")]
    pub(super) seat_maps: SeatMaps,
    /// Time of each region's latest write-off.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) written_off_at: BTreeMap<RegionId, Timestamp>,
    /// `None`: the plan follows from the regions' names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) kept_backup_plan: Option<BackupPlan>,
    /// No set is empty.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) released_standbys: BTreeMap<RegionId, BTreeSet<StandbyKind>>,
    pub(super) members: BTreeMap<u64, MemberAddress>,
    #[serde(default, rename = "disks")]
    pub(super) member_disks: BTreeMap<u64, DiskId>,
    /// Part of backups that were made before disks were recorded.
    #[serde(default, skip_serializing)]
    seen: IgnoredAny,
    /// Their ids must not be used again.
    #[serde(rename = "retired")]
    pub(super) removed_members: BTreeSet<u64>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) revoked_keys: BTreeMap<KeyFingerprint, RevokedKey>,
    /// The keys that hash the buyers of new concerts; `None`: the first ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) hash_key: Option<region_api::keys::KeyId>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) team: Arc<Team>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) shop: Arc<ShopDocument>,
    pub(super) requests: BTreeMap<OperatorRequestId, AnsweredRequest>,
    /// The ids in `requests`, oldest first.
    #[serde(rename = "order")]
    request_order: VecDeque<OperatorRequestId>,
    #[serde(default)]
    operator_actions: OperatorActions,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// An operator's request that was carried out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AnsweredRequest {
    /// The operator's name.
    #[serde(rename = "who")]
    pub operator: String,
    /// When it was proposed, in milliseconds since 1970.
    pub proposed_at_ms: u64,
    /// Digest of the command.
    pub digest: u64,
    #[serde(rename = "told")]
    pub result: CommandResult,
}

/// The result of an operator's command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CommandResult {
    /// Whether it changed anything.
    pub changed: bool,
    /// The error code, if it was refused.
    pub refused: Option<Code>,
    /// An explanation for the operator.
    #[serde(rename = "said")]
    pub message: String,
}

/// Why arbiters cannot start from a backup.
#[derive(Debug, Error)]
pub enum RestoreRefused {
    /// The state in the backup cannot be read.
    #[error("the backup cannot be used: {0}; take an earlier one")]
    Backup(#[from] SnapshotError),
    /// The issuer refuses to begin a recovery.
    #[error("the recovery does not begin: {0:?}")]
    Recovery(Box<CommandOutcome>),
}

/// The result of a log entry.
#[derive(Clone, Debug, PartialEq)]
pub struct AppliedEntry {
    /// The result for the request that proposed the command.
    pub outcome: EntryOutcome,
    /// For regions and operators.
    pub changes: ChangeSet,
}

/// The outcome of a log entry.
#[derive(Clone, Debug, PartialEq)]
pub enum EntryOutcome {
    /// One outcome for each quota command.
    Quota(Vec<CommandOutcome>),
    /// The request of an operator or a channel was carried out.
    Request(CommandEffect),
    /// The same request was carried out before, with this result.
    Repeated(AnsweredRequest),
    /// Another request with the same id was carried out before. Nothing was done.
    OtherContent,
    /// The arbiters' own bookkeeping.
    Noted,
}

/// Why a snapshot cannot be used. The node stops.
#[derive(Debug, Error)]
pub enum SnapshotError {
    /// Written by a later version.
    #[error(
        "the snapshot has version {0}, but this program knows versions up to {SNAPSHOT_VERSION}: \
         start the newer program here"
    )]
    Version(u32),
    /// Damaged.
    #[error("the snapshot cannot be read: {0}")]
    Format(#[from] serde_json::Error),
}

#[derive(Serialize, Deserialize)]
struct VersionedSnapshot<S> {
    version: u32,
    state: S,
}

impl ReplicatedState {
    /// A state with many concerts, quicker than by log entries.
    pub fn with(issuer: Issuer, orders: impl Iterator<Item = ConcertOrder>) -> Self {
        let concerts: BTreeMap<_, _> = orders.map(|it| (it.concert, Box::new(it))).collect();
        let draws = DrawIndex::of(concerts.values().map(Box::as_ref));
        Self { issuer, concerts, draws, ..Self::default() }
    }

    pub fn issuer(&self) -> &Issuer {
        &self.issuer
    }

    /// Whether the first leader has written the cluster's first members and regions into the log.
    pub fn is_bootstrapped(&self) -> bool {
        self.bootstrapped
    }

    pub fn concert(&self, concert: &ConcertId) -> Option<&ConcertOrder> {
        self.concerts.get(concert).map(Box::as_ref)
    }

    /// The concerts with these names, in the order of their names.
    pub fn concerts(
        &self,
        names: impl RangeBounds<ConcertId>,
    ) -> impl Iterator<Item = &ConcertOrder> {
        self.concerts.range(names).map(|(_, order)| &**order)
    }

    /// Increases with every change of a concert.
    pub fn concerts_version(&self) -> u64 {
        self.concerts_version
    }

    /// Regions that were ever written off.
    pub fn write_offs(&self) -> BTreeMap<RegionId, RegionWriteOff> {
        let has_restarted = |region: &RegionId| {
            let known = self.issuer.regions().get(region);
            known.is_some_and(|known| known.state != RegionState::WrittenOff)
        };
        let plan = self.backup_plan();
        let write_offs = self.written_off_at.iter().map(|(region, at)| {
            let heir = plan.heir_of(region);
            (*region, RegionWriteOff { at: *at, has_restarted: has_restarted(region), heir })
        });
        write_offs.collect()
    }

    /// The members' addresses.
    pub fn members(&self) -> &BTreeMap<u64, MemberAddress> {
        &self.members
    }

    /// The members' disks. Messages of a member with another disk are dropped.
    pub fn member_disks(&self) -> &BTreeMap<u64, DiskId> {
        &self.member_disks
    }

    /// Replaces the members of the backup by those of the restored cluster.
    pub fn replace_members(&mut self, members: BTreeMap<u64, MemberAddress>) {
        let removed = self.members.keys().filter(|id| !members.contains_key(id)).copied();
        self.removed_members.extend(removed);
        // The leader records the disk of the restored arbiter.
        self.member_disks.clear();
        self.members = members;
        self.bootstrapped = true;
    }

    /// The first state of arbiters that are restored from a backup: nothing is granted, and the
    /// incarnation is later than the backup's and than `last`, the latest one that the operator
    /// knows of. This is the only way to use a backup. Arbiters that simply continued from one
    /// would grant the same tickets a second time.
    ///
    /// `chance` must be random each time; `regions` are all regions that ever existed.
    ///
    /// # Errors
    /// [`RestoreRefused`]; the arbiters must not be started then.
    pub fn restored(
        backup: &[u8],
        last: Incarnation,
        chance: u32,
        regions: Vec<RegionId>,
    ) -> Result<Self, RestoreRefused> {
        let mut state = Self::default();
        state.restore(backup)?;
        state.end_sessions_and_invitations();
        if common::fail_points::is_switched_off("quota.recovery") {
            return Ok(state);
        }
        let incarnation = last.max(state.issuer.incarnation()).following(chance);
        let recovery = QuotaCommand::BeginRecovery { incarnation, regions };
        match state.apply_quota_command(&recovery, &mut ChangeSet::default()) {
            CommandOutcome::Done => {
                state.await_known_channels();
                Ok(state)
            }
            refused => Err(RestoreRefused::Recovery(Box::new(refused))),
        }
    }

    /// A snapshot that is never compressed, for backups.
    pub fn to_json(&self) -> Vec<u8> {
        let snapshot = self.versioned();
        // Serialising plain data with text keys into memory cannot fail.
        serde_json::to_vec(&snapshot).unwrap_or_default()
    }

    /// The state in a version that the previous release reads, unless it has a [`LogFeature`].
    fn versioned(&self) -> VersionedSnapshot<&Self> {
        let features = [
            self.has_skipped_regions().then_some(LogFeature::SkippedRegion),
            (!self.released_standbys.is_empty()).then_some(LogFeature::StandbyRelease),
        ];
        let formats = self.concerts.values().map(|order| order.definition.format_version());
        let formats = formats.chain(features.into_iter().flatten().map(LogFeature::version));
        let version = formats.fold(ConcertDefinition::BASE_FORMAT, u32::max);
        VersionedSnapshot { version, state: self }
    }

    /// What operators have ordered.
    pub fn operator_actions(&self) -> &OperatorActions {
        &self.operator_actions
    }

    /// A request that was carried out and is still remembered.
    pub fn answered(&self, id: &OperatorRequestId) -> Option<&AnsweredRequest> {
        self.requests.get(id)
    }

    /// The weight that operators gave a region in a concert; 1 by default.
    pub fn weight(&self, concert: &ConcertId, region: &RegionId) -> u32 {
        let concert = self.concerts.get(concert);
        let weights = concert.and_then(|concert| concert.definition.weights.as_ref());
        weights.and_then(|weights| weights.get(region.as_str())).copied().unwrap_or(1)
    }

    pub(super) fn apply_quota_command(
        &mut self,
        command: &QuotaCommand,
        changes: &mut ChangeSet,
    ) -> CommandOutcome {
        let named = match command {
            QuotaCommand::AddRegion { region } => std::slice::from_ref(region),
            QuotaCommand::Register(register)
            | QuotaCommand::RegisterPage { page: register, .. } => {
                std::slice::from_ref(&register.region)
            }
            QuotaCommand::BeginRecovery { regions, .. } => regions,
            _ => &[],
        };
        if let Some(reserved) = named.iter().find(|region| region.as_str() == POOL) {
            return CommandOutcome::Refused(CommandRefused::NoSuchRegion(*reserved));
        }
        if *command == QuotaCommand::FinishRecovery && !self.channels.awaited.is_empty() {
            return CommandOutcome::Refused(CommandRefused::Recovering);
        }
        for pool in command.named_pools() {
            self.create_pools(&pool.concert);
            changes.pools.push(pool);
        }
        let outcome = self.issuer.apply(command);
        changes.record(command, &outcome);
        if changes.all_pools {
            self.update_backup_plan();
        }
        outcome
    }

    fn apply_request(
        &mut self,
        proposed_at_ms: u64,
        request: &OperatorRequest,
        changes: &mut ChangeSet,
    ) -> EntryOutcome {
        let digest = command_digest(request);
        if let Some(before) = self.requests.get(&request.id) {
            let same = before.digest == digest && before.operator == request.who;
            return match same {
                true => EntryOutcome::Repeated(before.clone()),
                false => EntryOutcome::OtherContent,
            };
        }
        let operator = request.who.clone();
        changes.operator = Some(operator.clone());
        let effect = self.execute(Timestamp::from_ms(proposed_at_ms), &request.order, changes);
        let answered =
            AnsweredRequest { operator, proposed_at_ms, digest, result: effect.result() };
        let (at, version) = (Timestamp::from_ms(proposed_at_ms), self.concerts_version);
        self.operator_actions.record(at, request, &answered.result, &changes.concerts, version);
        self.remember(request.id, answered);
        EntryOutcome::Request(effect)
    }

    /// Stores the result of a request, and removes the oldest one beyond the limit.
    pub(super) fn remember(&mut self, id: OperatorRequestId, answered: AnsweredRequest) {
        self.requests.insert(id, answered);
        self.request_order.push_back(id);
        if self.request_order.len() > REQUESTS_REMEMBERED_MAX
            && let Some(oldest) = self.request_order.pop_front()
        {
            self.requests.remove(&oldest);
        }
    }

    /// Only the first bootstrap has an effect.
    fn bootstrap(&mut self, bootstrap: &ClusterBootstrap, changes: &mut ChangeSet) {
        if std::mem::replace(&mut self.bootstrapped, true) {
            return;
        }
        self.members = bootstrap.members.clone();
        for region in &bootstrap.regions {
            self.apply_quota_command(&QuotaCommand::AddRegion { region: *region }, changes);
        }
    }
}

pub(super) fn command_digest(request: &OperatorRequest) -> u64 {
    // Serialising plain data into memory cannot fail.
    let digest = Sha256::digest(serde_json::to_vec(&request.order).unwrap_or_default());
    digest.iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte))
}

impl StateMachine for ReplicatedState {
    type Applied = AppliedEntry;
    type Unknown = UnreadableEntry;
    type BadSnapshot = SnapshotError;

    fn apply(&mut self, entry: &[u8]) -> Result<AppliedEntry, UnreadableEntry> {
        if let Some(original) = legacy::original_entry(entry) {
            return legacy::apply_entry(self, original);
        }
        let entry = LogEntry::decode(entry)?;
        let mut changes = ChangeSet::default();
        let outcome = match &entry.work {
            EntryPayload::Quota(commands) => {
                let sold = SoldBefore::of(&self.issuer, commands);
                let commands = commands.iter();
                let outcomes =
                    commands.map(|command| self.apply_quota_command(command, &mut changes));
                let outcomes = outcomes.collect();
                changes.sold = sold.compare(&self.issuer, entry.proposed_at_ms);
                EntryOutcome::Quota(outcomes)
            }
            EntryPayload::Request(request) => {
                self.apply_request(entry.proposed_at_ms, request, &mut changes)
            }
            EntryPayload::Channel(call) => {
                let now = Timestamp::from_ms(entry.proposed_at_ms);
                EntryOutcome::Request(self.apply_channel_call(now, call, &mut changes))
            }
            EntryPayload::Bootstrap(bootstrap) => {
                self.bootstrap(bootstrap, &mut changes);
                EntryOutcome::Noted
            }
            EntryPayload::KeepBackupRegions {} => {
                self.kept_backup_plan = Some(self.backup_plan());
                EntryOutcome::Noted
            }
            EntryPayload::MemberDisks(disks) => {
                for (id, disk) in disks {
                    self.member_disks.entry(*id).or_insert(*disk);
                }
                EntryOutcome::Noted
            }
        };
        Ok(AppliedEntry { outcome, changes })
    }

    fn snapshot(&self) -> Vec<u8> {
        if self.concerts.len() <= PLAIN_SNAPSHOT_CONCERTS_MAX {
            return self.to_json();
        }
        // Serialising plain data with text keys into memory cannot fail.
        compression::compress(&self.versioned()).unwrap_or_default()
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), SnapshotError> {
        let snapshot = &*compression::snapshot_json(snapshot)?;
        let version = read_version(snapshot)?;
        if version > SNAPSHOT_VERSION {
            return Err(SnapshotError::Version(version));
        }
        let VersionedSnapshot { state, .. } = serde_json::from_slice(snapshot)?;
        *self = state;
        self.index_concerts();
        Ok(())
    }
}
