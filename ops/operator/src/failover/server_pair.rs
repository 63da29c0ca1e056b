//! A primary and its standby: their roles, and the operations that PostgreSQL and Redis both
//! provide for a failover.
//!
//! If both claim to be the primary, the one with more promotions is the current one.

use anyhow::{Context as _, Result};
use cluster::RegionAccess;
use serde::Serialize;
use std::time::Duration;
use tokio::time::timeout;

/// A server that does not show its state within this time counts as unreachable.
pub(super) const ANSWER_WITHIN: Duration = Duration::from_secs(3);
/// Time for a working standby to receive the last writes of its fenced primary.
pub(super) const CATCH_UP_WITHIN: Duration = Duration::from_secs(10);

/// Pause between two looks at a server.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Role of one server of a pair.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "role", rename_all = "snake_case")]
pub enum PairRole {
    /// Accepts writes.
    Primary {
        /// Rises with each promotion.
        promotions: u64,
        /// Whether a standby receives all writes.
        has_standby: bool,
        /// Whether writes are confirmed only when the standby has them.
        requires_standby: bool,
    },
    /// Copies the primary.
    Standby,
    /// Was fenced or replaced, and is no standby yet.
    FormerPrimary,
    /// Does not answer.
    Unreachable {
        /// The error.
        problem: String,
    },
}

impl std::fmt::Display for PairRole {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Primary { requires_standby: false, .. } => "primary, requires no standby",
            Self::Primary { has_standby: false, .. } => "primary, WAITS FOR A MISSING STANDBY",
            Self::Primary { .. } => "primary, its standby confirms each write",
            Self::Standby => "standby",
            Self::FormerPrimary => "former primary",
            Self::Unreachable { problem } => return write!(f, "unreachable: {problem}"),
        })
    }
}

/// One PostgreSQL or Redis server of a region.
#[expect(async_fn_in_trait, reason = "no caller needs `Send` for an unknown server type")]
pub trait PairedServer: Sized {
    /// Name of the product.
    const NAME: &str;
    /// The region's servers, in the order of `cluster.json`.
    fn all_of(region: &RegionAccess) -> Result<Vec<Self>>;
    /// `host:port`.
    fn address(&self) -> String;
    /// The role that the server itself believes to have.
    async fn role(&self) -> Result<PairRole>;
    /// Makes this primary refuse writes, and waits until `standby` has all earlier ones. If it does
    /// not get them, the primary continues.
    async fn fence(&self, standby: &Self) -> Result<()>;
    /// Makes this standby a primary that requires no standby.
    async fn promote(&self) -> Result<()>;
    /// Makes this former primary a standby.
    async fn follow(&self, primary: &Self) -> Result<()>;
    /// Sets whether this primary waits for its standby.
    async fn require_standby(&self, is_required: bool) -> Result<()>;
}

/// The servers of one kind in a region, with their roles.
pub struct ServerPair<S>(pub Vec<(S, PairRole)>);

impl<S: PairedServer> ServerPair<S> {
    /// Asks all servers. Of two primaries, the one with fewer promotions is the former one.
    pub async fn read(region: &RegionAccess) -> Result<Self> {
        let mut servers = Vec::new();
        for server in S::all_of(region)? {
            let role = timeout(ANSWER_WITHIN, server.role()).await.context("no answer").flatten();
            let unreachable = |error| PairRole::Unreachable { problem: format!("{error:#}") };
            servers.push((server, role.unwrap_or_else(unreachable)));
        }
        let promotions = |role: &PairRole| match role {
            PairRole::Primary { promotions, .. } => Some(*promotions),
            _ => None,
        };
        let latest = servers.iter().filter_map(|(_, role)| promotions(role)).max();
        for (_, role) in &mut servers {
            if promotions(role).is_some() && promotions(role) < latest {
                *role = PairRole::FormerPrimary;
            }
        }
        Ok(Self(servers))
    }

    /// The first server with a matching role.
    pub fn find(&self, matches: impl Fn(&PairRole) -> bool) -> Option<&S> {
        self.0.iter().find(|(_, role)| matches(role)).map(|(server, _)| server)
    }

    /// The server that accepts writes.
    pub fn primary(&self) -> Result<&S> {
        let primary = self.find(|role| matches!(role, PairRole::Primary { .. }));
        primary.with_context(|| format!("no {} is a primary: {}", S::NAME, self.describe()))
    }

    pub(super) fn silent(&self) -> Option<&S> {
        self.find(|role| matches!(role, PairRole::Unreachable { .. }))
    }

    pub(super) fn describe(&self) -> String {
        let servers = self.0.iter().map(|(server, role)| format!("{} is {role}", server.address()));
        servers.collect::<Vec<_>>().join("; ")
    }

    pub(super) fn into_rows(self) -> impl Iterator<Item = ServerRow> {
        let row =
            |(server, role): (S, _)| ServerRow { server: S::NAME, address: server.address(), role };
        self.0.into_iter().map(row)
    }
}

#[derive(Serialize)]
pub(super) struct ServerRow {
    pub(super) server: &'static str,
    pub(super) address: String,
    #[serde(flatten)]
    pub(super) role: PairRole,
}
