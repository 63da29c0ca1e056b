//! Ticket codes: the signed text in a ticket's QR code. Door staff can check it with a public key
//! and without a connection.
//!
//! A valid signature proves that the ticket was issued. Whether it is void or was used, only the
//! region that sold it knows. The code names that region, so that every region can ask it.

use crate::codec::{Reader, Writer};
use crate::names::{ConcertName, RegionName, TierName};
use crate::seal::{TICKET_FIRST_BYTE, TICKET_WITHOUT_REGION_FIRST_BYTE};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ed25519_dalek::pkcs8::spki::der::pem::LineEnding;
use ed25519_dalek::pkcs8::{
    DecodePrivateKey as _, DecodePublicKey as _, EncodePrivateKey as _, EncodePublicKey as _,
};
use ed25519_dalek::{Signature, Signer as _, SigningKey, VerifyingKey};
use std::fmt;
use uuid::Uuid;
use zeroize::Zeroizing;

/// Contents of a ticket code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TicketCode {
    /// Region that sold the ticket; `None` in codes of version 1, which do not name it.
    pub region: Option<RegionName>,
    /// Id of the ticket.
    pub ticket: Uuid,
    /// Concert that it admits to.
    pub concert: ConcertName,
    /// Tier of the ticket.
    pub tier: TierName,
    /// Keyed hash of the holder's identity document, or of the user if the concert asks for none.
    pub holder: [u8; 16],
}

/// Why a ticket code was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TicketCodeError {
    /// The text is not base64url, too long or too short.
    #[error("ticket code: malformed")]
    Malformed,
    /// The text is no ticket code, or of a version that this program does not know.
    #[error("ticket code: of another kind or version")]
    UnknownVersion,
    /// None of the keys made the signature.
    #[error("ticket code: forged")]
    Forged,
    /// The signature is right, but a field is out of bounds.
    #[error("ticket code: correctly signed, but out of bounds")]
    Contents,
}

/// Why a key file was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not an Ed25519 key in PEM: {expected}")]
pub struct TicketKeyError {
    /// The expected format.
    pub expected: &'static str,
}

/// The private key that signs ticket codes. `Debug` does not show it, and it is wiped when dropped.
#[derive(Clone)]
pub struct TicketSigner(SigningKey);

/// The public key that checks ticket codes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TicketVerifier(VerifyingKey);

const SIGNATURE_BYTES: usize = 64;
/// Length of the longest code before encoding: first byte, ticket, holder, concert, tier, region,
/// signature.
const MAX_BYTES: usize = 1
    + 16
    + 16
    + 1
    + ConcertName::LEN_MAX
    + 1
    + TierName::LEN_MAX
    + 1
    + RegionName::LEN_MAX
    + SIGNATURE_BYTES;

impl TicketSigner {
    /// Makes a key from 32 random bytes.
    pub fn from_seed(seed: &[u8; 32]) -> Self {
        Self(SigningKey::from_bytes(seed))
    }
    /// Reads PKCS#8 PEM (`BEGIN PRIVATE KEY`).
    pub fn from_pem(pem: &str) -> Result<Self, TicketKeyError> {
        let refused = |_| TicketKeyError { expected: "PKCS#8, BEGIN PRIVATE KEY" };
        SigningKey::from_pkcs8_pem(pem.trim_start()).map(Self).map_err(refused)
    }
    /// Writes PKCS#8 PEM.
    pub fn to_pem(&self) -> Zeroizing<String> {
        self.0.to_pkcs8_pem(LineEnding::LF).expect("an Ed25519 key always fits PKCS#8")
    }
    pub(crate) fn sign_bytes(&self, message: &[u8]) -> [u8; SIGNATURE_BYTES] {
        self.0.sign(message).to_bytes()
    }
    /// The public key.
    pub fn verifier(&self) -> TicketVerifier {
        TicketVerifier(self.0.verifying_key())
    }
}

impl fmt::Debug for TicketSigner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TicketSigner(…)")
    }
}

impl TicketVerifier {
    /// Reads SubjectPublicKeyInfo PEM (`BEGIN PUBLIC KEY`).
    pub fn from_pem(pem: &str) -> Result<Self, TicketKeyError> {
        let refused = |_| TicketKeyError { expected: "SubjectPublicKeyInfo, BEGIN PUBLIC KEY" };
        VerifyingKey::from_public_key_pem(pem.trim_start()).map(Self).map_err(refused)
    }
    /// Writes SubjectPublicKeyInfo PEM.
    pub fn to_pem(&self) -> String {
        self.0
            .to_public_key_pem(LineEnding::LF)
            .expect("an Ed25519 key always fits SubjectPublicKeyInfo")
    }
    /// The 32 bytes of the key, for browsers.
    pub fn as_bytes(&self) -> &[u8; 32] {
        self.0.as_bytes()
    }
    pub(crate) fn has_signed(&self, message: &[u8], signature: &[u8; SIGNATURE_BYTES]) -> bool {
        self.0.verify_strict(message, &Signature::from_bytes(signature)).is_ok()
    }
}

impl TicketCode {
    /// Length of the longest code in characters.
    pub const TEXT_MAX: usize = MAX_BYTES.div_ceil(3) * 4;

    /// Signs the code. The same ticket always gets the same text, because Ed25519 is deterministic.
    pub fn sign(&self, signer: &TicketSigner) -> String {
        let mut writer = Writer::<MAX_BYTES>::new();
        let first = match self.region {
            Some(_) => TICKET_FIRST_BYTE,
            None => TICKET_WITHOUT_REGION_FIRST_BYTE,
        };
        writer.u8(first).put(self.ticket.as_bytes()).put(&self.holder);
        writer.short(self.concert.as_str()).short(self.tier.as_str());
        if let Some(region) = &self.region {
            writer.short(region.as_str());
        }
        let signature = signer.sign_bytes(writer.bytes());
        writer.put(&signature);
        URL_SAFE_NO_PAD.encode(writer.bytes())
    }

    /// Checks the signature with each key, then reads the fields. `keys`: the current key and older
    /// ones, because tickets are sold long before the concert.
    pub fn verify(text: &str, keys: &[TicketVerifier]) -> Result<TicketCode, TicketCodeError> {
        let mut buffer = [0; MAX_BYTES];
        let len = URL_SAFE_NO_PAD
            .decode_slice(text, &mut buffer)
            .map_err(|_| TicketCodeError::Malformed)?;
        let (message, signature) = buffer[..len]
            .split_last_chunk::<SIGNATURE_BYTES>()
            .ok_or(TicketCodeError::Malformed)?;
        let (&first, body) = message.split_first().ok_or(TicketCodeError::Malformed)?;
        let names_region = match first {
            TICKET_FIRST_BYTE => true,
            TICKET_WITHOUT_REGION_FIRST_BYTE => false,
            _ => return Err(TicketCodeError::UnknownVersion),
        };
        if !keys.iter().any(|key| key.has_signed(message, signature)) {
            return Err(TicketCodeError::Forged);
        }
        Self::read(body, names_region).ok_or(TicketCodeError::Contents)
    }

    fn read(body: &[u8], names_region: bool) -> Option<TicketCode> {
        let mut reader = Reader::new(body);
        let ticket = Uuid::from_bytes(reader.array()?);
        let holder = reader.array()?;
        let concert = ConcertName::new(reader.short()?).ok()?;
        let tier = TierName::new(reader.short()?).ok()?;
        let region = match names_region {
            true => Some(RegionName::new(reader.short()?).ok()?),
            false => None,
        };
        reader.end()?;
        Some(TicketCode { region, ticket, concert, tier, holder })
    }
}
