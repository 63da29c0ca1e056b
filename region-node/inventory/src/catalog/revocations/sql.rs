//! Revoked sign-ins, and the regions to which they still have to be sent. Storing one twice changes
//! nothing.

use deadpool_postgres::GenericClient;
use region_api::{RegionName, Revocation, SignIns};
use store::concerts::concert_lock;
use store::db::due_work::WorkKind;
use store::db::{Db, DbError, ReadColumns as _, execute, to_i64};
use tokio_postgres::Row;

/// Stores revocations, to be sent to `regions`.
pub async fn store(
    db: &Db,
    revocations: &[Revocation],
    regions: &[&RegionName],
) -> Result<(), DbError> {
    insert(&db.client().await?, revocations, regions).await?;
    db.wake(WorkKind::Revocations);
    Ok(())
}

/// Stores a revocation by an operator and records the operator's name.
pub async fn store_by_operator(
    db: &Db,
    revocation: Revocation,
    regions: &[&RegionName],
    operator: &str,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    insert(&tx, &[revocation], regions).await?;
    let user = serde_json::json!({ "user_hash": revocation.user.to_uuid() });
    concert_lock::record_operator_action(&tx, operator, "revoke sessions", &user).await?;
    tx.commit().await?;
    db.wake(WorkKind::Revocations);
    Ok(())
}

async fn insert(
    client: &impl GenericClient,
    revocations: &[Revocation],
    regions: &[&RegionName],
) -> Result<(), DbError> {
    let users: Vec<_> = revocations.iter().map(|revocation| revocation.user.to_uuid()).collect();
    let sign_ins = revocations.iter().map(|revocation| match revocation.sign_ins {
        SignIns::At(at_ms) => (to_i64(at_ms), false),
        SignIns::Until(until_ms) => (to_i64(until_ms), true),
    });
    let (times_ms, all_until): (Vec<i64>, Vec<bool>) = sign_ins.unzip();
    let expiries_ms: Vec<i64> =
        revocations.iter().map(|revocation| to_i64(revocation.expires_at_ms)).collect();
    let regions: Vec<&str> = regions.iter().map(|region| region.as_str()).collect();
    let statement = "WITH stored AS (
             INSERT INTO revocation (user_hash, signed_in_ms, all_until, expires_at)
             SELECT user_hash, signed_in_ms, all_until,
                    'epoch'::timestamptz + expires_ms * interval '1 ms'
             FROM unnest($1::uuid[], $2::bigint[], $3::boolean[], $4::bigint[])
                 AS new (user_hash, signed_in_ms, all_until, expires_ms)
             ON CONFLICT DO NOTHING RETURNING revocation_id)
         INSERT INTO revocation_to_send (region, revocation_id)
         SELECT region, revocation_id FROM stored, unnest($5::text[]) AS region";
    execute(client, statement, &[&users, &times_ms, &all_until, &expiries_ms, &regions]).await?;
    Ok(())
}

/// The columns that [`read`] needs.
macro_rules! columns {
    () => {
        "user_hash, signed_in_ms, all_until,
         (extract(epoch FROM expires_at) * 1000)::bigint AS expires_at_ms"
    };
}

fn read(row: &Row) -> Revocation {
    let at_ms = row.number("signed_in_ms");
    Revocation {
        user: row.user(),
        sign_ins: if row.get("all_until") { SignIns::Until(at_ms) } else { SignIns::At(at_ms) },
        expires_at_ms: row.number("expires_at_ms"),
    }
}

/// Loads revocations stored since `since_ms` (milliseconds since 1970 by the database's clock) with
/// the time of each: the newest `most` sign-outs, and as many revocations by operators. They count
/// separately, because anybody can cause sign-outs. A transaction can become visible some seconds
/// after its time: overlap successive calls by 30 s.
pub async fn since(db: &Db, since_ms: u64, most: usize) -> Result<Vec<(Revocation, u64)>, DbError> {
    const SINCE: &str = concat!(
        "WITH recent AS NOT MATERIALIZED (
             SELECT * FROM revocation WHERE expires_at > now()
                 AND revoked_at >= 'epoch'::timestamptz + $1::bigint * interval '1 ms')
         SELECT ",
        columns!(),
        ", (extract(epoch FROM revoked_at) * 1000)::bigint AS revoked_at_ms
         FROM ((SELECT * FROM recent WHERE all_until ORDER BY revoked_at DESC LIMIT $2)
               UNION ALL
               (SELECT * FROM recent WHERE NOT all_until ORDER BY revoked_at DESC LIMIT $2)) newest"
    );
    let rows = db.query(SINCE, &[&to_i64(since_ms), &to_i64(most as u64)]).await?;
    Ok(rows.iter().map(|row| (read(row), row.number("revoked_at_ms"))).collect())
}

/// Loads the oldest revocations that still have to be sent to a region, with their ids.
pub(crate) async fn to_send(
    db: &Db,
    region: &RegionName,
    most: usize,
) -> Result<Vec<(i64, Revocation)>, DbError> {
    const TO_SEND: &str = concat!(
        "SELECT revocation_id, ",
        columns!(),
        " FROM revocation_to_send JOIN revocation USING (revocation_id)
         WHERE region = $1 ORDER BY revocation_id LIMIT $2"
    );
    let rows = db.query(TO_SEND, &[&region.as_str(), &to_i64(most as u64)]).await?;
    Ok(rows.iter().map(|row| (row.get("revocation_id"), read(row))).collect())
}

/// Marks revocations as sent to a region.
pub async fn sent(db: &Db, region: &RegionName, revocation_ids: &[i64]) -> Result<(), DbError> {
    let delete = "DELETE FROM revocation_to_send WHERE region = $1 AND revocation_id = ANY ($2)";
    db.execute(delete, &[&region.as_str(), &revocation_ids]).await?;
    Ok(())
}

/// Deletes expired revocations.
pub async fn delete_expired(db: &Db) -> Result<u64, DbError> {
    db.execute("DELETE FROM revocation WHERE expires_at < now()", &[]).await
}
