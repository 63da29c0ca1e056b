//! The formats of a logo. The content decides, not the file's name.

use crate::limits::LOGO_MAX_BYTES;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogoFormat {
    /// Name under `/assets`, before the hash is added.
    pub file_name: &'static str,
    pub media_type: &'static str,
}

impl LogoFormat {
    pub const SVG: Self = Self { file_name: "logo.svg", media_type: "image/svg+xml" };

    /// The signatures are those of the WHATWG's MIME Sniffing Standard, 6.1.
    pub fn of(content: &[u8]) -> Result<Self, String> {
        if content.len() > LOGO_MAX_BYTES {
            return Err(format!("is larger than {LOGO_MAX_BYTES} bytes: scale the picture down"));
        }
        let (file_name, media_type) = if content.starts_with(b"\x89PNG\r\n\x1a\n") {
            ("logo.png", "image/png")
        } else if content.starts_with(b"\xff\xd8\xff") {
            ("logo.jpg", "image/jpeg")
        } else if content.starts_with(b"RIFF") && content.get(8..14) == Some(b"WEBPVP") {
            ("logo.webp", "image/webp")
        } else if let Some(tag) = svg_start_tag(&String::from_utf8_lossy(content)) {
            if !tag.contains("xmlns") {
                let advice = "add xmlns=\"http://www.w3.org/2000/svg\" to its <svg> element";
                return Err(format!("is an SVG file that browsers do not show: {advice}"));
            }
            return Ok(Self::SVG);
        } else {
            return Err("is no PNG, JPEG, WebP or SVG picture".to_owned());
        };
        Ok(Self { file_name, media_type })
    }

    /// Whether an upload is a better logo than its scaled copy in JPEG. A small drawing is sharper;
    /// a photo may contain the place where it was taken.
    pub fn prefers_original(original: &[u8], scaled: &[u8]) -> bool {
        original.len() <= scaled.len() && original.starts_with(b"\x89PNG")
    }

    /// Whether a file of any size is an SVG picture, which nodes cannot scale.
    pub fn is_svg(content: &[u8]) -> bool {
        let beginning = &content[..content.len().min(LOGO_MAX_BYTES)];
        svg_start_tag(&String::from_utf8_lossy(beginning)).is_some()
    }
}

/// The attributes of the first element, if that is `svg`. Skips declarations and comments.
fn svg_start_tag(text: &str) -> Option<&str> {
    let mut rest = text.trim_start_matches('\u{feff}');
    loop {
        // The brackets enclose the entities that some editors declare in the document type.
        rest = rest.trim_start_matches(|c: char| c.is_whitespace() || "]>".contains(c));
        let end = match rest.as_bytes() {
            [b'<', b'!', b'-', b'-', ..] => "-->",
            [b'<', b'!' | b'?', ..] => ">",
            _ => return Some(rest.strip_prefix("<svg")?.split_once('>')?.0),
        };
        rest = rest.split_once(end)?.1;
    }
}
