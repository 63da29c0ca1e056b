//! The flags for the dates of a concert, and how the other dates follow a new start.

use super::catalogue_parsers::Setting;
use super::draw_flags::DrawFlags;
use super::pass_flags::TypedWindow;
use crate::CommandFailure;
use region_api::typed_time::TypedTimeError;
use region_api::wire::ConcertDefinition;
use region_api::{InvalidField, Timestamp, TypedTime, VenueZone};

/// The dates that an operator has typed.
#[derive(Debug, Default)]
pub(super) struct TypedDates {
    pub(super) time_zone: Option<VenueZone>,
    pub(super) starts: Option<TypedTime>,
    pub(super) ends: Option<TypedTime>,
    pub(super) doors_open: Option<TypedTime>,
    pub(super) opens: Option<TypedTime>,
    pub(super) closes: Option<TypedTime>,
    pub(super) public_opens: Option<Setting<TypedTime>>,
    pub(super) refundable_until: Option<Setting<TypedTime>>,
    pub(super) announce_at: Option<Setting<TypedTime>>,
    pub(super) admits: Vec<TypedWindow>,
    pub(super) stop_times: Option<String>,
    pub(super) draw: DrawFlags,
}

impl TypedDates {
    /// Sets the typed dates, and moves those that depend on the start. The end of a sale that is
    /// over stays. The error names the flag to correct.
    pub(super) fn apply(
        self,
        definition: &mut ConcertDefinition,
        is_sale_over: bool,
    ) -> Result<(), InvalidField> {
        let zone = self.time_zone.as_ref().or(definition.time_zone.as_ref()).cloned();
        let starts = instant_of("--starts", self.starts, zone.as_ref())?;
        let is_zone_kept =
            self.time_zone.is_some() || zone.as_ref().is_some_and(|zone| !zone.is_fixed());
        let offset = self.starts.and_then(TypedTime::offset_zone).filter(|_| !is_zone_kept);
        // The offset of the start need not hold on other days.
        let for_others = zone.clone().filter(|_| offset.is_none());
        let instant = |flag: &str, time| instant_of(flag, time, for_others.as_ref());
        definition.time_zone = offset.or(zone);

        let with_sale = !is_sale_over && self.closes.is_none();
        if let Some(new) = definition.starts_at.and(starts) {
            follow_start(definition, new, with_sale)?;
        }
        let d = definition;
        d.starts_at = starts.or(d.starts_at);
        if let Some(text) = &self.stop_times {
            let is_removed = text.trim().eq_ignore_ascii_case("none");
            let times = if is_removed {
                Vec::new()
            } else {
                d.read_stop_times(text).map_err(with_flags)?
            };
            if let Some(&departure) = times.first().filter(|_| starts.is_none()) {
                follow_start(d, departure, with_sale)?;
            }
            d.stop_times = times;
        }
        d.ends_at = instant("--ends", self.ends)?.or(d.ends_at);
        d.doors_open_at = instant("--doors-open", self.doors_open)?.or(d.doors_open_at);
        d.sale_opens_at = instant("--opens", self.opens)?.unwrap_or(d.sale_opens_at);
        d.sale_closes_at = instant("--closes", self.closes)?.or(d.sale_closes_at);
        if let Some(time) = self.public_opens {
            d.public_opens_at = instant("--public-opens", time.value())?;
        }
        if let Some(time) = self.refundable_until {
            d.refundable_until = instant("--refundable-until", time.value())?;
        }
        if let Some(time) = self.announce_at {
            d.announce_at = instant("--announce-at", time.value())?;
        }
        for window in &self.admits {
            window.apply(d, instant)?;
        }
        d.draw = self.draw.apply(d.draw.clone(), instant)?;

        d.check_dates().map_err(with_flags)?;
        if !is_sale_over && self.ends.or(self.closes).is_some() {
            check_sale_ends_first(d).map_err(with_flags)?;
        }
        Ok(())
    }
}

/// Refuses a draw that cannot take place. The error names the flag to correct.
pub(super) fn check_draw(definition: &ConcertDefinition) -> Result<(), CommandFailure> {
    definition.check_draw().map_err(|error| usage(with_flags(error)))
}

/// A wrong flag as the failure of a command.
pub(super) fn usage(error: InvalidField) -> CommandFailure {
    CommandFailure::Usage(error.to_string())
}

