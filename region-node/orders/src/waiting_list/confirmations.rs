//! Confirms many entries of a list in one transaction.
//!
//! Invariant: only the sole entry of its address is confirmed, so none replaces another. Locked
//! addresses and rows are skipped, so a batch waits for nothing but its concert's `list_due`.

use std::collections::{BTreeSet, HashSet};
use store::db::statements::statements;
use store::db::{Db, DbError, query};
use uuid::Uuid;

use super::changes::{ADDRESS_LOCK, on_sale_until};
use super::mail_limit;
use super::stored::StoredListEntry;
use crate::limits::ON_SALE_MARK_LIFE;

const TRY_ADDRESSES: &str = "
SELECT pg_try_advisory_xact_lock($1, hashtext(lower(email))) FROM unnest($2::text[]) email";

statements! {
    /// `$2` has the keys of the links, and `$4` the two subjects of each mailbox.
    CONFIRM_ALL finds [
        "list_entry_link(link_key)", "list_entry_email(lower(email))",
        "list_mail_limit_pkey(subject)",
    ] = concat!("
WITH own AS MATERIALIZED (
    SELECT e.ctid, asked.n FROM unnest($2::uuid[]) WITH ORDINALITY asked (key, n)
    CROSS JOIN LATERAL (
        SELECT ctid, state, email FROM list_entry WHERE link_key = asked.key
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) e
    WHERE e.state = 'unconfirmed' AND 1 = (
        SELECT count(*) FILTER (WHERE concert_id = $1)
        FROM list_entry WHERE lower(email) = lower(e.email))
), reset AS (
    DELETE FROM list_mail_limit WHERE ctid = ANY (ARRAY(
        SELECT l.ctid FROM own CROSS JOIN LATERAL (
            SELECT ctid FROM list_mail_limit WHERE subject = ANY (($4::bytea[])[n * 2 - 1:n * 2])
            FOR UPDATE SKIP LOCKED
        ) l))
)
UPDATE list_entry e SET state = 'waiting', on_sale_until = ", on_sale_until!(), "
WHERE ctid = ANY (ARRAY(SELECT ctid FROM own)) RETURNING link_key");
}

/// An entry whose link was used.
pub(super) struct ListConfirmation {
    concert_id: i32,
    key: Uuid,
    email: String,
}

impl ListConfirmation {
    pub(super) fn of(entry: &StoredListEntry) -> Self {
        Self { concert_id: entry.concert_id, key: entry.link.key, email: entry.email.clone() }
    }
}

/// Returns for each entry whether it was confirmed.
pub(super) async fn confirm_all(db: Db, all: Vec<ListConfirmation>) -> Result<Vec<bool>, DbError> {
    let concert_ids: BTreeSet<i32> = all.iter().map(|it| it.concert_id).collect();
    let mut confirmed = HashSet::new();
    for concert_id in concert_ids {
        confirmed.extend(confirm_of_list(&db, concert_id, &all).await?);
    }
    Ok(all.iter().map(|it| confirmed.contains(&it.key)).collect())
}

async fn confirm_of_list(
    db: &Db,
    concert_id: i32,
    all: &[ListConfirmation],
) -> Result<Vec<Uuid>, DbError> {
    let entries: Vec<_> = all.iter().filter(|it| it.concert_id == concert_id).collect();
    let emails: Vec<&str> = entries.iter().map(|it| it.email.as_str()).collect();
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let locks = query(&tx, TRY_ADDRESSES, &[&ADDRESS_LOCK, &emails]).await?;

    let (mut keys, mut subjects) = (Vec::new(), Vec::<Vec<u8>>::new());
    for (entry, is_locked) in entries.iter().zip(&locks) {
        if is_locked.get::<_, bool>(0) {
            keys.push(entry.key);
            subjects.extend(mail_limit::mailbox_subjects(concert_id, &entry.email));
        }
    }
    let life_s = ON_SALE_MARK_LIFE.as_secs_f64();
    let rows = query(&tx, CONFIRM_ALL.sql, &[&concert_id, &keys, &life_s, &subjects]).await?;
    tx.commit().await?;
    Ok(rows.iter().map(|row| row.get("link_key")).collect())
}
