//! Parses the short forms of a fee, a hidden tier, a price category and a code, and the word `none`
//! that removes a setting.

use super::value_parsers::{parse_duration_ms, parse_time};
use anyhow::{Context as _, Result, bail};
use region_api::search_text::fold;
use region_api::title::trim;
use region_api::wire::{AccessCode, CategoryName, SeatChoice, VatRate};
use region_api::{Money, TierName, TitleText, TypedTime, VenueZone};

/// The value of a flag that can also remove its setting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Setting<T> {
    Set(T),
    Removed,
}

impl<T> Setting<T> {
    fn parse(text: &str, parse: impl FnOnce(&str) -> Result<T>) -> Result<Self> {
        let text = trim(text);
        if text.is_empty() || text.eq_ignore_ascii_case("none") {
            return Ok(Self::Removed);
        }
        parse(text).map(Self::Set)
    }

    /// The new content of the field.
    pub(super) fn value(self) -> Option<T> {
        match self {
            Self::Set(value) => Some(value),
            Self::Removed => None,
        }
    }
}

pub(super) fn parse_time_or_none(text: &str) -> Result<Setting<TypedTime>> {
    Setting::parse(text, parse_time)
}

pub(super) fn parse_zone_or_none(text: &str) -> Result<Setting<VenueZone>> {
    Setting::parse(text, |zone| Ok(zone.parse()?))
}

pub(super) fn parse_factor_or_none(text: &str) -> Result<Setting<f64>> {
    Setting::parse(text, |factor| factor.parse().ok().context("must be a number, or none"))
}

pub(super) fn parse_duration_or_none(text: &str) -> Result<Setting<u64>> {
    Setting::parse(text, parse_duration_ms)
}

pub(super) fn parse_count_or_none(text: &str) -> Result<Setting<u16>> {
    Setting::parse(text, |count| count.parse().ok().context("must be a number of tickets, or none"))
}

pub(super) fn parse_seat_choice(text: &str) -> Result<Setting<SeatChoice>> {
    let choice = SeatChoice::parse_typed(text).map_err(anyhow::Error::msg)?;
    Ok(choice.map_or(Setting::Removed, Setting::Set))
}

pub(super) fn parse_url_or_none(text: &str) -> Result<Setting<String>> {
    Setting::parse(text, |url| Ok(url.to_owned()))
}

pub(super) fn parse_rate_or_none(text: &str) -> Result<Setting<VatRate>> {
    Setting::parse(text, |rate| Ok(fold(rate).parse()?))
}

pub(super) fn parse_amount_or_none(text: &str) -> Result<Setting<Money>> {
    Setting::parse(text, |amount| Ok(Money::parse_tier_price(amount)?))
}

/// Parses `A=2.50EUR` or `A=none`.
pub(super) fn parse_fee(text: &str) -> Result<(TierName, Setting<Money>)> {
    let shape = "write a fee as TIER=AMOUNT, such as A=2.50EUR";
    let (tier, amount) = text.split_once('=').context(shape)?;
    Ok((TierName::new(trim(tier))?, parse_amount_or_none(amount)?))
}

/// Parses `A` or `A=false`.
pub(super) fn parse_hidden(text: &str) -> Result<(TierName, bool)> {
    let (tier, value) = split_option(text);
    Ok((TierName::new(tier)?, parse_switch(value)?))
}

fn split_option(text: &str) -> (&str, Option<&str>) {
    text.split_once('=').map_or((trim(text), None), |(name, value)| (trim(name), Some(trim(value))))
}

fn parse_switch(value: Option<&str>) -> Result<bool> {
    value.map_or(Ok(true), str::parse).ok().context("only true or false can follow the =")
}

/// A price category as it was typed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TypedCategory {
    pub(super) tier: TierName,
    pub(super) name: CategoryName,
    pub(super) amount: Setting<Money>,
    pub(super) options: Vec<CategoryOption>,
}

/// A further field of a price category. Those that are not typed keep their values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum CategoryOption {
    Title(String),
    Proof(String),
    Fee(Setting<Money>),
    NeedsFullPrice(bool),
    NeedsCode(bool),
}

/// Parses `A:child=25.00EUR,title=Child,needs-full-price` or `A:child=none`.
pub(super) fn parse_category(text: &str) -> Result<TypedCategory> {
    let shape = "write a price category as TIER:NAME=PRICE, such as A:child=25.00EUR";
    let (names, values) = text.split_once('=').context(shape)?;
    let (tier, name) = names.split_once(':').context(shape)?;
    let parts = split_at_options(values);
    let (amount, options) = parts.split_first().context(shape)?;
    Ok(TypedCategory {
        tier: TierName::new(trim(tier))?,
        name: CategoryName::new(trim(name))?,
        amount: parse_amount_or_none(amount)?,
        options: options.iter().map(|it| parse_category_option(it)).collect::<Result<_>>()?,
    })
}

