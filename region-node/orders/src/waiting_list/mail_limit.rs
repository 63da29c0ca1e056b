//! Limits the mails that entries and unpaid holds cause, so that the shop cannot flood an address.
//! An entry's mail is counted when it is stored, and the others when they are sent.
//!
//! The counts outlast their entries, so leaving and entering again does not reset them. Only the
//! reader of a mailbox does, by confirming an entry. A paid order takes one mail back.

use deadpool_postgres::Transaction;
use region_api::UserHash;
use sha2::{Digest as _, Sha256};
use std::time::Duration;
use store::db::shared_query::QueryKey;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query};
use uuid::Uuid;

use crate::limits::{
    BurstAndRate, LIST_MAILS_PER_MAILBOX, LIST_MAILS_PER_USER, UNCONFIRMED_MAILS_PER_MAILBOX,
};

/// In the order of [`subjects`].
pub(super) const MAIL_LIMITS: [BurstAndRate; 3] =
    [UNCONFIRMED_MAILS_PER_MAILBOX, LIST_MAILS_PER_MAILBOX, LIST_MAILS_PER_USER];

statements! {
    /// A mail uses `$2` seconds of each subject. Returns the seconds of the future that are used.
    COUNT_MAIL finds [] = "
INSERT INTO list_mail_limit AS l
SELECT subject, now() + make_interval(secs => each_s)
FROM unnest($1::bytea[], $2::float8[]) counted (subject, each_s)
ON CONFLICT (subject) DO UPDATE
SET used_until = greatest(l.used_until, now()) + (excluded.used_until - now())
RETURNING subject, date_part('epoch', used_until - now()) AS used_s";

    /// The same for one subject, unless more than `$3` seconds of the future are used.
    COUNT_IF_ALLOWED finds [] = "
INSERT INTO list_mail_limit AS l VALUES ($1, now() + make_interval(secs => $2))
ON CONFLICT (subject) DO UPDATE
SET used_until = greatest(l.used_until, now()) + make_interval(secs => $2)
WHERE l.used_until < clock_timestamp() + make_interval(secs => $3)";

    /// The seconds of the future that are used. `$1` is the first half of a subject, because the
    /// key of a shared query has no room for more.
    USED_TIME finds ["list_mail_limit_pkey(subject)"] = "
SELECT date_part('epoch', used_until - now()) AS used_s FROM list_mail_limit
WHERE subject BETWEEN uuid_send($1::uuid) AND uuid_send($1) || decode(repeat('ff', 16), 'hex')
LIMIT 1";

    UNCOUNT finds ["list_mail_limit_pkey(subject)"] = "
UPDATE list_mail_limit SET used_until = used_until - make_interval(secs => $2) WHERE subject = $1";

    RESET finds ["list_mail_limit_pkey(subject)"] = "
DELETE FROM list_mail_limit WHERE subject = $1";

    /// Reads the whole table, once an hour.
    REMOVE_OLD finds ["list_mail_limit"] = "DELETE FROM list_mail_limit WHERE used_until < now()";
}

/// The same text for the spellings that large providers deliver to one mailbox.
pub(crate) fn mailbox(email: &str) -> String {
    let (name, domain) = email.rsplit_once('@').unwrap_or_default();
    let name = name.split('+').next().unwrap_or_default().replace('.', "");
    format!("{name}@{domain}").to_lowercase()
}

/// The row that all mails to a mailbox share.
fn shared_subject(email: &str) -> Vec<u8> {
    Sha256::digest(mailbox(email)).to_vec()
}

/// The key of that row for [`USED_TIME`].
pub(crate) fn shared_key(email: &str) -> QueryKey {
    QueryKey { id: Uuid::from_slice(&shared_subject(email)[..16]).ok(), ..QueryKey::default() }
}

/// The rows that a confirmation resets.
pub(super) fn mailbox_subjects(concert_id: i32, email: &str) -> [Vec<u8>; 2] {
    [shared_subject(email), Sha256::digest(format!("{concert_id} {}", mailbox(email))).to_vec()]
}

/// The rows in which a mail counts.
pub(super) fn subjects(concert_id: i32, user: UserHash, email: &str) -> [Vec<u8>; 3] {
    let [in_all_lists, in_this_list] = mailbox_subjects(concert_id, email);
    let of_user = format!("{concert_id} {}", user.to_uuid());
    [in_all_lists, in_this_list, Sha256::digest(of_user).to_vec()]
}

/// Counts a mail. Beyond a limit, returns the time to wait; the caller must then roll back.
pub(super) async fn count_mail(
    tx: &Transaction<'_>,
    concert_id: i32,
    user: UserHash,
    email: &str,
) -> Result<Option<Duration>, DbError> {
    let subjects = subjects(concert_id, user, email);
    let each_s = MAIL_LIMITS.map(|limit| limit.every.as_secs_f64());
    let rows = query(tx, COUNT_MAIL.sql, &[&subjects.as_slice(), &each_s.as_slice()]).await?;

    let mut wait_s = 0.0_f64;
    for (subject, limit) in subjects.iter().zip(MAIL_LIMITS) {
        let row = rows.iter().find(|row| row.get::<_, &[u8]>("subject") == subject.as_slice());
        let used_s: f64 = row.map_or(0.0, |row| row.get("used_s"));
        wait_s = wait_s.max(used_s - (limit.advance() + limit.every).as_secs_f64());
    }
    Ok((wait_s >= 1.0).then(|| Duration::from_secs_f64(wait_s)))
}

/// Counts a mail that is about to be sent. Returns `false` if its mailbox has had too many.
pub(crate) async fn count_if_allowed(
    db: &Db,
    email: &str,
    limit: BurstAndRate,
) -> Result<bool, DbError> {
    let (each_s, ahead_s) = (limit.every.as_secs_f64(), limit.advance().as_secs_f64());
    Ok(db.execute(COUNT_IF_ALLOWED.sql, &[&shared_subject(email), &each_s, &ahead_s]).await? > 0)
}

/// Takes back the count of a mail that has not left, or whose hold was paid.
pub(crate) async fn uncount(db: &Db, email: &str, limit: BurstAndRate) -> Result<(), DbError> {
    db.execute(UNCOUNT.sql, &[&shared_subject(email), &limit.every.as_secs_f64()]).await.map(drop)
}

pub(super) async fn reset(
    tx: &Transaction<'_>,
    concert_id: i32,
    email: &str,
) -> Result<(), DbError> {
    for subject in mailbox_subjects(concert_id, email) {
        execute(tx, RESET.sql, &[&subject]).await?;
    }
    Ok(())
}

pub(super) async fn remove_old(db: &Db) -> Result<(), DbError> {
    db.execute(REMOVE_OLD.sql, &[]).await.map(drop)
}
