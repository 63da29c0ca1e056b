//! The export and the revocation of personal codes, which commands and console share.

use super::personal_code::SeriesKey;
use super::{CodeNumbers, CodeSeries, ConcertDefinition};
use crate::body::InvalidField;

impl CodeSeries {
    /// The lines of a CSV file with all codes, revoked ones included.
    pub fn csv_lines(&self) -> impl Iterator<Item = String> {
        let key = SeriesKey::new(self);
        let codes = (1..=self.count).map(move |number| format!("{number},{}\n", key.code(number)));
        std::iter::once("number,code\n".to_owned()).chain(codes)
    }
}

impl ConcertDefinition {
    /// The definition in which these codes of any series are revoked. An error names a code by its
    /// position, because a mistyped code nearly reveals the right one.
    pub fn with_revoked_codes(&self, typed: &[impl AsRef<str>]) -> Result<Self, InvalidField> {
        let keys = Vec::from_iter(self.personal_codes.iter().map(SeriesKey::new));
        let mut changed = self.clone();
        for (position, code) in (1_usize..).zip(typed) {
            // A line of the exported file begins with the number.
            let code: &str = match code.as_ref().split_once([',', ';', '\t']) {
                Some((number, rest)) if number.trim().parse::<u32>().is_ok() => rest,
                _ => code.as_ref(),
            };
            let mut all = keys.iter().zip(&mut changed.personal_codes);
            let found = all.find_map(|(key, series)| Some((key.number_of(code)?, series)));
            let Some((number, series)) = found else {
                let count = typed.len();
                let message = format!("code {position} of {count} is in no series of this concert");
                return Err(InvalidField::new("codes", message));
            };
            series.revoked.insert(number);
        }
        changed.check_personal_codes()?;
        Ok(changed)
    }

    /// The definition in which the codes of a series with these numbers are revoked.
    pub fn with_revoked_numbers(
        &self,
        name: &str,
        numbers: &CodeNumbers,
    ) -> Result<Self, InvalidField> {
        let mut changed = self.clone();
        let Some(series) = changed.personal_codes.iter_mut().find(|it| it.name == name) else {
            return Err(InvalidField::new("series", format!("the concert has no series {name:?}")));
        };
        series.revoked = series.revoked.union(numbers);
        changed.check_personal_codes()?;
        Ok(changed)
    }

    /// The number of revoked codes in all series.
    pub fn revoked_code_count(&self) -> u64 {
        self.personal_codes.iter().map(|series| series.revoked.count()).sum()
    }
}
