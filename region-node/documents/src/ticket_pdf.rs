//! Tickets as a PDF file with one page each: for printers, for phones without a connection, and as
//! an attachment of mails.
//!
//! The same tickets and fonts always give the same bytes.

use jiff::tz::TimeZone;
use krilla::Document;
use krilla::metadata::Metadata;
use krilla::page::PageSettings;
use region_api::Money;
use region_api::wire::ticket::TicketStatus;
use region_api::wire::ticket_schedule::TicketSchedule;
use region_api::wire::{Concert, Ticket};

use crate::concert_times::VenueClock;
use crate::order_state::{OrderState, name_order};
use crate::pdf_fonts::FontWeight::{Bold, Regular};
use crate::pdf_text::ShapedText;
use crate::price_texts::{product_title, proof_text, ticket_price, tier_and_category};
use crate::qr_symbol::QrSymbol;
use crate::seat_texts::SeatTexts;
use crate::seller::Seller;
use crate::texts::{HtmlText, PageLanguage};
use crate::ticket_sheet::{OrderTexts, PAGE_HEIGHT, PAGE_WIDTH, TicketAdmission, TicketSheet};

/// Tickets of one order, all or some.
pub struct TicketPdf {
    /// Tag of the language, such as `zh-Hans`. The default if there are no texts in it.
    pub language: String,
    /// Zone of the concert's time.
    pub time_zone: TimeZone,
    pub concert: Concert,
    /// Named below each ticket.
    pub seller: Seller,
    /// Name of the buyer, if known.
    pub buyer: Option<String>,
    /// The tickets to draw.
    pub tickets: Vec<Ticket>,
    /// Position of the first of `tickets` within the order, from 1.
    pub first_number: usize,
    /// Number of tickets in the order.
    pub quantity: u16,
    /// The price that was paid for the whole order.
    pub amount: Money,
}

/// Why there is no PDF file.
#[derive(Debug, thiserror::Error)]
pub enum TicketPdfError {
    /// The QR code could not be drawn.
    #[error("no QR code: {0}")]
    Code(#[from] qrcode::types::QrError),
    /// The file could not be written.
    #[error("no PDF file: {0}")]
    File(String),
}

impl TicketPdf {
    /// Returns the file. Works on a thread that may block, because it may have to read fonts.
    pub async fn render(self) -> Result<Vec<u8>, TicketPdfError> {
        self.render_with(OrderState::default()).await
    }

    /// Like [`Self::render`], and says who voided a ticket.
    pub async fn render_with(self, state: OrderState) -> Result<Vec<u8>, TicketPdfError> {
        let written = tokio::task::spawn_blocking(move || self.translated().write(&state)).await;
        written.map_err(|error| TicketPdfError::File(error.to_string()))?
    }

    /// With the concert's texts in the language of the file. Has no effect a second time.
    pub fn translated(mut self) -> Self {
        let tag = &PageLanguage::or_default(&self.language).tag;
        self.tickets = self.concert.translations.of(tag).tickets(self.tickets);
        self.concert = self.concert.translated(tag);
        self.concert.translations.0.clear();
        self
    }

    /// The ticket's own name, or else that of the order.
    pub(crate) fn name_on<'a>(&'a self, ticket: &'a Ticket) -> Option<&'a str> {
        ticket.name.as_deref().or(self.buyer.as_deref())
    }

    pub(crate) fn clock(&self) -> VenueClock<'_> {
        let language = PageLanguage::or_default(&self.language).about(&self.concert);
        VenueClock { language, zone: self.concert.time_zone.as_ref(), shop_zone: &self.time_zone }
    }

    /// The times and the place of the tickets, which have one tier.
    pub(crate) fn schedule(&self) -> TicketSchedule {
        self.concert.ticket_schedule(self.tickets.first().map_or("", |it| it.tier.as_str()))
    }

    fn write(&self, state: &OrderState) -> Result<Vec<u8>, TicketPdfError> {
        let language = self.clock().language;
        let size = PageSettings::from_wh(PAGE_WIDTH, PAGE_HEIGHT).expect("an A4 page has an area");
        let mut document = Document::new();
        document.set_metadata(
            Metadata::new().title(self.concert.title.clone()).language(language.tag.clone()),
        );
        let order = &self.order_texts(language);
        for (ticket, number) in self.tickets.iter().zip(self.first_number..) {
            let admission = match ticket.status {
                TicketStatus::Valid => self.admission(language, ticket)?,
                TicketStatus::Used | TicketStatus::Void => {
                    let why = state.explain_invalid(language, ticket, number).to_plain_text();
                    TicketAdmission::Refused(ShapedText::new(&why, Bold, language))
                }
            };
            let values = [("number", number.into()), ("quantity", self.quantity.into())];
            let number = language.fill("ticket-of", values).to_plain_text();
            let number = ShapedText::new(&number, Regular, language);
            let proof = proof_text(language, ticket.line.as_ref()).map(|it| it.to_plain_text());
            let seat = SeatTexts::new(language, &ticket.seat);
            let plain = |text: Option<&HtmlText>| text.map(HtmlText::to_plain_text);
            let companions = plain(seat.as_ref().and_then(|seat| seat.spaces.first()));
            let seat = plain(seat.as_ref().map(|seat| &seat.names));
            let sheet = TicketSheet {
                number,
                order,
                tier: ShapedText::new(&self.tier_and_price(language, ticket), Bold, language),
                seat: ShapedText::new(&seat.unwrap_or_default(), Bold, language),
                companions: ShapedText::new(&companions.unwrap_or_default(), Regular, language),
                proof: ShapedText::new(&proof.unwrap_or_default(), Regular, language),
                name: ShapedText::new(self.name_on(ticket).unwrap_or_default(), Regular, language),
                admission,
            };
            let mut page = document.start_page_with(size.clone());
            let mut surface = page.surface();
            sheet.draw(&mut surface);
            surface.finish();
            page.finish();
        }
        document.finish().map_err(|error| TicketPdfError::File(format!("{error:?}")))
    }

