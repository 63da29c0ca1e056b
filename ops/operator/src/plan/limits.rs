//! Limits and assumptions of a plan, each with its reason. A test compares those that repeat a
//! server's value with their source, because this crate uses no server's code.

/// A file of figures: far more than all benches print together.
pub(super) const FIGURES_MAX_BYTES: u64 = 1024 * 1024;
/// One cost, in µs or bytes. A larger one is a mistake, and could overflow the counts.
pub(super) const FIGURE_MAX: f64 = 1e7;
/// Buyers or tickets: more than there are people.
pub(super) const COUNT_MAX: u64 = 10_000_000_000;
/// Planned load in percent. Above it, the edges send buyers away (`spill.high_water`).
pub(super) const UTILISATION_MAX: u64 = 90;

/// Pause between polls at the head of the queue, as in `sale::waiting`.
pub(super) const POLL_PAUSE_MIN_MS: f64 = 5_000.0;
/// Pause between polls far back.
pub(super) const POLL_PAUSE_MAX_MS: f64 = 30_000.0;
/// Position from which the pause is the longest.
pub(super) const POLL_FAR_POSITION: f64 = 50_000.0;
/// Pause of a buyer far back whose chance is slight.
pub(super) const POLL_PAUSE_SLIGHT_MS: f64 = 2.0 * POLL_PAUSE_MAX_MS;
/// Pause between readings of the queue's shared document, for a buyer who may get a hold soon.
pub(super) const PROGRESS_PAUSE_MS: f64 = 4_000.0;
/// Assumed time before the opening over which prepared buyers load the concert's page.
pub(super) const PREPARING_TIME_S: f64 = 300.0;
/// Time for the shop to show its key. A plan is often made before the shop runs.
pub(super) const SHOP_TIMEOUT_S: u64 = 3;

/// Part of the provider's calls that open payments, as in `store::payment_pace`.
pub(super) const PAYMENTS_PART_MAX: f64 = 0.5;
/// Stripe's limit for live accounts, as an example where no limit is given.
pub(super) const STRIPE_CALLS_PER_S: u32 = 100;
/// Assumed time over which buyers pay who got their holds at once: they have to enter a card.
pub(super) const PAYING_TIME_S: f64 = 60.0;

/// Further nodes, and further proxies, of a region: one may fail during the opening.
pub(super) const SPARE_SERVERS: u64 = 1;
/// Nodes with all roles. The second one takes over from the first.
pub(super) const ALLOCATOR_NODES: u64 = 2;
/// Default of `haproxy.connections_max`.
pub(super) const PROXY_CONNECTIONS_MAX: u64 = 100_000;
/// Share of them from which a proxy closes the connections of waiting buyers.
pub(super) const PROXY_CROWDED_PERCENT: u64 = 90;
/// Default of `public.limits.connections_max`.
pub(super) const NODE_BUYERS_MAX: u64 = 65_536;
/// Default of `intake.queue_max`. A plan never lowers it, because all concerts share it.
pub(super) const QUEUE_MAX_DEFAULT: u64 = 10_000_000;

/// A size of Redis that suits a concert's queue.
pub(super) struct RedisLayout {
    pub(super) redis_shards: u64,
    pub(super) queue_shards: u64,
    /// Processors that the queue uses when its fullest Redis shard uses one.
    pub(super) processors: u64,
}

/// The CRC16 of a cluster puts the similar names of queue shards close together, so other sizes
/// gain little. The worst of concerts 1 to 300, with equal ranges of slots.
pub(super) const REDIS_LAYOUTS: [RedisLayout; 4] = [
    RedisLayout { redis_shards: 1, queue_shards: 8, processors: 1 },
    RedisLayout { redis_shards: 4, queue_shards: 8, processors: 4 },
    RedisLayout { redis_shards: 8, queue_shards: 80, processors: 6 },
    RedisLayout { redis_shards: 16, queue_shards: 80, processors: 10 },
];
/// Redis needs up to twice its memory while it is copied.
pub(super) const REDIS_COPY_FACTOR: f64 = 2.0;

/// A node's connections to PostgreSQL: the default of `postgres.pool_size`, and 4 outside the pool.
pub(super) const NODE_CONNECTIONS: u64 = 20;
/// Further connections of a node with the role `allocator`.
pub(super) const ALLOCATOR_CONNECTIONS: u64 = 16;
/// Connections for migrations, backups and superusers.
pub(super) const OPERATOR_CONNECTIONS: u64 = 10;
/// Part of PostgreSQL's time in the tour that full batches do not save. The rows alone need less,
/// but work for each concert keeps its small batches.
pub(super) const ROWS_SHARE: f64 = 0.5;
