//! The series of personal codes in the form.
//!
//! Invariant: only an edit keeps a secret. A new series, and each one of a copy, gets its own.

use region_api::{
    limits::{CODES_PER_SERIES_MAX, SERIES_PER_CONCERT_MAX},
    wire::{CodeSeries, ConcertDefinition, setting::FormSection},
};
use serde_json::json;
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use super::{
    form::ConcertForm,
    layout::{FormLayout, group},
    parts::{
        FieldKind::{Line, Number, Tick},
        FormField, FormPart, GroupKind,
    },
    reader::FormReader,
    row_reader::{NO_PRESALE, in_stored_order},
    sections::section,
    values::{FormRow, FormValues, RowList, product_bodies, shown_products},
};

/// The hidden field from which new secrets are made. With it, a confirmation and the second press
/// of a double click give the same definition again.
pub(super) const SECRET_SEED: &str = "secret_seed";

impl ConcertForm {
    pub(super) fn ensure_secret_seed(&mut self) {
        if !self.values.is_filled(SECRET_SEED) {
            self.values.set(SECRET_SEED, &format!("{}{}", Uuid::new_v4(), Uuid::new_v4()));
        }
    }

    fn saved_series(&self, row: &FormRow) -> Option<&CodeSeries> {
        self.base.code_series(self.values.text(&row.field("name"))).filter(|_| self.is_edit())
    }
}

impl FormValues {
    pub(super) fn show_series(&mut self, definition: &ConcertDefinition) {
        let all = definition.personal_codes.iter().take(SERIES_PER_CONCERT_MAX);
        for (number, series) in all.enumerate() {
            let row = RowList::series().row(number);
            self.set(&row.field("name"), &series.name);
            self.set(&row.field("count"), &series.count.to_string());
            self.set_tick(&row.field("presale"), series.presale);
            for (tier_row, tier) in shown_products(definition) {
                if series.tiers.contains(&tier.tier) {
                    self.set_tick(&row.opens(&tier_row), true);
                }
            }
        }
    }
}

impl FormReader<'_> {
    /// `definition` has its name, and one tier or pass for each row of the form.
    pub(super) fn read_series(&mut self, definition: &ConcertDefinition) -> Vec<CodeSeries> {
        let rows = self.form.values.rows(&RowList::series());
        rows.iter().map(|row| self.read_one_series(row, definition)).collect()
    }

    fn read_one_series(&mut self, row: &FormRow, definition: &ConcertDefinition) -> CodeSeries {
        let form = self.form;
        let (values, saved) = (&form.values, form.saved_series(row));
        self.require(&row.field("name"), "enter a name, such as fans");
        self.require(&row.field("count"), "enter how many codes you need");
        let least = saved.map_or(1, |saved| saved.count);
        let count = self.number(&row.field("count"), least..=CODES_PER_SERIES_MAX).unwrap_or(least);

        let presale = values.is_filled(&row.field("presale"));
        if presale && !values.is_filled("presale_opens_at") {
            self.mistakes.add(&row.field("presale"), NO_PRESALE);
        }
        let mut tiers = Vec::new();
        for (tier_row, tier) in values.product_rows().iter().zip(product_bodies(definition)) {
            if tier.hidden && values.is_filled(&row.opens(tier_row)) {
                tiers.push(tier.tier);
            }
        }
        let tiers = in_stored_order(tiers, saved.map(|saved| &saved.tiers[..]));

        let with_secret = saved.cloned().unwrap_or_else(|| {
            let name = values.text(&row.field("name"));
            let source = json!([values.text(SECRET_SEED), definition.concert, name]);
            CodeSeries::new(name, count, Sha256::digest(source.to_string()).into())
        });
        CodeSeries { count, presale, tiers, ..with_secret }
    }
}

impl FormLayout<'_> {
    /// A gate has none.
    pub(super) fn series(&self) -> Option<FormPart> {
        let list = RowList::series();
        let rows = self.form.values.rows(&list);
        let mut parts = Vec::from_iter((1..).zip(&rows).map(|(at, row)| self.one_series(at, row)));
        let mut buttons = self.add_button(&list, "Add personal codes");
        if !rows.is_empty() {
            parts.extend(self.settings(FormSection::Series));
            buttons.push(self.button("update-series".to_owned(), "Update what they can open"));
        }
        parts.push(group(GroupKind::Line, "", buttons));

        let note = "Each fan gets a code of their own, for a limited number of tickets. After \
                    saving, download the codes in the concert's tab “Codes”.";
        let summary =
            Vec::from_iter(rows.iter().map(|it| self.form.values.text(&it.field("name"))));
        let section = section("Personal codes", summary.join(", "), note, parts);
        self.form.base.gate.is_none().then(|| section.into())
    }

    fn one_series(&self, position: usize, row: &FormRow) -> FormPart {
        let name = self.plain_field(&row.field("name"), Line, "Name", "Only you see it.");
        let is_fixed = self.form.saved_series(row).is_some() && !name.is_changed;
        let mut fields = vec![
            FormPart::from(FormField { is_fixed, ..name }),
            self.field(&row.field("count"), Number, "Number of codes", "You can add more later."),
            self.remove_button(row, "Remove this series"),
            self.field(&row.field("presale"), Tick, "Opens the presale", ""),
        ];
        let tiers = self.form.values.product_rows();
        for (tier, label) in self.code_targets().iter().filter(|(it, _)| tiers.contains(it)) {
            fields.push(self.field(&row.opens(tier), Tick, label, ""));
        }
        group(GroupKind::Row, &format!("Series {position}"), fields)
    }
}
