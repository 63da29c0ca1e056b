//! The lines of the list of tickets.

use super::position::{ExportPart, ExportPosition};
use super::shares::{ExportedOrder, PaymentRecords, PricedTicket};
use super::sql::{INHERITED_TICKETS, OWN_TICKETS, PAYMENT_RECORDS, PAYMENTS_WITHOUT_TICKET};
use deadpool_postgres::Transaction;
use region_api::export::{ExportedState, ExportedTicket, TicketMoney};
use region_api::wire::reversal::{PaymentReversal, ReversalSums};
use region_api::wire::{CodeSeries, FULL_PRICE, OrderLine, VatRate, price_of_ticket};
use region_api::{
    CodeTable, ConcertName, Currency, OrderNumber, RegionName, ReservationId, SeatMap, Timestamp,
};
use sale::payment::RefundReason;
use std::collections::{BTreeMap, BTreeSet};
use store::db::{DbError, ReadColumns as _, query, to_i64};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// The records of payments by the provider's ids.
type PaymentsById = BTreeMap<String, PaymentRecords>;

/// The lines of one order; at least one.
pub(crate) struct OrderLines {
    position: i64,
    pub(crate) entry: i64,
    pub(crate) user: Uuid,
    pub(crate) lines: Vec<ExportedTicket>,
}

/// Reads the tickets of one concert from one snapshot.
pub(crate) struct TicketReader<'a> {
    pub(crate) tx: &'a Transaction<'a>,
    pub(crate) region: &'a RegionName,
    pub(crate) concert: &'a ConcertName,
    pub(crate) concert_id: i32,
    pub(crate) seat_map: Option<SeatMap>,
    pub(crate) wheelchair_tiers: Vec<String>,
    pub(crate) codes: &'a CodeTable,
}

/// Reads the column `personal_codes` of a concert.
pub(crate) fn read_personal_codes(row: &Row) -> Result<CodeTable, DbError> {
    let series: Vec<CodeSeries> = row.json_or_null("personal_codes")?.unwrap_or_default();
    Ok(CodeTable::default().with_series(&series))
}

