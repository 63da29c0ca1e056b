//! The rules of a plan. Pure.
//!
//! Each region is sized for the last second of the arrival: buyers still join at the full rate, all
//! earlier ones poll, and the first ones pay. Every cost is taken to be linear.

use super::figures::{CrowdFigures, ServerCosts};
use super::front::{ShopFront, TlsEndpoint};
use super::limits::{
    ALLOCATOR_CONNECTIONS, ALLOCATOR_NODES, NODE_BUYERS_MAX, NODE_CONNECTIONS,
    OPERATOR_CONNECTIONS, PAYING_TIME_S, PAYMENTS_PART_MAX, POLL_FAR_POSITION, POLL_PAUSE_MAX_MS,
    POLL_PAUSE_MIN_MS, POLL_PAUSE_SLIGHT_MS, PROGRESS_PAUSE_MS, PROXY_CONNECTIONS_MAX,
    PROXY_CROWDED_PERCENT, QUEUE_MAX_DEFAULT, REDIS_COPY_FACTOR, REDIS_LAYOUTS, RedisLayout,
    SPARE_SERVERS,
};
use quota_protocol::RegionId;
use region_api::payment_provider::default_endpoint_calls_per_s;
use serde::Serialize;
use std::collections::BTreeMap;

/// The expected crowd, and the seller's machines.
#[derive(Debug, Clone, Serialize)]
pub(super) struct PlanAssumptions {
    pub(super) buyers: u64,
    pub(super) over_s: f64,
    pub(super) tickets: u64,
    pub(super) tickets_per_order: f64,
    /// Concerts that share the buyers and tickets equally. Each has its own queues.
    pub(super) dates: u32,
    /// Whether purchases cost as in `bench tour`.
    pub(super) tour: bool,
    /// Time in which all orders should be paid.
    pub(super) within_s: Option<f64>,
    /// Each region's part of the buyers. The sum is 1.
    pub(super) shares: BTreeMap<RegionId, f64>,
    /// Whether the other regions have room for the buyers of a lost one.
    pub(super) region_loss: bool,
    #[serde(flatten)]
    pub(super) front: ShopFront,
    /// Processors of each node and each proxy.
    pub(super) processors: u64,
    pub(super) database_processors: u64,
    /// Planned load of a processor, 0 to 1.
    pub(super) utilisation: f64,
    /// Payments that the provider's limit lets all regions open.
    pub(super) payments_per_s: Option<f64>,
}

/// The servers of all regions, and the length of the sale.
#[derive(Debug, Serialize)]
pub(super) struct OpeningPlan {
    pub(super) assumptions: PlanAssumptions,
    pub(super) regions: Vec<RegionSizing>,
    /// For `concert create --shards`.
    pub(super) queue_shards: u64,
    pub(super) orders: u64,
    /// Time that the provider's limit needs for all orders.
    pub(super) payments_s: Option<f64>,
    /// `None` without `within_s`.
    pub(super) provider_needs: Option<ProviderNeeds>,
    pub(super) processor_time: ExpectedProcessorTime,
}

/// The lowest limits of the provider at which all orders are paid in time.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct ProviderNeeds {
    pub(super) calls_per_s: u64,
    pub(super) endpoint_calls_per_s: u64,
}

/// The peak load of one region, and its servers with the spares.
#[derive(Debug, Serialize)]
pub(super) struct RegionSizing {
    pub(super) region: RegionId,
    /// Also the open connections.
    pub(super) buyers: u64,
    pub(super) joins_per_s: u64,
    pub(super) polls_per_s: u64,
    pub(super) nodes: u64,
    pub(super) proxies: u64,
    pub(super) redis_shards: u64,
    /// Of all shards together.
    pub(super) redis_memory_bytes: u64,
    pub(super) databases: u64,
    pub(super) max_connections: u64,
    /// Joins at which the first kind of server is fully loaded, without the spares.
    pub(super) capacity_per_s: u64,
    pub(super) queue_max: u64,
}

/// Processor time in all regions, without any margin.
#[derive(Debug, Serialize)]
pub(super) struct ExpectedProcessorTime {
    /// The arrival of all buyers as `bench crowd` measures it, without the proxies.
    pub(super) arrival_s: f64,
    /// The proxies' time for the arrival.
    pub(super) arrival_proxies_s: f64,
    /// All purchases, without the proxies.
    pub(super) purchases_s: f64,
    /// The polls of one minute in which all buyers wait, without the proxies.
    pub(super) waiting_minute_s: f64,
}

/// The work of one kind of server at the peak.
#[derive(Clone, Copy)]
struct PeakLoad {
    /// Processor time of one arriving buyer.
    buyer_s: f64,
    /// Processors that polls and purchases keep busy.
    background: f64,
    /// Processors of one server.
    processors: f64,
}

impl PeakLoad {
    fn servers(self, joins_per_s: f64, utilisation: f64) -> u64 {
        let busy = joins_per_s * self.buyer_s + self.background;
        round_up(busy / (self.processors * utilisation)).max(1)
    }

