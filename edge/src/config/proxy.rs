//! Configuration of the command `proxy`: the keys of an edge that concern HAProxy.

use std::net::SocketAddr;
use std::path::PathBuf;

use common::config::{self, ServerConfig};
use common::logging::LogConfig;
use common_api::{Checked, InvalidField};
use serde::Deserialize;

use super::haproxy::HaproxyConfig;
use super::{EdgeSettings, HealthCheckConfig, RegionConfig};

/// Each key means the same as in [`EdgeSettings`].
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ProxySettings {
    pub(crate) state_folder: PathBuf,
    #[serde(default)]
    pub(crate) resolvers: Vec<SocketAddr>,
    #[serde(default)]
    pub(crate) health: HealthCheckConfig,
    #[serde(rename = "region")]
    pub(crate) regions: Vec<RegionConfig>,
    #[serde(default)]
    pub(crate) haproxy: HaproxyConfig,
    #[serde(default)]
    pub(crate) log: LogConfig,
}

impl ProxySettings {
    /// The region of the HAProxy on this machine.
    pub(crate) fn own_region(&self) -> Option<&RegionConfig> {
        let name = self.haproxy.region.as_ref()?;
        self.regions.iter().find(|region| region.name == *name)
    }

    /// The part of an edge's configuration that concerns HAProxy.
    pub(crate) fn of_edge(edge: &EdgeSettings) -> Self {
        Self {
            state_folder: edge.state_folder.clone(),
            resolvers: edge.resolvers.clone(),
            health: edge.health.clone(),
            regions: edge.regions.clone(),
            haproxy: edge.haproxy.clone(),
            log: edge.log.clone(),
        }
    }
}

// Named by its path: the reference of keys is made from the one implementation with the bare name.
impl config::ServerConfig for ProxySettings {
    const ENV_PREFIX: &'static str = <EdgeSettings as ServerConfig>::ENV_PREFIX;

    fn paths(&mut self) -> Vec<&mut PathBuf> {
        let mut paths = self.haproxy.paths();
        paths.push(&mut self.state_folder);
        paths.extend(&mut self.health.ca_file);
        paths
    }

    fn log(&self) -> &LogConfig {
        &self.log
    }

    fn certificate_files(&self) -> Vec<PathBuf> {
        self.haproxy.certificate.iter().cloned().collect()
    }
}

impl Checked for ProxySettings {
    fn check(&self) -> Result<(), InvalidField> {
        self.log.check()
    }
}
