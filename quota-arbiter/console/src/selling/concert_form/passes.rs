//! Passes in the form, and the windows of tiers. The other fields of a pass are those of a tier.

use region_api::{
    Currency, VenueZone,
    wire::{ConcertDefinition, PassDefinition, TierDefinition},
};

use super::{
    form::FormPurpose,
    layout::FormLayout,
    parts::{
        FieldKind::{Tick, Time},
        FormPart,
    },
    reader::FormReader,
    row_reader::in_stored_order,
    values::{FormRow, FormValues, RowList, time_text},
};

/// The last words of the fields of a window.
pub(super) const WINDOW_TIMES: [&str; 2] = ["admits_from", "admits_until"];

impl FormValues {
    pub(super) fn show_takes_and_windows(&mut self, definition: &ConcertDefinition) {
        let zone = definition.time_zone.as_ref();
        for (row, tier) in RowList::tiers().all_rows().zip(&definition.tiers) {
            for (word, at) in WINDOW_TIMES.into_iter().zip([tier.admits_from, tier.admits_until]) {
                self.set_optional(&row.field(word), at.map(|at| time_text(zone, at)));
            }
            for (pass_row, pass) in RowList::passes().all_rows().zip(&definition.passes) {
                self.set_tick(&pass_row.opens(&row), pass.takes.contains(&tier.tier));
            }
        }
    }

    /// The fields of all windows.
    pub(super) fn window_fields(&self) -> Vec<String> {
        let rows = self.rows(&RowList::tiers());
        rows.iter().flat_map(|row| WINDOW_TIMES.map(|word| row.field(word))).collect()
    }
}

impl FormReader<'_> {
    pub(super) fn read_window(
        &mut self,
        row: &FormRow,
        zone: Option<&VenueZone>,
        tier: &mut TierDefinition,
    ) {
        let stored = self.form.base.tiers.get(row.number).and_then(TierDefinition::window);
        let [from, until] = WINDOW_TIMES.map(|word| row.field(word));
        if self.form.purpose == FormPurpose::Copy && stored.is_some() {
            self.require(&from, "enter when these tickets admit");
        }
        tier.admits_from = self.read_time(&from, stored.map(|it| it.from), zone);
        tier.admits_until = self.read_time(&until, stored.map(|it| it.until), zone);
    }

    /// `tiers` has one tier for each row of the form.
    pub(super) fn read_passes(
        &mut self,
        currency: Option<Currency>,
        tiers: &[TierDefinition],
    ) -> Vec<PassDefinition> {
        let (form, mut earlier, mut passes) = (self.form, tiers.to_vec(), Vec::new());
        let tier_rows = form.values.rows(&RowList::tiers());
        for row in form.values.rows(&RowList::passes()) {
            let all = tier_rows.iter().zip(tiers);
            let ticked = all.filter(|(tier, _)| form.values.is_filled(&row.opens(tier)));
            let stored = form.base.passes.get(row.number).map(|it| &it.takes[..]);
            let takes = in_stored_order(ticked.map(|(_, it)| it.tier.clone()).collect(), stored);

            let body = self.read_product(&row, "pass", currency, &earlier);
            earlier.push(body.clone());
            passes.push(PassDefinition::from_body(body, takes));
        }
        passes
    }
}

impl FormLayout<'_> {
    pub(super) fn window(&self, row: &FormRow) -> [FormPart; 2] {
        let [from, until] = WINDOW_TIMES.map(|word| row.field(word));
        [
            self.field(&from, Time, "Admits from", "For a day of a festival. Otherwise empty."),
            self.field(&until, Time, "Admits until", "A pass admits once on each of its days."),
        ]
    }

    pub(super) fn pass(&self, position: usize, row: &FormRow) -> FormPart {
        let values = &self.form.values;
        let mut ticks = Vec::new();
        for tier in values.rows(&RowList::tiers()) {
            let label = format!("Takes a ticket of {}", values.quoted_title(&tier));
            ticks.push(self.field(&row.opens(&tier), Tick, &label, ""));
        }
        let removal = (!self.form.is_saved_tier(row)).then_some("Remove this pass");
        self.product(&format!("Pass {position}"), row, ticks, removal)
    }
}