    /// `u64::MAX` if a join costs these servers nothing.
    fn joins_per_s_max(self, servers: u64) -> u64 {
        round_up((servers as f64 * self.processors - self.background) / self.buyer_s)
    }
}

impl PlanAssumptions {
    pub(super) fn plan(self, figures: &CrowdFigures) -> OpeningPlan {
        let figures = if self.tour { figures.with_tour_purchases() } else { *figures };
        let figures = &self.adjust_to_holds(self.front.adjust(figures, self.over_s));
        let sized = self.shares.iter().map(|(region, share)| {
            self.size_region(*region, share + self.share_of_lost_region(*region), figures)
        });
        let regions: Vec<RegionSizing> = sized.collect();
        let redis_shards = regions.iter().map(|region| region.redis_shards).max().unwrap_or(1);
        OpeningPlan {
            regions,
            queue_shards: smallest_layout(|it| it.redis_shards >= redis_shards).queue_shards,
            orders: self.orders(),
            payments_s: self.payments_per_s.map(|per_s| self.orders() as f64 / per_s),
            provider_needs: self.provider_needs(),
            processor_time: self.processor_time(figures),
            assumptions: self,
        }
    }

    /// PostgreSQL's time in an opening follows the holds, because buyers wait in Redis. The queue
    /// lets it spread them over the whole arrival.
    fn adjust_to_holds(&self, mut figures: CrowdFigures) -> CrowdFigures {
        let hold_share = self.orders() as f64 / self.buyers as f64;
        figures.postgres.buyer_s *= hold_share / figures.hold_share;
        figures
    }

    fn orders(&self) -> u64 {
        round_up(self.tickets as f64 / self.tickets_per_order).min(self.buyers)
    }

    /// Whether fewer buyers than orders have arrived when all orders should be paid.
    pub(super) fn lacks_buyers_in_time(&self) -> bool {
        let (buyers, orders) = (self.buyers as f64, self.orders() as f64);
        self.within_s.is_some_and(|time_s| buyers * time_s < orders * self.over_s)
    }

    fn provider_needs(&self) -> Option<ProviderNeeds> {
        let payments = round_up(self.orders() as f64 / self.within_s?).max(1);
        let calls_per_s = round_up(payments as f64 / PAYMENTS_PART_MAX);
        Some(ProviderNeeds { calls_per_s, endpoint_calls_per_s: payments })
    }

    /// The remaining regions divide the buyers of the largest other one equally.
    fn share_of_lost_region(&self, region: RegionId) -> f64 {
        let others = self.shares.iter().filter(|(other, _)| **other != region);
        match others.map(|(_, share)| *share).reduce(f64::max) {
            Some(largest) if self.region_loss => largest / (self.shares.len() - 1) as f64,
            _ => 0.0,
        }
    }

    /// Polls that reach a region while all its buyers wait. Those behind more buyers than there are
    /// tickets have a slight chance.
    fn region_polls_per_s(&self, share: f64, figures: &CrowdFigures) -> f64 {
        let dates = f64::from(self.dates);
        let buyers = self.buyers as f64 * share / dates;
        let hopeful = buyers.min(POLL_FAR_POSITION.max(self.tickets as f64 / dates));
        let slight_per_s = 1e3 * (buyers - hopeful) / POLL_PAUSE_SLIGHT_MS;
        if let Some(visit) = figures.visit.filter(|_| self.front.cache) {
            return dates * (polls_per_s(hopeful) + slight_per_s * visit.uncached_share);
        }

        let soon = buyers.min(self.orders() as f64 / dates);
        let soon_per_s = 1e3 * soon / PROGRESS_PAUSE_MS;
        dates * (soon_per_s + polls_per_s(hopeful) - polls_per_s(soon) + slight_per_s)
    }

