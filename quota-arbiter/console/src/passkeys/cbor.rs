//! As much of CBOR (RFC 8949) as authenticators write: items of definite length, without tags.

use crate::limits::CBOR_DEPTH_MAX;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum CborItem<'a> {
    Integer(i128),
    Bytes(&'a [u8]),
    Text(&'a [u8]),
    Map(Vec<(Self, Self)>),
    /// An array or a simple value. No caller needs its content.
    Skipped,
}

impl<'a> CborItem<'a> {
    /// Takes one item from the start of `input`.
    pub(super) fn read(input: &mut &'a [u8]) -> Option<Self> {
        Self::read_nested(input, CBOR_DEPTH_MAX)
    }

    fn read_nested(input: &mut &'a [u8], depth_left: usize) -> Option<Self> {
        let depth_left = depth_left.checked_sub(1)?;
        let head = *input.split_off_first()?;
        let argument = match head & 31 {
            small @ 0..24 => u64::from(small),
            size @ 24..28 => {
                let bytes = input.split_off(..1 << (size - 24))?;
                bytes.iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte))
            }
            _ => return None,
        };

        let mut next = || Self::read_nested(input, depth_left);
        Some(match head >> 5 {
            0 => Self::Integer(argument.into()),
            1 => Self::Integer(-1 - i128::from(argument)),
            2 => Self::Bytes(input.split_off(..usize::try_from(argument).ok()?)?),
            3 => Self::Text(input.split_off(..usize::try_from(argument).ok()?)?),
            4 => (0..argument).try_fold(Self::Skipped, |array, _| next().map(|_| array))?,
            5 => Self::Map((0..argument).map(|_| next().zip(next())).collect::<Option<_>>()?),
            6 => return None,
            _ => Self::Skipped,
        })
    }

    /// The value of a key, if this is a map.
    pub(super) fn get(&self, key: &CborItem<'_>) -> Option<&Self> {
        let Self::Map(entries) = self else { return None };
        entries.iter().find(|(known, _)| known == key).map(|(_, value)| value)
    }

    pub(super) fn bytes(&self) -> Option<&'a [u8]> {
        if let Self::Bytes(bytes) = self { Some(bytes) } else { None }
    }
}
