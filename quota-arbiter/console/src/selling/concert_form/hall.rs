//! The choice of a hall, and of each tier's seats in it. An empty choice keeps what is stored.

use region_api::{SeatMap, SeatMapId, SeatSet, wire::TierDefinition};

use super::{
    form::ConcertForm,
    reader::FormReader,
    values::{FormRow, RowList},
};
use crate::contents::layout::count_text;

/// The choice that removes a stored hall, or the stored seats of a tier.
const NONE: &str = "none";
const NO_SEATS: &str = "No numbered seats";

/// Seats that a tier can get: a category of the map, or its wheelchair spaces.
#[derive(Clone, Debug)]
pub(super) struct SeatChoice {
    /// Names the map too, so that it means nothing in another hall.
    key: String,
    title: String,
    seats: SeatSet,
    wheelchair: bool,
}

impl SeatChoice {
    /// Categories never include wheelchair spaces and their companion seats.
    pub(super) fn all_in(map: &SeatMap) -> Vec<Self> {
        let spaces: SeatSet = map.plan().wheelchair_spaces.iter().map(|it| it.space).collect();
        let apart = spaces.union(&map.companions_of(&spaces));
        let choice = |key: &str, title: &str, seats: SeatSet| Self {
            key: format!("{:.8}-{key}", map.id().to_string()),
            title: if title.is_empty() { "Seats" } else { title }.to_owned(),
            seats,
            wheelchair: key == "wheelchair",
        };

        let (mut all, mut rest) = (Vec::new(), map.seats().difference(&apart));
        for (number, category) in map.plan().categories.iter().enumerate() {
            let seats = category.seats.difference(&apart);
            rest = rest.difference(&seats);
            all.push(choice(&number.to_string(), &category.name, seats));
        }
        all.extend([choice("rest", "", rest), choice("wheelchair", "Wheelchair space", spaces)]);
        all.retain(|it| !it.seats.is_empty());
        all
    }
}

impl ConcertForm {
    pub(super) fn hall(&self) -> Option<SeatMapId> {
        match self.values.text("hall") {
            "" => self.base.seat_map,
            chosen => chosen.parse().ok(),
        }
    }

    /// The stored tier of a row, if it has seats in the chosen hall.
    pub(super) fn seated_tier(&self, row: &FormRow) -> Option<&TierDefinition> {
        let stored = self.base.tiers.get(row.number);
        stored.filter(|tier| tier.seats.is_some() && self.hall() == self.base.seat_map)
    }

    pub(super) fn seat_choice(&self, row: &FormRow) -> Option<&SeatChoice> {
        let key = self.values.text(&row.field("seats"));
        self.facts.seat_choices.iter().find(|choice| choice.key == key)
    }

    /// Values and labels of the field `hall`.
    pub(super) fn hall_options(&self) -> Vec<(String, String)> {
        let stored = self.base.seat_map;
        let mut options = vec![(stored.map_or("", |_| NONE).to_owned(), NO_SEATS.to_owned())];
        for hall in &self.facts.halls {
            let is_stored = Some(hall.seat_map) == stored;
            let value = if is_stored { String::new() } else { hall.seat_map.to_string() };
            options.push((value, format!("{}, {}", hall.title(), count_text(hall.seats, "seat"))));
        }
        if options.iter().all(|(value, _)| !value.is_empty()) {
            options.push((String::new(), "The present hall".to_owned()));
        }
        options
    }

    /// The same for the seats of a tier.
    pub(super) fn seat_options(&self, row: &FormRow) -> Vec<(String, String)> {
        let first = match self.seated_tier(row) {
            Some(_) => vec![("", "Its present seats"), (NONE, NO_SEATS)],
            None => vec![("", NO_SEATS)],
        };
        let first = first.into_iter().map(|(value, label)| (value.to_owned(), label.to_owned()));
        let label = |choice: &SeatChoice| format!("{} ({})", choice.title, choice.seats.count());
        first.chain(self.facts.seat_choices.iter().map(|it| (it.key.clone(), label(it)))).collect()
    }

    /// Gives each category of a newly chosen hall a tier: the one with its title, or a new one.
    /// With its first hall, a concert lets buyers choose seats.
    pub(super) fn use_hall(&mut self) {
        let list = RowList::tiers();
        let mut tiers = self.values.rows(&list).into_iter();
        let had_seats = tiers.any(|row| self.values.is_filled(&row.field("seats")));
        if self.hall().is_some() && self.base.seat_map.is_none() && !had_seats {
            self.values.set("seat_choice", "quiet");
        }

        for row in self.values.rows(&list) {
            if self.values.is_filled(&row.field("seats")) && self.seat_choice(&row).is_none() {
                // A tier of the former hall stays only if it got a price.
                if !self.values.is_filled(&row.field("price")) && !self.is_saved_tier(&row) {
                    self.values.remove(&row);
                }
                self.values.set(&row.field("seats"), "");
            }
        }
        if self.hall() == self.base.seat_map {
            return;
        }

        for choice in self.facts.seat_choices.clone() {
            let rows = self.values.rows(&list);
            let with = |word: &str, text: &str| {
                rows.iter().find(|row| self.values.text(&row.field(word)) == text)
            };
            if with("seats", &choice.key).is_some() {
                continue;
            }
            let blank = rows.iter().find(|row| self.values.is_blank(row));
            let row = with("title", &choice.title).or(blank).cloned();
            let Some(row) = row.or_else(|| self.next_row(&list)) else { return };
            self.values.set(&row.field("title"), &choice.title);
            self.values.set(&row.field("seats"), &choice.key);
            self.values.set(&row.field("total"), &choice.seats.count().to_string());
        }
    }
}

impl FormReader<'_> {
    /// Gives a tier its chosen or stored seats.
    pub(super) fn read_seats(&mut self, row: &FormRow, tier: TierDefinition) -> TierDefinition {
        let (form, field) = (self.form, row.field("seats"));
        if let Some(SeatChoice { seats, wheelchair, .. }) = form.seat_choice(row) {
            return TierDefinition { wheelchair: *wheelchair, ..tier }.with_seats(seats.clone());
        }
        self.require(&row.field("total"), "enter how many tickets there are");
        match (form.values.text(&field), form.seated_tier(row)) {
            ("", Some(TierDefinition { seats, wheelchair, .. })) => {
                return TierDefinition { seats: seats.clone(), wheelchair: *wheelchair, ..tier };
            }
            ("" | NONE, _) => {}
            _ => self.mistakes.add("hall", "has changed; press “Use this hall”"),
        }
        tier
    }

    pub(super) fn read_hall(&mut self, tiers: &[TierDefinition]) -> Option<SeatMapId> {
        let hall = self.form.hall()?;
        if self.form.values.is_filled("hall") && tiers.iter().all(|tier| tier.seats.is_none()) {
            self.mistakes.add("hall", "no tier has seats yet; press “Use this hall”");
        }
        Some(hall)
    }
}
