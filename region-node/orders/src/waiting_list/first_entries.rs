//! Stores the first entries of many guests with one statement. After a sell-out, most requests are
//! such entries.
//!
//! Invariant: only rows that do not exist yet are written, so no lock is needed and no limit of
//! mails can be reached. If another transaction adds one of them meanwhile, the statement fails.

use queue::QueueItem;
use region_api::unpack_products;
use serde_json::{Value, json};
use std::collections::HashSet;
use store::db::statements::statements;
use store::db::{Db, DbError};
use store::notifications::event::NotificationEvent;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

use super::changes::RequestedListEntry;
use super::mail_limit::{self, MAIL_LIMITS};

statements! {
    /// `$1` has the entries. `$2` has their subjects of each limit, and `$3` the seconds that a
    /// mail uses of it. Returns the mails of the entries that were stored.
    STORE_FIRST finds ["list_mail_limit_pkey(subject)"] = "
WITH first AS MATERIALIZED (
    SELECT * FROM (
        SELECT e.*, ($2::bytea[])[e.ordinality * 3 - 2:e.ordinality * 3] AS subjects
        FROM jsonb_populate_recordset(NULL::list_entry, $1) WITH ORDINALITY e OFFSET 0
    ) e
    WHERE NOT EXISTS (SELECT FROM list_mail_limit WHERE subject = ANY (e.subjects) OFFSET 0)
), counted AS (
    INSERT INTO list_mail_limit
    SELECT subject, now() + make_interval(secs => each_s)
    FROM first, unnest(subjects, $3::float8[]) l (subject, each_s)
), mail AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry)
    SELECT mail_id, 'mail', $4::text, concert_id, -1 FROM first
)
INSERT INTO list_entry (concert_id, user_hash, identity_hash, quantity, any_quantity, tiers, name,
    email, language, place_ms, state, mail_id, codes, later_tiers)
SELECT concert_id, user_hash, identity_hash, quantity, any_quantity, tiers, name, email, language,
    place_ms, 'unconfirmed', mail_id, codes, later_tiers
FROM first RETURNING mail_id";
}

/// The entry of a guest who has none in its list.
pub(super) struct FirstListEntry {
    mail_id: Uuid,
    columns: Value,
    subjects: [Vec<u8>; 3],
}

impl FirstListEntry {
    pub(super) fn of(new: &RequestedListEntry<'_>) -> Self {
        let QueueItem { user, identity, quantity, any_quantity, tiers, .. } = &new.join;
        let mail_id = Uuid::now_v7();
        let columns = json!({
            "concert_id": new.concert_id,
            "user_hash": user.to_uuid(),
            "identity_hash": identity.map(|identity| identity.to_uuid()),
            "quantity": quantity,
            "any_quantity": any_quantity,
            "tiers": Vec::from_iter(unpack_products(tiers)),
            "name": new.contact.name.trim(),
            "email": new.contact.email,
            "language": new.language,
            "place_ms": new.place_ms,
            "mail_id": mail_id,
            "codes": new.codes,
            "later_tiers": new.later_tiers,
        });
        let subjects = mail_limit::subjects(new.concert_id, *user, &new.contact.email);
        Self { mail_id, columns, subjects }
    }
}

/// Returns for each entry whether it was stored. It is not if its user or its mailbox has caused a
/// mail lately.
pub(super) async fn store_all(db: Db, entries: Vec<FirstListEntry>) -> Result<Vec<bool>, DbError> {
    let (mut mails, mut rows, mut subjects) = (Vec::new(), Vec::new(), Vec::<Vec<u8>>::new());
    let mut seen = HashSet::new();
    for entry in entries {
        mails.push(entry.mail_id);
        if entry.subjects.iter().all(|subject| seen.insert(subject.clone())) {
            rows.push(entry.columns);
            subjects.extend(entry.subjects);
        }
    }

    let (rows, each_s) = (Value::Array(rows), MAIL_LIMITS.map(|it| it.every.as_secs_f64()));
    let values: [&(dyn ToSql + Sync); 4] =
        [&rows, &subjects, &each_s.as_slice(), &NotificationEvent::ListEntered.as_str()];
    let stored = db.query(STORE_FIRST.sql, &values).await?;
    let stored: HashSet<Uuid> = stored.iter().map(|row| row.get("mail_id")).collect();
    Ok(mails.iter().map(|mail| stored.contains(mail)).collect())
}
