//! The content of a mail, and its plain text. No field contains HTML.

use region_api::wire::TicketStatus;

use super::limits::CODES_MAX;
use crate::concert_times::VenueClock;
use crate::price_texts::{product_title, proof_text, ticket_price, tier_and_category};
use crate::seat_texts::SeatTexts;
use crate::seller::Seller;
use crate::texts::{HtmlText, PageLanguage, isolate};
use crate::ticket_pdf::TicketPdf;
use region_api::wire::ticket_schedule::TicketSchedule;

/// The content of a mail. Empty parts are left out.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BuyerMail {
    /// Tag of the language.
    pub language: String,
    pub subject: String,
    /// The news in a few words.
    pub heading: String,
    /// The concert that the mail is about.
    pub concert: MailedConcert,
    /// Lines about the order, such as prices and seats.
    pub details: String,
    /// The main text.
    pub explanation: String,
    /// A code that the reader has to type.
    pub one_time_code: Option<String>,
    /// The next step.
    pub button: Option<MailLink>,
    /// Small print.
    pub notes: Vec<String>,
    /// Leads to the waiting list.
    pub invitation: Option<MailInvitation>,
    /// Leads to the invoice or the credit note.
    pub invoice: Option<MailLink>,
    /// Leaves the waiting list.
    pub leave: Option<MailLink>,
    /// Whether the tickets are to be attached.
    pub has_tickets: bool,
    /// The tickets that the HTML shows.
    pub tickets: Vec<MailTicket>,
}

/// A second step that the reader may take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailInvitation {
    /// The reason to take it.
    pub text: String,
    /// The step.
    pub link: MailLink,
}

/// The concert at the head of a mail.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MailedConcert {
    /// The name by which its poster is found.
    pub name: String,
    pub title: String,
    /// Date, venue and address, as far as they are known.
    pub facts: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailLink {
    /// The words for it.
    pub label: String,
    /// The address.
    pub url: String,
}

/// A valid ticket in a mail.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailTicket {
    pub(super) number: String,
    pub(super) tier: String,
    pub(super) seat: Option<String>,
    /// The guest's name, companions' seats and the proof for a reduced price.
    pub(super) notes: Vec<String>,
    pub(super) code: String,
}

impl BuyerMail {
    /// A mail whose subject is its heading and the concert's title.
    pub fn new(language: &PageLanguage, heading: String, concert: MailedConcert) -> Self {
        let subject = format!("{heading} – {}", concert.title);
        Self { language: language.tag.clone(), subject, heading, concert, ..Self::default() }
    }

    /// Says so in subject and text if buyers pay with test cards.
    #[must_use]
    pub fn marking_test(mut self, seller: &Seller) -> Self {
        let language = PageLanguage::or_default(&self.language);
        if let Some(why) = seller.explain_test(language) {
            self.subject = seller.mark_test(language, &self.subject);
            self.heading = seller.mark_test(language, &self.heading);
            self.notes.insert(0, why);
        }
        self
    }

    /// The plain text. Each address has its own line, so that mail programs recognise it.
    pub fn text(&self) -> String {
        let MailedConcert { title, facts, .. } = &self.concert;
        let paragraphs = [
            self.heading.clone(),
            join([title].into_iter().chain(facts).chain([&self.details]), "\n"),
            self.explanation.clone(),
            self.one_time_code.clone().unwrap_or_default(),
            join(self.button.iter().map(|button| &button.url).chain(&self.notes), "\n"),
            join(
                self.invitation.iter().flat_map(|it| [&it.text, &it.link.label, &it.link.url]),
                "\n",
            ),
            join(self.invoice.iter().flat_map(|link| [&link.label, &link.url]), "\n"),
            join(self.leave.iter().flat_map(|link| [&link.label, &link.url]), "\n"),
        ];
        join(paragraphs.iter(), "\n\n") + "\n"
    }
}

fn join<'a>(texts: impl Iterator<Item = &'a String>, separator: &str) -> String {
    let texts: Vec<&str> = texts.map(String::as_str).filter(|text| !text.is_empty()).collect();
    texts.join(separator)
}

impl MailedConcert {
    /// Adds the times and the place of a ticket, or of the whole concert.
    pub fn on(self, schedule: &TicketSchedule, clock: VenueClock<'_>) -> Self {
        self.at(clock.line(schedule), &schedule.venue, &schedule.address)
    }

    /// A concert without date and place.
    pub fn new(name: &str, title: &str) -> Self {
        Self { name: name.to_owned(), title: title.to_owned(), facts: Vec::new() }
    }

    /// Adds date and place.
    #[must_use]
    pub fn at(self, when: Option<HtmlText>, venue: &str, address: &str) -> Self {
        let when = when.map(|when| when.to_plain_text()).unwrap_or_default();
        let mut facts = vec![when, venue.to_owned(), address.to_owned()];
        facts.retain(|fact| !fact.is_empty());
        Self { facts, ..self }
    }
}

impl MailLink {
    /// A link with the text `id` as its label.
    pub fn new(language: &PageLanguage, id: &str, url: &str) -> Self {
        Self { label: language.say(id).to_plain_text(), url: url.to_owned() }
    }
}

impl MailTicket {
    /// The valid tickets of an attached file. Empty if they are too many for a mail.
    pub fn list(file: &TicketPdf) -> Vec<Self> {
        let language = file.clock().language;
        let numbered = file.tickets.iter().zip(file.first_number..);
        let valid = numbered.filter(|(ticket, _)| ticket.status == TicketStatus::Valid);
        let tickets = Vec::from_iter(valid.map(|(ticket, number)| {
            let values = [("number", number.into()), ("quantity", file.quantity.into())];
            let tier = product_title(&file.concert, &ticket.tier);
            let tier = tier_and_category(&tier, ticket.line.as_ref());
            let price = language.money(ticket_price(ticket, file.amount, file.quantity));
            let seat = SeatTexts::new(language, &ticket.seat);
            let proof = proof_text(language, ticket.line.as_ref());
            let notes = seat.iter().flat_map(|seat| &seat.spaces).chain(&proof);
            let name = file.name_on(ticket).map(str::to_owned);
            let notes = name.into_iter().chain(notes.map(HtmlText::to_plain_text));
            Self {
                number: language.fill("ticket-of", values).to_plain_text(),
                tier: format!("{}, {}", isolate(&tier), price.to_plain_text()),
                seat: seat.as_ref().map(|seat| seat.names.to_plain_text()),
                notes: notes.collect(),
                code: ticket.code.clone(),
            }
        }));
        if tickets.len() > CODES_MAX { Vec::new() } else { tickets }
    }
}
