//! The bounds of each field of a definition, and the changes that an existing concert allows.
//!
//! The position of a tier is its number in ids and databases, so tiers are never removed or
//! reordered. The number of queue shards never changes either.

use super::catalogue::{check_paragraphs, check_web_address};
use super::setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind};
use super::{ConcertDefinition, TierDefinition};
use crate::TitleText;
use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::ConcertName;
use crate::title::{clean_line, clean_paragraphs};

impl Checked for ConcertDefinition {
    fn check(&self) -> Result<(), InvalidField> {
        if self.title.trim().is_empty() {
            return Err(InvalidField::new("title", "must not be empty"));
        }
        check_line("title", &self.title)?;
        check_line("venue", &self.venue)?;
        self.check_dates()?;
        for setting in CONCERT_SETTINGS {
            let is_number =
                matches!(setting.kind, SettingKind::Duration(..) | SettingKind::Count(..));
            if is_number || setting.is_newer() {
                setting.check(self)?;
            }
        }
        if self.waitlist_factor.is_some_and(|factor| !factor.is_finite() || factor < 1.0) {
            return Err(InvalidField::new("waitlist_factor", "must be a number of at least 1"));
        }
        if let Some(shards) = self.shards {
            check_range("shards", shards.into(), 1, limits::SHARDS_MAX.into())?;
        }
        self.check_train()?;
        self.check_tiers()?;
        self.check_trip_prices()?;
        self.check_windows()?;
        self.check_code_limits()?;
        self.check_passes()?;
        self.check_gate()?;
        self.check_seats()?;
        self.check_draw()?;
        self.check_catalogue()?;
        self.check_size_of_texts()?;
        self.check_weights()
    }

    fn clean_texts(&mut self) {
        for setting in CONCERT_SETTINGS {
            let clean: fn(&str) -> String = match setting.kind {
                SettingKind::Line => clean_line,
                SettingKind::Text => clean_paragraphs,
                _ => continue,
            };
            // A valid text stays as it is: programs compare what they sent with what is stored.
            if setting.check(self).is_err() {
                let text = clean(setting.value(self).as_str().unwrap_or_default());
                setting.set(self, text.into()).expect("the field is a text");
            }
        }
        self.translations.clean();
        let tiers = self.tiers.iter_mut().map(|it| (&mut it.title, &mut it.prices));
        let passes = self.passes.iter_mut().map(|it| (&mut it.title, &mut it.prices));
        for (title, prices) in tiers.chain(passes) {
            let of_prices = prices.iter_mut().flat_map(|it| [&mut it.title, &mut it.proof]);
            of_prices.chain([title]).for_each(clean_invalid_line);
        }
        let of_classes = self.classes.iter_mut().map(|it| &mut it.title);
        of_classes.chain(&mut self.stops).for_each(clean_invalid_line);
        self.make_legs();
    }
}

impl ConcertDefinition {
    fn check_size_of_texts(&self) -> Result<(), InvalidField> {
        let most = limits::CONCERT_TEXTS_MAX_BYTES;
        let of_tiers: usize = self.tiers.iter().map(|tier| tier.title.len()).sum();
        let of_passes: usize = self.passes.iter().map(|pass| pass.title.len()).sum();
        let titles = self.title.len() + self.venue.len() + of_tiers + of_passes;
        if titles > most {
            let message = format!("all titles and the venue together are above {most} bytes");
            return Err(InvalidField::new("tiers", message));
        }
        if titles + self.catalogue_size_bytes() > most {
            let message =
                format!("all texts, price categories and codes together are above {most} bytes");
            return Err(InvalidField::new("tiers", message));
        }
        Ok(())
    }

    fn check_tiers(&self) -> Result<(), InvalidField> {
        let most = limits::TIERS_PER_CONCERT_MAX;
        if !(1..=most).contains(&self.tiers.len()) {
            return Err(InvalidField::new("tiers", format!("must be 1 to {most}")));
        }
        for (index, tier) in self.tiers.iter().enumerate() {
            let field = |name: &str| format!("tiers[{index}].{name}");
            if self.tiers[..index].iter().any(|other| other.tier == tier.tier) {
                let message = format!("{} is defined twice", tier.tier);
                return Err(InvalidField::new(field("tier"), message));
            }
            tier.check_title_and_prices(field)?;
            check_range(&field("total"), tier.total, 0, limits::TIER_TOTAL_MAX)?;
        }
        Ok(())
    }

