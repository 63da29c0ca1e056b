//! Converts the PostgreSQL database and the Redis queue of one region of release afaddab.
//!
//! Invariant: the database alone says how far the conversion is. Each step first makes repeatable
//! changes in Redis and then commits one transaction, so it can be repeated after a crash.

mod addresses;
mod limits;
mod old_rows;
mod schema;

use addresses::StorageAddresses;
use anyhow::{Context as _, Result, bail, ensure};
use old_rows::OldConcertRow;
use queue::{Queue, QueueConfig};
use region_api::legacy::ConvertedConcert;
use region_api::{KeyPurpose, MasterKeys, RegionName, TicketCode};
use std::collections::BTreeMap;
use std::path::Path;
use store::db::DbError;
use store::migrate::legacy::{lock_schema, needs_conversion};
use tokio_postgres::{Client, NoTls};

const OBSTACLES: &str = include_str!("region_data/obstacles.sql");
const NOTICES: &str = include_str!("region_data/notices.sql");

/// How far the conversion of a region is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConversionStage {
    /// Only nodes of release afaddab can use the data.
    Old,
    /// Only newer nodes can use it. The old tables are kept.
    Converted,
    /// No old tables are left.
    Finished,
}

/// The database and the queue of a region. Each method opens its own connections.
pub(crate) struct RegionData {
    pub(crate) region: RegionName,
    postgres: tokio_postgres::Config,
    redis: QueueConfig,
}

impl RegionData {
    /// Reads the configuration of one of the region's nodes, and the passwords that it names.
    pub(crate) fn open(old_node_config: &Path) -> Result<Self> {
        let read = || -> Result<Self> {
            let text = std::fs::read_to_string(old_node_config)?;
            let addresses = StorageAddresses::parse(&text, |name| std::env::var(name).ok())?;
            let (postgres, redis) = (addresses.postgres()?, addresses.redis()?);
            Ok(Self { region: addresses.region, postgres, redis })
        };
        read().with_context(|| format!("reading {}", old_node_config.display()))
    }

    pub(crate) async fn stage(&self) -> Result<ConversionStage> {
        self.read_stage(&self.connect().await?).await
    }

    /// Reasons why the region cannot be converted now, each with its remedy.
    pub(crate) async fn obstacles(&self) -> Result<Vec<String>> {
        let client = self.connect().await?;
        // A dry run also has to find a wrong address of Redis.
        self.connect_queue().await?;
        self.read_sentences(&client, OBSTACLES).await
    }

    /// Effects of the conversion on buyers, which the operator should know before it.
    pub(crate) async fn notices(&self) -> Result<Vec<String>> {
        self.read_sentences(&self.connect().await?, NOTICES).await
    }

    /// Rows of the tables that are in use, by their new names.
    pub(crate) async fn row_counts(&self) -> Result<BTreeMap<String, u64>> {
        let client = self.connect().await?;
        let is_old = self.read_stage(&client).await? == ConversionStage::Old;
        let mut counts = BTreeMap::new();
        for (old, new) in schema::TABLES {
            let rows = schema::count_rows(&client, if is_old { old } else { new }).await?;
            counts.insert(new.to_owned(), rows);
        }
        Ok(counts)
    }

    /// The tickets that release afaddab issued. Includes void ones, which are not forged.
    pub(crate) async fn tickets(&self) -> Result<Vec<TicketCode>> {
        let client = self.connect_to_old_tables().await?;
        let mut tickets = Vec::new();
        for concert in OldConcertRow::load_all(&client).await? {
            tickets.extend(concert.tickets(&client, &self.region).await?);
        }
        Ok(tickets)
    }

    /// The reservations that release afaddab accepted. Exact until a new node uses the queue.
    pub(crate) async fn concerts(&self) -> Result<Vec<ConvertedConcert>> {
        let (client, queue) = (self.connect_to_old_tables().await?, self.connect_queue().await?);
        let mut concerts = Vec::new();
        for concert in OldConcertRow::load_all(&client).await? {
            concerts.push(concert.reservations(&client, &queue, &self.region).await?);
        }
        Ok(concerts)
    }

