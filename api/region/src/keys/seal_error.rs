//! The error of every check of an HMAC or a signature.

/// Why a sealed text was refused. Clients get the same answer for all reasons.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    /// The text is not base64url, too long or too short.
    #[error("malformed")]
    Malformed,
    /// The text is of another kind, or of a version that this program does not know.
    #[error("of another kind or version")]
    UnknownVersion,
    /// The ring has no key of this number, or no longer.
    #[error("signed with an unknown key")]
    UnknownKey,
    /// The signature is wrong.
    #[error("forged")]
    Forged,
}
