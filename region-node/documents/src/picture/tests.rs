//! Pictures as phones and programs save them, and files that only look like pictures.

use super::{JPEG_MAX_BYTES, JpegFile, PosterHue, convert};
use image::{DynamicImage, ImageEncoder as _, ImageFormat, Rgb, RgbImage, RgbaImage};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::PictureId;
use region_api::PictureSize::{Full, Small};
use std::io::Cursor;

const FORMATS: [ImageFormat; 3] = [ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP];

fn save(picture: DynamicImage, format: ImageFormat) -> Vec<u8> {
    let mut file = Cursor::new(Vec::new());
    picture.write_to(&mut file, format).unwrap();
    file.into_inner()
}

/// Black on the left, and white on the right.
fn halves(width: u32, height: u32, format: ImageFormat) -> Vec<u8> {
    let pixel = |x: u32, _: u32| Rgb([if x < width / 2 { 0_u8 } else { 255 }; 3]);
    save(RgbImage::from_fn(width, height, pixel).into(), format)
}

fn is_white(file: &JpegFile, x: u32, y: u32) -> bool {
    image::load_from_memory(&file.bytes).unwrap().into_rgb8().get_pixel(x, y).0[0] > 240
}

fn find(file: &[u8], part: &[u8]) -> Option<usize> {
    file.windows(part.len()).position(|found| found == part)
}

/// A photo that must be turned to the right. Its metadata has a place, and the end of a thumbnail.
fn phone_photo() -> Vec<u8> {
    let exif: &[u8] =
        b"Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0GPS 52.52\xff\xd9";
    let start: &[u8] = &[0xff, 0xd8, 0xff, 0xe1, 0, exif.len() as u8 + 2];
    [start, exif, &halves(64, 32, ImageFormat::Jpeg)[2..]].concat()
}

#[test]
fn a_picture_keeps_its_shape_and_is_never_enlarged() {
    for format in FORMATS {
        for (width, height, size, expected) in [
            (3_000, 50, Full, (1_200, 20)),
            (50, 1_500, Full, (40, 1_200)),
            (1_600, 50, Small, (640, 20)),
            (9_000, 1, Full, (1_200, 1)),
            (1, 1, Full, (1, 1)),
        ] {
            let file = convert(&halves(width, height, format), size).unwrap();
            assert_eq!((file.width, file.height), expected, "{format:?}");
            assert!(is_white(&file, file.width - 1, 0));
        }
    }
}

#[test]
fn a_photo_of_a_phone_is_upright_and_loses_its_location() {
    let file = convert(&[phone_photo(), b"a video".to_vec()].concat(), Full).unwrap();
    assert_eq!((file.width, file.height), (32, 64));
    assert!(!is_white(&file, 16, 4) && is_white(&file, 16, 60));
    for text in ["Exif", "GPS", "video"] {
        assert_eq!(find(&file.bytes, text.as_bytes()), None, "{text}");
    }
}

#[test]
fn the_id_of_a_picture_carries_its_main_hue() {
    for (colour, degrees) in [
        ([200_u8, 30, 30], "30"),
        ([20, 130, 60], "150"),
        ([200, 40, 200], "330"),
        ([90; 3], "270"),
    ] {
        let pixel = |x: u32, _: u32| Rgb(if x < 8 { colour } else { [255; 3] });
        let upload = save(RgbImage::from_fn(32, 32, pixel).into(), ImageFormat::Png);
        let file = convert(&upload, Full).unwrap();
        let id = PictureId::of(&file.bytes).to_string();
        assert_eq!(PosterHue::of(Some(&id), "any").to_string(), degrees);
        assert_eq!(&file.bytes[6..14], b"JFIF\0\x01\x02\0", "densities without a unit follow");
        assert!(is_white(&file, 28, 4));
    }
}

