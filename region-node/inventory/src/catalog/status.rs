//! Loads the state of many reservations with one query, for a batch of polls.

pub use sale::reservation_state::ReservationState;

use region_api::wire::OrderLine;
use region_api::{Entry, ProductNo, TierNo, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    STATUS finds [
        "reservation_pkey(concert_id, entry)", "waitlist_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "contact_pkey(concert_id, entry, user_hash)", "card_charge_pkey(concert_id, entry)",
        "join_discount_pkey(concert_id, user_hash)", "join_prices_pkey(concert_id, user_hash)",
        "unseen_hold_pkey(concert_id, entry)",
    ] = "
SELECT r.entry, coalesce(r.user_hash, w.user_hash) AS user_hash, r.state::text, r.reason, r.tier,
       r.quantity, r.amount, r.lines, r.full_price, r.opened_prices, r.first_seat, r.changed_seats,
       r.intent IS NOT NULL AS has_payment,
       (extract(epoch FROM r.hold_expires_at) * 1000)::bigint AS hold_expires_at_ms,
       CASE WHEN r.pay_opens_at > now()
           THEN (extract(epoch FROM r.pay_opens_at) * 1000)::bigint END AS pay_opens_at_ms,
       r.state = 'held' AND r.hold_expires_at > now() AND NOT r.more_time AS more_time_available,
       r.last_payment,
       CASE WHEN r.state IN ('held', 'expiring') THEN
           (SELECT state FROM card_charge k
            WHERE k.concert_id = r.concert_id AND k.entry = r.entry
              AND (k.state <> 'refused' OR r.intent IS NULL) LIMIT 1)
       END AS card_charge,
       CASE WHEN r.state IN ('sold', 'refunded') THEN
           array(SELECT ticket_id FROM ticket t
                 WHERE t.concert_id = r.concert_id AND t.entry = r.entry ORDER BY number)
       END AS tickets,
       CASE WHEN r.refunded_tickets > 0 THEN
           array(SELECT ticket_id FROM ticket t
                 WHERE t.concert_id = r.concert_id AND t.entry = r.entry AND t.refund_id IS NOT NULL
                 ORDER BY number)
       END AS refunded_tickets,
       CASE WHEN r.state IN ('held', 'expiring', 'sold') THEN
           (SELECT c.email <> '' FROM contact c
            WHERE c.concert_id = r.concert_id AND c.entry = r.entry AND c.user_hash = r.user_hash
            LIMIT 1)
       END AS has_contact,
       CASE WHEN r.state = 'held' AND r.intent IS NULL THEN coalesce(
           (SELECT true FROM join_discount d
            WHERE d.concert_id = r.concert_id AND d.user_hash = r.user_hash LIMIT 1),
           (SELECT nullif(j.categories <> '{}', false) FROM join_prices j
            WHERE j.concert_id = r.concert_id AND j.user_hash = r.user_hash LIMIT 1))
       END AS awaits_discount,
       (extract(epoch FROM r.changed_at) * 1000)::bigint AS changed_at_ms,
       CASE WHEN r.state = 'held' THEN
           (SELECT true FROM unseen_hold u
            WHERE u.concert_id = r.concert_id AND u.entry = r.entry LIMIT 1)
       END AS is_unseen,
       w.arrival_ms AS waitlisted_since_ms, w.is_away,
       CASE WHEN w.joined_ms IS NULL
           THEN (date_part('epoch', w.there_until) * 1000)::bigint END AS there_until_ms
FROM unnest($1::int[], $2::bigint[]) WITH ORDINALITY AS q (concert_id, entry, n)
LEFT JOIN LATERAL (
    SELECT alias_of FROM reservation a
    WHERE a.concert_id = q.concert_id AND a.entry = q.entry LIMIT 1
) a ON true
LEFT JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = q.concert_id AND r.entry = coalesce(a.alias_of, q.entry) LIMIT 1
) r ON r.state <> 'alias'
LEFT JOIN LATERAL (
    SELECT arrival_ms, user_hash, joined_ms, there_until, is_away FROM waitlist w
    WHERE r.entry IS NULL AND w.concert_id = q.concert_id
        AND w.entry = coalesce(a.alias_of, q.entry) LIMIT 1
) w ON true
ORDER BY q.n";
}

/// The charge of the saved card of a draw's winner.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CardChargeState {
    /// The card is going to be charged, so the buyer cannot pay.
    Waiting,
    /// The charge has failed, and the buyer has to pay.
    Refused,
    /// The win costs more than the buyer agreed to, so the buyer has to pay.
    AboveConsent,
}

impl CardChargeState {
    /// Reads the column `card_charge`. `None` without a charge, or after its end.
    pub fn read(row: &Row) -> Option<Self> {
        match row.get::<_, Option<&str>>("card_charge")? {
            "waiting" => Some(Self::Waiting),
            "refused" => Some(Self::Refused),
            "above_consent" => Some(Self::AboveConsent),
            _ => None,
        }
    }
}

/// The buyer's choice of prices. Empty for most reservations.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ChosenPrices {
    /// The price of each ticket; empty if all cost the same, without fee or tax.
    pub lines: Vec<OrderLine>,
    /// The price of a ticket when the hold was made; `None` until the buyer chooses other prices.
    pub full_price: Option<i64>,
    /// Names of the categories that the buyer's codes have opened.
    pub opened: Vec<String>,
    /// A payment is begun, so the choice is final.
    pub has_payment: bool,
}

impl ChosenPrices {
    /// Reads the columns `lines`, `full_price`, `opened_prices` and `has_payment`.
    pub fn read(row: &Row) -> Result<Self, DbError> {
        Ok(Self {
            lines: row.json_or_null("lines")?.unwrap_or_default(),
            full_price: row.get("full_price"),
            opened: row.get::<_, Option<_>>("opened_prices").unwrap_or_default(),
            has_payment: row.get("has_payment"),
        })
    }
}

