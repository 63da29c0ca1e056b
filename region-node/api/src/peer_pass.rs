//! Passes: with them a region proves to another one that a request comes from a region.
//!
//! A pass lets a region check a ticket for its door staff and ask how many tickets a buyer has. It
//! is valid for minutes and names its receiver, who therefore cannot use it in a third region.

use crate::codec::{Reader, U48_MAX};
use crate::keys::KeyRing;
use crate::limits;
use crate::names::RegionName;
use crate::seal::{self, HEAD_BYTES, Kind, SealError, SignedText, TAG_BYTES};
use crate::session::TokenError;

/// Contents of a pass.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerPass {
    /// The region that asks.
    pub region: RegionName,
    /// The region that is asked. The receiver must compare it with its own name.
    pub to: RegionName,
    /// When the pass ends, milliseconds since 1970.
    pub expires_at_ms: u64,
}

/// Head, time, two regions, tag.
const MAX_BYTES: usize = HEAD_BYTES + 6 + 2 * (1 + RegionName::LEN_MAX) + TAG_BYTES;

impl PeerPass {
    /// A pass for a request that is sent now.
    pub fn new(region: RegionName, to: RegionName, now_ms: u64) -> PeerPass {
        let step_ms = now_ms - now_ms % limits::PEER_PASS_STEP_MS;
        PeerPass { region, to, expires_at_ms: step_ms.saturating_add(limits::PEER_PASS_MS) }
    }

    /// Signs with the ring's current key. Times past 48 bits are cut to it.
    pub fn sign(&self, ring: &KeyRing) -> String {
        let mut writer = seal::begin::<MAX_BYTES>(Kind::PeerPass, ring);
        writer.u48(self.expires_at_ms.min(U48_MAX)).short(self.region.as_str());
        writer.short(self.to.as_str());
        seal::finish(Kind::PeerPass, ring, writer)
    }

    /// Checks that the region that asks has signed the pass, and that it has not expired.
    pub fn verify(text: &str, ring: &KeyRing, now_ms: u64) -> Result<PeerPass, TokenError> {
        let mut buffer = [0; MAX_BYTES];
        let body = seal::open(Kind::PeerPass, text, ring, &mut buffer)?;
        let pass = Self::read(body).ok_or(TokenError::Contents)?;
        if SignedText::split(text).is_none_or(|signed| signed.signer != pass.region.as_str()) {
            return Err(SealError::Forged.into());
        }
        if now_ms < pass.expires_at_ms { Ok(pass) } else { Err(TokenError::Expired) }
    }

    fn read(body: &[u8]) -> Option<PeerPass> {
        let mut reader = Reader::new(body);
        let expires_at_ms = reader.u48()?;
        let region = RegionName::new(reader.short()?).ok()?;
        let to = RegionName::new(reader.short()?).ok()?;
        reader.end()?;
        Some(PeerPass { region, to, expires_at_ms })
    }
}
