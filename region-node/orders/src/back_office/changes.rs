//! The changes that staff make to a paid order: another mail, another address, void tickets.
//!
//! Each locks the order and then its tickets, as a refund does. The audit log gets the operator's
//! name, but nothing of the buyer.

use common::http::Refusal;
use deadpool_postgres::Transaction;
use region_api::wire::{AddressChange, OrderChanged, RecordedChange, SoldTicket, VoidRequest};
use region_api::{Code, EmailAddress, InvalidField};
use serde_json::{Value, json};
use store::concerts::concert_lock::{FencingToken, check_may_write, record_operator_action};
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query, query_one, query_opt, write_error};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use uuid::Uuid;

use super::details::{ORDER_CONTACT, OrderContact, StaffOrder};

statements! {
    LOCK_PAID_ORDER finds ["reservation_pkey(concert_id, entry)"] = "
SELECT (SELECT archived_at IS NOT NULL FROM concert WHERE concert_id = $1) AS is_archived
FROM reservation WHERE concert_id = $1 AND entry = $2 FOR NO KEY UPDATE";

    /// `$3` is the buyer.
    LOCK_ITS_TICKETS finds ["ticket_concert_id_entry_number_key(concert_id, entry)"]
    returns LockedTicket {
        ticket_id: Uuid, number: i16, status: String, is_buyers: bool,
        /// Whether it is void for good.
        has_ended: bool,
    } = "
SELECT ticket_id, number, status, coalesce(owner_hash = $3, true) AS is_buyers,
       refund_id IS NOT NULL OR voided_at IS NOT NULL AS has_ended
FROM ticket WHERE concert_id = $1 AND entry = $2 ORDER BY number FOR NO KEY UPDATE";

    IS_REPEATED finds [] = "
SELECT EXISTS (
    SELECT FROM operator_action
    WHERE details ? 'entry' AND details -> 'concert_id' = to_jsonb($1::integer)
        AND details -> 'entry' = to_jsonb($2::bigint) AND details ->> 'request_id' = $3::uuid::text
) AS is_repeated";

    /// The seller's own system has had its message about the sale.
    MAIL_TICKETS finds [] = "
INSERT INTO notification (notification_id, channel, event, concert_id, entry)
VALUES ($3, 'mail', 'order.paid', $1, $2)";

    /// Another address also ends the link to the invoices that outlasts a deleted contact. `$7` is
    /// the record of the change.
    SET_CONTACT finds ["invoice_recipient_user(user_hash)"] = "
WITH ended AS (
    DELETE FROM invoice_recipient WHERE user_hash = $3 AND concert_id = $1 AND entry = $2
        AND $6 <> '' AND email_hash <> hash_email($6)
), words_due AS (
    INSERT INTO summary_due (concert_id, entry) VALUES ($1, $2)
)
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language, changes)
VALUES ($1, $2, $3, $4, $5, $6, '', jsonb_build_object(extract(epoch FROM now())::text, $7::jsonb))
ON CONFLICT (concert_id, entry, user_hash) DO UPDATE
SET name = excluded.name, email = excluded.email, links_used_until = NULL,
    changes = coalesce(contact.changes, '{}') || excluded.changes";

    /// A transfer to the owner, so that doors and copies learn of it in the same way. `$2` is the
    /// buyer.
    REPLACE_CODES finds ["ticket_pkey(ticket_id)"] = "
UPDATE ticket SET owner_hash = coalesce(owner_hash, $2), holder_hash = gen_random_uuid(),
    offer_key = NULL, transfers = coalesce(transfers, 0) + 1
WHERE ticket_id = ANY ($1::uuid[])";

    VOID_TICKETS finds ["ticket_pkey(ticket_id)"] = "
UPDATE ticket SET status = 'void', voided_at = now() WHERE ticket_id = ANY ($1::uuid[])";
}

