//! Reads a mail as its recipient sees it: subject, text, HTML and attached files. Pure.
//!
//! Knows what region nodes send: plain text, HTML followed by its pictures, and files. Other
//! content is shown as it was sent.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;

/// Begin of text that is no ASCII, in headers (RFC 2047).
const ENCODED_WORD: &str = "=?utf-8?b?";
/// Parts within parts. Nodes send three levels.
const LEVELS_MAX: u8 = 5;

/// A mail that was read.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MailMessage {
    /// Sender.
    pub(super) from: String,
    /// Time at which it was written, as the mail has it.
    pub(super) date: String,
    /// Subject.
    pub(super) subject: String,
    /// Text.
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
        let whole = MailPart::parse(content);
        let mut mail = Self {
            from: decode_words(whole.header("From")),
            date: whole.header("Date").to_owned(),
            subject: decode_words(whole.header("Subject")),
            ..Self::default()
        };
        mail.add_parts(&whole, 0);
        mail
    }

    fn add_parts(&mut self, whole: &MailPart<'_>, level: u8) {
        let boundary = whole.parameter("Content-Type", "boundary").filter(|_| level < LEVELS_MAX);
        let Some(boundary) = boundary else { return self.add(whole) };
        let delimiter = format!("\n--{boundary}");
        let body = format!("\n{}", whole.body);
        // Text before the first delimiter is for programs that know no parts.
        for part in body.split(&delimiter).skip(1) {
            // The last delimiter ends with `--`.
            if let Some(part) = part.strip_prefix('\n') {
                self.add_parts(&MailPart::parse(part), level + 1);
            }
        }
    }

    fn add(&mut self, part: &MailPart<'_>) {
        let reference = format!("\"cid:{}\"", part.header("Content-ID").trim_matches(['<', '>']));
        let name = part.parameter("Content-Disposition", "filename");
        let media_type = part.header("Content-Type").split(';').next().unwrap_or_default().trim();
        if name.is_none() && matches!(media_type, "" | "text/plain") {
            self.text.push_str(&String::from_utf8_lossy(&part.decode_body()).replace("\r\n", "\n"));
        } else if name.is_none() && media_type == "text/html" {
            self.html.push_str(&String::from_utf8_lossy(&part.decode_body()));
        } else if self.html.contains(&reference) {
            let content = STANDARD.encode(part.decode_body());
            let address = format!("\"data:{media_type};base64,{content}\"");
            self.html = self.html.replacen(&reference, &address, 1);
        } else {
            self.files.push(AttachedFile {
                name: name.unwrap_or("file").to_owned(),
                media_type: media_type.to_owned(),
                content: part.decode_body().into(),
            });
        }
    }
}

/// Headers and body of a mail, or of one of its parts.
struct MailPart<'a> {
    /// One header per line.
    headers: String,
    body: &'a str,
}

impl<'a> MailPart<'a> {
    fn parse(text: &'a str) -> Self {
        let (headers, body) = text.split_once("\n\n").unwrap_or((text, ""));
        // A line that begins with white space continues the header before it.
        Self { headers: headers.replace("\n ", " ").replace("\n\t", " "), body }
    }

    /// Value of a header; empty if it is missing.
    fn header(&self, name: &str) -> &str {
        let mut headers = self.headers.lines().filter_map(|line| line.split_once(':'));
        headers.find(|(known, _)| known.eq_ignore_ascii_case(name)).map_or("", |(_, v)| v.trim())
    }

    /// Value of a parameter, such as `boundary` in `multipart/mixed; boundary="x"`.
    fn parameter(&self, header: &str, name: &str) -> Option<&str> {
        self.header(header).split(';').skip(1).find_map(|parameter| {
            let (known, value) = parameter.split_once('=')?;
            known.trim().eq_ignore_ascii_case(name).then(|| value.trim().trim_matches('"'))
        })
    }

    fn decode_body(&self) -> Vec<u8> {
        match self.header("Content-Transfer-Encoding").to_ascii_lowercase().as_str() {
            "base64" => {
                let encoded: String = self.body.split_ascii_whitespace().collect();
                STANDARD.decode(encoded).unwrap_or_else(|_| self.body.into())
            }
            "quoted-printable" => decode_quoted_printable(self.body),
            _ => self.body.into(),
        }
    }
}

/// Decodes `=C3=A9`, and joins the lines that the encoding has wrapped.
fn decode_quoted_printable(text: &str) -> Vec<u8> {
    let text = text.replace("=\n", "");
    let mut pieces = text.split('=');
    let mut decoded: Vec<u8> = pieces.next().unwrap_or_default().into();
    for piece in pieces {
        let hexadecimal = piece.split_at_checked(2).and_then(|(digits, rest)| {
            let byte = u8::from_str_radix(digits, 16).ok()?;
            Some((byte, rest))
        });
        let (byte, rest) = hexadecimal.unwrap_or((b'=', piece));
        decoded.push(byte);
        decoded.extend_from_slice(rest.as_bytes());
    }
    decoded
}

/// Decodes the encoded words of a header.
fn decode_words(header: &str) -> String {
    // The space between two encoded words is no part of the text.
    let header = header.replace(&format!("?= {ENCODED_WORD}"), &format!("?={ENCODED_WORD}"));
    let mut pieces = header.split(ENCODED_WORD);
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (word, rest) = piece.split_once("?=").unwrap_or((piece, ""));
        text.push_str(&String::from_utf8_lossy(&STANDARD.decode(word).unwrap_or_default()));
        text.push_str(rest);
    }
    text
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
        assert_eq!((mail.subject.as_str(), mail.text.as_str()), ("a ", "100% = all"));
        let encoded = "Content-Transfer-Encoding: quoted-printable\n\n1=2=é=";
        assert_eq!(MailMessage::parse(encoded).text, "1=2=é=");
        assert_eq!(MailMessage::parse(""), MailMessage::default());
    }
}
