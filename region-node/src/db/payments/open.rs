//! Opens the payment of a hold: reads what it costs, and stores the payment intent or checkout
//! session that the provider created.

use crate::db::concert_lock::{FencingSource, check_permission, permission_columns};
use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _};
use deadpool_postgres::Transaction;
use futures::future::try_join_all;
use std::time::Duration;
use time::OffsetDateTime;
use tokio_postgres::types::ToSql;
use tokio_postgres::{Row, Statement};
use uuid::Uuid;

statements! {
    PAYABLE finds ["reservation_pkey(concert_id, entry)", "payment_pkey(intent)"] = concat!("
WITH request AS MATERIALIZED (
    SELECT concert_id, coalesce(alias_of, entry) AS entry FROM reservation
    WHERE concert_id = $1 AND entry = $2
)
SELECT r.entry, r.state = 'held' AND r.hold_expires_at > now() AS held, r.state = 'sold' AS sold,
       extract(epoch FROM r.pay_opens_at - now())::double precision AS opens_after_s,
       r.hold_expires_at, coalesce(r.amount, 0) AS amount,
       (SELECT price_currency FROM tier t
        WHERE t.concert_id = r.concert_id AND t.tier = r.tier) AS currency,
       (SELECT concert FROM concert c WHERE c.concert_id = r.concert_id), r.user_hash, r.held_at,
       concat(r.quantity, ' × ',
              (SELECT title FROM tier t WHERE t.concert_id = r.concert_id AND t.tier = r.tier),
              ', ', (SELECT title FROM concert c WHERE c.concert_id = r.concert_id)) AS description,
       p.intent, p.provider, p.client_secret, p.checkout_url, p.status = 'open' AS open,
       ", permission_columns!(), "
FROM request
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = request.concert_id AND r.entry = request.entry LIMIT 1
) r
LEFT JOIN LATERAL (SELECT * FROM payment p WHERE p.intent = r.intent LIMIT 1) p ON true
JOIN concert_lock l ON l.concert_id = $1");

    ATTACH finds ["reservation_pkey(concert_id, entry)"] = "
WITH hold AS MATERIALIZED (
    SELECT state, hold_expires_at, intent FROM reservation
    WHERE concert_id = $1 AND entry = $2 FOR NO KEY UPDATE
), attached AS (
    UPDATE reservation SET intent = $3, signed_id = coalesce(signed_id, $4)
    WHERE concert_id = $1 AND entry = $2 AND (
        SELECT state = 'held' AND hold_expires_at > now() AND (intent IS NULL OR intent = $3)
        FROM hold)
    RETURNING hold_expires_at
), stored AS (
    INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status,
        client_secret, checkout_url, check_after)
    SELECT $3, $5, $1, $2, $6, $7, 'open', $8, $9,
           coalesce((SELECT hold_expires_at FROM attached), now())
    ON CONFLICT (intent) DO NOTHING
    RETURNING intent
)
SELECT (SELECT hold_expires_at FROM attached), EXISTS (SELECT FROM stored) AS is_new";
}

/// A reservation with the data that opening a payment needs.
#[derive(Debug, Clone)]
pub struct PayableReservation {
    /// The entry that the payment is for. Aliases are resolved.
    pub entry: i64,
    /// The hold exists and has not expired.
    pub held: bool,
    /// The reservation is sold.
    pub sold: bool,
    /// Time until the buyer can pay, if it has not come yet.
    pub opens_after: Option<Duration>,
    /// When the hold ends.
    pub hold_expires_at: Option<OffsetDateTime>,
    /// Price in minor units.
    pub amount: i64,
    /// ISO 4217.
    pub currency: String,
    /// The concert's name.
    pub concert: String,
    /// Number of tickets, tier and concert, as shown on the provider's page.
    pub description: String,
    /// Hash of the buyer.
    pub user_hash: Uuid,
    /// Start of the hold. With `user_hash` it identifies the hold uniquely, even across databases.
    pub held_at: Option<OffsetDateTime>,
    /// The payment, if one was opened.
    pub opened: Option<OpenedPayment>,
}

/// A payment intent or checkout session that was created at the provider.
#[derive(Debug, Clone)]
pub struct OpenedPayment {
    /// `pi_…`, or `cs_…` for a checkout session.
    pub intent: String,
    /// Name of the provider.
    pub provider: String,
    /// Authorises the buyer's browser at the provider. Empty for a checkout session.
    pub client_secret: String,
    /// The provider's page, only of a checkout session.
    pub checkout_url: Option<String>,
    /// Not paid yet.
    pub open: bool,
}

