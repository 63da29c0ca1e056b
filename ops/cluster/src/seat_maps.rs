//! Stores and fetches seat maps, and names sets of seats for operators.

use crate::ClusterFile;
use crate::CommandFailure;
use crate::arbiter_client::ArbiterClient;
use crate::client::{AdminClient, ErrorAnswer};
use anyhow::Result;
use region_api::seat_map::{HallName, SeatMapList, SeatMapSummary, SeatPlan};
use region_api::wire::TierDefinition;
use region_api::{RegionName, SeatMap, SeatMapId, SeatSet};
pub use table_files::seats::seat_names::{short_names, short_numbers, spaces_of};

/// The maps of the arbiters, or of a standalone region.
#[derive(Clone, Copy)]
pub struct SeatMapStore<'a> {
    pub cluster: &'a ClusterFile,
    /// Without arbiters; by default the first.
    pub region: Option<&'a RegionName>,
}

impl SeatMapStore<'_> {
    /// Stores a map from [`SeatMap::new`], whose JSON is that of its plan.
    pub async fn put(self, map: &SeatMap) -> Result<SeatMapSummary> {
        if !self.cluster.arbiters.is_empty() {
            return ArbiterClient::of(self.cluster)?.put_seat_map(map).await;
        }
        self.node()?.put(&format!("/v1/seat-maps/{}", map.id()), map.plan()).await
    }

    /// Names a stored map. An empty name removes it.
    pub async fn rename(self, id: SeatMapId, name: String) -> Result<HallName> {
        let (path, body) = (format!("/v1/seat-maps/{id}/name"), HallName { name });
        if !self.cluster.arbiters.is_empty() {
            return ArbiterClient::of(self.cluster)?.put(&path, &body).await;
        }
        self.node()?.put(&path, &body).await
    }

    pub async fn list(self) -> Result<SeatMapList> {
        if !self.cluster.arbiters.is_empty() {
            return ArbiterClient::of(self.cluster)?.get("/v1/seat-maps").await;
        }
        self.node()?.get("/v1/seat-maps").await
    }

    /// The content of a map. Its JSON may be written anew, so use `id` and not [`SeatMap::id`].
    pub async fn fetch(self, id: SeatMapId) -> Result<SeatMap> {
        self.find(id).await?.ok_or_else(|| {
            let why = format!(
                "no seat map {id} is stored: run `cargo ops seats import FILE`, with --rules 1 if \
                 an earlier release printed this id"
            );
            CommandFailure::Usage(why).into()
        })
    }

    /// Like [`Self::fetch`]; `None` if the map is not stored.
    pub async fn find(self, id: SeatMapId) -> Result<Option<SeatMap>> {
        let answer = if self.cluster.arbiters.is_empty() {
            let plan = self.node()?.get::<SeatPlan>(&format!("/v1/seat-maps/{id}")).await;
            plan.and_then(|plan| Ok(SeatMap::new(&plan)?))
        } else {
            ArbiterClient::of(self.cluster)?.seat_map(id).await
        };
        answer.map(Some).or_else(|error| match error.downcast_ref::<ErrorAnswer>() {
            Some(answer) if answer.status == 404 => Ok(None),
            _ => Err(error),
        })
    }

    pub async fn fetch_if_named(self, id: Option<SeatMapId>) -> Result<Option<SeatMap>> {
        let Some(id) = id else { return Ok(None) };
        self.fetch(id).await.map(Some)
    }

    fn node(self) -> Result<AdminClient> {
        AdminClient::of(self.cluster.region(self.region)?)
    }
}

/// The seats of these tiers.
pub fn seats_in<'a>(tiers: impl IntoIterator<Item = &'a TierDefinition>) -> SeatSet {
    let sets = tiers.into_iter().filter_map(|tier| tier.seats.as_ref());
    sets.flat_map(|seats| seats.runs().iter().copied()).collect()
}

/// The seats that no ticket of these tiers includes, not even for a companion.
pub fn seats_out_of_sale(tiers: &[TierDefinition], map: &SeatMap) -> SeatSet {
    let companions = map.companions_of(&seats_in(tiers.iter().filter(|tier| tier.wheelchair)));
    map.seats().difference(&seats_in(tiers)).difference(&companions)
}

/// `1 seat` or `12 seats`.
pub fn count_text(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
