//! How buyers reach the nodes, and what a join and a poll cost that way. Pure.

use super::figures::{CrowdFigures, ServerCosts, VisitCosts};
use super::limits::PREPARING_TIME_S;
use cluster::shop_key::ShopKey;
use serde::Serialize;

/// The server that ends the buyers' TLS.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub(super) enum TlsEndpoint {
    #[default]
    Haproxy,
    Node,
}

#[derive(Debug, Clone, Copy, Default, Serialize)]
pub(super) struct ShopFront {
    pub(super) tls: TlsEndpoint,
    pub(super) key: ShopKey,
    /// Whether a cache holds the buyers' connections and serves the queue's shared document.
    pub(super) cache: bool,
    /// Part of the buyers who have the concert's page before the opening, 0 to 1.
    pub(super) prepared: f64,
}

impl ShopFront {
    pub(super) fn needs_visit_figures(self) -> bool {
        self.tls == TlsEndpoint::Node || self.cache || self.prepared > 0.0
    }

    /// What the key adds to a new buyer. A cache makes the buyers' handshakes itself.
    pub(super) fn key_extra_ms(self) -> f64 {
        match self.tls {
            _ if self.cache => 0.0,
            TlsEndpoint::Haproxy => self.key.haproxy_extra_ms(),
            TlsEndpoint::Node => self.key.node_extra_ms(),
        }
    }

    /// The figures with the costs of nodes and proxies in an arrival of `over_s`.
    pub(super) fn adjust(self, mut figures: CrowdFigures, over_s: f64) -> CrowdFigures {
        let (key_s, proxies) = (self.key_extra_ms() / 1e3, figures.proxies.unwrap_or_default());
        let Some(visit) = figures.visit else {
            figures.proxies = Some(ServerCosts { buyer_s: proxies.buyer_s + key_s, ..proxies });
            return figures;
        };

        let combine = |crowd: ServerCosts, visit: VisitCosts, key_s: f64| {
            let new_s = visit.new_buyer_s + key_s;
            let at_opening = new_s * (1.0 - self.prepared) + visit.prepared_s * self.prepared;
            // In a slow opening, the peak is the earlier arrival of the prepared buyers.
            let earlier = new_s * self.prepared * (over_s / PREPARING_TIME_S).min(1.0);
            ServerCosts { buyer_s: at_opening.max(earlier), poll_s: visit.poll_s, ..crowd }
        };
        match self.tls {
            TlsEndpoint::Haproxy => {
                figures.nodes = combine(figures.nodes, visit.proxied_nodes, 0.0);
                figures.proxies = Some(combine(proxies, visit.proxies, key_s));
            }
            TlsEndpoint::Node => {
                figures.nodes = combine(figures.nodes, visit.tls_nodes, key_s);
                figures.proxies = None;
            }
        }
        figures
    }
}
