//! The links in the mails of a waiting list, which confirm an entry or leave it.

use region_api::RegionName;
use uuid::Uuid;
use uuid::fmt::Simple;

/// The parameter `entry` of a link. Has no `Debug`, so that no log can contain the key.
pub struct ListEntryLink {
    /// The region that has the entry.
    pub region: RegionName,
    /// The entry's random key.
    pub key: Uuid,
}

impl ListEntryLink {
    /// Reads a decoded value, and ignores what mail programs add.
    pub fn read(value: &str) -> Option<Self> {
        let value: String = value.chars().filter(char::is_ascii_graphic).collect();
        let (region, key) = value.split_once('.')?;
        let key = Uuid::try_parse(key.get(..Simple::LENGTH)?).ok()?;
        Some(Self { region: RegionName::new(region).ok()?, key })
    }

    /// The parameter with its name.
    pub fn to_parameter(&self) -> String {
        format!("entry={}.{}", self.region, self.key.simple())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_link_survives_a_line_break_and_anything_after_it(
            value in "east-[0-9][.][0-9a-f]{32}",
            at in 0..39_usize,
            end in "\\PC{0,9}",
        ) {
            let damaged = [&value[..at], "\r\n ", &value[at..], end.as_str()].concat();
            let found = ListEntryLink::read(&damaged).map(|link| link.to_parameter());
            prop_assert_eq!(found, Some(["entry=", value.as_str()].concat()));
            prop_assert!(ListEntryLink::read(&value[..at]).is_none());
        }
    }
}
