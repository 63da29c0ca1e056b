//! Tickets as a PDF file with one page each: for printers, for phones without a connection, and as
//! an attachment of mails.
//!
//! Pure: the same tickets always give the same bytes.

use jiff::tz::TimeZone;
use krilla::Document;
use krilla::metadata::Metadata;
use krilla::page::PageSettings;
use qrcode::QrCode;
use region_api::wire::ticket::TicketStatus;
use region_api::wire::{Concert, Ticket};

use super::frame::local_time;
use super::texts::PageLanguage;
use super::ticket_sheet::{PAGE_HEIGHT, PAGE_WIDTH, TicketAdmission, TicketSheet};

/// Tickets of one order, all or some.
pub(crate) struct TicketPdf<'a> {
    /// Tag of the language, such as `zh-Hans`. English if there are no texts in it.
    pub(crate) language: &'a str,
    /// Zone of the concert's time.
    pub(crate) time_zone: &'a TimeZone,
    pub(crate) concert: &'a Concert,
    /// Name of the buyer, if known.
    pub(crate) buyer: Option<&'a str>,
    pub(crate) tickets: &'a [Ticket],
    /// Position of the first of `tickets` within the order, from 1.
    pub(crate) first_number: usize,
    /// Number of tickets in the order.
    pub(crate) quantity: u16,
}

/// Why there is no PDF file.
#[derive(Debug, thiserror::Error)]
pub(crate) enum TicketPdfError {
    /// The QR code could not be drawn.
    #[error("no QR code: {0}")]
    Code(#[from] qrcode::types::QrError),
    /// The file could not be written.
    #[error("no PDF file: {0}")]
    File(String),
}

impl TicketPdf<'_> {
    /// Returns the file.
    pub(crate) fn render(&self) -> Result<Vec<u8>, TicketPdfError> {
        let language = PageLanguage::by_tag(self.language).unwrap_or(&PageLanguage::all()[0]);
        let size = PageSettings::from_wh(PAGE_WIDTH, PAGE_HEIGHT).expect("an A4 page has an area");
        let mut document = Document::new();
        document.set_metadata(
            Metadata::new().title(self.concert.title.clone()).language(language.tag.clone()),
        );
        for (index, ticket) in self.tickets.iter().enumerate() {
            let sheet = self.sheet(language, ticket, self.first_number + index)?;
            let mut page = document.start_page_with(size.clone());
            let mut surface = page.surface();
            sheet.draw(&mut surface);
            surface.finish();
            page.finish();
        }
        document.finish().map_err(|error| TicketPdfError::File(format!("{error:?}")))
    }

