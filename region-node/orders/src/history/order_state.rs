//! Reads the state of a sold order, for its mails, pages and PDF files.

use documents::order_state::{
    CancelledDay, OrderRefund, OrderState, PartOfPrice, RefundOrigin, RefundPayout,
};
use region_api::wire::{OrderLine, PartRefund, SoldTicket, Translations, price_of_ticket};
use region_api::{Currency, Money};
use serde::Deserialize;
use std::collections::BTreeMap;
use store::db::statements::statements;
use store::db::{Db, DbError};
use tokio_postgres::Row;
use tokio_postgres::types::Json;
use uuid::Uuid;

statements! {
    /// All tickets of the order that has the ticket `$1`.
    ORDER_TICKETS finds [
        "ticket_pkey(ticket_id)", "reservation_pkey(concert_id, entry)", "reversal_pkey(intent)",
        "ticket_concert_id_entry_number_key(concert_id, entry)", "refund_pkey(refund_id)",
        "refund_intent(intent)",
    ] returns TicketStateRow {
        number: i16, line: Option<Json<OrderLine>>, is_void: bool, is_given: bool,
        refund_id: Option<Uuid>, reason: Option<String>, is_owed: bool, has_failed: bool,
        refunded_above: Option<i16>,
        /// The money of the refund, once it was compared with the provider.
        net_amount: Option<i64>,
        amount: i64, quantity: i16, currency: String, is_of_box_office: bool,
        /// Money of the order that went back without a node's request.
        outside_amount: i64,
        /// Only in the first row of an order with lines.
        part_payouts: Option<Json<BTreeMap<Uuid, PartPayout>>>,
        /// Only in the first row, if the concert has a cancelled day.
        cancelled: Option<Json<CancelledTitles>>,
    } = "
SELECT t.number, r.lines -> (t.number - 1) AS line, t.status = 'void' AS is_void,
       (t.owner_hash <> r.user_hash) IS TRUE AS is_given, t.refund_id, r.refunded_above,
       coalesce(t.refund_reason, f.reason, r.reason) AS reason, f.amount IS NOT NULL AS is_owed,
       (f.status = 'failed' AND f.done_at IS NULL) IS TRUE AS has_failed,
       coalesce(f.paid_otherwise + f.sent_amount + f.open_amount,
                CASE WHEN f.done_at IS NOT NULL THEN f.amount END) AS net_amount,
       coalesce(r.amount, 0) AS amount, r.quantity, r.paid_by IS NOT NULL AS is_of_box_office,
       (SELECT price_currency FROM tier n WHERE n.concert_id = r.concert_id AND n.tier = t.tier)
           AS currency,
       (SELECT coalesce(sum(v.amount) FILTER (
                   WHERE v.refund_id IS NULL AND v.status IN ('succeeded', 'dispute_lost')), 0)
        FROM reversal v WHERE v.intent = r.intent)::bigint AS outside_amount,
       CASE WHEN t.number = 1 AND r.lines IS NOT NULL THEN (
           SELECT jsonb_object_agg(p.refund_id, jsonb_build_object(
               'net_amount', p.paid_otherwise + p.sent_amount + p.open_amount,
               'has_failed', p.status = 'failed' AND p.done_at IS NULL))
           FROM refund p WHERE p.intent = r.intent) END AS part_payouts,
       CASE WHEN t.number = 1 THEN (
           SELECT jsonb_build_object('translations', coalesce(c.settings -> 'translations', '{}'),
               'own', (SELECT title FROM tier n
                       WHERE n.concert_id = c.concert_id AND n.tier = t.tier),
               'days', (SELECT jsonb_object_agg(name, title) FROM tier n
                        WHERE n.concert_id = c.concert_id))
           FROM concert c WHERE c.concert_id = r.concert_id AND days_voided_to_entry IS NOT NULL
       ) END AS cancelled
FROM (SELECT concert_id, entry FROM ticket WHERE ticket_id = $1 LIMIT 1) own
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = own.concert_id AND r.entry = own.entry LIMIT 1
) r
CROSS JOIN LATERAL (
    SELECT * FROM ticket t WHERE t.concert_id = own.concert_id AND t.entry = own.entry
    ORDER BY t.number OFFSET 0
) t
LEFT JOIN LATERAL (SELECT * FROM refund f WHERE f.refund_id = t.refund_id LIMIT 1) f ON true";
}

