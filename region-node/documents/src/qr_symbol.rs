//! The modules of a QR code, the same as those of [`QrCode::new`]. Pure.
//!
//! That function spends most of its time rating the eight masks module by module. Here each row
//! and column is one integer.

use qrcode::canvas::{Canvas, MaskPattern};
use qrcode::{Color, EcLevel, QrCode, QrResult, bits, ec};

const MASKS: [MaskPattern; 8] = [
    MaskPattern::Checkerboard,
    MaskPattern::HorizontalLines,
    MaskPattern::VerticalLines,
    MaskPattern::DiagonalLines,
    MaskPattern::LargeCheckerboard,
    MaskPattern::Fields,
    MaskPattern::Diamonds,
    MaskPattern::Meadow,
];

/// A QR code without its white border.
pub struct QrSymbol {
    /// Modules in each row.
    pub width: usize,
    /// Row by row, from the top.
    pub modules: Vec<Color>,
}

impl QrSymbol {
    /// Encodes a text with medium error correction.
    pub fn new(text: &str) -> QrResult<Self> {
        let bits = bits::encode_auto(text.as_bytes(), EcLevel::M)?;
        let version = bits.version();
        let width = usize::from(version.width().unsigned_abs());
        if width > u128::BITS as usize {
            return Ok(Self { width, modules: QrCode::with_bits(bits, EcLevel::M)?.into_colors() });
        }

        let (data, correction) = ec::construct_codewords(&bits.into_bytes(), version, EcLevel::M)?;
        let mut unmasked = Canvas::new(version, EcLevel::M);
        unmasked.draw_all_functional_patterns();
        unmasked.draw_data(&data, &correction);

        let candidates = MASKS.into_iter().map(|mask| {
            let mut canvas = unmasked.clone();
            canvas.apply_mask(mask);
            Self { width, modules: canvas.into_colors() }
        });
        Ok(candidates.min_by_key(Self::penalty).expect("there are eight masks"))
    }

    /// Rates what disturbs a scanner: long runs, blocks of one colour, patterns like those in the
    /// corners, and an excess of one colour.
    fn penalty(&self) -> u32 {
        let (mut rows, mut columns) = (Vec::new(), vec![0_u128; self.width]);
        for modules in self.modules.chunks(self.width) {
            let mut row = 0_u128;
            for (module, column) in modules.iter().zip(&mut columns) {
                let bit = u128::from(matches!(module, Color::Dark));
                row = (row << 1) | bit;
                *column = (*column << 1) | bit;
            }
            rows.push(row);
        }
        let equals_next = |line: u128| !(line ^ (line >> 1)) & ((1_u128 << (self.width - 1)) - 1);

        let mut penalty = 0;
        for &line in rows.iter().chain(&columns) {
            penalty += run_penalty(equals_next(line)) + 40 * count_finder_patterns(line);
        }
        for pair in rows.windows(2) {
            let blocks = equals_next(pair[0]) & equals_next(pair[1]) & !(pair[0] ^ pair[1]);
            penalty += 3 * blocks.count_ones();
        }
        let dark: u32 = rows.iter().map(|row| row.count_ones()).sum();
        penalty + (dark * 200 / self.modules.len() as u32).abs_diff(100)
    }
}

/// A run of five or more equal modules costs its length less two. `equal` marks each module that
/// equals the next.
fn run_penalty(equal: u128) -> u32 {
    let fives = equal & (equal >> 1) & (equal >> 2) & (equal >> 3);
    let runs = fives & !(fives >> 1);
    fives.count_ones() + 2 * runs.count_ones()
}

/// Counts the pattern `1011101` with four light modules on at least one side.
fn count_finder_patterns(line: u128) -> u32 {
    let dark = line & (line >> 2) & (line >> 3) & (line >> 4) & (line >> 6);
    let patterns = dark & !(line >> 1) & !(line >> 5);
    let dark_before = (line << 1) | (line << 2) | (line << 3) | (line << 4);
    let dark_after = (line >> 7) | (line >> 8) | (line >> 9) | (line >> 10);
    (patterns & !(dark_before & dark_after)).count_ones()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_modules_are_those_that_the_crate_chooses() {
        // The last two are just below and above 128 modules.
        for length in (0..300_usize).step_by(7).chain([1_100, 1_150]) {
            let letter = |at: usize| char::from(b'a' + ((at * at + length) % 251 % 26) as u8);
            let text: String = (0..length).map(letter).collect();
            let (symbol, expected) = (QrSymbol::new(&text).unwrap(), QrCode::new(&text).unwrap());
            assert_eq!(symbol.width, expected.width());
            assert!(symbol.modules == expected.into_colors(), "{text}");
        }
    }
}
