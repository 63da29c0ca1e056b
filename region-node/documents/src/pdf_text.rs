//! Text on the pages of a PDF file: shaping, direction and line breaks.
//!
//! A symbol that no font has is left out. A letter that no font has is an empty box, because
//! leaving it out would change the word. Lengths are multiples of the font size.

use harfrust::{Buffer, BufferFlags, Direction};
use icu_properties::props::Script;
use icu_segmenter::options::{LineBreakOptions, LineBreakWordOption};
use icu_segmenter::{GraphemeClusterSegmenter, LineSegmenter};
use krilla::geom::Point;
use krilla::paint::{Fill, Paint, Stroke};
use krilla::surface::Surface;
use krilla::text::{GlyphId, KrillaGlyph};
use std::collections::HashMap;
use std::ops::Range;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};
use unicode_bidi::{BidiInfo, Level, ParagraphBidiInfo};

use crate::pdf_fonts::{FontFace, FontWeight, needs_glyph, own_script};
use crate::texts::PageLanguage;

/// Width of the outline that makes a regular font bold.
const BOLD_OUTLINE: f32 = 0.03;
/// Texts that stay shaped: a few megabytes. Most texts of a document are the same for all buyers.
const SHAPED_TEXTS_MAX: usize = 1_024;

/// Text, weight and tag of the language.
type ShapingKey = (String, FontWeight, String);

static SHAPED_TEXTS: LazyLock<Mutex<HashMap<ShapingKey, ShapedText>>> =
    LazyLock::new(Mutex::default);

/// A paragraph with its glyphs, at any size.
#[derive(Clone)]
pub(crate) struct ShapedText {
    text: String,
    weight: FontWeight,
    is_right_to_left: bool,
    /// In the order of reading.
    clusters: Arc<[GlyphCluster]>,
    /// Places in `text` at which a line may begin. Sorted.
    line_starts: Vec<usize>,
}

/// Glyphs that cannot be separated, such as a letter with its marks.
pub(crate) struct GlyphCluster {
    range: Range<usize>,
    face: &'static FontFace,
    level: Level,
    /// From left to right.
    glyphs: Vec<KrillaGlyph>,
    is_space: bool,
}

/// A part of a text with one font, script and direction.
struct UniformRun {
    range: Range<usize>,
    face: &'static FontFace,
    script: Script,
    level: Level,
}

impl ShapedText {
    pub(crate) fn new(text: &str, weight: FontWeight, language: &PageLanguage) -> Self {
        let known = || SHAPED_TEXTS.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (text.to_owned(), weight, language.tag.clone());
        if let Some(shaped) = known().get(&key) {
            return shaped.clone();
        }

        let shaped = Self::shape(text, weight, language);
        let mut known = known();
        if known.len() >= SHAPED_TEXTS_MAX {
            known.clear();
        }
        known.insert(key, shaped.clone());
        shaped
    }

    fn shape(text: &str, weight: FontWeight, language: &PageLanguage) -> Self {
        let text = text.replace(|c: char| c.is_whitespace() && c != '\u{a0}', " ");
        let directions = ParagraphBidiInfo::new(&text, None);
        let is_right_to_left = directions.paragraph_level.is_rtl();
        let runs = split_runs(&text, &directions.levels, weight, language);
        let mut clusters: Vec<_> = runs.iter().flat_map(|run| run.shape(&text)).collect();
        clusters.dedup_by(|next, previous| next.is_space && previous.is_space);

        // Korean has spaces, and reads better if its words stay whole.
        let mut options = LineBreakOptions::default();
        let is_korean = runs.iter().any(|run| run.script == Script::Hangul);
        options.word_option = is_korean.then_some(LineBreakWordOption::KeepAll);
        let line_starts = LineSegmenter::new_dictionary(options).segment_str(&text).collect();
        Self { text, weight, is_right_to_left, clusters: clusters.into(), line_starts }
    }

