//! Decides which invoices and credit notes an order lacks. Amounts are in minor units.
//!
//! The result depends only on the order's present state and its issued documents, so it can be
//! computed again at any time. Invariant: with the result, the documents add up to the money that
//! the seller keeps.
//!
//! Rare cases: free tickets of a paid order get no credit note, and their lines of 0 stay on the
//! invoice. A lost dispute is credited at most up to the rest of the invoice. Credited money that
//! stays with the seller, as when a lost partial dispute is won later, gets a further invoice.

use crate::tax::spread_tax;

/// Whether a document adds to the seller's money or takes from it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DocumentKind {
    /// The sale, or credited money that has come back to the seller.
    Invoice,
    /// Money that goes back to the buyer.
    CreditNote,
}

/// One line of a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineAmounts {
    /// Number of the ticket in its order. `None`: money that belongs to no ticket.
    pub ticket: Option<u16>,
    /// With tax. Negative if it deducts money that an earlier credit note has.
    pub amount: i64,
    /// The tax in `amount`.
    pub tax: i64,
}

/// The figures of a document.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DocumentAmounts {
    pub kind: DocumentKind,
    pub lines: Vec<LineAmounts>,
}

impl DocumentAmounts {
    /// The sum of its lines; never negative.
    pub fn amount(&self) -> i64 {
        self.lines.iter().map(|line| line.amount).sum()
    }

    /// The tax in that sum.
    pub fn tax(&self) -> i64 {
        self.lines.iter().map(|line| line.tax).sum()
    }

    fn signed_amount(&self) -> i64 {
        if self.kind == DocumentKind::Invoice { self.amount() } else { -self.amount() }
    }

    fn credits(&self, ticket: u16) -> bool {
        self.kind == DocumentKind::CreditNote
            && self.lines.iter().any(|line| line.ticket == Some(ticket))
    }
}

/// A sold order with all that went back.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TaxedOrder {
    /// In thousandths of a percent.
    pub rate: u32,
    /// Price of each ticket; the first has the number 1.
    pub prices: Vec<i64>,
    /// The numbers of the tickets of each refund, the oldest first.
    pub refunds: Vec<Vec<u16>>,
    /// Money that the buyer has back or was promised, with or without a ticket.
    pub paid_back: i64,
    /// Parts of the prices of unrefunded tickets that the seller has decided to pay back.
    pub refunded_parts: i64,
}

impl TaxedOrder {
    fn ticket_line(&self, ticket: u16) -> LineAmounts {
        let price = usize::from(ticket).checked_sub(1).and_then(|index| self.prices.get(index));
        LineAmounts { ticket: Some(ticket), amount: price.copied().unwrap_or(0), tax: 0 }
    }

    /// Adds the tax to the lines. For `rest`, see [`spread_tax`].
    fn document(&self, kind: DocumentKind, rest: i64, lines: Vec<LineAmounts>) -> DocumentAmounts {
        let amounts: Vec<i64> = lines.iter().map(|line| line.amount).collect();
        let taxed = lines.into_iter().zip(spread_tax(rest, &amounts, self.rate));
        let lines = taxed.map(|(line, tax)| LineAmounts { tax, ..line }).collect();
        DocumentAmounts { kind, lines }
    }
}

fn line_without_ticket(amount: i64) -> LineAmounts {
    LineAmounts { ticket: None, amount, tax: 0 }
}

/// The documents to issue after `issued`, in their order.
///
/// Each refund of tickets gets a credit note, unless all of them were free. Money that went back
/// without a ticket gets one too, and counts for the tickets that are refunded later, as it does at
/// the provider. So does a refunded part of a price, but only for its own ticket.
pub fn missing_documents(order: &TaxedOrder, issued: &[DocumentAmounts]) -> Vec<DocumentAmounts> {
    let total: i64 = order.prices.iter().sum();
    let mut kept: i64 = issued.iter().map(DocumentAmounts::signed_amount).sum();
    let mut missing = Vec::new();
    if issued.is_empty() {
        let tickets = (1..).take(order.prices.len()).map(|ticket| order.ticket_line(ticket));
        missing.push(order.document(DocumentKind::Invoice, 0, tickets.collect()));
        kept = total;
    }

    let is_credited = |ticket: &u16| issued.iter().any(|document| document.credits(*ticket));
    let credited = order.refunds.iter().flatten().filter(|ticket| is_credited(ticket));
    let mut unrefunded = total - credited.map(|it| order.ticket_line(*it).amount).sum::<i64>();
    unrefunded -= order.refunded_parts;
    for refund in &order.refunds {
        let tickets = refund.iter().filter(|ticket| !is_credited(ticket));
        let mut lines: Vec<_> = tickets.map(|ticket| order.ticket_line(*ticket)).collect();
        let price: i64 = lines.iter().map(|line| line.amount).sum();
        if price == 0 {
            continue;
        }
        unrefunded -= price;
        let amount = (kept - unrefunded).max(0);
        lines.extend((amount != price).then(|| line_without_ticket(amount - price)));
        kept -= amount;
        missing.push(order.document(DocumentKind::CreditNote, kept, lines));
    }

    let to_keep = unrefunded.min(total - order.paid_back).max(0);
    if to_keep != kept {
        let kind = if to_keep < kept { DocumentKind::CreditNote } else { DocumentKind::Invoice };
        let line = line_without_ticket((kept - to_keep).abs());
        missing.push(order.document(kind, kept.min(to_keep), vec![line]));
    }
    missing
}
