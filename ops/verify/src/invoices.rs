//! Invariants of invoices and credit notes: their numbers, and their amounts against the orders.
//!
//! Documents are issued shortly after a sale or a refund. Until then the same snapshot lists the
//! order as due, and only the documents that it has are checked.

use crate::concert_books::ConcertBooks;
use crate::order_lines::parts_of;
use crate::problems::ProblemList;
use region_api::money::amount_text;
use region_api::wire::ledger::{InvoiceRow, ReservationRow, ReservationRowState};
use region_api::wire::reversal::ReversalSums;
use region_api::wire::{Invoice, InvoiceKind, InvoiceLine, OrderLine, VatRate};
use std::collections::{HashMap, HashSet};

const INVARIANT: &str = "invariant_invoices";

fn number(row: &InvoiceRow) -> String {
    Invoice::number_of(&row.series, row.position)
}

/// Checks that no number is given twice, and that none is missing beside a document. A series runs
/// through all concerts of its region, so each row names its neighbours.
pub fn invariant_invoice_numbers(all: &[ConcertBooks], problems: &mut ProblemList) {
    let mut seen = HashSet::new();
    for books in all {
        for row in &books.invoices {
            let (before, after) = (row.position_before, row.position_after);
            let detail = if !seen.insert((&row.series, row.position)) {
                format!("{} is the number of two documents", number(row))
            } else if (before + 1, after - 1) != (row.position, row.position) {
                format!("{} is between {before} and {after}: the series has a gap", number(row))
            } else {
                continue;
            };
            problems.add("invariant_invoice_numbers", &books.label(), detail);
        }
    }
}

/// All records about the money of one order.
#[derive(Default)]
struct OrderRecords<'a> {
    documents: Vec<&'a InvoiceRow>,
    refunded_tickets: Vec<u16>,
    is_due: bool,
}

/// Checks that exactly the paid orders with a tax rate have documents, and that these add up to the
/// money that the seller keeps.
pub fn invariant_invoices(books: &ConcertBooks, problems: &mut ProblemList) {
    let taxed: Vec<_> = books.reservations.iter().filter_map(TaxedSale::of).collect();
    if taxed.is_empty() && books.invoices.is_empty() {
        return;
    }
    let mut orders: HashMap<i64, OrderRecords<'_>> = HashMap::new();
    for row in &books.invoices {
        orders.entry(row.entry).or_default().documents.push(row);
    }
    for row in &books.invoices_due {
        orders.entry(row.entry).or_default().is_due = true;
    }
    for ticket in books.tickets.iter().filter(|ticket| ticket.refund_id.is_some()) {
        orders.entry(ticket.entry).or_default().refunded_tickets.push(ticket.number.unsigned_abs());
    }

    let (place, paid_back) = (books.label(), paid_back_by_intent(books));
    for sale in taxed {
        let records = orders.remove(&sale.entry).unwrap_or_default();
        let paid_back = sale.intent.and_then(|intent| paid_back.get(intent));
        let difference =
            sale.check_documents(&records.documents).or_else(|| match records.is_due {
                true => None,
                false => sale.check_money(&records, paid_back.copied().unwrap_or(0)),
            });
        if let Some(difference) = difference {
            problems.add(INVARIANT, &place, format!("entry {}: {difference}", sale.entry));
        }
    }
    for row in books.invoices.iter().filter(|row| orders.contains_key(&row.entry)) {
        let detail = format!("{} is for entry {}, which is no taxed sale", number(row), row.entry);
        problems.add(INVARIANT, &place, detail);
    }
}

/// Money that buyers have back, or were promised by a refund that failed.
fn paid_back_by_intent(books: &ConcertBooks) -> HashMap<&str, i64> {
    let mut paid_back: HashMap<&str, i64> = HashMap::new();
    for payment in &books.payments {
        let sums = ReversalSums::of(&payment.reversals);
        paid_back.insert(&payment.intent, sums.refunded + sums.lost);
    }
    for refund in &books.refunds {
        *paid_back.entry(&refund.intent).or_default() += refund.paid_otherwise;
    }
    for refund in &books.refunds {
        let amount = paid_back.entry(&refund.intent).or_default();
        *amount = refund.promised_total.unwrap_or(0).max(*amount);
    }
    paid_back
}

/// The tax in an amount, by another formula than the nodes use.
fn tax_in(amount: i64, rate: VatRate) -> i128 {
    let rate = i128::from(rate.thousandths());
    let (scaled, divisor) = (i128::from(amount) * rate, i128::from(VatRate::WHOLE) + rate);
    scaled / divisor + i128::from(scaled % divisor * 2 >= divisor)
}

