//! Passes: with them a region proves to another one that a request comes from a region.
//!
//! Signed with the keys that all regions have, and valid for minutes. A pass lets a region check a
//! ticket for its door staff and ask how many tickets a buyer has.

use crate::codec::{Reader, U48_MAX};
use crate::keys::KeyRing;
use crate::limits;
use crate::names::RegionName;
use crate::seal::{self, HEAD_BYTES, Kind, TAG_BYTES};
use crate::session::TokenError;

/// Contents of a pass.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerPass {
    /// The region that asks.
    pub region: RegionName,
    /// When the pass ends, milliseconds since 1970.
    pub expires_at_ms: u64,
}

/// Head, time, region, tag.
const MAX_BYTES: usize = HEAD_BYTES + 6 + 1 + RegionName::LEN_MAX + TAG_BYTES;

impl PeerPass {
    /// A pass for a request that is sent now.
    pub fn new(region: RegionName, now_ms: u64) -> PeerPass {
        PeerPass { region, expires_at_ms: now_ms.saturating_add(limits::PEER_PASS_MS) }
    }

    /// Signs with the ring's current key. Times past 48 bits are cut to it.
    pub fn sign(&self, ring: &KeyRing) -> String {
        let mut writer = seal::begin::<MAX_BYTES>(Kind::PeerPass, ring);
        writer.u48(self.expires_at_ms.min(U48_MAX)).short(self.region.as_str());
        seal::finish(Kind::PeerPass, ring, writer)
    }

    /// Checks the signature, in constant time, then reads, then compares with the time.
    pub fn verify(text: &str, ring: &KeyRing, now_ms: u64) -> Result<PeerPass, TokenError> {
        let mut buffer = [0; MAX_BYTES];
        let body = seal::open(Kind::PeerPass, text, ring, &mut buffer)?;
        let pass = Self::read(body).ok_or(TokenError::Contents)?;
        if now_ms < pass.expires_at_ms { Ok(pass) } else { Err(TokenError::Expired) }
    }

    fn read(body: &[u8]) -> Option<PeerPass> {
        let mut reader = Reader::new(body);
        let expires_at_ms = reader.u48()?;
        let region = RegionName::new(reader.short()?).ok()?;
        reader.end()?;
        Some(PeerPass { region, expires_at_ms })
    }
}