/// The state of a row of `refund`.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
pub struct PartPayout {
    net_amount: Option<i64>,
    has_failed: bool,
}

/// The titles of the order's own tier or pass, and of all tiers by their names.
#[derive(Debug, Clone, Default, Deserialize)]
pub struct CancelledTitles {
    own: String,
    days: BTreeMap<String, String>,
    translations: Translations,
}

impl CancelledTitles {
    fn name(&self, title: &str) -> CancelledDay {
        CancelledDay { title: title.to_owned(), translations: self.translations.clone() }
    }
}

impl TicketStateRow {
    fn parts(&self) -> &[PartRefund] {
        self.line.as_ref().map_or(&[], |line| &line.0.refunds)
    }

    fn refunded_parts(&self) -> i64 {
        self.line.as_ref().map_or(0, |line| line.0.refunded_parts())
    }

    fn price(&self) -> i64 {
        let line = self.line.as_ref().map(|line| &line.0);
        price_of_ticket(line, self.amount, self.quantity.unsigned_abs())
    }

    fn origin(&self) -> RefundOrigin {
        match self.reason.as_deref() {
            Some("buyer") => RefundOrigin::Buyer,
            Some("operator" | "day_cancelled") => RefundOrigin::Seller,
            Some("above_limit") => match self.refunded_above {
                Some(limit) => RefundOrigin::AboveLimit(limit.unsigned_abs()),
                None => RefundOrigin::Seller,
            },
            Some("concert_cancelled") => RefundOrigin::Cancellation,
            Some("payment_reversed") => RefundOrigin::Reversal,
            _ => RefundOrigin::Unknown,
        }
    }
}

/// Loads the state of the order that has these tickets. Without tickets it is empty, and costs no
/// query.
pub async fn load(db: &Db, tickets: &[Uuid]) -> Result<OrderState, DbError> {
    let Some(ticket) = tickets.first() else { return Ok(OrderState::default()) };
    read(&db.query(ORDER_TICKETS.sql, &[ticket]).await?)
}

/// Reads the rows of [`ORDER_TICKETS`].
pub(crate) fn read(rows: &[Row]) -> Result<OrderState, DbError> {
    read_state(rows.iter().map(TicketStateRow::read).collect())
}

/// Loads only the refunds of these tickets of one order. They may be copies from a lost region.
pub async fn load_refunds(db: &Db, tickets: &[SoldTicket]) -> Result<OrderState, DbError> {
    let refunded: Vec<&SoldTicket> = tickets.iter().filter(|ticket| ticket.refunded).collect();
    let Some(first) = refunded.first() else { return Ok(OrderState::default()) };
    let numbers: Vec<u16> = refunded.iter().map(|ticket| ticket.number).collect();
    let mut refunds = load(db, &[first.ticket_id]).await?.refunds;
    refunds.retain(|refund| refund.numbers.iter().any(|number| numbers.contains(number)));

    if refunds.is_empty() {
        let amount = refunded.iter().map(|ticket| ticket.price()).sum();
        let payout = match first.paid_by {
            Some(_) => RefundPayout::AtBoxOffice,
            None => RefundPayout::InTotal,
        };
        let price = Money { amount, currency: first.currency };
        refunds.push(OrderRefund {
            numbers,
            origin: RefundOrigin::Unknown,
            price,
            payout,
            day: None,
        });
    }
    Ok(OrderState { refunds, ..OrderState::default() })
}