/// Whether two neighbours are the credit note and the new invoice of a correction.
fn is_correction_pair(note: &InvoiceRow, invoice: &InvoiceRow) -> bool {
    let price = |line: &InvoiceLine| (line.ticket, line.amount);
    (note.kind, invoice.kind) == (InvoiceKind::CreditNote, InvoiceKind::Invoice)
        && note.is_correction
        && invoice.is_correction
        && note.lines.iter().map(price).eq(invoice.lines.iter().map(price))
}

/// An order that must have an invoice.
struct TaxedSale<'a> {
    entry: i64,
    intent: Option<&'a str>,
    lines: &'a [OrderLine],
    rate: VatRate,
    amount: i64,
}

impl<'a> TaxedSale<'a> {
    fn of(row: &'a ReservationRow) -> Option<Self> {
        let was_sold =
            matches!(row.state, ReservationRowState::Sold | ReservationRowState::Refunded);
        let lines = row.lines.as_deref().filter(|_| was_sold)?;
        let amount = row.amount.filter(|amount| *amount > 0)?;
        let (entry, intent) = (row.entry, row.intent.as_deref());
        Some(Self { entry, intent, lines, rate: lines.first()?.vat_rate?, amount })
    }

    /// Returns the first mistake in the documents, each of which must leave the right tax. A
    /// correction credits all that is left, and only its invoice may have another rate.
    fn check_documents(&self, documents: &[&InvoiceRow]) -> Option<String> {
        let (mut kept, mut tax) = (0, 0);
        let mut was_credited = false;
        for (ordinal, (at, row)) in (1..).zip(documents.iter().enumerate()) {
            kept += row.kind.signed(row.amount);
            tax += row.kind.signed(row.tax);
            let amounts = || row.lines.iter().map(|line| line.amount);
            let line_taxes: i64 = row.lines.iter().map(|line| line.tax).sum();
            let is_invoice_of_order = row.kind == InvoiceKind::Invoice
                && row.amount == self.amount
                && amounts().eq(self.lines.iter().map(|line| line.amount));
            let next = documents.get(at + 1);
            let credits_all = kept == 0 && next.is_some_and(|it| is_correction_pair(row, it));
            let next_rate = next.map_or(self.rate, |it| it.vat_rate);
            let keeps_rate = credits_all || row.vat_rate == next_rate;

            let mistake = if row.ordinal != ordinal {
                "follows a missing document of its order"
            } else if (amounts().sum::<i64>(), line_taxes) != (row.amount, row.tax) {
                "is not the sum of its lines"
            } else if ordinal == 1 && !is_invoice_of_order {
                "does not have the prices of its order"
            } else if row.is_correction && !credits_all && !was_credited {
                "is no part of a whole correction"
            } else if !keeps_rate || i128::from(tax) != tax_in(kept, row.vat_rate) {
                "has the wrong tax"
            } else {
                was_credited = credits_all;
                continue;
            };
            return Some(format!("{} {mistake}", number(row)));
        }
        None
    }

    /// Returns the first difference between the documents and what went back.
    fn check_money(&self, records: &OrderRecords<'_>, paid_back: i64) -> Option<String> {
        let Some(invoice) = records.documents.first() else {
            return Some("the order has no invoice".to_owned());
        };
        let notes = records.documents.iter().filter(|row| row.kind == InvoiceKind::CreditNote);
        let notes = notes.filter(|row| !row.is_correction);
        let mut credited: Vec<u16> =
            notes.flat_map(|row| &row.lines).filter_map(|line| line.ticket).collect();
        let mut refunded = records.refunded_tickets.clone();
        // A free ticket needs no credit note.
        for (free, _) in (1_u16..).zip(self.lines).filter(|(_, line)| line.amount == 0) {
            refunded.retain(|ticket| *ticket != free || credited.contains(ticket));
        }
        credited.sort_unstable();
        refunded.sort_unstable();
        if credited != refunded {
            return Some(format!("tickets {refunded:?} are refunded, but {credited:?} credited"));
        }

        let went_back = |(ticket, line): (u16, &OrderLine)| {
            if refunded.contains(&ticket) { line.amount } else { parts_of(line) }
        };
        let for_tickets: i64 = (1..).zip(self.lines).map(went_back).sum();
        let kept = (self.amount - for_tickets.max(paid_back)).max(0);
        let documented: i64 = records.documents.iter().map(|row| row.kind.signed(row.amount)).sum();
        (documented != kept).then(|| {
            let [documented, kept] =
                [documented, kept].map(|it| amount_text(it, &invoice.currency));
            format!("its documents add up to {documented}, but the seller keeps {kept}")
        })
    }
}

