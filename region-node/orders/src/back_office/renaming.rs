//! Staff put another name on a ticket. It keeps its owner, and gets a new code unless the doors
//! are open.

use deadpool_postgres::Transaction;
use region_api::InvalidField;
use region_api::wire::{NameChange, OrderChanged, RecordedChange, SoldTicket};
use serde_json::json;
use store::db::statements::statements;
use store::db::{DbError, execute, query_opt};

use super::changes::{LockedTicket, OrderChangeError, OrderEditor, REPLACE_CODES};
use crate::ticket_names;

statements! {
    NAME_ON_TICKET finds ["contact_pkey(concert_id, entry, user_hash)"] = "
SELECT names[$4::integer] FROM contact WHERE concert_id = $1 AND entry = $2 AND user_hash = $3";

    /// The new code counts as a transfer, so the owner's address moves on to it.
    MAIL_OWNER finds ["ticket_pkey(ticket_id)", "owner_contact_pkey(ticket_id, transfers)"] = "
WITH moved AS (
    UPDATE owner_contact SET transfers = transfers + 1
    WHERE ticket_id = $1 AND transfers = (SELECT transfers - 1 FROM ticket WHERE ticket_id = $1)
    RETURNING concert_id, transfers
)
INSERT INTO notification (notification_id, channel, event, concert_id, entry, ticket_id, transfers)
SELECT gen_random_uuid(), 'mail', 'owner.received', concert_id, $2::bigint, $1, transfers
FROM moved WHERE $3::boolean";
}

impl OrderEditor<'_> {
    /// Replaces the name on a ticket of a concert that is `named`, and mails it to its owner.
    pub async fn rename(&self, change: &NameChange) -> Result<OrderChanged, OrderChangeError> {
        let (concert_id, number) = (self.order.concert_id, change.ticket_number);
        let unknown =
            || InvalidField::new("ticket_number", format!("the order has no ticket {number}"));
        let sold = self.order.tickets().iter().find(|it| it.number == number);
        let sold = sold.ok_or_else(unknown)?;

        let mut client = self.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let tickets = self.lock(&tx).await?;
        let locked = tickets.iter().find(|it| it.ticket_id == sold.ticket_id && !it.has_ended);
        let locked = locked.ok_or(OrderChangeError::TicketEnded)?;
        let former = self.load_name(&tx, sold).await?.unwrap_or_default();
        if former == change.name || self.is_repeated(&tx, change.request_id).await? {
            return Ok(OrderChanged::default());
        }

        // The record is the buyer's data, so it must not name another owner.
        let record = RecordedChange { from: former, to: change.name.clone() };
        let record = locked.is_buyers.then(|| json!(record));
        ticket_names::set(&tx, concert_id, sold, &change.name, record).await?;

        let mut done = OrderChanged { changed: true, ..OrderChanged::default() };
        // A guest who is inside needs the code to leave.
        if locked.status != "used" && self.may_replace_codes() {
            let ids = vec![sold.ticket_id];
            done.tickets = execute(&tx, REPLACE_CODES.sql, &[&ids, &sold.user_hash]).await?;
        }
        done.mailed = match locked.is_buyers {
            true => self.mail_buyer(&tx, &tickets).await?,
            false if done.tickets == 0 => false,
            false => {
                let has_mail = self.db.enabled_channels().mail;
                execute(&tx, MAIL_OWNER.sql, &[&sold.ticket_id, &sold.entry, &has_mail]).await? > 0
            }
        };
        let details = json!({ "tickets": [sold.ticket_id], "request_id": change.request_id });
        self.commit(tx, "rename ticket", details).await?;
        Ok(done)
    }

    async fn load_name(
        &self,
        tx: &Transaction<'_>,
        sold: &SoldTicket,
    ) -> Result<Option<String>, DbError> {
        let (concert_id, number) = (self.order.concert_id, i32::from(sold.number));
        let (sql, entry, user) = (NAME_ON_TICKET.sql, sold.entry, sold.user_hash);
        let row = query_opt(tx, sql, &[&concert_id, &entry, &user, &number]).await?;
        Ok(row.and_then(|row| row.get(0)))
    }

    /// Returns `false` if no mail can reach the buyer.
    async fn mail_buyer(
        &self,
        tx: &Transaction<'_>,
        tickets: &[LockedTicket],
    ) -> Result<bool, OrderChangeError> {
        let has_address = self.load_contact(tx).await?.is_some_and(|it| !it.email.is_empty());
        Ok(has_address && self.db.enabled_channels().mail && self.mail_tickets(tx, tickets).await?)
    }
}