    fn check_weights(&self) -> Result<(), InvalidField> {
        let Some(weights) = &self.weights else { return Ok(()) };
        let most = limits::WEIGHTS_MAX;
        if !(1..=most).contains(&weights.len()) {
            return Err(InvalidField::new("weights", format!("must name 1 to {most} regions")));
        }
        for (region, &weight) in weights {
            check_range(&format!("weights.{region}"), weight.into(), 0, limits::WEIGHT_MAX.into())?;
        }
        if weights.values().all(|&weight| weight == 0) {
            return Err(InvalidField::new("weights", "must not all be 0"));
        }
        Ok(())
    }

    /// Refuses a body whose `concert` is not the concert in the URL.
    pub fn check_name(&self, in_url: &ConcertName) -> Result<(), InvalidField> {
        match &self.concert {
            Some(name) if name != in_url => {
                Err(InvalidField::new("concert", format!("is not {in_url}")))
            }
            _ => Ok(()),
        }
    }

    /// Refuses a definition that cannot replace `before`: tiers and passes must keep their
    /// position, name and currency. Shards, stops, classes, and a gate or its absence must stay.
    ///
    /// Does not check whether a total was reduced below the tickets that are sold or held; only the
    /// database knows.
    pub fn check_change(&self, before: &ConcertDefinition) -> Result<(), InvalidField> {
        self.check_stays_gate(before)?;
        self.check_route_stays(before)?;
        for (index, old) in before.tiers.iter().enumerate() {
            let Some(new) = self.tiers.get(index) else {
                let message =
                    format!("{} may not be removed; set its total to what is sold", old.tier);
                return Err(InvalidField::new("tiers", message));
            };
            if new.tier != old.tier {
                let message =
                    format!("must stay {}: tiers keep their order, append new ones", old.tier);
                return Err(InvalidField::new(format!("tiers[{index}].tier"), message));
            }
            if new.price.currency != old.price.currency {
                let message = format!("must stay {}", old.price.currency);
                return Err(InvalidField::new(format!("tiers[{index}].price.currency"), message));
            }
        }
        self.check_passes_stay(before)?;
        match (self.shards, before.shards) {
            (Some(new), Some(old)) if new != old => {
                Err(InvalidField::new("shards", format!("must stay {old}")))
            }
            // The regions have chosen a number already, and would refuse another one.
            (Some(_), None) => {
                Err(InvalidField::new("shards", "can only be set for a new concert"))
            }
            _ => Ok(()),
        }
    }
}

impl TierDefinition {
    /// The rules that tiers share with passes. `field` gives the path of one of its fields.
    pub(super) fn check_title_and_prices(
        &self,
        field: impl Fn(&str) -> String,
    ) -> Result<(), InvalidField> {
        check_line(&field("title"), &self.title)?;
        super::prices::check_amount(&field("price.amount"), self.price)?;
        self.check_categories(field)
    }
}

impl ConcertSetting {
    /// Refuses a value that its kind does not allow, whatever the other settings are.
    pub fn check(&self, definition: &ConcertDefinition) -> Result<(), InvalidField> {
        let (name, value) = (self.name, self.value(definition));
        let (text, number) = (value.as_str().unwrap_or_default(), value.as_u64().unwrap_or(0));
        match self.kind {
            _ if value.is_null() => Ok(()),
            SettingKind::Line => check_line(name, text),
            SettingKind::Text => check_paragraphs(name, text),
            SettingKind::Url => check_web_address(name, text),
            SettingKind::Picture => check_picture(name, text),
            SettingKind::Duration(least, most) => check_range(name, number, least, most),
            SettingKind::Count(least, most) => check_range(name, number, least.into(), most.into()),
            SettingKind::Languages => definition.translations.check(),
            SettingKind::Zone
            | SettingKind::Time
            | SettingKind::Flag
            | SettingKind::Rate
            | SettingKind::SeatMode => Ok(()),
        }
    }
}

fn check_picture(field: &str, sha256: &str) -> Result<(), InvalidField> {
    if super::settlement::is_sha256(sha256) {
        return Ok(());
    }
    let message = "must be the SHA-256 of an uploaded picture, in lower-case hexadecimal";
    Err(InvalidField::new(field, message))
}

/// Cleans a line that has control characters. Another one is stored as it was sent.
pub(super) fn clean_invalid_line(text: &mut String) {
    if text.contains(char::is_control) {
        *text = clean_line(text);
    }
}

/// Refuses a text that does not fit on one line of a page.
pub(super) fn check_line(field: &str, text: &str) -> Result<(), InvalidField> {
    TitleText::check(text).map_err(|error| InvalidField::new(field, error.to_string()))
}

pub(super) fn check_range(
    field: &str,
    value: u64,
    least: u64,
    most: u64,
) -> Result<(), InvalidField> {
    if (least..=most).contains(&value) {
        return Ok(());
    }
    Err(InvalidField::new(field, format!("must be {least} to {most}")))
}
