//! Converts the colours of a file to sRGB, which browsers assume for a file without a profile.

use image::{Rgb, RgbImage, RgbaImage};
use moxcms::{ColorProfile, Layout, TransformOptions};

/// How full inks look on coated paper, alone and on top of each other. The bits of an index are
/// cyan, magenta, yellow and black, from the lowest. Computed with Little CMS from a SWOP profile.
#[rustfmt::skip]
const INK_COLOURS: [[u8; 3]; 16] = [
    [255, 255, 255], [0, 175, 239], [236, 20, 141], [53, 55, 148],
    [255, 242, 0], [0, 167, 84], [237, 39, 45], [60, 60, 63],
    [44, 41, 42], [0, 30, 44], [44, 0, 14], [9, 0, 23],
    [38, 37, 2], [0, 32, 10], [43, 1, 0], [3, 0, 0],
];

/// Without a usable profile, the colours are sRGB already.
pub(super) fn rgb_to_srgb(pixels: RgbImage, profile: Option<&[u8]>) -> RgbImage {
    apply_profile(profile, Layout::Rgb, &pixels, pixels.dimensions()).unwrap_or(pixels)
}

/// `inks` has amounts of cyan, magenta, yellow and black. Without a usable profile, they are those
/// of a usual press.
pub(super) fn cmyk_to_srgb(inks: &RgbaImage, profile: Option<&[u8]>) -> RgbImage {
    let (width, height) = inks.dimensions();
    apply_profile(profile, Layout::Rgba, inks, (width, height))
        .unwrap_or_else(|| RgbImage::from_fn(width, height, |x, y| mix_inks(inks[(x, y)].0)))
}

/// `None` if the profile is missing, damaged, or made for other channels. Browsers ignore it too.
fn apply_profile(
    profile: Option<&[u8]>,
    layout: Layout,
    samples: &[u8],
    (width, height): (u32, u32),
) -> Option<RgbImage> {
    let (from, to) = (ColorProfile::new_from_slice(profile?).ok()?, ColorProfile::new_srgb());
    let transform =
        from.create_transform_8bit(layout, &to, Layout::Rgb, TransformOptions::default());
    let mut converted = RgbImage::new(width, height);
    transform.ok()?.transform(samples, &mut converted).ok()?;
    Some(converted)
}

/// Interpolates between [`INK_COLOURS`], one ink after the other (Neugebauer's model).
fn mix_inks(inks: [u8; 4]) -> Rgb<u8> {
    Rgb([0, 1, 2].map(|channel| {
        let mut values = INK_COLOURS.map(|colour| u32::from(colour[channel]));
        for (ink, left) in inks.map(u32::from).into_iter().zip([8, 4, 2, 1]) {
            for at in 0..left {
                values[at] = (values[2 * at] * (255 - ink) + values[2 * at + 1] * ink + 127) / 255;
            }
        }
        values[0] as u8
    }))
}
