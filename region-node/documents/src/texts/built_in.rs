//! The Fluent files that are part of the program.

/// The files of one folder in `texts/`.
pub(super) struct BuiltInTexts {
    pub(super) tag: &'static str,
    /// All files but those of gates and trains, as one text.
    pub(super) shop: &'static str,
    /// The texts that differ at a gate.
    pub(super) gate: &'static str,
    /// The texts that differ for a train.
    pub(super) train: &'static str,
}

macro_rules! folder {
    ($tag:literal) => {
        folder!($tag: "main" "seller" "prices" "invoices" "codes" "orders" "transfers" "seats"
            "names"
            "waiting-list" "checkout"
            "posters" "ticket-box" "tickets" "order-access" "mails" "wallet" "passes" "late-codes")
    };
    ($tag:literal: $($file:literal)*) => {
        BuiltInTexts {
            tag: $tag,
            shop: concat!($(include_str!(concat!("../../texts/", $tag, "/", $file, ".ftl"))),*),
            gate: include_str!(concat!("../../texts/", $tag, "/gate.ftl")),
            train: include_str!(concat!("../../texts/", $tag, "/train.ftl")),
        }
    };
}

/// English comes first: the others are translations of it.
pub(super) static BUILT_IN: [BuiltInTexts; 7] = [
    folder!("en"),
    folder!("zh-Hans"),
    folder!("de"),
    folder!("fr"),
    folder!("es"),
    folder!("pt"),
    folder!("ja"),
];

impl BuiltInTexts {
    /// Every page names all languages, so this parses no file.
    pub(super) fn name(&self) -> &'static str {
        let name = self.shop.lines().find_map(|line| line.strip_prefix("language-name = "));
        name.unwrap_or(self.tag)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::outline::TextOutline;
    use crate::texts::{PageLanguage, TextFile};
    use fluent_bundle::FluentArgs;

    #[test]
    fn every_language_has_the_english_texts_and_passes_the_checks_of_a_seller_s_file() {
        let english = &BUILT_IN[0];
        let known = TextOutline::of(&[english.shop, english.gate]);
        for own in &BUILT_IN {
            let whole = TextOutline::of(&[own.shop, own.gate]);
            for (source, original) in [(own.shop, english.shop), (own.gate, english.gate)] {
                let file = TextFile::parse(own.tag, source.as_bytes()).expect(own.tag);
                assert_eq!(file.describe_missing(original), None);
                let unknown = file.outline.names().filter(|name| !known.has(name));
                let unused: Vec<_> = unknown.filter(|name| !whole.refers_to(name)).collect();
                assert!(unused.is_empty(), "{}: {unused:?}", own.tag);
            }
        }
    }

    #[test]
    fn a_text_of_a_gate_replaces_another_or_is_about_the_visit() {
        for own in &BUILT_IN {
            let shop = TextOutline::of(&[own.shop]);
            for name in TextOutline::of(&[own.gate]).names() {
                assert!(shop.has(name) || name.starts_with("visit-"), "{}: {name}", own.tag);
            }
        }
    }

    #[test]
    fn no_text_of_a_train_speaks_of_a_concert() {
        let words = ["concert", "演出", "konzert", "concert", "concierto", "show", "公演"];
        // The list of all concerts, the staff's page, and features that a train cannot have.
        let elsewhere = ["search-", "more-concerts", "concerts-", "door-", "draw-", "seats-"];
        for (language, word) in PageLanguage::all().iter().zip(words) {
            let (shop, train) = (language.outline(), language.for_train(true));
            for name in train.outline().names() {
                assert!(shop.has(name), "{}: {name} replaces nothing", language.tag);
                let values: FluentArgs<'_> =
                    shop.given(name).iter().map(|it| (*it, 2_u64)).collect();
                let text = train.format(name, &values).0.to_lowercase();
                let is_elsewhere = elsewhere.iter().any(|start| name.starts_with(start));
                assert!(is_elsewhere || !text.contains(word), "{name}: {text}");
            }
        }
    }

    fn check_texts(language: &PageLanguage, english: &PageLanguage) {
        let (own, original) = (language.outline(), english.outline());
        for name in original.names().filter(|name| own.has(name)) {
            let (place, given) = (format!("{}: {name}", language.tag), original.given(name));
            assert!(original.shown(name).is_subset(&own.shown(name)), "{place} loses a variable");
            assert!(own.used(name).is_subset(&given), "{place} has an unknown variable");
            for number in [0_u64, 1, 2, 12] {
                let values: FluentArgs<'_> = given.iter().map(|it| (*it, number)).collect();
                assert!(!language.format(name, &values).0.contains('⟦'), "{place}");
            }
            assert_eq!(language.say(name), language.fill(name, []));
        }
    }

    #[test]
    fn every_text_renders_in_every_language_and_loses_no_variable() {
        let english = &PageLanguage::all()[0];
        for language in PageLanguage::all() {
            check_texts(language, english);
            check_texts(language.for_gate(), english.for_gate());
            check_texts(language.for_train(true), english);
        }
    }

    #[test]
    fn pdf_files_have_a_glyph_for_every_letter() {
        for own in &BUILT_IN {
            let letters =
                own.shop.chars().chain(own.train.chars()).filter(|letter| letter.is_alphabetic());
            let letters = String::from_iter(std::collections::BTreeSet::from_iter(letters));
            assert_eq!(crate::pdf_fonts::missing_characters(&letters), "", "{}", own.tag);
        }
    }
}
