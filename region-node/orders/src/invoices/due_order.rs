//! An order that may lack a document: reads it with all that went back, and writes its documents.

use super::tax_terms::ConcertTaxTerms;
use deadpool_postgres::Transaction;
use region_api::wire::ticket_schedule::TicketSchedule;
use region_api::wire::{
    BillingAddress, Invoice, InvoiceConcert, InvoiceKind, InvoiceLine, InvoiceSeller, OrderLine,
    VatRate,
};
use region_api::{
    Currency, OrderNumber, ReservationId, TierPreferences, Timestamp, UserHash, VenueZone,
};
use sale::invoices::{DocumentAmounts, DocumentKind, LineAmounts, TaxedOrder, missing_documents};
use std::collections::BTreeMap;
use store::db::statements::statements;
use store::db::{DbError, ReadColumns as _, query};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    /// One statement, so that tickets and money are of the same moment. A refund counts once it has
    /// arrived, and goes on counting if it comes back, because the seller then owes it. The orders
    /// of an archived concert are left out: some of their rows may be deleted already.
    DUE_ORDERS finds [
        "reservation_pkey(concert_id, entry)", "reversal_pkey(intent)", "refund_intent(intent)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "billing_address_pkey(concert_id, entry)", "invoice_order(concert_id, entry)",
    ] = "
SELECT due.entry, r.arrival_ms, r.user_hash, r.tier, r.lines,
       (SELECT issued_at FROM ticket t WHERE t.concert_id = $1 AND t.entry = due.entry
        ORDER BY t.number LIMIT 1) AS paid_at,
       CASE WHEN r.refunded_tickets = 0 THEN '{}' ELSE ARRAY(
           SELECT refund_id FROM ticket t WHERE t.concert_id = $1 AND t.entry = due.entry
           ORDER BY t.number) END AS refund_ids,
       greatest(reversed.arrived + owed.paid_otherwise, owed.promised)::bigint AS paid_back,
       (SELECT address FROM billing_address b
        WHERE b.concert_id = $1 AND b.entry = due.entry) AS buyer,
       (SELECT jsonb_agg(document) FROM (
            SELECT document FROM invoice i WHERE i.concert_id = $1 AND i.entry = due.entry
            ORDER BY i.ordinal) i) AS issued
FROM unnest($2::bigint[]) due (entry)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = due.entry LIMIT 1
) r
CROSS JOIN LATERAL (
    SELECT coalesce(sum(amount) FILTER (WHERE status IN ('succeeded', 'dispute_lost')), 0)
    FROM reversal v WHERE v.intent = r.intent
) reversed (arrived)
CROSS JOIN LATERAL (
    SELECT coalesce(sum(paid_otherwise), 0), max(promised_total)
    FROM refund f WHERE f.intent = r.intent
) owed (paid_otherwise, promised)
WHERE (SELECT archived_at FROM concert c WHERE c.concert_id = $1) IS NULL";
}

const TIERS: &str = "
SELECT (SELECT region FROM region), c.concert, c.title, c.venue, c.starts_at, c.time_zone, t.tier,
       t.own_times,
       t.name AS tier_name, t.title AS tier_title, t.price_currency,
       (c.settings ? 'stops') IS TRUE AS is_train
FROM concert c JOIN tier t USING (concert_id) WHERE concert_id = $1 AND t.tier = ANY ($2)";

/// A sold or refunded order with a tax rate.
pub(super) struct DueOrder {
    pub(super) entry: i64,
    /// Its documents, the oldest first.
    pub(super) issued: Vec<Invoice>,
    pub(super) user: UserHash,
    number: OrderNumber,
    paid_at: Timestamp,
    pub(super) buyer: Option<BillingAddress>,
    concert: InvoiceConcert,
    currency: Currency,
    vat_rate: VatRate,
    lines: Vec<OrderLine>,
    /// The refund of each ticket; empty if there was none.
    refund_ids: Vec<Option<Uuid>>,
    paid_back: i64,
}

