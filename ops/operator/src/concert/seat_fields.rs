//! The seats in a definition: how they stay in an import, and their texts for people.

use super::catalogue_fields::yes_or_no;
use crate::seat_maps::{count_text, seats_in, seats_out_of_sale, short_names, short_numbers};
use region_api::wire::ConcertDefinition;
use region_api::{SeatMap, TierName};

/// Copies the map and the seats that `new` leaves out. Totals stay as they are, so that the check
/// of the definition refuses one that differs from its seats.
pub(super) fn keep_seats(new: &mut ConcertDefinition, old: &ConcertDefinition) {
    new.seat_map = new.seat_map.or(old.seat_map);
    // In another map, the same numbers are other seats.
    if new.seat_map != old.seat_map {
        return;
    }
    for new in new.tiers.iter_mut().filter(|tier| tier.seats.is_none()) {
        if let Some(old) = old.tiers.iter().find(|old| old.tier == new.tier) {
            (new.seats, new.wheelchair) = (old.seats.clone(), old.wheelchair);
        }
    }
}

/// One line for each change of a tier's seats.
pub(super) fn differences(old: &ConcertDefinition, new: &ConcertDefinition) -> Vec<String> {
    let mut lines = Vec::new();
    for tier in &new.tiers {
        let (name, former) = (&tier.tier, old.tiers.iter().find(|it| it.tier == tier.tier));
        let (before, after) = (seats_in(former), seats_in([tier]));
        for (verb, seats) in
            [("gets", after.difference(&before)), ("loses", before.difference(&after))]
        {
            if !seats.is_empty() {
                lines.push(format!("tier {name} {verb} the seats {}", short_numbers(&seats)));
            }
        }
        if former.is_some_and(|it| it.wheelchair) != tier.wheelchair {
            let [before, after] = [!tier.wheelchair, tier.wheelchair].map(yes_or_no);
            lines.push(format!("wheelchair of tier {name}: {before} → {after}"));
        }
    }
    lines
}

/// The cell of a tier in the column `seats`.
pub(super) fn seats_text(definition: &ConcertDefinition, name: &TierName) -> String {
    let tier = definition.tiers.iter().find(|tier| tier.tier == *name);
    match tier.and_then(|tier| Some((tier.seats.as_ref()?.count(), tier.wheelchair))) {
        Some((count, true)) => count_text(count, "wheelchair space"),
        Some((count, false)) => count.to_string(),
        None => "-".to_owned(),
    }
}

/// Notes after `create`: the seats that stayed, and those that nobody can buy.
pub(super) fn remarks(
    new: &ConcertDefinition,
    stored: Option<&ConcertDefinition>,
    map: &SeatMap,
) -> Vec<String> {
    let mut remarks = Vec::new();
    if stored.is_some_and(|stored| stored.seat_map == new.seat_map) {
        remarks
            .push("Existing tiers keep their seats; `cargo ops seats move` changes them.".into());
    }
    let unsold = seats_out_of_sale(&new.tiers, map);
    if !unsold.is_empty() {
        let (count, names) = (count_text(unsold.count(), "seat"), short_names(map, &unsold));
        remarks.push(format!("Not for sale, because no tier has them: {count} ({names})"));
    }
    remarks
}
