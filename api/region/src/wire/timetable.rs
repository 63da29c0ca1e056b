//! The times of a train at its stops.

use super::ConcertDefinition;
use crate::{InvalidField, Timestamp};
use common_api::clock_times;

impl ConcertDefinition {
    /// `None` without a timetable, and for a tier that is no leg.
    pub(super) fn departure_of_leg(&self, tier: usize) -> Option<Timestamp> {
        let legs = self.stop_times.len().checked_sub(1)?;
        (tier < legs * self.classes.len()).then(|| self.stop_times[tier % legs])
    }

    pub(super) fn check_timetable(&self) -> Result<(), InvalidField> {
        let (times, stops) = (&self.stop_times, &self.stops);
        let message = if times.is_empty() {
            return Ok(());
        } else if times.len() != stops.len() {
            format!("has {} times for {} stops", times.len(), stops.len())
        } else if let Some(leg) = times.array_windows().position(|[time, next]| next < time) {
            format!("the time of {} is before that of {}", stops[leg + 1], stops[leg])
        } else if self.time_zone.is_none() {
            "needs the time zone of the train".to_owned()
        } else if self.starts_at != Some(times[0]) {
            "must begin with the start of the train".to_owned()
        } else {
            return Ok(());
        };
        Err(InvalidField::new("stop_times", message))
    }

    /// The instants of a typed timetable such as `23:40, 00:15`, which begins near the start.
    pub fn read_stop_times(&self, text: &str) -> Result<Vec<Timestamp>, InvalidField> {
        let refuse = |message: String| InvalidField::new("stop_times", message);
        let Some((start, zone)) = self.starts_at.zip(self.time_zone.as_ref()) else {
            return Err(refuse("needs the start and the time zone of the train".to_owned()));
        };
        clock_times::read(text, start, zone).map_err(|error| refuse(error.to_string()))
    }

    /// The timetable in the form that [`Self::read_stop_times`] reads.
    pub fn stop_times_text(&self) -> String {
        clock_times::write(&self.stop_times, self.time_zone.as_ref())
    }
}
