//! Reads an entry of a draw that has no reservation, for the mail about its result.

use region_api::wire::Translations;
use region_api::{Timestamp, VenueZone};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use tokio_postgres::Row;

statements! {
    ENTRY finds [
        "contact_pkey(concert_id, entry, user_hash)", "reservation_pkey(concert_id, entry)",
        "draw_card_pkey(draw, user_hash)", "draw_entry_pkey(concert_id, entry)",
    ] = "
SELECT c.concert, c.title, c.venue, c.starts_at, c.ends_at, c.doors_open_at, c.time_zone,
       k.signed_id, k.email, k.language, coalesce(c.address, '') AS address,
       c.settings -> 'translations' AS translations,
       c.settings ? 'waiting_list_hold_ms' AND c.cancelled_at IS NULL
           AND coalesce(c.sale_closes_at > now(), true) AS has_list,
       CASE WHEN (c.draw ->> 'save_card')::boolean THEN (
           SELECT saved_at FROM draw_card d WHERE d.draw = c.draw_name AND d.user_hash = e.user_hash
       ) IS NOT NULL END AS has_card,
       c.cancelled_at IS NOT NULL OR c.closed_at IS NOT NULL
           OR (SELECT true FROM reservation r WHERE r.concert_id = $1 AND r.entry = $2) IS NOT NULL
           OR EXISTS (SELECT FROM range_decision x WHERE x.concert_id = $1 AND x.ends_queue)
           AS is_decided,
       (SELECT (SELECT region FROM region) = ANY (d.missing) FROM draw d WHERE d.draw = c.draw_name)
           IS TRUE AS was_skipped
FROM (SELECT * FROM draw_entry e WHERE e.concert_id = $1 AND e.entry = $2 LIMIT 1) e
JOIN concert c ON c.concert_id = e.concert_id
CROSS JOIN LATERAL (
    SELECT * FROM contact k
    WHERE k.concert_id = e.concert_id AND k.entry = e.entry AND k.user_hash = e.user_hash LIMIT 1
) k";
}

/// An entry with everything that a mail about it needs.
#[derive(Debug, Clone)]
pub(crate) struct MailedEntry {
    pub(crate) concert: String,
    pub(crate) concert_title: String,
    pub(crate) venue: String,
    pub(crate) address: String,
    pub(crate) starts_at: Option<Timestamp>,
    pub(crate) ends_at: Option<Timestamp>,
    pub(crate) doors_open_at: Option<Timestamp>,
    pub(crate) time_zone: Option<VenueZone>,
    /// Whether the buyer has saved a card; `None` if the draw takes none.
    pub(crate) has_card: Option<bool>,
    /// The concert has a waiting list, and its sale has not ended.
    pub(crate) has_list: bool,
    /// It does not wait for tickets any more.
    pub(crate) is_decided: bool,
    /// The list of its region did not take part.
    pub(crate) was_skipped: bool,
    /// The reservation id as the buyer has it.
    pub(crate) signed_id: String,
    pub(crate) email: String,
    /// Tag of the language for mails.
    pub(crate) language: String,
}

impl MailedEntry {
    fn read(row: &Row) -> Result<Self, DbError> {
        let time = |column| row.get::<_, Option<_>>(column).map(Timestamp::from_datetime);
        let translations: Translations = row.json_or_null("translations")?.unwrap_or_default();
        let translation = translations.of(row.get("language"));
        let text = |original: &str| translation.text(original).to_owned();
        Ok(Self {
            concert: row.get("concert"),
            concert_title: translation.title(row.get("title")).to_owned(),
            venue: text(row.get("venue")),
            address: text(row.get("address")),
            starts_at: time("starts_at"),
            ends_at: time("ends_at"),
            doors_open_at: time("doors_open_at"),
            time_zone: row.get::<_, Option<_>>("time_zone").map(VenueZone::from_stored),
            has_card: row.get("has_card"),
            has_list: row.get::<_, Option<bool>>("has_list").unwrap_or_default(),
            is_decided: row.get("is_decided"),
            was_skipped: row.get("was_skipped"),
            signed_id: row.get("signed_id"),
            email: row.get("email"),
            language: row.get("language"),
        })
    }
}

/// Loads an entry. `None` if its buyer gave no contact.
pub(crate) async fn load(
    db: &Db,
    concert_id: i32,
    entry: i64,
) -> Result<Option<MailedEntry>, DbError> {
    let row = db.query_opt(ENTRY.sql, &[&concert_id, &entry]).await?;
    row.as_ref().map(MailedEntry::read).transpose()
}
