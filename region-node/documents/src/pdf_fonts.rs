//! Fonts of PDF files: three that are part of the program, and those of the machine.
//!
//! The machine's fonts are listed once, when the first text needs one. A font that was used stays
//! in memory. All functions may read files, so call them outside the runtime's workers.

use harfrust::{Buffer, ShapeOptions, ShaperFont};
use icu_properties::props::{DefaultIgnorableCodePoint, Script};
use icu_properties::{CodePointMapData, CodePointSetData, PropertyNamesLong};
use krilla::text::Font;
use skrifa::attribute::{Style, Weight};
use skrifa::charmap::Charmap;
use skrifa::{FontRef, MetadataProvider as _, Tag};
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, OnceLock};
use walkdir::WalkDir;

const FONT_FOLDERS: [&str; 2] = ["/usr/share/fonts", "/usr/local/share/fonts"];

static REGULAR: LazyLock<FontFace> =
    LazyLock::new(|| FontFace::built_in(include_bytes!("../fonts/Roboto-Regular.ttf")));
static BOLD: LazyLock<FontFace> =
    LazyLock::new(|| FontFace::built_in(include_bytes!("../fonts/Roboto-Bold.ttf")));
static IDEOGRAPHS: LazyLock<FontFace> =
    LazyLock::new(|| FontFace::built_in(include_bytes!("../fonts/DroidSansFallbackFull.ttf")));
static INSTALLED: LazyLock<Vec<InstalledFont>> =
    LazyLock::new(|| InstalledFont::list(&FONT_FOLDERS.map(Path::new)));

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum FontWeight {
    Regular,
    Bold,
}

/// A font in memory. Of a collection, the first one.
pub(crate) struct FontFace {
    pub(crate) font: Font,
    pub(crate) weight: FontWeight,
    glyphs: Charmap<'static>,
    shaper: harfrust::Font,
}

impl FontFace {
    fn new(file: &'static [u8]) -> Option<Self> {
        let tables = FontRef::from_index(file, 0).ok()?;
        let is_bold = tables.attributes().weight >= Weight::SEMI_BOLD;
        Some(Self {
            font: Font::new(file.into(), 0)?,
            weight: if is_bold { FontWeight::Bold } else { FontWeight::Regular },
            glyphs: tables.charmap(),
            shaper: harfrust::Font::new(file, 0)?,
        })
    }

    fn built_in(file: &'static [u8]) -> Self {
        Self::new(file).expect("the tests read every font")
    }

    /// The font for Latin, Greek and Cyrillic.
    pub(crate) fn main(weight: FontWeight) -> &'static Self {
        if weight == FontWeight::Bold { &BOLD } else { &REGULAR }
    }

    /// The best font that has all of these characters, within a text of this script.
    pub(crate) fn find(
        letters: &[char],
        script: Script,
        weight: FontWeight,
    ) -> Option<&'static Self> {
        let has_all =
            |face: &&Self| letters.iter().all(|&letter| face.glyphs.map(letter).is_some());
        let installed = |family: Option<&str>| {
            let fonts = || INSTALLED.iter().filter(|font| family.is_none_or(|f| font.family == f));
            let best_first = fonts().filter(|font| font.weight == Some(weight)).chain(fonts());
            best_first.filter(|font| font.has_all(letters)).find_map(InstalledFont::load)
        };
        // Fonts for other scripts may have a few of the letters, but cannot join them to the rest.
        Some(Self::main(weight))
            .filter(has_all)
            .or_else(|| installed(Some(&noto_family(script)?)))
            .or_else(|| Some(&*IDEOGRAPHS).filter(has_all))
            .or_else(|| installed(None))
    }

    /// Replaces the built-in ideographs, which have Chinese forms, if Noto Sans CJK is installed.
    /// The first font of that collection is the Japanese one.
    pub(crate) fn for_japanese(&'static self, letter: char, weight: FontWeight) -> &'static Self {
        if !std::ptr::eq(self, &*IDEOGRAPHS) {
            return self;
        }
        let noto =
            INSTALLED.iter().find(|it| it.family == "notosanscjk" && it.weight == Some(weight));
        let face = noto.and_then(InstalledFont::load);
        face.filter(|face| face.glyphs.map(letter).is_some()).unwrap_or(self)
    }

    /// Chooses and places the glyphs of a text that has a direction. Lengths are in the font's
    /// units.
    pub(crate) fn shape(&self, mut text: Buffer) -> Buffer {
        harfrust::shape(&ShaperFont::new(&self.shaper), &mut text, ShapeOptions::new())
            .expect("only a text without a direction is refused");
        text
    }
}