    fn tier_and_price(&self, language: &PageLanguage, ticket: &Ticket) -> String {
        let tier = product_title(&self.concert, &ticket.tier);
        let name = tier_and_category(&tier, ticket.line.as_ref());
        let price = language.money(ticket_price(ticket, self.amount, self.quantity));
        // The marks keep the price together after a title that runs from right to left.
        format!("{name}, \u{2066}{}\u{2069}", price.to_plain_text())
    }

    fn order_texts(&self, language: &PageLanguage) -> OrderTexts {
        let schedule = self.schedule();
        let day = self.clock().line(&schedule).map(|text| text.to_plain_text());
        let seller = self.seller.sold_by(language).map(|text| text.to_plain_text());
        let number = self.tickets.first().and_then(|it| name_order(language, &it.reservation));
        let number = number.map(|text| text.to_plain_text());
        let title = self.seller.mark_test(language, &self.concert.title);
        OrderTexts {
            order_number: ShapedText::new(&number.unwrap_or_default(), Regular, language),
            title: ShapedText::new(&title, Bold, language),
            seller: ShapedText::new(&seller.unwrap_or_default(), Regular, language),
            day: ShapedText::new(&day.unwrap_or_default(), Regular, language),
            address: ShapedText::new(&schedule.address, Regular, language),
            venue: ShapedText::new(&schedule.venue, Regular, language),
        }
    }