/// The audit's statement about invoices, if there are any.
pub(crate) fn describe_proven(all: &[ConcertBooks]) -> Option<String> {
    let documents: usize = all.iter().map(|books| books.invoices.len()).sum();
    (documents > 0).then(|| {
        format!(
            "{documents} invoices and credit notes have numbers without gap or double, and add up \
             to the money of their orders"
        )
    })
}

/// The audit's statement about due orders, if there are any.
pub(crate) fn describe_due(all: &[ConcertBooks]) -> Option<String> {
    let due = || all.iter().flat_map(|books| &books.invoices_due);
    let since = due().map(|row| row.noted_at).min()?;
    Some(format!(
        "the invoices or credit notes of {} sales and refunds, which have been due since {since}. \
         If that lasts, run `ops doctor`",
        due().count()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// Amount with its sign, tax, rate, and whether it is part of a correction.
    type Figures = (i64, i64, u32, bool);

    fn document(ordinal: i32, (amount, tax, rate, is_correction): Figures) -> InvoiceRow {
        let kind = if amount > 0 { InvoiceKind::Invoice } else { InvoiceKind::CreditNote };
        let row = json!({
            "series": "s", "position": ordinal, "position_before": 0, "position_after": 0,
            "entry": 1, "ordinal": ordinal, "kind": kind, "is_correction": is_correction,
            "currency": "EUR", "vat_rate": rate, "lines": [{"amount": amount.abs(), "tax": tax}],
            "amount": amount.abs(), "tax": tax, "issued_at": "2031-01-01T00:00:00Z",
        });
        serde_json::from_value(row).unwrap()
    }

    #[test]
    fn only_a_whole_correction_changes_the_rate() {
        let lines = [serde_json::from_value(json!({"amount": 1000})).unwrap()];
        let (first, note, new) =
            ((1000, 160, 19, false), (-1000, 160, 19, true), (1000, 65, 7, true));
        let rate = document(1, new).vat_rate;
        let sale = TaxedSale { entry: 1, intent: None, lines: &lines, rate, amount: 1000 };
        let (no_pair, wrong_tax) = ("is no part of a whole correction", "has the wrong tax");
        for (figures, mistake) in [
            (vec![first, note, new, (-500, 32, 7, false)], None),
            (vec![first, note, (1000, 160, 19, true), note, new], None),
            (vec![first], Some((1, wrong_tax))),
            (vec![first, note], Some((2, no_pair))),
            (vec![first, note, (900, 59, 7, true)], Some((2, no_pair))),
            (vec![first, (-500, 80, 19, true), (500, 33, 7, true)], Some((2, no_pair))),
            (vec![first, note, new, new], Some((4, no_pair))),
            (vec![first, note, (1000, 160, 7, true)], Some((3, wrong_tax))),
            (vec![first, note, new, (-500, 80, 19, false)], Some((3, wrong_tax))),
        ] {
            let rows = Vec::from_iter((1..).zip(&figures).map(|(at, it)| document(at, *it)));
            let expected = mistake.map(|(at, text)| format!("s-{at:06} {text}"));
            assert_eq!(sale.check_documents(&Vec::from_iter(&rows)), expected, "{figures:?}");
        }
    }

    #[test]
    fn only_a_free_ticket_may_go_back_without_a_credit_note() {
        let lines = [1000, 0].map(|amount| OrderLine { amount, ..OrderLine::default() });
        let invoice = document(1, (1000, 160, 19, false));
        let rate = invoice.vat_rate;
        let sale = TaxedSale { entry: 1, intent: None, lines: &lines, rate, amount: 1000 };
        for (ticket, mistake) in [(1, Some("tickets [1] are refunded, but [] credited")), (2, None)]
        {
            let (documents, refunded_tickets) = (vec![&invoice], vec![ticket]);
            let records = OrderRecords { documents, refunded_tickets, is_due: false };
            assert_eq!(sale.check_money(&records, 0).as_deref(), mistake);
        }
    }

    #[test]
    fn the_credit_note_of_an_earlier_release_for_a_returned_free_ticket_is_accepted() {
        let lines = [1000, 0].map(|amount| OrderLine { amount, ..OrderLine::default() });
        let mut invoice = document(1, (1000, 160, 19, false));
        let mut note = document(2, (0, 0, 19, false));
        note.lines[0].ticket = Some(2);
        invoice.lines.push(note.lines[0].clone());
        let rate = invoice.vat_rate;
        let sale = TaxedSale { entry: 1, intent: None, lines: &lines, rate, amount: 1000 };

        let documents = vec![&invoice, &note];
        assert_eq!(sale.check_documents(&documents), None);
        let mut records = OrderRecords { documents, refunded_tickets: vec![2], is_due: false };
        assert_eq!(sale.check_money(&records, 0), None);
        records.refunded_tickets.clear();
        assert!(sale.check_money(&records, 0).is_some());
    }
}
