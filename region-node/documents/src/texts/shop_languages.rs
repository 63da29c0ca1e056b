//! The languages of a shop: the built-in ones with the seller's changes, and the choice among them.

use arc_swap::ArcSwap;
use fluent_bundle::FluentResource;
use fluent_bundle::concurrent::FluentBundle;
use http::HeaderMap;
use http::header::ACCEPT_LANGUAGE;
use std::borrow::Cow;
use std::sync::{Arc, LazyLock, OnceLock};

use super::built_in::{BUILT_IN, BuiltInTexts};
use super::text_file::TextFile;
use super::{PageLanguage, primary_tag};

static UNCHANGED: LazyLock<ShopLanguages> = LazyLock::new(ShopLanguages::built_in);
static INSTALLED: OnceLock<ShopLanguages> = OnceLock::new();

/// The seller's files for one language.
pub struct LanguageFiles {
    pub tag: String,
    pub shop: TextFile,
    /// The texts that differ at a gate.
    pub gate: Option<TextFile>,
}

/// A mistake in the seller's languages.
#[derive(Debug, thiserror::Error)]
pub enum LanguageError {
    #[error("{0:?} is no language tag such as nl, pt-PT or zh-Hant")]
    InvalidTag(String),
    #[error("the file of {0} needs a line such as `language-name = Nederlands`")]
    Unnamed(String),
    #[error("the file of {0} has another `language-tag`")]
    OtherTag(String),
    #[error("there are no texts in {tag:?}: choose from {known}, or add it to seller.texts")]
    Unknown { tag: String, known: String },
}

pub struct ShopLanguages {
    pub(super) all: Vec<PageLanguage>,
    /// Indexes into `all`, in the seller's order. Never empty.
    offered: ArcSwap<Vec<usize>>,
    /// Texts of the seller that are missing or not used.
    pub warnings: Vec<String>,
}

impl ShopLanguages {
    fn built_in() -> Self {
        let all: Vec<_> = BUILT_IN.iter().map(unchanged_language).collect();
        Self { offered: ArcSwap::from_pointee((0..all.len()).collect()), all, warnings: Vec::new() }
    }

    /// Applies the seller's files. If `offered` is empty, buyers get all languages.
    pub fn new(offered: &[String], files: &[LanguageFiles]) -> Result<Self, LanguageError> {
        let Self { mut all, mut warnings, .. } = Self::built_in();
        for own in files {
            own.check()?;
            let language = own.to_language();
            warnings.extend(own.list_warnings(&language));
            match all.iter().position(|other| other.tag == own.tag) {
                Some(index) => all[index] = language,
                None => all.push(language),
            }
        }

        let known: Vec<&str> = all.iter().map(|language| language.tag.as_str()).collect();
        if let Some(tag) = offered.iter().find(|tag| !known.contains(&tag.as_str())) {
            return Err(LanguageError::Unknown { tag: tag.clone(), known: known.join(", ") });
        }
        let languages = Self { all, offered: ArcSwap::default(), warnings };
        languages.offer(offered);
        Ok(languages)
    }

    /// Changes the languages that buyers can choose. Skips unknown tags; without any, offers all.
    pub fn offer(&self, tags: &[String]) {
        let place = |index: &usize| tags.iter().position(|tag| *tag == self.all[*index].tag);
        let mut offered = Vec::from_iter(0..self.all.len());
        if offered.iter().any(|index| place(index).is_some()) {
            offered.retain(|index| place(index).is_some());
            offered.sort_by_key(place);
        }
        self.offered.store(Arc::new(offered));
    }

    /// Makes these the languages of the process, which has one seller. Only the first call counts.
    pub fn install(self) {
        INSTALLED.get_or_init(|| self);
    }

    /// The installed languages, or else the built-in ones.
    pub fn current() -> &'static Self {
        INSTALLED.get().unwrap_or_else(|| LazyLock::force(&UNCHANGED))
    }

    pub(super) fn offered(&self) -> Vec<&PageLanguage> {
        self.offered.load().iter().map(|index| &self.all[*index]).collect()
    }

    /// Like [`PageLanguage::accepted`], but also chooses a language that buyers are not offered.
    pub fn for_operator(&self, headers: &HeaderMap) -> &PageLanguage {
        let mut languages = self.offered();
        languages.extend(&self.all);
        negotiate(&languages, headers)
    }
}

fn unchanged_language(texts: &BuiltInTexts) -> PageLanguage {
    let gate = PageLanguage::new(texts.tag, vec![texts.shop.into(), texts.gate.into()], None);
    let train = PageLanguage::new(texts.tag, vec![texts.shop.into(), texts.train.into()], None);
    PageLanguage::new(texts.tag, vec![texts.shop.into()], None).complete(texts.name(), gate, train)
}

