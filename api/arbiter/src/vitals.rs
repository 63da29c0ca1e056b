//! `POST /v1/regions/{region}/vitals`: each node tells the leader how it is, for the console, and
//! waits for operators' questions. Nothing here decides what may be sold; the leader only learns
//! from it when a concert with a draw may change again.
//!
//! This is not part of the heartbeat, because only one node of a region sends that, and only while
//! the region's database answers.

use std::collections::BTreeMap;

use quota_protocol::ConcertId;
use region_api::{InvalidField, Timestamp, body::Checked};
use serde::{Deserialize, Serialize};

use crate::{
    copied_sales::{CopiesAnswer, CopiesQuestion},
    draws::{BeaconVitals, DrawVitals},
    export::{ExportAnswer, ExportQuestion},
    limits::{OPERATOR_BODY_MAX_BYTES, REPORTED_DRAWS_MAX, REPORTED_QUEUES_MAX, TEXT_MAX_CHARS},
    order_search::{OrderAnswer, OrderQuestion},
    taken_seats::{SeatAnswer, SeatQuestion},
};

/// Body of the request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct VitalsBody {
    /// The node's state.
    pub vitals: NodeVitals,
    /// Answers to the questions of the previous reply.
    #[serde(default)]
    pub answers: Vec<OrderAnswer>,
    /// The answer to [`VitalsReply::export`] of the previous reply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub export: Option<ExportAnswer>,
    /// The answer to [`VitalsReply::seats`] of the previous reply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatAnswer>,
    /// The answer to `deletion` of the previous reply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deletion: Option<crate::deletion::DeletionAnswer>,
    /// The answer to [`VitalsReply::copies`] of the previous reply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copies: Option<CopiesAnswer>,
}

/// The state of one node, and of its region as the node sees it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeVitals {
    /// Address or host name; unique in its region.
    pub node: String,
    /// The latest format of concert definitions that it reads. `None`: format 1.
    pub definition_format: Option<u32>,
    /// Whether it has the seller's name and address, without which it issues no invoice.
    pub names_seller: bool,
    /// Whether it lacks the seller's VAT number.
    pub lacks_vat_id: bool,
    /// The keys of the shop's settings that have a value, from the document or from its file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shop_keys: Option<Vec<String>>,
    /// Whether the seller's country demands the notice on withdrawal.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub owes_withdrawal_notice: bool,
    /// Whether it has a mail server.
    pub sends_mails: bool,
    /// The pace of its mails, if its configuration limits that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mails_per_s: Option<f64>,
    /// Whether it has `[human_check]`.
    pub checks_humans: bool,
    /// Parts that do not work.
    pub faults: Vec<RegionFault>,
    /// Unsafe settings of PostgreSQL and Redis.
    pub settings: Vec<SettingFinding>,
    /// Further faults. Unlike a [`RegionFault`], one of an unknown kind is accepted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<region_api::wire::ServerFinding>,
    /// The region's longest queues, at most [`REPORTED_QUEUES_MAX`].
    pub queues: Vec<QueueVitals>,
    /// For as many concerts with a tier that is all on hold: when the region's last hold ends.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub last_hold_ends: BTreeMap<ConcertId, Timestamp>,
    /// Buyers with tickets on hold in the region, up to [`crate::limits::PAYING_COUNTED_MAX`]. Only
    /// a node that decides queues counts them.
    pub paying: Option<u32>,
    /// Joins that this node refused per second lately.
    pub refused_per_s: f32,
    /// This node's calls to the payment provider.
    pub provider: ProviderVitals,
    /// The clock of the region's database, which opens sales and ends holds.
    pub clock: Option<ClockOffset>,
    /// The answer to [`VitalsReply::characters_to_print`].
    pub fonts: FontCoverage,
    /// When the first of this node's certificates expires.
    pub certificate_expires_at: Option<Timestamp>,
    /// Its resources.
    pub capacity: Option<NodeCapacity>,
    /// The region's draws from the opening of their entry to the end of their sales, at most
    /// [`REPORTED_DRAWS_MAX`]. Only the coordinator reports them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub draws: Vec<DrawVitals>,
    /// Set if that list is full: all draws with an earlier `draw_at` are done.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub draws_done_before: Option<Timestamp>,
    /// `None` from a node that knows no draws.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub beacon: Option<BeaconVitals>,
}

/// The resources of a node, for the comparison with a [plan](crate::plans).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCapacity {
    /// Whether the node has the role `intake`.
    pub takes_joins: bool,
    /// Processors that the node may use, and at most its worker threads.
    pub processors: u32,
    /// Primaries of Redis that the node is connected to.
    pub redis_shards: u32,
    /// Queue shards of a concert whose definition names none.
    pub queue_shards: u16,
}

/// A part of a region that does not work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RegionFault {
    /// PostgreSQL does not answer.
    Postgres,
    /// Redis takes no joins.
    Redis,
    /// The region sells nothing until an operator decides.
    RegionHalted,
    /// The same for at least one concert.
    ConcertHalted,
    /// Most calls to the payment provider fail.
    Provider,
}

