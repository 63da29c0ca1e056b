//! Texts of the pages in all languages, and numbers, money and times in the form of a language.
//!
//! Each language has its Fluent files in `texts/`, two of them with the texts that differ at a
//! gate and for a train. Texts may contain HTML. Values are escaped.

mod built_in;
mod outline;
mod shop_languages;
mod text_file;

pub use shop_languages::{LanguageError, LanguageFiles, ShopLanguages};
pub use text_file::{TextFile, TextFileMistake};

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource};
use fluent_syntax::ast::Entry;
use http::HeaderMap;
use jiff::ZonedDateTime;
use region_api::Money;
use region_api::wire::Concert;
use std::borrow::Cow;
use std::collections::HashMap;
use std::fmt;
use std::sync::OnceLock;

use outline::TextOutline;

/// Waits of this length and more are given in hours.
const LONG_WAIT_MINUTES: u64 = 120;

/// Text of a page, already escaped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HtmlText(String);

impl askama::filters::HtmlSafe for HtmlText {}

impl fmt::Display for HtmlText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl HtmlText {
    pub fn escape(text: &str) -> Self {
        let mut html = String::with_capacity(text.len() + 8);
        for letter in text.chars() {
            match letter {
                '&' => html.push_str("&amp;"),
                '<' => html.push_str("&lt;"),
                '>' => html.push_str("&gt;"),
                '"' => html.push_str("&quot;"),
                '\'' => html.push_str("&#39;"),
                other => html.push(other),
            }
        }
        Self(html)
    }

    /// Two texts with a separator between them.
    pub fn joined(first: &Self, separator: &str, second: &Self) -> Self {
        Self(format!("{first}{separator}{second}"))
    }

    /// The same text without tags, for `<title>` and attributes.
    pub fn without_tags(&self) -> Self {
        let mut in_tag = false;
        let keep = |letter: &char| match letter {
            '<' => {
                in_tag = true;
                false
            }
            '>' => {
                in_tag = false;
                false
            }
            _ => !in_tag,
        };
        Self(self.0.chars().filter(keep).collect())
    }

    /// The text without tags and escapes, for mails.
    pub fn to_plain_text(&self) -> String {
        let escapes =
            [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")];
        let text = self.without_tags().0;
        escapes.iter().fold(text, |text, (escape, letter)| text.replace(escape, letter))
    }
}

/// Tag of the language that suits a client best.
pub fn accepted_language(headers: &HeaderMap) -> &'static str {
    &PageLanguage::accepted(headers).tag
}

/// Encloses a text that runs from right to left in marks, so that it does not reorder the numbers
/// and punctuation around it.
pub fn isolate(text: &str) -> String {
    match is_right_to_left(text) {
        true => format!("\u{2068}{text}\u{2069}"),
        false => text.to_owned(),
    }
}

fn is_right_to_left(text: &str) -> bool {
    use unicode_bidi::BidiClass::{AL, R};
    !text.is_ascii() && text.chars().any(|it| matches!(unicode_bidi::bidi_class(it), AL | R))
}

pub enum TextValue {
    /// A number, which may select a plural form.
    Number(u64),
    /// A text that is already escaped.
    Html(HtmlText),
}

impl From<u64> for TextValue {
    fn from(number: u64) -> Self {
        Self::Number(number)
    }
}
impl From<u16> for TextValue {
    fn from(number: u16) -> Self {
        Self::Number(number.into())
    }
}
impl From<usize> for TextValue {
    fn from(number: usize) -> Self {
        Self::Number(number as u64)
    }
}
impl From<&str> for TextValue {
    fn from(text: &str) -> Self {
        Self::Html(HtmlText::escape(&isolate(text)))
    }
}
impl From<&String> for TextValue {
    fn from(text: &String) -> Self {
        text.as_str().into()
    }
}
impl From<HtmlText> for TextValue {
    fn from(text: HtmlText) -> Self {
        Self::Html(text)
    }
}

pub struct PageLanguage {
    /// BCP 47 tag, such as `zh-Hans`.
    pub tag: String,
    /// Its name in the language itself.
    pub name: String,
    /// Fluent files. A text in a later one replaces that of the same name in an earlier one.
    sources: Vec<Cow<'static, str>>,
    parsed: OnceLock<ParsedTexts>,
    /// The built-in language, for a seller's text that cannot be formatted.
    fallback: Option<&'static PageLanguage>,
    gate: Option<Box<PageLanguage>>,
    train: Option<Box<PageLanguage>>,
}

