//! Applies payment reports: one transaction per report, which also marks the webhook as processed.
//!
//! A sale locks only the rows of its reservation and payment. Only actions that change counters
//! (reviving an expired hold, undoing a sale) take the concert lock. Duplicates are recognised by
//! the payment's status, because it leaves `open` or `cancelled` only once, in the transaction that
//! applies the report. Refunds are stored in the table `refund` and sent to the provider later.

use super::checkout::replace_session_ids;
use super::sell::{HoldToSell, SUCCEEDED, sell};
use super::webhooks::MARK_PROCESSED;
use crate::payments::refunds::sql::refunds::{refund_unknown_reservation, store_refund};
use crate::payments::refunds::sql::ticket_refunds::{OrdersToRefund, RefundCause, refund_tickets};
use crate::provider::ProviderPayment;
use crate::provider::provider_event::PaymentMetadata;
use common::fail_points::is_switched_off;
use deadpool_postgres::{Object, Transaction};
use futures::try_join;
use sale::payment::{PaymentAction, PaymentEvent, PaymentFacts, decide_payment};
use sale::reservation_state::ReservationState;
use std::iter;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::statements::statements;
use store::db::{
    Db, DbError, ReadColumns as _, execute, query_one, query_opt, to_i16, to_i64, to_u64,
};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::Row;
use uuid::Uuid;

/// Columns of a reservation `r` for [`PaidReservation`].
macro_rules! paid_columns {
    () => {
        "r.state::text, r.intent, r.quantity, r.amount, r.prices_id, r.revived,
       (SELECT price_currency FROM tier t
        WHERE t.concert_id = r.concert_id AND t.tier = r.tier) AS currency,
       (SELECT cancelled_at IS NULL AND (days_voided_to_entry IS NULL OR NOT EXISTS (
            SELECT FROM tier d WHERE d.concert_id = r.concert_id AND d.cancelled_at IS NOT NULL
                AND d.tier = ANY (coalesce(r.pools, ARRAY[r.tier]))))
        FROM concert c WHERE c.concert_id = r.concert_id)
       AND (r.state = 'held' OR NOT EXISTS (
            SELECT FROM tier d WHERE d.concert_id = r.concert_id
                AND d.tier = ANY (coalesce(r.pools, ARRAY[r.tier]))
                AND (d.admits_until <= now() OR d.own_times ? 'trip' AND d.starts_at <= now())
       )) AS selling"
    };
}
pub(crate) use paid_columns;

/// SQL condition: the reservation `r` is the hold of a payment with this `held_at_s`. After a
/// restore, the same entry may be another buyer's, or a later hold of the same buyer.
macro_rules! is_paid_hold {
    ($at_s:literal) => {
        concat!("(", $at_s, " IS NULL OR ", $at_s, " = floor(extract(epoch FROM r.held_at)))")
    };
}
pub(crate) use is_paid_hold;