/// Why an order was not changed.
#[derive(Debug, thiserror::Error)]
pub enum OrderChangeError {
    /// Only copies of the tickets are left (409).
    #[error("the region that sold this order was written off; its tickets can only be refunded")]
    Inherited,
    /// Its rows are being deleted (409).
    #[error("the concert is archived, so its orders cannot change")]
    Archived,
    /// The region has no mail server (409).
    #[error("this region sends no mails; hand over the PDF file instead")]
    NoMails,
    /// The buyer gave no address, or it was deleted (409).
    #[error("the order has no e-mail address; add one, and the tickets are sent there")]
    NoAddress,
    /// Nothing is left to send or print (409).
    #[error("the buyer has no ticket left: all are refunded, void or given away")]
    NoTickets,
    /// The ticket admits nobody for good (409).
    #[error("this ticket is refunded or void")]
    TicketEnded,
    /// The request does not fit the order (400).
    #[error(transparent)]
    Invalid(#[from] InvalidField),
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<OrderChangeError> for Refusal {
    fn from(error: OrderChangeError) -> Self {
        match error {
            OrderChangeError::Invalid(field) => field.into(),
            OrderChangeError::Db(error) => write_error(error),
            other => Self::new(Code::Conflict, other.to_string()),
        }
    }
}

/// An operator who changes an order.
pub struct OrderEditor<'a> {
    /// The region's database.
    pub db: &'a Db,
    pub order: &'a StaffOrder,
    /// The operator's name.
    pub operator: &'a str,
    /// The token of the order's concert.
    pub fencing: FencingToken,
    /// Whether a door may have admitted the order's tickets without a connection.
    pub are_doors_open: bool,
}

impl OrderEditor<'_> {
    /// Mails the tickets and invoices again.
    pub async fn resend(&self, request_id: Option<Uuid>) -> Result<OrderChanged, OrderChangeError> {
        let mut client = self.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let tickets = self.lock(&tx).await?;
        if self.is_repeated(&tx, request_id).await? {
            return Ok(OrderChanged::default());
        }

        if !self.mail_tickets(&tx, &tickets).await? {
            return Err(OrderChangeError::NoTickets);
        }
        if self.load_contact(&tx).await?.is_none_or(|contact| contact.email.is_empty()) {
            return Err(OrderChangeError::NoAddress);
        }
        self.commit(tx, "resend tickets", json!({ "request_id": request_id })).await?;
        Ok(OrderChanged { changed: true, mailed: true, tickets: 0 })
    }

    /// Mails the tickets to another address, and ends the links and codes that the former one has.
    pub async fn change_address(
        &self,
        change: &AddressChange,
    ) -> Result<OrderChanged, OrderChangeError> {
        let (address, concert_id) = (change.address()?, self.order.concert_id);
        let SoldTicket { entry, user_hash, reservation, .. } = self.order.first();
        let mut client = self.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let tickets = self.lock(&tx).await?;

        let former = self.load_contact(&tx).await?.map(|it| (it.name, it.email));
        let (former_name, former_email) = former.unwrap_or_default();
        let name = change.name.as_ref().unwrap_or(&former_name);
        let email = address.as_ref().map_or(former_email.as_str(), EmailAddress::as_str);
        let is_same = *name == former_name && email == former_email;
        if is_same || self.is_repeated(&tx, change.request_id).await? {
            return Ok(OrderChanged::default());
        }
        let (sql, record) =
            (SET_CONTACT.sql, record_of([(&former_name, name), (&former_email, email)]));
        execute(&tx, sql, &[&concert_id, entry, user_hash, reservation, name, &email, &record])
            .await?;

        let mut done = OrderChanged { changed: true, ..OrderChanged::default() };
        if !email.eq_ignore_ascii_case(&former_email) {
            // Without a former address, no mail went astray and a printed ticket must stay valid.
            if !former_email.is_empty() && self.may_replace_codes() {
                done.tickets = replace_buyers_codes(&tx, &tickets, *user_hash).await?;
            }
            done.mailed = self.mail_tickets(&tx, &tickets).await?;
        }
        self.commit(tx, "change contact", json!({ "request_id": change.request_id })).await?;
        Ok(done)
    }

    /// Voids tickets for good. They stay sold and paid.
    pub async fn void(&self, request: &VoidRequest) -> Result<OrderChanged, OrderChangeError> {
        let quantity = self.order.first().quantity;
        let numbers = request.ticket_numbers.clone().unwrap_or_else(|| (1..=quantity).collect());
        if let Some(unknown) = numbers.iter().copied().find(|it| !(1..=quantity).contains(it)) {
            let message = format!("the order has no ticket {unknown}");
            return Err(InvalidField::new("ticket_numbers", message).into());
        }

        let mut client = self.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let locked = self.lock(&tx).await?;
        let ids = ids_of(&locked, |it| numbers.contains(&it.number.unsigned_abs()));
        if ids.is_empty() {
            return Ok(OrderChanged::default());
        }
        let tickets = execute(&tx, VOID_TICKETS.sql, &[&ids]).await?;
        let channels = self.db.enabled_channels();
        let order = NotificationSubject::order(self.order.concert_id, self.order.first().entry);
        store(&tx, channels, NotificationEvent::TicketsVoided, [order].into_iter()).await?;
        let contact = self.load_contact(&tx).await?;
        let mailed = channels.mail && contact.is_some_and(|contact| !contact.email.is_empty());
        self.commit(tx, "void tickets", json!({ "tickets": ids, "reason": request.reason }))
            .await?;
        Ok(OrderChanged { changed: true, mailed, tickets })
    }