    fn admission(
        &self,
        language: &PageLanguage,
        ticket: &Ticket,
    ) -> Result<TicketAdmission, TicketPdfError> {
        let usual = || language.fill("sold-how", [("quantity", 1_u64.into())]).to_plain_text();
        let how_to_use = self.seller.explain_test(language).unwrap_or_else(usual);
        let how_to_use = ShapedText::new(&how_to_use, Regular, language);
        Ok(TicketAdmission::Code { code: QrSymbol::shared(&ticket.code)?, how_to_use })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pdf_reader::{read_text, run};
    use crate::sample;
    use region_api::wire::OrderLine;
    use region_api::{Seat, TicketCode, TicketSeat};
    use uuid::Uuid;

    fn ticket(code: &str, status: TicketStatus) -> Ticket {
        let concert = sample::concert();
        Ticket {
            ticket: Uuid::nil(),
            tier: concert.tiers[0].tier.clone(),
            concert: concert.concert,
            line: None,
            reservation: "abc".into(),
            status,
            code: code.into(),
            code_from: None,
            transfer: None,
            name: None,
            seat: None,
        }
    }

    fn render(language: &str, concert: &Concert, tickets: &[Ticket]) -> Vec<u8> {
        render_for(Seller::default(), language, concert, tickets)
    }

    fn render_for(
        seller: Seller,
        language: &str,
        concert: &Concert,
        tickets: &[Ticket],
    ) -> Vec<u8> {
        let pdf = TicketPdf {
            seller,
            language: language.into(),
            time_zone: TimeZone::get("Europe/Amsterdam").unwrap(),
            concert: concert.clone(),
            buyer: Some("Zoë Ødegård".into()),
            tickets: tickets.to_vec(),
            amount: sample::concert().tiers[0].price.times(tickets.len() as u16).unwrap(),
            first_number: 1,
            quantity: tickets.len() as u16,
        };
        pdf.write(&OrderState::default()).unwrap()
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
        let mut concert = sample::concert();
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
    fn each_ticket_has_its_own_category_price_and_proof() {
        let mut tickets = ["A", "B"].map(|code| ticket(code, TicketStatus::Valid));
        tickets[0].line = Some(OrderLine { amount: 21_000, ..OrderLine::default() });
        let (title, proof) = (Some("<Child>".into()), Some("School & ID".into()));
        tickets[1].line = Some(OrderLine { title, proof, amount: 3_000, ..OrderLine::default() });
        let text = read_text(&render("en", &sample::concert(), &tickets));
        let (adult, child) = text.split_once("Ticket 2 of 2").unwrap();
        assert!(adult.contains("Front seats, €210.00") && !adult.contains("School"), "{text}");
        assert!(child.contains("Front seats, <Child>, €30.00"), "{text}");
        assert!(child.contains("Show at the door: School & ID"), "{text}");
    }

    #[test]
    fn each_ticket_names_its_seat_and_the_longest_names_leave_room_for_the_code() {
        let place = |letter: &str| Seat {
            section: letter.repeat(60),
            row: letter.repeat(20),
            seat: letter.repeat(20),
        };
        let mut tickets = ["A", "B"].map(|code| ticket(code, TicketStatus::Valid));
        let short = Seat { section: "<b>Box".into(), row: "A".into(), seat: "7".into() };
        tickets[0].seat = Some(TicketSeat { place: short, admits: None, companions: Vec::new() });
        let companions = ["东", "南", "西"].map(place).to_vec();
        tickets[1].seat = Some(TicketSeat { place: place("北"), admits: Some(4), companions });
        let file = render("en", &sample::concert(), &tickets);
        let text = read_text(&file);
        let (first, second) = text.split_once("Ticket 2 of 2").unwrap();
        assert!(first.contains("<b>Box, Row A, Seat 7") && !first.contains("admits"), "{text}");
        let counts = ['东', '南', '西', '北'].map(|letter| second.matches(letter).count());
        assert_eq!(counts, [100, 100, 100, 120], "{text}");
        assert_eq!(scan(&file, "2"), ["B"]);
    }

    #[test]
    fn a_ticket_has_the_day_of_the_venue_and_not_that_of_the_shop() {
        let mut concert = sample::concert();
        concert.starts_at = Some("2031-06-13T03:00:00Z".parse().unwrap());
        concert.time_zone = Some("America/Los_Angeles".parse().unwrap());
        let text = read_text(&render("en", &concert, &[ticket("A", TicketStatus::Valid)]));
        assert!(text.contains("Thursday 12 June 2031, 20:00"), "{text}");
    }

    #[test]
    fn the_longest_texts_are_complete_and_leave_room_for_the_price_paid_and_the_code() {
        let mut concert = sample::concert();
        concert.title = "봄".repeat(200);
        concert.venue = "ฌ".repeat(200);
        concert.tiers[0].title = "W".repeat(200);
        concert.tiers[0].price.amount = 8_000;
        let file = render("en", &concert, &[ticket("A", TicketStatus::Valid)]);
        let text = read_text(&file);
        assert_eq!(['봄', 'ฌ', 'W'].map(|letter| text.matches(letter).count()), [200; 3], "{text}");
        assert!(text.contains("€120.00") && text.contains("Show this code"), "{text}");
        assert_eq!(scan(&file, "1"), ["A"]);
    }

    #[test]
    fn a_ticket_names_the_address_and_the_seller_as_they_were_typed() {
        let concert = Concert { address: "1 <b>Quay</b> (\\) &amp;".into(), ..sample::concert() };
        let seller = Seller {
            name: Some("\"Tide\" <i> &lt;".into()),
            contact: Some("help@tickets.example".into()),
            ..Seller::default()
        };
        let tickets = [ticket("A", TicketStatus::Valid)];
        let text = read_text(&render_for(seller, "en", &concert, &tickets));
        assert!(text.contains(&concert.address), "{text}");
        assert!(text.contains("Seller: \"Tide\" <i> &lt; · help@tickets.example"), "{text}");
        assert!(!read_text(&render("en", &concert, &tickets)).contains("Seller"));
    }

    #[test]
    fn a_ticket_of_a_shop_with_a_test_key_says_so() {
        let (concert, tickets) = (sample::concert(), [ticket("A", TicketStatus::Valid)]);
        for is_test in [true, false] {
            let seller = Seller { is_test, ..Seller::default() };
            let text = read_text(&render_for(seller, "en", &concert, &tickets));
            // Text beyond the edge of the paper is not read.
            let marks = ["[Test]", "test mode", "are paid"];
            assert_eq!(marks.map(|it| text.contains(it)), [is_test; 3], "{text}");
        }
    }

    #[test]
    fn the_longest_address_and_seller_stay_on_the_page_in_chinese() {
        let mut concert = sample::concert();
        [concert.title, concert.venue, concert.address, concert.tiers[0].title] =
            ["春", "厅", "街", "座"].map(|letter| letter.repeat(200));
        let [name, address, contact] = [("司", 100), ("路", 200), ("话", 100)]
            .map(|(letter, length)| Some(letter.repeat(length)));
        let seller = Seller { name, address, contact, ..Seller::default() };
        let file = render_for(seller, "zh-Hans", &concert, &[ticket("A", TicketStatus::Valid)]);
        // `pdftotext` leaves out what is beyond the edge of the page.
        let text = read_text(&file);
        let counts = ['街', '司', '路', '话'].map(|letter| text.matches(letter).count());
        assert_eq!(counts, [200, 100, 200, 100], "{text}");
        assert_eq!(scan(&file, "1"), ["A"]);
    }

    #[test]
    fn the_same_tickets_give_the_same_small_file_in_chinese_too() {
        let mut concert = sample::concert();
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
