//! Loads one page, if this database can give a complete list.

use super::position::ExportPosition;
use super::sql::CONCERT;
use super::tickets::{TicketReader, read_personal_codes};
use super::{invoices, waiting_list};
use crate::tickets::sql::inherited_tickets;
use common::http::Refusal;
use futures::future::BoxFuture;
use region_api::export::{ExportKind, ExportPage, ExportQuery};
use region_api::{Code, ConcertName, RegionName, SeatMap, Timestamp, VenueZone};
use serde_json::json;
use store::concerts::concert_lock::record_operator_action;
use store::db::{Db, DbError, query_opt};
use store::{holder, seat_maps};
use tokio_postgres::IsolationLevel;

/// A request for one page.
#[derive(Debug)]
pub struct ExportRequest<'a> {
    pub region: &'a RegionName,
    pub concert: &'a ConcertName,
    /// The page.
    pub query: &'a ExportQuery,
    /// Who asks, for the audit log.
    pub operator: &'a str,
    /// The zone of a concert that has none.
    pub shop_zone: VenueZone,
    /// The page ends with the order that reaches this number of lines.
    pub lines: usize,
}

/// Why a region gives no page.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// The cursor is not one of this list.
    #[error("is not the `next` of a page of this list")]
    Cursor,
    /// The rows of the tickets are deleted.
    #[error(
        "{0} is archived, so only its archive has the tickets; its invoices can still be exported"
    )]
    Archived(ConcertName),
    /// The database may be an older copy.
    #[error("the books are halted and may lack tickets: {0}")]
    Halted(String),
    /// This region is an heir, and other regions may have copies that it lacks.
    #[error("the tickets of {0} are still being collected from the other regions")]
    Collecting(RegionName),
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<tokio_postgres::Error> for ExportError {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::Db(error.into())
    }
}

impl From<ExportError> for Refusal {
    fn from(error: ExportError) -> Self {
        match error {
            ExportError::Cursor => Self::invalid("after", error),
            ExportError::Db(error) => error.into(),
            _ => Self::new(Code::Conflict, error.to_string()),
        }
    }
}

/// Loads a page. Every page is audited, because a client can begin at any cursor.
pub fn load_page<'a>(
    db: &'a Db,
    request: ExportRequest<'a>,
) -> BoxFuture<'a, Result<ExportPage, ExportError>> {
    Box::pin(async move {
        let ExportRequest { region, concert, query, operator, shop_zone, lines } = request;
        let position = ExportPosition::of(query).ok_or(ExportError::Cursor)?;
        // First, so that the page has the tickets that follow from these write-offs.
        let registration = holder::read_registration(db).await?;
        if query.kind == ExportKind::Tickets {
            require_collected(db).await?;
        }

        // Before the transaction, which would otherwise wait for a second connection.
        let seat_map = load_seat_map(db, concert).await?;

        let mut client = db.client().await?;
        let snapshot = client.build_transaction().isolation_level(IsolationLevel::RepeatableRead);
        let tx = snapshot.start().await?;
        let row =
            query_opt(&tx, CONCERT.sql, &[&concert.as_str()]).await?.ok_or(DbError::NoConcert)?;
        if query.kind != ExportKind::Invoices && row.get::<_, bool>("is_archived") {
            return Err(ExportError::Archived(concert.clone()));
        }
        if let Some(why) = registration.halted_text.or(row.get("halt_reason")) {
            return Err(ExportError::Halted(why));
        }

        let write_offs = registration.write_offs.iter().map(|(of, it)| (of.to_string(), it.at));
        let mut page = ExportPage {
            time_zone: row
                .get::<_, Option<_>>("time_zone")
                .map_or_else(|| shop_zone.clone(), VenueZone::from_stored),
            write_offs: write_offs.collect(),
            has_due_invoices: row.get("has_due_invoices"),
            tickets: Vec::new(),
            invoices: Vec::new(),
            waiting_list: Vec::new(),
            next: None,
        };
        let (concert_id, wheelchair_tiers) = (row.get("concert_id"), row.get("wheelchair_tiers"));
        let codes = &read_personal_codes(&row)?;
        let reader = TicketReader {
            tx: &tx,
            region,
            concert,
            concert_id,
            seat_map,
            wheelchair_tiers,
            codes,
        };
        fill(&mut page, &reader, &shop_zone, position, lines).await?;

        let lines = page.tickets.len() + page.invoices.len() + page.waiting_list.len();
        let details = json!({"concert": concert, "after": query.after, "lines": lines});
        let action = format!("export {}", query.kind.as_str());
        record_operator_action(&tx, operator, &action, &details).await?;
        tx.commit().await?;
        Ok(page)
    })
}

async fn load_seat_map(db: &Db, concert: &ConcertName) -> Result<Option<SeatMap>, DbError> {
    let select = "SELECT seat_map FROM concert WHERE concert = $1";
    let row = db.query_opt(select, &[&concert.as_str()]).await?.ok_or(DbError::NoConcert)?;
    seat_maps::load_named(db, &row).await
}

async fn require_collected(db: &Db) -> Result<(), ExportError> {
    let inherited =
        "SELECT region, written_off_at FROM copied_write_off WHERE copied_since <= written_off_at";
    for row in db.query(inherited, &[]).await? {
        let region = RegionName::new(row.get("region"));
        let region = region.map_err(|error| DbError::Corrupt(error.to_string()))?;
        let written_off_at = Timestamp::from_datetime(row.get("written_off_at"));
        if !inherited_tickets::has_copied(db, &region, written_off_at).await? {
            return Err(ExportError::Collecting(region));
        }
    }
    Ok(())
}

/// Adds the parts from `position` on, until the page has `lines` or the list ends.
async fn fill(
    page: &mut ExportPage,
    reader: &TicketReader<'_>,
    shop_zone: &VenueZone,
    mut position: ExportPosition,
    lines: usize,
) -> Result<(), DbError> {
    loop {
        let most = lines.saturating_sub(page.tickets.len());
        let part = match &position {
            ExportPosition::OwnTickets(entry) => reader.own(*entry, most).await?,
            ExportPosition::InheritedTickets(at_us) => reader.inherited(*at_us, most).await?,
            ExportPosition::Payments(intent) => reader.without_ticket(intent, most).await?,
            ExportPosition::Invoices(entry) => {
                let TicketReader { tx, region, concert_id, .. } = *reader;
                let part = invoices::load(tx, region, shop_zone, concert_id, *entry, most).await?;
                (page.invoices, page.next) = (part.lines, part.next.map(|next| next.cursor()));
                return Ok(());
            }
            ExportPosition::ListEntries(place_ms, user) => {
                let TicketReader { tx, region, concert_id, .. } = *reader;
                let after = (*place_ms, *user);
                let part = waiting_list::load(tx, region, concert_id, after, most).await?;
                (page.waiting_list, page.next) = (part.lines, part.next.map(|next| next.cursor()));
                return Ok(());
            }
        };
        page.tickets.extend(part.lines);
        page.next = part.next.map(|next| next.cursor());

        match position.next_part() {
            Some(next) if page.next.is_none() => position = next,
            _ => return Ok(()),
        }
    }
}