/// The row of a reservation. For an alias, the row of the reservation that it refers to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReservationRow {
    /// The row's own entry. For an alias this is not the requested one.
    pub entry: Entry,
    /// The buyer. Compare it with the signed id, because a sequence number of a lost queue may be
    /// assigned again.
    pub user: UserHash,
    pub state: ReservationState,
    /// Reason, spelled as in the HTTP API.
    pub reason: Option<String>,
    /// Tier, if tickets were held. Too small for the trips of a train.
    pub tier: Option<TierNo>,
    /// Tier, pass or trip, if tickets were held.
    pub product: Option<ProductNo>,
    /// Number of tickets held or requested.
    pub quantity: u16,
    /// The seat of the first ticket, if tickets with seats were held.
    pub first_seat: Option<u32>,
    /// The present seat of each ticket.
    pub seats: Vec<u32>,
    /// Price in minor currency units.
    pub amount: Option<u64>,
    /// The buyer's choice of prices.
    pub prices: ChosenPrices,
    /// When the hold expires, milliseconds since 1970 by the database's clock.
    pub hold_expires_at_ms: Option<u64>,
    /// When the buyer can pay, milliseconds since 1970; `None` if that time has come.
    pub pay_opens_at_ms: Option<u64>,
    /// The hold has not expired, and its buyer has not asked for more time yet.
    pub more_time_available: bool,
    /// The bank's answer to the last attempt to pay, spelled as in the HTTP API.
    pub last_payment: Option<String>,
    /// The charge of a saved card, while held and until the buyer begins a payment.
    pub card_charge: Option<CardChargeState>,
    /// Ticket ids, in order.
    pub tickets: Vec<Uuid>,
    pub refunded_tickets: Vec<Uuid>,
    /// The buyer has given an address, and has tickets or a hold.
    pub has_contact: bool,
    /// The buyer has joined with a discount code, and this hold does not have its price yet.
    pub awaits_discount: bool,
    /// The hold may still give way, so nothing may show it yet.
    pub is_unseen: bool,
    /// Last change, milliseconds since 1970.
    pub changed_at_ms: u64,
}

impl ReservationRow {
    fn read(row: &Row) -> Result<Self, DbError> {
        let ids = |column| row.get::<_, Option<Vec<Uuid>>>(column).unwrap_or_default();
        Ok(Self {
            entry: row.entry()?,
            user: row.user(),
            state: row.state()?,
            reason: row.get("reason"),
            tier: row.get::<_, Option<i16>>("tier").and_then(|tier| TierNo::try_from(tier).ok()),
            product: row.get::<_, Option<i16>>("tier").map(i16::unsigned_abs),
            quantity: row.small("quantity"),
            first_seat: row.seat("first_seat"),
            seats: store::seat_maps::read_order_seats(row),
            amount: row.number_or_null("amount"),
            prices: ChosenPrices::read(row)?,
            hold_expires_at_ms: row.number_or_null("hold_expires_at_ms"),
            pay_opens_at_ms: row.number_or_null("pay_opens_at_ms"),
            more_time_available: row.get("more_time_available"),
            last_payment: row.get("last_payment"),
            card_charge: CardChargeState::read(row),
            tickets: ids("tickets"),
            refunded_tickets: ids("refunded_tickets"),
            has_contact: row.get::<_, Option<bool>>("has_contact").unwrap_or_default(),
            awaits_discount: row.get::<_, Option<bool>>("awaits_discount").unwrap_or_default(),
            is_unseen: row.get::<_, Option<bool>>("is_unseen").unwrap_or_default(),
            changed_at_ms: row.number("changed_at_ms"),
        })
    }
}

/// State of a queue entry in the database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StoredReservation {
    /// Decided, or cancelled while queued.
    Decided(Box<ReservationRow>),
    /// In the deferred queue; buyers see it as queued.
    Deferred {
        /// Arrival time, milliseconds since 1970.
        arrival_ms: u64,
        /// The buyer.
        user: UserHash,
        /// When the buyer is away, milliseconds since 1970. `None`: never.
        there_until_ms: Option<u64>,
        /// Whether the buyer is passed.
        is_away: bool,
    },
    /// No row: still queued, rejected by a range, or lost.
    NotStored,
}

impl StoredReservation {
    fn read(row: &Row) -> Result<Self, DbError> {
        if row.get::<_, Option<i64>>("entry").is_some() {
            return Ok(Self::Decided(Box::new(ReservationRow::read(row)?)));
        }
        Ok(match row.number_or_null("waitlisted_since_ms") {
            Some(arrival_ms) => {
                let there_until_ms = row.number_or_null("there_until_ms");
                Self::Deferred {
                    arrival_ms,
                    user: row.user(),
                    there_until_ms,
                    is_away: row.get("is_away"),
                }
            }
            None => Self::NotStored,
        })
    }
}

/// Loads the states of these entries, in the same order, with one query.
pub async fn load_statuses(
    db: &Db,
    entries: &[(i32, Entry)],
) -> Result<Vec<StoredReservation>, DbError> {
    let (concerts, numbers): (Vec<i32>, Vec<i64>) =
        entries.iter().map(|(concert_id, entry)| (*concert_id, entry.to_i64())).unzip();
    let rows = db.query(STATUS.sql, &[&concerts, &numbers]).await?;
    if rows.len() != entries.len() {
        let text = format!("{} states of {} entries", rows.len(), entries.len());
        return Err(DbError::Corrupt(text));
    }
    rows.iter().map(StoredReservation::read).collect()
}
