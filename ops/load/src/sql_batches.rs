//! A baseline of `bench allocate`: writes the rows of the allocator's batches with pipelined binary
//! `COPY`, as the allocator does, but reads no queue and decides nothing.

use anyhow::Result;
use futures::future::BoxFuture;
use std::ops::Range;
use std::pin::pin;
use std::time::{Duration, Instant, SystemTime};
use tokio_postgres::binary_copy::BinaryCopyInWriter;
use tokio_postgres::types::{ToSql, Type};
use tokio_postgres::{Client, Error, Statement, Transaction};
use uuid::Uuid;

/// Orders per batch, as in the allocator.
const BATCH: i64 = 2_000;

const LOCK: &str = "UPDATE concert_lock SET commit_seq = commit_seq + 1 WHERE concert_id = $1";
const COUNT: &str = "UPDATE quota SET held_in = held_in + $2 WHERE concert_id = $1 AND tier = 0";
const COPY_LEDGER: &str =
    "COPY ledger (concert_id, commit_seq, kind, tier, entry, tickets) FROM STDIN BINARY";
const COPY_HOLDS: &str = "COPY reservation (concert_id, entry, user_hash, request_id, arrival_ms, \
     state, tier, quantity, amount, held_at, hold_expires_at, commit_seq) FROM STDIN BINARY";

/// Writes holds of one ticket each in the concert's first tier. Returns the holds per second.
pub fn write_batches(mut sql: Client, concert: i32, holds: i64) -> BoxFuture<'static, Result<f64>> {
    Box::pin(async move {
        let (lock, count) = (sql.prepare(LOCK).await?, sql.prepare(COUNT).await?);
        let (ledger, orders) = (sql.prepare(COPY_LEDGER).await?, sql.prepare(COPY_HOLDS).await?);
        let held: [&(dyn ToSql + Sync); 2] = [&concert, &BATCH];

        let (started, batches) = (Instant::now(), holds / BATCH);
        for commit_seq in 1..=batches {
            let batch = GeneratedBatch { sql: sql.transaction().await?, concert, commit_seq };
            futures::try_join!(
                batch.sql.execute(&lock, &held[..1]),
                batch.sql.execute(&count, &held),
                batch.copy_ledger(&ledger),
                batch.copy_holds(&orders),
            )?;
            batch.sql.commit().await?;
        }
        Ok((batches * BATCH) as f64 / started.elapsed().as_secs_f64())
    })
}

struct GeneratedBatch<'a> {
    sql: Transaction<'a>,
    concert: i32,
    commit_seq: i64,
}

impl GeneratedBatch<'_> {
    fn entries(&self) -> Range<i64> {
        (self.commit_seq - 1) * BATCH..self.commit_seq * BATCH
    }

    async fn copy_ledger(&self, copy: &Statement) -> Result<u64, Error> {
        // The binary form of an enum is that of its name.
        let types = [Type::INT4, Type::INT8, Type::TEXT, Type::INT2, Type::INT8, Type::INT4];
        let mut rows = pin!(BinaryCopyInWriter::new(self.sql.copy_in(copy).await?, &types));
        for entry in self.entries() {
            let row: [&(dyn ToSql + Sync); _] =
                [&self.concert, &self.commit_seq, &"hold", &0_i16, &entry, &1_i32];
            rows.as_mut().write(&row).await?;
        }
        rows.finish().await
    }

    async fn copy_holds(&self, copy: &Statement) -> Result<u64, Error> {
        let request = [Type::INT4, Type::INT8, Type::UUID, Type::UUID, Type::INT8, Type::TEXT];
        let hold =
            [Type::INT2, Type::INT2, Type::INT8, Type::TIMESTAMPTZ, Type::TIMESTAMPTZ, Type::INT8];
        let types = [request, hold].concat();
        let mut rows = pin!(BinaryCopyInWriter::new(self.sql.copy_in(copy).await?, &types));

        let now = SystemTime::now();
        let expiry = now + Duration::from_mins(10);
        for entry in self.entries() {
            // Unlike `Uuid::new_v4`, this makes no system call.
            let [user, id] = rand::random::<[u128; 2]>().map(Uuid::from_u128);
            let row: [[&(dyn ToSql + Sync); _]; _] = [
                [&self.concert, &entry, &user, &id, &0_i64, &"held"],
                [&0_i16, &1_i16, &1_i64, &now, &expiry, &self.commit_seq],
            ];
            rows.as_mut().write(row.as_flattened()).await?;
        }
        rows.finish().await
    }
}
