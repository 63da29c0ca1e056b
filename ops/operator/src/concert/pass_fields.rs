//! Passes, windows and trains in a definition: how flags name them, what a new definition takes
//! over from the stored one, and their values for people.

use region_api::wire::{ConcertDefinition, PassDefinition, TierDefinition};
use region_api::{InvalidField, TierName, Timestamp};

/// The legs of the class with this name, or else the name itself.
fn legs_or_name(d: &ConcertDefinition, name: &TierName) -> Vec<TierName> {
    let class = d.classes.iter().position(|it| it.class == *name);
    let Some(class) = class.filter(|_| d.product_number(name.as_str()).is_none()) else {
        return vec![name.clone()];
    };
    d.train().legs().filter(|leg| leg.class == class).filter_map(|it| d.train().name(it)).collect()
}

/// Changes the tier or the pass with this name, or each leg of that class.
pub(super) fn change_named(
    d: &mut ConcertDefinition,
    flag: &str,
    name: &TierName,
    change: impl Fn(&mut TierDefinition) -> Result<(), InvalidField>,
) -> Result<(), InvalidField> {
    for name in legs_or_name(d, name) {
        if let Some(tier) = d.tiers.iter_mut().find(|tier| tier.tier == name) {
            change(tier)?;
        } else if let Some(pass) = d.passes.iter_mut().find(|pass| pass.tier == name) {
            let mut body = pass.body();
            change(&mut body)?;
            *pass = PassDefinition::from_body(body, pass.takes.clone());
        } else if d.is_train() {
            return Err(InvalidField::new(flag, format!("the train has no class or leg {name}")));
        } else {
            return Err(InvalidField::new(flag, format!("the concert has no tier {name}")));
        }
    }
    Ok(())
}

/// Lets a code that names a class open each of its legs.
pub(super) fn open_classes(d: &mut ConcertDefinition) {
    let train = d.clone();
    let of_series = d.personal_codes.iter_mut().map(|series| &mut series.tiers);
    for opened in d.codes.iter_mut().map(|code| &mut code.tiers).chain(of_series) {
        *opened = opened.iter().flat_map(|name| legs_or_name(&train, name)).collect();
    }
}

/// Copies the passes, the windows and the train that `new` leaves out. Times follow a new start.
/// `is_given` gets the tier or the pass, if the field is theirs, and the field's name.
pub(super) fn keep_passes(
    new: &mut ConcertDefinition,
    old: &ConcertDefinition,
    is_given: impl Fn(Option<&TierName>, &str) -> bool,
) {
    *new = new.clone().with_cancellations_of(Some(old));
    if !is_given(None, "passes") {
        new.passes.clone_from(&old.passes);
    }

    let mut moved = old.clone();
    if let Some(start) = new.starts_at {
        moved.move_start(start, true, crate::clock::now());
    }
    for tier in new.tiers.iter_mut().filter(|it| !is_given(Some(&it.tier), "admits_from")) {
        if let Some(old) = moved.tiers.iter().find(|old| old.tier == tier.tier) {
            tier.admits_from = old.admits_from;
            tier.admits_until = tier.admits_until.or(old.admits_until);
        }
    }

    if !new.is_train() {
        (new.stops, new.classes) = (moved.stops, moved.classes);
    }
    if !is_given(None, "stop_times") && new.stops.len() == old.stops.len() {
        new.stop_times = moved.stop_times;
    }
    new.note_corrected_stops(old);
    for class in new.classes.iter_mut().filter(|class| class.title.is_empty()) {
        if let Some(old) = old.classes.iter().find(|old| old.class == class.class) {
            class.title.clone_from(&old.title);
        }
    }
    if !is_given(None, "trip_prices") {
        moved.trip_prices.retain(|name, _| new.train().trip(name.as_str()).is_some());
        new.trip_prices = moved.trip_prices;
    }
    new.make_legs();
}

/// Name and value of each pass, window and price of a trip, and the stops with their numbers.
pub(super) fn settings(
    d: &ConcertDefinition,
    time: impl Fn(Timestamp) -> String,
) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for pass in &d.passes {
        let takes = Vec::from_iter(pass.takes.iter().map(|it| it.as_str())).join(" + ");
        let value = format!("\"{}\", {takes}, {}", pass.title(), pass.price);
        all.push((format!("pass {}", pass.tier), value));
    }
    for tier in &d.tiers {
        let value = tier.window().map(|it| format!("{} to {}", time(it.from), time(it.until)));
        all.extend(value.map(|value| (format!("window of tier {}", tier.tier), value)));
        all.extend(tier.cancelled_at.map(|at| (format!("tier {} cancelled", tier.tier), time(at))));
    }
    if d.is_train() {
        let stops = (1..).zip(&d.stops).map(|(number, stop)| format!("{number} {stop}"));
        all.push(("stops".to_owned(), Vec::from_iter(stops).join(", ")));
    }
    if !d.stop_times.is_empty() {
        all.push(("stop times".to_owned(), d.stop_times_text()));
    }
    for (trip, price) in &d.trip_prices {
        all.push((format!("price of trip {trip}"), price.to_string()));
    }
    all
}