    /// Distance between two baselines. Many scripts stack marks above and below their letters.
    pub(crate) fn line_height(&self) -> f32 {
        let is_low = |script| [Script::Latin, Script::Greek, Script::Cyrillic].contains(&script);
        match self.weight {
            _ if !self.text.chars().filter_map(own_script).all(is_low) => 1.5,
            FontWeight::Bold => 1.15,
            FontWeight::Regular => 1.35,
        }
    }

    /// The parts between the places where a line may end, each with the space after it.
    fn words(&self) -> impl Iterator<Item = &[GlyphCluster]> {
        self.clusters.chunk_by(|left, right| {
            let mut between = left.range.end..=right.range.start;
            !between.any(|at| self.line_starts.binary_search(&at).is_ok())
        })
    }

    /// Width of the longest word.
    pub(crate) fn word_width_max(&self) -> f32 {
        self.words().map(|word| width(trim(word))).fold(0.0, f32::max)
    }

    /// Breaks the text into lines. Only a word that is longer than a line is divided.
    pub(crate) fn break_lines(&self, width_max: f32) -> Vec<&[GlyphCluster]> {
        let fits = |clusters: &[GlyphCluster]| width(trim(clusters)) <= width_max;
        // Most texts are one line, and need no search for words.
        let whole = trim(&self.clusters);
        if !whole.is_empty() && fits(whole) {
            return vec![whole];
        }

        let parts =
            self.words().flat_map(|word| word.chunks(if fits(word) { word.len() } else { 1 }));
        let (mut lines, mut line) = (Vec::new(), 0..0);
        for part in parts {
            if !fits(&self.clusters[line.start..line.end + part.len()]) {
                lines.push(trim(&self.clusters[line.clone()]));
                line.start = line.end;
            }
            line.end += part.len();
        }
        lines.push(trim(&self.clusters[line]));
        lines.retain(|line| !line.is_empty());
        lines
    }

    /// Writes a line at the side of `column` where its script begins. Lengths are in points.
    pub(crate) fn draw_line(
        &self,
        surface: &mut Surface<'_>,
        line: &[GlyphCluster],
        column: &Range<f32>,
        baseline: f32,
        size: f32,
        paint: &Paint,
    ) {
        let mut x =
            if self.is_right_to_left { column.end - size * width(line) } else { column.start };
        surface.set_fill(Some(Fill { paint: paint.clone(), ..Fill::default() }));
        for run in left_to_right(line).chunk_by(|left, right| std::ptr::eq(left.face, right.face)) {
            let face = run[0].face;
            let is_thickened = self.weight == FontWeight::Bold && face.weight != self.weight;
            surface.set_stroke(is_thickened.then(|| Stroke {
                paint: paint.clone(),
                width: size * BOLD_OUTLINE,
                ..Stroke::default()
            }));
            let glyphs: Vec<_> = run.iter().flat_map(|cluster| &cluster.glyphs).cloned().collect();
            let start = Point::from_xy(x, baseline);
            surface.draw_glyphs(start, &glyphs, face.font.clone(), &self.text, size, false);
            x += size * glyphs.iter().map(|glyph| glyph.x_advance).sum::<f32>();
        }
        surface.set_stroke(None);
    }
}

pub(crate) fn width(clusters: &[GlyphCluster]) -> f32 {
    clusters.iter().flat_map(|cluster| &cluster.glyphs).map(|glyph| glyph.x_advance).sum()
}

fn trim(clusters: &[GlyphCluster]) -> &[GlyphCluster] {
    let start = clusters.iter().position(|cluster| !cluster.is_space).unwrap_or(0);
    let end = clusters.iter().rposition(|cluster| !cluster.is_space).map_or(0, |last| last + 1);
    &clusters[start..end]
}

fn left_to_right(line: &[GlyphCluster]) -> Vec<&GlyphCluster> {
    let levels: Vec<Level> = line.iter().map(|cluster| cluster.level).collect();
    BidiInfo::reorder_visual(&levels).into_iter().map(|index| &line[index]).collect()
}

