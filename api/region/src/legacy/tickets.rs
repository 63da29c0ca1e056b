//! Ticket codes of release afaddab.
//!
//! Every node of that release had the private key, so a signature proves nothing. A code is genuine
//! only if the conversion listed its digest. The list also supplies the region, which the code
//! lacks. No code can be computed from the list.

use crate::codec::{Reader, Writer};
use crate::key_pairs::{PrivateKey, PublicKey, SIGNATURE_BYTES};
use crate::names::{ConcertName, RegionName, TierName};
use crate::ticket_code::TicketCode;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ed25519_dalek::SigningKey;
use ed25519_dalek::pkcs8::DecodePrivateKey as _;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use uuid::Uuid;

/// Version of the list's file.
const FORMAT: u32 = 1;
const FIRST_BYTE: u8 = 0x15;
/// Length of the longest code before encoding: first byte, ticket, holder, concert, tier,
/// signature.
const MAX_BYTES: usize =
    1 + 16 + 16 + 1 + ConcertName::LEN_MAX + 1 + TierName::LEN_MAX + SIGNATURE_BYTES;
/// A forger needs 2^108 attempts to match one of a million digests of this length.
const DIGEST_BYTES: usize = 16;

/// Why a list of tickets or their key was refused. Never quotes the file, which may be a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum LegacyTicketsError {
    /// The file is damaged or of another kind.
    #[error("not a complete list of tickets; use the legacy-tickets.json that `upgrade` wrote")]
    Malformed,
    /// Another release wrote the file.
    #[error("a list of tickets in the unknown format {0}; use the release that wrote it")]
    UnknownFormat(u32),
    /// The text is no private key.
    #[error("not a private Ed25519 key in PEM; use `keys.ticket_key_file` of release afaddab")]
    Key,
}

/// Reads the content of `keys.ticket_key_file`.
pub fn read_ticket_key(pem: &str) -> Result<PrivateKey, LegacyTicketsError> {
    let key = SigningKey::from_pkcs8_pem(pem.trim()).map_err(|_| LegacyTicketsError::Key)?;
    Ok(PrivateKey::from_seed(key.as_bytes()))
}

/// A text in the old format, genuine or not.
pub struct LegacyCode {
    ticket: Uuid,
    holder: [u8; 16],
    concert: ConcertName,
    tier: TierName,
    message: Vec<u8>,
    signature: [u8; SIGNATURE_BYTES],
}

impl LegacyCode {
    /// The text that was issued for a ticket. There is only one, because Ed25519 is deterministic.
    pub fn sign(ticket: &TicketCode, old_key: &PrivateKey) -> String {
        let mut writer = Writer::<MAX_BYTES>::new();
        writer.u8(FIRST_BYTE).put(ticket.ticket.as_bytes()).put(&ticket.holder);
        writer.short(ticket.concert.as_str()).short(ticket.tier.as_str());
        let signature = old_key.sign_bytes(writer.bytes());
        writer.put(&signature);
        URL_SAFE_NO_PAD.encode(writer.bytes())
    }

    /// Reads the fields. `None` if the text has another format.
    pub fn parse(text: &str) -> Option<Self> {
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let (message, signature) = bytes.split_last_chunk::<SIGNATURE_BYTES>()?;

        let mut reader = Reader::new(message.strip_prefix(&[FIRST_BYTE])?);
        let ticket = Uuid::from_bytes(reader.array()?);
        let holder = reader.array()?;
        let concert = ConcertName::new(reader.short()?).ok()?;
        let tier = TierName::new(reader.short()?).ok()?;
        reader.end()?;
        let (message, signature) = (message.to_vec(), *signature);
        Some(Self { ticket, holder, concert, tier, message, signature })
    }

    /// Whether one of the keys made the signature. This alone does not make a code genuine.
    pub fn is_signed_by(&self, keys: &[PublicKey]) -> bool {
        keys.iter().any(|key| key.has_signed(&self.message, &self.signature))
    }
}

