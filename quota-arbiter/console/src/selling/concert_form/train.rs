//! A train in the form: its stops, its classes, and the trips that have a price of their own.
//!
//! Saved legs are rows of tiers. The places and prices of a class begin empty, and a typed one
//! replaces that of each leg.

use region_api::{
    Currency, Money,
    limits::{STOPS_MAX, TIER_TOTAL_MAX},
    title::clean_line,
    wire::{ConcertDefinition, PriceCategory, TrainClass, Trip},
};

use super::{
    form::{ConcertForm, FormPurpose},
    layout::{FormLayout, group},
    parts::{
        FieldKind::{Amount, Line, Number, Paragraphs},
        FormField, FormPart, GroupKind,
    },
    reader::FormReader,
    values::{FormRow, FormValues, RowList},
};

impl FormValues {
    pub(super) fn show_train(&mut self, definition: &ConcertDefinition) {
        self.set("stops", &definition.stops.join("\n"));
        self.set("stop_times", &definition.stop_times_text());
        for (row, class) in RowList::classes().all_rows().zip(&definition.classes) {
            self.set(&row.field("name"), class.class.as_str());
            self.set(&row.field("title"), &class.title);
        }
        for (row, (name, price)) in RowList::trips().all_rows().zip(&definition.trip_prices) {
            let Some(trip) = definition.train().trip(name.as_str()) else { continue };
            for (word, index) in [("from", trip.from), ("to", trip.to), ("class", trip.class)] {
                self.set(&row.field(word), &index.to_string());
            }
            self.set(&row.field("price"), &price.number_text("", "."));
        }
    }

    /// One above the limit is enough for the checks to refuse them.
    pub(super) fn stops(&self) -> impl Iterator<Item = &str> {
        self.text("stops").lines().filter(|it| !it.trim().is_empty()).take(STOPS_MAX + 1)
    }

    pub(super) fn is_train(&self) -> bool {
        self.is_filled("stops")
            || self.rows(&RowList::classes()).iter().any(|it| !self.is_blank(it))
    }
}

impl ConcertForm {
    pub(super) fn is_leg(&self, row: &FormRow) -> bool {
        self.stored_product(row)
            .is_some_and(|it| self.base.train().trip(it.tier.as_str()).is_some())
    }
}

impl FormReader<'_> {
    /// Adds the legs, so the tiers no longer match the rows of the form.
    pub(super) fn read_train(&mut self, currency: Option<Currency>, d: &mut ConcertDefinition) {
        let form = self.form;
        let rows = form.values.rows(&RowList::classes());
        if !self.is_untouched("stops") {
            d.stops = form.values.stops().map(clean_line).collect();
            if form.is_edit() {
                d.note_corrected_stops(&form.base);
            }
        }
        d.stops_corrected &= form.is_edit();
        self.read_timetable(d);
        if d.is_train() && rows.is_empty() {
            self.mistakes.add("stops", "a train needs a class; add one below");
        }

        d.classes.clear();
        let mut categories = Vec::new();
        for row in &rows {
            let currency = self.class_currency(row.number).or(currency);
            let class = self.read_class(row, &rows, currency, d);
            d.classes.push(class);
            categories.push(self.read_categories(row, currency, &[]));
        }
        // A draft or a copy can lose stops and classes.
        let mut tiers = std::mem::take(&mut d.tiers);
        tiers.retain(|tier| {
            let name = tier.tier.as_str();
            form.base.train().trip(name).is_none() || d.train().trip(name).is_some()
        });
        d.tiers = tiers;
        d.make_legs();
        let legs = d.train().legs();
        for (leg, tier) in legs.zip(&mut d.tiers) {
            set_categories(&mut tier.prices, &categories[leg.class]);
        }

        d.trip_prices.clear();
        for row in form.values.rows(&RowList::trips()) {
            self.read_trip_price(&row, &rows, currency, d);
        }
    }

    fn read_timetable(&mut self, d: &mut ConcertDefinition) {
        let (base, text) = (&self.form.base, self.form.values.text("stop_times"));
        // Stored times may have seconds, or a gap that times of day cannot express.
        let is_kept = (d.starts_at, &d.time_zone) == (base.starts_at, &base.time_zone);
        if text.trim().is_empty() {
            d.stop_times.clear();
        } else if !(is_kept && self.is_untouched("stop_times")) {
            match d.read_stop_times(text) {
                Ok(times) => d.stop_times = times,
                Err(error) => self.mistakes.add("stop_times", &error.message),
            }
        }
    }

    /// The currency of a stored class that does not have that of the first one.
    fn class_currency(&self, class: usize) -> Option<Currency> {
        let first_leg = self.form.base.train().legs().position(|leg| leg.class == class)?;
        self.form.own_currency(&RowList::tiers().row(first_leg))
    }

    fn read_class(
        &mut self,
        row: &FormRow,
        all_rows: &[FormRow],
        currency: Option<Currency>,
        d: &ConcertDefinition,
    ) -> TrainClass {
        let (base, values) = (&self.form.base, &self.form.values);
        let taken = Vec::from_iter(d.classes.iter().map(|it| it.class.to_string()));
        let stored_title = base.classes.get(row.number).map_or("", |it| &it.title);
        let mut class = TrainClass {
            class: self.read_row_name(row, all_rows, "class", &taken),
            title: self.line(&row.field("title"), stored_title),
            total: self.number(&row.field("total"), 0..=TIER_TOTAL_MAX),
            price: None,
        };

        let has_new_legs = d.stops.len() > base.stops.len()
            || base.classes.iter().all(|stored| stored.class != class.class);
        if has_new_legs {
            self.require(&row.field("total"), "enter how many places there are");
        }
        if has_new_legs || values.is_filled(&row.field("price")) {
            class.price = self.read_money(row, currency);
        }
        class
    }

    fn read_trip_price(
        &mut self,
        row: &FormRow,
        classes: &[FormRow],
        currency: Option<Currency>,
        d: &mut ConcertDefinition,
    ) {
        let [class, from, to] = ["class", "from", "to"]
            .map(|word| self.form.values.text(&row.field(word)).parse::<usize>().ok());
        let Some(class) = classes.iter().position(|it| Some(it.number) == class) else {
            return self.mistakes.add(&row.field("class"), "choose a class");
        };
        let trip = from.zip(to).map(|(from, to)| Trip { class, from, to });
        let Some(name) = trip.and_then(|trip| d.train().name(trip)) else {
            return self.mistakes.add(&row.field("to"), "choose a stop, and a later one here");
        };

        let currency = self.class_currency(classes[class].number).or(currency);
        let Some(price) = self.read_money(row, currency) else { return };
        if let Some(leg) = d.tiers.iter_mut().find(|leg| leg.tier == name) {
            leg.price = price;
        } else if d.trip_prices.insert(name, price).is_some() {
            self.mistakes.add(&row.field("to"), "another row has this trip");
        }
    }

    fn read_money(&mut self, row: &FormRow, currency: Option<Currency>) -> Option<Money> {
        Some(Money { amount: self.read_price(row, currency).amount, currency: currency? })
    }
}