/// Chooses the font of each grapheme. `levels` has the direction of each byte.
fn split_runs(
    text: &str,
    levels: &[Level],
    weight: FontWeight,
    language: &PageLanguage,
) -> Vec<UniformRun> {
    let bounds: Vec<usize> = GraphemeClusterSegmenter::new().segment_str(text).collect();
    let mut script = text.chars().find_map(own_script).unwrap_or(Script::Common);
    let mut runs: Vec<UniformRun> = Vec::new();
    for range in bounds.array_windows().map(|&[start, end]| start..end) {
        let letters: Vec<char> = text[range.clone()].chars().filter(|&c| needs_glyph(c)).collect();
        let Some(&base) = letters.first() else { continue };
        script = own_script(base).unwrap_or(script);
        let face = FontFace::find(&letters, script, weight)
            .or_else(|| FontFace::find(&[base], script, weight))
            .or_else(|| base.is_alphanumeric().then(|| FontFace::main(weight)));
        let Some(face) = face else { continue };
        let face = if language.tag == "ja" { face.for_japanese(base, weight) } else { face };

        let level = levels[range.start];
        match runs.last_mut() {
            Some(run)
                if std::ptr::eq(run.face, face)
                    && (run.range.end, run.script, run.level) == (range.start, script, level) =>
            {
                run.range.end = range.end;
            }
            _ => runs.push(UniformRun { range, face, script, level }),
        }
    }
    runs
}

