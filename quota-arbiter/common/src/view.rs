//! Read access to a node: the replicated state, and what this node knows beside it.

use std::{collections::BTreeMap, sync::Arc, time::Instant};

use arbiter_api::{KeyFingerprint, ReplyMeta};
use arbiter_raft::{raft::RaftDriver, store::DiskId};
use arbiter_state::{leader::QuotaLeader, state::ReplicatedState, team::Team};
use quota_protocol::{
    RegionId, Tickets,
    issuer::{RegionState, Slice},
};
use region_api::{Timestamp, shop::ShopDocument};

use crate::{
    limits::PEER_TIMEOUT,
    problem::{KnownLeader, NodeUnavailable},
    sales_history::SalesHistory,
};

/// A node's status, available without a request to its thread.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ArbiterNodeStatus {
    /// The node's raft id.
    pub id: u64,
    /// Its raft term.
    pub term: u64,
    /// Index of the last log entry applied.
    pub applied: u64,
    /// Whether it leads.
    pub leads: bool,
    /// The leader, if the node knows one.
    pub leader: Option<KnownLeader>,
    /// Whether the arbiters were restored and wait for regions to register.
    pub recovering: bool,
    pub disk: DiskId,
    pub member_disks: BTreeMap<u64, DiskId>,
    /// The keys whose certificates are refused.
    pub revoked_keys: Vec<KeyFingerprint>,
    /// Whether it has applied an entry of its term. Until then, a new leader's team may have a
    /// member who was removed.
    pub has_caught_up: bool,
    pub team: Arc<Team>,
    /// The shop's settings.
    pub shop: Arc<ShopDocument>,
}

/// A node's state during one read.
pub struct NodeView<'a> {
    driver: &'a RaftDriver<ReplicatedState>,
    leader: &'a QuotaLeader,
    sales: &'a SalesHistory,
    heard_at: &'a BTreeMap<u64, Instant>,
    started: Instant,
}

impl<'a> NodeView<'a> {
    /// `started` is the origin of the leader's own clock.
    pub fn of(
        driver: &'a RaftDriver<ReplicatedState>,
        leader: &'a QuotaLeader,
        sales: &'a SalesHistory,
        heard_at: &'a BTreeMap<u64, Instant>,
        started: Instant,
    ) -> Self {
        Self { driver, leader, sales, heard_at, started }
    }

    /// The replicated state.
    pub fn state(&self) -> &ReplicatedState {
        self.driver.machine()
    }

    /// The reports that this node received as leader; empty on others.
    pub fn leader(&self) -> &QuotaLeader {
        self.leader
    }

    /// The sales of the last hours.
    pub fn sales(&self) -> &SalesHistory {
        self.sales
    }

    /// Whether a member is this node, or has sent it a message lately.
    pub fn is_in_contact(&self, id: u64) -> bool {
        let heard_at = self.heard_at.get(&id);
        id == self.driver.id() || heard_at.is_some_and(|at| at.elapsed() < PEER_TIMEOUT)
    }

    /// The raft driver.
    pub fn driver(&self) -> &RaftDriver<ReplicatedState> {
        self.driver
    }

    /// This arbiter and its position in the log.
    pub fn meta(&self) -> ReplyMeta {
        let applied = self.driver.applied();
        ReplyMeta {
            node: self.driver.id(),
            term: self.driver.term(),
            index: applied.index,
            as_of: Timestamp::from_ms(wall_ms()),
        }
    }

    /// When this node, as leader, received a region's latest report.
    pub fn last_report(&self, region: &RegionId) -> Option<Timestamp> {
        self.leader.last_report_ms(region).map(|at_ms| self.timestamp(at_ms))
    }

    /// Whether a region has not reported for too long.
    pub fn is_silent(&self, region: &RegionId) -> bool {
        self.leader.is_silent(region, self.now_ms())
    }

    /// The present time on the leader's own clock.
    pub fn now_ms(&self) -> u64 {
        now_ms(self.started)
    }

    /// Converts a time on the leader's own clock.
    pub fn timestamp(&self, at_ms: u64) -> Timestamp {
        let ago = self.now_ms().saturating_sub(at_ms);
        Timestamp::from_ms(wall_ms().saturating_sub(ago))
    }
}

/// The leader's clock: milliseconds since the node started. It never jumps.
pub fn now_ms(started: Instant) -> u64 {
    started.elapsed().as_millis() as u64
}

/// Milliseconds since 1970, for operators and for entries in the log.
pub fn wall_ms() -> u64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    since.map(|since| since.as_millis() as u64).unwrap_or_default()
}

/// Tickets granted to a region that are not known to be sold or returned.
pub fn unsold(slice: &Slice) -> Tickets {
    slice.granted.saturating_sub(slice.accepted).saturating_sub(slice.floor.sold_net())
}

/// How recent the state of a read must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadConsistency {
    /// Includes everything committed before the read.
    Linearizable,
    /// The leader's present state. Another leader may have been elected without its knowledge.
    Leader,
    /// The present state of any node.
    Stale,
}

/// Gets the view, or the reason why there is none.
pub type ReadCallback = Box<dyn FnOnce(Result<&NodeView<'_>, NodeUnavailable>) + Send>;

/// The regions that can have orders: they are not written off, and have had a database.
pub fn living_regions(view: &NodeView<'_>) -> Vec<RegionId> {
    let issuer = view.state().issuer();
    let is_awaited = |region: &RegionId| issuer.recovering().is_some_and(|it| it.contains(region));
    let living = issuer.regions().iter().filter(|(region, known)| {
        known.state != RegionState::WrittenOff && (known.identity.is_some() || is_awaited(region))
    });
    living.map(|(region, _)| *region).collect()
}