    fn size_region(&self, region: RegionId, share: f64, figures: &CrowdFigures) -> RegionSizing {
        let buyers = self.buyers as f64 * share;
        let (joins, polls) = (buyers / self.over_s, self.region_polls_per_s(share, figures));
        let payments_max = self.payments_per_s.unwrap_or(f64::INFINITY);
        let paying_s = self.within_s.unwrap_or(PAYING_TIME_S);
        let purchases = (self.orders() as f64 / paying_s).min(payments_max) * share;
        let load = |costs: ServerCosts, processors: u64| PeakLoad {
            buyer_s: costs.buyer_s,
            background: polls * costs.poll_s + purchases.min(joins) * costs.purchase_s,
            processors: processors as f64,
        };

        let node = load(figures.nodes, self.processors);
        let redis = load(figures.redis, 1);
        let node_orders = purchases.min(joins) / node.servers(joins, self.utilisation) as f64;
        let tour = figures.tour.filter(|_| self.tour);
        let mut postgres = figures.postgres;
        postgres.purchase_s *= tour.map_or(1.0, |tour| tour.database_share_at(node_orders));
        let database = load(postgres, self.database_processors);
        let proxy = load(figures.proxies.unwrap_or_default(), self.processors);

        let servers = |load: PeakLoad| load.servers(joins, self.utilisation);
        let layout = smallest_layout(|it| it.processors >= servers(redis));
        // A region has one Redis Cluster and one database.
        let clusters = servers(redis).div_ceil(layout.processors);
        let databases = servers(database).max(clusters);
        let connections = if self.front.cache { 0 } else { round_up(buyers) };
        let (nodes, proxies) = match self.front.tls {
            TlsEndpoint::Haproxy => {
                let kept = PROXY_CONNECTIONS_MAX * PROXY_CROWDED_PERCENT / 100;
                (servers(node), servers(proxy).max(connections.div_ceil(kept)))
            }
            TlsEndpoint::Node => (servers(node).max(connections.div_ceil(NODE_BUYERS_MAX)), 0),
        };

        let redis = (redis, clusters * layout.processors);
        let parts = [(node, nodes), redis, (database, databases), (proxy, proxies)];
        let used = parts.iter().filter(|(_, servers)| *servers > 0);
        let capacity = used.map(|(load, servers)| load.joins_per_s_max(*servers)).min();

        let queue_bytes = buyers * figures.redis_per_buyer_bytes;
        RegionSizing {
            region,
            buyers: round_up(buyers),
            joins_per_s: round_up(joins),
            polls_per_s: round_up(polls),
            nodes: nodes + SPARE_SERVERS,
            proxies: if proxies > 0 { proxies + SPARE_SERVERS } else { 0 },
            redis_shards: clusters * layout.redis_shards,
            redis_memory_bytes: round_up(queue_bytes * REDIS_COPY_FACTOR),
            databases,
            max_connections: max_connections(nodes + SPARE_SERVERS),
            capacity_per_s: capacity.unwrap_or(1),
            queue_max: round_up(buyers / self.utilisation).max(QUEUE_MAX_DEFAULT),
        }
    }

    fn processor_time(&self, figures: &CrowdFigures) -> ExpectedProcessorTime {
        let servers = [figures.nodes, figures.redis, figures.postgres, figures.arbiters];
        let sum = |cost: fn(&ServerCosts) -> f64| servers.iter().map(cost).sum::<f64>();
        let buyers = self.buyers as f64;
        let polls: f64 = self.shares.values().map(|it| self.region_polls_per_s(*it, figures)).sum();
        ExpectedProcessorTime {
            arrival_s: buyers * sum(|costs| costs.buyer_s),
            arrival_proxies_s: buyers * figures.proxies.unwrap_or_default().buyer_s,
            purchases_s: self.orders() as f64 * sum(|costs| costs.purchase_s),
            waiting_minute_s: 60.0 * polls * sum(|costs| costs.poll_s),
        }
    }
}

/// The largest one, if none is enough.
fn smallest_layout(is_enough: impl Fn(&RedisLayout) -> bool) -> RedisLayout {
    let [smaller @ .., largest] = REDIS_LAYOUTS;
    smaller.into_iter().find(is_enough).unwrap_or(largest)
}

/// Payments that open each second under the provider's limits, while no refunds are due.
pub(super) fn payments_per_s(calls_per_s: u32, endpoint_calls_per_s: Option<u32>) -> f64 {
    let endpoint = endpoint_calls_per_s.unwrap_or(default_endpoint_calls_per_s(calls_per_s));
    (f64::from(calls_per_s) * PAYMENTS_PART_MAX).min(f64::from(endpoint))
}

/// The integral of 1 ÷ pause over all positions of a queue. The pause grows linearly at first.
pub(super) fn polls_per_s(waiting: f64) -> f64 {
    let growth_ms = (POLL_PAUSE_MAX_MS - POLL_PAUSE_MIN_MS) / POLL_FAR_POSITION;
    let last_pause_ms = POLL_PAUSE_MIN_MS + growth_ms * waiting.min(POLL_FAR_POSITION);
    1e3 * (last_pause_ms / POLL_PAUSE_MIN_MS).ln() / growth_ms + far_polls_per_s(waiting)
}

/// Polls of the buyers from the far position on.
fn far_polls_per_s(waiting: f64) -> f64 {
    1e3 * (waiting - POLL_FAR_POSITION).max(0.0) / POLL_PAUSE_MAX_MS
}

/// The Helm values have at least one node beside the allocators, and a rolling update runs a
/// quarter more nodes.
fn max_connections(nodes: u64) -> u64 {
    let nodes = nodes.max(ALLOCATOR_NODES + 1);
    let others = ALLOCATOR_NODES * ALLOCATOR_CONNECTIONS + OPERATOR_CONNECTIONS;
    (nodes + nodes.div_ceil(4)) * NODE_CONNECTIONS + others
}

/// Rounds up, but not for an error of floating-point arithmetic.
fn round_up(number: f64) -> u64 {
    (number - 1e-6).ceil() as u64
}
