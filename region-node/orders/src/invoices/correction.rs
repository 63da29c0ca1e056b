//! Corrects an invoice: a credit note cancels what is left of it, and a new invoice replaces it.
//!
//! Invariants: both documents have the same amounts, so no money moves. A correction that would
//! change nothing issues nothing, so it can be repeated. It needs only the order's documents, so it
//! also works after the archiving, but then sends no mail.
//!
//! An invoice that is still due, just after the sale, gets the changes without a credit note. An
//! order that was sold without a rate gets its first invoice, with the given rate or the concert's.

use super::due_order;
use super::numbering::{NUMBERING_LOCK, issue_missing, store_mails, take_numbers};
use super::tax_terms::ConcertTaxTerms;
use crate::limits::BUYER_CORRECTIONS_MAX;
use common::http::Refusal;
use deadpool_postgres::Transaction;
use region_api::wire::{
    BillingAddress, CorrectedInvoice, Invoice, InvoiceCorrection, InvoiceKind, InvoiceLine,
    InvoiceSeller, VatRate,
};
use region_api::{Code, InvalidField, ReservationId};
use sale::tax::spread_tax;
use serde_json::json;
use std::collections::BTreeSet;
use store::concerts::concert_lock::{self, FencingSource, record_operator_action};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query_one, query_opt, write_error};
use uuid::Uuid;

statements! {
    ENTRY_OF_ORDER finds ["reservation_pkey(concert_id, entry)"] = "
SELECT coalesce(alias_of, entry) AS entry FROM reservation WHERE concert_id = $1 AND entry = $2";

    PAID_ORDER finds ["reservation_pkey(concert_id, entry)"] = "
SELECT lines -> 0 -> 'vat_rate' AS vat_rate
FROM (SELECT * FROM reservation WHERE concert_id = $1 AND entry = $2 LIMIT 1) r
WHERE state IN ('sold', 'refunded') AND amount > 0
    AND (SELECT archived_at FROM concert c WHERE c.concert_id = $1) IS NULL";

    STORED_DOCUMENTS finds ["invoice_order(concert_id, entry)"] = "
SELECT jsonb_agg(document) AS invoices, max(user_hash::text)::uuid AS user_hash FROM (
    SELECT document, user_hash FROM invoice WHERE concert_id = $1 AND entry = $2 ORDER BY ordinal
) i";

    /// The search has the words of an invoice only while its order has a contact or this row.
    KEEP_ADDRESS finds ["reservation_pkey(concert_id, entry)"] = "
INSERT INTO billing_address (concert_id, entry, user_hash, address)
SELECT concert_id, entry, user_hash, $3 FROM reservation WHERE concert_id = $1 AND entry = $2
    AND (SELECT archived_at FROM concert c WHERE c.concert_id = $1) IS NULL
ON CONFLICT DO NOTHING";

    /// An order that was sold without fee, tax and categories has no lines yet.
    SET_RATE finds ["reservation_pkey(concert_id, entry)"] = "
UPDATE reservation r SET lines = (
    SELECT jsonb_agg(coalesce(r.lines -> n, jsonb_build_object('amount', r.amount / r.quantity))
        || jsonb_build_object('vat_rate', $3::jsonb) ORDER BY n)
    FROM generate_series(0, r.quantity - 1) n)
WHERE concert_id = $1 AND entry = $2 AND lines -> 0 -> 'vat_rate' IS DISTINCT FROM $3::jsonb";
}

/// The party that asks for a correction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Corrector<'a> {
    /// The buyer, who can correct an invoice only a few times.
    Buyer,
    /// The operator with this name, for the audit log.
    Operator(&'a str),
}