    /// Converts queue and database, unless that is done. `master` has the old keys for hashes.
    pub(crate) async fn convert(&self, master: &MasterKeys) -> Result<()> {
        let mut client = self.connect().await?;
        lock_schema(&client).await?;
        if self.read_stage(&client).await? != ConversionStage::Old {
            return Ok(());
        }
        let obstacles = self.read_sentences(&client, OBSTACLES).await?;
        ensure!(obstacles.is_empty(), "{}", obstacles.join("\n"));

        let queue = self.connect_queue().await?;
        for concert in OldConcertRow::load_all(&client).await? {
            queue::legacy::copy_commit_seq(&queue, concert.queue).await?;
            // Allocators look only at marked queues, and remove the marks of idle ones.
            if concert.is_on_sale {
                queue.mark_active(concert.queue.concert_id).await?;
            }
        }

        let converted = schema::convert(&mut client, master.keys.current(KeyPurpose::User)).await;
        converted.with_context(|| {
            format!("converting the database of region {}, which can be repeated", self.region)
        })
    }

    /// Removes the old tables, keys and functions, unless that is done. Nodes may be running.
    pub(crate) async fn remove_old_data(&self) -> Result<()> {
        let region = &self.region;
        match self.stage().await? {
            ConversionStage::Old => bail!("region {region} is not converted yet"),
            ConversionStage::Converted => {}
            ConversionStage::Finished => return Ok(()),
        }

        let mut client = self.connect_to_old_tables().await?;
        let concerts = OldConcertRow::load_all(&client).await?;
        let ids: Vec<i32> = concerts.iter().map(|concert| concert.queue.concert_id).collect();
        queue::legacy::remove_old_names(&self.connect_queue().await?, &ids).await?;

        let dropped = schema::drop_old(&mut client).await;
        dropped.with_context(|| format!("removing the schema `afaddab` of region {region}"))
    }

    async fn connect(&self) -> Result<Client> {
        let connected = self.postgres.connect(NoTls).await;
        let (client, connection) = connected
            .with_context(|| format!("connecting to PostgreSQL of region {}", self.region))?;
        tokio::spawn(connection);
        Ok(client)
    }

    /// Opens a connection on which the names of tables mean the old ones.
    async fn connect_to_old_tables(&self) -> Result<Client> {
        let client = self.connect().await?;
        match self.read_stage(&client).await? {
            ConversionStage::Old => {}
            ConversionStage::Converted => client.batch_execute("SET search_path = afaddab").await?,
            ConversionStage::Finished => {
                bail!("region {} has no data of release afaddab", self.region)
            }
        }
        Ok(client)
    }

    /// Unlike [`Queue::connect`], accepts unsafe settings: the new configuration decides on them.
    async fn connect_queue(&self) -> Result<Queue> {
        let action = || format!("connecting to Redis of region {}", self.region);
        let queue = Queue::start(&self.redis).await.with_context(action)?;
        if let Some(server) = queue.health().servers.into_iter().find(|server| !server.up) {
            bail!("{}: {}", action(), server.note.unwrap_or(server.address));
        }
        Ok(queue)
    }

    /// Also checks that the database is this region's.
    async fn read_stage(&self, client: &Client) -> Result<ConversionStage> {
        let region = &self.region;
        let select = "SELECT region, to_regclass('afaddab.book') IS NOT NULL FROM region";
        let row = client.query_one(select, &[]).await.with_context(|| {
            format!("found no data of region {region}; check `postgres.database`")
        })?;
        let (found, has_old_tables): (&str, bool) = (row.get(0), row.get(1));
        ensure!(
            found == region.as_str(),
            "the configuration of region {region} names the database of region {found}"
        );

        match needs_conversion(client).await {
            Ok(true) => Ok(ConversionStage::Old),
            Ok(false) if has_old_tables => Ok(ConversionStage::Converted),
            Ok(false) => Ok(ConversionStage::Finished),
            Err(DbError::UnreleasedSchema) => bail!(
                "the database of region {region} has the schema of no release; if it is older \
                 than release afaddab, start a node of that release on it first"
            ),
            Err(error) => bail!("region {region}: {error}"),
        }
    }

    /// Runs a query that returns sentences about an unconverted database.
    async fn read_sentences(&self, client: &Client, query: &str) -> Result<Vec<String>> {
        if self.read_stage(client).await? != ConversionStage::Old {
            return Ok(Vec::new());
        }
        let rows = client.query(query, &[]).await?;
        let sentences = rows.iter().map(|row| row.get::<_, &str>(0));
        Ok(sentences.map(|sentence| format!("region {}: {sentence}", self.region)).collect())
    }
}

#[cfg(test)]
mod tests;
