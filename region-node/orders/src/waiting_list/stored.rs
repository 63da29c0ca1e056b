//! Reads an entry: by its user, by the key in its links, or for its mail.

use inventory::permits::KeptCodes;
use region_api::wire::{WaitingListReason, WaitingListStatus};
use region_api::{ConcertName, IdentityHash, ReservationId, TierNo, UserHash, unpack_products};
use store::concerts::ConcertRow;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, to_i64};
use tokio_postgres::Row;
use uuid::Uuid;

use super::link::ListEntryLink;

macro_rules! select_entry {
    ($from:literal) => {
        concat!(
            "SELECT concert_id, user_hash, quantity, any_quantity, tiers, email, language, place_ms,
                state, identity_hash, link_key, signed_id, request_id IS NOT NULL AS is_called,
                codes, reason, later_tiers,
                date_part('epoch', now() - mailed_at) AS mail_age_s, (SELECT region FROM region),
                (SELECT concert FROM concert c WHERE c.concert_id = e.concert_id) ",
            $from
        )
    };
}

statements! {
    OF_USER finds ["list_entry_pkey(concert_id, user_hash)"] =
        select_entry!("FROM list_entry e WHERE concert_id = $1 AND user_hash = $2");
    LOCK finds ["list_entry_pkey(concert_id, user_hash)"] =
        select_entry!("FROM list_entry e WHERE concert_id = $1 AND user_hash = $2 FOR UPDATE");
    OF_LINK finds ["list_entry_link(link_key)"] =
        select_entry!("FROM list_entry e WHERE link_key = $1");
    OF_MAIL finds ["list_entry_mail(mail_id)"] =
        select_entry!("FROM list_entry e WHERE mail_id = $1");

    LISTS_OF_USER finds ["list_entry_user(user_hash)"] = "
SELECT c.concert FROM (
    SELECT concert_id, state FROM list_entry WHERE user_hash = ANY ($1::uuid[]) AND quantity > 0
    ORDER BY user_hash OFFSET 0
) e
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = e.concert_id LIMIT 1) c
WHERE c.settings ? 'waiting_list_hold_ms' AND c.cancelled_at IS NULL
    AND coalesce(c.sale_closes_at > now(), true) AND e.state = 'waiting'";

    SOLD_TO_IDENTITY finds ["reservation_identity(concert_id, identity_hash)"] = "
SELECT coalesce(sum(quantity - refunded_tickets) FILTER (WHERE state = 'sold'), 0) AS tickets FROM (
    SELECT * FROM reservation
    WHERE concert_id = $1 AND identity_hash = $2 AND state IN ('held', 'expiring', 'sold')
    ORDER BY arrival_ms
) own";

    CODES_OF_JOIN finds ["order_code_pkey(concert_id, entry, user_hash)"] = "
SELECT string_to_array(code, '+') FROM order_code
WHERE concert_id = $1 AND entry = $2 AND user_hash = $3";

    HELD_SINCE finds ["reservation_request(concert_id, user_hash)"] = "
SELECT coalesce(bool_or(held_at IS NOT NULL AND arrival_ms > $3), false) FROM (
    SELECT held_at, arrival_ms FROM reservation
    WHERE concert_id = $1 AND user_hash = $2 AND state <> 'alias' ORDER BY request_id
) own";
}

/// An entry of this region. Not `Debug`: logs must contain neither address nor key.
pub struct StoredListEntry {
    /// Number of the concert.
    pub concert_id: i32,
    pub(crate) concert: String,
    /// The buyer.
    pub user: UserHash,
    /// Hash of the identity document or the personal code.
    pub identity: Option<IdentityHash>,
    /// Number of tickets.
    pub quantity: u16,
    /// Whether fewer are fine too.
    pub any_quantity: bool,
    /// Packed products in order of preference.
    pub tiers: Vec<TierNo>,
    /// Whether products that go on sale later are appended to them.
    pub later_tiers: bool,
    /// The address for mails.
    pub email: String,
    pub(crate) language: String,
    /// The place, as a time.
    pub place_ms: u64,
    /// The stored state, which the end of the sale does not change.
    pub status: WaitingListStatus,
    /// Why it was passed or has ended, or why its offer has no discount.
    pub reason: Option<WaitingListReason>,
    /// The reservation of the call or the offer.
    pub signed_id: Option<String>,
    /// The secret in the entry's mails.
    pub link: ListEntryLink,
    codes: Vec<String>,
    pub(super) is_called: bool,
    pub(super) mail_age_s: f64,
}