statements! {
    FIND finds ["payment_pkey(intent)"] = "SELECT concert_id, entry FROM payment WHERE intent = $1";

    FIND_BY_METADATA finds ["reservation_pkey(concert_id, entry)"] = concat!("
SELECT concert_id, coalesce(alias_of, entry) AS entry FROM reservation r
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND entry = $2
  AND ", is_paid_hold!("$3::bigint"));

    LOCK_RESERVATION finds ["reservation_pkey(concert_id, entry)"] = concat!("
SELECT r.lines, ", paid_columns!(), "
FROM reservation r WHERE r.concert_id = $1 AND r.entry = $2 FOR NO KEY UPDATE OF r");

    LOCK_PAYMENT finds ["payment_pkey(intent)"] = "
SELECT status FROM payment WHERE intent = $1 FOR NO KEY UPDATE";

    STORE_PAYMENT finds [] = "
INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status, client_secret)
VALUES ($1, $2, $3, $4, $5, $6, 'open', '') ON CONFLICT DO NOTHING";

    REVERSED finds ["payment_pkey(intent)"] = "
UPDATE payment SET status = 'refunded', changed_at = now() WHERE intent = ANY ($1::text[])";

    STORE_SIGNED_ID finds ["reservation_pkey(concert_id, entry)"] = "
UPDATE reservation SET signed_id = coalesce(signed_id, $3) WHERE concert_id = $1 AND entry = $2";

    /// `rivals` are the tiers and passes that share a pool with the hold, its own included.
    REVIVABLE finds [
        "reservation_pkey(concert_id, entry)", "reservation_request(concert_id, user_hash)",
        "reservation_identity(concert_id, identity_hash)",
        "waitlist_there(concert_id, tier, min_quantity)",
    ] = "
WITH paid AS MATERIALIZED (
    SELECT user_hash, identity_hash, coalesce(pools, ARRAY[tier]) AS pools, quantity, first_seat
    FROM reservation WHERE concert_id = $1 AND entry = $2
), stock AS MATERIALIZED (
    SELECT q.tier, coalesce(q.longest_free_run,
               q.granted - q.returned - q.held_in + q.released + q.refunded) AS largest_order,
           coalesce(q.free_seats @> seat_run(paid.first_seat, paid.quantity), true) AS has_seats
    FROM paid JOIN quota q ON q.concert_id = $1
), rivals AS MATERIALIZED (
    SELECT t.tier, (SELECT min(largest_order) FROM stock WHERE stock.tier = ANY (t.pools))
        AS largest_order
    FROM (SELECT tier, coalesce(takes, ARRAY[tier]) AS pools FROM tier WHERE concert_id = $1) t
    JOIN paid ON t.pools && paid.pools
), of_user AS MATERIALIZED (
    SELECT coalesce(sum(r.quantity - r.refunded_tickets), 0) AS tickets
    FROM paid CROSS JOIN LATERAL (
        SELECT * FROM reservation r
        WHERE r.concert_id = $1 AND r.user_hash = paid.user_hash AND r.state <> 'alias'
        ORDER BY r.request_id
    ) r WHERE r.entry <> $2 AND r.state IN ('held', 'expiring', 'sold')
), of_identity AS MATERIALIZED (
    SELECT coalesce(sum(r.quantity - r.refunded_tickets), 0) AS tickets
    FROM paid CROSS JOIN LATERAL (
        SELECT * FROM reservation r
        WHERE r.concert_id = $1 AND r.identity_hash = paid.identity_hash
            AND r.state IN ('held', 'expiring', 'sold')
        ORDER BY r.arrival_ms
    ) r WHERE r.entry <> $2
)
SELECT of_user.tickets + paid.quantity <= c.max_per_person
       AND (paid.identity_hash IS NULL OR of_identity.tickets + paid.quantity
            <= coalesce(c.max_per_identity, code_limit(c.settings, c.max_per_order))) IS NOT FALSE
           AS within_limits,
       (SELECT bool_and(largest_order >= paid.quantity AND has_seats) FROM stock
        WHERE stock.tier = ANY (paid.pools)) IS TRUE
       AND NOT EXISTS (
           SELECT FROM list_due d WHERE d.concert_id = $1 AND d.tier = ANY (paid.pools)
               AND d.open_tickets < paid.quantity)
       AND NOT EXISTS (
           SELECT FROM rivals CROSS JOIN LATERAL (
               SELECT FROM waitlist w WHERE w.concert_id = $1 AND w.tier = rivals.tier
                   AND w.min_quantity <= rivals.largest_order AND NOT w.is_away
               ORDER BY w.min_quantity LIMIT 1) w)
       AND NOT EXISTS (
           SELECT FROM unnest($3::smallint[], $4::smallint[], $5::bigint[])
               AS s (shard, generation, tail)
           LEFT JOIN queue_generation g ON g.concert_id = $1 AND g.shard = s.shard
               AND g.generation = s.generation
           WHERE s.tail > coalesce(g.cursor_seq, 0) AND NOT EXISTS (
               SELECT FROM rejected_range x
               WHERE x.concert_id = $1 AND x.shard = s.shard AND x.generation = s.generation
                 AND x.unsold IS NULL AND x.from_seq <= coalesce(g.cursor_seq, 0) + 1
                 AND x.to_seq >= s.tail))
           AS tickets_available
FROM paid, of_user, of_identity, concert c WHERE c.concert_id = $1";
}

/// The provider's statement about a payment, from a webhook or a status request.
#[derive(Debug, Clone, Copy)]
pub struct PaymentReport<'a> {
    /// `pi_…`
    pub intent: &'a str,
    /// Minor units received or returned.
    pub amount: i64,
    /// ISO 4217, upper case.
    pub currency: &'a str,
    /// `false`: paid. `true`: refunded or disputed.
    pub undone: bool,
    /// The reservation according to the provider. Used for payments that are missing in the
    /// database.
    pub metadata: Option<&'a PaymentMetadata>,
    /// The webhook to mark as processed in the same transaction.
    pub event_id: Option<&'a str>,
}

