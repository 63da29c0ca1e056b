//! Opens the payment of a hold: reads what it costs, and stores the payment intent or checkout
//! session that the provider created.

use crate::payments::order_metadata::HeldTickets;
use inventory::catalog::status::CardChargeState;
use std::collections::{HashMap, HashSet};
use std::time::Duration;
use store::concerts::concert_lock::{FencingSource, check_permission, permission_columns};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, query};
use store::is_owed_time;
use time::OffsetDateTime;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    PAYABLE finds [
        "reservation_pkey(concert_id, entry)", "payment_pkey(intent)",
        "contact_pkey(concert_id, entry, user_hash)", "card_charge_pkey(concert_id, entry)",
    ] = concat!("
WITH request AS MATERIALIZED (
    SELECT asked.n, asked.concert_id, coalesce(a.alias_of, asked.entry) AS entry
    FROM unnest($1::integer[], $2::bigint[]) WITH ORDINALITY asked (concert_id, entry, n)
    CROSS JOIN LATERAL (
        SELECT alias_of FROM reservation a
        WHERE a.concert_id = asked.concert_id AND a.entry = asked.entry LIMIT 1
    ) a
)
SELECT request.n, r.entry,
       r.state = 'held' AND r.hold_expires_at > now() AS held, r.state = 'sold' AS sold,
       ", is_owed_time!(), " AS is_owed_time,
       extract(epoch FROM r.pay_opens_at - now())::double precision AS opens_after_s,
       r.hold_expires_at, coalesce(r.amount, 0) AS amount, r.prices_id,
       r.quantity, r.first_seat, r.lines,
       (SELECT name FROM tier t WHERE t.concert_id = r.concert_id AND t.tier = r.tier) AS product,
       (SELECT price_currency FROM tier t
        WHERE t.concert_id = r.concert_id AND t.tier = r.tier) AS currency,
       (SELECT concert FROM concert c WHERE c.concert_id = r.concert_id), r.user_hash, r.held_at,
       concat(r.quantity, ' × ',
              (SELECT title FROM tier t WHERE t.concert_id = r.concert_id AND t.tier = r.tier),
              ', ', (SELECT title FROM concert c WHERE c.concert_id = r.concert_id)) AS description,
       p.intent, p.provider, p.client_secret, p.checkout_url, p.status = 'open' AS open,
       buyer.email, buyer.language, date_trunc('minute', now()) AS read_minute,
       (SELECT state FROM card_charge k
        WHERE k.concert_id = r.concert_id AND k.entry = r.entry LIMIT 1) AS card_charge,
       ", permission_columns!(), "
FROM request
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = request.concert_id AND r.entry = request.entry LIMIT 1
) r
LEFT JOIN LATERAL (SELECT * FROM payment p WHERE p.intent = r.intent LIMIT 1) p ON true
LEFT JOIN LATERAL (
    SELECT nullif(email, '') AS email, language FROM contact c
    WHERE c.concert_id = r.concert_id AND c.entry = r.entry AND c.user_hash = r.user_hash LIMIT 1
) buyer ON true
CROSS JOIN LATERAL (SELECT * FROM concert_lock l WHERE l.concert_id = r.concert_id LIMIT 1) l");

    /// Locks reservations in the order of the arrays.
    LOCK_HOLDS finds ["reservation_pkey(concert_id, entry)"] = "
SELECT asked.concert_id, asked.entry, r.intent, r.hold_expires_at, r.amount, r.prices_id,
       r.state = 'held' AND r.hold_expires_at > now() AS held
FROM unnest($1::integer[], $2::bigint[]) asked (concert_id, entry)
CROSS JOIN LATERAL (
    SELECT state, hold_expires_at, intent, amount, prices_id FROM reservation r
    WHERE r.concert_id = asked.concert_id AND r.entry = asked.entry LIMIT 1 FOR NO KEY UPDATE
) r";

    /// The reservations are locked. A payment without `hold_expires_at` is not linked to its
    /// reservation, and is due to be cancelled. Returns the payments that are new.
    ATTACH finds ["reservation_pkey(concert_id, entry)"] = "
