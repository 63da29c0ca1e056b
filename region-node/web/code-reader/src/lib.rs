//! Reads the QR code in a picture, for the page `/door`.
//!
//! The page writes a picture where [`prepare_picture`] says, calls [`read_code`], and finds the
//! text where [`code_text`] says. After a panic it loads the program again.

use rqrr::PreparedImage;
use std::sync::{Mutex, PoisonError};

/// Pixels row by row, each as red, green, blue and opacity, as a canvas returns them.
static PICTURE: Mutex<Vec<u8>> = Mutex::new(Vec::new());
/// Text of the last code.
static TEXT: Mutex<String> = Mutex::new(String::new());

/// Returns the address for a picture of this size.
#[unsafe(no_mangle)]
pub extern "C" fn prepare_picture(width: usize, height: usize) -> *mut u8 {
    let mut picture = PICTURE.lock().unwrap_or_else(PoisonError::into_inner);
    picture.resize(width * height * 4, 0);
    picture.as_mut_ptr()
}

/// Reads a code in the picture. Returns the length of its text in bytes, 0 without a code.
#[unsafe(no_mangle)]
pub extern "C" fn read_code(width: usize, height: usize) -> usize {
    let picture = PICTURE.lock().unwrap_or_else(PoisonError::into_inner);
    // Green contributes most to the brightness.
    let brightness = |x, y| picture[(y * width + x) * 4 + 1];
    let mut image = PreparedImage::prepare_from_greyscale(width, height, brightness);
    let codes = image.detect_grids();
    let text = codes.iter().find_map(|code| code.decode().ok()).map(|(_, text)| text);
    let mut stored = TEXT.lock().unwrap_or_else(PoisonError::into_inner);
    *stored = text.unwrap_or_default();
    stored.len()
}

/// Returns the address of the last code's text, in UTF-8.
#[unsafe(no_mangle)]
pub extern "C" fn code_text() -> *const u8 {
    TEXT.lock().unwrap_or_else(PoisonError::into_inner).as_ptr()
}
