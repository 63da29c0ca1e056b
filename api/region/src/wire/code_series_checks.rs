//! The rules for a concert's series of personal codes, and for their changes.
//!
//! Invariant: the identities of a concert's joins are all documents, or all personal codes.

use super::definition_checks::check_range;
use super::{CodeSeries, ConcertDefinition, DrawPer};
use crate::body::InvalidField;
use crate::limits::{
    CODES_PER_SERIES_MAX, REVOKED_RUNS_MAX, SERIES_NAME_MAX_BYTES, SERIES_PER_CONCERT_MAX,
    SERIES_SECRET_BYTES,
};
use crate::{TierName, Timestamp};

impl ConcertDefinition {
    /// Most tickets for one personal code; `None` if the concert has no such codes.
    pub fn code_limit(&self) -> Option<u16> {
        let limit = self.max_per_code.unwrap_or(self.max_per_order);
        (!self.personal_codes.is_empty()).then_some(limit)
    }

    /// Most tickets for one identity, which is a document or a personal code.
    pub fn identity_limit(&self) -> Option<u16> {
        self.max_per_identity.or(self.code_limit())
    }

    /// The series of personal codes with this name.
    pub fn code_series(&self, name: &str) -> Option<&CodeSeries> {
        self.personal_codes.iter().find(|series| series.name == name)
    }

    /// The hidden tiers that a shared or a personal code opens. A tier may occur several times.
    pub(super) fn tiers_with_codes(&self) -> impl Iterator<Item = &TierName> {
        let of_series = self.personal_codes.iter().flat_map(|series| &series.tiers);
        self.codes.iter().flat_map(|code| &code.tiers).chain(of_series)
    }

    pub(super) fn has_presale_series(&self) -> bool {
        self.personal_codes.iter().any(|series| series.presale)
    }

    pub(super) fn has_draw_per_code(&self) -> bool {
        self.draw.as_ref().is_some_and(|draw| draw.per == DrawPer::Code)
    }

    pub(super) fn check_personal_codes(&self) -> Result<(), InvalidField> {
        if self.personal_codes.len() > SERIES_PER_CONCERT_MAX {
            let message = format!("must be at most {SERIES_PER_CONCERT_MAX} series");
            return Err(InvalidField::new("personal_codes", message));
        }

        let (has_series, is_per_code) = (!self.personal_codes.is_empty(), self.has_draw_per_code());
        let (field, message) = if has_series && self.gate.is_some() {
            ("personal_codes", "a gate sells nothing")
        } else if has_series && self.max_per_identity.is_some() {
            ("personal_codes", "cannot be combined with a limit per identity document")
        } else if !has_series && self.max_per_code.is_some() {
            ("max_per_code", "needs personal codes; a shared code has a limit of its own")
        } else if !has_series && is_per_code {
            ("draw.per", "one number per code needs personal codes")
        } else if is_per_code && self.public_opens_at.is_some() && !self.has_presale_series() {
            ("draw.per", "one number per code needs personal codes that open the presale")
        } else {
            return (0..self.personal_codes.len()).try_for_each(|index| self.check_series(index));
        };
        Err(InvalidField::new(field, message))
    }

    fn check_series(&self, index: usize) -> Result<(), InvalidField> {
        let (series, earlier) = (&self.personal_codes[index], &self.personal_codes[..index]);
        let count = series.count;
        check_range(&series_field(index, "count"), count.into(), 1, CODES_PER_SERIES_MAX.into())?;

        let runs: usize = earlier.iter().chain([series]).map(|it| it.revoked.run_count()).sum();
        let (field, message) = if !is_series_name(&series.name) {
            let most = SERIES_NAME_MAX_BYTES;
            ("name", format!("must have 1 to {most} letters from A to Z, digits and hyphens"))
        } else if earlier.iter().any(|other| other.name.eq_ignore_ascii_case(&series.name)) {
            ("name", format!("the name {} is in use", series.name))
        } else if !is_secret(&series.secret) {
            let (least, most) = SERIES_SECRET_BYTES.into_inner();
            ("secret", format!("must be {least} to {most} random ASCII characters"))
        } else if earlier.iter().any(|other| other.secret == series.secret) {
            ("secret", "is that of another series".to_owned())
        } else if series.presale && self.public_opens_at.is_none() {
            ("presale", "needs public_opens_at, the end of the presale".to_owned())
        } else if let Some(name) = series.tiers.iter().find(|name| !self.can_open(name)) {
            ("tiers", format!("{name} is not a hidden tier"))
        } else if let Some(number) = series.revoked.highest().filter(|it| *it > count) {
            ("revoked", format!("the series has {count} codes, so none has the number {number}"))
        } else if runs > REVOKED_RUNS_MAX {
            let most = REVOKED_RUNS_MAX;
            ("revoked", format!("a concert has at most {most} runs of revoked numbers"))
        } else {
            return Ok(());
        };
        Err(InvalidField::new(series_field(index, field), message))
    }

    /// Refuses a change that would end or revive codes by accident, or give the stored identities
    /// another meaning. A region under arbiters does not check this: it may skip a definition.
    pub fn check_series_change(
        &self,
        before: Option<&Self>,
        now: Timestamp,
    ) -> Result<(), InvalidField> {
        for (index, new) in self.personal_codes.iter().enumerate() {
            let has_use = new.presale || !new.tiers.is_empty() || self.has_draw_per_code();
            let (field, message) = match before.and_then(|it| it.code_series(&new.name)) {
                Some(old) if new.secret != old.secret => {
                    ("secret", "cannot change; add another series for new codes".to_owned())
                }
                Some(old) if new.count < old.count => {
                    ("count", format!("must be at least {}; revoke codes instead", old.count))
                }
                Some(old) if !new.revoked.includes(&old.revoked) => {
                    ("revoked", "must keep the revoked codes; read the definition again".to_owned())
                }
                None if !has_use => {
                    ("name", "opens nothing: give it the presale or a hidden tier".to_owned())
                }
                _ => continue,
            };
            return Err(InvalidField::new(series_field(index, field), message));
        }

        let opened = before.filter(|it| !it.draft && it.joins_open_at() <= now);
        let Some(before) = opened else { return Ok(()) };
        let message = if self.personal_codes.is_empty() && !before.personal_codes.is_empty() {
            "the last series stays once the sale or the entry has opened; revoke its codes, or let \
             it open nothing"
        } else if !self.personal_codes.is_empty() && before.max_per_identity.is_some() {
            "cannot replace identity documents once the sale or the entry has opened"
        } else {
            return Ok(());
        };
        Err(InvalidField::new("personal_codes", message))
    }

    /// A warning for each series that `before` has, and this definition lacks.
    pub(super) fn removed_series(&self, before: &Self) -> Vec<InvalidField> {
        let names = before.personal_codes.iter().map(|series| &series.name);
        let warnings = names.filter(|name| self.code_series(name).is_none()).map(|name| {
            let message = format!("will lack the series {name}, whose codes then never work again");
            InvalidField::new("personal_codes", message)
        });
        warnings.collect()
    }
}

fn series_field(index: usize, name: &str) -> String {
    format!("personal_codes[{index}].{name}")
}

/// Such a name is safe in a URL, in the name of a file and in a cell of a table.
fn is_series_name(name: &str) -> bool {
    name.len() <= SERIES_NAME_MAX_BYTES
        && name.starts_with(|letter: char| letter.is_ascii_alphanumeric())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
}

fn is_secret(text: &str) -> bool {
    SERIES_SECRET_BYTES.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic())
}
