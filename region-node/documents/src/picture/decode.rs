//! Reads a file as upright pixels in sRGB, on white.
//!
//! A JPEG or PNG file for print is scaled while it is read, so its pixels are never all in memory.
//! Each reader checks the stated size before it reserves memory.

use super::colour::{cmyk_to_srgb, rgb_to_srgb};
use super::error::PictureError;
use super::file_checks::{check_file, check_fits_whole, check_pixels};
use super::limits::{COEFFICIENTS_MAX_BYTES, DECODED_MAX_BYTES};
use image::imageops::FilterType;
use image::metadata::Orientation;
use image::{
    DynamicImage, ImageDecoder as _, ImageFormat, ImageReader, Limits, Rgb, RgbImage, RgbaImage,
};
use std::io::Cursor;
use zune_jpeg::zune_core::bytestream::ZCursor;
use zune_jpeg::zune_core::colorspace::ColorSpace;
use zune_jpeg::zune_core::options::DecoderOptions;
use zune_jpeg::{JpegDecoder, JpegScale};

/// Pixels in the colours of their file.
enum FilePixels {
    Rgb(RgbImage),
    /// Amounts of the four inks.
    Cmyk(RgbaImage),
}

/// The picture in a file, with at most `side_max` pixels a side.
pub(super) fn decode(file: &[u8], side_max: u32) -> Result<RgbImage, PictureError> {
    let (format, content) = check_file(file)?;
    let mut limits = Limits::no_limits();
    limits.max_alloc = Some(DECODED_MAX_BYTES);
    let mut reader = ImageReader::with_format(Cursor::new(content), format);
    reader.limits(limits);
    let mut decoder = reader.into_decoder()?;
    let (width, height) = decoder.dimensions();
    check_pixels(width, height)?;

    // Some programs also write JPEG's prefix into PNG and WebP.
    let exif = decoder.exif_metadata().ok().flatten().unwrap_or_default();
    let exif = exif.strip_prefix(b"Exif\0\0").unwrap_or(exif.as_slice());
    let orientation = Orientation::from_exif_chunk(exif).unwrap_or(Orientation::NoTransforms);
    let profile = decoder.icc_profile().ok().flatten();

    let excess = width.max(height) / side_max;
    let fits = check_fits_whole(width, height, decoder.color_type().bytes_per_pixel());
    let pixels = match (format, fits) {
        (ImageFormat::Jpeg, _) => read_jpeg(content, excess)?,
        (_, Ok(())) => FilePixels::Rgb(on_white(DynamicImage::from_decoder(decoder)?)),
        (ImageFormat::Png, Err(_)) => FilePixels::Rgb(read_png_rows(content, excess.max(1))?),
        (_, Err(error)) => return Err(error),
    };

    // Colours take the most time for each pixel, so they come last.
    let profile = profile.as_deref();
    let mut picture = DynamicImage::from(match pixels {
        FilePixels::Rgb(rgb) => rgb_to_srgb(shrink(rgb.into(), side_max).into(), profile),
        FilePixels::Cmyk(inks) => cmyk_to_srgb(&shrink(inks.into(), side_max).into(), profile),
    });
    picture.apply_orientation(orientation);
    Ok(picture.into())
}

pub(super) fn shrink(picture: DynamicImage, side_max: u32) -> DynamicImage {
    match picture.width().max(picture.height()) {
        side if side <= side_max => picture,
        side if side < 2 * side_max => picture.resize(side_max, side_max, FilterType::CatmullRom),
        // Faster and without a large buffer, but it would make edges jagged in a small step.
        _ => picture.thumbnail(side_max, side_max),
    }
}

