//! Parses tiers, durations and times in arguments and imported files.

use crate::clock::now;
use anyhow::{Result, anyhow};
use region_api::wire::{DrawPer, TierDefinition};
use region_api::{Money, TierName, Timestamp, TypedTime};
use std::sync::LazyLock;

/// Parses a tier such as `A=1000@120.00EUR`, or `A=1000@12000EUR` in minor units.
pub(super) fn parse_tier(text: &str) -> Result<TierDefinition> {
    let shape = || anyhow!("write a tier as NAME=TOTAL@PRICE, such as A=1000@120.00EUR");
    let (name, rest) = text.split_once('=').ok_or_else(shape)?;
    let (total, price) = rest.split_once('@').ok_or_else(shape)?;
    let total = total.trim().parse().map_err(|_| shape())?;
    let price = Money::parse_tier_price(price)?;
    Ok(TierDefinition::new(TierName::new(name.trim())?, price, total))
}

/// Parses a duration such as `10m` into milliseconds.
pub(super) fn parse_duration_ms(text: &str) -> Result<u64> {
    Ok(u64::try_from(humantime::parse_duration(text)?.as_millis())?)
}

/// Parses the unit that gets one number in a draw.
pub(super) fn parse_draw_per(text: &str) -> Result<DrawPer> {
    let word = text.trim().to_ascii_lowercase();
    serde_json::from_value(word.into()).map_err(|_| anyhow!("must be user, identity or card"))
}

/// Parses `now` or a time. Every `now` of a command is the same instant.
pub(super) fn parse_time(text: &str) -> Result<TypedTime> {
    static NOW: LazyLock<Timestamp> = LazyLock::new(now);
    if text.trim().eq_ignore_ascii_case("now") {
        return Ok(TypedTime::Instant(*NOW));
    }
    Ok(text.parse()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tier_is_parsed_as_documented() {
        let read = parse_tier("A=1000@12000EUR").unwrap();
        assert_eq!((read.tier.as_str(), read.total, read.price.amount), ("A", 1000, 12_000));
        assert_eq!(read.price.currency.as_str(), "EUR");
        assert_eq!(parse_tier("A=1000@120.00EUR").unwrap(), read);
        for wrong in
            ["A", "A=1", "A=1@EUR", "A=1@5", "=1@5EUR", "A=x@5EUR", "A=1@5euro", "A=-1@5EUR"]
        {
            assert!(parse_tier(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_time_is_now_or_rfc_3339() {
        assert_eq!(
            parse_time("2030-01-31T18:00:00Z").unwrap().instant(None).unwrap().ms(),
            1_896_112_800_000
        );
        assert!(parse_time("now").unwrap().instant(None).unwrap().ms() > 1_700_000_000_000);
        assert!(parse_time("tomorrow").is_err());
    }
}
