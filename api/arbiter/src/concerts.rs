//! The concerts of all regions: `GET /v1/concerts`.

pub mod legacy;

use std::collections::BTreeMap;

use quota_protocol::{ConcertId, PoolId, RegionId, Tickets};
use region_api::keys::{FIRST_KEY, KeyId};
use region_api::{
    InvalidField, Timestamp,
    body::Checked,
    wire::{ConcertDefinition, messages::BuyerMessage, settlement::SettlementStage},
};
use serde::{Deserialize, Serialize};

use crate::meta::ReplyMeta;

/// A concert as operators defined it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConcertOrder {
    /// Its name.
    pub concert: ConcertId,
    /// Version of all concerts after the latest change of this one.
    #[serde(default)]
    pub version: u64,
    /// The latest definition. `tiers[].total` is the total over all regions.
    pub definition: ConcertDefinition,
    /// Number of the keys that hash its buyers. Never changes.
    #[serde(default = "first_key", skip_serializing_if = "is_first_key")]
    pub hash_key: KeyId,
    /// When an operator ended its sale, on the proposer's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_at: Option<Timestamp>,
    /// When its settlement began. From then on it cannot be changed, and the regions return
    /// all unsold tickets. A reopening before `settled_at` clears it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settling_since: Option<Timestamp>,
    /// When its books were found to agree with the payment provider. It never changes again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settled_at: Option<Timestamp>,
    /// When its books were written to an archive. Regions then delete their rows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archived_at: Option<Timestamp>,
    /// SHA-256 of its archive, in hexadecimal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archive_sha256: Option<String>,
    /// Its tickets at the time of the archiving, which removes the pools.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archived_tickets: Option<ArchivedTickets>,
    /// Whether an operator has paused its sale: nobody gets tickets on hold, everybody keeps their
    /// place in the queue.
    #[serde(default)]
    pub paused: bool,
    /// When the latest pause ended, on the proposer's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resumed_at: Option<Timestamp>,
    /// When an operator last reopened or extended its sale, on the proposer's clock. A region opens
    /// a closed sale again only if this is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reopened_at: Option<Timestamp>,
    /// When an operator cancelled the concert, on the proposer's clock. Final; closes the sale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cancelled_at: Option<Timestamp>,
    /// Message to everybody who waits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<String>,
    /// The recent messages to its buyers, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<BuyerMessage>,
    /// The regions for which its draw does not wait, with the time of each decision.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub skipped_regions: BTreeMap<RegionId, Timestamp>,
}

fn first_key() -> KeyId {
    FIRST_KEY
}

fn is_first_key(key: &KeyId) -> bool {
    *key == FIRST_KEY
}

/// The result of an archived concert's sale, over all tiers and regions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchivedTickets {
    pub total: u64,
    /// Sold and not refunded.
    pub sold: u64,
    /// Sold and then refunded.
    pub refunded: u64,
    /// Given to channels and not returned. Not part of `total`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_channels: Option<u64>,
}

impl ConcertOrder {
    /// A concert that was just defined.
    pub fn new(concert: ConcertId, definition: ConcertDefinition) -> Self {
        Self {
            concert,
            version: 0,
            definition,
            hash_key: FIRST_KEY,
            closed_at: None,
            paused: false,
            resumed_at: None,
            reopened_at: None,
            cancelled_at: None,
            notice: None,
            messages: Vec::new(),
            skipped_regions: BTreeMap::new(),
            settling_since: None,
            settled_at: None,
            archived_at: None,
            archive_sha256: None,
            archived_tickets: None,
        }
    }

    pub fn messages_size_bytes(&self) -> usize {
        self.messages.iter().map(BuyerMessage::size_bytes).sum()
    }

    /// The pools of the concert's tiers, each with its total.
    pub fn totals(&self) -> impl Iterator<Item = (PoolId, Tickets)> {
        tier_totals(self.concert, &self.definition)
    }

    /// Its stage, once its settlement has begun.
    pub fn final_stage(&self) -> Option<SettlementStage> {
        let archived = self.archived_at.map(|_| SettlementStage::Archived);
        let settled = self.settled_at.map(|_| SettlementStage::Settled);
        archived.or(settled).or(self.settling_since.map(|_| SettlementStage::Settling))
    }

    /// Whether it was deleted, that is, archived without a file. Lists leave it out.
    pub fn is_deleted(&self) -> bool {
        self.archived_at.is_some() && self.archive_sha256.is_none()
    }