/// The instant that a flag means.
pub(super) fn instant_of(
    flag: &str,
    time: Option<TypedTime>,
    zone: Option<&VenueZone>,
) -> Result<Option<Timestamp>, InvalidField> {
    let instant = time.map(|time| time.instant(zone)).transpose();
    instant.map_err(|error| {
        let hint = if error == TypedTimeError::NoZone { " (--time-zone)" } else { "" };
        InvalidField::new(flag, format!("{error}{hint}"))
    })
}

fn follow_start(
    definition: &mut ConcertDefinition,
    new: Timestamp,
    with_sale: bool,
) -> Result<(), InvalidField> {
    let kept_end = definition.move_start(new, with_sale, crate::clock::now());
    if let Some(closes) = kept_end.filter(|closes| *closes > new) {
        let closes = definition.time_text(closes);
        let message = format!("is before the end of the sale, {closes}; give --closes too");
        return Err(InvalidField::new("--starts", message));
    }
    Ok(())
}

/// Refuses a sale that outlasts its concert. Servers allow one, because an operator may reopen a
/// sale until any time.
pub(super) fn check_sale_ends_first(definition: &ConcertDefinition) -> Result<(), InvalidField> {
    let late = definition.doubtful_dates(None).into_iter().find(|it| it.field == "sale_closes_at");
    late.filter(|_| definition.ends_at.is_some()).map_or(Ok(()), Err)
}

