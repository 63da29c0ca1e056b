//! Query of `GET /v1/invoices`: the documents of all concerts from one day to another.

use super::page::ExportCursor;
use crate::venue_zone::venue_time_text;
use crate::{InvalidField, Timestamp, VenueZone};
use serde::{Deserialize, Serialize};
use std::ops::Range;

const DAY_MS: u64 = 24 * 60 * 60 * 1000;
const DATE_EXAMPLE: &str = "2031-06-30";

/// Names one page of a period. A document belongs to the day that is printed on it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InvoicePeriod {
    /// The first day, such as `2031-06-01`.
    pub from: String,
    /// The last day.
    pub to: String,
    /// `next` of the page before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<ExportCursor>,
}

impl InvoicePeriod {
    /// Checks the days, and returns the instants that are on one of them in some zone.
    pub fn instants(&self) -> Result<Range<Timestamp>, InvalidField> {
        let (from_ms, to_ms) = (midnight_ms("from", &self.from)?, midnight_ms("to", &self.to)?);
        if to_ms < from_ms {
            return Err(InvalidField::new("to", "is before the first day"));
        }
        let earliest = Timestamp::from_ms(from_ms.saturating_sub(DAY_MS));
        Ok(earliest..Timestamp::from_ms(to_ms + 2 * DAY_MS))
    }

    /// Whether an instant is on one of the days in this zone.
    pub fn contains(&self, zone: Option<&VenueZone>, at: Timestamp) -> bool {
        let mut day = venue_time_text(zone, at);
        day.truncate(DATE_EXAMPLE.len());
        self.from <= day && day <= self.to
    }
}

fn midnight_ms(field: &str, day: &str) -> Result<u64, InvalidField> {
    let refusal = |_| InvalidField::new(field, format!("must be a day such as {DATE_EXAMPLE}"));
    format!("{day}T00:00:00Z").parse::<Timestamp>().map(Timestamp::ms).map_err(refusal)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn period(from: &str, to: &str) -> InvoicePeriod {
        InvoicePeriod { from: from.to_owned(), to: to.to_owned(), after: None }
    }

    #[test]
    fn only_existing_days_in_their_order_are_accepted() {
        for (from, to, refused) in [
            ("1970-01-01", "9999-12-31", None),
            ("2032-02-29", "2032-02-29", None),
            ("2031-02-01", "2031-02-29", Some("to")),
            ("2031-06-02", "2031-06-01", Some("to")),
            ("01/06/2031", "2031-06-30", Some("from")),
            ("2031-6-1", "2031-06-30", Some("from")),
            ("2031-06-01T00:00:00Z", "2031-06-30", Some("from")),
        ] {
            let field = period(from, to).instants().err().map(|error| error.field);
            assert_eq!(field.as_deref(), refused, "{from} {to}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn an_instant_is_in_one_of_two_years_in_every_zone(
            since_ms in 0..4 * DAY_MS,
            hours in -12..=14_i64,
        ) {
            let new_year_ms = midnight_ms("from", "2032-01-01").unwrap();
            let at = Timestamp::from_ms(new_year_ms - 2 * DAY_MS + since_ms);
            let zone: VenueZone = format!("{hours:+}").parse().unwrap();
            let is_new = at.ms().saturating_add_signed(hours * 3_600_000) >= new_year_ms;

            let years = [period("2031-01-01", "2031-12-31"), period("2032-01-01", "2032-12-31")];
            let found = years
                .map(|it| it.instants().unwrap().contains(&at) && it.contains(Some(&zone), at));
            prop_assert_eq!(found, [!is_new, is_new]);
        }
    }
}
