//! The pictures in a mail. They are JPEG or PNG, because many mail programs show no SVG or WebP.

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::{CompressionType, FilterType, PngEncoder};
use image::{ExtendedColorType, ImageEncoder as _};
use qrcode::Color;

use super::limits::{JPEG_QUALITY, LOGO_MAX, MODULE_PIXELS, POSTER_MAX};
use crate::picture::{PictureError, fit};
use crate::qr_symbol::QrSymbol;
use crate::ticket_sheet::QUIET_ZONE;

/// Why a mail has no HTML.
#[derive(Debug, thiserror::Error)]
pub enum MailRenderError {
    /// A ticket's code could not be drawn.
    #[error("no QR code: {0}")]
    Code(#[from] qrcode::types::QrError),
    /// Its picture could not be written.
    #[error("no PNG file: {0}")]
    File(#[from] image::ImageError),
    /// The template failed.
    #[error("no HTML: {0}")]
    Template(#[from] askama::Error),
}

/// A picture that is a part of a mail.
#[derive(Debug, Clone)]
pub struct MailPicture {
    /// File name, unique within the mail.
    pub name: String,
    /// Such as `image/png`.
    pub media_type: &'static str,
    /// The file.
    pub content: Vec<u8>,
    /// The width at which it is shown, in CSS pixels.
    pub(super) width: u32,
}

impl MailPicture {
    /// Scales the seller's logo. Fails for SVG.
    pub fn logo(file: &[u8]) -> Result<Self, PictureError> {
        Self::scale("logo.jpg", file, LOGO_MAX)
    }

    /// Scales a concert's picture.
    pub fn poster(file: &[u8]) -> Result<Self, PictureError> {
        Self::scale("poster.jpg", file, POSTER_MAX)
    }

    fn scale(name: &str, file: &[u8], size_max: [u32; 2]) -> Result<Self, PictureError> {
        let (pixels, mut content) = (fit(file, size_max)?, Vec::new());
        let (width, height) = pixels.dimensions();
        JpegEncoder::new_with_quality(&mut content, JPEG_QUALITY).encode(
            pixels.as_raw(),
            width,
            height,
            ExtendedColorType::Rgb8,
        )?;
        let width = width.div_ceil(2);
        Ok(Self { name: name.to_owned(), media_type: "image/jpeg", content, width })
    }

    /// Draws a QR code with its white border, which a dark theme cannot change.
    pub(super) fn code(name: String, text: &str) -> Result<Self, MailRenderError> {
        let code = QrSymbol::new(text)?;
        let border = QUIET_ZONE * MODULE_PIXELS;
        let side = code.width * MODULE_PIXELS + 2 * border;
        let mut pixels = vec![u8::MAX; side * border];
        for modules in code.modules.chunks(code.width) {
            let mut row = vec![u8::MAX; border];
            for module in modules {
                row.extend([if *module == Color::Dark { 0 } else { u8::MAX }; MODULE_PIXELS]);
            }
            row.resize(side, u8::MAX);
            pixels.extend(row.repeat(MODULE_PIXELS));
        }
        pixels.resize(side * side, u8::MAX);

        let (side, mut content) = (side as u32, Vec::new());
        PngEncoder::new_with_quality(&mut content, CompressionType::Level(3), FilterType::Up)
            .write_image(&pixels, side, side, ExtendedColorType::L8)?;
        Ok(Self { name, media_type: "image/png", content, width: side * 2 / 3 })
    }
}