/// Replaces the names of fields by those of their flags.
pub(super) fn with_flags(error: InvalidField) -> InvalidField {
    let flags = [
        ("starts_at", "--starts"),
        ("ends_at", "--ends"),
        ("admits_from", "--admits"),
        ("stop_times", "--stop-times"),
        ("doors_open_at", "--doors-open"),
        ("sale_opens_at", "--opens"),
        ("sale_closes_at", "--closes"),
        ("public_opens_at", "--public-opens"),
        ("refundable_until", "--refundable-until"),
        ("announce_at", "--announce-at"),
        ("vat_rate", "--vat-rate"),
        ("vat_exemption", "--vat-exemption"),
        ("draw.entry_opens_at", "--entry-opens"),
        ("draw.draw_at", "--draw-at"),
        ("draw.wait_ms", "--draw-wait, in milliseconds"),
        ("wait_ms", "--draw-wait"),
        ("draw.per", "--draw-per"),
        ("draw.save_card", "--save-card"),
        ("save_card", "--save-card"),
        ("max_per_identity", "--max-per-identity"),
        ("personal_codes", "--personal-codes"),
    ];
    let rename =
        |text: String| flags.iter().fold(text, |text, (field, flag)| text.replace(field, flag));
    InvalidField::new(rename(error.field), rename(error.message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn at(text: &str) -> Option<TypedTime> {
        Some(text.parse().unwrap())
    }

    fn starting(text: &str) -> TypedDates {
        TypedDates { starts: at(text), ..TypedDates::default() }
    }

    fn undated() -> ConcertDefinition {
        let fields = json!({"title": "T", "sale_opens_at": "2031-01-01T00:00:00Z", "tiers": []});
        serde_json::from_value(fields).unwrap()
    }

    fn in_los_angeles(closes: &str) -> ConcertDefinition {
        let dates = TypedDates {
            time_zone: "America/Los_Angeles".parse().ok(),
            ends: at("2031-06-12 23:00"),
            doors_open: at("2031-06-12 19:00"),
            closes: at(closes),
            ..starting("2031-06-12 20:00")
        };
        let mut definition = undated();
        dates.apply(&mut definition, false).unwrap();
        definition
    }

    #[test]
    fn the_offset_of_the_start_is_kept_unless_the_concert_has_a_named_zone() {
        let (mut plain, mut named) = (undated(), in_los_angeles("2031-06-12 18:00"));
        for (starts, zone) in [
            ("2031-06-12T20:00:00Z", None),
            ("2031-06-12T20:00:00-07:00", Some("-07:00")),
            ("2031-12-12T20:00:00-08:00", Some("-08:00")),
            ("2031-12-13 20:00", Some("-08:00")),
        ] {
            starting(starts).apply(&mut plain, false).unwrap();
            assert_eq!(plain.time_zone.as_ref().map(VenueZone::as_str), zone);
            starting(starts).apply(&mut named, false).unwrap();
            assert_eq!(named.time_zone, "America/Los_Angeles".parse().ok());
        }
    }

    #[test]
    fn doors_end_and_a_sale_that_closes_near_the_start_move_with_it() {
        for (closes, is_sale_over, expected) in [
            ("2031-06-12 18:00", false, "2031-12-05 17:00 PST"),
            ("2031-06-12 18:00", true, "2031-06-12 18:00 PDT"),
            ("2031-05-01 12:00", false, "2031-05-01 12:00 PDT"),
        ] {
            let mut moved = in_los_angeles(closes);
            starting("2031-12-05 19:00").apply(&mut moved, is_sale_over).unwrap();
            let shown = [moved.doors_open_at, moved.ends_at, moved.sale_closes_at]
                .map(|at| moved.time_text(at.unwrap()));
            assert_eq!(shown, ["2031-12-05 18:00 PST", "2031-12-05 22:00 PST", expected]);
        }
    }

    #[test]
    fn a_timetable_moves_with_the_start_and_the_start_with_a_timetable() {
        let mut train = in_los_angeles("2031-06-12 18:00");
        let times = |text: &str| TypedDates { stop_times: Some(text.into()), ..Default::default() };
        for (dates, doors, expected) in [
            (times("20:00,20:40,22:15"), "2031-06-12 19:00 PDT", "20:00, 20:40, 22:15"),
            (times("23:50,00:30,02:05"), "2031-06-12 22:50 PDT", "23:50, 00:30, 02:05"),
            (starting("2031-12-05 06:00"), "2031-12-05 05:00 PST", "06:00, 06:40, 08:15"),
            (times("none"), "2031-12-05 05:00 PST", ""),
        ] {
            dates.apply(&mut train, false).unwrap();
            assert_eq!(train.time_text(train.doors_open_at.unwrap()), doors);
            assert_eq!(train.stop_times_text(), expected);
        }
        let said = times("06:00").apply(&mut undated(), false).unwrap_err().to_string();
        assert_eq!(said, "--stop-times: needs the start and the time zone of the train");
    }

    #[test]
    fn the_end_of_returns_moves_only_with_a_start_that_passes_it() {
        for (starts, expected) in [
            ("2031-05-11 20:00", "2031-05-06 20:00 PDT"),
            ("2031-06-10 20:00", "2031-06-07 20:00 PDT"),
            ("2031-07-12 20:00", "2031-06-07 20:00 PDT"),
        ] {
            let mut moved = in_los_angeles("2031-06-12 18:00");
            moved.refundable_until = "2031-06-08T03:00:00Z".parse().ok();
            starting(starts).apply(&mut moved, false).unwrap();
            assert_eq!(moved.time_text(moved.refundable_until.unwrap()), expected);
        }
    }

    #[test]
    fn a_draw_has_local_times_and_keeps_the_settings_that_are_not_typed() {
        let mut definition = in_los_angeles("2031-06-12 18:00");
        let mut apply = |draw| {
            let dates = TypedDates { draw, ..TypedDates::default() };
            dates.apply(&mut definition, false).map_err(usage)?;
            check_draw(&definition).map(|()| json!(definition.draw))
        };
        let waiting = DrawFlags { draw_wait_ms: Some(5_000), ..DrawFlags::default() };
        let said = apply(waiting.clone()).unwrap_err().to_string();
        assert_eq!(said, "--entry-opens: is needed to give the concert a draw");

        apply(DrawFlags { entry_opens: at("2030-12-01 10:00"), ..DrawFlags::default() }).unwrap();
        let expected = json!({"entry_opens_at": at("2030-12-01T18:00Z").unwrap().instant(None).ok(),
            "wait_ms": 5_000, "per": "user", "save_card": false});
        assert_eq!(apply(waiting).unwrap(), expected);

        let early = DrawFlags { draw_at: at("2030-12-02 10:00"), ..DrawFlags::default() };
        let said = apply(early).unwrap_err().to_string();
        assert_eq!(said, "--draw-at: must be after the entry closes");
    }

    #[test]
    fn dates_that_contradict_each_other_are_refused_with_their_flags() {
        let none = TypedDates::default;
        for (dates, expected) in [
            (starting("2031-04-01 20:00"), "--starts: is before the end of the sale, 2031-05-01"),
            (starting("2031-11-02 01:30"), "--starts: occurs twice"),
            (TypedDates { ends: at("2031-06-12 01:00"), ..none() }, "--ends: must be after --st"),
            (TypedDates { doors_open: at("2031-06-12 21:00"), ..none() }, "--doors-open: must not"),
            (TypedDates { closes: at("2031-06-13 12:00"), ..none() }, "--closes: is after --ends"),
        ] {
            let said = dates.apply(&mut in_los_angeles("2031-05-01 12:00"), false).unwrap_err();
            assert!(said.to_string().starts_with(expected), "{said}");
        }
    }
}