    fn sheet(
        &self,
        language: &PageLanguage,
        ticket: &Ticket,
        number: usize,
    ) -> Result<TicketSheet<'_>, TicketPdfError> {
        let day = self.concert.starts_at.map(|at| {
            let at = local_time(self.time_zone, at);
            language.day_and_time(&at).to_plain_text()
        });
        let tier = self.concert.tiers.iter().find(|tier| tier.tier == ticket.tier);
        let refusal = |text| Ok(TicketAdmission::Refused(language.say(text).to_plain_text()));
        let admission = match ticket.status {
            TicketStatus::Valid => QrCode::new(&ticket.code).map(|code| TicketAdmission::Code {
                code,
                how_to_use: language.fill("sold-how", [("quantity", 1_u64.into())]).to_plain_text(),
            }),
            TicketStatus::Used => refusal("ticket-used"),
            TicketStatus::Void => refusal("ticket-void"),
        };
        let values = [("number", number.into()), ("quantity", self.quantity.into())];
        Ok(TicketSheet {
            number: language.fill("ticket-of", values).to_plain_text(),
            title: &self.concert.title,
            day: day.unwrap_or_default(),
            venue: &self.concert.venue,
            tier: match tier {
                Some(tier) => {
                    format!("{}, {}", tier.title, language.money(tier.price).to_plain_text())
                }
                None => ticket.tier.to_string(),
            },
            buyer: self.buyer.unwrap_or_default(),
            admission: admission?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pages::render_tests;
    use region_api::TicketCode;
    use std::path::Path;
    use std::process::Command;
    use uuid::Uuid;

    fn ticket(code: &str, status: TicketStatus) -> Ticket {
        let concert = render_tests::concert();
        Ticket {
            ticket: Uuid::nil(),
            tier: concert.tiers[0].tier.clone(),
            concert: concert.concert,
            reservation: "abc".into(),
            status,
            code: code.into(),
        }
    }

    fn render(language: &str, concert: &Concert, tickets: &[Ticket]) -> Vec<u8> {
        let pdf = TicketPdf {
            language,
            time_zone: &TimeZone::get("Europe/Amsterdam").unwrap(),
            concert,
            buyer: Some("Zoë Ødegård"),
            tickets,
            first_number: 1,
            quantity: tickets.len() as u16,
        };
        pdf.render().unwrap()
    }

    fn run(folder: &Path, program: &str, arguments: &[&str]) -> Vec<u8> {
        let output = Command::new(program).args(arguments).current_dir(folder).output();
        let output = output
            .unwrap_or_else(|error| panic!("{program} (package poppler-utils) fails: {error}"));
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    }

    /// The text of a file, as a viewer copies it.
    fn read_text(file: &[u8]) -> String {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("ticket.pdf"), file).unwrap();
        String::from_utf8(run(folder.path(), "pdftotext", &["ticket.pdf", "-"])).unwrap()
    }

    /// Draws a page as wide as a phone's screen, and reads the QR codes in it.
    fn scan(file: &[u8], page: &str) -> Vec<String> {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("ticket.pdf"), file).unwrap();
        let size = ["-gray", "-scale-to-x", "780", "-scale-to-y", "1104"];
        let picture = ["-f", page, "-l", page, "ticket.pdf"];
        let picture = run(folder.path(), "pdftoppm", &[&size[..], &picture[..]].concat());
        let pixels = picture.strip_prefix(b"P5\n780 1104\n255\n").unwrap();
        let brightness = |x, y| pixels[y * 780 + x];
        let mut image = rqrr::PreparedImage::prepare_from_greyscale(780, 1104, brightness);
        image.detect_grids().iter().map(|grid| grid.decode().unwrap().1).collect()
    }

    #[test]
    fn a_scanner_reads_the_code_of_every_valid_ticket() {
        let codes = ["a", "b"].map(|letter| letter.repeat(TicketCode::TEXT_MAX));
        let mut tickets = codes.each_ref().map(|code| ticket(code, TicketStatus::Valid)).to_vec();
        tickets.push(ticket("c", TicketStatus::Used));
        let mut concert = render_tests::concert();
        concert.title = "A title that leaves the least space for the code ".repeat(5);
        concert.venue = "A hall with a very long name ".repeat(9);
        let file = render("en", &concert, &tickets);
        assert_eq!(scan(&file, "1"), codes[..1]);
        assert_eq!(scan(&file, "2"), codes[1..]);
        assert_eq!(scan(&file, "3"), [""; 0]);
        let text = read_text(&file);
        let expected =
            ["Ticket 3 of 3", "Front seats, €120.00", "Zoë Ødegård", "This ticket was used"];
        for expected in expected {
            assert!(text.contains(expected), "{text}");
        }
    }

    #[test]
    fn the_same_tickets_give_the_same_small_file_in_chinese_too() {
        let mut concert = render_tests::concert();
        concert.title = "今夜渡轮：Dvořák".into();
        let tickets = [ticket("A", TicketStatus::Valid)];
        let file = render("zh-Hans", &concert, &tickets);
        assert_eq!(file, render("zh-Hans", &concert, &tickets));
        assert!(file.len() < 60_000, "{}", file.len());
        let text = read_text(&file);
        for expected in [concert.title.as_str(), "2027 年 6 月 12 日（周六）20:00", "入场"]
        {
            assert!(text.contains(expected), "{expected}: {text}");
        }
    }
}
