//! `POST /v1/plans` and `GET /v1/plans/{concert}`: the servers that an opening needs, for the
//! console's readiness list.
//!
//! Like [checks](crate::checks), plans go to every arbiter and are not in the log.

use std::collections::BTreeMap;

use quota_protocol::{ConcertId, RegionId};
use region_api::{InvalidField, body::Checked};
use serde::{Deserialize, Serialize};

use crate::limits::PLANNED_REGIONS_MAX;

/// The servers that `ops plan` has computed for a concert.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlanReport {
    pub concert: ConcertId,
    /// Expected buyers in all regions.
    pub buyers: u64,
    /// The needs of each region.
    pub regions: BTreeMap<RegionId, RegionNeeds>,
}

/// The servers that one region needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RegionNeeds {
    /// Nodes that take joins, with the spare.
    pub nodes: u64,
    /// Processors of each node.
    pub node_processors: u64,
    /// Primaries of Redis.
    pub redis_shards: u64,
    /// Queue shards of the concert that spread its joins over these primaries.
    #[serde(default)]
    pub queue_shards: u64,
    /// Primaries of PostgreSQL. A region has one, so more need more regions.
    pub databases: u64,
}

/// A plan beside the servers that run. Both lists are empty if these suffice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanComparison {
    pub plan: PlanReport,
    /// Each need that is not met, in words.
    pub shortfalls: Vec<String>,
    /// Regions without vitals, or with a node that does not report its capacity.
    pub unknown_regions: Vec<RegionId>,
}

impl Checked for PlanReport {
    fn check(&self) -> Result<(), InvalidField> {
        if !(1..=PLANNED_REGIONS_MAX).contains(&self.regions.len()) {
            let message = format!("must be 1 to {PLANNED_REGIONS_MAX}");
            return Err(InvalidField::new("regions", message));
        }
        Ok(())
    }
}
