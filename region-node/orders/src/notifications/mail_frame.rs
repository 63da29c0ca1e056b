//! Builds the message for the mail server: headers, plain text, HTML with its pictures, and files.
//!
//! Pictures are parts of the mail, so it loads nothing and works offline. The mails of a waiting
//! list have `List-Unsubscribe`, with one click (RFC 8058) if the shop uses HTTPS.

use documents::invoice_xml::MEDIA_TYPE;
use documents::mail::{BuyerMail, HtmlMail, MailBrand, MailPicture, MailPoster};
use lettre::Address;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, Mailbox, Message, MultiPart, SinglePart};
use uuid::Uuid;

use super::invoice_files::MailAttachment;

/// The parts that all mails of a node share.
#[derive(Clone)]
pub(super) struct MailFrame {
    pub(super) from: Mailbox,
    pub(super) brand: MailBrand,
}

impl MailFrame {
    /// Builds a mail. Its `Message-ID` is the same in every attempt, so that mail programs
    /// recognise a repeated one, unless the mail service replaces it. The buyer's name is left out:
    /// anybody can write anything there, and send it to a stranger.
    pub(super) fn build(
        &self,
        id: Uuid,
        to: &str,
        mail: &BuyerMail,
        poster: &MailPoster,
        files: Vec<MailAttachment>,
    ) -> Result<Message, String> {
        let to: Address = to.parse().map_err(|_| "not an address".to_owned())?;
        let (id, seller) = (format!("{id}@{}", self.from.email.domain()), &self.brand.seller);
        let mut message = Message::builder()
            .from(self.from.clone())
            .to(Mailbox::new(None, to))
            .subject(mail.subject.as_str())
            .message_id(Some(format!("<{id}>")))
            .raw_header(header("Auto-Submitted", "auto-generated"));
        if let Some(address) = seller.contact.as_deref().and_then(find_address) {
            message = message.reply_to(Mailbox::new(None, address));
        }
        if let Some(leave) = &mail.leave {
            message = message.raw_header(header("List-Unsubscribe", &format!("<{}>", leave.url)));
            // RFC 8058 allows one click only with HTTPS.
            if leave.url.starts_with("https:") {
                let one_click = header("List-Unsubscribe-Post", "List-Unsubscribe=One-Click");
                message = message.raw_header(one_click);
            }
        }

        let html = HtmlMail::render(&id, mail, &self.brand, poster);
        let HtmlMail { html, pictures } = html.map_err(|error| error.to_string())?;
        let mut related = MultiPart::related().singlepart(SinglePart::html(html));
        // RFC 2387 requires the type of the first part, which lettre leaves out.
        let boundary = related.boundary();
        let kind = format!("multipart/related; type=\"text/html\"; boundary=\"{boundary}\"");
        related.headers_mut().set(content_type(&kind)?);
        for MailPicture { name, media_type, content, .. } in pictures {
            let picture = Attachment::new_inline_with_name(format!("{name}.{id}"), name);
            related = related.singlepart(picture.body(content, content_type(media_type)?));
        }

        // A mail program shows the last alternative that it can (RFC 2046, 5.1.4).
        let text = SinglePart::plain(seller.sign(mail.text()));
        let mut body = MultiPart::alternative().singlepart(text).multipart(related);
        if !files.is_empty() {
            body = MultiPart::mixed().multipart(body);
        }
        for MailAttachment { name, content } in files {
            let is_xml = name.ends_with(".xml");
            let kind = content_type(if is_xml { MEDIA_TYPE } else { "application/pdf" })?;
            // As plain text, a file would have line ends that SMTP forbids (RFC 5321, 2.3.8).
            let content = Body::new_with_encoding(content, ContentTransferEncoding::Base64);
            let content = content.map_err(|_| format!("{name} cannot be encoded"))?;
            body = body.singlepart(Attachment::new(name).body(content, kind));
        }
        message.multipart(body).map_err(|error| error.to_string())
    }
}

fn header(name: &'static str, value: &str) -> HeaderValue {
    HeaderValue::new(HeaderName::new_from_ascii_str(name), value.to_owned())
}

fn content_type(text: &str) -> Result<ContentType, String> {
    ContentType::parse(text).map_err(|error| error.to_string())
}

/// The first e-mail address in a line such as `Call 555 0100, or write to <help@shop.example>.`
fn find_address(line: &str) -> Option<Address> {
    let words = line.split(|it: char| !it.is_alphanumeric() && !"@.+-_'&".contains(it));
    // Other scripts have no spaces that would show where an address begins.
    let mut words = words.filter(|word| word.is_ascii());
    words.find_map(|word| word.trim_matches(['.', '\'']).parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;
    use documents::mail::{MailLink, MailedConcert};
    use documents::picture::PosterHue;
    use documents::texts::PageLanguage;

    #[test]
    fn a_list_is_left_with_one_click_only_over_https() {
        let frame = MailFrame { from: "a@example.org".parse().unwrap(), brand: Default::default() };
        let language = PageLanguage::or_default("en");
        for (url, has_one_click) in [("https://shop.example/a", true), ("http://shop/a", false)] {
            let mut mail = BuyerMail::new(language, "News".into(), MailedConcert::new("a", "A"));
            mail.leave = Some(MailLink::new(language, "list-leave", url));
            let poster = MailPoster { hue: PosterHue::of(None, "a"), picture: None };
            let built = frame.build(Uuid::nil(), "b@example.org", &mail, &poster, Vec::new());
            let headers = built.unwrap().headers().clone();
            assert_eq!(headers.get_raw("List-Unsubscribe"), Some(format!("<{url}>").as_str()));
            let expected = has_one_click.then_some("List-Unsubscribe=One-Click");
            assert_eq!(headers.get_raw("List-Unsubscribe-Post"), expected);
        }
    }

    #[test]
    fn replies_go_to_the_first_address_in_the_seller_s_contact() {
        for (contact, expected) in [
            ("help@shop.example", Some("help@shop.example")),
            ("555 0100, or <a+b@shop.example>, c@shop.example", Some("a+b@shop.example")),
            ("@tide or mailto:help@shop.example.", Some("help@shop.example")),
            ("邮箱：help@shop.example。", Some("help@shop.example")),
            ("请联系help@shop.example", None),
            ("https://social.example/@tide", None),
            ("+31 20 555 0100", None),
        ] {
            assert_eq!(find_address(contact).map(|it| it.to_string()).as_deref(), expected);
        }
    }
}
