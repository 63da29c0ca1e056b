//! A mistake in a file, with its place.

use crate::limits::FILE_MAX_BYTES;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{place}: {message}")]
pub struct FileMistake {
    /// Line of a table, or number of a concert in a JSON file.
    place: String,
    message: String,
}

impl FileMistake {
    pub fn new(place: impl Into<String>, message: impl ToString) -> Self {
        Self { place: place.into(), message: message.to_string() }
    }

    pub fn in_line(line: usize, message: impl ToString) -> Self {
        Self::new(format!("line {line}"), message)
    }

    pub fn of_file(message: impl ToString) -> Self {
        Self::new("the file", message)
    }
}

impl From<FileMistake> for Vec<FileMistake> {
    fn from(mistake: FileMistake) -> Self {
        vec![mistake]
    }
}

/// Refuses a file that is too large, or unpacks to too much.
pub fn check_size(size_bytes: u64) -> Result<(), FileMistake> {
    if size_bytes > FILE_MAX_BYTES {
        let most = FILE_MAX_BYTES >> 20;
        return Err(FileMistake::of_file(format!("contains more than {most} MiB; split it")));
    }
    Ok(())
}