/// A JPEG file of one colour. Its blocks have no detail, so a poster takes no time to write.
/// `segments` follow the start.
fn plain_jpeg([width, height]: [u16; 2], samples: &[u8], segments: &[u8]) -> Vec<u8> {
    let segment = |marker: u8, body: &[u8]| {
        [&[0xff, marker][..], &(body.len() as u16 + 2).to_be_bytes(), body].concat()
    };
    let (count, ids) = (samples.len() as u8, 1..=samples.len() as u8);
    let mut frame = [&[8][..], &height.to_be_bytes(), &width.to_be_bytes(), &[count]].concat();
    frame.extend(ids.clone().flat_map(|id| [id, 0x11, 0]));
    let scan = [vec![count], ids.flat_map(|id| [id, 0]).collect(), vec![0, 63, 0]].concat();
    // The code 00 is a difference of 0, and 01 one of 7 bits. The code 0 ends a block.
    let differences = [&[0x00, 0, 2][..], &[0; 14], &[0, 7]].concat();
    let ends = [&[0x10, 1][..], &[0; 15], &[0]].concat();

    // The first block has each sample's distance from 128, which must be 64 to 127.
    let first = samples.iter().map(|&sample| if sample > 128 { sample - 128 } else { sample - 1 });
    let bits =
        first.fold(0_u64, |bits, difference| bits << 10 | 1 << 8 | u64::from(difference) << 1);
    let mut data = (bits << (64 - 10 * count)).to_be_bytes().to_vec();
    let blocks = usize::from(width.div_ceil(8)) * usize::from(height.div_ceil(8)) * samples.len();
    data.resize((3 * blocks + 7 * samples.len()).div_ceil(8), 0);

    let quantisation = segment(0xdb, &[&[0][..], &[8; 64]].concat());
    let (tables, end) = (segment(0xc4, &[differences, ends].concat()), vec![0xff, 0xd9]);
    let start = [&[0xff, 0xd8], segments].concat();
    [start, quantisation, segment(0xc0, &frame), tables, segment(0xda, &scan), data, end].concat()
}

fn assert_colour(file: &JpegFile, expected: [u8; 3]) {
    let picture = image::load_from_memory(&file.bytes).unwrap().into_rgb8();
    let found = picture.get_pixel(file.width - 1, file.height - 1).0;
    assert!((0..3).all(|at| found[at].abs_diff(expected[at]) <= 12), "{found:?}, {expected:?}");
}

/// The expected colours here and below are those of Little CMS, for CMYK with a SWOP profile.
#[test]
fn a_poster_in_cmyk_is_scaled_and_turned_and_looks_as_printed() {
    let (a1, turned) = ([7_016, 9_933], &phone_photo()[2..49]);
    let (samples, muted_blue) = ([51, 51, 204, 230], [82, 76, 130]);
    let file = convert(&plain_jpeg(a1, &samples, turned), Full).unwrap();
    assert_eq!((file.width, file.height), (1_200, 847));
    assert_colour(&file, muted_blue);

    let damaged_profile = b"\xff\xe2\0\x14ICC_PROFILE\0\x01\x01none";
    let file = convert(&plain_jpeg([64, 64], &samples, damaged_profile), Full).unwrap();
    assert_colour(&file, muted_blue);
}

#[test]
fn the_colours_of_another_profile_become_those_of_srgb() {
    let mut file = Vec::new();
    let mut encoder = image::codecs::png::PngEncoder::new(&mut file);
    encoder.set_icc_profile(moxcms::ColorProfile::new_adobe_rgb().encode().unwrap()).unwrap();
    RgbImage::from_pixel(8, 8, Rgb([110, 160, 90])).write_with_encoder(encoder).unwrap();
    assert_colour(&convert(&file, Full).unwrap(), [79, 161, 85]);
}

#[test]
fn a_png_file_for_print_is_read_by_rows() {
    let (mut file, row) = (Vec::new(), [[0x00; 310].as_slice(), &[0xff; 311]].concat());
    let mut encoder = png::Encoder::new(&mut file, 4_961, 5_200);
    encoder.set_depth(png::BitDepth::One);
    encoder.write_header().unwrap().write_image_data(&row.repeat(5_200)).unwrap();

    let poster = convert(&file, Full).unwrap();
    assert_eq!((poster.width, poster.height), (1_146, 1_200));
    assert!(!is_white(&poster, 560, 1_199) && is_white(&poster, 590, 1_199));
    assert!(convert(&file[..file.len() / 50], Full).is_err());
}

