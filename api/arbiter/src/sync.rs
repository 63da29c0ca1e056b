//! Registration and heartbeats of regions: `POST /v1/regions/{region}/register` and `…/sync`. They
//! wrap the protocol's messages and add useful information that never decides what may be sold.
//! Heartbeats and their answers contain only the pools that changed, see [`crate::changes`].

use std::collections::BTreeMap;

use quota_protocol::{
    Incarnation, Issuer, PoolId, RegionId, Tickets,
    issuer::Pool,
    sold_out::{self, PoolAvailability},
    wire::{RegisterResponse, SyncRequest, SyncResponse},
};
use serde::{Deserialize, Serialize};

use region_api::{InvalidField, Timestamp, body::Checked};

use crate::{
    audit::OperatorAction,
    changes::{ChangeCursor, ChangeSpan},
    concerts::ConcertOrder,
    limits::WAIT_MS_MAX,
    meta::ReplyMeta,
};

/// Body of a heartbeat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyncBody {
    /// The region's report.
    pub sync: SyncRequest,
    /// The changes that the report contains. Without it, the report has all pools of the region.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub report_span: Option<ChangeSpan>,
    /// The changes of pools that the region has from earlier answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer_cursor: Option<ChangeCursor>,
    /// Incarnation to which `concerts_version` belongs. Restored arbiters use versions again.
    #[serde(default)]
    pub concerts_incarnation: Incarnation,
    /// The region has all changes of concerts up to this version.
    #[serde(default)]
    pub concerts_version: u64,
    /// How long the answer may wait until there is something new for the region: a grant, a request
    /// to return tickets, or a changed concert. 0 answers at once; at most
    /// [`crate::limits::WAIT_MS_MAX`].
    #[serde(default)]
    pub wait_ms: u64,
    /// Calls to the payment provider that wait in the region, because of the provider's limit.
    #[serde(default)]
    pub provider_calls: u64,
    /// Buyers without a decision in all queues of the region, for operators.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_buyers: Option<u64>,
}

impl Checked for SyncBody {
    fn check(&self) -> Result<(), InvalidField> {
        if self.wait_ms > WAIT_MS_MAX {
            return Err(InvalidField::new("wait_ms", format!("must be at most {WAIT_MS_MAX}")));
        }
        Ok(())
    }
}

/// Response to a heartbeat.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SyncReply {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// Grants, floors and requests to return tickets.
    pub sync: SyncResponse,
    /// The changes of pools that `sync` and `stock` contain.
    pub answer_span: ChangeSpan,
    /// The changes that the leader has from the region's reports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub report_cursor: Option<ChangeCursor>,
    /// Interval until the next heartbeat.
    pub heartbeat_ms: u64,
    /// The region drains: it serves its queue and takes no joins.
    #[serde(default)]
    pub draining: bool,
    /// Tickets left in all regions together, for the pools of `sync` and of `concerts`.
    pub stock: BTreeMap<PoolId, PoolStock>,
    /// Regions that were ever written off.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub write_offs: BTreeMap<RegionId, RegionWriteOff>,
    /// The backup region of each region.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub backup_regions: BackupAssignments,
    /// Version of the concerts that the region has once it has stored `concerts`.
    pub concerts_version: u64,
    /// The next page of concerts that changed after the region's version, in the order of their
    /// versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub concerts: Option<Vec<ConcertOrder>>,
    /// The operators' commands that changed concerts between the region's version and
    /// `concerts_version`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub operator_actions: Vec<OperatorAction>,
    /// Calls that the region may make to the payment provider, if there is a limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider_calls: Option<ProviderCalls>,
}

/// A region's part of the calls that the payment provider accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderCalls {
    /// Calls per minute until the next heartbeats.
    pub per_min: u32,
    /// Calls per minute while the region has no contact with the arbiters.
    pub reserved_per_min: u32,
    /// Thousandths of the region's calls that may go to one endpoint. `None`: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub endpoint_permille: Option<u32>,
}

/// Tickets of a tier that are left in all regions together; see [`quota_protocol::sold_out`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PoolStock {
    /// Upper bound of the tickets that can still be sold, including those on hold.
    pub unsold_at_most: Tickets,
    /// The part of `unsold_at_most` that is not on hold. Unknown during a recovery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_at_most: Option<Tickets>,
    /// Whether no ticket can become available again, except by refunds.
    pub sold_out: bool,
    /// With numbered seats, once no region has an unsold one: the most adjacent seats left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub longest_run: Option<u32>,
    /// The arbiters are in a recovery, so `unsold_at_most` is the whole total.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_recovering: bool,
}

impl PoolStock {
    /// The stock of a pool, by the latest reports.
    pub fn of(issuer: &Issuer, pool: &Pool) -> Self {
        let longest_run = sold_out::longest_run(issuer, pool);
        let is_recovering = issuer.recovering().is_some();
        let stock = Self::from(sold_out::availability_of(issuer, pool));
        let free = stock.unsold_at_most.saturating_sub(sold_out::held_anywhere(issuer, pool));
        Self { free_at_most: (!is_recovering).then_some(free), longest_run, is_recovering, ..stock }
    }
}

impl From<PoolAvailability> for PoolStock {
    fn from(availability: PoolAvailability) -> Self {
        let (unsold_at_most, sold_out) = match availability {
            PoolAvailability::MayBecomeAvailable { at_most } => (at_most, false),
            PoolAvailability::SoldOut => (Tickets::ZERO, true),
        };
        Self {
            unsold_at_most,
            free_at_most: None,
            sold_out,
            longest_run: None,
            is_recovering: false,
        }
    }
}

/// Response to a registration, whose body is a [`quota_protocol::wire::RegisterRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegisterReply {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// The result.
    pub answer: RegisterResponse,
}

/// All regions that have a database and are not written off, each with the region that copies its
/// tickets. `None` for a region that is alone.
pub type BackupAssignments = BTreeMap<RegionId, Option<RegionId>>;

/// The latest write-off of a region.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionWriteOff {
    /// What the region accepted until then was lost with its database.
    pub at: Timestamp,
    /// Whether the region has started again since, on an empty database.
    pub has_restarted: bool,
    /// The region that answers for the tickets that were sold until then. May be the same region,
    /// after its new start. `None` if no region is left, or if this one never had a database.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub heir: Option<RegionId>,
}