impl PayableReservation {
    fn read(row: &Row) -> Self {
        let opened = row.get::<_, Option<String>>("intent").map(|intent| OpenedPayment {
            intent,
            provider: row.get("provider"),
            client_secret: row.get("client_secret"),
            checkout_url: row.get("checkout_url"),
            open: row.get("open"),
        });
        let opens_after_s: Option<f64> = row.get("opens_after_s");
        let opens_after_s = opens_after_s.filter(|seconds| *seconds > 0.0);
        Self {
            entry: row.get("entry"),
            opens_after: opens_after_s.map(Duration::from_secs_f64),
            held: row.get("held"),
            sold: row.get("sold"),
            hold_expires_at: row.get("hold_expires_at"),
            amount: row.get("amount"),
            currency: row.get::<_, Option<String>>("currency").unwrap_or_default(),
            concert: row.get("concert"),
            description: row.get("description"),
            user_hash: row.get("user_hash"),
            held_at: row.get("held_at"),
            opened,
        }
    }
}

/// Reads a reservation for a payment. Returns `None` if the entry is not decided yet.
pub async fn load_payable(
    db: &Db,
    concert_id: i32,
    entry: i64,
    fencing: &(impl FencingSource + ?Sized),
) -> Result<Option<PayableReservation>, DbError> {
    let token = fencing.fencing_token(concert_id);
    let Some(row) = db.query_opt(PAYABLE.sql, &[&concert_id, &entry]).await? else {
        return Ok(None);
    };
    // The newer database would not know of a payment that an older copy opens.
    check_permission(concert_id, &row, row.number("commit_seq"), token)?;
    Ok(Some(PayableReservation::read(&row)))
}

/// Result of [`attach`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AttachOutcome {
    /// The payment was stored and belongs to the reservation.
    New {
        /// When the hold ends.
        hold_expires_at: OffsetDateTime,
    },
    /// The payment was already stored. Read the reservation for its current state.
    Known,
    /// The hold has ended or has another payment. This payment will be cancelled at the provider.
    NotWanted,
}

/// A payment to store, and the hold that it is for.
#[derive(Debug, Clone)]
pub struct PaymentToAttach {
    /// The hold's concert.
    pub concert_id: i32,
    /// The hold.
    pub payable: PayableReservation,
    /// The payment.
    pub opened: OpenedPayment,
    /// The reservation id as the buyer has it, also stored.
    pub signed_id: String,
}

/// Stores payments in one transaction. Links each to its reservation, if that is held and has no
/// other payment. Returns the outcomes in the same order.
pub async fn attach(db: &Db, payments: &[PaymentToAttach]) -> Result<Vec<AttachOutcome>, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let statement = tx.prepare_cached(ATTACH.sql).await?;
    // All nodes lock reservations in this order, so that they do not wait for one another.
    let mut order: Vec<usize> = (0..payments.len()).collect();
    order.sort_by_key(|&index| (payments[index].concert_id, payments[index].payable.entry));
    let attaching = order.iter().map(|&index| attach_one(&tx, &statement, &payments[index]));
    let attached = try_join_all(attaching).await?;
    fail::fail_point!("payments.start.before_commit");
    tx.commit().await?;
    let mut outcomes = vec![AttachOutcome::NotWanted; payments.len()];
    for (index, outcome) in order.into_iter().zip(attached) {
        outcomes[index] = outcome;
    }
    Ok(outcomes)
}

async fn attach_one(
    tx: &Transaction<'_>,
    statement: &Statement,
    payment: &PaymentToAttach,
) -> Result<AttachOutcome, DbError> {
    let PaymentToAttach { concert_id, payable, opened, signed_id } = payment;
    let values: [&(dyn ToSql + Sync); 9] = [
        concert_id,
        &payable.entry,
        &opened.intent,
        signed_id,
        &opened.provider,
        &payable.amount,
        &payable.currency,
        &opened.client_secret,
        &opened.checkout_url,
    ];
    let row = tx.query_one(statement, &values).await?;
    Ok(match (row.get("hold_expires_at"), row.get("is_new")) {
        (Some(hold_expires_at), true) => AttachOutcome::New { hold_expires_at },
        (Some(_), false) => AttachOutcome::Known,
        (None, _) => AttachOutcome::NotWanted,
    })
}
