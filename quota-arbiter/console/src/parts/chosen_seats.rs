//! The seats that a form with `seat_picker.html` names: on the map, or by name.

use common::http::Refusal;
use http::StatusCode;
use region_api::{Code, SeatMap, SeatSet};
use table_files::seats::selection::{check_one_section, in_blocks, in_rows};

use crate::{contents::layout::status_of, limits::TYPED_SEAT_NAMES_MAX, sessions::ConsoleForm};

/// The map writes `first_seat`, and the number of seats into the field `count.TIER`.
pub(crate) fn read_chosen_seats(form: &ConsoleForm, map: &SeatMap) -> Result<SeatSet, Refusal> {
    let split = |field: &str, most: usize| {
        let names = form.text(field).splitn(most, ',').map(str::trim);
        Vec::from_iter(names.filter(|name| !name.is_empty()).map(str::to_owned))
    };
    let [rows, seats] = ["row", "seats"].map(|field| split(field, TYPED_SEAT_NAMES_MAX));
    let sections = split("section", 1);
    let has_names = [&sections, &rows, &seats].iter().any(|names| !names.is_empty());

    let found = match form.text("first_seat").parse::<u32>() {
        Ok(_) if has_names => Err("choose the seats either on the map or by name".to_owned()),
        Ok(first) => {
            let counts = form.names().filter(|name| name.starts_with("count."));
            let count = counts.filter_map(|name| form.text(name).parse::<usize>().ok()).max();
            let run = map.block_of(first).map(|(run, _)| first..run.end()).unwrap_or_default();
            Ok(run.take(count.unwrap_or(0)).collect())
        }
        Err(_) if has_names => in_rows(map.blocks().collect(), &sections, &rows)
            .and_then(|blocks| in_blocks(&blocks, &seats))
            .and_then(|found| check_one_section(map, &found).map(|()| found)),
        Err(_) => Ok(SeatSet::EMPTY),
    };
    match found {
        Ok(seats) if !seats.is_empty() => Ok(seats),
        Ok(_) => Err(Refusal::new(Code::InvalidRequest, "choose seats on the map, or name them")),
        Err(why) => Err(Refusal::new(Code::InvalidRequest, why)),
    }
}

/// The status and the alarm of a form that is shown again.
pub(crate) fn describe_refusal(refusal: &Refusal) -> (StatusCode, String) {
    let status = status_of(refusal);
    let result = match refusal.has_unknown_side_effects() {
        true => "It is not known whether this was done; you can send it again",
        false => "This was not done",
    };
    (status, format!("{result}: {}.", refusal.detail()))
}
