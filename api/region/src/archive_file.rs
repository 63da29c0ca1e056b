//! The envelope of a concert's archive, and the hashes that replace people in it.
//!
//! An archive has two lines: the books as JSON, then a JSON Web Signature of the first line's
//! SHA-256. So ordinary tools can read the books, and no byte can change unnoticed.

use crate::key_pairs::{PrivateKey, PublicKey};
use crate::names::ConcertName;
use crate::signed_json::{sign_json, verify_json};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

/// Why an archive was refused.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveFileError {
    /// The last line is not a signature of one of the keys.
    #[error("its signature is damaged, missing, or was made with another key")]
    Signature,
    /// The first line is not the one that was signed.
    #[error("it was changed after it was signed")]
    Changed,
    /// The file is genuine, but this program cannot read it.
    #[error("it is correctly signed, but has another format: {0}")]
    Format(#[from] serde_json::Error),
}

#[derive(Serialize, Deserialize)]
struct SignedDigest {
    books_sha256: String,
}

/// SHA-256 in hexadecimal, as `sha256sum` prints it.
pub fn sha256_hex(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

/// Returns the bytes of an archive.
pub fn seal_archive(books: &impl Serialize, key: &PrivateKey) -> serde_json::Result<Vec<u8>> {
    let mut file = serde_json::to_vec(books)?;
    let signature = sign_json(&SignedDigest { books_sha256: sha256_hex(&file) }, key)?;
    file.extend(format!("\n{signature}\n").bytes());
    Ok(file)
}

/// Checks the signature with each key, then reads the books.
pub fn open_archive<T: DeserializeOwned>(
    file: &[u8],
    keys: &[PublicKey],
) -> Result<T, ArchiveFileError> {
    let lines = file.strip_suffix(b"\n").ok_or(ArchiveFileError::Signature)?;
    let end = lines.iter().rposition(|byte| *byte == b'\n').ok_or(ArchiveFileError::Signature)?;
    let (books, signature) = (&lines[..end], &lines[end + 1..]);
    // `verify_json` would ignore spaces around the signature.
    let signature = str::from_utf8(signature).ok().filter(|text| text.trim() == *text);
    let signed: Option<SignedDigest> = signature.and_then(|text| verify_json(text, keys).ok());
    if signed.ok_or(ArchiveFileError::Signature)?.books_sha256 != sha256_hex(books) {
        return Err(ArchiveFileError::Changed);
    }
    Ok(serde_json::from_slice(books)?)
}

/// The hash that replaces a user or an identity document in the archive of one concert. Without
/// the salt, nobody can tell whose it is, or find the same person in another archive.
pub fn pseudonym(salt: Uuid, concert: &ConcertName, person: Uuid) -> Uuid {
    let hash = Sha256::new().chain_update(salt).chain_update(person);
    let hash = hash.chain_update(concert.as_str()).finalize();
    Uuid::from_bytes(std::array::from_fn(|index| hash[index]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[test]
    fn every_changed_added_or_removed_byte_is_found() {
        let (key, books) = (PrivateKey::from_seed(&[7; 32]), json!({"sold": [1, 2], "of": "a\nb"}));
        let (file, keys) = (seal_archive(&books, &key).unwrap(), [key.public_key()]);
        assert_eq!(open_archive::<Value>(&file, &keys).unwrap(), books);
        for at in 0..file.len() {
            let (before, after) = (&file[..at], &file[at + 1..]);
            for instead in [&[file[at] ^ 1][..], &[b' ', file[at]], &[]] {
                let changed = [before, instead, after].concat();
                assert!(open_archive::<Value>(&changed, &keys).is_err(), "byte {at}: {instead:?}");
            }
        }
        let other = [PrivateKey::from_seed(&[8; 32]).public_key()];
        assert!(matches!(open_archive::<Value>(&file, &other), Err(ArchiveFileError::Signature)));
    }
}