/// Why an invoice was not corrected.
#[derive(Debug, thiserror::Error)]
pub enum CorrectionError {
    #[error("this order has no invoice: it is unpaid, free, or was sold without a tax rate")]
    NoInvoice,
    #[error("neither the order nor its concert has a tax rate: give one")]
    NoRate,
    #[error("the invoice is credited in full, so nothing is left to correct")]
    FullyCredited,
    #[error("the invoice has been corrected too often: ask the seller")]
    TooOften,
    #[error(transparent)]
    Address(#[from] InvalidField),
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<CorrectionError> for Refusal {
    fn from(error: CorrectionError) -> Self {
        match error {
            CorrectionError::Address(mistake) => Self::invalid(&mistake.field, mistake.message),
            CorrectionError::Db(error) => write_error(error),
            conflict => Self::new(Code::Conflict, conflict.to_string()),
        }
    }
}

/// Checks that an order with these documents can get another correction.
pub fn check_correctable(issued: &[Invoice], by: Corrector<'_>) -> Result<(), CorrectionError> {
    let corrections = issued.iter().filter(|document| document.is_correction).count() / 2;
    if issued.is_empty() {
        Err(CorrectionError::NoInvoice)
    } else if kept_amount(issued) == 0 {
        Err(CorrectionError::FullyCredited)
    } else if by == Corrector::Buyer && corrections >= BUYER_CORRECTIONS_MAX {
        Err(CorrectionError::TooOften)
    } else {
        Ok(())
    }
}

/// Gives the invoice of a buyer's own order another billing address.
pub async fn correct_address(
    db: &Db,
    concert_id: i32,
    id: &ReservationId,
    address: &BillingAddress,
    seller: &InvoiceSeller,
    fencing: &impl FencingSource,
) -> Result<(), CorrectionError> {
    // Repeated and refused requests end here, so that buyers cannot keep the numbering locked.
    let (list, address) = (super::issued::load(db, concert_id, id).await?, address.trimmed());
    match Invoice::valid_among(&list.invoices) {
        Some(invoice) if invoice.buyer.as_ref() == Some(&address) => return Ok(()),
        None if list.pending => {}
        _ => check_correctable(&list.invoices, Corrector::Buyer)?,
    }

    let order = db.query_opt(ENTRY_OF_ORDER.sql, &[&concert_id, &id.entry.to_i64()]).await?;
    let entry: i64 = order.ok_or(CorrectionError::NoInvoice)?.get("entry");
    let changes = InvoiceCorrection {
        name: Some(address.name),
        address: Some(address.address),
        vat_id: Some(address.vat_id),
        country: Some(address.country),
        ..InvoiceCorrection::default()
    };
    correct(db, concert_id, entry, &changes, Corrector::Buyer, seller, fencing).await.map(drop)
}

/// Corrects the invoice of an order, and mails the new documents. The new invoice also has the
/// present seller and exemption. An order without an invoice gets its first one instead.
pub async fn correct(
    db: &Db,
    concert_id: i32,
    entry: i64,
    changes: &InvoiceCorrection,
    by: Corrector<'_>,
    seller: &InvoiceSeller,
    fencing: &impl FencingSource,
) -> Result<CorrectedInvoice, CorrectionError> {
    fencing.check_may_sell()?;
    let mut client = db.client().await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    execute(&tx, "SELECT pg_advisory_xact_lock($1)", &[&NUMBERING_LOCK]).await?;
    let token = fencing.fencing_token(concert_id);
    match concert_lock::check_may_write(&tx, concert_id, token).await {
        Err(DbError::NoConcert) => concert_lock::check_region_may_write(&tx, token).await?,
        checked => checked?,
    }
    let terms = ConcertTaxTerms::load(&tx, concert_id, seller).await?;

    let mut order = OrderDocuments::load(&tx, concert_id, entry).await?;
    let known = order.issued.len();
    order.bring_up_to_date(&tx, changes, &terms).await?;

    let valid = Invoice::valid_among(&order.issued).ok_or(CorrectionError::NoInvoice)?;
    let mut invoice = valid.number.clone();
    if let Some(halves) = write_correction(valid, &order.issued, changes, &terms)? {
        check_correctable(&order.issued, by)?;
        let mut batch = take_numbers(&tx, 2).await?;
        for half in halves {
            invoice = batch.next_number();
            order.issued.push(Invoice {
                number: invoice.clone(),
                issued_at: batch.taken_at,
                ..half
            });
            batch.add_newest(entry, order.user, &order.issued);
        }
        batch.store(&tx, concert_id).await?;
    }

    let issued = order.issued.split_off(known);
    if let Some(last) = issued.last() {
        store_mails(&tx, db, concert_id, &BTreeSet::from([entry])).await?;
        if let Some(buyer) = last.buyer.as_ref().filter(|_| changes.name.is_some()) {
            execute(&tx, KEEP_ADDRESS.sql, &[&concert_id, &entry, &json!(buyer)]).await?;
        }
        if let Corrector::Operator(name) = by {
            let details = json!({
                "concert": last.concert.name, "order": last.order, "number": invoice,
                "concert_id": concert_id, "entry": entry, "reason": changes.reason,
            });
            record_operator_action(&tx, name, "correct invoice", &details).await?;
        }
    }
    tx.commit().await.map_err(DbError::from)?;
    Ok(CorrectedInvoice { invoice, issued })
}

/// The documents of one order, the oldest first.
struct OrderDocuments {
    concert_id: i32,
    entry: i64,
    /// After the archiving, known only if a document names the buyer.
    user: Option<Uuid>,
    issued: Vec<Invoice>,
}

impl OrderDocuments {
    async fn load(tx: &Transaction<'_>, concert_id: i32, entry: i64) -> Result<Self, DbError> {
        let row = query_one(tx, STORED_DOCUMENTS.sql, &[&concert_id, &entry]).await?;
        let issued = row.json_or_null("invoices")?.unwrap_or_default();
        Ok(Self { concert_id, entry, user: row.get("user_hash"), issued })
    }

    /// Stores the new rate in the order, and issues its due documents. These follow the invoice
    /// that is still valid; a first invoice has the changes at once.
    async fn bring_up_to_date(
        &mut self,
        tx: &Transaction<'_>,
        changes: &InvoiceCorrection,
        terms: &ConcertTaxTerms,
    ) -> Result<(), CorrectionError> {
        let (concert_id, entry) = (self.concert_id, self.entry);
        let Some(row) = query_opt(tx, PAID_ORDER.sql, &[&concert_id, &entry]).await? else {
            return Ok(());
        };
        let stored: Option<VatRate> = row.json_or_null("vat_rate")?;
        let rate = changes.vat_rate.or(stored).or(terms.vat_rate).ok_or(CorrectionError::NoRate)?;
        if stored != Some(rate) {
            execute(tx, SET_RATE.sql, &[&concert_id, &entry, &json!(rate)]).await?;
        }

        let Some(mut order) = due_order::load(tx, concert_id, &[entry]).await?.pop() else {
            return Ok(());
        };
        if order.issued.is_empty() {
            order.buyer = changes.corrected_buyer(order.buyer.as_ref())?;
        }
        issue_missing(tx, concert_id, terms, std::slice::from_mut(&mut order)).await?;
        self.user = Some(order.user.to_uuid());
        self.issued = order.issued;
        Ok(())
    }
}

/// The credit note and the new invoice, still without their own number and time. `None` if the new
/// invoice would say the same as the valid one.
fn write_correction(
    valid: &Invoice,
    issued: &[Invoice],
    changes: &InvoiceCorrection,
    terms: &ConcertTaxTerms,
) -> Result<Option<[Invoice; 2]>, InvalidField> {
    let time_zone = terms.seller.time_zone.clone();
    let former = Invoice {
        corrects: Some(valid.number.clone()),
        is_correction: true,
        seller: InvoiceSeller { time_zone, ..valid.seller.clone() },
        lines: uncredited_lines(issued),
        amount: kept_amount(issued),
        ..valid.clone()
    };
    let vat_rate = changes.vat_rate.unwrap_or(valid.vat_rate);
    let mut vat_exemption = terms.exemption_at(vat_rate);
    if vat_exemption.is_empty() && vat_rate == valid.vat_rate {
        vat_exemption.clone_from(&valid.vat_exemption);
    }
    let mut new = Invoice {
        seller: terms.seller.clone(),
        buyer: changes.corrected_buyer(valid.buyer.as_ref())?,
        vat_rate,
        vat_exemption,
        ..former.clone()
    };
    // Turning e-invoices on replaces only invoices that gain XML, and turning them off none.
    if !new.has_buyer_country() || new.seller.country.is_none() {
        new.seller.country.clone_from(&valid.seller.country);
    }
    if new == former {
        return Ok(None);
    }
    Ok(Some([Invoice { kind: InvoiceKind::CreditNote, ..former }, new].map(with_tax)))
}

fn kept_amount(issued: &[Invoice]) -> i64 {
    issued.iter().map(|document| document.kind.signed(document.amount)).sum()
}

/// The tickets that no refund has credited, less the money that went back without a ticket.
fn uncredited_lines(issued: &[Invoice]) -> Vec<InvoiceLine> {
    let Some((sale, later)) = issued.split_first() else { return Vec::new() };
    let mut lines = sale.lines.clone();
    for credited in later.iter().filter(|it| !it.is_correction).flat_map(|it| &it.lines) {
        lines.retain(|line| line.ticket != credited.ticket);
    }

    let amount = kept_amount(issued) - lines.iter().map(|line| line.amount).sum::<i64>();
    if amount != 0 {
        lines.push(InvoiceLine { ticket: None, category: None, amount, fee: None, tax: 0 });
    }
    lines
}

/// Computes the tax of a document that has all the money of its order.
fn with_tax(mut document: Invoice) -> Invoice {
    let amounts: Vec<i64> = document.lines.iter().map(|line| line.amount).collect();
    let taxes = spread_tax(0, &amounts, document.vat_rate.thousandths());
    document.tax = taxes.iter().sum();
    for (line, tax) in document.lines.iter_mut().zip(taxes) {
        line.tax = tax;
    }
    document
}
