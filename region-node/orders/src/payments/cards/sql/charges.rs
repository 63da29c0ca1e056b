//! The table `card_charge`. A trigger on `draw_place` adds its rows, before the winners have holds.

use crate::limits::{CHARGE_ATTEMPTS_KEPT, CHARGE_CHECK_PAUSE_MAX, CHARGES_SCHEDULED_MAX};
use crate::payments::sql::PayableReservation;
use crate::provider::ProviderCard;
use region_api::{ConcertName, RegionName, ReservationId};
use std::iter;
use std::time::Duration;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, query_one, seconds};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;

statements! {
    /// Ends the due charges that need nothing any more, and postpones those whose hold is missing
    /// or cannot be paid yet. Opening times can move forward, so `$3` bounds the pause.
    SCHEDULE finds ["card_charge_due(try_after)", "reservation_pkey(concert_id, entry)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid, concert_id, entry, user_hash FROM card_charge
    WHERE state = 'waiting' AND try_after <= now()
    ORDER BY try_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
), found AS MATERIALIZED (
    SELECT due.ctid, r.state, r.pay_opens_at, CASE
        WHEN r.state IS NOT NULL
            THEN r.state NOT IN ('held', 'expiring') OR r.user_hash <> due.user_hash
        ELSE (SELECT closed_at IS NOT NULL OR cancelled_at IS NOT NULL FROM concert c
              WHERE c.concert_id = due.concert_id) END AS has_ended
    FROM due LEFT JOIN LATERAL (
        SELECT * FROM reservation r
        WHERE r.concert_id = due.concert_id AND r.entry = due.entry LIMIT 1
    ) r ON true
)
UPDATE card_charge c SET state = CASE WHEN found.has_ended THEN 'ended' ELSE 'waiting' END,
    try_after = least(now() + make_interval(secs => $3), CASE
        WHEN found.state = 'held' THEN found.pay_opens_at
        ELSE now() + greatest(make_interval(secs => $2), (now() - c.created_at) / 10) END)
FROM found
WHERE c.ctid = found.ctid
  AND (found.has_ended OR found.state IS DISTINCT FROM 'held' OR found.pay_opens_at > now())";

    /// Starts the time to pay again if half of it has passed before the charge had its turn.
    KEEP_HOLDS finds ["card_charge_due(try_after)", "reservation_pkey(concert_id, entry)"] = "
WITH late AS MATERIALIZED (
    SELECT r.ctid, h.length
    FROM (
        SELECT concert_id, entry FROM card_charge
        WHERE state = 'waiting' AND try_after <= now() AND intent IS NULL AND attempts < $1
        ORDER BY try_after
    ) c
    CROSS JOIN LATERAL (
        SELECT hold_ms * interval '1 ms' AS length FROM concert n
        WHERE n.concert_id = c.concert_id LIMIT 1
    ) h
    CROSS JOIN LATERAL (
        SELECT ctid FROM reservation r WHERE r.concert_id = c.concert_id AND r.entry = c.entry
            AND CASE WHEN r.state = 'held' THEN r.hold_expires_at - now() < h.length / 2 END
        LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
    ) r
)
UPDATE reservation r SET hold_expires_at = now() + late.length FROM late WHERE r.ctid = late.ctid";

    CLAIM finds [
        "card_charge_due(try_after)", "reservation_pkey(concert_id, entry)",
        "draw_card_pkey(draw, user_hash)", "draw_entry_pkey(concert_id, entry)",
        "contact_pkey(concert_id, entry, user_hash)",
    ] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM card_charge c
    WHERE state = 'waiting' AND try_after <= now() AND (
        SELECT r.state = 'held' AND r.user_hash = c.user_hash
            AND coalesce(r.pay_opens_at <= now(), true)
        FROM reservation r WHERE r.concert_id = c.concert_id AND r.entry = c.entry LIMIT 1)
    ORDER BY try_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
), claimed AS (
    UPDATE card_charge SET attempts = attempts + 1,
        try_after = now() + make_interval(secs => $2::double precision * least(attempts + 1, 6))
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
    RETURNING concert_id, entry, draw, user_hash, intent
)
SELECT c.concert_id, c.entry, c.user_hash, c.intent, k.customer, k.consent,
       CASE WHEN k.saved_at IS NOT NULL THEN k.payment_method END AS payment_method,
       e.arrival_ms, e.quantity, e.tiers, e.any_quantity, e.identity_hash,
       (SELECT concert FROM concert n WHERE n.concert_id = c.concert_id),
       CASE WHEN (SELECT settings ? 'named' FROM concert n WHERE n.concert_id = c.concert_id)
           THEN (SELECT cardinality(names) >= e.quantity FROM contact n
                 WHERE n.concert_id = c.concert_id AND n.entry = c.entry
                     AND n.user_hash = c.user_hash LIMIT 1) IS NOT TRUE
           ELSE false END AS lacks_names
