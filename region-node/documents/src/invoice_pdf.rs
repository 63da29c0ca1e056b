//! An invoice or a credit note as a PDF file, with the texts of the receipt page.
//!
//! No text is cut: a long document continues on further pages. Lengths are in points.

use jiff::tz::TimeZone;
use krilla::Document;
use krilla::color::rgb;
use krilla::metadata::Metadata;
use krilla::page::PageSettings;
use krilla::paint::Paint;
use krilla::surface::Surface;
use region_api::wire::Invoice;
use std::ops::Range;

use crate::concert_times::VenueClock;
use crate::invoice_view::InvoiceView;
use crate::pdf_fonts::FontWeight::{self, Bold, Regular};
use crate::pdf_text::{ShapedText, width};
use crate::texts::{HtmlText, PageLanguage};
use crate::ticket_sheet::{PAGE_HEIGHT, PAGE_WIDTH};

const MARGIN: f32 = 60.0;
const RIGHT_EDGE: f32 = PAGE_WIDTH - MARGIN;
/// Least distance between a label and its value.
const VALUE_GAP: f32 = 20.0;
/// Width that a label keeps beside the longest value.
const LABEL_WIDTH_MIN: f32 = 60.0;
const SECTION_GAP: f32 = 18.0;
const ROW_GAP: f32 = 4.0;
const HEADING_SIZE: f32 = 20.0;
const TEXT_SIZE: f32 = 11.0;
const NOTE_SIZE: f32 = 9.0;

/// Why there is no PDF file.
#[derive(Debug, thiserror::Error)]
#[error("no PDF file: {0}")]
pub struct InvoicePdfError(String);

/// Returns the file. Works on a thread that may block, because it may have to read fonts.
pub async fn render(
    invoice: Invoice,
    language: &'static PageLanguage,
    shop_zone: TimeZone,
) -> Result<Vec<u8>, InvoicePdfError> {
    let written = tokio::task::spawn_blocking(move || write(&invoice, language, &shop_zone)).await;
    written.map_err(|error| InvoicePdfError(error.to_string()))?
}

fn write(
    invoice: &Invoice,
    language: &PageLanguage,
    shop_zone: &TimeZone,
) -> Result<Vec<u8>, InvoicePdfError> {
    let view = InvoiceView::new(VenueClock { language, zone: None, shop_zone }, invoice);
    let size = PageSettings::from_wh(PAGE_WIDTH, PAGE_HEIGHT).expect("an A4 page has an area");
    let mut document = Document::new();
    let title = view.heading.to_plain_text();
    document.set_metadata(Metadata::new().title(title).language(language.tag.clone()));

    let mut rows = list_rows(&view, language).into_iter().peekable();
    while let Some(first) = rows.next() {
        let mut page = document.start_page_with(size.clone());
        let mut surface = page.surface();
        let mut top = first.draw(&mut surface, MARGIN);
        while let Some(row) = rows.next_if(|row| top + row.height() <= PAGE_HEIGHT - MARGIN) {
            top = row.draw(&mut surface, top);
        }
        surface.finish();
        page.finish();
    }
    document.finish().map_err(|error| InvoicePdfError(format!("{error:?}")))
}

fn list_rows(view: &InvoiceView, language: &PageLanguage) -> Vec<PrintedInvoiceRow> {
    let row = |label: &HtmlText, value: Option<&HtmlText>, weight: FontWeight, gap_above: f32| {
        let value = value.map(HtmlText::to_plain_text).unwrap_or_default();
        PrintedInvoiceRow {
            label: ShapedText::new(&label.to_plain_text(), weight, language),
            value: ShapedText::new(&value, weight, language),
            size: TEXT_SIZE,
            gap_above,
        }
    };
    let plain = |text: &HtmlText| row(text, None, Regular, 0.0);
    let heading = |text: &HtmlText| row(text, None, Bold, SECTION_GAP);
    let mut rows = vec![PrintedInvoiceRow { size: HEADING_SIZE, ..heading(&view.heading) }];
    for party in &view.parties {
        rows.push(heading(&party.role));
        rows.extend(party.lines.iter().map(plain));
    }
    for (index, fact) in view.facts.iter().enumerate() {
        let gap = if index == 0 { SECTION_GAP } else { 0.0 };
        rows.push(row(&fact.label, Some(&fact.value), Regular, gap));
    }

    rows.push(heading(&view.admission));
    rows.extend(view.when_and_where.iter().map(plain));
    // Lines have a note, and totals have none.
    for section in view.amounts.chunk_by(|a, b| a.note.is_some() == b.note.is_some()) {
        for (index, amount) in section.iter().enumerate() {
            let gap = if index == 0 { SECTION_GAP } else { ROW_GAP };
            let is_total = amount.note.is_none() && index + 1 == section.len();
            let weight = if is_total { Bold } else { Regular };
            rows.push(row(&amount.label, Some(&amount.value), weight, gap));
            let note = amount.note.as_ref().map(plain);
            rows.extend(note.map(|note| PrintedInvoiceRow { size: NOTE_SIZE, ..note }));
        }
    }
    for text in &view.closing {
        rows.push(row(text, None, Regular, SECTION_GAP));
    }
    rows
}

