//! The reads that the mails of a crowd need. Those in progress share each statement.

use super::delivery::ClaimedNotification;
use super::order::{self, ReservedOrder};
use crate::history::order_state;
use crate::invoices::issued;
use crate::waiting_list::mail_limit;
use crate::waiting_list::stored::{self, StoredListEntry};
use anyhow::Context as _;
use documents::order_state::OrderState;
use inventory::catalog::ConcertCatalog;
use region_api::wire::{Concert, InvoiceList, TierAvailability};
use region_api::{ReservationId, Timestamp, VenueZone};
use std::time::Duration;
use store::db::shared_query::{QueryKey, SharedQuery};
use store::db::{Db, DbError};
use uuid::Uuid;

const DATE_AND_PLACE: &str = "
SELECT venue, coalesce(address, '') AS address, starts_at, ends_at, doors_open_at, time_zone,
       revised_at, (settings ->> 'codes_before_ms')::bigint AS codes_before_ms
FROM concert WHERE concert_id = $1";

/// Handles of the shared queries.
pub(crate) struct MailReads {
    db: Db,
    orders: SharedQuery,
    addresses: SharedQuery,
    states: SharedQuery,
    invoices: SharedQuery,
    concerts: SharedQuery,
    list_entries: SharedQuery,
    mailboxes: SharedQuery,
}

impl MailReads {
    pub(crate) fn start(db: &Db) -> Self {
        let of_order = ["concert", "entry", "id"];
        Self {
            db: db.clone(),
            orders: SharedQuery::start(db, order::ORDER.sql, &of_order),
            addresses: SharedQuery::start(db, order::ADDRESS.sql, &of_order),
            states: SharedQuery::start(db, order_state::ORDER_TICKETS.sql, &["id"]),
            invoices: SharedQuery::start(db, issued::DOCUMENTS_OF_ORDER.sql, &of_order),
            concerts: SharedQuery::start(db, DATE_AND_PLACE, &["concert"]),
            list_entries: SharedQuery::start(db, stored::OF_MAIL.sql, &["id"]),
            mailboxes: SharedQuery::start(db, mail_limit::USED_TIME.sql, &["id"]),
        }
    }

    /// See [`order::load`].
    pub(crate) async fn load_order(
        &self,
        mail: &ClaimedNotification,
    ) -> Result<Option<ReservedOrder>, DbError> {
        order::read_in(&self.db, self.orders.query_opt(order_key(mail)).await?, None).await
    }

    /// The buyer's present address.
    pub(crate) async fn load_address(
        &self,
        mail: &ClaimedNotification,
    ) -> Result<Option<String>, DbError> {
        Ok(self.addresses.query_opt(order_key(mail)).await?.map(|row| row.get("email")))
    }

    /// How much of the future the counted mails to this mailbox have used.
    pub(crate) async fn load_used_time(&self, email: &str) -> Result<Duration, DbError> {
        let row = self.mailboxes.query_opt(mail_limit::shared_key(email)).await?;
        let used_s = row.map_or(0.0, |row| row.get::<_, f64>("used_s"));
        Ok(Duration::try_from_secs_f64(used_s).unwrap_or_default())
    }

    /// See [`order_state::load`].
    pub(crate) async fn load_state(&self, tickets: &[Uuid]) -> Result<OrderState, DbError> {
        let Some(&ticket) = tickets.first() else { return Ok(OrderState::default()) };
        order_state::read(&self.states.query(id_key(ticket)).await?)
    }

    /// See [`issued::load`].
    pub(crate) async fn load_invoices(
        &self,
        concert_id: i32,
        id: &ReservationId,
    ) -> Result<InvoiceList, DbError> {
        let key = QueryKey { concert_id, entry: id.entry.to_i64(), id: Some(id.user.to_uuid()) };
        issued::read(self.invoices.query_opt(key).await?)
    }

    /// `None` if the buyer has left the list since, or has given another address.
    pub(crate) async fn load_list_entry(
        &self,
        notification: Uuid,
    ) -> Result<Option<StoredListEntry>, DbError> {
        StoredListEntry::read(self.list_entries.query_opt(id_key(notification)).await?)
    }

    /// Date, place and the time of late codes come from the database: the catalog may lack the
    /// change that a mail is about.
    pub(crate) async fn load_concert(
        &self,
        catalog: &ConcertCatalog,
        name: &str,
    ) -> anyhow::Result<Concert> {
        let view = catalog.find(name).await?.context("the concert no longer exists")?;
        let key = QueryKey { concert_id: view.concert_id(), ..QueryKey::default() };
        let row = self.concerts.query_opt(key).await?.ok_or(DbError::NoConcert)?;
        let time = |column: &str| row.get::<_, Option<_>>(column).map(Timestamp::from_datetime);
        let mut concert = view.whole_concert(catalog.now_ms());
        if time("revised_at") > Some(view.parts().concert.revised_at) {
            let stored = store::concerts::load(&self.db, &concert.concert).await?;
            let stored = stored.ok_or(DbError::NoConcert)?.definition;
            let tiers = stored.listed_products();
            concert.tiers = tiers.map(|it| it.public(&stored, TierAvailability::Plenty)).collect();
            (concert.stops, concert.stop_times) = (stored.stops, stored.stop_times);
        }
        Ok(Concert {
            venue: row.get("venue"),
            address: row.get("address"),
            starts_at: time("starts_at"),
            ends_at: time("ends_at"),
            doors_open_at: time("doors_open_at"),
            time_zone: row.get::<_, Option<_>>("time_zone").map(VenueZone::from_stored),
            codes_before_ms: row.get::<_, Option<i64>>("codes_before_ms").map(i64::unsigned_abs),
            ..concert
        })
    }
}

fn order_key(mail: &ClaimedNotification) -> QueryKey {
    QueryKey { concert_id: mail.concert_id, entry: mail.entry, id: mail.refund_id }
}

fn id_key(id: Uuid) -> QueryKey {
    QueryKey { id: Some(id), ..QueryKey::default() }
}
