//! Ticket codes: the signed text in a ticket's QR code. Door staff can check it with a public key
//! and without a connection.
//!
//! A valid signature proves that the ticket was issued. Whether it is void or was used, only the
//! region that sold it knows. The code names that region, so that every region can ask it.

use crate::codec::{Reader, Writer};
use crate::key_pairs::{PrivateKey, PublicKey, SIGNATURE_BYTES};
use crate::names::{ConcertName, RegionName, TierName};
use crate::seal::TICKET_FIRST_BYTE;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use std::collections::BTreeMap;
use uuid::Uuid;

/// Contents of a ticket code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TicketCode {
    /// Region that sold the ticket.
    pub region: RegionName,
    /// Id of the ticket.
    pub ticket: Uuid,
    /// Concert that it admits to.
    pub concert: ConcertName,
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

/// A decoded text whose signature was not checked yet.
struct SignedCode<'a> {
    /// First byte and body.
    message: &'a [u8],
    body: &'a [u8],
    signature: &'a [u8; SIGNATURE_BYTES],
}

impl<'a> SignedCode<'a> {
    fn decode(text: &str, buffer: &'a mut [u8]) -> Result<Self, TicketCodeError> {
        let malformed = TicketCodeError::Malformed;
        let len = URL_SAFE_NO_PAD.decode_slice(text, buffer).map_err(|_| malformed)?;
        let (message, signature) = buffer[..len].split_last_chunk().ok_or(malformed)?;
        let (&first, body) = message.split_first().ok_or(malformed)?;
        if first != TICKET_FIRST_BYTE {
            return Err(TicketCodeError::UnknownVersion);
        }
        Ok(Self { message, body, signature })
    }
}

impl TicketCode {
    /// Length of the longest code in characters.
    pub const TEXT_MAX: usize = MAX_BYTES.div_ceil(3) * 4;

    /// Signs the code. The same ticket always gets the same text, because Ed25519 is deterministic.
    pub fn sign(&self, signer: &PrivateKey) -> String {
        let mut writer = Writer::<MAX_BYTES>::new();
        writer.u8(TICKET_FIRST_BYTE).put(self.ticket.as_bytes()).put(&self.holder);
        writer.short(self.concert.as_str()).short(self.tier.as_str()).short(self.region.as_str());
        let signature = signer.sign_bytes(writer.bytes());
        writer.put(&signature);
        URL_SAFE_NO_PAD.encode(writer.bytes())
    }

    /// Checks the signature with each key, then reads the fields. `keys`: the current key and older
    /// ones, because tickets are sold long before the concert.
    pub fn verify(text: &str, keys: &[PublicKey]) -> Result<TicketCode, TicketCodeError> {
        let mut buffer = [0; MAX_BYTES];
        let SignedCode { message, body, signature } = SignedCode::decode(text, &mut buffer)?;
        if !keys.iter().any(|key| key.has_signed(message, signature)) {
            return Err(TicketCodeError::Forged);
        }
        Self::read(body).ok_or(TicketCodeError::Contents)
    }

    /// Like [`Self::verify`], with only the keys of the region that the code names.
    pub fn verify_issuer(
        text: &str,
        keys: &BTreeMap<RegionName, Vec<PublicKey>>,
    ) -> Result<TicketCode, TicketCodeError> {
        let mut buffer = [0; MAX_BYTES];
        let claimed = Self::read(SignedCode::decode(text, &mut buffer)?.body);
        let keys = claimed.and_then(|claimed| keys.get(&claimed.region));
        Self::verify(text, keys.ok_or(TicketCodeError::Forged)?)
    }

    fn read(body: &[u8]) -> Option<TicketCode> {
        let mut reader = Reader::new(body);
        let ticket = Uuid::from_bytes(reader.array()?);
        let holder = reader.array()?;
        let concert = ConcertName::new(reader.short()?).ok()?;
        let tier = TierName::new(reader.short()?).ok()?;
        let region = RegionName::new(reader.short()?).ok()?;
        reader.end()?;
        Some(TicketCode { region, ticket, concert, tier, holder })
    }
}