FROM claimed c
LEFT JOIN LATERAL (
    SELECT * FROM draw_card k WHERE k.draw = c.draw AND k.user_hash = c.user_hash LIMIT 1
) k ON true
CROSS JOIN LATERAL (
    SELECT * FROM draw_entry e WHERE e.concert_id = c.concert_id AND e.entry = c.entry LIMIT 1
) e";

    /// A payment that is not linked is never confirmed, and is due to be cancelled. Comparing
    /// the state with `waiting` would let PostgreSQL choose the index of due charges.
    ATTACH finds [
        "reservation_pkey(concert_id, entry)", "card_charge_pkey(concert_id, entry)",
    ] = "
WITH hold AS MATERIALIZED (
    SELECT hold_expires_at, state = 'held' AND hold_expires_at > now() AND intent IS NULL AS is_free
    FROM reservation WHERE concert_id = $1 AND entry = $2 FOR NO KEY UPDATE
), linked AS (
    UPDATE card_charge SET intent = $3
    WHERE concert_id = $1 AND entry = $2 AND state NOT IN ('refused', 'above_consent', 'ended')
      AND intent IS NULL AND (SELECT is_free FROM hold)
    RETURNING intent
), attached AS (
    UPDATE reservation SET intent = $3, signed_id = coalesce(signed_id, $7)
    WHERE concert_id = $1 AND entry = $2 AND EXISTS (SELECT FROM linked)
), stored AS (
    INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status,
        client_secret, check_after)
    SELECT $3, $4, $1, $2, $5, $6, 'open', '',
           CASE WHEN EXISTS (SELECT FROM linked) THEN hold_expires_at ELSE now() END
    FROM hold ON CONFLICT (intent) DO NOTHING
)
SELECT EXISTS (SELECT FROM linked) AS is_linked";

    /// `$3` is the charge's payment, which the provider has cancelled, or NULL if it has none. A
    /// hold that is ending keeps its payment: the expiry releases both.
    REFUSE finds [
        "reservation_pkey(concert_id, entry)", "card_charge_pkey(concert_id, entry)",
        "payment_pkey(intent)",
    ] = "
WITH hold AS MATERIALIZED (
    SELECT state = 'held' AND hold_expires_at > now() AS is_held
    FROM reservation WHERE concert_id = $1 AND entry = $2 FOR NO KEY UPDATE
), refused AS (
    UPDATE card_charge SET state = $5
    WHERE concert_id = $1 AND entry = $2 AND state NOT IN ('refused', 'above_consent', 'ended')
      AND intent IS NOT DISTINCT FROM $3::text AND (SELECT is_held FROM hold)
    RETURNING intent
), cancelled AS (
    UPDATE payment SET status = CASE WHEN status = 'open' THEN 'cancelled' ELSE status END,
        changed_at = now(), check_after = now() + make_interval(secs => $4)
    WHERE intent = (SELECT intent FROM refused)
), unlinked AS (
    UPDATE reservation SET intent = NULL, last_payment = CASE WHEN $5 = 'refused' THEN $5 END,
        last_payment_at = date_trunc('second', now()), changed_at = now()
    WHERE concert_id = $1 AND entry = $2 AND EXISTS (SELECT FROM refused)
)
SELECT EXISTS (SELECT FROM refused) AS is_refused";
}

/// A winner's hold that can be paid now.
#[derive(Debug, Clone)]
pub(crate) struct DueCharge {
    pub(crate) concert_id: i32,
    /// The reservation id as the buyer has it, without its signature.
    pub(crate) id: ReservationId,
    /// The payment of an earlier attempt.
    pub(crate) intent: Option<String>,
    /// `None` if it was deleted or rejected.
    pub(crate) card: Option<ProviderCard>,
    /// Whether the tickets need names, and the buyer has not given them.
    pub(crate) lacks_names: bool,
    /// The highest charge by currency.
    consent: Option<serde_json::Value>,
}

