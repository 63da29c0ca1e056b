//! The distribution of tickets: `GET /v1/quota/{concert}` and the commands that change it.

use std::{collections::BTreeMap, fmt, str::FromStr};

use quota_protocol::{
    RegionId, Tickets, TierId,
    issuer::{PoolSeats, RegionState},
};
use region_api::{ConcertName, InvalidField, Timestamp, body::Checked};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::{channels::ChannelShares, meta::ReplyMeta};

/// The distribution of a concert's tickets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuotaView {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    pub concert: ConcertName,
    /// Its tiers, in the order of the definition.
    pub tiers: Vec<TierQuota>,
    /// The latest ticket moves, newest last. Only the leader knows them, and only since its
    /// election.
    pub moves: Vec<AppliedMove>,
}

/// The distribution of one tier.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierQuota {
    pub tier: TierId,
    /// Total number of tickets, without those of channels.
    pub total: Tickets,
    /// Tickets that no region holds.
    pub pool: Tickets,
    /// Whether an operator stopped grants.
    pub frozen: bool,
    /// Evidence that the arbiters have lost grants or returns of this tier, and what to do. Nothing
    /// is granted until then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forgotten: Option<String>,
    /// Tickets that silent regions may still be selling: granted, not returned, not known to be
    /// sold.
    pub quarantined: Tickets,
    /// Whether no ticket can become available again, except by refunds.
    pub sold_out: bool,
    /// The slices of the regions.
    pub regions: BTreeMap<RegionId, RegionQuota>,
    /// The counters of its channels.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub channels: ChannelShares,
    /// For a gate: the visitors at once that its definition allows. `total` follows it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gate_capacity: Option<u64>,
    /// For a tier with seats: which of them are unallocated, and which each region has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<PoolSeats>,
}

/// A region's slice of a tier. `granted` and `returned` are the issuer's counters, the others come
/// from the region's latest report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionQuota {
    /// Tickets granted in total.
    pub granted: Tickets,
    /// Tickets returned and accepted in total.
    pub returned: Tickets,
    /// Tickets on hold.
    pub held: Tickets,
    /// Tickets sold in total, including refunded ones.
    pub sold: Tickets,
    /// Tickets refunded in total.
    pub refunded: Tickets,
    pub available: Tickets,
    /// Tickets that the region's queue asks for.
    pub queue: Tickets,
    /// When the present leader received the latest report.
    pub last_report: Option<Timestamp>,
    /// Whether the region has not reported for too long.
    pub silent: bool,
    /// Whether the region receives grants.
    pub state: RegionState,
}

/// A grant or return of tickets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppliedMove {
    /// When it was applied.
    pub at: Timestamp,
    pub tier: TierId,
    /// The pool, or the region that returned the tickets.
    pub from: TicketPlace,
    /// The pool, or the region that received the tickets.
    pub to: TicketPlace,
    /// Number of tickets.
    pub tickets: Tickets,
    /// The operator who ordered it, or `policy`.
    pub who: String,
}

/// The pool or a region; in JSON `pool` or the region's name. No region can be called `pool`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TicketPlace {
    /// Tickets that no region holds.
    Pool,
    Region(RegionId),
}

impl FromStr for TicketPlace {
    type Err = quota_protocol::ids::InvalidIdentifier;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "pool" { Ok(Self::Pool) } else { text.parse().map(Self::Region) }
    }
}

impl fmt::Display for TicketPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Pool => f.write_str("pool"),
            Self::Region(region) => fmt::Display::fmt(region, f),
        }
    }
}

impl Serialize for TicketPlace {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for TicketPlace {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

/// Body of `POST /v1/quota/{concert}/{tier}/move`. A region returns only tickets that it can
/// spare.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MoveRequest {
    /// The pool or a region.
    pub from: TicketPlace,
    /// The pool or a region.
    pub to: TicketPlace,
    /// Number of tickets; at least 1.
    pub tickets: Tickets,
    /// A UUID chosen by the client. Repetitions with the same UUID have no effect.
    pub request_id: String,
}

impl Checked for MoveRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.tickets.is_zero() {
            return Err(InvalidField::new("tickets", "must be at least 1"));
        }
        if self.from == self.to {
            return Err(InvalidField::new("to", "must be another place than from"));
        }
        Ok(())
    }
}

/// Body of `PUT /v1/quota/{concert}/{tier}/total`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetTotalRequest {
    /// The total that the operator has seen. The command is refused if it has changed since. Both
    /// totals include the tickets of channels.
    pub from: Tickets,
    pub to: Tickets,
}

impl Checked for SetTotalRequest {
    /// The issuer checks the totals.
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}