impl<'a> PaymentReport<'a> {
    /// The report of a payment that was read at the provider.
    pub(crate) fn of_payment(payment: &'a ProviderPayment) -> Self {
        Self {
            intent: &payment.id,
            amount: payment.received,
            currency: &payment.currency,
            undone: payment.undone,
            metadata: payment.metadata.as_ref(),
            event_id: None,
        }
    }
}

/// Last sequence number of one queue shard in Redis.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QueueTail {
    pub shard: u16,
    /// The shard's queue generation.
    pub generation: u16,
    /// Last assigned sequence number.
    pub tail_seq: u64,
}

/// Whether to take the concert lock, and whether an expired hold may be revived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettleMode<'a> {
    /// First attempt, without the concert lock.
    Unlocked,
    /// With the concert lock. The region may not make new holds, so an expired hold stays expired.
    LockedWithoutRevival,
    /// With the concert lock. An expired hold is revived if its tickets are free and no earlier
    /// buyer waits for them. Contains the ends of the queue.
    LockedWithRevival(&'a [QueueTail]),
}

/// Result of [`settle`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettleOutcome {
    /// The report was applied.
    Applied {
        /// The action that the decision table prescribes.
        action: PaymentAction,
        concert_id: i32,
        /// The queue entry of the reservation.
        entry: i64,
        /// The new commit sequence, if the concert lock was taken.
        commit_seq: Option<u64>,
    },
    /// Nothing was changed. Call [`settle`] again with the concert lock.
    NeedsConcertLock {
        concert_id: i32,
        /// The queue entry of the reservation.
        entry: i64,
        /// Whether an expired hold might be revived.
        may_revive: bool,
    },
    /// Nothing was changed: the payment's reservation is missing. Make sure that this database is
    /// not an older copy, and call [`settle`] again with a locked mode.
    NeedsDatabaseCheck,
    /// The payment belongs to no reservation of this region. If it was opened here, its money goes
    /// back: the reservation was lost with a newer copy of the database.
    UnknownReservation,
}

/// The locked row of a reservation that has a payment.
pub(super) struct PaidReservation {
    state: ReservationState,
    intent: Option<String>,
    pub(super) quantity: i16,
    amount: Option<i64>,
    prices_id: Option<Uuid>,
    currency: Option<String>,
    revived: bool,
    /// Neither the concert nor a day of these tickets is cancelled.
    selling: bool,
}

impl PaidReservation {
    /// Reads the columns of `paid_columns!`.
    pub(crate) fn read(row: &Row) -> Result<Self, DbError> {
        Ok(Self {
            state: row.state()?,
            intent: row.get("intent"),
            quantity: row.get("quantity"),
            amount: row.get("amount"),
            prices_id: row.get("prices_id"),
            currency: row.get("currency"),
            revived: row.get("revived"),
            selling: row.get("selling"),
        })
    }

    /// Input of the decision table, assuming that no tickets are free for an expired hold. `status`
    /// is the payment's.
    pub(super) fn facts(&self, report: &PaymentReport<'_>, status: &str) -> PaymentFacts {
        PaymentFacts {
            state: self.state,
            bought_by_this: self.state == ReservationState::Sold
                && self.intent.as_deref() == Some(report.intent),
            is_refunded: status == "refunded",
            // After a restore, the hold may have another choice of prices with the same sum.
            amount_matches: self.amount == Some(report.amount)
                && report.metadata.is_none_or(|metadata| metadata.prices_id == self.prices_id)
                && self.currency.as_deref() == Some(report.currency),
            was_revived: self.revived || !self.has_ended(),
            tickets_available: false,
            within_limits: false,
            sale_active: self.selling,
        }
    }

