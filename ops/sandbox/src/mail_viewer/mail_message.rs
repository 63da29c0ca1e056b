//! Reads a mail as its recipient sees it: subject, text, HTML and attached files. Pure.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use mail_parser::{MessageParser, MessagePart, PartKind};

/// A mail that was read.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MailMessage {
    /// Sender.
    pub(super) from: String,
    /// Time at which it was written, in the format of mails.
    pub(super) date: String,
    /// Subject.
    pub(super) subject: String,
    pub text: String,
    /// The HTML, with its pictures as `data:` addresses; empty if there is none.
    pub html: String,
    /// Attached files.
    pub(super) files: Vec<AttachedFile>,
}

/// A file that is attached to a mail.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct AttachedFile {
    /// Name that the sender gave it.
    pub(super) name: String,
    /// Media type, such as `application/pdf`.
    pub(super) media_type: String,
    /// Content.
    pub(super) content: Bytes,
}

impl MailMessage {
    /// Reads headers and body, with `\n` as line breaks.
    pub fn parse(content: &str) -> Self {
        let Some(message) = MessageParser::new().parse(content) else { return Self::default() };
        let sender = message.from().and_then(|from| from.first());
        let address = sender.and_then(|it| it.address()).unwrap_or_default();
        let name = sender.and_then(|it| it.name());
        let mut mail = Self {
            from: name.map_or_else(|| address.to_owned(), |name| format!("{name} <{address}>")),
            date: message.date().map(|date| date.to_rfc822()).unwrap_or_default(),
            subject: message.subject().unwrap_or_default().to_owned(),
            ..Self::default()
        };
        for part in message.parts().filter(|part| !part.is_multipart()) {
            mail.add(part);
        }
        mail
    }

    /// The HTML comes before its pictures.
    fn add(&mut self, part: MessagePart<'_>) {
        let name = part.attachment_name();
        if let (None, Some(text)) = (name, part.text()) {
            match part.kind() {
                PartKind::Html => self.html.push_str(&text),
                _ => self.text.push_str(&text.replace("\r\n", "\n")),
            }
            return;
        }

        let media_type =
            part.content_type().and_then(|it| Some(format!("{}/{}", it.ctype(), it.subtype()?)));
        let (media_type, content) = (media_type.unwrap_or_default(), part.decoded().into_owned());
        let reference = format!("\"cid:{}\"", part.content_id().unwrap_or_default());
        if self.html.contains(&reference) {
            let address = format!("\"data:{media_type};base64,{}\"", STANDARD.encode(content));
            self.html = self.html.replacen(&reference, &address, 1);
        } else {
            let name = name.unwrap_or("file").to_owned();
            self.files.push(AttachedFile { name, media_type, content: content.into() });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mail_with_tickets_has_text_and_a_file() {
        let mail = MailMessage::parse(
            "From: Boxoffice <shop@tickets.example>\n\
             Subject: =?utf-8?b?WW91IGhhdmUgMiB0aWNrZXRzIA==?=\n =?utf-8?b?4oCTIFJvY2s=?= & Roll\n\
             Content-Type: multipart/mixed;\n boundary=\"abc\"\n\n\
             --abc\nContent-Type: text/plain; charset=utf-8\n\
             Content-Transfer-Encoding: quoted-printable\n\n\
             2 =C3=97 Front,=\n =E2=82=AC240=\n\n\n\
             --abc\nContent-Disposition: attachment; filename=\"tickets.pdf\"\n\
             Content-Type: application/pdf\nContent-Transfer-Encoding: base64\n\n\
             JVBE\nRg==\n--abc--\n",
        );
        assert_eq!(mail.from, "Boxoffice <shop@tickets.example>");
        assert_eq!(mail.subject, "You have 2 tickets – Rock & Roll");
        assert_eq!(mail.text, "2 × Front, €240\n");
        let file = AttachedFile {
            name: "tickets.pdf".into(),
            media_type: "application/pdf".into(),
            content: Bytes::from_static(b"%PDF"),
        };
        assert_eq!(mail.files, [file]);
    }

    #[test]
    fn the_html_gets_its_pictures_from_nested_parts() {
        let mail = MailMessage::parse(
            "Content-Type: multipart/alternative; boundary=a\n\n\
             --a\nContent-Type: text/plain\n\nText\n\
             --a\nContent-Type: multipart/related; boundary=b\n\n\
             --b\nContent-Type: text/html\n\n<img src=\"cid:1@shop\">\n\
             --b\nContent-Type: image/png\nContent-ID: <1@shop>\n\nPNG\n--b--\n--a--\n",
        );
        assert_eq!((mail.text.as_str(), mail.files.len()), ("Text", 0));
        assert_eq!(mail.html, "<img src=\"data:image/png;base64,UE5H\">");
    }

    #[test]
    fn malformed_mails_are_shown_as_they_are() {
        let mail = MailMessage::parse("Subject: a =?utf-8?b?!\n\n100% = all");
        assert_eq!((mail.subject.as_str(), mail.text.as_str()), ("a =?utf-8?b?!", "100% = all"));
        let encoded = "Content-Transfer-Encoding: quoted-printable\n\n1=2=é=?.";
        assert_eq!(MailMessage::parse(encoded).text, "1=2=é=?.");
        assert_eq!(MailMessage::parse(""), MailMessage::default());
    }
}
