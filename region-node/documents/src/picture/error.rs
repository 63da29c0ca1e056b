//! The reasons for which a picture is refused.

use super::limits::PIXELS_MAX;

/// Why a file is refused. The text follows the name of the file or field.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PictureError {
    /// The content has another format, whatever the file's name says.
    #[error("is {0}; save the picture as JPEG, PNG or WebP")]
    OtherFormat(&'static str),
    /// Width and height, as the file states them.
    #[error(
        "has {0} × {1} pixels, and may have {most} million; save it in a smaller size",
        most = PIXELS_MAX / 1_000_000
    )]
    TooManyPixels(u32, u32),
    /// Decoding would exceed the limit on memory.
    #[error("needs too much memory; save it in a smaller size, or as JPEG without “progressive”")]
    TooMuchMemory,
    /// The file ends before its picture.
    #[error("is cut off; save or copy the file again")]
    CutOff,
    /// The decoder's reason.
    #[error("is damaged ({0}); save or copy the file again")]
    Damaged(String),
}

impl PictureError {
    pub(super) fn damaged(reason: impl ToString) -> Self {
        Self::Damaged(reason.to_string().trim().replace(char::is_control, " "))
    }
}

impl From<image::ImageError> for PictureError {
    fn from(error: image::ImageError) -> Self {
        match error {
            image::ImageError::Limits(_) => Self::TooMuchMemory,
            // Reading from memory can fail only at the end.
            image::ImageError::IoError(_) => Self::CutOff,
            other => Self::damaged(other),
        }
    }
}
