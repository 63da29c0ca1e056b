//! Makes the stored JPEG files of a picture.

use super::decode::{decode, shrink};
use super::error::PictureError;
use super::hue::PosterHue;
use super::limits::{FULL_SIDE_MAX, JPEG_MAX_BYTES, QUALITIES, SMALL_MAX_BYTES, SMALL_SIDE_MAX};
use image::codecs::jpeg::JpegEncoder;
use image::imageops::FilterType;
use image::{DynamicImage, ExtendedColorType};
use region_api::PictureSize;

/// A picture as it is stored.
#[derive(Debug)]
pub struct JpegFile {
    /// At most [`JPEG_MAX_BYTES`].
    pub bytes: Vec<u8>,
    /// Width in pixels.
    pub width: u32,
    /// Height in pixels.
    pub height: u32,
}

/// Makes an upright JPEG file in sRGB from JPEG, PNG or WebP. A small picture is not enlarged.
pub fn convert(file: &[u8], size: PictureSize) -> Result<JpegFile, PictureError> {
    let (side_max, size_max_bytes) = match size {
        PictureSize::Full => (FULL_SIDE_MAX, JPEG_MAX_BYTES),
        PictureSize::Small => (SMALL_SIDE_MAX, SMALL_MAX_BYTES),
    };
    let mut picture = DynamicImage::from(decode(file, side_max)?);

    loop {
        let (width, height, pixels) = (picture.width(), picture.height(), picture.to_rgb8());
        for quality in QUALITIES {
            let mut bytes = Vec::new();
            JpegEncoder::new_with_quality(&mut bytes, quality).encode(
                pixels.as_raw(),
                width,
                height,
                ExtendedColorType::Rgb8,
            )?;
            if bytes.len() <= size_max_bytes {
                if size == PictureSize::Full {
                    PosterHue::of_pixels(&pixels).write_into_id(&mut bytes);
                }
                return Ok(JpegFile { bytes, width, height });
            }
        }
        picture = shrink(picture, width.max(height) * 3 / 4);
    }
}

/// Scales a picture up or down until it fits into a width and a height. Upright, and on white.
pub(crate) fn fit(file: &[u8], [width, height]: [u32; 2]) -> Result<image::RgbImage, PictureError> {
    let picture = DynamicImage::from(decode(file, FULL_SIDE_MAX)?);
    Ok(picture.resize(width, height, FilterType::CatmullRom).into_rgb8())
}
