//! An invoice or a credit note as UBL 2.1 by EN 16931, with the texts of the receipt page.
//!
//! Pure. Its totals are the stored ones; nothing is rounded again.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jiff::tz::TimeZone;
use region_api::country::prefixed_vat_id;
use region_api::wire::e_invoice::NoInvoiceXml;
use region_api::wire::{Invoice, InvoiceKind, InvoiceLine};

use crate::concert_times::VenueClock;
use crate::invoice_view::{InvoiceRowView, InvoiceView};
use crate::texts::{HtmlText, PageLanguage};

/// The type of the file in mails and answers.
pub const MEDIA_TYPE: &str = "application/xml";

#[derive(askama::Template)]
#[template(path = "invoice.xml")]
struct UblDocument<'a> {
    invoice: &'a Invoice,
    /// `Invoice` or `CreditNote`, with which the names of several elements begin.
    root: &'static str,
    /// Of UNTDID 1001. A corrected invoice is a plain one: a credit note has cancelled the former.
    type_code: u16,
    quantity_element: &'static str,
    issued_on: String,
    /// The day of the concert, which is that of the supply.
    supplied_on: Option<String>,
    parties: [UblParty<'a>; 2],
    /// What has happened to the money.
    payment: String,
    /// Of UNTDID 5305: standard rate, or exempt.
    tax_category: char,
    lines: Vec<UblLine>,
}

struct UblParty<'a> {
    element: &'static str,
    name: &'a str,
    /// The standard has three lines. A typed address does not say which part is the town.
    address: [String; 3],
    country: &'a str,
    vat_id: Option<String>,
}

struct UblLine {
    name: String,
    description: String,
    /// Without tax. A price cannot be negative (BR-27), so a deduction has a quantity of -1.
    net: i64,
}

/// Returns the file's text. `shop_zone` dates a document that has stored no zone.
pub fn write(
    invoice: &Invoice,
    language: &PageLanguage,
    shop_zone: &TimeZone,
) -> Result<String, NoInvoiceXml> {
    invoice.check_xml()?;
    let (seller, buyer) = (&invoice.seller, invoice.buyer.as_ref());
    let buyer = buyer.ok_or(NoInvoiceXml::BuyerCountry)?;
    let [country, vat_id] =
        [&seller.country, &seller.vat_id].map(|text| text.as_deref().unwrap_or_default());
    let parties = [
        party("AccountingSupplierParty", &seller.name, &seller.address, country, vat_id),
        party(
            "AccountingCustomerParty",
            &buyer.name,
            &buyer.address,
            &buyer.country,
            &buyer.vat_id,
        ),
    ];

    let clock = VenueClock { language, zone: None, shop_zone };
    let day = |zone, at| VenueClock { zone, ..clock }.local(at).strftime("%Y-%m-%d").to_string();
    let (view, concert) = (InvoiceView::new(clock, invoice), &invoice.concert);
    let lines = invoice.lines.iter().zip(&view.amounts);
    let (root, type_code, quantity_element) = match invoice.kind {
        InvoiceKind::Invoice => ("Invoice", 380, "InvoicedQuantity"),
        InvoiceKind::CreditNote => ("CreditNote", 381, "CreditedQuantity"),
    };
    let document = UblDocument {
        invoice,
        root,
        type_code,
        quantity_element,
        issued_on: day(invoice.date_zone(), invoice.issued_at),
        supplied_on: concert.starts_at.map(|at| day(concert.time_zone.as_ref(), at)),
        parties,
        payment: view.closing.last().map(HtmlText::to_plain_text).unwrap_or_default(),
        tax_category: if invoice.vat_rate.thousandths() == 0 { 'E' } else { 'S' },
        lines: lines.map(|(line, row)| describe_line(&concert.tier, &view, line, row)).collect(),
    };
    Ok(document.to_string().replace(is_outside_xml, ""))
}

/// The texts of a document for a page, with its XML in a link. The page that may show the document
/// thus has the file too, and no route needs to check the same rights again.
pub fn view_with_file(clock: VenueClock<'_>, invoice: &Invoice) -> InvoiceView {
    let file = write(invoice, clock.language, clock.shop_zone).ok();
    let xml_link = file.map(|file| format!("data:{MEDIA_TYPE};base64,{}", STANDARD.encode(file)));
    InvoiceView { xml_link, ..InvoiceView::new(clock, invoice) }
}

fn party<'a>(
    element: &'static str,
    name: &'a str,
    address: &str,
    country: &'a str,
    vat_id: &str,
) -> UblParty<'a> {
    let mut lines = address.splitn(3, '\n');
    let address = [(); 3].map(|()| lines.next().unwrap_or_default().replace('\n', ", "));
    // The standard's code for Kosovo (BR-CL-14).
    let country = if country == "XK" { "1A" } else { country };
    UblParty { element, name, address, country, vat_id: prefixed_vat_id(vat_id) }
}

fn describe_line(
    tier: &str,
    view: &InvoiceView,
    line: &InvoiceLine,
    row: &InvoiceRowView,
) -> UblLine {
    let mut name = vec![view.admission.to_plain_text()];
    name.push(line.ticket.map_or_else(|| row.label.to_plain_text(), |_| tier.to_owned()));
    name.extend(line.category.clone());
    let details = view.when_and_where.iter().chain(&row.note).map(HtmlText::to_plain_text);
    let description = Vec::from_iter(details).join(" · ");
    UblLine { name: name.join(", "), description, net: line.amount - line.tax }
}

/// Whether XML 1.0 forbids a character, even as a reference (section 2.2).
fn is_outside_xml(letter: char) -> bool {
    matches!(letter, '\0'..='\u{1f}' | '\u{fffe}' | '\u{ffff}') && !matches!(letter, '\n' | '\t')
}

impl UblDocument<'_> {
    /// An element with an amount. It has only digits and a currency code, so it needs no escaping.
    fn amount(&self, element: &str, amount: impl std::borrow::Borrow<i64>) -> String {
        let amount = *amount.borrow();
        let sign = if amount < 0 { "-" } else { "" };
        let number = self.invoice.money(amount).number_text("", ".");
        let currency = self.invoice.currency.as_str();
        format!("<cbc:{element} currencyID=\"{currency}\">{sign}{number}</cbc:{element}>")
    }

    fn net(&self) -> i64 {
        self.invoice.amount - self.invoice.tax
    }
}

#[cfg(test)]
mod tests;
