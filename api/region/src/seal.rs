//! Sealed texts, the common format of ids and tokens: a head of two bytes (version and kind, key
//! id), a body, and 16 bytes of HMAC-SHA256, encoded as base64url without padding.
//!
//! The HMAC also covers the head, so that a token of one kind is never accepted as another. The
//! body is trusted only after the HMAC or the signature was checked.
//!
//! Only the region that sealed a text can check its HMAC. For other regions, it appends its name
//! and an Ed25519 signature: `SEALED.REGION.SIGNATURE`. Reservation ids have none, because every
//! join makes one; other regions forward calls about them.
//!
//! Several texts can share a signature, that of the root of their [`HashTree`]. `SIGNATURE` is then
//! longer than 64 bytes: the byte [`SHARED_FORMAT`], the signature, and the path to the root.

use crate::codec::Writer;
use crate::hash_tree::{self, HASH_BYTES, HashTree, TreeHash};
use crate::key_pairs::SIGNATURE_BYTES;
use crate::keys::region_keys::RegionKeys;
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
/// First byte of a shared signature. A signature of one text is format 1, and has no such byte.
const SHARED_FORMAT: u8 = 2;
/// Longest shared signature that is read: that of a tree of 256 texts.
const SHARED_MAX_BYTES: usize = 1 + SIGNATURE_BYTES + 8 * HASH_BYTES;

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
    SignInAttempt = 10,
    DoorToken = 11,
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
            | SealKind::GuestLinks
            | SealKind::DoorToken
            | SealKind::SignInAttempt => KeyPurpose::Session,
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
pub(crate) fn finish<const N: usize>(kind: SealKind, ring: &KeyRing, writer: Writer<N>) -> String {
    let mut text = finish_for_own_region(kind, ring, writer);
    if let Some(region) = signing_region(ring).filter(|_| kind != SealKind::Reservation) {
        let signature = ring.private_key(kind.purpose()).sign_bytes(text.as_bytes());
        append_signature(&mut text, region, &signature);
    }
    text
}

/// Like [`finish`], without the signature for other regions.
pub(crate) fn finish_for_own_region<const N: usize>(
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
    text
}

/// Appends one shared signature for other regions to tokens that have none yet.
pub(crate) fn sign_together(ring: &KeyRing, tokens: &mut [&mut String]) {
    let Some(region) = signing_region(ring) else { return };
    let Some(tree) = HashTree::new(tokens) else { return };
    let signature = ring.private_key(KeyPurpose::Session).sign_bytes(&root_message(tree.root()));

    for (index, token) in tokens.iter_mut().enumerate() {
        let mut shared = Writer::<SHARED_MAX_BYTES>::new();
        shared.u8(SHARED_FORMAT).put(&signature);
        for sibling in tree.path(index) {
            shared.put(sibling);
        }
        append_signature(token, region, shared.bytes());
    }
}

/// The ring's region, if there are others that need its signatures.
fn signing_region(ring: &KeyRing) -> Option<&RegionName> {
    ring.region.as_ref().filter(|region| !region.others.is_empty()).map(|region| &region.name)
}

fn append_signature(text: &mut String, region: &RegionName, signature: &[u8]) {
    text.reserve_exact(2 + RegionName::LEN_MAX + signature.len().div_ceil(3) * 4);
    text.extend([".", region.as_str(), "."]);
    URL_SAFE_NO_PAD.encode_string(signature, text);
}

/// The signed form of a root. No sealed text contains a space, so none can pass for it.
fn root_message(root: TreeHash) -> Vec<u8> {
    [b"root of tokens ".as_slice(), &root].concat()
}

/// A decoded text whose HMAC was not checked yet.
pub(crate) struct UncheckedText<'a> {
    /// Head and body.
    pub(crate) message: &'a [u8],
    pub(crate) tag: &'a [u8; TAG_BYTES],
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

    /// Checks the signature with the signer's session key of this number.
    fn verify(&self, region: &RegionKeys, key: u8) -> Result<(), SealError> {
        let signer = RegionName::new(self.signer).map_err(|_| SealError::Malformed)?;
        let mut buffer = [0; SHARED_MAX_BYTES];
        let len = URL_SAFE_NO_PAD.decode_slice(self.signature, &mut buffer);
        let bytes = &buffer[..len.map_err(|_| SealError::Malformed)?];
        if let Ok(signature) = bytes.try_into() {
            return region.verify(&signer, key, self.sealed.as_bytes(), signature);
        }

        let [SHARED_FORMAT, shared @ ..] = bytes else { return Err(SealError::Malformed) };
        let (signature, path) = shared.split_first_chunk().ok_or(SealError::Malformed)?;
        let (path, []) = path.as_chunks() else { return Err(SealError::Malformed) };
        region.verify(&signer, key, &root_message(hash_tree::root_of(self.sealed, path)), signature)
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
        return signed.verify(region, key).map(|()| body);
    }
    match ring.verify(kind.purpose(), key, message, tag) {
        None => Err(SealError::UnknownKey),
        Some(false) => Err(SealError::Forged),
        Some(true) => Ok(body),
    }
}
