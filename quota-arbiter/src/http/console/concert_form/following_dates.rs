//! Moves the dates that depend on the start, unless the editor has changed them with it.
//!
//! The page carries the dates that it has shown. So a second correction of the start moves them
//! again, and a date that the editor sets back stays.

use region_api::{TypedTime, VenueZone};
use serde_json::json;

use super::{
    form::ConcertForm,
    values::{FormValues, time_settings, time_text},
};

/// Begins the names of the hidden fields with the shown dates.
pub(super) const SHOWN: &str = "shown-";
const DATES: [&str; 5] =
    ["starts_at", "doors_open_at", "ends_at", "sale_closes_at", "refundable_until"];

impl ConcertForm {
    pub(super) fn follow_start(&mut self) {
        let utc = VenueZone::from_stored("UTC".to_owned());
        let zone = self.base.time_zone.clone().unwrap_or(utc);
        let instant = |text: &str| text.parse::<TypedTime>().ok()?.instant(Some(&zone)).ok();
        let Some(start) = instant(self.values.text("starts_at")) else { return };
        let settings = || time_settings().filter(|it| DATES.contains(&it.name));

        let (mut shown, mut before) = (FormValues::of(&self.base), self.base.clone());
        for setting in settings() {
            if self.values.is_filled(&format!("{SHOWN}starts_at")) {
                shown.set(setting.name, self.values.text(&format!("{SHOWN}{}", setting.name)));
            }
            let at = instant(shown.text(setting.name));
            setting.set(&mut before, json!(at)).ok();
        }

        let mut after = before.clone();
        after.move_start(start, !self.facts.is_sale_over);
        for setting in settings().filter(|it| it.differs(&before, &after)) {
            if self.values.text(setting.name) == shown.text(setting.name) {
                let text = setting.time(&after).map(|at| time_text(Some(&zone), at));
                self.values.set_optional(setting.name, text);
            }
        }
        self.note_shown_dates();
    }

    pub(super) fn note_shown_dates(&mut self) {
        for field in DATES {
            let text = self.values.text(field).to_owned();
            self.values.set(&format!("{SHOWN}{field}"), &text);
        }
    }
}
