//! The texts of an invoice or a credit note, with the details that Article 226 of Directive
//! 2006/112/EC lists.
//!
//! Pure. Shows only what the document has stored.

use crate::concert_times::VenueClock;
use crate::texts::{HtmlText, PageLanguage};
use region_api::wire::{Invoice, InvoiceKind, InvoiceLine};

/// The texts of one document.
pub struct InvoiceView {
    pub number: String,
    pub heading: HtmlText,
    pub parties: Vec<InvoiceParty>,
    pub facts: Vec<InvoiceRowView>,
    pub admission: HtmlText,
    pub when_and_where: Vec<HtmlText>,
    /// The lines, then the totals.
    pub amounts: Vec<InvoiceRowView>,
    /// The exemption from the tax, if there is one, and what happens to the money.
    pub closing: Vec<HtmlText>,
    /// The address of its XML file, on a page.
    pub xml_link: Option<String>,
}

/// The seller or the buyer.
pub struct InvoiceParty {
    pub role: HtmlText,
    pub lines: Vec<HtmlText>,
}

pub struct InvoiceRowView {
    pub label: HtmlText,
    pub value: HtmlText,
    pub note: Option<HtmlText>,
}

impl InvoiceView {
    /// Uses `clock` with the zones that the document has stored.
    pub fn new(clock: VenueClock<'_>, invoice: &Invoice) -> Self {
        let (language, concert) =
            (clock.language.for_train(invoice.concert.train), &invoice.concert);
        let clock = VenueClock { language, zone: concert.time_zone.as_ref(), ..clock };
        let (heading, closing) = match invoice.kind {
            InvoiceKind::Invoice => ("invoice", "invoice-is-paid"),
            InvoiceKind::CreditNote if invoice.is_correction => {
                ("credit-note", "credit-note-cancels")
            }
            InvoiceKind::CreditNote => ("credit-note", "credit-note-is-paid"),
        };
        let when = match concert.starts_at.filter(|_| concert.own_departure) {
            Some(departure) => Some(language.day_and_time(&clock.local(departure))),
            None => clock.schedule_of(concert.starts_at, None, None),
        };
        let venue = (!concert.venue.is_empty()).then(|| HtmlText::escape(&concert.venue));
        let lines = invoice.lines.iter().map(|line| line_row(language, invoice, line));
        let exemption = invoice.vat_exemption.lines();
        Self {
            number: invoice.number.clone(),
            xml_link: None,
            heading: language.fill(heading, [("number", (&invoice.number).into())]),
            parties: parties(language, invoice),
            facts: facts(VenueClock { zone: invoice.date_zone(), ..clock }, invoice),
            admission: language.fill("invoice-admission", [("concert", (&concert.title).into())]),
            when_and_where: when.into_iter().chain(venue).collect(),
            amounts: lines.chain(totals(language, invoice)).collect(),
            closing: exemption.map(HtmlText::escape).chain([language.say(closing)]).collect(),
        }
    }
}

fn row(label: HtmlText, value: HtmlText) -> InvoiceRowView {
    InvoiceRowView { label, value, note: None }
}

/// Unlike a price, an amount here has a sign, and 0 is not "free".
fn amount_text(language: &PageLanguage, invoice: &Invoice, amount: i64) -> HtmlText {
    let [group, decimal] = ["digit-group", "digit-decimal"].map(|id| language.say(id).to_string());
    let number = invoice.money(amount).number_text(&group, &decimal);
    let values = [("currency", invoice.currency.as_str().into()), ("amount", (&number).into())];
    let sign = HtmlText::escape(if amount < 0 { "−" } else { "" });
    HtmlText::joined(&sign, "", &language.fill("money", values))
}

fn parties(language: &PageLanguage, Invoice { seller, buyer, .. }: &Invoice) -> Vec<InvoiceParty> {
    let party = |role: &str, name: &str, address: &str, vat_id: &str| {
        let lines = name.lines().chain(address.lines()).map(HtmlText::escape);
        let vat_id =
            (!vat_id.is_empty()).then(|| language.fill("invoice-vat-id", [("id", vat_id.into())]));
        InvoiceParty { role: language.say(role), lines: lines.chain(vat_id).collect() }
    };
    let vat_id = seller.vat_id.as_deref().unwrap_or_default();
    let buyer = buyer.iter().map(|it| {
        let address = format!("{}\n{}", it.address, it.country);
        party("invoice-buyer", &it.name, &address, &it.vat_id)
    });
    std::iter::once(party("invoice-seller", &seller.name, &seller.address, vat_id))
        .chain(buyer)
        .collect()
}

fn facts(clock: VenueClock<'_>, invoice: &Invoice) -> Vec<InvoiceRowView> {
    let language = clock.language;
    let date = |at| language.moment("invoice-date", &clock.local(at));
    let corrected = invoice.corrects.iter();
    let corrected = corrected.map(|it| row(language.say("invoice-corrects"), HtmlText::escape(it)));
    let facts = [
        row(language.say("invoice-issued"), date(invoice.issued_at)),
        row(language.say("invoice-paid"), date(invoice.paid_at)),
        row(language.say("receipt-number"), HtmlText::escape(&invoice.order)),
    ];
    facts.into_iter().chain(corrected).collect()
}

fn line_row(language: &PageLanguage, invoice: &Invoice, line: &InvoiceLine) -> InvoiceRowView {
    let money = |amount| amount_text(language, invoice, amount);
    let tier = ("tier", (&invoice.concert.tier).into());
    let label = match (line.ticket, &line.category) {
        (Some(_), None) => language.fill("invoice-ticket", [tier]),
        (Some(_), Some(category)) => {
            language.fill("invoice-ticket-of-category", [tier, ("category", category.into())])
        }
        (None, _) if line.amount < 0 => language.say("invoice-credited-before"),
        (None, _) if invoice.kind == InvoiceKind::Invoice => language.say("invoice-came-back"),
        (None, _) => language.say("invoice-part-refund"),
    };
    let net = ("net", money(line.amount - line.tax).into());
    let note = match line.fee.filter(|fee| *fee > 0) {
        Some(fee) => language.fill("invoice-net-and-fee", [net, ("fee", money(fee).into())]),
        None => language.fill("invoice-net", [net]),
    };
    InvoiceRowView { label, value: money(line.amount), note: Some(note) }
}

fn totals(language: &PageLanguage, invoice: &Invoice) -> [InvoiceRowView; 3] {
    let money = |amount| amount_text(language, invoice, amount);
    let rate = language.decimal(invoice.vat_rate);
    let total = match invoice.kind {
        InvoiceKind::Invoice => "invoice-total",
        InvoiceKind::CreditNote => "credit-note-total",
    };
    [
        row(language.say("invoice-total-net"), money(invoice.amount - invoice.tax)),
        row(language.fill("invoice-tax", [("rate", (&rate).into())]), money(invoice.tax)),
        row(language.say(total), money(invoice.amount)),
    ]
}
