//! The beacon of a test region or cluster, which its payment provider serves.

use crate::{TestCluster, TestRegion};
use anyhow::Result;
use cluster::client::{self, fetch_json};
use cluster::read_secret;
use cluster::sandbox_beacon::SandboxBeacon;
use cluster::secrets::SecretFiles;
use region_api::draw::BeaconKey;
use sandbox::payment_provider::faults::SandboxFaults;

impl TestRegion {
    /// The key that verifies the region's draws.
    pub fn beacon_key(&self) -> Result<BeaconKey> {
        Ok(SandboxBeacon::of(self.secrets())?.public_key())
    }

    /// Makes the beacon late, or ends that. Keeps the provider's other faults.
    pub async fn withhold_beacon(&self, is_withheld: bool) -> Result<()> {
        withhold(&self.sandbox_url, self.secrets(), is_withheld).await
    }
}

impl TestCluster {
    /// The key that verifies the cluster's draws.
    pub fn beacon_key(&self) -> Result<BeaconKey> {
        Ok(SandboxBeacon::of(&self.plan.secrets)?.public_key())
    }

    /// Makes the beacon late, or ends that. Keeps the provider's other faults.
    pub async fn withhold_beacon(&self, is_withheld: bool) -> Result<()> {
        withhold(&self.sandbox_url, &self.plan.secrets, is_withheld).await
    }
}

async fn withhold(sandbox_url: &str, secrets: &SecretFiles, beacon_withheld: bool) -> Result<()> {
    let (http, url) = (client::http()?, format!("{sandbox_url}/control/faults"));
    let token = read_secret(&secrets.sandbox_control_token)?;
    let before: SandboxFaults = fetch_json(http.get(&url).bearer_auth(&token)).await?;
    let faults = SandboxFaults { beacon_withheld, ..before };
    fetch_json::<SandboxFaults>(http.put(&url).bearer_auth(&token).json(&faults)).await.map(drop)
}
