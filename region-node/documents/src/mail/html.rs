//! The HTML of a mail. Its template uses tables and inline styles, as mail programs require.

use askama::Template;

use super::content::{BuyerMail, MailTicket};
use super::pictures::{MailPicture, MailRenderError};
use crate::picture::PosterHue;
use crate::seller::Seller;
use crate::texts::{HtmlText, PageLanguage};

/// The seller's part of all mails.
#[derive(Debug, Clone, Default)]
pub struct MailBrand {
    /// Named at the head and at the foot.
    pub seller: Seller,
    /// Replaces the name at the head.
    pub logo: Option<MailPicture>,
    /// Without them, the button is black, or white in a dark theme.
    pub colours: Option<ButtonColours>,
    /// Whether the shop offers passes for wallets.
    pub has_wallets: bool,
}

/// The colours of the button, such as `#0a7d55`.
#[derive(Debug, Clone)]
pub struct ButtonColours {
    /// The seller's colour.
    pub background: String,
    /// Readable on it.
    pub text: String,
}

/// The concert's part of a mail's head.
pub struct MailPoster {
    /// The colour behind the title.
    pub hue: PosterHue,
    /// The uploaded picture.
    pub picture: Option<MailPicture>,
}

pub struct HtmlMail {
    /// The document.
    pub html: String,
    /// The pictures that it shows.
    pub pictures: Vec<MailPicture>,
}

#[derive(Template)]
#[template(path = "mail.html")]
struct MailTemplate<'a> {
    id: &'a str,
    mail: &'a BuyerMail,
    brand: &'a MailBrand,
    poster: &'a MailPoster,
    language: &'a PageLanguage,
    head_colour: String,
    facts_colour: String,
    explanation: HtmlText,
    tickets: Vec<DrawnTicket<'a>>,
    sold_by: Option<HtmlText>,
}

struct DrawnTicket<'a> {
    texts: &'a MailTicket,
    picture: MailPicture,
}

impl HtmlMail {
    /// Takes a few milliseconds for each ticket. A picture's `Content-ID` must be its name, a dot
    /// and `id`. With an `id` for each mail, no mail program shows the code of an earlier one.
    pub fn render(
        id: &str,
        mail: &BuyerMail,
        brand: &MailBrand,
        poster: &MailPoster,
    ) -> Result<Self, MailRenderError> {
        let language = PageLanguage::or_default(&mail.language);
        let mut tickets = Vec::new();
        for (index, texts) in mail.tickets.iter().enumerate() {
            let picture = MailPicture::code(format!("code-{}.png", index + 1), &texts.code)?;
            tickets.push(DrawnTicket { texts, picture });
        }
        let template = MailTemplate {
            id,
            mail,
            brand,
            poster,
            language,
            head_colour: format!("#{:06x}", poster.hue.deep()),
            facts_colour: format!("#{:06x}", poster.hue.pale()),
            explanation: with_line_breaks(&mail.explanation),
            tickets,
            sold_by: brand.seller.sold_by(language),
        };

        let html = template.render()?;
        let codes = template.tickets.into_iter().map(|ticket| ticket.picture);
        let pictures = brand.logo.iter().chain(&poster.picture).cloned().chain(codes).collect();
        Ok(Self { html, pictures })
    }
}

fn with_line_breaks(text: &str) -> HtmlText {
    let lines = text.lines().map(HtmlText::escape);
    let html = lines.reduce(|above, line| HtmlText::joined(&above, "<br>\n", &line));
    html.unwrap_or_else(|| HtmlText::escape(""))
}
