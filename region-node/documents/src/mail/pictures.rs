//! The pictures in a mail. They are JPEG or PNG, because many mail programs show no SVG or WebP.

use image::ExtendedColorType;
use image::codecs::jpeg::JpegEncoder;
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
    File(#[from] png::EncodingError),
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
        let code = QrSymbol::shared(text)?;
        let border = QUIET_ZONE * MODULE_PIXELS;
        let side = code.width * MODULE_PIXELS + 2 * border;

        // One bit for each pixel, because the time for the compression grows with the bytes.
        let row_bytes = side.div_ceil(8);
        let mut pixels = vec![u8::MAX; row_bytes * border];
        for modules in code.modules.chunks(code.width) {
            let mut row = vec![u8::MAX; row_bytes];
            for (column, _) in modules.iter().enumerate().filter(|(_, it)| **it == Color::Dark) {
                let left = border + column * MODULE_PIXELS;
                for x in left..left + MODULE_PIXELS {
                    row[x / 8] &= !(0x80_u8 >> (x % 8));
                }
            }
            pixels.extend(row.repeat(MODULE_PIXELS));
        }
        pixels.resize(row_bytes * side, u8::MAX);

        let (side, mut content) = (side as u32, Vec::<u8>::new());
        let mut encoder = png::Encoder::new(&mut content, side, side);
        encoder.set_color(png::ColorType::Grayscale);
        encoder.set_depth(png::BitDepth::One);
        encoder.set_deflate_compression(png::DeflateCompression::Level(2));
        encoder.set_filter(png::Filter::NoFilter);
        let mut writer = encoder.write_header()?;
        writer.write_image_data(&pixels)?;
        writer.finish()?;
        Ok(Self { name, media_type: "image/png", content, width: side * 2 / 3 })
    }
}