/// Splits at the commas that begin an option. Those in `25,00 €` and `Child, under 14` do not.
fn split_at_options(text: &str) -> Vec<&str> {
    let (mut parts, mut start) = (Vec::new(), 0);
    for (at, _) in text.match_indices(',') {
        let next = text[at + 1..].split(',').next().unwrap_or_default();
        let is_option = next.starts_with(|letter: char| letter.is_ascii_alphabetic())
            || next.contains('=')
            || parse_category_option(next).is_ok();
        if is_option {
            parts.push(&text[start..at]);
            start = at + 1;
        }
    }
    parts.push(&text[start..]);
    parts
}

fn parse_category_option(text: &str) -> Result<CategoryOption> {
    let (name, value) = split_option(text);
    Ok(match (name.replace('_', "-").as_str(), value) {
        ("title", Some(title)) => CategoryOption::Title(title.parse::<TitleText>()?.into()),
        ("proof", Some(proof)) => CategoryOption::Proof(proof.parse::<TitleText>()?.into()),
        ("fee", Some(fee)) => CategoryOption::Fee(parse_amount_or_none(fee)?),
        ("needs-full-price", value) => CategoryOption::NeedsFullPrice(parse_switch(value)?),
        ("needs-code", value) => CategoryOption::NeedsCode(parse_switch(value)?),
        _ => bail!(
            "{name:?} is none of title=TEXT, proof=TEXT, fee=AMOUNT, needs-full-price and \
             needs-code; in a text, put a space after a comma"
        ),
    })
}

/// Parses `FANS=presale,tier:guests,price:member,limit:200`. `FANS=none` opens nothing.
pub(super) fn parse_code(text: &str) -> Result<AccessCode> {
    let shape = "write a code as CODE=USES, such as FANS-31=presale,tier:guests,price:member";
    let (code, uses) = text.split_once('=').context(shape)?;
    let code = trim(code).to_owned();
    let mut code = AccessCode { code, ..AccessCode::default() };
    if trim(uses).eq_ignore_ascii_case("none") {
        return Ok(code);
    }
    for one in uses.split(',').map(trim) {
        match one.split_once([':', '=']) {
            None if one == "presale" => code.presale = true,
            Some(("tier", name)) => code.tiers.push(TierName::new(trim(name))?),
            Some(("price", name)) => code.prices.push(CategoryName::new(trim(name))?),
            Some(("limit", tickets)) => {
                let shape = "write a limit as a number of tickets, such as limit:200";
                code.limit = Some(trim(tickets).parse::<u64>().context(shape)?);
            }
            _ => bail!("{one:?} is none of presale, tier:NAME, price:NAME and limit:TICKETS"),
        }
    }
    if !code.presale && code.tiers.is_empty() && code.prices.is_empty() {
        bail!("name also what the code opens, such as FANS-31=presale,limit:200");
    }
    Ok(code)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn a_mistake_in_a_short_form_is_explained() {
        for (said, expected) in [
            (parse_fee("2.50EUR").err(), "TIER=AMOUNT"),
            (parse_code("FANS=presale,limit:-1").err(), "number of tickets"),
            (parse_code("FANS=limit:200").err(), "what the code opens"),
            (parse_fee("A=250").err(), "needs a currency"),
            (parse_fee("A=2EUR").err(), "write 2.00EUR or 0.02EUR"),
            (parse_hidden("A=perhaps").err(), "true or false"),
            (parse_category("child=25.00EUR").err(), "TIER:NAME=PRICE"),
            (parse_category("A:child=25 EUR").err(), "two meanings"),
            (parse_category("A:child=0EUR,title=Child,needs-cod").err(), "\"needs-cod\" is none"),
            (parse_category("A:child=0EUR,title=Child, prof=Card").err(), "\"prof\" is none"),
            (parse_code("FANS").err(), "CODE=USES"),
            (parse_code("FANS=").err(), "is none of presale"),
            (parse_code("FANS=guests").err(), "\"guests\" is none of presale"),
            (parse_rate_or_none("101").err(), "percentage"),
        ] {
            let said = said.map(|error| error.to_string()).unwrap_or_default();
            assert!(said.contains(expected), "{expected}: {said}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn commas_in_an_amount_and_in_a_title_begin_no_option(
            cents in 0..100_000_i64,
            mark in "[.,]",
            title in "[A-Z儿é][a-z童:]{0,8}(, [0-9a-z]{1,5}){0,2}",
            space in " ?",
        ) {
            let amount = format!("{}{mark}{:02} €", cents / 100, cents % 100);
            let typed = format!("A:child={amount},{space}title={title},{space}needs-code");
            let TypedCategory { amount, options, .. } = parse_category(&typed).unwrap();
            prop_assert_eq!(amount.value().map(|price| price.amount), Some(cents));
            let expected = vec![CategoryOption::Title(title), CategoryOption::NeedsCode(true)];
            prop_assert_eq!(options, expected);
        }

        #[test]
        fn no_text_causes_a_panic(text in "(A:b=)?[A:=, é€0-9a-z.]{0,24}") {
            let _ = (parse_fee(&text), parse_hidden(&text), parse_category(&text));
            prop_assert!(parse_code(&text).is_err() || text.contains('='));
        }
    }
}