impl LanguageFiles {
    fn check(&self) -> Result<(), LanguageError> {
        let (tag, outline) = (self.tag.clone(), &self.shop.outline);
        if !is_canonical(&tag) {
            Err(LanguageError::InvalidTag(tag))
        } else if outline.0.get("language-tag").is_some_and(|text| text.wording != tag) {
            Err(LanguageError::OtherTag(tag))
        } else if !outline.has("language-name") && BUILT_IN.iter().all(|it| it.tag != tag) {
            Err(LanguageError::Unnamed(tag))
        } else {
            Ok(())
        }
    }

    /// Index of the built-in language that these files change, such as `pt` for `pt-PT`.
    fn related(&self) -> Option<usize> {
        BUILT_IN.iter().position(|texts| primary_tag(texts.tag) == primary_tag(&self.tag))
    }

    fn to_language(&self) -> PageLanguage {
        let index = self.related().unwrap_or(0);
        let (base, fallback) = (&BUILT_IN[index], &UNCHANGED.all[index]);
        // English "1 ticket" must not follow other plural rules: in Russian, 21 is also `one`.
        let inherit = |source: &'static str| match self.related() {
            Some(_) => Cow::Borrowed(source),
            None => Cow::Owned(source.replace("[one]", "[1]")),
        };
        let mut sources = vec![inherit(base.shop), Cow::Owned(self.shop.source.clone())];
        let shop = PageLanguage::new(&self.tag, sources.clone(), Some(fallback));

        // The seller's texts come last: they may be in a language that has none for trains.
        let mut of_train = sources.clone();
        of_train.insert(1, inherit(base.train));
        let train = PageLanguage::new(&self.tag, of_train, Some(fallback.for_train(true)));

        sources.push(inherit(base.gate));
        sources.extend(self.gate.iter().map(|file| Cow::Owned(file.source.clone())));
        let gate = PageLanguage::new(&self.tag, sources, Some(fallback.for_gate()));
        let name = shop.say("language-name").to_plain_text();
        shop.complete(&name, gate, train)
    }

    fn list_warnings(&self, language: &PageLanguage) -> Vec<String> {
        let english = &UNCHANGED.all[0];
        let mut warnings = Vec::new();
        for (file, own, original, source) in [
            (Some(&self.shop), language, english, BUILT_IN[0].shop),
            (self.gate.as_ref(), language.for_gate(), english.for_gate(), BUILT_IN[0].gate),
        ] {
            let Some(file) = file else { continue };
            warnings.extend(file.list_unusable(&own.outline(), &original.outline()));
            if self.related().is_none() {
                warnings.extend(file.describe_missing(source));
            }
        }
        warnings
    }
}

/// Whether a tag has the usual spelling of BCP 47. Addresses and stored orders compare it exactly.
fn is_canonical(tag: &str) -> bool {
    let Ok(locale) = tag.parse() else { return false };
    let bundle: FluentBundle<FluentResource> = FluentBundle::new_concurrent(vec![locale]);
    let spelling = bundle.locales[0].to_string();
    primary_tag(tag).len() <= 3 && spelling == tag
}

/// The best language by `Accept-Language` (RFC 9110, 12.5.4), or else the first.
pub(super) fn negotiate<'a>(
    languages: &[&'a PageLanguage],
    headers: &HeaderMap,
) -> &'a PageLanguage {
    let accepted = headers.get(ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok());
    let mut best = (0.0_f32, languages[0]);
    for entry in accepted.unwrap_or_default().split(',') {
        let (tag, weight) = entry.split_once(';').unwrap_or((entry, "1"));
        let quality: f32 = weight.trim().trim_start_matches(['q', 'Q', '=']).parse().unwrap_or(0.0);
        if quality > best.0
            && let Some(language) = find_closest(languages, tag.trim())
        {
            best = (quality, language);
        }
    }
    best.1
}