/// A setting of PostgreSQL or Redis that is unsafe, or that a node cannot read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SettingFinding {
    /// Whether the node sells.
    pub effect: FindingEffect,
    /// Name of the setting.
    pub setting: String,
    /// The problem and its remedy. Names the setting too.
    pub text: String,
}

impl SettingFinding {
    /// Whether the node sells nothing because of this setting.
    pub fn stops_sales(&self) -> bool {
        self.effect == FindingEffect::StopsSales
    }
}

/// The consequence of a [`SettingFinding`], the gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FindingEffect {
    /// The node is not ready and sells nothing.
    StopsSales,
    /// The node sells.
    Warning,
    /// The node sells, because its configuration accepts the risk.
    Accepted,
}

impl FindingEffect {
    /// The name in logs and metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::StopsSales => "stops_sales",
            Self::Warning => "warning",
            Self::Accepted => "accepted",
        }
    }
}

/// Which characters a node can print on tickets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FontCoverage {
    /// The characters that it has looked up.
    pub checked: String,
    /// The checked characters that none of its fonts has.
    pub missing: String,
}

/// The queue of one concert in one region.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueVitals {
    pub concert: ConcertId,
    /// Buyers without a decision.
    pub waiting: u32,
    /// Estimated wait of the buyer in the middle. `None` while the queue does not advance.
    pub typical_wait_ms: Option<u32>,
}

/// One node's calls to the payment provider.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ProviderVitals {
    /// Whether the node has no provider, and sells only free concerts.
    pub is_absent: bool,
    /// Whether payments move real money.
    pub is_live: bool,
    /// Calls per second lately.
    pub calls_per_s: f32,
    /// Failed ones among them.
    pub failed_per_s: f32,
    /// Calls that wait because of the provider's limit.
    pub waiting_calls: u32,
    /// The latest call.
    pub last_call: Option<ProviderCallResult>,
    /// By currency and method: for how many days a payment can be refunded, if there is a limit.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub refund_days: BTreeMap<String, BTreeMap<String, u16>>,
}

/// The result of a call to the payment provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderCallResult {
    /// Time since its end.
    pub age_ms: u64,
    /// Its duration.
    pub took_ms: u64,
    /// Whether the provider accepted the key and worked. A declined card counts as a success.
    pub succeeded: bool,
}

/// The difference between a clock and the leader's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockOffset {
    /// Positive if the clock is ahead.
    pub ahead_ms: i64,
    /// Greatest error of the measurement: half of the round trips.
    pub error_ms: u64,
}

/// Response to [`VitalsBody`]. The leader sends it when it has a question, or after a wait.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VitalsReply {
    /// When the request arrived, on the leader's clock.
    pub received_at: Timestamp,
    /// How long the leader kept it.
    pub waited_ms: u64,
    /// An operator looks at a readiness list: call the provider if there was no call lately.
    #[serde(default)]
    pub check_provider: bool,
    /// One of those lists is about a draw: ask the beacon if the node has not done so lately.
    #[serde(default)]
    pub check_beacon: bool,
    /// Characters of the concerts on those lists: look them up in the fonts.
    #[serde(default)]
    pub characters_to_print: String,
    /// Orders that operators look for.
    #[serde(default)]
    pub questions: Vec<OrderQuestion>,
    /// A page of an export that an operator waits for. No other node was asked for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub export: Option<ExportQuestion>,
    /// A concert whose map an operator waits for. One at a time, because answers are large.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatQuestion>,
    /// A concert that an operator wants to delete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deletion: Option<crate::deletion::DeletionQuestion>,
    /// A region that an operator wants to write off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copies: Option<CopiesQuestion>,
    /// All keys whose certificates the node must refuse in calls between regions.
    #[serde(default)]
    pub revoked_keys: Vec<crate::KeyFingerprint>,
}

impl Checked for VitalsBody {
    fn check(&self) -> Result<(), InvalidField> {
        if self.vitals.node.len() > TEXT_MAX_CHARS {
            return Err(InvalidField::new("vitals.node", "is too long"));
        }
        // The leader keeps this part. Only the answers may make the body larger.
        if serde_json::to_vec(&self.vitals).map_or(0, |it| it.len()) > OPERATOR_BODY_MAX_BYTES {
            return Err(InvalidField::new("vitals", "is too large"));
        }
        if self.vitals.queues.len() > REPORTED_QUEUES_MAX {
            let message = format!("at most {REPORTED_QUEUES_MAX}");
            return Err(InvalidField::new("vitals.queues", message));
        }
        if self.vitals.draws.len() > REPORTED_DRAWS_MAX {
            let message = format!("at most {REPORTED_DRAWS_MAX}");
            return Err(InvalidField::new("vitals.draws", message));
        }
        Ok(())
    }
}
