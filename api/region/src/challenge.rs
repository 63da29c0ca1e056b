//! Proof-of-work challenges: a signed nonce that contains its difficulty and expiry, and the check
//! of a solution.
//!
//! Nothing is stored here. The caller must record used nonces until they expire, so that each one
//! works once.

use crate::codec::Reader;
use crate::keys::KeyRing;
use crate::limits;
use crate::seal::{self, HEAD_BYTES, SealError, SealKind, TAG_BYTES};
use common_api::{Code, Problem};
use sha2::{Digest as _, Sha256};

/// Contents of a nonce.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Challenge {
    /// 16 random bytes.
    pub random: [u8; 16],
    /// Leading zero bits that a solution needs, at most [`limits::DIFFICULTY_BITS_MAX`].
    pub difficulty_bits: u8,
    /// Expiry, milliseconds since 1970.
    pub expires_at_ms: u64,
}

/// Why a solution was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ChallengeError {
    /// The nonce is malformed or its signature is wrong.
    #[error("nonce: {0}")]
    Seal(#[from] SealError),
    /// The signature is right, but a field is out of bounds.
    #[error("nonce: correctly signed, but out of bounds")]
    Contents,
    /// The nonce has expired.
    #[error("nonce: expired")]
    Expired,
    /// The solution is longer than [`limits::SOLUTION_MAX_BYTES`].
    #[error("solution: too long")]
    TooLong,
    /// The hash has too few leading zero bits.
    #[error("solution: the hash has too few leading zero bits")]
    Wrong,
}

impl From<ChallengeError> for Problem {
    fn from(error: ChallengeError) -> Self {
        Self::new(Code::InvalidRequest, format!("challenge.{error}"))
    }
}

const MAX_BYTES: usize = HEAD_BYTES + 16 + 1 + 6 + TAG_BYTES;

impl Challenge {
    /// Signs the challenge. The result is the nonce.
    pub fn sign(&self, ring: &KeyRing) -> String {
        let mut writer = seal::begin::<MAX_BYTES>(SealKind::Challenge, ring);
        writer.put(&self.random).u8(self.difficulty_bits).u48(self.expires_at_ms);
        seal::finish(SealKind::Challenge, ring, writer)
    }

    /// Checks nonce and solution. The caller must then check that the nonce was not used before.
    pub fn check(
        nonce: &str,
        solution: &str,
        ring: &KeyRing,
        now_ms: u64,
    ) -> Result<Challenge, ChallengeError> {
        if solution.len() > limits::SOLUTION_MAX_BYTES {
            return Err(ChallengeError::TooLong);
        }
        let mut buffer = [0; MAX_BYTES];
        let body = seal::open(SealKind::Challenge, nonce, ring, &mut buffer)?;
        let challenge = Self::read(body).ok_or(ChallengeError::Contents)?;
        if now_ms >= challenge.expires_at_ms {
            return Err(ChallengeError::Expired);
        }
        if is_solution(nonce, solution, challenge.difficulty_bits) {
            Ok(challenge)
        } else {
            Err(ChallengeError::Wrong)
        }
    }

    fn read(body: &[u8]) -> Option<Challenge> {
        let mut reader = Reader::new(body);
        let random = reader.array()?;
        let difficulty_bits = reader.u8()?;
        let expires_at_ms = reader.u48()?;
        reader.end()?;
        let in_bounds = difficulty_bits <= limits::DIFFICULTY_BITS_MAX;
        in_bounds.then_some(Challenge { random, difficulty_bits, expires_at_ms })
    }
}

/// Whether SHA-256(nonce + ":" + solution) begins with `difficulty_bits` zero bits.
pub fn is_solution(nonce: &str, solution: &str, difficulty_bits: u8) -> bool {
    let hash = Sha256::new().chain_update(nonce).chain_update(":").chain_update(solution);
    let hash: [u8; 32] = hash.finalize().into();
    let zero_bytes = hash.iter().take_while(|&&byte| byte == 0).count();
    let more_zero_bits = hash.get(zero_bytes).map_or(0, |byte| byte.leading_zeros() as usize);
    zero_bytes * 8 + more_zero_bits >= usize::from(difficulty_bits)
}
