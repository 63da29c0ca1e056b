//! Reads `seller.logo_file`. The content decides the format, not the file's name.
//!
//! The file may be in Base64, because the bundles of `init` and Helm's values hold only text.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use common::config::ConfigError;
use region_api::shop::LogoFormat;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use crate::limits::LOGO_MAX_BYTES;

/// The seller's logo.
#[derive(Debug, Clone)]
pub struct SellerLogo {
    /// Name under `/assets`, before the hash is added.
    pub(crate) name: &'static str,
    pub(crate) media_type: &'static str,
    pub(crate) content: Bytes,
}

impl SellerLogo {
    pub(super) fn read(file: &Path) -> Result<Self, ConfigError> {
        let refuse = |problem: String| ConfigError::in_file("seller.logo_file", file, problem);
        let mut content = Vec::new();
        // Base64 with line breaks needs less than twice the size.
        File::open(file)
            .and_then(|file| file.take(2 * LOGO_MAX_BYTES as u64).read_to_end(&mut content))
            .map_err(|error| refuse(error.to_string()))?;
        let is_whole = content.len() < 2 * LOGO_MAX_BYTES;
        let letters: Vec<u8> =
            content.iter().copied().filter(|byte| !byte.is_ascii_whitespace()).collect();
        let decoded = STANDARD.decode(letters).ok().filter(|_| is_whole);
        Self::recognise(decoded.unwrap_or(content)).map_err(refuse)
    }

    pub(crate) fn recognise(content: Vec<u8>) -> Result<Self, String> {
        let LogoFormat { file_name, media_type } = LogoFormat::of(&content)?;
        Ok(Self { name: file_name, media_type, content: content.into() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    const SVG: &str = "<svg xmlns='http://www.w3.org/2000/svg'/>";

    #[test]
    fn the_content_decides_the_format() {
        let of_editor = format!(
            "\u{feff}<?xml version='1.0'?>\n<!-- a > b -->\n<!DOCTYPE svg [<!ENTITY a 'b'>]>\n{SVG}"
        );
        let in_page = format!("<!doctype html><body>{SVG}");
        let cases: [(&[u8], _); 9] = [
            (include_bytes!("../../web/share.png"), Some("image/png")),
            (b"\xff\xd8\xff\xe0", Some("image/jpeg")),
            (b"RIFF\0\0\0\0WEBPVP8L", Some("image/webp")),
            (SVG.as_bytes(), Some("image/svg+xml")),
            (of_editor.as_bytes(), Some("image/svg+xml")),
            (in_page.as_bytes(), None),
            (b"<svg></svg>", None),
            (b"RIFF\0\0\0\0WAVEfmt ", None),
            (b"", None),
        ];
        for (content, expected) in cases {
            let found = SellerLogo::recognise(content.to_vec()).ok().map(|logo| logo.media_type);
            assert_eq!(found, expected, "{}", String::from_utf8_lossy(content));
        }
    }

    #[test]
    fn a_file_that_is_missing_or_too_large_is_refused_with_its_key() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("logo.png");
        assert_eq!(SellerLogo::read(&file).unwrap_err().key, "seller.logo_file");
        let padded = |size: usize| SVG.to_owned() + &" ".repeat(size - SVG.len());
        let (largest, too_large) = (padded(LOGO_MAX_BYTES), padded(LOGO_MAX_BYTES + 1));
        for content in [largest.clone(), STANDARD.encode(&largest) + "\r\n"] {
            std::fs::write(&file, content).unwrap();
            let logo = SellerLogo::read(&file).unwrap();
            assert!(logo.name == "logo.svg" && logo.content == largest);
        }
        for content in [STANDARD.encode(&too_large), too_large, padded(10 * LOGO_MAX_BYTES)] {
            std::fs::write(&file, content).unwrap();
            let problem = SellerLogo::read(&file).unwrap_err().problem;
            assert!(problem.starts_with("is larger than 100000 bytes"), "{problem}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn markup_without_an_svg_element_is_refused(text in "(<!--|-->|<!|<\\?|<p|>|]|ä| ){0,12}") {
            prop_assert!(SellerLogo::recognise(text.into_bytes()).is_err());
        }
    }
}