/// Name of the files of Noto's font for a script. `None` if a built-in font comes first.
fn noto_family(script: Script) -> Option<String> {
    let name = match script {
        Script::Common | Script::Han | Script::Hiragana | Script::Katakana => return None,
        Script::Latin | Script::Greek | Script::Cyrillic => "",
        Script::Hangul => "CJK",
        _ => PropertyNamesLong::<Script>::new().get(script)?,
    };
    Some(format!("notosans{}", name.replace('_', "").to_lowercase()))
}

/// A font file of the machine.
struct InstalledFont {
    path: PathBuf,
    /// The file's name before the hyphen, in lower case.
    family: String,
    /// According to the file's name; `None` for other styles.
    weight: Option<FontWeight>,
    /// Sorted. Empty if the file is of no use.
    characters: OnceLock<Vec<u32>>,
    face: OnceLock<Option<FontFace>>,
}

impl InstalledFont {
    /// The fonts below these folders, Noto Sans first.
    fn list(folders: &[&Path]) -> Vec<Self> {
        let files = folders.iter().flat_map(|folder| WalkDir::new(folder).follow_links(true));
        let files = files.flatten().filter(|file| file.file_type().is_file());
        let mut fonts: Vec<Self> = files.filter_map(|file| Self::at(file.into_path())).collect();
        fonts.sort_by_cached_key(|font| (!font.family.starts_with("notosans"), font.path.clone()));
        fonts
    }

    fn at(path: PathBuf) -> Option<Self> {
        let name = path.file_name()?.to_string_lossy().to_lowercase();
        let name =
            [".ttf", ".otf", ".ttc", ".otc"].iter().find_map(|end| name.strip_suffix(end))?;
        let (family, style) = name.split_once('-').unwrap_or((name, "regular"));
        let weight = match style {
            "regular" => Some(FontWeight::Regular),
            "bold" => Some(FontWeight::Bold),
            _ => None,
        };
        let family = family.to_owned();
        Some(Self { path, family, weight, characters: OnceLock::new(), face: OnceLock::new() })
    }

    fn has_all(&self, letters: &[char]) -> bool {
        let known = self.characters.get_or_init(|| self.read_characters().unwrap_or_default());
        letters.iter().all(|&letter| known.binary_search(&letter.into()).is_ok())
    }

    /// `None` if the font is damaged, slanted, or has pictures instead of outlines.
    fn read_characters(&self) -> Option<Vec<u32>> {
        let file = std::fs::read(&self.path).ok()?;
        let font = FontRef::from_index(&file, 0).ok()?;
        let has = |table: &[u8; 4]| font.table_data(Tag::new(table)).is_some();
        let is_usable = [b"glyf", b"CFF "].into_iter().any(has)
            && ![b"CBDT", b"COLR", b"sbix", b"SVG "].into_iter().any(has)
            && font.attributes().style == Style::Normal;
        let mapped = font.charmap().mappings().filter(|(_, glyph)| glyph.to_u32() != 0);
        is_usable.then(|| mapped.map(|(letter, _)| letter).collect())
    }

    fn load(&self) -> Option<&FontFace> {
        self.face.get_or_init(|| FontFace::new(std::fs::read(&self.path).ok()?.leak())).as_ref()
    }
}

/// The script of a character. `None` for those that all scripts share, such as digits.
pub(crate) fn own_script(letter: char) -> Option<Script> {
    let script = CodePointMapData::<Script>::new().get(letter);
    (![Script::Common, Script::Inherited, Script::Unknown].contains(&script)).then_some(script)
}

/// Whether a character needs a glyph. Joiners and marks of direction need none.
pub(crate) fn needs_glyph(letter: char) -> bool {
    !letter.is_control() && !CodePointSetData::new::<DefaultIgnorableCodePoint>().contains(letter)
}

/// The characters of a text that no font has.
pub fn missing_characters(text: &str) -> String {
    let is_missing = |&letter: &char| {
        let script = own_script(letter).unwrap_or(Script::Common);
        needs_glyph(letter)
            && !letter.is_whitespace()
            && FontFace::find(&[letter], script, FontWeight::Bold).is_none()
    };
    text.chars().filter(is_missing).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_visible_characters_without_a_font_are_missing() {
        // Unicode has assigned nothing to the last one.
        assert_eq!(missing_characters("Þ 봄\u{200d}ل\u{fe0f}ร\n\u{50000}"), "\u{50000}");
    }

    #[test]
    fn damaged_files_and_missing_folders_are_passed_over() {
        let folder = tempfile::tempdir().unwrap();
        let font = include_bytes!("../fonts/Roboto-Bold.ttf");
        for (name, size) in [("a.ttf", 0), ("b.otf", 300), ("c.TTF", font.len()), ("d.txt", 9)] {
            std::fs::write(folder.path().join(name), &font[..size]).unwrap();
        }
        let fonts = InstalledFont::list(&[&folder.path().join("missing"), folder.path()]);
        let usable: Vec<bool> = fonts.iter().map(|font| font.has_all(&['Þ'])).collect();
        assert_eq!(usable, [false, false, true]);
    }
}