impl DueCharge {
    fn read(row: &Row, region: &RegionName) -> Result<Self, DbError> {
        let concert = ConcertName::new(row.get("concert"));
        let ids = row.get::<_, Option<String>>("customer").zip(row.get("payment_method"));
        Ok(Self {
            concert_id: row.get("concert_id"),
            id: ReservationId {
                region: region.clone(),
                concert: concert.map_err(|error| DbError::Corrupt(error.to_string()))?,
                entry: row.entry()?,
                arrival_ms: row.number("arrival_ms"),
                user: row.user(),
                quantity: u8::try_from(row.small("quantity")).unwrap_or(u8::MAX),
                tiers: row.tiers(),
                any_quantity: row.get("any_quantity"),
                identity: row.identity(),
            },
            intent: row.get("intent"),
            card: ids.map(|(customer, payment_method)| ProviderCard { customer, payment_method }),
            lacks_names: row.get("lacks_names"),
            consent: row.get("consent"),
        })
    }

    /// Whether the buyer has agreed to the price of the hold. It may have risen since the draw.
    pub(crate) fn has_consent_for(&self, hold: &PayableReservation) -> bool {
        let consent = self.consent.as_ref().and_then(|all| all[&hold.currency].as_i64());
        consent.is_some_and(|consent| hold.amount <= consent)
    }
}

/// Claims charges whose holds can be paid. They can be claimed again after `lease`, which grows
/// with each attempt. A winner without a hold is looked at again after `pause` or more.
pub(crate) async fn claim(
    db: &Db,
    region: &RegionName,
    limit: i64,
    lease: Duration,
    pause: Duration,
) -> Result<Vec<DueCharge>, DbError> {
    let (least_s, most_s) = (seconds(pause), seconds(CHARGE_CHECK_PAUSE_MAX));
    db.execute(SCHEDULE.sql, &[&CHARGES_SCHEDULED_MAX, &least_s, &most_s]).await?;
    let rows = db.query(CLAIM.sql, &[&limit, &seconds(lease)]).await?;
    rows.iter().map(|row| DueCharge::read(row, region)).collect()
}

/// Extends the holds of winners who wait for their charge: they cannot pay meanwhile.
pub(crate) async fn keep_holds(db: &Db) -> Result<(), DbError> {
    db.execute(KEEP_HOLDS.sql, &[&CHARGE_ATTEMPTS_KEPT]).await.map(drop)
}

/// Why the buyer has to pay.
#[derive(Debug, Clone, Copy)]
pub(crate) enum ChargeFailure<'a> {
    /// The charge has failed. Its payment, if it has one, is cancelled at the provider.
    Refused(Option<&'a str>),
    /// The price has risen above the consent.
    AboveConsent,
    /// The card was saved for another entry, and this one has no names for its tickets.
    WithoutNames,
}

/// The payment of a charge, before it is stored.
pub(crate) struct ChargePayment<'a> {
    pub(crate) intent: &'a str,
    pub(crate) provider: &'a str,
    pub(crate) hold: &'a PayableReservation,
    pub(crate) signed_id: Option<String>,
}

/// Stores the payment of a charge. Returns whether it may be confirmed: `false` if the hold has
/// ended, or another node has stored a payment first.
pub(crate) async fn attach(
    db: &Db,
    concert_id: i32,
    ChargePayment { intent, provider, hold, signed_id }: ChargePayment<'_>,
) -> Result<bool, DbError> {
    let values: [&(dyn ToSql + Sync); 7] =
        [&concert_id, &hold.entry, &intent, &provider, &hold.amount, &hold.currency, &signed_id];
    Ok(db.query_one(ATTACH.sql, &values).await?.get("is_linked"))
}

/// Lets the buyer pay, and stores the mail that says so. A cancelled payment is checked
/// again after `recheck_after`. Returns `false` if nothing was changed.
pub(crate) async fn refuse(
    db: &Db,
    due: &DueCharge,
    failure: ChargeFailure<'_>,
    recheck_after: Duration,
) -> Result<bool, DbError> {
    let (concert_id, entry) = (due.concert_id, due.id.entry.to_i64());
    let (state, intent, mail) = match failure {
        ChargeFailure::Refused(intent) => ("refused", intent, NotificationEvent::CardRefused),
        ChargeFailure::AboveConsent => ("above_consent", None, NotificationEvent::TicketsHeld),
        ChargeFailure::WithoutNames => ("ended", None, NotificationEvent::TicketsHeld),
    };
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let values: [&(dyn ToSql + Sync); 5] =
        [&concert_id, &entry, &intent, &seconds(recheck_after), &state];
    let is_refused = query_one(&tx, REFUSE.sql, &values).await?.get("is_refused");
    if is_refused {
        let order = iter::once(NotificationSubject::order(concert_id, entry));
        store(&tx, db.enabled_channels(), mail, order).await?;
    }
    tx.commit().await?;
    Ok(is_refused)
}