/// Divides the sides by up to `excess`.
fn read_jpeg(file: &[u8], excess: u32) -> Result<FilePixels, PictureError> {
    let scales = [(8, JpegScale::Eighth), (4, JpegScale::Quarter), (2, JpegScale::Half)];
    let scale = scales.into_iter().find(|(divisor, _)| *divisor <= excess).map(|(_, it)| it);
    let options = DecoderOptions::default().set_strict_mode(false).jpeg_set_scale(scale);
    let options = options.set_max_width(usize::MAX).set_max_height(usize::MAX);
    let mut decoder = JpegDecoder::new_with_options(ZCursor::new(file), options);
    decoder.decode_headers().map_err(PictureError::damaged)?;

    if decoder.buffers_all_coefficients() == Some(true) {
        let planes = decoder.raw_output().layout().ok_or(PictureError::TooMuchMemory)?;
        let samples: usize = planes.iter().map(|it| it.stride * it.allocated_height).sum();
        if samples * size_of::<i16>() > COEFFICIENTS_MAX_BYTES {
            return Err(PictureError::TooMuchMemory);
        }
    }
    let unreadable = || PictureError::damaged("it has no size, or unknown channels");
    let size = decoder.output_dimensions().filter(|(width, height)| width * height > 0);
    let (width, height) = size.map(|it| (it.0 as u32, it.1 as u32)).ok_or_else(unreadable)?;

    let is_cmyk = matches!(decoder.input_colorspace(), Some(ColorSpace::CMYK | ColorSpace::YCCK));
    let channels = if is_cmyk { ColorSpace::CMYK } else { ColorSpace::RGB };
    decoder.set_options(options.jpeg_set_out_colorspace(channels));
    let mut samples = decoder.decode().map_err(PictureError::damaged)?;
    let pixels = if is_cmyk {
        // JPEG files have 255 for no ink.
        samples.iter_mut().for_each(|sample| *sample = 255 - *sample);
        RgbaImage::from_raw(width, height, samples).map(FilePixels::Cmyk)
    } else {
        RgbImage::from_raw(width, height, samples).map(FilePixels::Rgb)
    };
    pixels.ok_or_else(unreadable)
}

/// Makes one pixel of each square of `divisor` pixels a side.
fn read_png_rows(file: &[u8], divisor: u32) -> Result<RgbImage, PictureError> {
    let mut decoder = png::Decoder::new(Cursor::new(file));
    decoder.set_transformations(png::Transformations::ALPHA | png::Transformations::STRIP_16);
    let mut reader = decoder.read_info().map_err(PictureError::damaged)?;
    if reader.info().interlaced {
        return Err(PictureError::TooMuchMemory);
    }
    let (width, height) = reader.info().size();
    let (width, height) = (width.div_ceil(divisor), height.div_ceil(divisor));
    let channels = reader.output_color_type().0.samples();

    let mut picture = RgbImage::new(width, height);
    for pixels in picture.rows_mut() {
        // Red, green, blue, and the number of pixels.
        let mut sums = vec![[0_u32; 4]; width as usize];
        for _ in 0..divisor {
            let Some(row) = reader.next_row().map_err(PictureError::damaged)? else { break };
            for (sum, part) in sums.iter_mut().zip(row.data().chunks(channels * divisor as usize)) {
                for pixel in part.chunks_exact(channels) {
                    let Rgb([red, green, blue]) = blend_with_white(pixel);
                    let [reds, greens, blues, count] = *sum;
                    let add = |total: u32, value: u8| total + u32::from(value);
                    *sum = [add(reds, red), add(greens, green), add(blues, blue), count + 1];
                }
            }
        }
        for (pixel, [red, green, blue, count]) in pixels.zip(sums) {
            *pixel = Rgb([red, green, blue].map(|total| (total / count.max(1)) as u8));
        }
    }
    Ok(picture)
}

/// JPEG has no transparency, and transparent pixels are usually stored as black.
fn on_white(picture: DynamicImage) -> RgbImage {
    if !picture.color().has_alpha() {
        return picture.into();
    }
    let pixels = picture.into_rgba8();
    RgbImage::from_fn(pixels.width(), pixels.height(), |x, y| blend_with_white(&pixels[(x, y)].0))
}

/// `pixel` is grey or RGB, and then its opacity.
fn blend_with_white(pixel: &[u8]) -> Rgb<u8> {
    let (colour, alpha) = match *pixel {
        [red, green, blue, alpha] => ([red, green, blue], alpha),
        _ => ([pixel[0]; 3], pixel[1]),
    };
    Rgb(colour.map(|value| 255 - (u16::from(255 - value) * u16::from(alpha) / 255) as u8))
}