fn read_state(mut rows: Vec<TicketStateRow>) -> Result<OrderState, DbError> {
    let Some(order) = rows.first() else { return Ok(OrderState::default()) };
    let currency = Currency::new(&order.currency);
    let currency = currency.map_err(|error| DbError::Corrupt(error.to_string()))?;
    let mut credit = order.outside_amount;
    let titles = order.cancelled.clone().map(|it| it.0).unwrap_or_default();
    let parts = read_parts(&rows, currency, &titles, &mut credit);

    // The id of a refund begins with its time.
    rows.sort_by_key(|row| (row.refund_id, row.number));
    let mut state = OrderState { parts, ..OrderState::default() };
    for tickets in rows.chunk_by(|left, right| left.refund_id == right.refund_id) {
        let numbers = |is_listed: fn(&TicketStateRow) -> bool| -> Vec<u16> {
            tickets.iter().filter(|it| is_listed(it)).map(|it| it.number.unsigned_abs()).collect()
        };
        let first = &tickets[0];
        if first.refund_id.is_none() {
            state.kept = numbers(|it| !it.is_given && !it.is_void);
            state.given = numbers(|it| it.is_given);
            continue;
        }
        state.given_and_refunded.extend(numbers(|it| it.is_given));

        // A new refund will be smaller by the money that went back in another way.
        let price: i64 = tickets.iter().map(TicketStateRow::price).sum();
        let amount = price - tickets.iter().map(TicketStateRow::refunded_parts).sum::<i64>();
        let sent = first.net_amount.unwrap_or(amount - credit).clamp(0, amount);
        credit = (credit - (amount - sent)).max(0);
        let payout = match first {
            _ if amount == 0 && price > 0 => RefundPayout::Sent(0),
            TicketStateRow { is_of_box_office: true, .. } => RefundPayout::AtBoxOffice,
            TicketStateRow { is_owed: false, .. } => RefundPayout::InTotal,
            TicketStateRow { has_failed: true, .. } => RefundPayout::Failed(sent),
            _ => RefundPayout::Sent(sent),
        };
        let amount = if payout == RefundPayout::AtBoxOffice { amount } else { price };
        let (origin, price) = (first.origin(), Money { amount, currency });
        let day =
            (first.reason.as_deref() == Some("day_cancelled")).then(|| titles.name(&titles.own));
        state.refunds.push(OrderRefund { numbers: numbers(|_| true), origin, price, payout, day });
    }
    let left = || rows.iter().filter(|row| row.refund_id.is_none());
    let has_tickets = left().next().is_some();
    credit += left().map(TicketStateRow::refunded_parts).sum::<i64>();
    state.credit = (credit > 0 && has_tickets).then_some(Money { amount: credit, currency });
    Ok(state)
}

/// Reads the refunds that voided no ticket. Takes the money that counts for them out of `credit`.
fn read_parts(
    rows: &[TicketStateRow],
    currency: Currency,
    titles: &CancelledTitles,
    credit: &mut i64,
) -> Vec<PartOfPrice> {
    let mut all =
        Vec::from_iter(rows.iter().flat_map(|row| row.parts().iter().map(move |it| (it, row))));
    all.sort_by_key(|(part, _)| (part.at, part.id));
    let payouts = rows.iter().find_map(|row| row.part_payouts.as_ref());

    let mut refunds = Vec::new();
    for shares in all.chunk_by(|left, right| left.0.id == right.0.id) {
        let (PartRefund { id, day, .. }, order) = shares[0];
        let PartPayout { net_amount, has_failed } =
            payouts.and_then(|all| all.0.get(id)).copied().unwrap_or_default();
        let amount: i64 = shares.iter().map(|(part, _)| part.amount).sum();
        let sent = net_amount.unwrap_or(amount - *credit).clamp(0, amount);
        *credit = (*credit - (amount - sent)).max(0);

        let valid = shares.iter().filter(|(_, row)| !row.is_void);
        let title = day.as_ref().and_then(|day| titles.days.get(day.as_str()));
        let refund = OrderRefund {
            numbers: valid.map(|(_, row)| row.number.unsigned_abs()).collect(),
            origin: RefundOrigin::Seller,
            price: Money { amount, currency },
            payout: match (order.is_of_box_office, has_failed) {
                (true, _) => RefundPayout::AtBoxOffice,
                (false, true) => RefundPayout::Failed(sent),
                (false, false) => RefundPayout::Sent(sent),
            },
            day: title.map(|title| titles.name(title)),
        };
        refunds.push(PartOfPrice { id: id.as_u128(), refund });
    }
    refunds
}