    fn has_ended(&self) -> bool {
        matches!(self.state, ReservationState::Expired | ReservationState::Cancelled)
            && self.amount.is_some()
    }
}

/// Primary key of a reservation.
#[derive(Clone, Copy)]
pub(crate) struct ReservationKey {
    pub(crate) concert_id: i32,
    pub(crate) entry: i64,
}

impl ReservationKey {
    fn read(row: &Row) -> Self {
        Self { concert_id: row.get("concert_id"), entry: row.get("entry") }
    }
}

/// Applies a payment report. Call it with [`SettleMode::Unlocked`] first. If it returns
/// [`SettleOutcome::NeedsConcertLock`] or [`SettleOutcome::NeedsDatabaseCheck`], call it again with
/// a locked mode.
pub async fn settle(
    db: &Db,
    report: PaymentReport<'_>,
    mode: SettleMode<'_>,
    fencing: &(impl FencingSource + ?Sized),
    provider: &str,
) -> Result<SettleOutcome, DbError> {
    fencing.check_may_sell()?;
    let mut client = db.client().await?;
    let Some(key) = find_reservation(&client, &report).await? else {
        return settle_unknown(db, client.transaction().await?, report, mode, fencing).await;
    };
    if mode == SettleMode::Unlocked {
        let tx = client.transaction().await?;
        return settle_known(db, tx, key, report, mode, fencing, provider).await;
    }

    drop(client);
    let mut client = db.client_for_concert(key.concert_id).await?;
    // The wait may have been long, and this connection may lead to another server.
    fencing.check_may_sell()?;
    let key = find_reservation(&client, &report).await?.ok_or(DbError::ConcurrentWrite)?;
    let tx = client.transaction().await?;
    settle_known(db, tx, key, report, mode, fencing, provider).await
}

async fn settle_unknown(
    db: &Db,
    tx: Transaction<'_>,
    report: PaymentReport<'_>,
    mode: SettleMode<'_>,
    fencing: &(impl FencingSource + ?Sized),
) -> Result<SettleOutcome, DbError> {
    if let Some(metadata) = report.metadata.filter(|_| !report.undone && report.amount > 0) {
        if mode == SettleMode::Unlocked {
            return Ok(SettleOutcome::NeedsDatabaseCheck);
        }
        refund_unknown_reservation(&tx, db, &report, metadata, fencing).await?;
    }
    mark_event(&tx, report.event_id).await?;
    tx.commit().await?;
    Ok(SettleOutcome::UnknownReservation)
}

