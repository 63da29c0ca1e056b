//! Finds one paid order by its number, and reads all that staff see of it.

use futures::future::try_join_all;
use inventory::catalog::concert_view::ConcertView;
use region_api::export::ExportedState;
use region_api::wire::{
    Concert, ConcertState, Invoice, OrderDetails, OrderMail, OrderedTicket, PaidOrderState,
    RecordedChange, SoldTicket, StaffAction, TicketStatus,
};
use region_api::{ConcertName, Money, OrderNumber, RegionName, Timestamp};
use serde_json::Value;
use store::db::statements::statements;
use store::db::{Db, DbError};
use time::OffsetDateTime;
use tokio_postgres::Row;
use tokio_postgres::types::Json;
use uuid::Uuid;

use crate::history::order_history;
use crate::invoices::numbered_order;
use crate::limits::ORDER_EVENTS_SHOWN_MAX;
use crate::payments::refunds::sql::hand_refunds::{self, HandPayment, PaidByHand};
use crate::tickets::{TicketError, TicketService};

statements! {
    OWN_TICKET_IDS finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
SELECT ticket_id FROM ticket WHERE concert_id = $1 AND entry = $2 ORDER BY number";

    INHERITED_TICKET_IDS finds [
        "order_summary_pkey(entry, concert_id)", "ticket_copy_user(user_hash)",
    ] = "
SELECT t.ticket_id FROM (
    SELECT * FROM order_summary WHERE concert_id = $1 AND entry = $2 ORDER BY region OFFSET 0
) s CROSS JOIN LATERAL (SELECT * FROM ticket_copy WHERE user_hash = s.copied_user OFFSET 0) t
WHERE s.number = $3 AND t.concert = $4 AND t.region = s.region AND t.entry = $2
    AND date_trunc('milliseconds', t.issued_at) = s.sold_at
ORDER BY t.number";

    /// `$3` is the buyer of an inherited order, or NULL.
    RETURNED_MONEY finds ["order_summary_pkey(entry, concert_id)"]
    returns ReturnedMoney { refunded: i64, owed: i64 } = "
SELECT refunded, owed FROM order_summary
WHERE concert_id = $1 AND entry = $2 AND copied_user IS NOT DISTINCT FROM $3
ORDER BY region LIMIT 1";

    OWED_BY_HAND finds [] = "SELECT owed_by_hand($1, $2, $3)";

    ORDER_CONTACT finds ["contact_pkey(concert_id, entry, user_hash)"]
    returns OrderContact { name: String, email: String, language: String } = "
SELECT name, email, language FROM contact WHERE concert_id = $1 AND entry = $2 AND user_hash = $3";

    ORDER_DOCUMENTS finds ["invoice_order(concert_id, entry)"] = "
SELECT document FROM invoice WHERE concert_id = $1 AND entry = $2 ORDER BY ordinal";

    ORDER_MAILS finds ["notification_reservation(concert_id, entry)"]
    returns OrderMailRow { created_at: OffsetDateTime, event: String, state: String } = "
SELECT created_at, event, state FROM notification
WHERE concert_id = $1 AND entry = $2 AND channel = 'mail' AND state <> 'obsolete'
ORDER BY created_at DESC LIMIT $3";

    /// `$4` is the buyer. An amount is a number, or has a currency.
    ORDER_ACTIONS finds ["contact_pkey(concert_id, entry, user_hash)"] returns StaffActionRow {
        at: OffsetDateTime, operator: String, action: String, reason: Option<String>,
        amount: Option<i64>, tickets: Option<Value>, change: Option<Json<RecordedChange>>,
    } = "
SELECT at, operator, action, details ->> 'reason' AS reason, details -> 'tickets' AS tickets,
       coalesce(details -> 'amount' ->> 'amount', details ->> 'amount')::bigint AS amount,
       coalesce(details -> 'change', (
           SELECT changes FROM contact WHERE concert_id = $1 AND entry = $2 AND user_hash = $4
       ) -> extract(epoch FROM at)::text) AS change
FROM operator_action
WHERE details ? 'entry' AND details -> 'concert_id' = to_jsonb($1::integer)
    AND details -> 'entry' = to_jsonb($2::bigint)
ORDER BY at DESC LIMIT $3";
}

