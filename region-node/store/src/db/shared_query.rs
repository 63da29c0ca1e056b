//! Runs a query about one order, entry or ticket for all callers that ask at about the same time.
//!
//! A read begins after its request, so it is as fresh as a query of its own.

use super::batcher::DbBatcher;
use super::{Db, DbError};
use crate::limits::{SHARED_QUERY_KEYS_MAX, SHARED_QUERY_PAUSE};
use std::sync::Arc;
use tokio_postgres::Row;
use uuid::Uuid;

/// The values that a shared query can have as parameters.
#[derive(Debug, Clone, Copy, Default)]
pub struct QueryKey {
    /// `concert` in the list of parameters.
    pub concert_id: i32,
    /// `entry`
    pub entry: i64,
    /// `id`
    pub id: Option<Uuid>,
}

/// Handle of the task that runs one query. Cheap to clone.
#[derive(Clone)]
pub struct SharedQuery(DbBatcher<QueryKey, Vec<Row>>);

impl SharedQuery {
    /// `parameters` names the part of the key for each parameter of `sql`.
    pub fn start(db: &Db, sql: &str, parameters: &[&str]) -> Self {
        let (db, sql) = (db.clone(), Arc::<str>::from(for_each_key(sql, parameters)));
        let read = move |keys| read_all(db.clone(), sql.clone(), keys);
        Self(DbBatcher::spawn_paced(SHARED_QUERY_KEYS_MAX, SHARED_QUERY_PAUSE, read))
    }

    /// The rows of one key.
    pub async fn query(&self, key: QueryKey) -> Result<Vec<Row>, DbError> {
        self.0.run(key).await
    }

    /// Like [`Self::query`], for at most one row.
    pub async fn query_opt(&self, key: QueryKey) -> Result<Option<Row>, DbError> {
        Ok(self.query(key).await?.pop())
    }
}

/// Turns a query into one about arrays of keys. The last column counts the keys from 1.
pub fn for_each_key(sql: &str, parameters: &[&str]) -> String {
    let replace = |sql: String, (number, name): (u8, &&str)| {
        sql.replace(&format!("${number}"), &format!("asked.{name}_key"))
    };
    // `OFFSET 0` makes PostgreSQL run the query for each key, with its usual plan.
    format!(
        "SELECT found.*, asked.key_number FROM unnest($1::integer[], $2::bigint[], $3::uuid[])
             WITH ORDINALITY asked (concert_key, entry_key, id_key, key_number)
         CROSS JOIN LATERAL ({} OFFSET 0) found",
        (1..).zip(parameters).fold(sql.to_owned(), replace)
    )
}

async fn read_all(db: Db, sql: Arc<str>, keys: Vec<QueryKey>) -> Result<Vec<Vec<Row>>, DbError> {
    let concerts: Vec<i32> = keys.iter().map(|key| key.concert_id).collect();
    let entries: Vec<i64> = keys.iter().map(|key| key.entry).collect();
    let ids: Vec<Option<Uuid>> = keys.iter().map(|key| key.id).collect();

    let mut by_key = vec![Vec::new(); keys.len()];
    for row in db.query(&sql, &[&concerts, &entries, &ids]).await? {
        by_key[row.get::<_, i64>(row.len() - 1) as usize - 1].push(row);
    }
    Ok(by_key)
}