async fn settle_known(
    db: &Db,
    tx: Transaction<'_>,
    key: ReservationKey,
    report: PaymentReport<'_>,
    mode: SettleMode<'_>,
    fencing: &(impl FencingSource + ?Sized),
    provider: &str,
) -> Result<SettleOutcome, DbError> {
    let ReservationKey { concert_id, entry } = key;
    let commit_seq = match mode {
        SettleMode::Unlocked => {
            concert_lock::check_may_write(&tx, concert_id, fencing.fencing_token(concert_id))
                .await?;
            None
        }
        SettleMode::LockedWithoutRevival | SettleMode::LockedWithRevival(_) => {
            let token = fencing.fencing_token(concert_id);
            Some(concert_lock::lock(&tx, concert_id, token).await?.commit_seq)
        }
    };
    let reservation = lock_reservation(&tx, &key).await?;
    replace_session_ids(&tx, &[report]).await?;
    let status = lock_payment(&tx, &key, &report, provider).await?;
    let mut facts = reservation.facts(&report, &status);
    if let (SettleMode::LockedWithRevival(tails), true) = (mode, reservation.has_ended()) {
        check_revival(&tx, &key, tails, &mut facts).await?;
    }
    let event = if report.undone { PaymentEvent::Reversed } else { PaymentEvent::Succeeded };
    // A payment is applied once, and so is its reversal.
    let already_applied = status == "refunded" || status == "succeeded" && !report.undone;
    let action =
        if already_applied { PaymentAction::Nothing } else { decide_payment(event, &facts) };
    let maybe_revived = decide_payment(
        event,
        &PaymentFacts { tickets_available: true, within_limits: true, ..facts },
    ) == PaymentAction::Revive;
    if mode == SettleMode::Unlocked
        && !already_applied
        && (maybe_revived || action == PaymentAction::VoidTickets)
    {
        return Ok(SettleOutcome::NeedsConcertLock {
            concert_id,
            entry,
            may_revive: maybe_revived,
        });
    }
    let refund_id = Uuid::now_v7();
    try_join!(
        apply_action(&tx, &key, &reservation, &report, action, commit_seq, refund_id),
        notify(&tx, db, &key, action, refund_id),
    )?;
    if !already_applied {
        let update = if report.undone { REVERSED } else { SUCCEEDED };
        execute(&tx, update.sql, &[&[report.intent].as_slice()]).await?;
    }
    mark_event(&tx, report.event_id).await?;
    fail::fail_point!("payments.settle.before_commit");
    tx.commit().await?;
    let commit_seq = commit_seq.map(to_u64);
    Ok(SettleOutcome::Applied { action, concert_id, entry, commit_seq })
}

/// Sells a hold that costs nothing. Returns whether the reservation is sold, by this call or an
/// earlier one. `signed_id` is the reservation id in the form that the buyer has.
pub async fn sell_free(
    db: &Db,
    concert_id: i32,
    entry: i64,
    signed_id: &str,
    fencing: &(impl FencingSource + ?Sized),
) -> Result<bool, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let key = ReservationKey { concert_id, entry };
    let reservation = lock_reservation(&tx, &key).await?;
    if reservation.amount != Some(0)
        || !matches!(reservation.state, ReservationState::Held | ReservationState::Sold)
    {
        return Ok(false);
    }
    if reservation.state == ReservationState::Held {
        concert_lock::check_may_write(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
        sell(
            &tx,
            &[HoldToSell { concert_id, entry, intent: None, quantity: reservation.quantity }],
            None,
        )
        .await?;
        let order = NotificationSubject::order(concert_id, entry);
        try_join!(
            async { execute(&tx, STORE_SIGNED_ID.sql, &[&concert_id, &entry, &signed_id]).await },
            store(&tx, db.enabled_channels(), NotificationEvent::OrderPaid, iter::once(order)),
        )?;
        tx.commit().await?;
    }
    Ok(true)
}

async fn mark_event(tx: &Transaction<'_>, event_id: Option<&str>) -> Result<(), DbError> {
    let Some(event_id) = event_id else { return Ok(()) };
    execute(tx, MARK_PROCESSED.sql, &[&[event_id].as_slice()]).await?;
    Ok(())
}

/// Finds the reservation of a payment: by the stored payment, otherwise by the metadata.
async fn find_reservation(
    client: &Object,
    report: &PaymentReport<'_>,
) -> Result<Option<ReservationKey>, DbError> {
    if let Some(row) = query_opt(client, FIND.sql, &[&report.intent]).await? {
        return Ok(Some(ReservationKey::read(&row)));
    }
    let Some(metadata) = report.metadata else { return Ok(None) };
    let PaymentMetadata { concert, entry, held_at_s, .. } = metadata;
    let held_at_s = held_at_s.filter(|_| !is_switched_off("payments.hold_check"));
    let row = query_opt(client, FIND_BY_METADATA.sql, &[concert, entry, &held_at_s]).await?;
    Ok(row.as_ref().map(ReservationKey::read))
}

async fn lock_reservation(
    tx: &Transaction<'_>,
    key: &ReservationKey,
) -> Result<PaidReservation, DbError> {
    let row = query_opt(tx, LOCK_RESERVATION.sql, &[&key.concert_id, &key.entry]).await?;
    let row = row.ok_or_else(|| {
        DbError::Corrupt(format!("a payment refers to the missing reservation {}", key.entry))
    })?;
    PaidReservation::read(&row)
}