    /// How far it is on its way to the archive.
    pub fn stage(&self, now: Timestamp) -> SettlementStage {
        match self.final_stage() {
            Some(stage) => stage,
            None if self.has_ended(now) => SettlementStage::Ended,
            None => SettlementStage::Selling,
        }
    }

    /// Whether the sale is over: at its time, or because an operator ended it.
    pub fn has_ended(&self, now: Timestamp) -> bool {
        self.closed_at.is_some() || self.definition.sale_ends_at().is_some_and(|at| at <= now)
    }
}

/// Body of `POST /v1/concerts/{concert}/change`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChangeConcertRequest {
    /// The definition that the operator has read. The command is refused if it has changed since.
    pub from: ConcertDefinition,
    pub to: ConcertDefinition,
}

impl Checked for ChangeConcertRequest {
    fn check(&self) -> Result<(), InvalidField> {
        self.to.check()
    }

    fn clean_texts(&mut self) {
        self.to.clean_texts();
    }
}

/// Whether a sale has opened or opens so soon that its pools are needed. A draft needs none.
pub fn needs_pools(definition: &ConcertDefinition, now: Timestamp) -> bool {
    !definition.draft
        && definition.sale_opens_at.ms() <= now.ms() + crate::limits::POOLS_BEFORE_SALE_MS
}

/// The pools of a definition's tiers, each with its total. In a definition that passed its checks,
/// every name and total is valid for a pool.
pub fn tier_totals(
    concert: ConcertId,
    definition: &ConcertDefinition,
) -> impl Iterator<Item = (PoolId, Tickets)> {
    definition.tiers.iter().filter_map(move |tier| {
        let pool = PoolId { concert, tier: tier.tier.as_str().parse().ok()? };
        Some((pool, Tickets::new(tier.total).ok()?))
    })
}

/// Sets the total of a pool's tier in a definition. Returns whether the tier exists.
pub fn define_total(definition: &mut ConcertDefinition, pool: &PoolId, total: Tickets) -> bool {
    for code in &mut definition.codes {
        if code.counted_in.as_ref().is_some_and(|it| it.as_str() == pool.tier.as_str()) {
            code.limit = code.limit.and(Some(total.get()));
        }
    }
    let mut tiers = definition.tiers.iter_mut();
    let tier = tiers.find(|tier| tier.tier.as_str() == pool.tier.as_str());
    tier.map(|tier| tier.total = total.get()).is_some()
}

/// Step in the life of a concert, as operators see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ConcertPhase {
    /// The sale has not opened yet, or the concert is a draft.
    Announced,
    /// Tickets are on sale.
    Open,
    /// The sale is open, but nobody gets tickets on hold.
    Paused,
    /// The sale has ended.
    Closed,
    /// The concert does not take place.
    Cancelled,
    /// The books agree with the payment provider, and never change again.
    Settled,
    /// The books are in a file, and no longer in the regions.
    Archived,
}

impl ConcertOrder {
    /// The latest step that the concert has reached.
    pub fn phase(&self, now: Timestamp) -> ConcertPhase {
        let steps = [
            (self.archived_at.is_some(), ConcertPhase::Archived),
            (self.settled_at.is_some(), ConcertPhase::Settled),
            (self.cancelled_at.is_some(), ConcertPhase::Cancelled),
            (self.has_ended(now), ConcertPhase::Closed),
            (self.definition.draft || now < self.definition.sale_opens_at, ConcertPhase::Announced),
            (self.paused, ConcertPhase::Paused),
        ];
        steps.into_iter().find(|(applies, _)| *applies).map_or(ConcertPhase::Open, |(_, step)| step)
    }
}

/// Query of `GET /v1/concerts`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ConcertQuery {
    /// Parts of the name, the title or the venue; case and accents do not matter.
    pub search: String,
    /// Only concerts at this step.
    pub state: Option<ConcertPhase>,
    /// Only concerts whose names follow this one.
    pub after: Option<ConcertId>,
    /// Most concerts; by default and at most [`crate::limits::CONCERTS_LISTED_MAX`].
    pub limit: Option<usize>,
    /// Lets any arbiter answer from its own state.
    pub stale: bool,
}

/// Response of `GET /v1/concerts`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReplicatedConcerts {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// Increases with every change of a concert.
    pub concerts_version: u64,
    /// One page of concerts, sorted by name. It may be short or empty although more follow.
    pub concerts: Vec<ConcertOrder>,
    /// `after` of the request for the next page; `None` at the end of the list.
    #[serde(default)]
    pub next: Option<ConcertId>,
}
