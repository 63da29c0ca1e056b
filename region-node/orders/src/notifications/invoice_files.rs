//! The invoice and the credit notes of an order as attachments of a mail.
//!
//! A missing file never fails a mail, which may have tickets. A further mail brings it.

use super::sql::delivery::ClaimedNotification;
use super::sql::mail_reads::MailReads;
use super::sql::order::ReservedOrder;
use crate::invoices::numbering;
use crate::limits::MAIL_INVOICE_WAIT;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::texts::PageLanguage;
use documents::{invoice_pdf, invoice_xml};
use jiff::tz::TimeZone;
use region_api::ReservationId;
use region_api::wire::{Invoice, InvoiceKind, InvoiceList};
use store::db::Db;
use time::OffsetDateTime;

/// A file in a mail: PDF, unless its name ends in `.xml`.
pub(super) struct MailAttachment {
    pub(super) name: String,
    pub(super) content: Vec<u8>,
}

/// Loads the order's documents. `None` if the mail must be postponed: with `may_wait`, a new mail
/// waits while one of them is due.
pub(super) async fn load(
    db: &Db,
    reads: &MailReads,
    notification: &ClaimedNotification,
    order: &ReservedOrder,
    may_wait: bool,
) -> Option<Vec<Invoice>> {
    let Ok(id) = ReservationId::parse_unverified(&order.signed_id) else { return Some(Vec::new()) };
    let (concert_id, entry) = (notification.concert_id, notification.entry);
    let list = reads.load_invoices(concert_id, &id).await.unwrap_or_else(|_| {
        // The error may quote the billing address.
        tracing::warn!(id = %notification.notification_id, "invoices.not_attached");
        InvoiceList { invoices: Vec::new(), pending: true }
    });

    if list.pending {
        let age = OffsetDateTime::now_utc() - notification.created_at.to_datetime();
        if may_wait && age.unsigned_abs() < MAIL_INVOICE_WAIT {
            return None;
        }
        numbering::mail_rest_later(db, concert_id, entry, list.invoices.len()).await.ok()?;
    }
    Some(list.invoices)
}

/// Writes the mail about the newest document of an order. `link` leads to the receipt.
pub(super) fn write_mail(newest: &Invoice, order: &ReservedOrder, link: &str) -> BuyerMail {
    let language = PageLanguage::or_default(&order.language);
    let (heading, why) = match newest.kind {
        InvoiceKind::CreditNote if newest.amount == 0 => ("credit-note", "mail-credited-nothing"),
        InvoiceKind::CreditNote => ("credit-note", "mail-credited"),
        InvoiceKind::Invoice if newest.is_correction => ("invoice", "mail-invoice-corrected"),
        InvoiceKind::Invoice => ("invoice", "mail-invoiced"),
    };
    let heading = language.fill(heading, [("number", (&newest.number).into())]).to_plain_text();
    let price = ("price", language.money(newest.money(newest.amount)).into());
    let why = language.fill(why, [price]).to_plain_text();
    let attached = language.fill("mail-documents", [("order", (&newest.order).into())]);
    let [attached, advice] = [attached, language.say("mail-link")].map(|it| it.to_plain_text());

    let concert = MailedConcert::new(&order.concert, &order.concert_title);
    BuyerMail {
        explanation: format!("{why}\n{attached}"),
        button: Some(MailLink::new(language, "mail-open-document", link)),
        notes: vec![advice],
        ..BuyerMail::new(language, heading, concert)
    }
}

/// Renders each document as files that are named after its number.
pub(super) async fn render(
    invoices: Vec<Invoice>,
    language: &str,
    shop_zone: &TimeZone,
) -> Vec<MailAttachment> {
    let language = PageLanguage::or_default(language);
    let mut files = Vec::new();
    for invoice in invoices {
        let name = format!("{}.pdf", invoice.number);
        let xml = invoice_xml::write(&invoice, language, shop_zone).ok().map(|text| {
            MailAttachment { name: format!("{}.xml", invoice.number), content: text.into_bytes() }
        });
        match invoice_pdf::render(invoice, language, shop_zone.clone()).await {
            Ok(content) => files.push(MailAttachment { name, content }),
            // The error may quote the billing address.
            Err(_) => tracing::warn!(file = %name, "invoices.not_attached"),
        }
        files.extend(xml);
    }
    files
}
