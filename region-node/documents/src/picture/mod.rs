//! Turns an uploaded picture into the JPEG files that pages show. Pure, and takes up to seconds.
//!
//! Only pixels are written anew, so no metadata of the upload remains.

mod colour;
mod convert;
mod decode;
mod error;
mod file_checks;
mod hue;
mod limits;
#[cfg(test)]
mod tests;

pub(crate) use convert::fit;
pub use convert::{JpegFile, convert};
pub use error::PictureError;
pub use hue::PosterHue;
pub use limits::JPEG_MAX_BYTES;