WITH opened AS MATERIALIZED (
    SELECT opened.*, r.ctid
    FROM unnest($1::integer[], $2::bigint[], $3::text[], $4::text[], $5::text[], $6::bigint[],
                $7::text[], $8::text[], $9::text[], $10::timestamptz[])
        opened (concert_id, entry, intent, signed_id, provider, amount, currency, client_secret,
                checkout_url, hold_expires_at)
    LEFT JOIN LATERAL (
        SELECT ctid FROM reservation r
        WHERE r.concert_id = opened.concert_id AND r.entry = opened.entry LIMIT 1
    ) r ON true
), attached AS (
    UPDATE reservation r
    SET intent = opened.intent, signed_id = coalesce(r.signed_id, opened.signed_id)
    FROM opened WHERE r.ctid = opened.ctid AND opened.hold_expires_at IS NOT NULL
)
INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status,
    client_secret, checkout_url, check_after)
SELECT intent, provider, concert_id, entry, amount, currency, 'open',
       client_secret, checkout_url, coalesce(hold_expires_at, now())
FROM opened
ON CONFLICT (intent) DO NOTHING
RETURNING intent";
}

/// A reservation with the data that opening a payment needs.
#[derive(Debug, Clone)]
pub struct PayableReservation {
    /// The entry that the payment is for. Aliases are resolved.
    pub entry: i64,
    /// The hold exists and has not expired.
    pub held: bool,
    /// The hold has not got the time of an outage back yet.
    pub is_owed_time: bool,
    pub sold: bool,
    /// Time until the buyer can pay, if it has not come yet.
    pub opens_after: Option<Duration>,
    /// When the hold ends.
    pub hold_expires_at: Option<OffsetDateTime>,
    /// Price in minor units.
    pub amount: i64,
    /// Identifies the buyer's last change of the prices; `None` without one.
    pub prices_id: Option<Uuid>,
    /// ISO 4217.
    pub currency: String,
    /// The concert's name.
    pub concert: String,
    /// Number of tickets, tier and concert, as shown on the provider's page.
    pub description: String,
    /// The same for the payment's metadata.
    pub tickets: HeldTickets,
    /// Hash of the buyer.
    pub user_hash: Uuid,
    /// Start of the hold. With `user_hash` it identifies the hold uniquely, even across databases.
    pub held_at: Option<OffsetDateTime>,
    /// The database's time, cut to the minute so that repeated requests are equal.
    pub read_minute: OffsetDateTime,
    /// The buyer's address, if given.
    pub email: Option<String>,
    /// Tag of the language of the buyer's mails.
    pub language: Option<String>,
    /// The payment, if one was opened.
    pub opened: Option<OpenedPayment>,
    /// The charge of a saved card, if the hold is the win of a draw that has one.
    pub card_charge: Option<CardChargeState>,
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
    fn read(row: &Row) -> Result<Self, DbError> {
        let opened = row.get::<_, Option<String>>("intent").map(|intent| OpenedPayment {
            intent,
            provider: row.get("provider"),
            client_secret: row.get("client_secret"),
            checkout_url: row.get("checkout_url"),
            open: row.get("open"),
        });
        let opens_after_s: Option<f64> = row.get("opens_after_s");
        let opens_after_s = opens_after_s.filter(|seconds| *seconds > 0.0);
        let tickets = HeldTickets {
            product: row.get::<_, Option<String>>("product").unwrap_or_default(),
            quantity: row.small("quantity"),
            first_seat: row.get::<_, Option<i32>>("first_seat").map(i32::unsigned_abs),
            lines: row.json_or_null("lines")?,
        };
        Ok(Self {
            tickets,
            entry: row.get("entry"),
            opens_after: opens_after_s.map(Duration::from_secs_f64),
            held: row.get("held"),
            is_owed_time: row.get("is_owed_time"),
            sold: row.get("sold"),
            hold_expires_at: row.get("hold_expires_at"),
            amount: row.get("amount"),
            prices_id: row.get("prices_id"),
            currency: row.get::<_, Option<String>>("currency").unwrap_or_default(),
            concert: row.get("concert"),
            description: row.get("description"),
            user_hash: row.get("user_hash"),
            held_at: row.get("held_at"),
            read_minute: row.get("read_minute"),
            email: row.get("email"),
            language: row.get("language"),
            opened,
            card_charge: CardChargeState::read(row),
        })
    }
}

/// Result for one entry of [`load_payables`]: `None` if it is not decided yet, an error if its
/// concert is halted or fenced.
pub type PayableLookup = Result<Option<PayableReservation>, DbError>;

