//! Converts a database that the programs of release afaddab wrote, as a role without privileges.

use super::*;
use local::servers::redis_cluster::ask;
use local::servers::{LocalRedis, testing};
use queue::{ConcertQueue, QueueItem, Secret};
use region_api::{TierPreferences, UserHash};
use store::db::{Db, DbConfig, to_u64};
use uuid::Uuid;

const DUMP: &str = "../../tests/releases/afaddab/data/east/postgres.sql";
const SPRING: ConcertQueue = ConcertQueue { concert_id: 1, shards: 1 };

struct TestedRegion {
    data: RegionData,
    client: Client,
    redis: LocalRedis,
    database: testing::TestDatabase,
}

impl TestedRegion {
    async fn start() -> Self {
        let database = testing::database().await.unwrap();
        let client = database.connect().await.unwrap();
        let dump = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(DUMP));
        client.batch_execute(&dump.unwrap()).await.unwrap();
        client.batch_execute("RESET ALL").await.unwrap();

        let redis = testing::redis().await.unwrap();
        let password = Some(Secret::new(redis.password().to_owned()));
        let response_timeout = limits::SERVER_TIMEOUT;
        let data = RegionData {
            region: RegionName::new("east").unwrap(),
            postgres: database.address().config(),
            redis: QueueConfig { password, response_timeout, ..QueueConfig::single(redis.url()) },
        };
        Self { data, client, redis, database }
    }

    async fn convert(&self) -> Result<()> {
        let master = MasterKeys::new(&[1, 2, 3, 4, 5].map(|byte| [byte; 32])).unwrap();
        self.data.convert(&master).await
    }

    async fn execute(&self, sql: &str) {
        self.client.batch_execute(sql).await.unwrap();
    }

    async fn select(&self, value: &str) -> String {
        let select = format!("SELECT (SELECT {value})::text");
        self.client.query_one(select.as_str(), &[]).await.unwrap().get(0)
    }

    async fn connect_as_node(&self) -> Db {
        let address = self.database.address().clone();
        let config = DbConfig {
            host: address.host.to_string(),
            standby_hosts: Vec::new(),
            port: address.port,
            user: address.user,
            database: address.database,
            password: Some(address.password.into()),
            authority: None,
            pool_size: 2,
        };
        Db::connect(&config).await.unwrap()
    }
}

#[tokio::test]
async fn rows_and_identity_survive_and_every_step_can_be_repeated() {
    let region = TestedRegion::start().await;
    let data = &region.data;
    let (counts, tickets) = (data.row_counts().await.unwrap(), data.tickets().await.unwrap());
    assert_eq!(tickets.len() as u64, counts["ticket"]);
    let identity = region.select("database_identity()").await;
    assert!(data.remove_old_data().await.is_err());

    for _ in 0..2 {
        region.convert().await.unwrap();
        assert_eq!(data.stage().await.unwrap(), ConversionStage::Converted);
    }
    region.connect_as_node().await.migrate(&data.region).await.unwrap();
    assert_eq!(data.tickets().await.unwrap(), tickets);

    region.execute("CREATE VIEW own_report AS TABLE afaddab.ticket").await;
    let error = format!("{:#}", data.remove_old_data().await.unwrap_err());
    assert!(error.contains("own_report"), "{error}");
    region.execute("DROP VIEW own_report").await;

    for _ in 0..2 {
        data.remove_old_data().await.unwrap();
        assert_eq!(data.stage().await.unwrap(), ConversionStage::Finished);
    }
    assert_eq!(data.row_counts().await.unwrap(), counts);
    assert_eq!(region.select("database_identity()").await, identity);
}