/// Loads these orders of a concert.
pub(super) async fn load(
    tx: &Transaction<'_>,
    concert_id: i32,
    entries: &[i64],
) -> Result<Vec<DueOrder>, DbError> {
    let orders = query(tx, DUE_ORDERS.sql, &[&concert_id, &entries]).await?;
    let numbers: Vec<i16> = orders.iter().map(|order| order.get("tier")).collect();
    let tiers = query(tx, TIERS, &[&concert_id, &numbers]).await?;
    let read = |order: &Row| {
        let tier = tiers.iter().find(|tier| tier.small("tier") == order.small("tier"));
        DueOrder::read(order, tier.ok_or_else(|| corrupt("an order without its tier"))?)
    };
    orders.iter().map(read).collect()
}

fn corrupt(problem: impl ToString) -> DbError {
    DbError::Corrupt(problem.to_string())
}

fn read_concert(tier: &Row) -> Result<InvoiceConcert, DbError> {
    let title: &str = tier.get("tier_title");
    let starts_at = tier.get::<_, Option<_>>("starts_at").map(Timestamp::from_datetime);
    let of_concert = TicketSchedule { starts_at, venue: tier.get("venue"), ..Default::default() };
    let schedule = of_concert.with_own(tier.json_or_null("own_times")?);
    Ok(InvoiceConcert {
        own_departure: schedule.is_trip(),
        name: tier.get::<_, &str>("concert").parse().map_err(corrupt)?,
        title: tier.get("title"),
        venue: schedule.venue,
        starts_at: schedule.starts_at,
        time_zone: tier.get::<_, Option<_>>("time_zone").map(VenueZone::from_stored),
        tier: if title.is_empty() { tier.get("tier_name") } else { title.to_owned() },
        train: tier.get("is_train"),
    })
}

impl DueOrder {
    fn read(row: &Row, tier: &Row) -> Result<Self, DbError> {
        let lines: Vec<OrderLine> = row.json_or_null("lines")?.unwrap_or_default();
        let issued: Vec<Invoice> = row.json_or_null("issued")?.unwrap_or_default();
        // Later documents name the buyer, the concert and the rate as the valid invoice does.
        let (buyer, concert, vat_rate) = match Invoice::valid_among(&issued) {
            Some(it) => (it.buyer.clone(), it.concert.clone(), Some(it.vat_rate)),
            None => {
                let vat_rate = lines.first().and_then(|line| line.vat_rate);
                (row.json_or_null("buyer")?, read_concert(tier)?, vat_rate)
            }
        };
        // The buyer's wishes are no part of the order's number.
        let number = OrderNumber::of(&ReservationId {
            region: tier.get::<_, &str>("region").parse().map_err(corrupt)?,
            concert: concert.name.clone(),
            entry: row.entry()?,
            arrival_ms: row.number("arrival_ms"),
            user: row.user(),
            quantity: 1,
            tiers: TierPreferences::new(),
            any_quantity: false,
            identity: None,
        });
        Ok(Self {
            entry: row.get("entry"),
            issued,
            user: row.user(),
            number,
            paid_at: Timestamp::from_datetime(row.try_get("paid_at")?),
            buyer,
            concert,
            currency: Currency::new(tier.get("price_currency")).map_err(corrupt)?,
            vat_rate: vat_rate.ok_or_else(|| corrupt("a due order without a tax rate"))?,
            lines,
            refund_ids: row.get("refund_ids"),
            paid_back: row.get("paid_back"),
        })
    }

    fn is_refunded(&self, index: usize) -> bool {
        self.refund_ids.get(index).is_some_and(Option::is_some)
    }

    /// The refunded parts of the tickets that are left.
    fn refunded_parts(&self) -> i64 {
        let left = self.lines.iter().enumerate().filter(|(index, _)| !self.is_refunded(*index));
        left.map(|(_, line)| line.refunded_parts()).sum()
    }

