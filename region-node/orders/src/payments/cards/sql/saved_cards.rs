//! The table `draw_card`: consents, the provider's open pages, and saved cards.
//!
//! A `payment_method` without `saved_at` is a rejected card: its draw needs a fingerprint.

use crate::limits::CARD_PAGE_CHECK_MIN;
use crate::provider::CardPage;
use region_api::wire::DrawSettings;
use region_api::{Money, UserHash};
use std::time::Duration;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, seconds, to_i64};
use time::OffsetDateTime;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// Columns of a row `k` for [`OpenCardPage`].
macro_rules! page_columns {
    () => {
        "k.draw, k.user_hash, k.session, k.checkout_url,
    (SELECT hash_key FROM concert c WHERE c.draw_name = k.draw LIMIT 1) AS hash_key,
    (SELECT c.draw ->> 'per' = 'card' FROM concert c WHERE c.draw_name = k.draw LIMIT 1) IS TRUE
        AS needs_fingerprint"
    };
}

/// SQL query: the draws whose concerts are all closed or cancelled.
macro_rules! ended_draws {
    () => {
        "SELECT draw_name AS draw FROM concert WHERE draw_name IS NOT NULL GROUP BY draw_name
    HAVING bool_and(closed_at IS NOT NULL OR cancelled_at IS NOT NULL)"
    };
}

