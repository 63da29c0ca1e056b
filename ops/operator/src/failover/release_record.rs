//! Records that a standby is released, because its primary cannot tell that after it has failed.
//!
//! The arbiters keep the record. Without them a file in the home does, so that a release never
//! waits for them.

use crate::output;
use anyhow::{Context as _, Result};
use arbiter_api::{CommandReply, RegionsView, StandbyKind, StandbyRequest};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use region_api::RegionName;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Longer than an election. The region sells nothing meanwhile.
const ARBITER_PATIENCE: Duration = Duration::from_secs(3);

/// The record for one kind of server in one region.
pub(super) struct ReleaseRecord<'a> {
    cluster: &'a ClusterFile,
    region: &'a RegionName,
    server: StandbyKind,
    file: PathBuf,
}

impl<'a> ReleaseRecord<'a> {
    pub(super) fn new(
        home: &Path,
        cluster: &'a ClusterFile,
        region: &'a RegionName,
        server: StandbyKind,
    ) -> Self {
        let name = format!("released-standby-{region}-{}", output::state_text(server));
        Self { cluster, region, server, file: home.join(name) }
    }

    /// Fails if only the arbiters could know, and they do not answer.
    pub(super) async fn is_released(&self) -> Result<bool> {
        if self.file.try_exists()? {
            return Ok(true);
        }
        let Some(arbiters) = self.arbiters()? else { return Ok(false) };
        let view: RegionsView = arbiters.get("/v1/regions").await?;
        let mut own = view.regions.iter().filter(|it| it.region.as_str() == self.region.as_str());
        Ok(own.any(|it| it.released_standbys.contains(&self.server)))
    }

    pub(super) async fn mark_released(&self) -> Result<()> {
        match self.tell_arbiters(true).await {
            Ok(true) => return Ok(()),
            Ok(false) => {}
            Err(error) => output::note(format_args!(
                "The arbiters have not recorded that the standby is released, so only this home \
                 knows it: {error:#}"
            )),
        }
        std::fs::write(&self.file, "").with_context(|| format!("writing {}", self.file.display()))
    }

    pub(super) async fn mark_required(&self) -> Result<()> {
        if self.file.try_exists()? {
            let removed = std::fs::remove_file(&self.file);
            removed.with_context(|| format!("removing {}", self.file.display()))?;
        }
        if self.is_released().await? {
            self.tell_arbiters(false).await?;
        }
        Ok(())
    }

    /// Returns whether there are arbiters.
    async fn tell_arbiters(&self, released: bool) -> Result<bool> {
        let Some(arbiters) = self.arbiters()? else { return Ok(false) };
        let (path, server) = (format!("/v1/regions/{}/standby", self.region), self.server);
        arbiters.put::<CommandReply>(&path, &StandbyRequest { server, released }).await?;
        Ok(true)
    }

    pub(super) fn is_standalone(&self) -> bool {
        self.cluster.arbiters.is_empty()
    }

    fn arbiters(&self) -> Result<Option<ArbiterClient>> {
        if self.is_standalone() {
            return Ok(None);
        }
        Ok(Some(ArbiterClient::of(self.cluster)?.with_patience(ARBITER_PATIENCE)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[tokio::test]
    async fn without_an_answer_of_arbiters_the_home_keeps_a_release_until_the_next_requirement() {
        let (home, region) = (tempfile::tempdir().unwrap(), "east".parse().unwrap());
        // The second profile lacks a certificate, so its arbiter is never asked.
        let arbiter = json!({"id": 1, "address": "https://a", "people": "https://a"});
        for (arbiters, is_known) in [(json!([]), true), (json!([arbiter]), false)] {
            let cluster = json!({"regions": [], "arbiters": arbiters});
            let cluster: ClusterFile = serde_json::from_value(cluster).unwrap();
            let [postgres, redis] = [StandbyKind::Postgres, StandbyKind::Redis]
                .map(|server| ReleaseRecord::new(home.path(), &cluster, &region, server));
            let unreleased = is_known.then_some(false);

            postgres.mark_released().await.unwrap();
            assert!(postgres.is_released().await.unwrap());
            assert_eq!(redis.is_released().await.ok(), unreleased);
            assert_eq!(postgres.mark_required().await.is_ok(), is_known);
            assert_eq!(postgres.is_released().await.ok(), unreleased);
        }
    }
}