struct ParsedTexts {
    bundle: FluentBundle<FluentResource>,
    /// The texts without values, already formatted.
    fixed: HashMap<String, HtmlText>,
}

impl ParsedTexts {
    fn new(language: &PageLanguage) -> Self {
        let locale = language.tag.parse().expect("tags are checked at the start");
        let mut bundle = FluentBundle::new_concurrent(vec![locale]);
        // Isolation marks around values are for lines that mix directions of writing.
        bundle.set_use_isolating(false);
        let mut ids = Vec::new();
        for source in &language.sources {
            let resource = FluentResource::try_new(source.to_string())
                .map_err(|(_, errors)| errors)
                .expect("the tests check built-in files, and the start checks the seller's");
            ids.extend(resource.entries().filter_map(|entry| match entry {
                Entry::Message(message) => Some(message.id.name.to_owned()),
                _ => None,
            }));
            bundle.add_resource_overriding(resource);
        }

        let mut texts = Self { bundle, fixed: HashMap::new() };
        for id in ids {
            if let Some(text) = texts.format(&id, &FluentArgs::new()) {
                texts.fixed.insert(id, text);
            }
        }
        texts
    }

    fn format(&self, id: &str, args: &FluentArgs<'_>) -> Option<HtmlText> {
        let pattern = self.bundle.get_message(id)?.value()?;
        let mut errors = Vec::new();
        let text = self.bundle.format_pattern(pattern, Some(args), &mut errors).into_owned();
        errors.is_empty().then_some(HtmlText(text))
    }
}

impl PageLanguage {
    fn new(tag: &str, sources: Vec<Cow<'static, str>>, fallback: Option<&'static Self>) -> Self {
        let (tag, name) = (tag.to_owned(), String::new());
        Self { tag, name, sources, parsed: OnceLock::new(), fallback, gate: None, train: None }
    }

    /// Adds the name, and the language's forms for gates and trains.
    fn complete(self, name: &str, gate: Self, train: Self) -> Self {
        let [gate, train] =
            [gate, train].map(|form| Some(Box::new(Self { name: name.to_owned(), ..form })));
        Self { name: name.to_owned(), gate, train, ..self }
    }

    fn parsed(&self) -> &ParsedTexts {
        self.parsed.get_or_init(|| ParsedTexts::new(self))
    }

    fn outline(&self) -> TextOutline {
        TextOutline::of(self.sources.as_slice())
    }

