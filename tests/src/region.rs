//! The database and the queue of a region without a node: connections to them, and the
//! definition of a test concert.

use harness::cluster::node_config::TEST_REDIS_TIMEOUT_MS;
use harness::local::LocalRedis;
use harness::local::postgres::DatabaseAddress;
use harness::local::testing::{TestDatabase, database_from};
use queue::{QueueConfig, Secret};
use region_api::wire::{ConcertDefinition, TierDefinition};
use region_api::{Currency, Money, RegionName, TierName, Timestamp};
use std::collections::BTreeSet;
use std::time::Duration;
use store::db::{Db, DbConfig};
use zeroize::Zeroizing;

/// Key in Redis with the marks of active concerts.
pub const MARKS_KEY: &str = "bq:active";

/// Name of the region in tests with a single region.
pub fn east() -> RegionName {
    RegionName::new("east").unwrap()
}

/// A node's configuration for a test database.
pub fn db_config(address: &DatabaseAddress) -> DbConfig {
    DbConfig {
        standby_hosts: Vec::new(),
        host: address.host.to_string(),
        port: address.port,
        user: address.user.clone(),
        database: address.database.clone(),
        password: Some(Zeroizing::new(address.password.clone())),
        authority: None,
        pool_size: 12,
    }
}

/// Opens a node's connection pool to a test database.
pub async fn connect(address: &DatabaseAddress) -> Db {
    Db::connect(&db_config(address)).await.unwrap()
}

/// A copy of a database that has had all migrations. `Db::migrate` still assigns it to a region.
pub async fn migrated_database() -> TestDatabase {
    let fill = |address: DatabaseAddress| async move {
        connect(&address).await.migrate(&east()).await.unwrap();
        address.connect().await.unwrap().batch_execute("DELETE FROM region").await
    };
    database_from(&format!("schema_{:016x}", store::migrate::fingerprint()), fill).await.unwrap()
}

/// A concert with the given numbers of tickets in tiers A, B and C, at 10 euros each.
pub fn definition(totals: &[u64], shards: u16) -> ConcertDefinition {
    let price = Money { amount: 1000, currency: Currency::new("EUR").unwrap() };
    let tier = |(index, &total): (usize, &u64)| {
        TierDefinition::new(TierName::new(["A", "B", "C"][index]).unwrap(), price, total)
    };
    let tiers = totals.iter().enumerate().map(tier).collect();
    ConcertDefinition {
        venue: "A hall".into(),
        shards: Some(shards),
        ..ConcertDefinition::new("A concert".into(), Timestamp::from_ms(1_000), tiers)
    }
}

/// A node's configuration for a test Redis.
pub fn queue_config(redis: &LocalRedis) -> QueueConfig {
    let mut config = QueueConfig::single(redis.url());
    config.password = Some(Secret::new(redis.password().to_owned()));
    config.response_timeout = Duration::from_millis(TEST_REDIS_TIMEOUT_MS);
    config
}

/// Ids of the concerts that are marked as active.
pub async fn marked_concerts(redis: &LocalRedis) -> BTreeSet<i32> {
    let mut connection = redis.connect().await.unwrap();
    redis::cmd("ZRANGE").arg(&[MARKS_KEY, "0", "-1"]).query_async(&mut connection).await.unwrap()
}