    /// Whether the mail about the sale or about a refund brings this document.
    pub(super) fn has_own_mail(&self, document: &DocumentAmounts) -> bool {
        let refunded = self.lines.iter().enumerate().filter(|(index, _)| self.is_refunded(*index));
        let decided = refunded.map(|(_, line)| line.amount).sum::<i64>() + self.refunded_parts();
        document.lines.iter().any(|line| line.ticket.is_some())
            || document.kind == DocumentKind::CreditNote && self.paid_back <= decided
    }

    pub(super) fn missing_documents(&self) -> Vec<DocumentAmounts> {
        // The ids of refunds begin with their time.
        let mut refunds: BTreeMap<Uuid, Vec<u16>> = BTreeMap::new();
        for (ticket, refund_id) in (1..).zip(&self.refund_ids) {
            if let Some(refund_id) = refund_id {
                refunds.entry(*refund_id).or_default().push(ticket);
            }
        }
        let order = TaxedOrder {
            rate: self.vat_rate.thousandths(),
            prices: self.lines.iter().map(|line| line.amount).collect(),
            refunds: refunds.into_values().collect(),
            paid_back: self.paid_back,
            refunded_parts: self.refunded_parts(),
        };
        // The two halves of a correction cancel each other.
        let about_money = self.issued.iter().filter(|document| !document.is_correction);
        missing_documents(&order, &Vec::from_iter(about_money.map(amounts_of)))
    }

    /// Adds a document to [`Self::issued`].
    pub(super) fn issue(
        &mut self,
        amounts: &DocumentAmounts,
        number: String,
        issued_at: Timestamp,
        terms: &ConcertTaxTerms,
    ) {
        let describe = |&LineAmounts { ticket, amount, tax }: &LineAmounts| {
            let line = ticket.and_then(|ticket| self.lines.get(usize::from(ticket) - 1));
            let category = line.and_then(|line| line.title.clone());
            InvoiceLine { ticket, category, amount, fee: line.and_then(|line| line.fee), tax }
        };
        // Tax is credited under the number and the exemption under which it was invoiced.
        let invoice = Invoice::valid_among(&self.issued);
        let vat_id = invoice.and_then(|it| it.seller.vat_id.as_ref());
        let vat_id = vat_id.or(terms.seller.vat_id.as_ref()).cloned();
        // An electronic invoice gets electronic credit notes, also after they were turned off.
        let country = terms.seller.country.clone().or_else(|| invoice?.seller.country.clone());
        let exemption = invoice.map(|it| it.vat_exemption.clone()).filter(|it| !it.is_empty());
        let document = Invoice {
            number,
            kind: match amounts.kind {
                DocumentKind::Invoice => InvoiceKind::Invoice,
                DocumentKind::CreditNote => InvoiceKind::CreditNote,
            },
            corrects: invoice.map(|invoice| invoice.number.clone()),
            is_correction: false,
            issued_at,
            order: self.number.to_string(),
            paid_at: self.paid_at,
            seller: InvoiceSeller { vat_id, country, ..terms.seller.clone() },
            buyer: self.buyer.clone(),
            concert: self.concert.clone(),
            currency: self.currency,
            vat_rate: self.vat_rate,
            vat_exemption: exemption.unwrap_or_else(|| terms.exemption_at(self.vat_rate)),
            lines: amounts.lines.iter().map(describe).collect(),
            amount: amounts.amount(),
            tax: amounts.tax(),
        };
        self.issued.push(document);
    }
}

fn amounts_of(document: &Invoice) -> DocumentAmounts {
    let kind = match document.kind {
        InvoiceKind::Invoice => DocumentKind::Invoice,
        InvoiceKind::CreditNote => DocumentKind::CreditNote,
    };
    let figures = |&InvoiceLine { ticket, amount, tax, .. }: &InvoiceLine| LineAmounts {
        ticket,
        amount,
        tax,
    };
    DocumentAmounts { kind, lines: document.lines.iter().map(figures).collect() }
}