    /// Records that the operator gets the codes of the tickets.
    pub async fn record_print(&self) -> Result<(), OrderChangeError> {
        if self.order.is_inherited {
            return Err(OrderChangeError::Inherited);
        }
        let mut client = self.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        Ok(self.commit(tx, "print tickets", json!({})).await?)
    }

    /// A personal ticket's code names the identity document, and is useless without it. Once the
    /// doors are open, a new code could admit a second person.
    pub(super) fn may_replace_codes(&self) -> bool {
        self.order.first().document_hash().is_none() && !self.are_doors_open
    }

    pub(super) async fn lock(
        &self,
        tx: &Transaction<'_>,
    ) -> Result<Vec<LockedTicket>, OrderChangeError> {
        if self.order.is_inherited {
            return Err(OrderChangeError::Inherited);
        }
        let concert_id = self.order.concert_id;
        let SoldTicket { entry, user_hash, .. } = self.order.first();
        let order = query_opt(tx, LOCK_PAID_ORDER.sql, &[&concert_id, entry]).await?;
        if order.is_none_or(|row| row.get("is_archived")) {
            return Err(OrderChangeError::Archived);
        }

        let rows = query(tx, LOCK_ITS_TICKETS.sql, &[&concert_id, entry, user_hash]).await?;
        // An older copy of the database may lack a transfer or a refund.
        check_may_write(tx, concert_id, self.fencing).await?;
        Ok(rows.iter().map(LockedTicket::read).collect())
    }

    pub(super) async fn is_repeated(
        &self,
        tx: &Transaction<'_>,
        id: Option<Uuid>,
    ) -> Result<bool, DbError> {
        let (concert_id, entry) = (self.order.concert_id, self.order.first().entry);
        let row = query_one(tx, IS_REPEATED.sql, &[&concert_id, &entry, &id]).await?;
        Ok(row.get("is_repeated"))
    }

    pub(super) async fn load_contact(
        &self,
        tx: &Transaction<'_>,
    ) -> Result<Option<OrderContact>, DbError> {
        let concert_id = self.order.concert_id;
        let SoldTicket { entry, user_hash, .. } = self.order.first();
        let row = query_opt(tx, ORDER_CONTACT.sql, &[&concert_id, entry, user_hash]).await?;
        Ok(row.as_ref().map(OrderContact::read))
    }

    /// Returns `false` if the buyer has no ticket to send.
    pub(super) async fn mail_tickets(
        &self,
        tx: &Transaction<'_>,
        tickets: &[LockedTicket],
    ) -> Result<bool, OrderChangeError> {
        if !self.db.enabled_channels().mail {
            return Err(OrderChangeError::NoMails);
        }
        if !tickets.iter().any(|ticket| ticket.is_buyers && ticket.status != "void") {
            return Ok(false);
        }
        let (concert_id, entry) = (self.order.concert_id, self.order.first().entry);
        execute(tx, MAIL_TICKETS.sql, &[&concert_id, &entry, &Uuid::now_v7()]).await?;
        Ok(true)
    }

    /// Commits with an entry in the audit log.
    pub(super) async fn commit(
        &self,
        tx: Transaction<'_>,
        action: &str,
        mut details: Value,
    ) -> Result<(), DbError> {
        details["concert_id"] = self.order.concert_id.into();
        details["entry"] = self.order.first().entry.into();
        record_operator_action(&tx, self.operator, action, &details).await?;
        Ok(tx.commit().await?)
    }
}

/// Gives new codes to the unused tickets that the buyer still has, and counts them.
pub(super) async fn replace_buyers_codes(
    tx: &Transaction<'_>,
    tickets: &[LockedTicket],
    buyer: Uuid,
) -> Result<u64, DbError> {
    let ids = ids_of(tickets, |it| it.is_buyers && it.status != "used");
    execute(tx, REPLACE_CODES.sql, &[&ids, &buyer]).await
}

/// The former and the new values of those fields that differ.
fn record_of(fields: [(&str, &str); 2]) -> Value {
    let (from, to): (Vec<_>, Vec<_>) = fields.into_iter().filter(|(from, to)| from != to).unzip();
    let join = |mut values: Vec<&str>| {
        values.retain(|value| !value.is_empty());
        values.join(", ")
    };
    json!(RecordedChange { from: join(from), to: join(to) })
}

/// The chosen tickets among those that are not void for good.
fn ids_of(tickets: &[LockedTicket], is_chosen: impl Fn(&LockedTicket) -> bool) -> Vec<Uuid> {
    tickets.iter().filter(|it| !it.has_ended && is_chosen(it)).map(|it| it.ticket_id).collect()
}
