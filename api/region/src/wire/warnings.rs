//! Values of a definition that are allowed but likely a mistake, and the answer that names them.

use super::ConcertDefinition;
use crate::InvalidField;
use serde::Serialize;

/// The answer to a request that saves definitions.
#[derive(Debug, Serialize)]
pub struct WarnedAnswer<T> {
    #[serde(flatten)]
    answer: T,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

impl<T> WarnedAnswer<T> {
    /// Adds the field `warnings` to an object, if there are any.
    pub fn new(answer: T, warnings: &[impl ToString]) -> Self {
        Self { answer, warnings: warnings.iter().map(ToString::to_string).collect() }
    }
}

impl ConcertDefinition {
    /// The doubtful dates, translations and tax rate, except those that `before` had already.
    pub fn likely_mistakes(&self, before: Option<&Self>) -> Vec<InvalidField> {
        let mut mistakes = self.doubtful_dates(before);
        mistakes.extend(before.and_then(|before| self.unmoved_returns(before)));
        mistakes.extend(before.and_then(|before| self.unmoved_windows(before)));
        let known = before.map(Self::forgotten_windows).unwrap_or_default();
        mistakes.extend(self.forgotten_windows().into_iter().filter(|it| !known.contains(it)));
        let renamed = before.filter(|it| self.stops_corrected && !it.draft).into_iter();
        mistakes.extend(renamed.flat_map(|before| self.renamed_stops(before)).map(|[old, new]| {
            InvalidField::new(
                "stops",
                format!(
                    "will have {new} instead of {old}, also on sold tickets and without a mail"
                ),
            )
        }));
        mistakes.extend(self.doubtful_translations(before));
        mistakes.extend(before.into_iter().flat_map(|before| self.removed_series(before)));
        if let Some(rate) = self.vat_rate.filter(|rate| rate.may_be_fraction())
            && before.is_none_or(|before| before.vat_rate != self.vat_rate)
        {
            let meant = f64::from(rate.thousandths()) / 10.0;
            let message =
                format!("invoices will have {rate} % of tax; write {meant} for {meant} %");
            mistakes.push(InvalidField::new("vat_rate", message));
        }
        let lacks_reason = |it: &Self| {
            it.vat_rate.is_some_and(|rate| rate.thousandths() == 0) && it.vat_exemption.is_empty()
        };
        if lacks_reason(self) && !before.is_some_and(lacks_reason) {
            let message = "is missing, but an invoice without tax must name the reason";
            mistakes.push(InvalidField::new("vat_exemption", message));
        }
        mistakes
    }

    /// The public tiers without a window that a pass takes beside tiers with one.
    fn forgotten_windows(&self) -> Vec<InvalidField> {
        let mut found = Vec::new();
        for pass in self.passes.iter().filter(|it| !it.body().is_code_limit()) {
            let taken = || self.tiers.iter().filter(|it| pass.takes.contains(&it.tier));
            if taken().any(|it| it.window().is_some()) {
                found.extend(taken().filter(|it| !it.hidden && it.window().is_none()).map(|it| {
                    let (tier, pass) = (&it.tier, &pass.tier);
                    let message = format!(
                        "is missing for {tier}, so {pass} admits only in the windows of its other \
                         tiers"
                    );
                    InvalidField::new("admits_from", message)
                }));
            }
        }
        found
    }

    /// The same for an import, each with the name of the concert.
    pub fn import_warnings(&self, before: Option<&Self>) -> Vec<String> {
        let name = self.concert.as_ref().map_or("", |name| name.as_str());
        self.likely_mistakes(before).iter().map(|it| format!("{name}: {it}")).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn concert(mut fields: Value) -> ConcertDefinition {
        (fields["title"], fields["tiers"]) = (json!("T"), json!([]));
        (fields["sale_opens_at"], fields["starts_at"]) = (day(5), day(20));
        serde_json::from_value(fields).unwrap()
    }

    fn day(number: u8) -> Value {
        json!(format!("2031-06-{number:02}T18:00:00Z"))
    }

    #[test]
    fn a_likely_mistake_is_named_when_it_is_made_and_not_at_later_changes() {
        let late_draw = json!({"entry_opens_at": day(1), "draw_at": day(21)});
        for (fields, expected) in [
            (json!({"sale_closes_at": day(23), "ends_at": day(22)}), "sale_closes_at: is after"),
            (json!({"sale_closes_at": day(22)}), "sale_closes_at: is more than a day"),
            (json!({"doors_open_at": day(18)}), "doors_open_at: is more than a day"),
            (json!({"public_opens_at": day(21)}), "public_opens_at: is after"),
            (json!({"refundable_until": day(21)}), "refundable_until: is after"),
            (json!({"refundable_until": day(4)}), "refundable_until: is before"),
            (json!({"draw": late_draw}), "draw.draw_at: is after"),
            (json!({"vat_rate": 0.077}), "0.077 % of tax; write 7.7 for 7.7 %"),
            (json!({"vat_rate": 0}), "vat_exemption: is missing"),
        ] {
            let doubtful = concert(fields);
            let found = doubtful.likely_mistakes(Some(&concert(json!({}))));
            assert!(found.len() == 1 && found[0].to_string().contains(expected), "{found:?}");
            assert!(doubtful.likely_mistakes(Some(&doubtful)).is_empty(), "{expected}");

            let answer = json!(WarnedAnswer::new(json!({"changed": true}), &found));
            assert_eq!(answer, json!({"changed": true, "warnings": [found[0].to_string()]}));
        }
    }

    #[test]
    fn a_festival_a_sale_for_invited_people_and_a_rate_of_zero_are_no_mistakes() {
        for fields in [
            json!({"ends_at": day(23), "sale_closes_at": day(23), "refundable_until": day(21)}),
            json!({"public_opens_at": day(20), "refundable_until": day(20)}),
            json!({"vat_rate": 0, "vat_exemption": "Exempt"}),
        ] {
            let found = concert(fields).likely_mistakes(None);
            assert_eq!(json!(WarnedAnswer::new(json!({}), &found)), json!({}));
        }
    }

    #[test]
    fn a_postponement_names_an_end_of_returns_that_stays() {
        let before = concert(json!({"refundable_until": day(15)}));
        for (later_hours, until, is_named) in [(24, 15, true), (24, 16, false), (2, 15, false)] {
            let mut moved = concert(json!({"refundable_until": day(until)}));
            moved.starts_at = before.starts_at.map(|at| at.plus_ms(later_hours * 3_600_000));
            let found = moved.import_warnings(Some(&before)).concat();
            assert_eq!(
                found.contains("refundable_until: stays at 2031-06-15"),
                is_named,
                "{found}"
            );
        }
    }
}