/// Reads reservations for their payments, by concert and entry. The results have the same order.
pub async fn load_payables(
    db: &Db,
    asked: &[(i32, i64)],
    fencing: &(impl FencingSource + ?Sized),
) -> Result<Vec<PayableLookup>, DbError> {
    let (concerts, entries): (Vec<i32>, Vec<i64>) = asked.iter().copied().unzip();
    let tokens = column(&concerts, |concert_id| fencing.fencing_token(*concert_id));
    let mut lookups = column(asked, |_| Ok(None));
    for row in db.query(PAYABLE.sql, &[&concerts, &entries]).await? {
        let index = row.number("n") as usize - 1;
        // The newer database would not know of a payment that an older copy opens.
        let permitted =
            check_permission(concerts[index], &row, row.number("commit_seq"), tokens[index]);
        lookups[index] = permitted
            .and_then(|()| fencing.check_may_sell())
            .and_then(|()| PayableReservation::read(&row).map(Some));
    }
    Ok(lookups)
}

fn column<'a, T, V>(items: &'a [T], value: impl FnMut(&'a T) -> V) -> Vec<V> {
    items.iter().map(value).collect()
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
    /// The hold has ended, or has another payment or other prices. This payment will be cancelled
    /// at the provider.
    NotWanted,
}

/// A payment to store, and the hold that it is for.
#[derive(Debug, Clone)]
pub struct PaymentToAttach {
    /// The hold's concert.
    pub concert_id: i32,
    /// The hold.
    pub payable: PayableReservation,
    pub opened: OpenedPayment,
    /// The reservation id as the buyer has it, also stored.
    pub signed_id: String,
}

/// Stores payments in one transaction. Links each to its reservation, if that is held at the same
/// prices and has no other payment. Returns the outcomes in the same order.
pub async fn attach(db: &Db, payments: &[PaymentToAttach]) -> Result<Vec<AttachOutcome>, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    // All nodes lock reservations in this order, so that they do not wait for one another.
    let mut holds = column(payments, |payment| (payment.concert_id, payment.payable.entry));
    holds.sort_unstable();
    let (concerts, entries): (Vec<i32>, Vec<i64>) = holds.into_iter().unzip();
    let locked = query(&tx, LOCK_HOLDS.sql, &[&concerts, &entries]).await?;
    let hold_ends = match_holds(payments, &locked);
    let stored = query(
        &tx,
        ATTACH.sql,
        &[
            &column(payments, |payment| payment.concert_id),
            &column(payments, |payment| payment.payable.entry),
            &column(payments, |payment| &payment.opened.intent),
            &column(payments, |payment| &payment.signed_id),
            &column(payments, |payment| &payment.opened.provider),
            &column(payments, |payment| payment.payable.amount),
            &column(payments, |payment| &payment.payable.currency),
            &column(payments, |payment| &payment.opened.client_secret),
            &column(payments, |payment| &payment.opened.checkout_url),
            &hold_ends,
        ],
    )
    .await?;
    fail::fail_point!("payments.start.before_commit");
    tx.commit().await?;
    let mut new: HashSet<&str> = stored.iter().map(|row| row.get("intent")).collect();
    let outcomes = payments.iter().zip(hold_ends).map(|(payment, hold_end)| match hold_end {
        Some(hold_expires_at) if new.remove(payment.opened.intent.as_str()) => {
            AttachOutcome::New { hold_expires_at }
        }
        Some(_) => AttachOutcome::Known,
        None => AttachOutcome::NotWanted,
    });
    Ok(outcomes.collect())
}

/// Returns the end of each payment's hold; `None` if the hold has ended, has other prices, or has
/// another payment, which may be an earlier one of the same batch.
/// `locked`: rows of [`LOCK_HOLDS`].
fn match_holds(payments: &[PaymentToAttach], locked: &[Row]) -> Vec<Option<OffsetDateTime>> {
    let mut holds: HashMap<(i32, i64), (Option<&str>, &Row)> = HashMap::new();
    for row in locked.iter().filter(|row| row.get("held")) {
        let key = (row.get("concert_id"), row.get("entry"));
        holds.insert(key, (row.get("intent"), row));
    }
    column(payments, |PaymentToAttach { concert_id, payable, opened, .. }| {
        let (intent, hold) = holds.get_mut(&(*concert_id, payable.entry))?;
        let prices: (i64, Option<Uuid>) = (hold.get("amount"), hold.get("prices_id"));
        let is_wanted = prices == (payable.amount, payable.prices_id)
            && *intent.get_or_insert(&opened.intent) == opened.intent;
        is_wanted.then(|| hold.get("hold_expires_at"))
    })
}
