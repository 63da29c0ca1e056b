//! Moves the dates that depend on the start, unless the editor has changed them with it.
//!
//! The page carries the dates that it has shown. So a second correction of the start moves them
//! again, and a date that the editor sets back stays.

use region_api::{Timestamp, TypedTime, VenueZone};
use serde_json::json;

use super::{
    form::ConcertForm,
    passes::WINDOW_TIMES,
    values::{FormValues, RowList, time_settings},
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
        let fields = self.following_fields();
        if self.values.is_filled(&format!("{SHOWN}starts_at")) {
            for field in &fields {
                shown.set(field, self.values.text(&format!("{SHOWN}{field}")));
            }
        }
        for (row, tier) in RowList::tiers().all_rows().zip(&mut before.tiers) {
            [tier.admits_from, tier.admits_until] =
                WINDOW_TIMES.map(|word| instant(shown.text(&row.field(word))));
        }
        for setting in settings() {
            let at = instant(shown.text(setting.name));
            setting.set(&mut before, json!(at)).ok();
        }
        before.stop_times = before.read_stop_times(shown.text("stop_times")).unwrap_or_default();

        let mut after = before.clone();
        after.move_start(start, !self.facts.is_sale_over, Timestamp::from_ms(self.facts.now_ms));
        let (before, after) = (FormValues::of(&before), FormValues::of(&after));
        for field in fields.iter().filter(|it| before.text(it) != after.text(it)) {
            if self.values.text(field) == shown.text(field) {
                self.values.set(field, after.text(field));
            }
        }
        self.note_shown_dates();
    }

    fn following_fields(&self) -> Vec<String> {
        let timetable = (!self.base.stop_times.is_empty()).then_some("stop_times");
        let of_concert = DATES.into_iter().chain(timetable).map(String::from);
        of_concert.chain(self.values.window_fields()).collect()
    }

    pub(super) fn note_shown_dates(&mut self) {
        for field in self.following_fields() {
            let text = self.values.text(&field).to_owned();
            self.values.set(&format!("{SHOWN}{field}"), &text);
        }
    }
}
