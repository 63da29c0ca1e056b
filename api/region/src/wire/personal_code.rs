//! Computes and recognises the personal codes of a series. No code is stored.
//!
//! A code is 14 digits of Crockford's base 32, as `XXXXX-XXXXX-XXXX`: its number in 25 bits, and
//! the first 45 bits of the number's HMAC-SHA256. Sellers have sent codes to their buyers, so this
//! format never changes.

use crate::limits::CODES_PER_SERIES_MAX;
use crate::names::IdentityHash;
use crate::wire::{AccessCode, CodeSeries};
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;
use std::ops::Range;
use subtle::ConstantTimeEq as _;

const ALPHABET: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const DIGITS: usize = 14;
const DIGIT_BITS: usize = 5;
const DIGITS_PER_GROUP: usize = 5;
const SIGNATURE_BITS: usize = 45;
/// An identity has 7 bytes of the HMAC that the code does not show, this mark, and the number.
const IDENTITY_MARK: &[u8] = b"codes";
const MARK_BYTES: Range<usize> = 7..12;

impl IdentityHash {
    /// The number of the personal code that has this identity. `None` for the hash of a document,
    /// except for one in 2^47.
    pub fn code_number(self) -> Option<u32> {
        let number = u32::from_be_bytes(*self.0.last_chunk()?);
        (self.0[MARK_BYTES] == *IDENTITY_MARK && number <= CODES_PER_SERIES_MAX).then_some(number)
    }
}

/// A text that has the form of a personal code.
#[derive(Clone, Copy)]
pub(crate) struct TypedCode {
    pub(crate) number: u32,
    signature: u64,
}

impl TypedCode {
    /// Case, width, spaces and hyphens do not matter. `O` is read as 0, and `I` and `L` as 1.
    pub(crate) fn parse(typed: &str) -> Option<Self> {
        if typed.is_ascii() {
            return Self::from_digits(typed.as_bytes());
        }
        Self::from_digits(AccessCode::fold(typed).as_bytes())
    }

    fn from_digits(typed: &[u8]) -> Option<Self> {
        let (mut bits, mut length) = (0_u128, 0);
        for &byte in typed {
            // The alphabet lacks I, L, O and U.
            let value = match byte.to_ascii_uppercase() {
                digit @ b'0'..=b'9' => digit - b'0',
                letter @ b'A'..=b'H' => letter - b'A' + 10,
                letter @ b'J'..=b'K' => letter - b'J' + 18,
                letter @ b'M'..=b'N' => letter - b'M' + 20,
                letter @ b'P'..=b'T' => letter - b'P' + 22,
                letter @ b'V'..=b'Z' => letter - b'V' + 27,
                b'O' => 0,
                b'I' | b'L' => 1,
                b'U' | 128.. => return None,
                _ => continue,
            };
            bits = (bits << DIGIT_BITS) | u128::from(value);
            length += 1;
        }
        let number = (bits >> SIGNATURE_BITS) as u32;
        let signature = (bits % (1 << SIGNATURE_BITS)) as u64;
        (length == DIGITS).then_some(Self { number, signature })
    }
}

/// The secret of a series, prepared for many codes.
#[derive(Clone)]
pub struct SeriesKey {
    hmac: Hmac<Sha256>,
    count: u32,
}

impl SeriesKey {
    /// The bytes of the secret's text are the key.
    pub fn new(series: &CodeSeries) -> Self {
        let hmac = Hmac::<Sha256>::new_from_slice(series.secret.as_bytes());
        Self { hmac: hmac.expect("HMAC takes keys of any length"), count: series.count }
    }

    /// The code with this number, counted from 1.
    pub fn code(&self, number: u32) -> String {
        let (signature, _) = self.sign(number);
        let bits = (u128::from(number) << SIGNATURE_BITS) | u128::from(signature);
        let mut code = String::with_capacity(DIGITS + DIGITS / DIGITS_PER_GROUP);
        for position in 1..=DIGITS {
            let value = (bits >> (DIGIT_BITS * (DIGITS - position))) as usize % ALPHABET.len();
            code.push(char::from(ALPHABET[value]));
            if position == DIGITS_PER_GROUP || position == 2 * DIGITS_PER_GROUP {
                code.push('-');
            }
        }
        code
    }

    /// The number of a typed code, if it is one of this series. It may be revoked.
    pub fn number_of(&self, typed: &str) -> Option<u32> {
        let typed = TypedCode::parse(typed)?;
        self.verify(typed).map(|_| typed.number)
    }

    /// The identity under which the tickets of a code are counted. It does not reveal the code.
    pub fn identity(&self, number: u32) -> IdentityHash {
        self.sign(number).1
    }

    /// The number of the code that has this identity, if it is one of this series.
    pub(crate) fn number_of_identity(&self, identity: IdentityHash) -> Option<u32> {
        let number = identity.code_number()?;
        (self.identity(number) == identity).then_some(number)
    }

    /// The identity of a code of this series.
    pub(crate) fn verify(&self, typed: TypedCode) -> Option<IdentityHash> {
        let (signature, identity) = self.sign(typed.number);
        let is_signed = bool::from(signature.ct_eq(&typed.signature));
        (is_signed && (1..=self.count).contains(&typed.number)).then_some(identity)
    }

    fn sign(&self, number: u32) -> (u64, IdentityHash) {
        let number = number.to_be_bytes();
        let hash: [u8; 32] = self.hmac.clone().chain_update(number).finalize().into_bytes().into();
        let (mut first_bytes, mut identity) = ([0_u8; 8], [0_u8; 16]);
        first_bytes.copy_from_slice(&hash[..8]);
        identity.copy_from_slice(&hash[16..]);

        identity[MARK_BYTES].copy_from_slice(IDENTITY_MARK);
        identity[MARK_BYTES.end..].copy_from_slice(&number);
        (u64::from_be_bytes(first_bytes) >> (64 - SIGNATURE_BITS), IdentityHash(identity))
    }
}
