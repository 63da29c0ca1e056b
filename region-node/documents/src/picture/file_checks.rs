//! Finds the format of a file, and makes the checks that its decoder leaves out.

use super::error::PictureError;
use super::limits::{DECODED_MAX_BYTES, PIXELS_MAX};
use image::ImageFormat;

/// The format, and the part of the file that its decoder may read.
pub(super) fn check_file(file: &[u8]) -> Result<(ImageFormat, &[u8]), PictureError> {
    let other = match image::guess_format(file) {
        Ok(ImageFormat::Jpeg) if is_whole_jpeg(file) => return Ok((ImageFormat::Jpeg, file)),
        Ok(ImageFormat::Jpeg) => return Err(PictureError::CutOff),
        Ok(ImageFormat::Png) => return Ok((ImageFormat::Png, file)),
        Ok(ImageFormat::WebP) => return Ok((ImageFormat::WebP, check_webp(file)?)),
        Ok(ImageFormat::Gif) => "a GIF file",
        Ok(ImageFormat::Tiff) => "a TIFF file",
        _ if file.is_empty() => "empty",
        _ if file.starts_with(b"%PDF") => "a PDF file",
        _ if file.trim_ascii_start().starts_with(b"<") => "an SVG file or a web page",
        _ if file.get(4..8) == Some(b"ftyp".as_slice()) => "a HEIC, AVIF or video file",
        _ => "in an unknown format",
    };
    Err(PictureError::OtherFormat(other))
}

pub(super) fn check_pixels(width: u32, height: u32) -> Result<(), PictureError> {
    if u64::from(width) * u64::from(height) > PIXELS_MAX {
        return Err(PictureError::TooManyPixels(width, height));
    }
    Ok(())
}

/// Whether all pixels may be in memory at once, also with four channels.
pub(super) fn check_fits_whole(
    width: u32,
    height: u32,
    pixel_bytes: u8,
) -> Result<(), PictureError> {
    if u64::from(width) * u64::from(height) * u64::from(pixel_bytes.max(4)) > DECODED_MAX_BYTES {
        return Err(PictureError::TooMuchMemory);
    }
    Ok(())
}

/// The decoder paints a missing end grey. The mark of the end is searched behind the leading
/// segments, which may hold a whole thumbnail, and phones append videos to it.
fn is_whole_jpeg(file: &[u8]) -> bool {
    const END: [u8; 2] = [0xff, 0xd9];
    let mut rest = &file[2..];
    while let [0xff, 0xc0..=0xcf | 0xda..=0xfe, high, low, ..] = *rest {
        let length = usize::from(u16::from_be_bytes([high, low]));
        rest = rest.get(2 + length..).unwrap_or_default();
    }
    rest.windows(2).any(|pair| pair == END)
}

/// The decoder reserves the stated size of a chunk, and decodes a lossy frame before it compares
/// its size with that of the picture (RFC 9649, 2.3; RFC 6386, 9.1).
fn check_webp(file: &[u8]) -> Result<&[u8], PictureError> {
    let whole = first_chunk(file)?;
    let mut rest = whole.get(12..).unwrap_or_default();
    while !rest.is_empty() {
        let chunk = first_chunk(rest)?;
        if chunk.starts_with(b"ANMF") {
            return Err(PictureError::OtherFormat("an animation"));
        }
        if chunk.starts_with(b"VP8 ") {
            let sides = chunk.get(14..18).ok_or(PictureError::CutOff)?;
            let side = |at: usize| u32::from(sides[at]) + 256 * u32::from(sides[at + 1] & 0x3f);
            check_pixels(side(0), side(2))?;
            check_fits_whole(side(0), side(2), 4)?;
        }
        rest = rest.get(chunk.len().next_multiple_of(2)..).unwrap_or_default();
    }
    Ok(whole)
}

/// A chunk of RIFF with its name and length.
fn first_chunk(bytes: &[u8]) -> Result<&[u8], PictureError> {
    let [_, _, _, _, a, b, c, d, ..] = *bytes else { return Err(PictureError::CutOff) };
    bytes.get(..8 + u32::from_le_bytes([a, b, c, d]) as usize).ok_or(PictureError::CutOff)
}
