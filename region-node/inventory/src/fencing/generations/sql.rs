//! Queue generations as recorded in the database. They are recorded here first and begun in Redis
//! afterwards.

use foldhash::HashMap;
use queue::ShardState;
use region_api::Entry;
use store::concerts::snapshot::QueueGeneration;
use store::db::{Db, DbError, ReadColumns as _, query_each_concert, to_i16, to_i64, to_smallints};
use tokio_postgres::Row;

/// Loads all generations of a concert, by shard and number.
pub async fn load(db: &Db, concert_id: i32) -> Result<Vec<QueueGeneration>, DbError> {
    let rows = db.query(store::concerts::snapshot::GENERATIONS, &[&concert_id]).await?;
    Ok(rows.iter().map(QueueGeneration::read).collect())
}

/// Like [`load`], for several concerts. Those without a queue are missing.
pub async fn load_each(
    db: &Db,
    ids: &[i32],
) -> Result<HashMap<i32, Vec<QueueGeneration>>, DbError> {
    let client = db.client().await?;
    let rows = query_each_concert(&client, store::concerts::snapshot::GENERATIONS, &[&ids]).await?;
    let read = |rows: Vec<Row>| rows.iter().map(QueueGeneration::read).collect();
    Ok(rows.into_iter().map(|(id, rows)| (id, read(rows))).collect())
}

/// Records the first generation of these shards. Returns the shards for which this call did so.
pub(crate) async fn record_first(
    db: &Db,
    concert_id: i32,
    shards: &[u16],
) -> Result<Vec<u16>, DbError> {
    let insert = "WITH noted AS (
                      UPDATE concert SET has_queue = true WHERE concert_id = $1 AND NOT has_queue
                  )
                  INSERT INTO queue_generation (concert_id, shard, generation)
                  SELECT $1, unnest($2::smallint[]), 1 ON CONFLICT DO NOTHING RETURNING shard";
    let rows = db.query(insert, &[&concert_id, &to_smallints(shards)]).await?;
    Ok(rows.iter().map(|row| row.small("shard")).collect())
}

/// Records that Redis lost generation `lost` except for its entries up to `survived_seq`, and that
/// the next generation begins. Returns the current generation, whichever node recorded it; `None`
/// if all generation numbers are used up.
pub(crate) async fn record_loss(
    db: &Db,
    concert_id: i32,
    shard: u16,
    lost: u16,
    survived_seq: u64,
) -> Result<Option<u16>, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let shard = to_i16(shard);
    let end =
        "UPDATE queue_generation SET lost_at = now(), survived_seq = greatest($4, cursor_seq),
                   tail_seq = greatest(tail_seq, $4)
               WHERE concert_id = $1 AND shard = $2 AND generation = $3 AND lost_at IS NULL";
    let ended =
        tx.execute(end, &[&concert_id, &shard, &to_i16(lost), &to_i64(survived_seq)]).await?;
    if ended == 1 {
        if lost >= Entry::GENERATION_MAX {
            return Ok(None);
        }
        let begin =
            "INSERT INTO queue_generation (concert_id, shard, generation) VALUES ($1, $2, $3)";
        tx.execute(begin, &[&concert_id, &shard, &to_i16(lost + 1)]).await?;
    }
    let current = "SELECT generation FROM queue_generation
                   WHERE concert_id = $1 AND shard = $2 AND lost_at IS NULL";
    let current = tx.query_one(current, &[&concert_id, &shard]).await?;
    tx.commit().await?;
    Ok(Some(current.small("generation")))
}

/// Records the last sequence numbers that Redis has assigned. If it returns with fewer entries, the
/// loss is noticed, also by nodes that have not seen them.
pub(crate) async fn note_tails(
    db: &Db,
    concert_id: i32,
    tails: impl Iterator<Item = ShardState>,
) -> Result<(), DbError> {
    let (mut shards, mut generations, mut last) = (Vec::new(), Vec::new(), Vec::new());
    for tail in tails {
        shards.push(to_i16(tail.shard));
        generations.push(to_i16(tail.generation));
        last.push(to_i64(tail.tail_seq));
    }
    if shards.is_empty() {
        return Ok(());
    }
    let update = "UPDATE queue_generation g SET tail_seq = t.tail_seq
                  FROM unnest($2::smallint[], $3::smallint[], $4::bigint[])
                      t (shard, generation, tail_seq)
                  WHERE g.concert_id = $1 AND g.shard = t.shard AND g.generation = t.generation
                      AND g.tail_seq < t.tail_seq";
    db.execute(update, &[&concert_id, &shards, &generations, &last]).await?;
    Ok(())
}

/// Records that more of a lost generation survived than was known before.
pub(crate) async fn raise_survived(
    db: &Db,
    concert_id: i32,
    shard: u16,
    generation: u16,
    survived_seq: u64,
) -> Result<(), DbError> {
    let update = "UPDATE queue_generation SET survived_seq = $4, tail_seq = greatest(tail_seq, $4)
                  WHERE concert_id = $1 AND shard = $2 AND generation = $3 AND survived_seq < $4";
    let (shard, generation, survived_seq) =
        (to_i16(shard), to_i16(generation), to_i64(survived_seq));
    db.execute(update, &[&concert_id, &shard, &generation, &survived_seq]).await?;
    Ok(())
}