impl TicketReader<'_> {
    /// Loads about `most` tickets that this region sold after an entry.
    pub(super) async fn own(
        &self,
        after: i64,
        most: usize,
    ) -> Result<ExportPart<ExportedTicket>, DbError> {
        let orders = self.orders(OWN_TICKETS.sql, after, most, &Vec::<i64>::new()).await?;
        Ok(join_orders(orders, most, ExportPosition::OwnTickets))
    }

    /// Loads about `most` tickets that written-off regions sold after a time.
    pub(super) async fn inherited(
        &self,
        after_us: i64,
        most: usize,
    ) -> Result<ExportPart<ExportedTicket>, DbError> {
        let orders =
            self.orders(INHERITED_TICKETS.sql, after_us, most, &Vec::<Uuid>::new()).await?;
        Ok(join_orders(orders, most, ExportPosition::InheritedTickets))
    }

    /// Loads this region's orders with these entries, which must differ.
    pub(crate) async fn own_orders(&self, entries: &[i64]) -> Result<Vec<OrderLines>, DbError> {
        self.orders(OWN_TICKETS.sql, 0, 0, &entries).await
    }

    /// Loads the inherited orders of these buyers, who must differ.
    pub(crate) async fn inherited_orders(
        &self,
        users: &[Uuid],
    ) -> Result<Vec<OrderLines>, DbError> {
        self.orders(INHERITED_TICKETS.sql, 0, 0, &users).await
    }

    async fn orders(
        &self,
        sql: &str,
        after: i64,
        most: usize,
        further: &(dyn ToSql + Sync),
    ) -> Result<Vec<OrderLines>, DbError> {
        let mut rows =
            query(self.tx, sql, &[&self.concert_id, &after, &to_i64(most as u64), further]).await?;
        let order_of = |row: &Row| -> (i64, String, i64) {
            (row.get("position"), row.get("region"), row.get("entry"))
        };
        rows.sort_by_cached_key(|row| (order_of(row), row.small("number")));
        let payments = self.payments_of(&rows).await?;

        let mut orders = Vec::new();
        for order in rows.chunk_by(|a, b| order_of(a) == order_of(b)) {
            orders.push(OrderLines {
                position: order[0].get("position"),
                entry: order[0].get("entry"),
                user: order[0].get("user_hash"),
                lines: self.order_lines(order, &payments)?,
            });
        }
        Ok(orders)
    }

    /// Looks at `most` payments that bought no ticket, and loads those that the provider has not
    /// simply paid back.
    pub(super) async fn without_ticket(
        &self,
        after: &str,
        most: usize,
    ) -> Result<ExportPart<ExportedTicket>, DbError> {
        use RefundReason::{Late, Second, UnknownReservation, WrongAmount};
        let reasons = [Late, Second, UnknownReservation, WrongAmount].map(RefundReason::as_str);
        let (sql, limit) = (PAYMENTS_WITHOUT_TICKET.sql, to_i64(most as u64));
        let rows =
            query(self.tx, sql, &[&self.concert_id, &after, &limit, &reasons.as_slice()]).await?;
        let payments = self.payments_of(&rows).await?;

        let mut lines = Vec::new();
        for row in &rows {
            let (state, payment) = (ExportedState::NoTicket, payment_of(row, &payments));
            let tickets = vec![PricedTicket { price: row.get("amount"), fee: 0, parts: 0, state }];
            let order = ExportedOrder { tickets, payment, ..ExportedOrder::default() };
            for money in order.shares() {
                if money.at_provider != 0 || money.owed != 0 {
                    lines.push(self.payment_line(row, money)?);
                }
            }
        }
        let last = rows.last().filter(|_| rows.len() >= most);
        Ok(ExportPart { lines, next: last.map(|row| ExportPosition::Payments(row.get("intent"))) })
    }

    async fn payments_of(&self, rows: &[Row]) -> Result<PaymentsById, DbError> {
        let intents = rows.iter().filter_map(|row| row.get::<_, Option<&str>>("intent"));
        let intents = Vec::from_iter(intents.collect::<BTreeSet<_>>());
        let mut payments = PaymentsById::new();
        for row in query(self.tx, PAYMENT_RECORDS.sql, &[&intents]).await? {
            let reversals: Vec<PaymentReversal> =
                row.json_or_null("reversals")?.unwrap_or_default();
            let records = PaymentRecords {
                reversals: ReversalSums::of(&reversals),
                unsent: row.get("unsent"),
                paid_otherwise: row.get("paid_otherwise"),
            };
            payments.insert(row.get("intent"), records);
        }
        Ok(payments)
    }

    /// The lines of the tickets of one order.
    fn order_lines(
        &self,
        rows: &[Row],
        payments: &PaymentsById,
    ) -> Result<Vec<ExportedTicket>, DbError> {
        let mut lines: Vec<_> =
            rows.iter().map(|row| self.ticket_line(row)).collect::<Result<_, _>>()?;
        let priced = |line: &ExportedTicket| PricedTicket {
            price: line.money.price,
            fee: line.money.fee,
            parts: line.money.refunded,
            state: line.state,
        };
        let order = ExportedOrder {
            tickets: lines.iter().map(priced).collect(),
            payment: payment_of(&rows[0], payments),
            owed_by_hand: rows[0].get("owed_by_hand"),
            vat_rate: lines[0].vat_rate.map_or(0, VatRate::thousandths),
            documented: rows[0].get("documented"),
        };
        for (line, money) in lines.iter_mut().zip(order.shares()) {
            line.money = money;
        }
        Ok(lines)
    }

    /// Of its money, this line has only price, fee, and the refunded parts of its price.
    fn ticket_line(&self, row: &Row) -> Result<ExportedTicket, DbError> {
        let line: Option<OrderLine> = row.json_or_null("line")?;
        let line = line.as_ref();
        let price = price_of_ticket(line, row.get("amount"), row.small("quantity"));
        let fee = line.and_then(|line| line.fee).unwrap_or(0);
        let refunded = line.map_or(0, OrderLine::refunded_parts);
        let category = line.and_then(|line| line.category.as_ref());

        let region = RegionName::new(row.get("region")).map_err(corrupt)?;
        // A copy has the time of the join only in its id, and an imported one may lack that.
        let copied_id = row.get::<_, Option<&str>>("reservation");
        let copied_id = copied_id.and_then(|id| ReservationId::parse_unverified(id).ok());
        let arrival_ms = row.number_or_null("arrival_ms").or(copied_id.map(|id| id.arrival_ms));
        let order = OrderNumber::of_entry(&region, self.concert, row.entry()?, arrival_ms);

        let payment: Option<String> = row.get("intent");
        let usual_way = if payment.is_some() { "provider" } else { "free" };
        let code = row.identity().and_then(|identity| self.codes.find_identity(identity));
        Ok(ExportedTicket {
            order: Some(order.to_string()),
            time: Timestamp::from_datetime(row.get("issued_at")),
            state: match (row.get("refunded"), row.get::<_, &str>("status")) {
                (true, _) => ExportedState::Refunded,
                (false, "void") if row.get("voided") => ExportedState::Void,
                (false, "void") => ExportedState::Disputed,
                (false, "used") => ExportedState::Used,
                (false, _) => ExportedState::Valid,
            },
            tier: row.get("tier"),
            seat: self.name_seat(row),
            category: Some(category.map_or(FULL_PRICE, |name| name.as_str()).to_owned()),
            money: TicketMoney { price, fee, refunded, ..TicketMoney::default() },
            currency: read_currency(row)?,
            vat_rate: line.and_then(|line| line.vat_rate),
            invoice: row.get("invoice"),
            name: row.get("name"),
            email: row.get("email"),
            entry_time: row.get::<_, Option<_>>("used_at").map(Timestamp::from_datetime),
            ticket: row.get("ticket_id"),
            transferred: row.get("transferred"),
            region,
            paid_by: row.get::<_, Option<&str>>("paid_by").unwrap_or(usual_way).to_owned(),
            payment,
            code_series: code.map(|code| code.series.to_owned()),
            code_number: code.map(|code| code.number),
        })
    }

    fn name_seat(&self, row: &Row) -> Option<String> {
        let (map, number) = (self.seat_map.as_ref()?, row.seat("seat")?);
        let is_wheelchair = self.wheelchair_tiers.contains(&row.get("tier"));
        Some(map.ticket_seat(number, is_wheelchair)?.to_string())
    }

    fn payment_line(&self, row: &Row, money: TicketMoney) -> Result<ExportedTicket, DbError> {
        Ok(ExportedTicket {
            order: None,
            time: Timestamp::from_datetime(row.get("created_at")),
            state: ExportedState::NoTicket,
            tier: None,
            seat: None,
            category: None,
            money,
            currency: read_currency(row)?,
            vat_rate: None,
            invoice: None,
            name: None,
            email: None,
            entry_time: None,
            ticket: None,
            transferred: false,
            region: self.region.clone(),
            paid_by: "provider".to_owned(),
            payment: row.get("intent"),
            code_series: None,
            code_number: None,
        })
    }
}

fn join_orders(
    orders: Vec<OrderLines>,
    most: usize,
    position: fn(i64) -> ExportPosition,
) -> ExportPart<ExportedTicket> {
    let last = orders.last().map(|order| position(order.position));
    let lines: Vec<_> = orders.into_iter().flat_map(|order| order.lines).collect();
    ExportPart { next: last.filter(|_| lines.len() >= most), lines }
}

fn payment_of(row: &Row, payments: &PaymentsById) -> Option<PaymentRecords> {
    payments.get(row.get::<_, Option<&str>>("intent")?).copied()
}

/// A refund may have the provider's spelling, in lower case.
fn read_currency(row: &Row) -> Result<Currency, DbError> {
    Currency::new(&row.get::<_, &str>("currency").to_ascii_uppercase()).map_err(corrupt)
}

fn corrupt(error: impl std::fmt::Display) -> DbError {
    DbError::Corrupt(error.to_string())
}
