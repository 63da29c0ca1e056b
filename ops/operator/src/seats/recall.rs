//! Gets seats back into the pool before a move. The arbiters move no seat that a region has, and
//! the regions have the best ones from the start.
//!
//! Invariant: a concert that is frozen here is thawed again, also after an error or Ctrl-C.

use super::limits::{RECALL_POLL, RECALLED_WITHIN};
use crate::CommandFailure;
use crate::seat_maps::short_names;
use anyhow::{Context as _, Result, anyhow};
use arbiter_api::{CommandReply, MoveRequest, QuotaView, TicketPlace};
use cluster::arbiter_client::ArbiterClient;
use quota_protocol::{RegionId, Tickets, TierId};
use region_api::{ConcertName, SeatMap, SeatSet};
use serde_json::json;
use std::time::Instant;

/// Seats that are to leave their tiers.
pub(super) struct SeatRecall<'a> {
    pub(super) arbiters: &'a ArbiterClient,
    pub(super) concert: &'a ConcertName,
    pub(super) map: &'a SeatMap,
    pub(super) leaving: SeatSet,
}

/// Those of the seats that one slice has.
struct SeatsInRegion {
    tier: TierId,
    region: RegionId,
    seats: SeatSet,
    /// All tickets of the slice that are not known to be sold or on hold.
    unsold: Tickets,
}

impl SeatRecall<'_> {
    /// Runs `save` once no region has any of the seats. With `may_recall`, asks for them.
    pub(super) async fn run_with_seats_in_pool(
        &self,
        may_recall: bool,
        save: impl Future<Output = Result<()>>,
    ) -> Result<()> {
        let view = self.fetch_view().await?;
        let in_regions = self.in_regions(&view);
        if in_regions.is_empty() {
            return save.await;
        }
        if let Some(sold) = in_regions.iter().find(|it| it.unsold.is_zero()) {
            return Err(self.refusal(sold, "sold or on hold", ""));
        }
        if !may_recall {
            let advice = ". Add --recall to take the unsold ones back first";
            return Err(self.refusal(&in_regions[0], "sold, on hold or on sale", advice));
        }

        let was_frozen = view.tiers.iter().any(|tier| tier.frozen);
        let moving = async {
            self.post("freeze").await?;
            self.recall().await?;
            save.await
        };
        let result = tokio::select! {
            result = moving => result,
            _ = tokio::signal::ctrl_c() => Err(anyhow!("interrupted; see `cargo ops seats show`")),
        };
        if was_frozen {
            return result;
        }
        let advice = format!("if it is still frozen, run `cargo ops quota thaw {}`", self.concert);
        match (result, self.post("thaw").await) {
            (Err(error), Err(_)) => Err(error.context(advice)),
            (result, thawed) => result.and(thawed.context(advice)),
        }
    }

    async fn recall(&self) -> Result<()> {
        let mut in_regions = self.in_regions(&self.fetch_view().await?);
        for SeatsInRegion { tier, region, unsold, .. } in &in_regions {
            let (from, to) = (TicketPlace::Region(*region), TicketPlace::Pool);
            let request_id = uuid::Uuid::new_v4().to_string();
            let request = MoveRequest { from, to, tickets: *unsold, request_id };
            let path = format!("/v1/quota/{}/{tier}/move", self.concert);
            let _: CommandReply = self.arbiters.post(&path, &request).await?;
        }

        let deadline = Instant::now() + RECALLED_WITHIN;
        while let Some(left) = in_regions.first() {
            if left.unsold.is_zero() {
                return Err(self.refusal(left, "sold or on hold", ""));
            }
            if Instant::now() > deadline {
                let why = ". The region needs them for waiting buyers, or does not answer";
                return Err(self.refusal(left, "still", why));
            }
            tokio::time::sleep(RECALL_POLL).await;
            in_regions = self.in_regions(&self.fetch_view().await?);
        }
        Ok(())
    }

    fn in_regions(&self, view: &QuotaView) -> Vec<SeatsInRegion> {
        let mut found = Vec::new();
        for tier in &view.tiers {
            for (region, all) in tier.seats.iter().flat_map(|seats| &seats.slices) {
                let seats = all.intersection(&self.leaving);
                let Some(row) = tier.regions.get(region).filter(|_| !seats.is_empty()) else {
                    continue;
                };
                let in_use = row.held + row.sold.saturating_sub(row.refunded);
                let unsold = row.granted.saturating_sub(row.returned + in_use);
                found.push(SeatsInRegion { tier: tier.tier, region: *region, seats, unsold });
            }
        }
        found
    }

    fn refusal(&self, at: &SeatsInRegion, state: &str, advice: &str) -> anyhow::Error {
        let (names, region) = (short_names(self.map, &at.seats), at.region);
        CommandFailure::Check(format!("no seat was moved. {names}: {state} in {region}{advice}"))
            .into()
    }

    async fn fetch_view(&self) -> Result<QuotaView> {
        self.arbiters.get(&format!("/v1/quota/{}", self.concert)).await
    }

    async fn post(&self, action: &str) -> Result<()> {
        let path = format!("/v1/quota/{}/{action}", self.concert);
        self.arbiters.post::<CommandReply>(&path, &json!({})).await.map(drop)
    }
}