impl StoredListEntry {
    pub(crate) fn read(row: Option<Row>) -> Result<Option<Self>, DbError> {
        let Some(row) = row else { return Ok(None) };
        let region = region_api::RegionName::new(row.get("region"));
        let region = region.map_err(|error| DbError::Corrupt(error.to_string()))?;
        Ok(Some(Self {
            concert_id: row.get("concert_id"),
            concert: row.get("concert"),
            user: row.user(),
            identity: row.identity(),
            quantity: row.small("quantity"),
            any_quantity: row.get("any_quantity"),
            tiers: row.tiers(),
            later_tiers: row.get("later_tiers"),
            email: row.get("email"),
            language: row.get("language"),
            place_ms: row.number("place_ms"),
            status: match row.get::<_, &str>("state") {
                "unconfirmed" => WaitingListStatus::Unconfirmed,
                "waiting" => WaitingListStatus::Waiting,
                "offered" => WaitingListStatus::Offered,
                _ => WaitingListStatus::Ended,
            },
            reason: row.get::<_, Option<&str>>("reason").and_then(WaitingListReason::parse),
            codes: row.get("codes"),
            signed_id: row.get("signed_id"),
            link: ListEntryLink { region, key: row.get("link_key") },
            is_called: row.get("is_called"),
            mail_age_s: row.get("mail_age_s"),
        }))
    }

    /// The codes with which it was made.
    pub fn codes(&self) -> KeptCodes {
        KeptCodes { shared: self.codes.clone(), identity: self.identity, tiers: self.tiers.clone() }
    }

    pub async fn of_user(
        db: &Db,
        concert_id: i32,
        user: UserHash,
    ) -> Result<Option<Self>, DbError> {
        Self::read(db.query_opt(OF_USER.sql, &[&concert_id, &user.to_uuid()]).await?)
    }

    /// The entry that the key of a link opens.
    pub(crate) async fn of_link(db: &Db, key: Uuid) -> Result<Option<Self>, DbError> {
        Self::read(db.query_opt(OF_LINK.sql, &[&key]).await?)
    }
}

/// Whether a later join of the same buyer has got a hold, such as an offer.
pub async fn had_hold_since(db: &Db, concert_id: i32, id: &ReservationId) -> Result<bool, DbError> {
    let (user, arrival_ms) = (id.user.to_uuid(), to_i64(id.arrival_ms));
    Ok(db.query_one(HELD_SINCE.sql, &[&concert_id, &user, &arrival_ms]).await?.get(0))
}

/// The codes of a join. They are recorded a moment after it, and may be lost.
pub async fn find_codes(
    db: &Db,
    concert: &ConcertRow,
    id: &ReservationId,
) -> Result<KeptCodes, DbError> {
    let mut shared = Vec::new();
    if !concert.definition.codes.is_empty() {
        let (entry, user) = (id.entry.to_i64(), id.user.to_uuid());
        let row = db.query_opt(CODES_OF_JOIN.sql, &[&concert.concert_id, &entry, &user]).await?;
        // Without a row, only the pass of a limit proves a code.
        let is_counted = unpack_products(&id.tiers).any(|no| concert.definition.sold_as(no) != no);
        let unrecorded = || if is_counted { KeptCodes::unknown() } else { Vec::new() };
        shared = row.map_or_else(unrecorded, |row| row.get(0));
    }
    Ok(KeptCodes { shared, identity: id.identity, tiers: id.tiers.to_vec() })
}

/// The concerts on sale for which a buyer with these hashes waits.
pub async fn list_concerts(db: &Db, users: &[UserHash]) -> Result<Vec<ConcertName>, DbError> {
    let users: Vec<Uuid> = users.iter().map(|user| user.to_uuid()).collect();
    let rows = db.query(LISTS_OF_USER.sql, &[&users]).await?;
    Ok(rows.iter().filter_map(|row| ConcertName::new(row.get("concert")).ok()).collect())
}

/// The tickets that this region has sold for a personal code or an identity document.
pub async fn count_sold(db: &Db, concert_id: i32, identity: IdentityHash) -> Result<u64, DbError> {
    let row = db.query_one(SOLD_TO_IDENTITY.sql, &[&concert_id, &identity.to_uuid()]).await?;
    Ok(row.number("tickets"))
}
