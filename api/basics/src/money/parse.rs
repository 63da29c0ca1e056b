//! Parses prices that people type or spreadsheets save. Never rounds, and refuses what has two
//! meanings.

use crate::limits::PRICE_TEXT_MAX_CHARS;
use crate::units::{Currency, Money};

/// Signs that name a currency by themselves. `$`, `¥` and `kr` need a code besides.
const SIGNS: [(&str, &str); 10] = [
    ("€", "EUR"),
    ("£", "GBP"),
    ("US$", "USD"),
    ("R$", "BRL"),
    ("₩", "KRW"),
    ("원", "KRW"),
    ("円", "JPY"),
    ("₹", "INR"),
    ("฿", "THB"),
    ("zł", "PLN"),
];

/// Why a typed price or currency was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MoneyError {
    /// No number, a negative one, or misplaced separators.
    #[error("a price must be a number of at least 0, such as 59.00")]
    Malformed,
    /// More digits than an amount can have.
    #[error("the price is too long")]
    TooLong,
    /// Neither the text nor the caller names a currency.
    #[error("the price needs a currency, such as 59.00EUR")]
    NoCurrency,
    /// An unknown code, or a sign of several currencies.
    #[error("{0:?} is not a currency code of ISO 4217, such as EUR or USD")]
    UnknownCurrency(String),
    /// The text names another currency than the caller, or two.
    #[error("the price has {0:?}, but its currency is {1}")]
    OtherCurrency(String, Currency),
    /// The price would have to be rounded.
    #[error("{currency} has {} decimals, and the price has more", .currency.decimals())]
    TooManyDecimals {
        /// The price's currency.
        currency: Currency,
    },
    /// A number such as `3,200`.
    #[error("{0} has two meanings, thousands or decimals: write it like 3200.00 or 3.20")]
    AmbiguousSeparator(String),
    /// A tier's price such as `59EUR`.
    #[error("the price has two meanings, because it has no decimals: write {major} or {minor}")]
    AmbiguousUnit {
        /// The price if its digits are major units, such as `59.00EUR`.
        major: String,
        /// The price if they are minor units, such as `0.59EUR`.
        minor: String,
    },
}

impl Currency {
    /// Parses a code in any letter case, or a sign such as `€`. Refuses unknown codes.
    pub fn parse_typed(text: &str) -> Result<Self, MoneyError> {
        let unknown = || MoneyError::UnknownCurrency(text.trim().chars().take(10).collect());
        let text = normalise(text).map_err(|_| unknown())?;
        let code = SIGNS.iter().find(|(sign, _)| *sign == text).map_or(&*text, |(_, code)| code);
        let currency = Self::new(&code.to_ascii_uppercase()).ok();
        currency.filter(|currency| currency.is_known()).ok_or_else(unknown)
    }

    /// Whether people write this code or sign beside amounts of this currency.
    fn is_written_as(self, mark: &str) -> bool {
        let plain = |sign: &str| sign.trim_end_matches('.').to_lowercase();
        let symbol = self.iso().map(|entry| entry.symbol().symbol).unwrap_or_default();
        Self::parse_typed(mark) == Ok(self)
            || !plain(mark).is_empty() && plain(mark) == plain(&symbol)
            || mark == "$" && symbol.contains('$')
            || matches!((mark, self.as_str()), ("元", "CNY" | "TWD") | ("Fr." | "Fr", "CHF"))
    }
}

impl Money {
    /// Parses a price in major units, such as `59`, `59,50 €` or `USD 1,234.50`. A currency in the
    /// text must agree with `currency`.
    pub fn parse_price(text: &str, currency: Option<Currency>) -> Result<Self, MoneyError> {
        let text = normalise(text)?;
        let parts = PriceParts::split(&text)?;
        parse_number(parts.number, parts.currency(currency)?)
    }

    /// Like [`Self::parse_price`], but refuses bare digits beside a code, such as `5900EUR`:
    /// scripts for releases up to 0.1.4 mean minor units by them, and people major units.
    pub fn parse_tier_price(text: &str) -> Result<Self, MoneyError> {
        let text = normalise(text)?;
        let parts = PriceParts::split(&text)?;
        let currency = parts.currency(None)?;
        let is_code = |mark: &str| mark.eq_ignore_ascii_case(currency.as_str());
        let rest = text.replacen(parts.number, "", 1);
        let price = parse_number(parts.number, currency)?;
        let is_bare = is_digits(parts.number) && is_code(rest.trim());
        if !is_bare || price.amount == 0 || currency.decimals() == 0 {
            return Ok(price);
        }

        let amount = parts.number.parse().map_err(|_| MoneyError::TooLong)?;
        let [major, minor] = [price, Self { amount, currency }]
            .map(|it| format!("{}{currency}", it.number_text("", ".")));
        Err(MoneyError::AmbiguousUnit { major, minor })
    }