    /// All languages, also those that the seller does not offer. The first is English.
    pub fn all() -> &'static [PageLanguage] {
        &ShopLanguages::current().all
    }

    /// The languages that buyers can choose. The first is the default.
    pub fn offered() -> Vec<&'static PageLanguage> {
        ShopLanguages::current().offered()
    }

    /// The language of buyers who name none that the shop offers.
    pub fn shop_default() -> &'static PageLanguage {
        Self::offered()[0]
    }

    pub fn by_tag(tag: &str) -> Option<&'static PageLanguage> {
        Self::all().iter().find(|language| language.tag == tag)
    }

    /// The language of a stored tag, or the default if there are no texts in it.
    pub fn or_default(tag: &str) -> &'static PageLanguage {
        Self::by_tag(tag).unwrap_or_else(Self::shop_default)
    }

    /// The same language, with texts that speak of a visit instead of tickets.
    pub fn for_gate(&self) -> &Self {
        self.gate.as_deref().unwrap_or(self)
    }

    /// The same language, with texts that speak of a train if `is_train`.
    pub fn for_train(&self, is_train: bool) -> &Self {
        self.train.as_deref().filter(|_| is_train).unwrap_or(self)
    }

    /// The same language, with the texts for tickets of this concert or train.
    pub fn about(&self, concert: &Concert) -> &Self {
        self.for_train(concert.is_train())
    }

    /// The best offered language for a browser.
    pub fn accepted(headers: &HeaderMap) -> &'static PageLanguage {
        shop_languages::negotiate(&Self::offered(), headers)
    }

    /// The value of HTML's `dir`, by the script of the language's name.
    pub fn direction(&self) -> &'static str {
        if is_right_to_left(&self.name) { "rtl" } else { "ltr" }
    }

    /// A text without values.
    pub fn say(&self, id: &str) -> HtmlText {
        self.parsed().fixed.get(id).cloned().unwrap_or_else(|| self.fill(id, []))
    }

    /// A text with values.
    pub fn fill<const N: usize>(
        &self,
        id: &str,
        values: [(&'static str, TextValue); N],
    ) -> HtmlText {
        let mut args = FluentArgs::with_capacity(N);
        for (name, value) in values {
            match value {
                TextValue::Number(number) => args.set(name, number),
                TextValue::Html(text) => args.set(name, text.0),
            }
        }
        self.format(id, &args)
    }

    /// A missing text shows its name: the tests look for the brackets.
    fn format(&self, id: &str, args: &FluentArgs<'_>) -> HtmlText {
        let text = self.parsed().format(id, args);
        let text = text.or_else(|| self.fallback?.parsed().format(id, args));
        text.unwrap_or_else(|| HtmlText(format!("⟦{id}⟧")))
    }

    /// A number with a fraction, such as a rate of VAT.
    pub fn decimal(&self, number: impl fmt::Display) -> String {
        number.to_string().replace('.', &self.say("digit-decimal").0)
    }

    /// A number with separated groups of digits.
    pub fn number(&self, number: u64) -> String {
        let digits = number.to_string();
        let separator = self.say("digit-group").0;
        let mut text = String::with_capacity(digits.len() + 4);
        for (index, digit) in digits.chars().enumerate() {
            if index > 0 && (digits.len() - index).is_multiple_of(3) {
                text.push_str(&separator);
            }
            text.push(digit);
        }
        text
    }

    /// An amount of money, or "free".
    pub fn money(&self, money: Money) -> HtmlText {
        if money.amount == 0 {
            return self.say("free");
        }
        let text = money.number_text(&self.say("digit-group").0, &self.say("digit-decimal").0);
        let values = [("currency", money.currency.as_str().into()), ("amount", (&text).into())];
        self.fill("money", values)
    }

    /// Day and time, such as "Saturday 12 June 2027, 20:00".
    pub fn day_and_time(&self, at: &ZonedDateTime) -> HtmlText {
        self.moment("day-and-time", at)
    }

    /// Fills a text that describes a moment.
    pub fn moment(&self, id: &str, at: &ZonedDateTime) -> HtmlText {
        self.moment_with_clock(id, at, clock_time(at))
    }

    /// Like [`Self::moment`], with the given text for the time of day.
    pub(crate) fn moment_with_clock(
        &self,
        id: &str,
        at: &ZonedDateTime,
        clock: String,
    ) -> HtmlText {
        let mut args = FluentArgs::with_capacity(5);
        args.set("weekday", at.weekday().to_monday_one_offset());
        args.set("day", at.day());
        args.set("month", at.month());
        args.set("year", at.year());
        args.set("time", clock);
        self.format(id, &args)
    }

    /// A rough waiting time: a range, because nobody can know it exactly.
    pub fn wait(&self, wait_ms: u64) -> HtmlText {
        let minutes = wait_ms / 60_000;
        if minutes >= LONG_WAIT_MINUTES {
            return self.fill("wait-hours", [("hours", ((minutes + 30) / 60).into())]);
        }
        let (low, high) = match minutes {
            0 => (0, 1),
            1..10 => (minutes, minutes + minutes.div_ceil(2)),
            _ => (minutes / 5 * 5, minutes * 5 / 4 / 5 * 5 + 5),
        };
        self.fill("wait", [("low", low.into()), ("high", high.into())])
    }
}

/// Hours and minutes. Times in UTC say so, because they are rarely those of the visitor's clock.
pub fn clock_time(at: &ZonedDateTime) -> String {
    // jiff calls the zone of a machine without a configured one `Etc/Unknown`.
    let is_utc = matches!(at.time_zone().iana_name(), Some("UTC" | "Etc/UTC" | "Etc/Unknown"));
    let suffix = if is_utc { " UTC" } else { "" };
    format!("{:02}:{:02}{suffix}", at.hour(), at.minute())
}

fn primary_tag(tag: &str) -> &str {
    tag.split('-').next().unwrap_or(tag)
}

/// People ahead in the queue, rounded as far as the number is an estimate.
pub fn round_people(people: u64) -> u64 {
    match people {
        0..100 => people,
        100..1_000 => people / 10 * 10,
        _ => {
            let unit = 10_u64.pow(people.ilog10() - 1);
            people / unit * unit
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::header::ACCEPT_LANGUAGE;
    use jiff::civil::date;
    use region_api::Currency;

    fn english() -> &'static PageLanguage {
        PageLanguage::by_tag("en").unwrap()
    }
    fn chinese() -> &'static PageLanguage {
        PageLanguage::by_tag("zh-Hans").unwrap()
    }

    #[test]
    fn money_and_numbers_have_the_form_of_the_language() {
        let money = |amount, currency| {
            let money = Money { amount, currency: Currency::new(currency).unwrap() };
            (english().money(money).to_string(), chinese().money(money).to_string())
        };
        let both = |text: &str| (text.to_owned(), text.to_owned());
        assert_eq!(money(12_000, "EUR"), both("€120.00"));
        assert_eq!(money(123_456_789, "USD"), both("$1,234,567.89"));
        assert_eq!(money(5_000, "JPY"), both("JPY 5,000"));
        assert_eq!(money(0, "EUR"), ("Free".into(), "免费".into()));
    }

    #[test]
    fn a_date_has_the_form_of_the_language() {
        let at = date(2027, 6, 12).at(20, 0, 0, 0).in_tz("Europe/Amsterdam").unwrap();
        assert_eq!(english().day_and_time(&at).to_string(), "Saturday 12 June 2027, 20:00");
        assert_eq!(chinese().day_and_time(&at).to_string(), "2027 年 6 月 12 日（周六）20:00");
        let utc = at.in_tz("UTC").unwrap();
        assert_eq!(clock_time(&utc), "18:00 UTC");
    }

    #[test]
    fn the_translations_have_their_own_amounts_dates_and_plurals() {
        let at = date(2027, 3, 1).at(20, 0, 0, 0).in_tz("Europe/Berlin").unwrap();
        let price = Money { amount: 1_234_550, currency: Currency::new("EUR").unwrap() };
        for (tag, expected) in [
            ("de", ["12.345,50 €", "Montag, 1. März 2027, 20:00", "1 Ticket", "2 Tickets"]),
            ("fr", ["12 345,50 €", "lundi 1er mars 2027, 20:00", "1 billet", "2 billets"]),
            ("es", ["12.345,50 €", "lunes, 1 de marzo de 2027, 20:00", "1 entrada", "2 entradas"]),
            (
                "pt",
                [
                    "€ 12.345,50",
                    "segunda-feira, 1 de março de 2027, 20:00",
                    "1 ingresso",
                    "2 ingressos",
                ],
            ),
            ("ja", ["€12,345.50", "2027年3月1日（月）20:00", "チケット1枚", "チケット2枚"]),
        ] {
            let language = PageLanguage::or_default(tag);
            let tickets = |count: u64| language.fill("tickets", [("quantity", count.into())]);
            let texts = [language.money(price), language.day_and_time(&at), tickets(1), tickets(2)];
            assert_eq!(texts.map(|text| text.0.replace('\u{a0}', " ")), expected);
        }
    }

    #[test]
    fn a_wait_is_a_range() {
        let wait = |minutes: u64| english().wait(minutes * 60_000).to_string();
        assert_eq!(wait(0), "less than a minute");
        assert_eq!(wait(1), "1 to 2 minutes");
        assert_eq!(wait(10), "10 to 15 minutes");
        assert_eq!(wait(300), "about 5 hours");
    }

    #[test]
    fn a_browser_gets_the_language_it_prefers() {
        let chosen = |accepted: &'static str| {
            let value = http::HeaderValue::from_static(accepted);
            PageLanguage::accepted(&HeaderMap::from_iter([(ACCEPT_LANGUAGE, value)])).tag.as_str()
        };
        assert_eq!(chosen("zh-CN,zh;q=0.9,en;q=0.8"), "zh-Hans");
        assert_eq!(chosen("nl,en;q=0.8,zh;q=0.5"), "en");
        assert_eq!(chosen("nl"), "en");
        assert_eq!(chosen(""), "en");
    }

    #[test]
    fn values_are_escaped_and_tags_can_be_removed() {
        let text = english().fill("search-none", [("search", "<b>&\"".into())]).to_string();
        assert!(text.contains("&lt;b&gt;&amp;&quot;"), "{text}");
        let heading = english().fill("ahead", [("ahead", 5_u64.into()), ("people", "5".into())]);
        assert_eq!(heading.without_tags().to_string(), "5 people are ahead of you");
    }

    #[test]
    fn a_value_from_right_to_left_keeps_its_direction_to_itself() {
        let text = english().fill("or-tier", [("tier", "\u{5d0}".into())]);
        assert_eq!(text.to_string(), "or \u{2068}\u{5d0}\u{2069}");
    }

    #[test]
    fn estimates_are_rounded() {
        let rounded = [7, 99, 345, 4_234, 31_290].map(round_people);
        assert_eq!(rounded, [7, 99, 340, 4_200, 31_000]);
    }
}