statements! {
    /// Before the draw, only a cancelled entry has a reservation.
    TERMS finds [
        "reservation_pkey(concert_id, entry)", "draw_card_pkey(draw, user_hash)",
        "draw_entry_user(user_hash)",
    ] = "
SELECT (
    SELECT max(e.quantity * t.price_amount)
    FROM (SELECT * FROM draw_entry WHERE user_hash = $2 OFFSET 0) e
    CROSS JOIN LATERAL (
        SELECT price_amount FROM tier t
        WHERE t.concert_id = e.concert_id AND t.tier = ANY (e.tiers) AND t.price_currency = $3
        OFFSET 0
    ) t
    WHERE (SELECT draw_name FROM concert c WHERE c.concert_id = e.concert_id) = $1
      AND (SELECT true FROM reservation r
           WHERE r.concert_id = e.concert_id AND r.entry = e.entry LIMIT 1) IS NULL
) AS highest, (
    SELECT coalesce((consent ->> $3::text)::bigint, 0) FROM draw_card
    WHERE draw = $1 AND user_hash = $2 AND saved_at IS NOT NULL
) AS consent";

    IS_REJECTED finds ["draw_card_pkey(draw, user_hash)"] = "
SELECT payment_method IS NOT NULL AND saved_at IS NULL AS is_rejected FROM draw_card
WHERE draw = $1 AND user_hash = $2";

    /// The consent of a saved card only grows: a dearer entry may still be in the queue.
    STORE_CONSENT finds [] = concat!("
INSERT INTO draw_card AS k (draw, user_hash, consent, closes_at)
SELECT $1, $2, jsonb_build_object($3::text, $4::bigint), closes_at
FROM (SELECT to_timestamp($5::bigint / 1000.0) AS closes_at) entry WHERE now() < closes_at
ON CONFLICT (draw, user_hash) DO UPDATE
SET consent = k.consent || jsonb_build_object($3, greatest($4,
        CASE WHEN k.saved_at IS NOT NULL THEN (k.consent ->> $3)::bigint END)),
    consented_at = now(), closes_at = excluded.closes_at
RETURNING ", page_columns!(), ", k.saved_at IS NOT NULL AS is_saved, k.customer, k.created_at,
    k.check_after, date_trunc('minute', now()) AS read_minute");

    STORE_CUSTOMER finds ["draw_card_pkey(draw, user_hash)"] = "
UPDATE draw_card SET customer = coalesce(customer, $3) WHERE draw = $1 AND user_hash = $2
RETURNING customer";

    /// Returns the page that was stored first.
    STORE_PAGE finds ["draw_card_pkey(draw, user_hash)"] = "
UPDATE draw_card SET session = coalesce(session, $3), checkout_url = coalesce(checkout_url, $4),
    session_at = coalesce(session_at, now()),
    check_after = now() + least(make_interval(secs => $5), (closes_at - now()) / 2)
WHERE draw = $1 AND user_hash = $2 AND saved_at IS NULL
RETURNING checkout_url";

    OPEN_PAGE finds ["draw_card_pkey(draw, user_hash)"] = concat!("
SELECT ", page_columns!(), " FROM draw_card k WHERE draw = $1 AND user_hash = $2");

    /// The lock makes the close of the draw wait for this commit, so the seal sees the card.
    /// Without a card (`$4`), or after the close, only the page is forgotten.
    END_PAGE finds ["draw_card_pkey(draw, user_hash)"] = "
WITH state AS MATERIALIZED (SELECT state FROM draw WHERE draw = $1 FOR KEY SHARE),
card AS MATERIALIZED (
    SELECT clock_timestamp() AS at
    WHERE $4::text IS NOT NULL AND coalesce((SELECT state FROM state), 'open') = 'open'
)
UPDATE draw_card k SET session = NULL, checkout_url = NULL, session_at = NULL, check_after = now(),
    (payment_method, card_hash, saved_at) =
        (SELECT $4, $5::uuid, CASE WHEN $5::uuid IS NOT NULL THEN at END
         FROM card WHERE at < k.closes_at)
WHERE draw = $1 AND user_hash = $2 AND session IS NOT DISTINCT FROM $3 AND saved_at IS NULL
RETURNING saved_at IS NOT NULL AS is_saved";

    /// A completed page goes before those that are only polled.
    CHECK_NOW finds ["draw_card_session(session)"] = "
UPDATE draw_card SET check_after = 'epoch' WHERE session = $1";

    /// The pause doubles with the age of the page, and shrinks towards the close.
    CLAIM_PAGES finds ["draw_card_check(check_after)"] = concat!("
WITH due AS MATERIALIZED (
    SELECT ctid, check_after = 'epoch' AS is_completed FROM draw_card
    WHERE session_at IS NOT NULL AND check_after <= now()
    ORDER BY check_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE draw_card k SET check_after = now() + greatest(make_interval(secs => $3), least(
    greatest(make_interval(secs => $2), now() - session_at), (closes_at - now()) / 2))
FROM due WHERE k.ctid = due.ctid
RETURNING ", page_columns!(), ", due.is_completed, closes_at <= now() AS is_closed");

    /// A winner's hold may outlast the sale, and still needs the card.
    CLAIM_CUSTOMERS finds ["card_charge_due()", "draw_card_customer(draw, check_after)"] = concat!("
WITH ended AS MATERIALIZED (", ended_draws!(), "), due AS MATERIALIZED (
    SELECT k.ctid FROM ended CROSS JOIN LATERAL (
        SELECT ctid FROM draw_card k
        WHERE k.draw = ended.draw AND k.customer IS NOT NULL AND k.check_after <= now()
        ORDER BY k.check_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
    ) k
    WHERE (SELECT true FROM card_charge c WHERE c.state = 'waiting' AND c.draw = ended.draw
           ORDER BY c.try_after LIMIT 1) IS NULL
    LIMIT $1
)
UPDATE draw_card SET check_after = now() + make_interval(secs => $2)
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING draw, user_hash, customer");

    /// The hash stays for the draw's receipts.
    FORGET_CUSTOMER finds ["draw_card_pkey(draw, user_hash)"] = "
UPDATE draw_card SET customer = NULL, payment_method = NULL WHERE draw = $1 AND user_hash = $2";

    /// The only query of a region in which nothing is due.
    FIND_WORK finds [
        "card_charge_due(try_after)", "draw_card_check(check_after)", "draw_card_customer()",
        "draw_card_customer(draw, check_after)",
    ] = concat!("
SELECT (SELECT true FROM card_charge WHERE state = 'waiting' AND try_after <= now()
        ORDER BY try_after LIMIT 1) IS NOT NULL AS charges,
       (SELECT true FROM draw_card WHERE session_at IS NOT NULL AND check_after <= now()
        ORDER BY check_after LIMIT 1) IS NOT NULL AS pages,
       (SELECT true FROM draw_card WHERE customer IS NOT NULL
        ORDER BY draw, check_after LIMIT 1) IS NOT NULL
       AND EXISTS (SELECT FROM (", ended_draws!(), ") ended CROSS JOIN LATERAL (
           SELECT FROM draw_card k
           WHERE k.draw = ended.draw AND k.customer IS NOT NULL AND k.check_after <= now()
           ORDER BY k.check_after LIMIT 1
       ) k) AS customers,
       (SELECT least(follow_ups_per_s, endpoint_per_s) FROM provider_limit) AS calls_per_s,
       (SELECT extract(epoch FROM used_until - now())::double precision FROM provider_limit)
           AS turn_wait_s");
}

/// An entry whose buyer is asked for a card.
#[derive(Debug, Clone, Copy)]
pub struct CardEntry<'a> {
    pub draw: &'a DrawSettings,
    /// Its buyer.
    pub user: UserHash,
    /// The most that it can cost. The database may not have the entry yet.
    pub price: Money,
}

/// The amounts that a buyer sees before and after saving a card.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CardTerms {
    /// The most that a win can cost, among the buyer's entries in the currency of this one.
    pub highest_charge: Money,
    /// The most that the buyer has agreed to in that currency; `None` until a card is saved.
    pub consent: Option<i64>,
}

/// Loads the terms for an entry.
pub async fn load_terms(db: &Db, entry: CardEntry<'_>) -> Result<CardTerms, DbError> {
    let CardEntry { draw, user, price } = entry;
    let (draw, currency) = (draw.name.as_str(), price.currency.as_str());
    let row = db.query_one(TERMS.sql, &[&draw, &user.to_uuid(), &currency]).await?;
    let amount = row.get::<_, Option<i64>>("highest").unwrap_or(0).max(price.amount);
    Ok(CardTerms { highest_charge: Money { amount, ..price }, consent: row.get("consent") })
}

/// Whether the buyer's last page ended with a card that the draw cannot count.
pub async fn is_card_rejected(db: &Db, entry: CardEntry<'_>) -> Result<bool, DbError> {
    let (draw, user) = (entry.draw.name.as_str(), entry.user.to_uuid());
    let row = db.query_opt(IS_REJECTED.sql, &[&draw, &user]).await?;
    Ok(row.is_some_and(|row| row.get("is_rejected")))
}

/// Primary key of `draw_card`.
#[derive(Debug, Clone)]
pub(crate) struct CardKey {
    pub(crate) draw: String,
    pub(crate) user: Uuid,
}

impl CardKey {
    fn read(row: &Row) -> Self {
        Self { draw: row.get("draw"), user: row.get("user_hash") }
    }
}

/// A page of the provider on which a card may have been entered.
#[derive(Debug, Clone)]
pub(crate) struct OpenCardPage {
    pub(crate) key: CardKey,
    pub(crate) page: CardPage,
    /// Number of the keys that hash the draw's buyers.
    pub(crate) hash_key: u16,
    /// The draw gives one number per card.
    pub(crate) needs_fingerprint: bool,
}

impl OpenCardPage {
    fn read(row: &Row) -> Option<Self> {
        let id = row.get::<_, Option<String>>("session")?;
        let page = CardPage { id, url: row.get("checkout_url") };
        Some(Self {
            key: CardKey::read(row),
            page,
            hash_key: row.small("hash_key"),
            needs_fingerprint: row.get("needs_fingerprint"),
        })
    }
}

/// A buyer's row after a consent.
pub(crate) struct ConsentedCard {
    pub(crate) key: CardKey,
    pub(crate) is_saved: bool,
    pub(crate) customer: Option<String>,
    pub(crate) page: Option<OpenCardPage>,
    pub(crate) created_at: OffsetDateTime,
    /// Without an open page: when the last one ended, or else when the row was created.
    pub(crate) check_after: OffsetDateTime,
    /// The database's time, cut to the minute so that repeated requests are equal.
    pub(crate) read_minute: OffsetDateTime,
}

/// Stores that a win may be charged with up to `amount`. `None` if the entry has closed.
pub(crate) async fn store_consent(
    db: &Db,
    draw: &DrawSettings,
    user: UserHash,
    amount: Money,
) -> Result<Option<ConsentedCard>, DbError> {
    let (user, closes_ms) = (user.to_uuid(), to_i64(draw.entry_closes_at.ms()));
    let values: [&(dyn ToSql + Sync); 5] =
        [&draw.name.as_str(), &user, &amount.currency.as_str(), &amount.amount, &closes_ms];
    Ok(db.query_opt(STORE_CONSENT.sql, &values).await?.map(|row| ConsentedCard {
        key: CardKey::read(&row),
        is_saved: row.get("is_saved"),
        customer: row.get("customer"),
        page: OpenCardPage::read(&row),
        created_at: row.get("created_at"),
        check_after: row.get("check_after"),
        read_minute: row.get("read_minute"),
    }))
}

/// Returns the customer that was stored first.
pub(crate) async fn store_customer(db: &Db, key: &CardKey, id: &str) -> Result<String, DbError> {
    Ok(db.query_one(STORE_CUSTOMER.sql, &[&key.draw, &key.user, &id]).await?.get("customer"))
}

/// Returns the address of the page that was stored first; `None` if a card is saved by now.
pub(crate) async fn store_page(
    db: &Db,
    key: &CardKey,
    page: &CardPage,
    check_after: Duration,
) -> Result<Option<String>, DbError> {
    let values: [&(dyn ToSql + Sync); 5] =
        [&key.draw, &key.user, &page.id, &page.url, &seconds(check_after)];
    Ok(db.query_opt(STORE_PAGE.sql, &values).await?.map(|row| row.get("checkout_url")))
}

pub(crate) async fn load_open_page(
    db: &Db,
    key: &CardKey,
) -> Result<Option<OpenCardPage>, DbError> {
    let row = db.query_opt(OPEN_PAGE.sql, &[&key.draw, &key.user]).await?;
    Ok(row.as_ref().and_then(OpenCardPage::read))
}

/// Forgets a page, and stores the payment method and the hash of its card if the entry is still
/// open. A card without a hash is rejected. Returns whether this call saved the card.
pub(crate) async fn end_page(
    db: &Db,
    OpenCardPage { key, page, .. }: &OpenCardPage,
    card: Option<(&str, Option<Uuid>)>,
) -> Result<bool, DbError> {
    let (method, hash) = card.unzip();
    let hash = hash.flatten();
    let row = db.query_opt(END_PAGE.sql, &[&key.draw, &key.user, &page.id, &method, &hash]).await?;
    Ok(row.is_some_and(|row| row.get("is_saved")))
}

/// Makes the check of a page due.
pub(crate) async fn check_now(db: &Db, page: &str) -> Result<(), DbError> {
    db.execute(CHECK_NOW.sql, &[&page]).await.map(drop)
}

/// A page to read at the provider.
pub(crate) struct DueCardPage {
    pub(crate) open: OpenCardPage,
    /// The entry has closed, so no card counts any more.
    pub(crate) is_closed: bool,
    /// A webhook has said that it has a card.
    pub(crate) is_completed: bool,
}

/// Claims pages to read. Normally they can be claimed again after `pause` or more.
pub(crate) async fn claim_pages(
    db: &Db,
    limit: i64,
    pause: Duration,
) -> Result<Vec<DueCardPage>, DbError> {
    let least = seconds(CARD_PAGE_CHECK_MIN.min(pause));
    let rows = db.query(CLAIM_PAGES.sql, &[&limit, &seconds(pause), &least]).await?;
    let read = |row: &Row| {
        Some(DueCardPage {
            open: OpenCardPage::read(row)?,
            is_closed: row.get("is_closed"),
            is_completed: row.get("is_completed"),
        })
    };
    Ok(rows.iter().filter_map(read).collect())
}

/// Claims the customers of draws whose sales have ended. They can be claimed again after `lease`.
pub(crate) async fn claim_customers(
    db: &Db,
    limit: i64,
    lease: Duration,
) -> Result<Vec<(CardKey, String)>, DbError> {
    let rows = db.query(CLAIM_CUSTOMERS.sql, &[&limit, &seconds(lease)]).await?;
    Ok(rows.iter().map(|row| (CardKey::read(row), row.get("customer"))).collect())
}

/// Stores that the provider has deleted a buyer's customer and card.
pub(crate) async fn forget_customer(db: &Db, key: &CardKey) -> Result<(), DbError> {
    db.execute(FORGET_CUSTOMER.sql, &[&key.draw, &key.user]).await.map(drop)
}

/// The kinds of work that are due.
#[derive(Debug, Clone, Copy)]
pub(crate) struct DueCardWork {
    pub(crate) charges: bool,
    pub(crate) pages: bool,
    pub(crate) customers: bool,
    /// The region's limit for them, if it has one.
    pub(crate) calls_per_s: Option<f64>,
    /// Time until the next call has its turn.
    pub(crate) turn_wait_s: f64,
}

pub(crate) async fn find_work(db: &Db) -> Result<DueCardWork, DbError> {
    let row = db.query_one(FIND_WORK.sql, &[]).await?;
    Ok(DueCardWork {
        charges: row.get("charges"),
        pages: row.get("pages"),
        customers: row.get("customers"),
        calls_per_s: row.get("calls_per_s"),
        turn_wait_s: row.get::<_, Option<f64>>("turn_wait_s").unwrap_or(0.0).max(0.0),
    })
}