/// A paid order that staff have named.
pub struct StaffOrder {
    pub(super) concert_id: i32,
    number: OrderNumber,
    /// Whether a region sold it that was written off.
    pub is_inherited: bool,
    /// Never empty.
    tickets: Vec<SoldTicket>,
}

impl StaffOrder {
    /// `None` unless the whole number is that of a paid order. `region` is this one.
    pub async fn find(
        db: &Db,
        service: &TicketService,
        region: &RegionName,
        concert_id: i32,
        concert: &ConcertName,
        number: OrderNumber,
    ) -> Result<Option<Self>, TicketError> {
        let own = numbered_order::find(db, region, concert, &number).await?;
        let rows = match own {
            Some(own) => db.query(OWN_TICKET_IDS.sql, &[&concert_id, &own.entry]).await?,
            None => {
                let (entry, text) = (number.entry.to_i64(), number.to_string());
                let sql = INHERITED_TICKET_IDS.sql;
                db.query(sql, &[&concert_id, &entry, &text, &concert.as_str()]).await?
            }
        };
        if rows.is_empty() {
            return Ok(None);
        }

        let ids: Vec<Uuid> = rows.iter().map(|row| row.get("ticket_id")).collect();
        let tickets = try_join_all(ids.into_iter().map(|id| service.find(id, |_| true))).await?;
        Ok(Some(Self { concert_id, number, is_inherited: own.is_none(), tickets }))
    }

    /// All its tickets, by their numbers.
    pub fn tickets(&self) -> &[SoldTicket] {
        &self.tickets
    }

    /// Its first ticket, which has the facts of the whole order.
    pub fn first(&self) -> &SoldTicket {
        &self.tickets[0]
    }

    fn copied_user(&self) -> Option<Uuid> {
        self.is_inherited.then_some(self.first().user_hash)
    }

    /// Records that the operator has paid back all that the box office owes for it.
    pub async fn pay_back(
        &self,
        db: &Db,
        amount: i64,
        operator: &str,
    ) -> Result<HandPayment, DbError> {
        let (concert_id, entry) = (self.concert_id, self.first().entry);
        let paid = PaidByHand::Order { concert_id, entry, copied_user: self.copied_user(), amount };
        hand_refunds::record_paid(db, paid, operator, None).await
    }

    async fn load_contact(&self, db: &Db) -> Result<Option<OrderContact>, DbError> {
        let SoldTicket { entry, user_hash, .. } = self.first();
        let row = db.query_opt(ORDER_CONTACT.sql, &[&self.concert_id, entry, user_hash]).await?;
        Ok(row.as_ref().map(OrderContact::read))
    }

    /// The language of the buyer's mails; empty without a contact.
    pub async fn load_language(&self, db: &Db) -> Result<String, DbError> {
        Ok(self.load_contact(db).await?.map(|it| it.language).unwrap_or_default())
    }

    /// Reads buyer, money, documents and history. `concert` is the whole concert of `view`.
    pub async fn load_details(
        &self,
        db: &Db,
        view: &ConcertView,
        concert: &Concert,
    ) -> Result<OrderDetails, DbError> {
        let mut details = self.describe(view, concert);
        let (concert_id, entry) = (self.concert_id, details.entry);
        let copied_user = self.copied_user();
        let row = db.query_opt(RETURNED_MONEY.sql, &[&concert_id, &entry, &copied_user]).await?;
        if let Some(money) = row.as_ref().map(ReturnedMoney::read) {
            (details.refunded.amount, details.owed.amount) = (money.refunded, money.owed);
        }
        // In a rush, the summary may lack the latest refund.
        let due = |it: &SoldTicket| if it.refunded { it.price() } else { it.refunded_parts() };
        let due: i64 = self.tickets.iter().map(due).sum();
        details.owed.amount = details.owed.amount.max(due - details.refunded.amount);
        // Staff pay this sum out, so it must not lag.
        if details.paid_by.is_some() {
            let row = db.query_one(OWED_BY_HAND.sql, &[&concert_id, &entry, &copied_user]).await?;
            details.owed.amount = row.get(0);
            details.refunded.amount = due - details.owed.amount;
        }
        if self.is_inherited {
            return Ok(details);
        }

        details.can_mail = db.enabled_channels().mail;
        if let Some(OrderContact { name, email, .. }) = self.load_contact(db).await? {
            details.name = (!name.is_empty()).then_some(name);
            details.email = (!email.is_empty()).then_some(email);
        }
        for row in db.query(ORDER_DOCUMENTS.sql, &[&concert_id, &entry]).await? {
            let Json(document): Json<Invoice> = row.try_get("document")?;
            details.invoices.push(document);
        }

        let most = ORDER_EVENTS_SHOWN_MAX;
        for row in db.query(ORDER_MAILS.sql, &[&concert_id, &entry, &most]).await?.iter().rev() {
            let OrderMailRow { created_at, event, state } = OrderMailRow::read(row);
            let at = Timestamp::from_datetime(created_at);
            details.mails.push(OrderMail { at, event, state });
        }
        let user = self.first().user_hash;
        let rows = db.query(ORDER_ACTIONS.sql, &[&concert_id, &entry, &most, &user]).await?;
        details.actions.extend(rows.iter().rev().map(|row| self.read_action(row)));
        let name = details.concert.clone();
        details.history = order_history::load_by_number(db, name, &self.number).await?;
        Ok(details)
    }

