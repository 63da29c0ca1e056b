//! Everything that answers are made from, as one immutable value. A change replaces it as a whole.

use std::sync::Arc;

use super::{AnswerRules, CookieSecrets, CookieSecretsError, https_content};
use crate::config::EdgeSettings;
use crate::geo::{GeoDatabases, GeoError};
use crate::routing::{
    ClientNetwork, RegionAvailability, RoutingExplanation, RoutingPolicy, RoutingPolicyError,
    explain_routing,
};
use crate::zone::{ServedZone, ZoneError};

/// The configuration has a bad value.
#[derive(Debug, thiserror::Error)]
pub enum SnapshotError {
    #[error("zone: {0}")]
    Zone(#[from] ZoneError),
    /// Regions and preferences.
    #[error("{0}")]
    Policy(#[from] RoutingPolicyError),
    /// Geo databases.
    #[error("geo database {0}")]
    Geo(#[from] GeoError),
    #[error("cookie secrets {0}")]
    Cookies(#[from] CookieSecretsError),
    #[error("haproxy: {0}")]
    Haproxy(#[from] crate::config::haproxy::HaproxyError),
}

/// Everything that answers are made from.
#[derive(Clone, Debug)]
pub struct AnswerSnapshot {
    pub zone: Arc<ServedZone>,
    /// Regions and preferences between them, from the configuration.
    pub policy: Arc<RoutingPolicy>,
    pub geo: Arc<GeoDatabases>,
    /// Health, drains and spillover of each region, in the order of the configuration.
    pub availability: Vec<RegionAvailability>,
    /// Time between two steps of spillover, in milliseconds.
    pub step_ms: u64,
    /// Limits and options of answers.
    pub rules: Arc<AnswerRules>,
    /// Secrets of the server cookies.
    pub cookies: Arc<CookieSecrets>,
    /// Content of each region's HTTPS record, if configured.
    pub https: Option<Arc<Vec<Box<[u8]>>>>,
}

impl AnswerSnapshot {
    /// The regions for a network, in order, with reasons.
    pub(crate) fn explain(&self, client: ClientNetwork) -> RoutingExplanation {
        let Self { policy, geo, availability, step_ms, rules, .. } = self;
        explain_routing(policy, geo, availability, *step_ms, client, |pick| rules.ttl_s(pick))
    }

    /// Checks the whole configuration and builds the snapshot. `cookie_secret` is used where no
    /// file with secrets is configured.
    ///
    /// # Errors
    /// [`SnapshotError`] with the first problem.
    pub fn build(
        config: &EdgeSettings,
        availability: Vec<RegionAvailability>,
        step_ms: u64,
        cookie_secret: [u8; 16],
    ) -> Result<Self, SnapshotError> {
        let policy = RoutingPolicy::build(&config.choice, &config.regions)?;
        let zone = ServedZone::build(&config.zone, &config.regions)?;
        config.haproxy.check(&config.regions)?;
        let cookies = match &config.answers.cookie_secret_file {
            Some(path) => CookieSecrets::open(path)?,
            None => CookieSecrets::new(cookie_secret),
        };
        let https = config.zone.https.as_ref();
        Ok(Self {
            https: https
                .map(|h| Arc::new(policy.regions.iter().map(|r| https_content(h, r)).collect())),
            geo: Arc::new(GeoDatabases::open(&config.geo.databases)?),
            zone: Arc::new(zone),
            policy: Arc::new(policy),
            availability,
            step_ms,
            rules: Arc::new(rules(config)),
            cookies: Arc::new(cookies),
        })
    }

    /// The same snapshot with other states of the regions.
    pub fn with_availability(&self, availability: Vec<RegionAvailability>, step_ms: u64) -> Self {
        Self { availability, step_ms, ..self.clone() }
    }
}

fn rules(config: &EdgeSettings) -> AnswerRules {
    let answers = &config.answers;
    let text = |s: &String| std::iter::once(s.len() as u8).chain(s.bytes()).collect();
    AnswerRules {
        ttl_min_s: answers.ttl_min_s,
        ttl_max_s: answers.ttl_max_s,
        client_subnet: answers.client_subnet,
        udp_max_bytes: answers.udp_max_bytes,
        amplification_max: answers.amplification_max,
        nsid: answers.nsid.as_ref().map(|id| id.bytes().collect()),
        chaos_version: answers.chaos_version.as_ref().map(text),
        tcp_idle_100ms: u16::try_from(config.tcp.idle_ms / 100).unwrap_or(u16::MAX),
    }
}
