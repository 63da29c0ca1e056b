//! The lower limits of a file that a server reads, which has less memory to spare than a command.

use crate::limits::{UPLOAD_MAX_BYTES, UPLOAD_UNPACKED_MAX_BYTES, UPLOAD_VALUES_MAX};
use crate::{FileMistake, workbook};

/// Refuses a file that is too large for a server, without parsing it.
pub fn check_upload(bytes: &[u8]) -> Result<(), FileMistake> {
    let is_separator = |byte: &u8| matches!(byte, b',' | b';' | b'|' | b'\t' | b'\r' | b'\n');
    let mut values = bytes.split(is_separator).filter(|value| !value.is_empty());
    let is_workbook = workbook::is_workbook(bytes);
    let excess = if bytes.len() > UPLOAD_MAX_BYTES {
        format!("is larger than {} MiB", UPLOAD_MAX_BYTES >> 20)
    } else if is_workbook && workbook::stated_size(bytes)? > UPLOAD_UNPACKED_MAX_BYTES {
        format!("unpacks to more than {} MiB", UPLOAD_UNPACKED_MAX_BYTES >> 20)
    } else if !is_workbook && values.nth(UPLOAD_VALUES_MAX).is_some() {
        format!("has more than {UPLOAD_VALUES_MAX} values")
    } else {
        return Ok(());
    };
    Err(FileMistake::of_file(format!("{excess}; save only the needed columns, as CSV")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_upload_is_limited_in_bytes_and_in_values() {
        assert_eq!(check_upload(include_bytes!("../../../ops/concerts.example.xlsx")), Ok(()));
        let said = |file: &[u8]| check_upload(file).unwrap_err().to_string();
        assert!(said(&b"1".repeat(UPLOAD_MAX_BYTES + 1)).contains("larger than 16 MiB"));
        assert!(said(&b"1,".repeat(UPLOAD_VALUES_MAX + 1)).contains("more than 2000000 values"));
    }
}