    /// Parses major units as programs write them: digits with at most one decimal point.
    pub fn parse_decimal(text: &str, currency: Currency) -> Result<Self, MoneyError> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
        if !is_digits(whole) || !is_digits(fraction) {
            return Err(MoneyError::Malformed);
        }
        let (fraction, decimals) = (fraction.trim_end_matches('0'), currency.decimals() as usize);
        if fraction.len() > decimals {
            return Err(MoneyError::TooManyDecimals { currency });
        }
        let amount = format!("{whole}{fraction:0<decimals$}").parse();
        Ok(Self { amount: amount.map_err(|_| MoneyError::TooLong)?, currency })
    }
}

/// The number of a price, and the codes or signs before and after it.
struct PriceParts<'a> {
    number: &'a str,
    marks: Vec<&'a str>,
}

impl<'a> PriceParts<'a> {
    fn split(text: &'a str) -> Result<Self, MoneyError> {
        let is_digit = |letter: char| letter.is_ascii_digit();
        let (first, last) =
            text.find(is_digit).zip(text.rfind(is_digit)).ok_or(MoneyError::Malformed)?;
        let (before, after) = (&text[..first], &text[last + 1..]);
        // `59,-` is a price without cents.
        let dashes = [",--", ".--", ",-", ".-", ":-"];
        let after = dashes.iter().find_map(|dash| after.strip_prefix(dash)).unwrap_or(after);

        // The point of `$.50` or `kr.50` may be a decimal point.
        let is_negative = before.contains(['-', '(']) || after.contains('-');
        if is_negative || before.ends_with(['.', ',']) || after.starts_with(['.', ',']) {
            return Err(MoneyError::Malformed);
        }
        let marks = before.split_whitespace().chain(after.split_whitespace()).collect();
        Ok(Self { number: &text[first..=last], marks })
    }

    fn currency(&self, given: Option<Currency>) -> Result<Currency, MoneyError> {
        let named = self.marks.iter().rev().find_map(|mark| Currency::parse_typed(mark).ok());
        let Some(currency) = given.or(named) else {
            return Currency::parse_typed(self.marks.last().ok_or(MoneyError::NoCurrency)?);
        };
        match self.marks.iter().find(|mark| !currency.is_written_as(mark)) {
            Some(other) => Err(MoneyError::OtherCurrency((*other).to_owned(), currency)),
            None => Ok(currency),
        }
    }
}

/// Parses digits with separators of groups and of decimals.
fn parse_number(number: &str, currency: Currency) -> Result<Money, MoneyError> {
    // A decimal separator is the last one, and occurs once.
    let decimal = number.rmatch_indices(['.', ',']).next();
    let decimal = decimal.filter(|(_, separator)| number.matches(*separator).count() == 1);
    let Some((at, separator)) = decimal else {
        return Money::parse_decimal(&join_groups(number)?, currency);
    };

    match (join_groups(number), currency.decimals(), separator) {
        (Ok(whole), 0, _) => Money::parse_decimal(&whole, currency),
        // `1000,000` may be a million with a forgotten separator.
        (Err(_), 0, _) if number[at + 1..].len() == 3 => Err(MoneyError::Malformed),
        (Ok(_), 3, ".") | (Err(_), ..) => {
            let plain = format!("{}.{}", join_groups(&number[..at])?, &number[at + 1..]);
            Money::parse_decimal(&plain, currency)
        }
        (Ok(_), ..) => Err(MoneyError::AmbiguousSeparator(number.to_owned())),
    }
}

/// Removes the separators of `1,234,567`, or of `12,34,567` as in India.
fn join_groups(whole: &str) -> Result<String, MoneyError> {
    let separator = whole.chars().find(|letter| ".,' ".contains(*letter)).unwrap_or(',');
    let groups: Vec<&str> = whole.split(separator).collect();
    let is_regular = match groups.as_slice() {
        [first, middle @ .., last] => {
            let all_have = |digits| middle.iter().all(|group| group.len() == digits);
            let begins_well = first.len() <= 3 && !first.starts_with('0');
            begins_well && (all_have(3) || all_have(2)) && last.len() == 3
        }
        _ => true,
    };
    let is_number = is_regular && groups.iter().all(|group| is_digits(group));
    if is_number { Ok(groups.concat()) } else { Err(MoneyError::Malformed) }
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Replaces full-width forms, Arabic digits and typographic spaces and dashes by plain ones, and
/// drops invisible marks.
fn normalise(text: &str) -> Result<String, MoneyError> {
    if text.trim().chars().nth(PRICE_TEXT_MAX_CHARS).is_some() {
        return Err(MoneyError::TooLong);
    }
    let plain = text.trim().chars().filter_map(|letter| {
        let shift = |from: char, to: char| char::from_u32(letter as u32 - from as u32 + to as u32);
        match letter {
            '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{feff}' => None,
            '\u{ff01}'..='\u{ff5e}' => shift('\u{ff01}', '!'),
            '\u{660}'..='\u{669}' => shift('\u{660}', '0'),
            '\u{6f0}'..='\u{6f9}' => shift('\u{6f0}', '0'),
            '\u{66b}' => Some('.'),
            '\u{66c}' | '’' => Some('\''),
            '–' | '—' | '−' => Some('-'),
            '￥' => Some('¥'),
            '￦' => Some('₩'),
            _ if letter.is_whitespace() => Some(' '),
            _ => Some(letter),
        }
    });
    Ok(plain.collect::<String>().trim().to_owned())
}