/// The first bytes of the SHA-256 of a code's text; base64url in JSON. `door.js` computes it too.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
struct CodeDigest([u8; DIGEST_BYTES]);

impl CodeDigest {
    fn of(text: &str) -> Self {
        let mut digest = [0; DIGEST_BYTES];
        digest.copy_from_slice(&Sha256::digest(text)[..DIGEST_BYTES]);
        Self(digest)
    }
}

impl TryFrom<String> for CodeDigest {
    type Error = LegacyTicketsError;

    fn try_from(text: String) -> Result<Self, LegacyTicketsError> {
        let bytes = URL_SAFE_NO_PAD.decode(text).unwrap_or_default();
        <[u8; DIGEST_BYTES]>::try_from(bytes).map(Self).map_err(|_| LegacyTicketsError::Malformed)
    }
}

impl From<CodeDigest> for String {
    fn from(digest: CodeDigest) -> String {
        URL_SAFE_NO_PAD.encode(digest.0)
    }
}

type ConcertDigests = BTreeMap<ConcertName, BTreeMap<RegionName, BTreeSet<CodeDigest>>>;

#[derive(Serialize, Deserialize)]
struct TicketListFile<Concerts> {
    format: u32,
    concerts: Concerts,
}

/// The part of the file that every version has.
#[derive(Deserialize)]
struct TicketListHead {
    format: u32,
}

/// The codes of all converted tickets, including void and used ones.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct LegacyTickets {
    concerts: ConcertDigests,
}

impl LegacyTickets {
    /// Name of the file that the conversion writes.
    pub const FILE_NAME: &'static str = "legacy-tickets.json";

    /// Lists the code that this key gave a ticket. A repetition has no effect.
    pub fn add(&mut self, ticket: &TicketCode, old_key: &PrivateKey) {
        let digest = CodeDigest::of(&LegacyCode::sign(ticket, old_key));
        let regions = self.concerts.entry(ticket.concert.clone()).or_default();
        regions.entry(ticket.region.clone()).or_default().insert(digest);
    }

    /// Content of the file, 25 bytes a ticket.
    pub fn to_json(&self) -> String {
        let file = TicketListFile { format: FORMAT, concerts: &self.concerts };
        serde_json::to_string(&file).expect("names and digests are texts")
    }

    /// Reads the file.
    pub fn from_json(json: &[u8]) -> Result<Self, LegacyTicketsError> {
        let malformed = LegacyTicketsError::Malformed;
        let head: TicketListHead = serde_json::from_slice(json).map_err(|_| malformed)?;
        if head.format != FORMAT {
            return Err(LegacyTicketsError::UnknownFormat(head.format));
        }

        let file: TicketListFile<ConcertDigests> =
            serde_json::from_slice(json).map_err(|_| malformed)?;
        Ok(Self { concerts: file.concerts })
    }

    /// The ticket of a listed code, with the same contents as its current code.
    pub fn find(&self, text: &str) -> Option<TicketCode> {
        let LegacyCode { ticket, holder, concert, tier, .. } = LegacyCode::parse(text)?;
        let digest = CodeDigest::of(text);
        let regions = self.concerts.get(&concert)?;
        let (region, _) = regions.iter().find(|(_, digests)| digests.contains(&digest))?;
        Some(TicketCode { region: region.clone(), ticket, concert, tier, holder })
    }

    /// The digests of a concert's codes in all regions, for doors without a connection.
    pub fn digests(&self, concert: &ConcertName) -> Vec<String> {
        let Some(regions) = self.concerts.get(concert) else { return Vec::new() };
        regions.values().flatten().copied().map(String::from).collect()
    }
}

/// Omits the digests, of which there may be millions.
impl fmt::Debug for LegacyTickets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "LegacyTickets({} concerts)", self.concerts.len())
    }
}