#[tokio::test]
async fn new_columns_are_computed_and_effects_on_buyers_are_announced() {
    let region = TestedRegion::start().await;
    assert!(region.data.notices().await.unwrap().is_empty());
    let changes = "
        UPDATE concert SET cancelled_at = now() WHERE concert = 'past';
        UPDATE concert SET starts_at = now(), max_per_order = 1, version = 3 WHERE concert_id = 1";
    region.execute(changes).await;
    let notices = region.data.notices().await.unwrap().join("\n");
    assert!(notices.contains("past is cancelled") && notices.contains("of spring"), "{notices}");

    region.convert().await.unwrap();
    for condition in [
        "concert = 'past' FROM concert WHERE voiding_due_at IS NOT NULL",
        "has_queue AND sale_closes_at = starts_at FROM concert WHERE concert = 'spring'",
        "max_per_order = 2 FROM former_limits",
        "bool_and((refunded_tickets = quantity) = (state = 'refunded')) FROM reservation",
        "bool_and((refund_id IS NOT NULL) = (status = 'void')) FROM ticket",
        "count(DISTINCT changed_in) = count(DISTINCT (concert_id, entry)) FROM ticket",
        "count(checkout_url) = 0 FROM payment",
        "bool_and(held_at BETWEEN began_at AND ended_at) FROM reservation, unchecked_region",
        "nextval('ledger_ledger_id_seq') > max(ledger_id) FROM ledger",
    ] {
        assert_eq!(region.select(condition).await, "true", "{condition}");
    }
}

#[tokio::test]
async fn a_failed_or_refused_conversion_leaves_the_old_database() {
    let mut region = TestedRegion::start().await;
    let counts = region.data.row_counts().await.unwrap();
    // The copy fails at its last table.
    region.execute("UPDATE operator_act SET what = '{}'").await;
    let error = format!("{:#}", region.convert().await.unwrap_err());
    assert!(error.contains("operator_action"), "{error}");

    let node = region.connect_as_node().await;
    let error = node.migrate(&region.data.region).await.unwrap_err().to_string();
    assert!(error.contains("ops upgrade") && !error.contains("wipe"), "{error}");

    region.execute("UPDATE refund SET done_at = NULL").await;
    let error = region.convert().await.unwrap_err().to_string();
    assert!(error.contains("stop all nodes") && error.contains("refunds are under way"), "{error}");
    assert_eq!(region.data.stage().await.unwrap(), ConversionStage::Old);
    assert_eq!(region.data.row_counts().await.unwrap(), counts);

    region.data.region = RegionName::new("west").unwrap();
    let error = region.convert().await.unwrap_err().to_string();
    assert!(error.contains("database of region east"), "{error}");
}

#[tokio::test]
async fn queued_buyers_and_the_noted_commit_sequence_are_kept() {
    let region = TestedRegion::start().await;
    let second_generation = "
        UPDATE queue_generation SET lost_at = now(), survived_seq = 0 WHERE concert_id = 1;
        INSERT INTO queue_generation VALUES (1, 0, 2)";
    region.execute(second_generation).await;
    let queue = region.data.connect_queue().await.unwrap();
    queue.begin_generation(SPRING, 0, 2).await.unwrap();
    let user = UserHash([7; 16]);
    let item = QueueItem {
        user,
        request_id: Uuid::nil(),
        quantity: 1,
        tiers: TierPreferences::from([0]),
        any_quantity: false,
        identity: None,
    };
    let entry = queue.join(SPRING, item).await.unwrap().entry;
    let mut redis = region.redis.connect().await.unwrap();
    let _: () = ask(&mut redis, &["SET", "bq{1}book", "9"]).await.unwrap();

    let concerts = region.data.concerts().await.unwrap();
    assert_eq!(concerts[0].owners.last(), Some(&(to_u64(entry.to_i64()), user)));

    region.convert().await.unwrap();
    region.data.remove_old_data().await.unwrap();
    assert_eq!(queue.noted_commit_seq(SPRING).await.unwrap(), Some(9));
    assert_eq!(queue.active_concerts().await.unwrap().len(), 3, "all but the closed concert");
    assert!(!ask::<bool>(&mut redis, &["EXISTS", "bq{1}book"]).await.unwrap());
}