/// A paragraph, perhaps with a value at the right edge of its first line.
struct PrintedInvoiceRow {
    label: ShapedText,
    value: ShapedText,
    size: f32,
    gap_above: f32,
}

impl PrintedInvoiceRow {
    fn value_column(&self) -> Range<f32> {
        let value_width: f32 = self.value.break_lines(f32::MAX).into_iter().map(width).sum();
        RIGHT_EDGE - self.size * value_width..RIGHT_EDGE
    }

    fn label_width(&self) -> f32 {
        (self.value_column().start - VALUE_GAP - MARGIN).max(LABEL_WIDTH_MIN)
    }

    fn line_height(&self) -> f32 {
        self.size * self.label.line_height()
    }

    fn height(&self) -> f32 {
        let lines = self.label.break_lines(self.label_width() / self.size).len();
        self.gap_above + lines as f32 * self.line_height()
    }

    /// Returns the top of the next row.
    fn draw(&self, surface: &mut Surface<'_>, top: f32) -> f32 {
        let ink: Paint = rgb::Color::new(0, 0, 0).into();
        let (first_baseline, size) = (top + self.gap_above + self.size, self.size);
        let column = MARGIN..MARGIN + self.label_width();
        let lines = self.label.break_lines(self.label_width() / size);
        for (index, line) in lines.into_iter().enumerate() {
            let baseline = first_baseline + index as f32 * self.line_height();
            self.label.draw_line(surface, line, &column, baseline, size, &ink);
        }
        for line in self.value.break_lines(f32::MAX) {
            self.value.draw_line(surface, line, &self.value_column(), first_baseline, size, &ink);
        }
        top + self.height()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pdf_reader::read_text;
    use crate::sample;
    use region_api::Timestamp;
    use region_api::wire::{
        BillingAddress, InvoiceConcert, InvoiceKind, InvoiceLine, InvoiceSeller,
    };

    fn invoice(tickets: u16) -> Invoice {
        let (concert, at) = (sample::concert(), Timestamp::from_ms(1_800_000_000_000));
        let line = InvoiceLine { ticket: Some(1), category: None, amount: 119, fee: None, tax: 19 };
        let (name, address) = ("<Ebb> & Flow".into(), "Quay 1\n上海市".into());
        Invoice {
            number: "east-k7f3q2-000124".into(),
            kind: InvoiceKind::Invoice,
            corrects: None,
            is_correction: false,
            issued_at: at,
            order: "EAST-3-1-57-KQXM".into(),
            paid_at: at,
            seller: InvoiceSeller {
                name: "Tide".into(),
                address: "Pier 2".into(),
                vat_id: None,
                country: None,
                time_zone: None,
            },
            buyer: Some(BillingAddress {
                name,
                address,
                vat_id: "XX123".into(),
                country: "CN".into(),
            }),
            currency: concert.tiers[0].price.currency,
            concert: InvoiceConcert {
                name: concert.concert,
                title: concert.title,
                venue: concert.venue,
                starts_at: Some(at),
                time_zone: None,
                tier: "Balcony ".repeat(20),
                train: false,
                own_departure: false,
            },
            vat_rate: "19".parse().unwrap(),
            vat_exemption: String::new(),
            lines: vec![line; tickets.into()],
            amount: 119 * i64::from(tickets),
            tax: 19 * i64::from(tickets),
        }
    }

    fn english_text(document: &Invoice) -> String {
        read_text(&write(document, &PageLanguage::all()[0], &TimeZone::UTC).unwrap())
    }

    #[test]
    fn a_document_is_dated_in_the_zone_that_it_has_stored() {
        // It was issued and paid on 15 January at 08:00 UTC, when its concert began.
        let mut document = invoice(1);
        document.concert.time_zone = "Pacific/Pago_Pago".parse().ok();
        for (seller_zone, expected) in [(None, [3, 0]), ("Europe/Berlin".parse().ok(), [1, 2])] {
            document.seller.time_zone = seller_zone;
            let text = english_text(&document);
            assert_eq!(["14 January", "15 January"].map(|day| text.matches(day).count()), expected);
        }
    }

    #[test]
    fn a_cancelling_credit_note_names_the_exemption_and_promises_no_money() {
        let (kind, vat_exemption) = (InvoiceKind::CreditNote, "Exempt under § 4".into());
        let note = Invoice { kind, vat_exemption, is_correction: true, ..invoice(1) };
        let text = english_text(&note);
        for part in ["Exempt under § 4", "CN", "No money goes back"] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }

    #[test]
    fn a_long_invoice_loses_no_text_in_any_language() {
        for language in PageLanguage::all() {
            let text = read_text(&write(&invoice(40), language, &TimeZone::UTC).unwrap());
            let [total, price] = ["47.60", "1.19"].map(|amount| language.decimal(amount));
            for part in ["east-k7f3q2-000124", "<Ebb> & Flow", "上海市", "XX123", total.as_str()]
            {
                assert!(text.contains(part), "{part}: {text}");
            }
            assert_eq!(
                ["Balcony", price.as_str()].map(|part| text.matches(part).count()),
                [800, 40]
            );
        }
    }
}
