//! Limits of pictures, each with its reason.

/// Pixels of an upload, which take seconds to read. A0 at 300 dpi has 139 million.
pub(super) const PIXELS_MAX: u64 = 150_000_000;
/// Memory for a picture that is decoded whole: four channels of a phone's 24 million pixels.
pub(super) const DECODED_MAX_BYTES: u64 = 100_000_000;
/// Memory for a progressive JPEG file, which is complete only after its last scan: A2 at 300 dpi in
/// CMYK.
pub(super) const COEFFICIENTS_MAX_BYTES: usize = 300_000_000;
/// Longer side in full size, in pixels: previews of links ask for this width.
pub(super) const FULL_SIDE_MAX: u32 = 1_200;
/// Longer side on pages, in pixels: they show a poster at up to 390 CSS pixels.
pub(super) const SMALL_SIDE_MAX: u32 = 640;
/// The file on pages, which every buyer of a crowd loads.
pub(super) const SMALL_MAX_BYTES: usize = 50_000;
/// A stored file: about a second on a slow mobile network.
pub const JPEG_MAX_BYTES: usize = 250_000;
/// Qualities of JPEG that are tried in turn. Below the last, fewer pixels look better.
pub(super) const QUALITIES: [u8; 3] = [85, 70, 50];
