//! The modules of a QR code, the same as those of [`QrCode::new`].
//!
//! That function spends most of its time rating the eight masks module by module. Here each row
//! and column is one integer. The crate fast_qr takes four times as long for a ticket's code.

use qrcode::canvas::{Canvas, MaskPattern};
use qrcode::{Color, EcLevel, QrCode, QrResult, bits, ec};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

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

/// Widest code whose lines fit into an integer.
const WIDTH_MAX: usize = u128::BITS as usize;

/// For each width, the modules that each mask inverts. They do not depend on the data.
static MASK_LINES: [OnceLock<[Vec<u128>; 8]>; WIDTH_MAX + 1] =
    [const { OnceLock::new() }; WIDTH_MAX + 1];

/// Codes that are kept between the PDF file and the pictures of a mail: four for each of the most
/// mails in progress, about a megabyte.
const RECENT_MAX: usize = 256;

/// The latest codes with their texts, the newest first.
static RECENT: Mutex<VecDeque<(String, Arc<QrSymbol>)>> = Mutex::new(VecDeque::new());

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
        if width > WIDTH_MAX {
            return Ok(Self { width, modules: QrCode::with_bits(bits, EcLevel::M)?.into_colors() });
        }

        let (data, correction) = ec::construct_codewords(&bits.into_bytes(), version, EcLevel::M)?;
        let mut canvas = Canvas::new(version, EcLevel::M);
        canvas.draw_all_functional_patterns();
        canvas.draw_data(&data, &correction);

        let unmasked = read_lines(canvas.clone(), width);
        let mask_lines = MASK_LINES[width].get_or_init(|| {
            MASKS.map(|mask| {
                let mut masked = canvas.clone();
                masked.apply_mask(mask);
                invert(&read_lines(masked, width), &unmasked)
            })
        });
        let best = (0..MASKS.len()).min_by_key(|&at| rate(&invert(&unmasked, &mask_lines[at])));
        canvas.apply_mask(MASKS[best.unwrap_or(0)]);
        Ok(Self { width, modules: canvas.into_colors() })
    }

    /// Like [`Self::new`], but reuses a recent result, because a mail has each code twice.
    pub(crate) fn shared(text: &str) -> QrResult<Arc<Self>> {
        let recent = || RECENT.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, symbol)) = recent().iter().find(|(known, _)| known == text) {
            return Ok(symbol.clone());
        }

        let symbol = Arc::new(Self::new(text)?);
        let mut recent = recent();
        recent.truncate(RECENT_MAX - 1);
        recent.push_front((text.to_owned(), symbol.clone()));
        Ok(symbol)
    }

    /// Closed polygons, as corners `[x, y]`, that enclose the dark modules by the even-odd rule.
    /// They have half as many corners as a rectangle for each run.
    pub(crate) fn outlines(&self) -> Vec<Vec<[usize; 2]>> {
        // The corners of a row form pairs, each joined by an edge. So do those of a column.
        let mut corners: Vec<[usize; 2]> = Vec::new();
        let mut column_partners: Vec<usize> = Vec::new();
        let mut unpaired: Vec<Option<usize>> = vec![None; self.width + 1];
        for y in 0..=self.width {
            let mut is_edge = false;
            for (x, unpaired) in unpaired.iter_mut().enumerate() {
                let is_dark_above = y > 0 && self.is_dark(x, y - 1);
                if is_edge == (self.is_dark(x, y) != is_dark_above) {
                    continue;
                }
                is_edge = !is_edge;
                column_partners.push(corners.len());
                match unpaired.take() {
                    Some(above) => column_partners.swap(above, corners.len()),
                    None => *unpaired = Some(corners.len()),
                }
                corners.push([x, y]);
            }
        }

        let (mut outlines, mut is_pair_drawn) = (Vec::new(), vec![false; corners.len() / 2]);
        for first in (0..corners.len()).step_by(2) {
            let (mut outline, mut at) = (Vec::new(), first);
            while !std::mem::replace(&mut is_pair_drawn[at / 2], true) {
                outline.extend_from_slice(&[corners[at], corners[at ^ 1]]);
                at = column_partners[at ^ 1];
            }
            if !outline.is_empty() {
                outlines.push(outline);
            }
        }
        outlines
    }

    fn is_dark(&self, x: usize, y: usize) -> bool {
        x < self.width && y < self.width && matches!(self.modules[y * self.width + x], Color::Dark)
    }
}

/// The rows and then the columns, with a set bit for each dark module.
fn read_lines(canvas: Canvas, width: usize) -> Vec<u128> {
    let (mut rows, mut columns) = (Vec::new(), vec![0_u128; width]);
    for modules in canvas.into_colors().chunks(width) {
        let mut row = 0_u128;
        for (module, column) in modules.iter().zip(&mut columns) {
            let bit = u128::from(matches!(module, Color::Dark));
            row = (row << 1) | bit;
            *column = (*column << 1) | bit;
        }
        rows.push(row);
    }
    [rows, columns].concat()
}

fn invert(lines: &[u128], inverted: &[u128]) -> Vec<u128> {
    lines.iter().zip(inverted).map(|(line, inverted)| line ^ inverted).collect()
}

/// The penalty for what disturbs a scanner: long runs, blocks of one colour, patterns like those in
/// the corners, and an excess of one colour.
fn rate(lines: &[u128]) -> u32 {
    let width = lines.len() / 2;
    let equals_next = |line: u128| !(line ^ (line >> 1)) & ((1_u128 << (width - 1)) - 1);

    let mut penalty = 0;
    for &line in lines {
        penalty += run_penalty(equals_next(line)) + 40 * count_finder_patterns(line);
    }
    for pair in lines[..width].windows(2) {
        let blocks = equals_next(pair[0]) & equals_next(pair[1]) & !(pair[0] ^ pair[1]);
        penalty += 3 * blocks.count_ones();
    }
    let dark: u32 = lines[..width].iter().map(|row| row.count_ones()).sum();
    penalty + (dark * 200 / (width * width) as u32).abs_diff(100)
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
    fn the_outlines_enclose_exactly_the_dark_modules() {
        let symbol = QrSymbol::new("a code of medium length").unwrap();
        let mut filled = vec![Color::Light; symbol.modules.len()];
        for outline in symbol.outlines() {
            for (index, &[x, y]) in outline.iter().enumerate() {
                // A vertical edge inverts all modules to its left.
                let [next_x, next_y] = outline[(index + 1) % outline.len()];
                assert_ne!(x == next_x, y == next_y);
                for row in y.min(next_y)..y.max(next_y) {
                    for module in &mut filled[row * symbol.width..][..x] {
                        *module = !*module;
                    }
                }
            }
        }
        assert_eq!(filled, symbol.modules);
    }

    #[test]
    fn a_recent_code_is_computed_once() {
        let [first, other, again] = ["a", "b", "a"].map(|text| QrSymbol::shared(text).unwrap());
        assert!(Arc::ptr_eq(&first, &again) && first.modules != other.modules);
    }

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
