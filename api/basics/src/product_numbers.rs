//! Numbers of what a buyer can buy, and their bytes in reservation ids and queue entries.
//!
//! A number up to 127 is one byte, so a list of tiers is the list of their numbers. A higher one is
//! two bytes of seven bits each, the higher first, and both have the top bit set. A reader that
//! knows only tiers therefore takes neither for a tier.

/// Number of a tier (from 0), a pass (from 64) or a train's trip over several legs (from 128).
pub type ProductNo = u16;

/// Number of a concert's first pass.
pub const FIRST_PASS: ProductNo = 64;
/// Number of a train's first trip over several legs.
pub const FIRST_TRIP: ProductNo = 128;

const TOP_BIT: u8 = 0x80;

/// The numbers in a packed list. Ends before an incomplete number.
#[inline]
pub fn unpack_products(bytes: &[u8]) -> impl Iterator<Item = ProductNo> + Clone + '_ {
    let mut rest = bytes.iter().copied();
    std::iter::from_fn(move || {
        let first = rest.next()?;
        if first < TOP_BIT {
            return Some(ProductNo::from(first));
        }
        let second = rest.next()?;
        Some((ProductNo::from(first & !TOP_BIT) << 7) | ProductNo::from(second & !TOP_BIT))
    })
}

/// The bytes of a list of numbers below 16,384.
pub fn pack_products<C: FromIterator<u8>>(numbers: impl IntoIterator<Item = ProductNo>) -> C {
    numbers.into_iter().flat_map(bytes_of).collect()
}

/// Whether [`pack_products`] can have written these bytes.
pub fn is_packed(bytes: &[u8]) -> bool {
    bytes.is_ascii() || unpack_products(bytes).flat_map(bytes_of).eq(bytes.iter().copied())
}

#[inline]
fn bytes_of(number: ProductNo) -> impl Iterator<Item = u8> {
    if number < ProductNo::from(TOP_BIT) {
        return [number as u8, 0].into_iter().take(1);
    }
    [(number >> 7) as u8 | TOP_BIT, number as u8 | TOP_BIT].into_iter().take(2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_numbers_above_127_take_two_bytes() {
        let packed: Vec<u8> = pack_products([0, 127, 128, 640, 5]);
        assert_eq!(packed, [0, 127, 0x81, 0x80, 0x85, 0x80, 5]);
    }

    #[test]
    fn every_number_is_read_as_it_was_written() {
        let packed: Vec<u8> = pack_products(0..16_384);
        assert!(is_packed(&packed));
        assert!(unpack_products(&packed).eq(0..16_384));
    }

    #[test]
    fn a_number_has_only_one_form() {
        for bytes in [&[0x81_u8][..], &[3, 0x81], &[0x81, 3], &[0x80, 0x83]] {
            assert!(!is_packed(bytes), "{bytes:?}");
        }
    }
}
