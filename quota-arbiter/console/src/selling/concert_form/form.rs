//! The state of the form between two requests, and the buttons that add and remove its rows.

use arbiter_api::channels::ChannelBooks;
use quota_protocol::{ConcertId, PoolId};
use region_api::{
    Currency, Timestamp,
    seat_map::ListedSeatMap,
    wire::{ConcertDefinition, PassDefinition, TierDefinition},
};

use super::{
    draw_and_gate::DRAW_TIMES,
    hall::SeatChoice,
    values::{FormRow, FormValues, RowList, field_name, time_settings},
};

/// What saving the form does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FormPurpose {
    Create,
    Copy,
    Edit,
}

/// A form as the editor sees it.
#[derive(Clone, Debug)]
pub(super) struct ConcertForm {
    pub(super) purpose: FormPurpose,
    /// The definition that the editor has read; for a new concert, the defaults.
    pub(super) base: ConcertDefinition,
    pub(super) values: FormValues,
    pub(super) facts: FormFacts,
}

/// The part of the arbiters' state that decides which choices there are.
#[derive(Clone, Debug, Default)]
pub(super) struct FormFacts {
    pub(super) halls: Vec<ListedSeatMap>,
    /// In the chosen hall.
    pub(super) seat_choices: Vec<SeatChoice>,
    /// The edited concert may have buyers, so it stays published and in its hall.
    pub(super) has_pools: bool,
    pub(super) is_sale_over: bool,
    /// Milliseconds since 1970.
    pub(super) now_ms: u64,
}

impl ConcertForm {
    pub(super) fn create() -> Self {
        let base = ConcertDefinition::new(String::new(), Timestamp::from_ms(0), Vec::new());
        let mut values = FormValues::of(&base);
        values.set("sale_opens_at", "");
        values.set(&RowList::tiers().row(0).field("title"), "");
        Self { purpose: FormPurpose::Create, base, values, facts: FormFacts::default() }
    }

    /// Name, dates and codes begin empty: with the old ones, the copy would go on sale at once,
    /// and for everybody who knows a code of the original.
    pub(super) fn copy(base: ConcertDefinition) -> Self {
        let mut values = FormValues::of(&base);
        values.set("concert", "");
        for field in time_settings().map(field_name).chain(DRAW_TIMES).chain(["draw-name"]) {
            values.set(field, "");
        }
        for field in values.window_fields() {
            values.set(&field, "");
        }
        for code in values.rows(&RowList::codes()) {
            values.set(&code.field("text"), "");
        }
        Self { purpose: FormPurpose::Copy, base, values, facts: FormFacts::default() }
    }

    pub(super) fn edit(base: ConcertDefinition) -> Self {
        Self {
            purpose: FormPurpose::Edit,
            values: FormValues::of(&base),
            base,
            facts: FormFacts::default(),
        }
    }

    pub(super) fn is_edit(&self) -> bool {
        self.purpose == FormPurpose::Edit
    }

    /// Whether saving shows the concert to buyers for the first time.
    pub(super) fn is_publishing(&self) -> bool {
        !self.values.is_filled("draft") && (!self.is_edit() || self.base.draft)
    }

    /// Only a new concert and a draft can lose tiers, rename them, or change their currency.
    pub(super) fn has_fixed_tiers(&self) -> bool {
        self.is_edit() && (!self.base.draft || self.facts.has_pools)
    }

    /// The tier or the pass with which a row began.
    pub(super) fn stored_product(&self, row: &FormRow) -> Option<TierDefinition> {
        if *row == RowList::passes().row(row.number) {
            return self.base.passes.get(row.number).map(PassDefinition::body);
        }
        self.base
            .tiers
            .get(row.number)
            .filter(|_| *row == RowList::tiers().row(row.number))
            .cloned()
    }

    /// Whether the regions have this tier or pass, so that its name and position are fixed.
    pub(super) fn is_saved_tier(&self, tier: &FormRow) -> bool {
        self.has_fixed_tiers() && self.stored_product(tier).is_some()
    }

    /// The currency of a tier that does not have that of the first tier.
    pub(super) fn own_currency(&self, tier: &FormRow) -> Option<Currency> {
        let (own, first) = (self.stored_product(tier)?.price, self.base.tiers.first()?.price);
        (own.currency != first.currency).then_some(own.currency)
    }

    /// Does what a button other than Save asks for. Returns the id of the element that gets the
    /// focus.
    pub(super) fn press(&mut self, button: &str) -> String {
        match button {
            "use-hall" => self.use_hall(),
            "remove-picture" => {
                self.values.set("picture", "");
                return "picture".to_owned();
            }
            _ => {}
        }
        for list in self.values.lists() {
            let (rows, add_button) = (self.values.rows(&list), format!("add-{}", list.id));
            if button == add_button
                && let Some(row) = self.next_row(&list)
            {
                let field = row.field(list.first_field);
                self.values.set(&field, "");
                return field;
            }
            if let Some(row) = rows.iter().find(|row| button == format!("remove-{}", row.id)) {
                self.values.remove(row);
                return add_button;
            }
        }
        button.to_owned()
    }

    /// `None` if the list is full.
    pub(super) fn next_row(&self, list: &RowList) -> Option<FormRow> {
        let rows = self.values.rows(list);
        // With the number of a removed tier, a new one would get its currency.
        let taken = match list.id.as_str() {
            "tier" => self.base.tiers.len(),
            "pass" => self.base.passes.len(),
            "class" => self.base.classes.len(),
            _ => 0,
        };
        let number = rows.last().map_or(0, |last| last.number + 1).max(taken);
        (rows.len() < list.rows_max).then(|| list.row(number))
    }

    /// Removes the rows in which nothing was typed, except for a concert's first tier.
    pub(super) fn remove_blank_rows(&mut self) {
        for list in self.values.lists() {
            let kept = usize::from(list == RowList::tiers() && !self.values.is_train());
            for row in self.values.rows(&list).iter().skip(kept) {
                if self.values.is_blank(row) {
                    self.values.remove(row);
                }
            }
        }
    }
}

/// Adds the tickets of channels to the totals, for a copy, which has no channels.
pub(super) fn with_whole_hall(
    mut definition: ConcertDefinition,
    concert: ConcertId,
    channels: &ChannelBooks,
) -> ConcertDefinition {
    for defined in &mut definition.tiers {
        if let Ok(tier) = defined.tier.as_str().parse() {
            defined.total += channels.kept(&PoolId { concert, tier }).get();
        }
    }
    definition
}