/// Locks the payment row. Inserts it first if it is unknown.
async fn lock_payment(
    tx: &Transaction<'_>,
    key: &ReservationKey,
    report: &PaymentReport<'_>,
    provider: &str,
) -> Result<String, DbError> {
    if let Some(row) = query_opt(tx, LOCK_PAYMENT.sql, &[&report.intent]).await? {
        return Ok(row.get(0));
    }
    execute(
        tx,
        STORE_PAYMENT.sql,
        &[&report.intent, &provider, &key.concert_id, &key.entry, &report.amount, &report.currency],
    )
    .await?;
    Ok(query_one(tx, LOCK_PAYMENT.sql, &[&report.intent]).await?.get(0))
}

/// Adds whether the tickets of an expired hold are available and no buyer in the queue waits for
/// them, and whether the buyer stays within the limits. Of seats, only its own count. Valid only
/// under the concert lock.
async fn check_revival(
    tx: &Transaction<'_>,
    key: &ReservationKey,
    tails: &[QueueTail],
    facts: &mut PaymentFacts,
) -> Result<(), DbError> {
    let shards: Vec<i16> = tails.iter().map(|tail| to_i16(tail.shard)).collect();
    let generations: Vec<i16> = tails.iter().map(|tail| to_i16(tail.generation)).collect();
    let ends: Vec<i64> = tails.iter().map(|tail| to_i64(tail.tail_seq)).collect();
    let row =
        query_opt(tx, REVIVABLE.sql, &[&key.concert_id, &key.entry, &shards, &generations, &ends])
            .await?;
    if let Some(row) = row {
        facts.tickets_available = row.get("tickets_available");
        facts.within_limits = row.get("within_limits");
    }
    Ok(())
}

/// Stores the notifications of an action.
async fn notify(
    tx: &Transaction<'_>,
    db: &Db,
    &ReservationKey { concert_id, entry }: &ReservationKey,
    action: PaymentAction,
    refund_id: Uuid,
) -> Result<(), DbError> {
    let order = NotificationSubject::order(concert_id, entry);
    let refund = NotificationSubject { refund_id: Some(refund_id), ..order };
    let (event, about) = match action {
        PaymentAction::Nothing => return Ok(()),
        PaymentAction::Sell | PaymentAction::Revive => (NotificationEvent::OrderPaid, order),
        PaymentAction::VoidTickets => (NotificationEvent::OrderRefunded, refund),
        PaymentAction::Refund(_) => (NotificationEvent::PaymentReturned, refund),
    };
    store(tx, db.enabled_channels(), event, iter::once(about)).await
}

/// `refund_id` is the id of the refund, if the money goes back.
async fn apply_action(
    tx: &Transaction<'_>,
    key: &ReservationKey,
    reservation: &PaidReservation,
    report: &PaymentReport<'_>,
    action: PaymentAction,
    commit_seq: Option<i64>,
    refund_id: Uuid,
) -> Result<(), DbError> {
    let ReservationKey { concert_id, entry } = *key;
    let sale = HoldToSell {
        concert_id,
        entry,
        intent: Some(report.intent),
        quantity: reservation.quantity,
    };
    match (action, commit_seq) {
        (PaymentAction::Nothing, _) => Ok(()),
        (PaymentAction::Sell, _) => sell(tx, &[sale], None).await,
        (PaymentAction::Revive, Some(commit_seq)) => sell(tx, &[sale], Some(commit_seq)).await,
        (PaymentAction::VoidTickets, Some(commit_seq)) => {
            let (entries, refund_ids) = (&[entry], &[refund_id]);
            let cause = RefundCause::PaymentReversed;
            let order = OrdersToRefund { concert_id, entries, refund_ids, only: None, cause };
            refund_tickets(tx, commit_seq, &order).await.map(drop)
        }
        (PaymentAction::Refund(reason), _) => {
            store_refund(tx, key, report, reason, refund_id).await
        }
        (PaymentAction::Revive | PaymentAction::VoidTickets, None) => {
            Err(DbError::Corrupt("a payment action needs the concert lock".into()))
        }
    }
}
