//! Tests of the HTML and the pictures of mails.

use image::{DynamicImage, ImageFormat};
use jiff::tz::TimeZone;
use region_api::wire::{Ticket, TicketStatus};
use std::io::Cursor;
use uuid::Uuid;

use super::limits::CODES_MAX;
use super::*;
use crate::picture::PosterHue;
use crate::sample;
use crate::seller::Seller;
use crate::texts::PageLanguage;
use crate::ticket_pdf::TicketPdf;

fn render(mail: &BuyerMail, brand: &MailBrand, picture: Option<MailPicture>) -> HtmlMail {
    let poster = MailPoster { hue: PosterHue::of(None, "rock"), picture };
    HtmlMail::render("1@shop.example", mail, brand, &poster).unwrap()
}

fn code_of(number: usize) -> String {
    format!("code-{number}").repeat(30)
}

fn list_tickets(statuses: &[TicketStatus]) -> Vec<MailTicket> {
    let concert = sample::concert();
    let tickets = Vec::from_iter(statuses.iter().zip(1..).map(|(status, number)| Ticket {
        ticket: Uuid::nil(),
        tier: concert.tiers[0].tier.clone(),
        concert: concert.concert.clone(),
        line: None,
        reservation: "abc".into(),
        status: *status,
        code: code_of(number),
        code_from: None,
        transfer: None,
        name: None,
        seat: None,
    }));
    MailTicket::list(&TicketPdf {
        language: "en".into(),
        time_zone: TimeZone::UTC,
        amount: concert.tiers[0].price,
        concert,
        seller: Seller::default(),
        buyer: None,
        tickets,
        first_number: 1,
        quantity: statuses.len() as u16,
    })
}

#[test]
fn both_parts_have_every_text_and_markup_stays_text() {
    let text = |name: &str| format!("\"><i>{name}");
    let link = |label, url| Some(MailLink { label: text(label), url: text(url) });
    let concert = MailedConcert::new("rock", &text("Title")).at(None, &text("Venue"), "");
    let mail = BuyerMail {
        details: text("Prices"),
        explanation: text("First\nSecond"),
        one_time_code: Some(text("123456")),
        button: link("Open", "/r/abc"),
        notes: vec![text("Note")],
        invoice: link("Invoice", "/receipt"),
        ..BuyerMail::new(PageLanguage::or_default("en"), text("Heading"), concert)
    };
    let seller = Seller { name: Some(text("Tide")), ..Seller::default() };
    let html = render(&mail, &MailBrand { seller, ..MailBrand::default() }, None).html;

    let plain = "Heading\n\nTitle\nVenue\nPrices\n\nFirst\nSecond\n\n123456\n\n/r/abc\nNote\n\n\
                 Invoice\n/receipt\n";
    assert_eq!(mail.text().replace(&text(""), ""), plain);
    for word in plain.split_whitespace().chain(["Open", "Tide", "First<br>"]) {
        assert!(html.contains(word), "{word}: {html}");
    }
    assert!(!html.contains("<i>") && !html.contains('⟦'), "{html}");
}

#[test]
fn only_valid_tickets_have_a_code_and_a_scanner_reads_it() {
    use TicketStatus::{Used, Valid, Void};
    let tickets = list_tickets(&[Void, Valid, Used]);
    let mail = BuyerMail { tickets, ..BuyerMail::default() };
    let HtmlMail { html, pictures } = render(&mail, &MailBrand::default(), None);
    assert!(html.contains("Ticket 2 of 3") && html.contains("cid:code-1.png.1@shop.example"));
    assert!(pictures.len() == 1 && pictures[0].content.len() < 10_000);

    let pixels = image::load_from_memory(&pictures[0].content).unwrap().into_luma8();
    let side = pixels.width() as usize;
    let brightness = |x: usize, y: usize| pixels.as_raw()[y * side + x];
    let mut scan = rqrr::PreparedImage::prepare_from_greyscale(side, side, brightness);
    assert_eq!(scan.detect_grids()[0].decode().unwrap().1, code_of(2));

    assert_eq!(list_tickets(&[Valid; CODES_MAX]).len(), CODES_MAX);
    assert!(list_tickets(&[Valid; CODES_MAX + 1]).is_empty());
}

#[test]
fn logo_and_poster_are_scaled_and_a_transparent_logo_is_on_white() {
    let mut file = Cursor::new(Vec::new());
    DynamicImage::new_rgba8(400, 200).write_to(&mut file, ImageFormat::Png).unwrap();
    let brand = MailBrand { logo: MailPicture::logo(file.get_ref()).ok(), ..MailBrand::default() };
    let mail = render(&BuyerMail::default(), &brand, MailPicture::poster(file.get_ref()).ok());

    assert_eq!(mail.pictures.len(), 2);
    for (picture, size) in mail.pictures.iter().zip([(144, 72), (192, 96)]) {
        let pixels = image::load_from_memory(&picture.content).unwrap().into_luma8();
        assert_eq!(pixels.dimensions(), size);
        assert!(pixels.as_raw()[0] > 250 && mail.html.contains(&format!("cid:{}.", picture.name)));
    }
    assert!(MailPicture::logo(b"<svg xmlns='http://www.w3.org/2000/svg'/>").is_err());
}

#[test]
fn a_mail_of_a_shop_with_a_test_key_says_so() {
    let concert = MailedConcert::new("a", "A");
    let mail = BuyerMail::new(PageLanguage::or_default("en"), "Paid".into(), concert);
    assert_eq!(mail.clone().marking_test(&Seller::default()), mail);

    let marked = mail.marking_test(&Seller { is_test: true, ..Seller::default() });
    assert_eq!(marked.subject, "[Test] Paid – A");
    assert!(marked.text().contains("will not admit"), "{}", marked.text());
}