fn find_closest<'a>(languages: &[&'a PageLanguage], tag: &str) -> Option<&'a PageLanguage> {
    let primary = primary_tag(tag);
    let has = |subtag: &str| tag.split('-').any(|part| part.eq_ignore_ascii_case(subtag));
    // For Chinese, browsers name the country instead of the script.
    let general = match primary.eq_ignore_ascii_case("zh") {
        true if !has("Hans") && ["Hant", "TW", "HK", "MO"].into_iter().any(has) => "zh-Hant",
        true => "zh-Hans",
        false => primary,
    };
    let exact = |wanted: &str| languages.iter().find(|it| it.tag.eq_ignore_ascii_case(wanted));
    let related = || languages.iter().find(|it| primary_tag(&it.tag).eq_ignore_ascii_case(primary));
    exact(tag).or_else(|| exact(general)).or_else(related).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(tag: &str, source: &str) -> LanguageFiles {
        let shop = TextFile::parse("own.ftl", source.as_bytes()).unwrap();
        LanguageFiles { tag: tag.to_owned(), shop, gate: None }
    }

    fn offer(tags: &str, files: &[LanguageFiles]) -> Result<ShopLanguages, LanguageError> {
        ShopLanguages::new(&Vec::from_iter(tags.split_whitespace().map(str::to_owned)), files)
    }

    #[test]
    fn a_browser_gets_the_closest_offered_language_and_an_operator_any() {
        let added = ["pt-PT", "zh-Hant", "nl-BE"].map(|tag| files(tag, "language-name = Own"));
        let shop = offer("de pt-PT pt zh-Hant zh-Hans nl-BE", &added).unwrap();
        let asking = |value: &'static str| {
            HeaderMap::from_iter([(ACCEPT_LANGUAGE, http::HeaderValue::from_static(value))])
        };
        for (asked, expected) in [
            ("en", "de"),
            ("*", "de"),
            ("pt;q=0", "de"),
            ("pt-pt", "pt-PT"),
            ("pt-BR,de;q=0.9", "pt"),
            ("fr, de; q=0.5, nl; q=0.8", "nl-BE"),
            ("zh-TW", "zh-Hant"),
            ("zh-CN", "zh-Hans"),
        ] {
            assert_eq!(negotiate(&shop.offered(), &asking(asked)).tag, expected, "{asked}");
        }
        assert_eq!(shop.for_operator(&asking("en")).tag, "en");

        shop.offer(&["ja", "xx", "fr", "ja"].map(str::to_owned));
        assert_eq!(Vec::from_iter(shop.offered().iter().map(|it| it.tag.as_str())), ["ja", "fr"]);
        shop.offer(&["xx".to_owned()]);
        assert_eq!((shop.offered().len(), shop.offered()[0].tag.as_str()), (10, "en"));
    }

    #[test]
    fn a_language_is_parsed_at_its_first_use() {
        let shop = offer("", &[]).unwrap();
        assert_eq!(shop.offered()[2].name, "Deutsch");
        assert_eq!(shop.all[0].say("free").0, "Free");
        assert_eq!(shop.all.iter().filter(|it| it.parsed.get().is_some()).count(), 1);
    }

    #[test]
    fn a_changed_text_also_applies_at_a_gate_unless_that_has_its_own() {
        let source = "-us = Tide\nsearch = Search { -us }\nmy-tickets = Mine\nfree = Gratis";
        let gate = Some(files("en", "free = Open").shop);
        let shop = offer("en", &[LanguageFiles { gate, ..files("en", source) }]).unwrap();
        let texts = |it: &PageLanguage| ["search", "my-tickets", "free"].map(|id| it.say(id).0);
        let usual = UNCHANGED.all[0].for_gate().say("my-tickets").0;
        assert_eq!(texts(&shop.all[0]), ["Search Tide", "Mine", "Gratis"]);
        assert_eq!(texts(shop.all[0].for_gate()), ["Search Tide", usual.as_str(), "Open"]);
        assert_eq!(shop.warnings.concat(), "");
    }

    #[test]
    fn an_added_language_has_its_own_plurals_and_english_for_the_rest() {
        let source = "language-name = Русский\n\
            left-days = { $days ->\n [one] день\n [few] дня\n *[many] дней\n }";
        let shop = offer("ru", &[files("ru", source)]).unwrap();
        let russian = shop.offered()[0];
        let days = [21_u64, 3, 5].map(|days| russian.fill("left-days", [("days", days.into())]).0);
        assert_eq!(days, ["день", "дня", "дней"]);
        assert_eq!(russian.fill("tickets", [("quantity", 21_u64.into())]).0, "21 tickets");
        assert!(shop.warnings.concat().contains("of the texts in English"));

        let hebrew = files("he", "language-name = \u{5e2}\u{5d1}").to_language();
        assert_eq!([russian.direction(), hebrew.for_gate().direction()], ["ltr", "rtl"]);
    }

    #[test]
    fn a_text_that_does_not_fit_gives_a_warning_and_buyers_read_the_usual_one() {
        for (name, text, reason) in [
            ("fre", "Gratis", "the shop has no text of this name"),
            ("free", "{ $price }", "the English text has no $price"),
            ("free", "{ gratis }", "`gratis` does not exist"),
            ("free", "{ NUMBER(0) }", "`NUMBER()` does not exist"),
            ("free", "Very { free }", "it includes itself"),
        ] {
            let shop = offer("", &[files("en", &format!("\n{name} = {text}"))]).unwrap();
            let expected = format!("own.ftl, line 2: `{name}` is not used, because {reason}");
            assert_eq!(shop.warnings, [expected]);
            assert_eq!(shop.all[0].say("free").0, "Free");
        }
    }

    #[test]
    fn a_language_needs_a_tag_a_name_and_texts() {
        for (offered, tag, source, expected) in [
            ("nl", "en", "", "no texts in \"nl\": choose from en, zh-Hans, de, fr, es, pt, ja,"),
            ("", "nl", "free = Gratis", "needs a line such as"),
            ("", "de", "language-tag = en", "has another `language-tag`"),
            ("", "pt_PT", "", "is no language tag"),
            ("", "dutch", "", "is no language tag"),
            ("", "", "", "is no language tag"),
        ] {
            let said = offer(offered, &[files(tag, source)]).map(|_| ()).unwrap_err().to_string();
            assert!(said.contains(expected), "{said}");
        }
    }
}