impl UniformRun {
    /// The clusters of this part of `text`, in the order of reading.
    fn shape(&self, text: &str) -> Vec<GlyphCluster> {
        let Self { face, level, .. } = *self;
        let mut buffer = Buffer::new();
        buffer.push_str(&text[self.range.clone()]);
        buffer.set_pre_context(&text[..self.range.start]);
        buffer.set_post_context(&text[self.range.end..]);
        buffer.set_flags(BufferFlags::REMOVE_DEFAULT_IGNORABLES);
        let direction =
            if level.is_rtl() { Direction::RightToLeft } else { Direction::LeftToRight };
        buffer.set_direction(direction);
        buffer.guess_segment_properties();
        let shaped = face.shape(buffer);

        // The sort is stable, so the glyphs of one cluster stay in their order from left to right.
        let mut placed: Vec<_> =
            shaped.glyph_infos().iter().zip(shaped.glyph_positions()).collect();
        placed.sort_by_key(|(glyph, _)| glyph.cluster);
        let groups = || placed.chunk_by(|left, right| left.0.cluster == right.0.cluster);
        let starts = || groups().map(|group| self.range.start + group[0].0.cluster as usize);
        let ranges = starts().zip(starts().skip(1).chain([self.range.end]));

        let scaled = |units: i32| units as f32 / face.font.units_per_em();
        let clusters = groups().zip(ranges).map(|(group, (start, end))| {
            let is_letter = text[start..end].starts_with(char::is_alphabetic) || group.len() == 1;
            let shown = group.iter().filter(|(glyph, _)| glyph.glyph_id != 0 || is_letter);
            let glyphs = shown.map(|(glyph, at)| {
                let [advance, x, y] = [at.x_advance, at.x_offset, at.y_offset].map(scaled);
                KrillaGlyph::new(GlyphId::new(glyph.glyph_id), advance, x, y, 0.0, start..end, None)
            });
            let is_space = &text[start..end] == " ";
            GlyphCluster { range: start..end, face, level, glyphs: glyphs.collect(), is_space }
        });
        clusters.filter(|cluster| !cluster.glyphs.is_empty()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    /// The characters of each line, from left to right.
    fn lines(text: &str, width: f32) -> Vec<String> {
        let shaped = ShapedText::new(text, FontWeight::Regular, &PageLanguage::all()[0]);
        let letters = |cluster: &GlyphCluster| &shaped.text[cluster.range.clone()];
        let lines = shaped.break_lines(width).into_iter();
        lines.map(|line| left_to_right(line).into_iter().map(letters).collect()).collect()
    }

    fn glyphs(text: &str) -> Vec<u32> {
        let clusters = ShapedText::new(text, FontWeight::Bold, &PageLanguage::all()[0]).clusters;
        let glyphs = clusters.iter().flat_map(|cluster| &cluster.glyphs);
        glyphs.map(|glyph| glyph.glyph_id.to_u32()).collect()
    }

    #[test]
    fn japanese_has_its_own_forms_of_ideographs_and_the_usual_latin_letters() {
        let [japanese, chinese] = ["ja", "zh-Hans"].map(|tag| {
            ShapedText::new("A直", FontWeight::Regular, PageLanguage::or_default(tag)).clusters
        });
        let is_same = |index: usize| std::ptr::eq(japanese[index].face, chinese[index].face);
        assert_eq!([0, 1].map(is_same), [true, false]);
    }

    #[test]
    fn lines_break_between_words_and_between_ideographs() {
        assert_eq!(lines("The Night Ferries", 100.0), ["The Night Ferries"]);
        assert_eq!(lines("The Night Ferries", 5.0), ["The Night", "Ferries"]);
        assert_eq!(lines("Donaudampfschifffahrt", 6.0), ["Donaudampf", "schifffahrt"]);
        // The comma stays with the character before it.
        assert_eq!(lines("今夜渡轮，明日灯火", 4.5), ["今夜渡", "轮，明日", "灯火"]);
        assert_eq!(lines("ราตรีดนตรี", 3.5), ["ราตรี", "ดนตรี"]);
        assert_eq!(lines("봄밤 콘서트", 4.0), ["봄밤", "콘서트"]);
        assert_eq!(lines("", 5.0), [""; 0]);
    }

    #[test]
    fn names_of_many_languages_have_glyphs() {
        let names = "Dvořák Łódź Þór € Αθήνα Київ 陶喆 鄧麗君 きゃりー 봄밤 الطرب שלום ดนตรี \
                     संगीत সঙ্গীত இசை සංගීත တေးဂီတ តន្ត្រី ດົນຕີ ሙዚቃ მუსიკა Երգ \
                     རོལ ދިވެހި ᏣᎳᎩ ᐃᓄᒃ ⵜⴰⵎ ߒߞߏ";
        for name in names.split(' ') {
            let glyphs = glyphs(name);
            assert!(!glyphs.is_empty() && !glyphs.contains(&0), "{name}: is Noto installed?");
        }
    }

    #[test]
    fn letters_are_joined_and_reordered_as_their_script_demands() {
        let (alone, joined) = (glyphs("ع"), glyphs("ععع"));
        assert!(joined.len() == 3 && !joined.contains(&alone[0]), "{joined:?}");
        assert_eq!(glyphs("कि")[1..], glyphs("क"), "the vowel stands before its consonant");
    }

    #[test]
    fn text_from_right_to_left_keeps_numbers_and_the_order_of_its_lines() {
        let [alef, bet, gimel] = ['\u{5d0}', '\u{5d1}', '\u{5d2}'];
        let text = format!("{alef}{bet} 2031 {gimel}");
        assert_eq!(lines(&text, 100.0), [format!("{gimel} 2031 {bet}{alef}")]);
        assert_eq!(lines(&text, 2.4), [format!("{bet}{alef}"), "2031".into(), gimel.into()]);
    }

    #[test]
    fn a_symbol_without_a_font_is_left_out() {
        assert_eq!(lines("Summer \u{50000} Party", 100.0), ["Summer Party"]);
        assert!(!glyphs("Summer 🎉 👍🏽 1️⃣ Party").contains(&0));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: RngSeed::Fixed(1),
            ..ProptestConfig::with_cases(64)
        })]

        #[test]
        fn no_letter_is_lost_and_no_line_is_too_long(
            text in "[a-f1 \\n(ก-ฮ่ำب-غ봄क-घि्\\u{200d}\\u{202e}\\u{2067}\\u{301}]{0,30}",
            width_max in 3.0..20.0_f32,
        ) {
            let count = |text: &str| text.chars().filter(|c| c.is_alphanumeric()).count();
            prop_assert_eq!(count(&lines(&text, width_max).concat()), count(&text));
            let shaped = ShapedText::new(&text, FontWeight::Regular, &PageLanguage::all()[0]);
            for line in shaped.break_lines(width_max) {
                prop_assert!(width(line) <= width_max || line.len() == 1);
            }
        }
    }
}