#[test]
fn transparent_pixels_become_white() {
    let file = save(RgbaImage::new(8, 8).into(), ImageFormat::Png);
    assert!(is_white(&convert(&file, Full).unwrap(), 4, 4));
}

#[test]
fn even_noise_fits_into_the_largest_file() {
    let mut state = 1_u64;
    let noise = RgbImage::from_fn(700, 700, |_, _| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        Rgb([63, 62, 61].map(|bit: u32| ((state >> bit) & 1) as u8 * 255))
    });
    let file = convert(&save(noise.into(), ImageFormat::Png), Full).unwrap();
    assert!(file.bytes.len() <= JPEG_MAX_BYTES && file.width < 700, "{}", file.width);
    assert!(convert(&file.bytes, Small).unwrap().bytes.len() <= super::limits::SMALL_MAX_BYTES);
}

#[test]
fn a_refusal_names_its_cause() {
    let cut = |file: Vec<u8>| file[..file.len() - 30].to_vec();
    let mut huge = halves(8, 8, ImageFormat::Jpeg);
    let frame = find(&huge, &[0xff, 0xc0]).unwrap();
    huge[frame + 5..frame + 9].copy_from_slice(&[0x4e, 0x20, 0x27, 0x10]);
    let mut progressive = huge.clone();
    progressive[frame + 1] = 0xc2;
    progressive[frame + 5..frame + 7].copy_from_slice(&[0x27, 0x10]);
    let mut damaged = halves(64, 64, ImageFormat::Png);
    damaged[19] += 1;
    // A picture of one pixel, and then this chunk.
    let webp = |chunk: &[u8]| {
        let mut file = b"RIFF\0\0\0\0WEBPVP8X\x0a\0\0\0\0\0\0\0\0\0\0\0\0\0".to_vec();
        file.extend_from_slice(chunk);
        file[4] = file.len() as u8 - 8;
        file
    };

    for (file, expected) in [
        (Vec::new(), "is empty"),
        (b"MZ".to_vec(), "is in an unknown format"),
        (b" <svg onload='alert(1)'/>".to_vec(), "is an SVG file"),
        (b"\0\0\0\x18ftypheic".to_vec(), "is a HEIC"),
        (b"%PDF-1.7".to_vec(), "is a PDF file"),
        (cut(phone_photo()), "is cut off"),
        (cut(halves(64, 64, ImageFormat::Png)), "copy the file again"),
        (cut(halves(64, 64, ImageFormat::WebP)), "is cut off"),
        (damaged, "is damaged"),
        (huge, "has 10000 × 20000 pixels, and may have 150 million"),
        (progressive, "needs too much memory"),
        (webp(b"VP8 \x0a\0\0\0\0\0\0\x9d\x01\x2a\0\x20\0\x20"), "needs too much memory"),
        (webp(b"EXIF\xfe\xff\xff\xff"), "is cut off"),
        (webp(b"VP8 \x0a\0\0\0\0\0\0\x9d\x01\x2a\xff\x3f\xff\x3f"), "has 16383 × 16383 pixels"),
        (webp(b"ANMF\0\0\0\0"), "is an animation"),
    ] {
        let said = convert(&file, Full).unwrap_err().to_string();
        assert!(said.contains(expected), "{expected}: {said}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_damaged_file_is_converted_or_refused_in_one_line(
        format in 0..FORMATS.len(),
        at in any::<prop::sample::Index>(),
        byte in any::<u8>(),
        is_cut in any::<bool>(),
    ) {
        let mut file = halves(16, 16, FORMATS[format]);
        let at = at.index(file.len());
        file[at] = byte;
        if is_cut {
            file.truncate(at + 1);
        }
        match convert(&file, Small) {
            Ok(file) => prop_assert!(image::load_from_memory(&file.bytes).is_ok()),
            Err(error) => prop_assert!(!error.to_string().contains(char::is_control)),
        }
    }
}
