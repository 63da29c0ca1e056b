//! Sealed texts, the common format of ids and tokens: a head of two bytes (version and kind, key
//! id), a body, and 16 bytes of HMAC-SHA256, encoded as base64url without padding.
//!
//! The HMAC also covers the head, so that a token of one kind is never accepted as another. The
//! body is trusted only after the HMAC or the signature was checked.
//!
//! Only the region that sealed a text can check its HMAC. For other regions, it appends its name
//! and an Ed25519 signature: `SEALED.REGION.SIGNATURE`. Reservation ids have none, because every
//! join makes one; other regions forward calls about them.

use crate::codec::Writer;
pub use crate::keys::seal_error::SealError;
use crate::keys::{KeyPurpose, KeyRing};
use crate::names::RegionName;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

/// Version of the formats: the upper half of the first byte.
const VERSION: u8 = 1;
/// Length of the truncated HMAC. RFC 2104 recommends at least half of the hash, which is 128 bits.
pub(crate) const TAG_BYTES: usize = 16;
/// Length of the head.
pub(crate) const HEAD_BYTES: usize = 2;

/// Kind of a sealed text: the lower half of the first byte.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SealKind {
    Reservation = 1,
    Session = 2,
    Recovery = 3,
    Challenge = 4,
    // 8 is a ticket code.
    Revocation = 6,
    GuestLinks = 9,
}

/// First byte of a ticket code. Ticket codes are signed with Ed25519 and have a format of their
/// own; only their kind is numbered here.
pub(crate) const TICKET_FIRST_BYTE: u8 = VERSION << 4 | 8;

impl SealKind {
    fn first_byte(self) -> u8 {
        VERSION << 4 | self as u8
    }
    fn purpose(self) -> KeyPurpose {
        match self {
            SealKind::Reservation => KeyPurpose::Reservation,
            SealKind::Session
            | SealKind::Recovery
            | SealKind::Challenge
            | SealKind::Revocation
            | SealKind::GuestLinks => KeyPurpose::Session,
        }
    }
}

/// Writes the head. The caller appends the body.
pub(crate) fn begin<const N: usize>(kind: SealKind, ring: &KeyRing) -> Writer<N> {
    let mut writer = Writer::new();
    writer.u8(kind.first_byte()).u8(ring.current(kind.purpose()));
    writer
}

/// Signs head and body and encodes the whole text.
pub(crate) fn finish<const N: usize>(
    kind: SealKind,
    ring: &KeyRing,
    mut writer: Writer<N>,
) -> String {
    let purpose = kind.purpose();
    let tag = ring.tag(purpose, ring.current(purpose), writer.bytes());
    let tag = tag.expect("the current key exists");
    writer.put(&tag[..TAG_BYTES]);
    let mut text = String::with_capacity(writer.bytes().len() * 4 / 3 + 1);
    URL_SAFE_NO_PAD.encode_string(writer.bytes(), &mut text);
    if let Some(region) = &ring.region
        && kind != SealKind::Reservation
        && !region.others.is_empty()
    {
        let signature = ring.private_key(purpose).sign_bytes(text.as_bytes());
        text.extend([".", region.name.as_str(), "."]);
        URL_SAFE_NO_PAD.encode_string(signature, &mut text);
    }
    text
}

/// A decoded text whose HMAC was not checked yet.
pub(crate) struct UncheckedText<'a> {
    /// Head and body.
    message: &'a [u8],
    tag: &'a [u8; TAG_BYTES],
    pub(crate) key: u8,
    pub(crate) body: &'a [u8],
}

/// Decodes a sealed text into `buffer` and checks its kind.
pub(crate) fn decode<'a>(
    kind: SealKind,
    sealed: &str,
    buffer: &'a mut [u8],
) -> Result<UncheckedText<'a>, SealError> {
    let len = URL_SAFE_NO_PAD.decode_slice(sealed, buffer).map_err(|_| SealError::Malformed)?;
    let (message, tag) =
        buffer[..len].split_last_chunk::<TAG_BYTES>().ok_or(SealError::Malformed)?;
    let (&[first, key], body) =
        message.split_first_chunk::<HEAD_BYTES>().ok_or(SealError::Malformed)?;
    if first != kind.first_byte() {
        return Err(SealError::UnknownVersion);
    }
    Ok(UncheckedText { message, tag, key, body })
}

/// A text with the signature for other regions.
pub(crate) struct SignedText<'a> {
    sealed: &'a str,
    /// The region that claims to have signed.
    pub(crate) signer: &'a str,
    signature: &'a str,
}

impl<'a> SignedText<'a> {
    pub(crate) fn split(text: &'a str) -> Option<Self> {
        let (sealed, rest) = text.split_once('.')?;
        let (signer, signature) = rest.split_once('.')?;
        Some(Self { sealed, signer, signature })
    }
}

/// Decodes a text into `buffer` and returns the body. Checks the kind, and the HMAC of this region
/// or the signature of another one.
pub(crate) fn open<'a>(
    kind: SealKind,
    text: &str,
    ring: &KeyRing,
    buffer: &'a mut [u8],
) -> Result<&'a [u8], SealError> {
    let signed = if kind == SealKind::Reservation { None } else { SignedText::split(text) };
    let sealed = signed.as_ref().map_or(text, |signed| signed.sealed);
    let UncheckedText { message, tag, key, body } = decode(kind, sealed, buffer)?;
    if let (Some(signed), Some(region)) = (signed, &ring.region)
        && signed.signer != region.name.as_str()
    {
        let signer = RegionName::new(signed.signer).map_err(|_| SealError::Malformed)?;
        let mut signature = [0; 64];
        if URL_SAFE_NO_PAD.decode_slice(signed.signature, &mut signature) != Ok(64) {
            return Err(SealError::Malformed);
        }
        return region.verify(&signer, key, sealed, &signature).map(|()| body);
    }
    match ring.verify(kind.purpose(), key, message, tag) {
        None => Err(SealError::UnknownKey),
        Some(false) => Err(SealError::Forged),
        Some(true) => Ok(body),
    }
}