    fn read_action(&self, row: &Row) -> StaffAction {
        let StaffActionRow { at, operator, action, reason, amount, tickets, change } =
            StaffActionRow::read(row);
        // A sale has only the count of its tickets.
        let ids: Vec<Uuid> =
            tickets.and_then(|it| serde_json::from_value(it).ok()).unwrap_or_default();
        let named = self.tickets.iter().filter(|ticket| ids.contains(&ticket.ticket_id));
        StaffAction {
            at: Timestamp::from_datetime(at),
            operator,
            action,
            reason,
            amount: amount.map(|amount| Money { amount, currency: self.first().currency }),
            ticket_numbers: named.map(|ticket| ticket.number).collect(),
            change: change.map(|Json(change)| change),
        }
    }

    /// The part of the details that the tickets have.
    fn describe(&self, view: &ConcertView, concert: &Concert) -> OrderDetails {
        let first = self.first();
        let money = |amount| Money { amount, currency: first.currency };
        // The copies of a cancelled concert are void, and their money follows.
        let is_cancelled = self.is_inherited && concert.state == ConcertState::Cancelled;
        let describe = |sold: &SoldTicket| OrderedTicket {
            ticket: sold.ticket_id,
            number: sold.number,
            name: sold.name.clone(),
            state: match sold.status {
                _ if sold.refunded || is_cancelled => ExportedState::Refunded,
                TicketStatus::Void if sold.voided_at.is_some() => ExportedState::Void,
                TicketStatus::Void => ExportedState::Disputed,
                TicketStatus::Used => ExportedState::Used,
                TicketStatus::Valid => ExportedState::Valid,
            },
            transferred: sold.is_given_away(),
            used_at: sold.used_at,
            seat: view.seat_of(sold),
            category: sold.line.as_ref().and_then(|line| line.title.clone()),
            price: money(sold.price()),
            refunded_parts: Some(sold.refunded_parts()).filter(|sum| *sum > 0).map(money),
        };
        let tickets: Vec<OrderedTicket> = self.tickets.iter().map(describe).collect();
        let [refunded, disputed] = [ExportedState::Refunded, ExportedState::Disputed]
            .map(|state| tickets.iter().filter(|ticket| ticket.state == state).count());
        let tier = concert.product(first.tier.as_str());

        OrderDetails {
            order: self.number.to_string(),
            region: first.region.clone(),
            entry: first.entry,
            inherited: self.is_inherited,
            concert: first.concert.clone(),
            concert_title: concert.title.clone(),
            time_zone: concert.time_zone.clone(),
            tier: Some(first.tier.clone()),
            tier_title: tier.map_or_else(|| first.tier.to_string(), |tier| tier.title.clone()),
            sold_at: first.issued_at,
            state: PaidOrderState::of(tickets.len(), refunded, disputed > 0),
            name: None,
            email: None,
            can_mail: false,
            total: money(first.amount),
            refunded: money(0),
            owed: money(0),
            paid_by: first.paid_by,
            payment: first.intent.clone(),
            tickets,
            invoices: Vec::new(),
            mails: Vec::new(),
            actions: Vec::new(),
            history: None,
            user_hash: Some(first.user_hash),
            may_undo: false,
            named: concert.named,
        }
    }
}
