//! The regions that are not written off. A profile still lists the others.

use crate::arbiter_client::ArbiterClient;
use crate::{ClusterFile, RegionAccess};
use anyhow::Result;
use arbiter_api::RegionsView;
use quota_protocol::issuer::RegionState;
use region_api::RegionName;
use std::time::Duration;

/// Time for the arbiters' answer: enough to pass over one frozen arbiter.
const TIMEOUT: Duration = Duration::from_secs(3);

/// The profile's regions without those that are known to be written off.
pub fn select<'a>(cluster: &'a ClusterFile, known: &RegionsView) -> Vec<&'a RegionAccess> {
    let is_written_off = |region: &RegionAccess| {
        known.regions.iter().any(|known| {
            known.region.as_str() == region.region.as_str()
                && known.state == RegionState::WrittenOff
        })
    };
    cluster.regions.iter().filter(|region| !is_written_off(region)).collect()
}

/// Asks any arbiter. Without an answer all regions count, because they sell without arbiters too.
pub async fn fetch(cluster: &ClusterFile) -> Vec<&RegionAccess> {
    if cluster.regions.len() > 1
        && let Ok(arbiters) = ArbiterClient::of(cluster)
    {
        let arbiters = arbiters.with_patience(Duration::ZERO);
        let asked = arbiters.get::<RegionsView>("/v1/regions?stale=true");
        if let Ok(Ok(known)) = tokio::time::timeout(TIMEOUT, asked).await {
            return select(cluster, &known);
        }
    }
    cluster.regions.iter().collect()
}

/// The region of `--region`, or else the first that is not written off.
pub async fn choose<'a>(
    cluster: &'a ClusterFile,
    name: Option<&RegionName>,
) -> Result<&'a RegionAccess> {
    if name.is_none()
        && let Some(first) = fetch(cluster).await.first().copied()
    {
        return Ok(first);
    }
    cluster.region(name)
}
