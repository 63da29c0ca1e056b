//! The regions as the arbiters know them: `GET /v1/regions` and the commands about one.

use std::collections::{BTreeMap, BTreeSet};

use quota_protocol::{
    DatabaseIdentity, Epoch, PoolId, RegionId, Tickets, command::CountedSales, issuer::RegionState,
};
use region_api::{InvalidField, Timestamp, body::Checked};
use serde::{Deserialize, Serialize};

use crate::{limits::TEXT_MAX_CHARS, meta::ReplyMeta};

/// Response of `GET /v1/regions`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionsView {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// All regions, sorted by name.
    pub regions: Vec<RegionOverview>,
}

/// The state of a region.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionOverview {
    /// Its name.
    pub region: RegionId,
    /// Whether it receives grants.
    pub state: RegionState,
    /// Number of its registration.
    pub epoch: Epoch,
    /// The registered database.
    pub identity: Option<DatabaseIdentity>,
    /// When the present leader received the latest report.
    pub last_report: Option<Timestamp>,
    /// Whether it has not reported for too long.
    pub silent: bool,
    /// Whether the arbiters were restored and wait for it to register again.
    pub awaited: bool,
    /// Set if it knows a later incarnation of the arbiters and therefore ignores them: the reason,
    /// and what to do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub behind: Option<String>,
    /// Tickets that it holds and that are not known to be sold, by tier. While it is silent, they
    /// stay with it.
    pub unsold: BTreeMap<PoolId, Tickets>,
    /// How its database was fenced before it was written off.
    pub fenced: Option<String>,
    /// The time of its latest write-off, also after a new start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written_off_at: Option<Timestamp>,
    /// The region that copies its tickets.
    #[serde(default)]
    pub backup_region: Option<RegionId>,
    /// The region that answers for the tickets that it sold before a write-off.
    #[serde(default)]
    pub heir: Option<RegionId>,
    /// Its servers whose primary confirms writes without the standby.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub released_standbys: BTreeSet<StandbyKind>,
}

/// A kind of server that runs as a primary and a standby.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StandbyKind {
    /// The region's database.
    Postgres,
    /// The region's queue.
    Redis,
}

/// Body of `PUT /v1/regions/{region}/standby`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StandbyRequest {
    /// The server whose standby is meant.
    pub server: StandbyKind,
    /// Whether the primary confirms writes without it.
    pub released: bool,
}

impl Checked for StandbyRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Body of `POST /v1/regions/{region}/write-off`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WriteOffRequest {
    /// How its database was made unable to commit again, in the operator's words.
    pub fenced: String,
    /// Its sales in all its databases, counted after the fencing, for every tier that it was
    /// granted tickets of.
    pub sales: Vec<CountedSales>,
    /// All tickets that it ever sold, of all concerts, counted independently of `sales`. Required
    /// while restored arbiters wait for the region: they cannot tell which tiers `sales` must name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sold_in_total: Option<Tickets>,
    /// A UUID chosen by the client. Repetitions with the same UUID have no effect.
    pub request_id: String,
}

impl Checked for WriteOffRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.fenced.trim().is_empty() {
            return Err(InvalidField::new(
                "fenced",
                "say how the database was fenced: silence is not fencing",
            ));
        }
        if self.fenced.chars().count() > TEXT_MAX_CHARS {
            return Err(InvalidField::new(
                "fenced",
                format!("must be at most {TEXT_MAX_CHARS} characters"),
            ));
        }
        let listed: u128 = self.sales.iter().map(|counted| u128::from(counted.sold.get())).sum();
        if let Some(total) = self.sold_in_total.filter(|total| u128::from(total.get()) != listed) {
            let problem = format!(
                "is {total}, but the listed sales add up to {listed}; list every tier of which the \
                 region sold tickets, also if the arbiters show its concert as only announced"
            );
            return Err(InvalidField::new("sold_in_total", problem));
        }
        Ok(())
    }
}
