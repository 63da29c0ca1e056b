//! Text on the pages of a PDF file: fonts, widths and line breaks.
//!
//! Pure. A character that no font has is shown as an empty box.

use krilla::geom::Point;
use krilla::paint::{Fill, Paint, Stroke};
use krilla::surface::Surface;
use krilla::text::{Font, GlyphId, KrillaGlyph};
use skrifa::charmap::Charmap;
use skrifa::instance::{LocationRef, Size};
use skrifa::metrics::GlyphMetrics;
use skrifa::{FontRef, MetadataProvider as _};
use std::ops::Range;
use std::sync::LazyLock;

static REGULAR: LazyLock<FontFace> =
    LazyLock::new(|| FontFace::new(include_bytes!("../../web/fonts/Roboto-Regular.ttf")));
static BOLD: LazyLock<FontFace> =
    LazyLock::new(|| FontFace::new(include_bytes!("../../web/fonts/Roboto-Bold.ttf")));
static IDEOGRAPHS: LazyLock<FontFace> =
    LazyLock::new(|| FontFace::new(include_bytes!("../../web/fonts/DroidSansFallbackFull.ttf")));

/// Width of the outline that makes ideographs bold, as a share of the font size.
const BOLD_OUTLINE: f32 = 0.03;
/// Punctuation that never begins a line of Chinese text.
const NEVER_FIRST: &str = "、。，．：；！？）〉》」』】〕…—·";

struct FontFace {
    font: Font,
    glyphs: Charmap<'static>,
    metrics: GlyphMetrics<'static>,
}

impl FontFace {
    fn new(file: &'static [u8]) -> Self {
        let reference = FontRef::new(file).expect("the tests read every font");
        Self {
            font: Font::new(file.into(), 0).expect("the tests read every font"),
            glyphs: reference.charmap(),
            // Without a size, widths are in font units.
            metrics: reference.glyph_metrics(Size::unscaled(), LocationRef::default()),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FontWeight {
    Regular,
    Bold,
}

/// A glyph and its width as a share of the font size.
struct SizedGlyph {
    face: &'static FontFace,
    id: GlyphId,
    width: f32,
    text_range: Range<usize>,
}

/// Chooses font and glyph of each character.
fn shape(text: &str, weight: FontWeight) -> impl Iterator<Item = SizedGlyph> {
    let main = if weight == FontWeight::Bold { &*BOLD } else { &*REGULAR };
    text.char_indices().map(move |(at, letter)| {
        let find = |face: &'static FontFace| Some((face, face.glyphs.map(letter)?));
        let missing = (main, skrifa::GlyphId::NOTDEF);
        let (face, id) = find(main).or_else(|| find(&IDEOGRAPHS)).unwrap_or(missing);
        SizedGlyph {
            face,
            id: GlyphId::new(id.to_u32()),
            width: face.metrics.advance_width(id).unwrap_or_default() / face.font.units_per_em(),
            text_range: at..at + letter.len_utf8(),
        }
    })
}

/// Breaks a text into lines of at most this width, given as a multiple of the font size.
pub(super) fn break_lines(text: &str, weight: FontWeight, width_max: f32) -> Vec<&str> {
    let mut lines = Vec::new();
    let (mut start, mut width) = (0, 0.0);
    // The last place where the current line may end, and the width up to there.
    let mut possible_end = None;
    let mut previous = ' ';
    for glyph in shape(text, weight) {
        let at = glyph.text_range.start;
        let letter = text[at..].chars().next().unwrap_or(' ');
        if at > start && may_break(previous, letter) {
            possible_end = Some((at, width));
        }
        if width + glyph.width > width_max && !letter.is_whitespace() && at > start {
            let (end, end_width) = possible_end.take().unwrap_or((at, width));
            lines.push(text[start..end].trim());
            (start, width) = (end, width - end_width);
        }
        width += glyph.width;
        previous = letter;
    }
    lines.push(text[start..].trim());
    lines.retain(|line| !line.is_empty());
    lines
}

fn may_break(before: char, after: char) -> bool {
    let is_ideographic = |letter: char| ('\u{2e80}'..'\u{ffef}').contains(&letter);
    before.is_whitespace()
        || ((is_ideographic(before) || is_ideographic(after)) && !NEVER_FIRST.contains(after))
}

/// Writes a line whose baseline begins at `start`.
pub(super) fn draw_line(
    surface: &mut Surface<'_>,
    start: Point,
    text: &str,
    weight: FontWeight,
    size: f32,
    paint: Paint,
) {
    let glyphs: Vec<SizedGlyph> = shape(text, weight).collect();
    let mut x = start.x;
    for run in glyphs.chunk_by(|left, right| std::ptr::eq(left.face, right.face)) {
        let face = run[0].face;
        let first = run[0].text_range.start;
        let end = run[run.len() - 1].text_range.end;
        let placed: Vec<KrillaGlyph> = run
            .iter()
            .map(|glyph| {
                let range = glyph.text_range.start - first..glyph.text_range.end - first;
                KrillaGlyph::new(glyph.id, glyph.width, 0.0, 0.0, 0.0, range, None)
            })
            .collect();
        let is_thickened = weight == FontWeight::Bold && std::ptr::eq(face, &*IDEOGRAPHS);
        surface.set_fill(Some(Fill { paint: paint.clone(), ..Fill::default() }));
        surface.set_stroke(is_thickened.then(|| Stroke {
            paint: paint.clone(),
            width: size * BOLD_OUTLINE,
            ..Stroke::default()
        }));
        let point = Point::from_xy(x, start.y);
        surface.draw_glyphs(point, &placed, face.font.clone(), &text[first..end], size, false);
        x += size * run.iter().map(|glyph| glyph.width).sum::<f32>();
    }
    surface.set_stroke(None);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_break_between_words_and_between_ideographs() {
        let lines = |text: &'static str, width| break_lines(text, FontWeight::Regular, width);
        assert_eq!(lines("The Night Ferries", 100.0), ["The Night Ferries"]);
        assert_eq!(lines("The Night Ferries", 5.0), ["The Night", "Ferries"]);
        assert_eq!(lines("Donaudampfschifffahrt", 6.0), ["Donaudampf", "schifffahrt"]);
        // The comma stays with the character before it.
        assert_eq!(lines("今夜渡轮，明日灯火", 4.5), ["今夜渡", "轮，明日", "灯火"]);
        assert_eq!(lines("", 5.0), [""; 0]);
    }

    #[test]
    fn names_of_many_languages_have_glyphs() {
        for text in ["Dvořák Łódź Þór €", "Αθήνα", "Київ", "陶喆 鄧麗君 朱镕基", "きゃりーぱみゅ"]
        {
            assert!(shape(text, FontWeight::Bold).all(|glyph| glyph.id.to_u32() != 0), "{text}");
        }
    }
}
