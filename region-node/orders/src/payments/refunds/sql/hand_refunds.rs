//! Money of the box office that has to go back. It is owed until staff record that they have paid
//! it, and then counts in their till. Triggers of the table `hand_refund` store it.

use region_api::wire::HandRefund;
use region_api::wire::reversal::{OpenRefund, OpenRefundStatus};
use region_api::{ConcertName, Currency, Money, OrderNumber, ReservationId, Timestamp};
use serde_json::json;
use std::collections::BTreeMap;
use store::concerts::concert_lock::record_operator_action;
use store::db::statements::statements;
use store::db::{Db, DbError, query};
use time::OffsetDateTime;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    OPEN_AFTER finds [] returns HandRefundRow {
        refund_id: Uuid, concert: String, entry: i64, reservation: Option<String>, paid_by: String,
        amount: i64, currency: String, reason: String, created_at: OffsetDateTime,
    } = "
SELECT *, (SELECT concert FROM concert c WHERE c.concert_id = h.concert_id) FROM hand_refund h
WHERE done_at IS NULL AND refund_id > $1 ORDER BY refund_id LIMIT $2";

    OPEN_OF_CONCERT finds [] returns HandRefundRow = "
SELECT *, (SELECT concert FROM concert WHERE concert_id = $1) FROM hand_refund
WHERE concert_id = $1 AND done_at IS NULL";

    PAY_ONE finds [] = "
UPDATE hand_refund SET done_at = now(), done_by = $2 WHERE refund_id = $1 AND done_at IS NULL
RETURNING *";

    PAY_ORDER finds [] = "
UPDATE hand_refund SET done_at = now(), done_by = $4
WHERE concert_id = $1 AND entry = $2 AND copied_user IS NOT DISTINCT FROM $3 AND done_at IS NULL
RETURNING *";
}

impl HandRefundRow {
    fn debt(&self) -> Result<HandRefund, DbError> {
        let id = self.reservation.as_deref().map(ReservationId::parse_unverified);
        let currency = Currency::new(&self.currency).map_err(corrupt)?;
        Ok(HandRefund {
            // An imported copy of a ticket may lack the id.
            order: match id {
                Some(Ok(id)) => OrderNumber::of(&id).to_string(),
                _ => format!("entry {}", self.entry),
            },
            paid_by: self.paid_by.parse().map_err(corrupt)?,
            amount: Money { amount: self.amount, currency },
        })
    }
}

fn corrupt(error: impl std::fmt::Display) -> DbError {
    DbError::Corrupt(format!("a refund of the box office: {error}"))
}

/// Loads the first `most` open ones after an id.
pub(super) async fn list(db: &Db, after: Uuid, most: i64) -> Result<Vec<OpenRefund>, DbError> {
    let read = |row: &Row| {
        let row = HandRefundRow::read(row);
        let debt = row.debt()?;
        Ok(OpenRefund {
            id: row.refund_id,
            intent: String::new(),
            order: Some(debt.order),
            concert: Some(ConcertName::new(&row.concert).map_err(corrupt)?),
            entry: row.entry,
            status: OpenRefundStatus::ByHand,
            owed: debt.amount,
            reason: row.reason,
            failure: None,
            created_at: Timestamp::from_datetime(row.created_at),
        })
    };
    db.query(OPEN_AFTER.sql, &[&after, &most]).await?.iter().map(read).collect()
}

/// What is owed for each order of a concert.
pub(super) async fn load_by_order(db: &Db, concert_id: i32) -> Result<Vec<HandRefund>, DbError> {
    let mut orders = BTreeMap::<String, HandRefund>::new();
    for row in db.query(OPEN_OF_CONCERT.sql, &[&concert_id]).await? {
        let debt = HandRefundRow::read(&row).debt()?;
        let owed = debt.amount.amount;
        orders.entry(debt.order.clone()).and_modify(|it| it.amount.amount += owed).or_insert(debt);
    }
    Ok(orders.into_values().collect())
}

/// The refunds whose money staff have paid back.
#[derive(Debug, Clone, Copy)]
pub enum PaidByHand {
    /// One refund, by its id.
    Refund(Uuid),
    Order {
        concert_id: i32,
        /// Its queue entry.
        entry: i64,
        /// Its buyer, if it is inherited.
        copied_user: Option<Uuid>,
        /// What they must add up to, in minor units.
        amount: i64,
    },
}

/// Result of [`record_paid`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HandPayment {
    /// The money counts as paid back.
    Recorded,
    /// So a request can be repeated.
    NothingOwed,
    /// Nothing is recorded, because the order is owed this other amount.
    OtherAmount(i64),
}

/// Records a payment, also in the audit log.
pub async fn record_paid(
    db: &Db,
    paid: PaidByHand,
    operator: &str,
    reason: Option<&str>,
) -> Result<HandPayment, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let rows = match paid {
        PaidByHand::Refund(id) => query(&tx, PAY_ONE.sql, &[&id, &operator]).await?,
        PaidByHand::Order { concert_id, entry, copied_user, .. } => {
            query(&tx, PAY_ORDER.sql, &[&concert_id, &entry, &copied_user, &operator]).await?
        }
    };
    let Some(first) = rows.first() else { return Ok(HandPayment::NothingOwed) };
    let owed: i64 = rows.iter().map(|row| row.get::<_, i64>("amount")).sum();
    if matches!(paid, PaidByHand::Order { amount, .. } if amount != owed) {
        return Ok(HandPayment::OtherAmount(owed));
    }

    let mut details = json!({
        "concert_id": first.get::<_, i32>("concert_id"), "reason": reason,
        "amount": owed, "currency": first.get::<_, &str>("currency"),
    });
    // The entry of an inherited order may be another buyer's here.
    let is_own = first.get::<_, Option<Uuid>>("copied_user").is_none();
    details[if is_own { "entry" } else { "inherited_entry" }] = first.get::<_, i64>("entry").into();
    record_operator_action(&tx, operator, "pay back by hand", &details).await?;
    tx.commit().await?;
    Ok(HandPayment::Recorded)
}
