//! Reads from the tables of release afaddab which tickets and reservations exist.

use super::limits::ENTRIES_PER_READ;
use anyhow::Result;
use queue::{ConcertQueue, Queue};
use region_api::legacy::ConvertedConcert;
use region_api::{ConcertName, RegionName, TicketCode, TierName, UserHash};
use store::db::{ReadColumns as _, to_u64};
use tokio_postgres::Client;
use uuid::Uuid;

const CONCERTS: &str = "
SELECT concert_id, concert, shards,
       closed_at IS NULL AND concert_id IN (SELECT concert_id FROM queue_generation) AS is_on_sale
FROM concert ORDER BY concert_id";

const TICKETS: &str = "
SELECT ticket_id, name, holder_hash FROM ticket JOIN tier USING (concert_id, tier)
WHERE concert_id = $1 ORDER BY entry, number";

const OWNERS: &str = "
SELECT entry, user_hash FROM reservation WHERE concert_id = $1
UNION ALL SELECT entry, user_hash FROM waiting WHERE concert_id = $1";

const REJECTED: &str = "
SELECT DISTINCT base + from_seq AS first_entry, base + to_seq AS last_entry
FROM rejected_range, LATERAL (SELECT (shard::bigint << 52) + (generation::bigint << 40)) b (base)
WHERE concert_id = $1 ORDER BY 1, 2";

const CURSORS: &str = "
SELECT shard, generation, cursor_seq FROM queue_generation WHERE concert_id = $1";

/// A concert in the old tables.
pub(super) struct OldConcertRow {
    name: ConcertName,
    pub(super) queue: ConcertQueue,
    /// Whether buyers may be waiting.
    pub(super) is_on_sale: bool,
}

impl OldConcertRow {
    pub(super) async fn load_all(client: &Client) -> Result<Vec<Self>> {
        let mut concerts = Vec::new();
        for row in client.query(CONCERTS, &[]).await? {
            let (concert_id, shards) = (row.get("concert_id"), row.small("shards"));
            concerts.push(Self {
                name: ConcertName::new(row.get("concert"))?,
                queue: ConcertQueue { concert_id, shards },
                is_on_sale: row.get("is_on_sale"),
            });
        }
        Ok(concerts)
    }

    pub(super) async fn tickets(
        &self,
        client: &Client,
        region: &RegionName,
    ) -> Result<Vec<TicketCode>> {
        let mut tickets = Vec::new();
        for row in client.query(TICKETS, &[&self.queue.concert_id]).await? {
            tickets.push(TicketCode {
                region: region.clone(),
                ticket: row.get("ticket_id"),
                concert: self.name.clone(),
                tier: TierName::new(row.get("name"))?,
                holder: row.get::<_, Uuid>("holder_hash").into_bytes(),
            });
        }
        Ok(tickets)
    }

    pub(super) async fn reservations(
        &self,
        client: &Client,
        queue: &Queue,
        region: &RegionName,
    ) -> Result<ConvertedConcert> {
        let mut owners = self.queued_owners(client, queue).await?;
        let decided = client.query(OWNERS, &[&self.queue.concert_id]).await?;
        owners.extend(decided.iter().map(|row| (row.number("entry"), row.user())));
        owners.sort_unstable_by_key(|(entry, user)| (*entry, user.0));
        owners.dedup();

        let ranges = client.query(REJECTED, &[&self.queue.concert_id]).await?;
        let ranges = ranges.iter().map(|row| row.number("first_entry")..=row.number("last_entry"));
        let (region, concert) = (region.clone(), self.name.clone());
        Ok(ConvertedConcert { region, concert, owners, rejected: ranges.collect() })
    }

    /// The entries beyond the cursors, also those that survived of a lost generation.
    async fn queued_owners(&self, client: &Client, queue: &Queue) -> Result<Vec<(u64, UserHash)>> {
        let mut owners = Vec::new();
        for row in client.query(CURSORS, &[&self.queue.concert_id]).await? {
            let (shard, generation) = (row.small("shard"), row.small("generation"));
            let mut next = Some(row.number("cursor_seq"));
            while let Some(after) = next {
                let page =
                    queue.read_entries(self.queue, shard, generation, after, ENTRIES_PER_READ);
                let page = page.await?;
                owners.extend(page.iter().map(|it| (to_u64(it.entry.to_i64()), it.item.user)));
                next = page.last().map(|last| last.entry.sequence());
            }
        }
        Ok(owners)
    }
}