/// Adds the categories of a class to a leg, or replaces those of the same name.
fn set_categories(of_leg: &mut Vec<PriceCategory>, of_class: &[PriceCategory]) {
    of_leg.retain(|old| of_class.iter().all(|new| new.name != old.name));
    of_leg.extend_from_slice(of_class);
}

impl FormLayout<'_> {
    /// `None` if the concert is no train, and cannot become one.
    pub(super) fn train(&self) -> Option<FormPart> {
        let (form, is_fixed) = (self.form, self.form.has_fixed_tiers());
        if form.purpose != FormPurpose::Create && !form.base.is_train() {
            return None;
        }
        let hint = match is_fixed {
            true => "You can correct a name. Their number and their order stay.",
            false => "One in each line, up to 45. A train needs no tier.",
        };
        let times_hint = "Optional. The departure from each stop, and the arrival at the last, \
                          such as 23:40, 00:15, 02:03. The first is the start.";
        let mut parts = vec![
            self.field("stops", Paragraphs, "Stops", hint),
            self.field("stop_times", Paragraphs, "Times", times_hint),
        ];

        let (classes, trips) = (RowList::classes(), RowList::trips());
        let rows = form.values.rows(&classes);
        parts.extend((1..).zip(&rows).map(|(position, row)| self.class(position, row)));
        for (position, row) in (1..).zip(form.values.rows(&trips)) {
            parts.push(self.trip_price(position, &row, &rows));
        }
        let mut buttons =
            if is_fixed { Vec::new() } else { self.add_button(&classes, "Add a class") };
        if !rows.is_empty() {
            buttons.extend(self.add_button(&trips, "Give a trip its own price"));
        }
        parts.push(group(GroupKind::Line, "", buttons));

        Some(match rows.is_empty() {
            true => group(GroupKind::Fold, "Train: stops and classes", parts),
            false => group(GroupKind::Row, "Train", parts),
        })
    }

    fn class(&self, position: usize, row: &FormRow) -> FormPart {
        let is_fixed = self.form.has_fixed_tiers();
        let (price_hint, total_hint) = match row.number < self.form.base.classes.len() {
            true => ("If empty, each leg keeps its own.", "If empty, each leg keeps its own."),
            false => ("From one stop to the next. A trip costs the sum.", ""),
        };
        let mut parts = vec![
            self.field(&row.field("title"), Line, "Title", ""),
            self.field(&row.field("price"), Amount, "Price of each leg", price_hint),
            self.field(&row.field("total"), Number, "Number of places", total_hint),
            FormField { is_fixed, ..self.name_field(row) }.into(),
        ];
        let removal = (!is_fixed).then_some("Remove this class");
        parts.extend(self.categories(row, "Price of each leg", removal, None));
        group(GroupKind::Row, &format!("Class {position}"), parts)
    }

    fn trip_price(&self, position: usize, row: &FormRow, classes: &[FormRow]) -> FormPart {
        let values = &self.form.values;
        let choice = |word: &str, label: &str, texts: &[(usize, &str)]| {
            let mut options = vec![(String::new(), String::new())];
            options.extend(texts.iter().map(|&(key, text)| (key.to_string(), text.to_owned())));
            self.choice(&row.field(word), label, "", options)
        };
        let stops = Vec::from_iter(values.stops().enumerate());
        let classes = Vec::from_iter(classes.iter().map(|it| (it.number, values.title(it))));
        let parts = vec![
            choice("from", "From", &stops),
            choice("to", "To", &stops),
            choice("class", "Class", &classes),
            self.field(&row.field("price"), Amount, "Price", "In place of the sum of its legs."),
            self.remove_button(row, "Remove this price"),
        ];
        group(GroupKind::Row, &format!("Trip {position}"), parts)
    }
}
