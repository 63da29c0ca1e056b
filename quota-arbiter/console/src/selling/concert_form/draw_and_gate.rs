//! The fields of a draw and of a gate. `draw.per` in a definition has the field `draw-per`.

use region_api::{
    Timestamp, VenueZone,
    limits::{ADMIT_PER_MIN_MAX, DRAW_WAIT_MS_MAX, DRAW_WAIT_MS_MIN, TIER_TOTAL_MAX},
    wire::{ConcertDefinition, DrawDefinition, DrawPer, GateDefinition, TierDefinition},
};

use super::{
    form::FormPurpose,
    layout::{FormLayout, group},
    parts::{
        FieldKind::{Line, Number, Tick, Time, WideLine},
        FormPart, GroupKind,
    },
    reader::{FormReader, parse_duration_ms, plain_definition},
    values::{FormValues, RowList, duration_text, time_text},
};

pub(super) const DRAW_TIMES: [&str; 3] =
    ["draw-entry_opens_at", "draw-entry_closes_at", "draw-draw_at"];
/// Each with its value in the form, and its label.
const DRAW_UNITS: [(DrawPer, &str, &str); 4] = [
    (DrawPer::User, "", "Buyer"),
    (DrawPer::Identity, "identity", "Identity document"),
    (DrawPer::Card, "card", "Saved card"),
    (DrawPer::Code, "code", "Personal code"),
];

/// The values of [`DRAW_TIMES`].
fn times_of(draw: &DrawDefinition) -> [Option<Timestamp>; 3] {
    [Some(draw.entry_opens_at), draw.entry_closes_at, draw.draw_at]
}

impl FormValues {
    pub(super) fn show_draw_and_gate(&mut self, definition: &ConcertDefinition) {
        if let Some(draw) = &definition.draw {
            self.set_tick("draw", true);
            for (field, at) in DRAW_TIMES.into_iter().zip(times_of(draw)) {
                self.set_optional(field, at.map(|at| time_text(definition.time_zone.as_ref(), at)));
            }
            let unit = DRAW_UNITS.into_iter().find(|(per, ..)| *per == draw.per);
            self.set_optional("draw-per", unit.map(|(_, value, _)| value));
            self.set_optional("draw-name", draw.name.as_ref());
            self.set("draw-wait_ms", &duration_text(draw.wait_ms));
            self.set_tick("draw-save_card", draw.save_card);
        }
        if let Some(gate) = &definition.gate {
            self.set("gate-shop_url", &gate.shop_url);
            self.set("gate-admit_per_min", &gate.admit_per_min.to_string());
        }
    }
}

impl FormReader<'_> {
    /// In a copy without any time of its own, the original's times move with the sale.
    pub(super) fn read_draw(
        &mut self,
        sale_opens_at: Timestamp,
        zone: Option<&VenueZone>,
    ) -> Option<DrawDefinition> {
        let (base, values) = (&self.form.base, &self.form.values);
        let has_times = DRAW_TIMES.iter().any(|field| values.is_filled(field));
        if !values.is_filled("draw") {
            if has_times && base.draw.is_none() {
                self.mistakes.add("draw", "tick this, or empty the times of the draw");
            }
            return None;
        }

        let mut times = base.draw.as_ref().map(times_of).unwrap_or_default();
        if self.form.is_edit() || has_times || base.draw.is_none() {
            self.require(DRAW_TIMES[0], "enter from when buyers can enter");
            for (field, at) in DRAW_TIMES.into_iter().zip(&mut times) {
                *at = self.read_time(field, *at, zone);
            }
        } else {
            for at in times.iter_mut().flatten() {
                let ms = at.ms() + sale_opens_at.ms();
                *at = Timestamp::from_ms(ms.saturating_sub(base.sale_opens_at.ms()));
            }
        }

        let [entry_opens_at, entry_closes_at, draw_at] = times;
        let plain = DrawDefinition::opening_at(entry_opens_at.unwrap_or(sale_opens_at));
        let wait = |text: &str| parse_duration_ms(text, DRAW_WAIT_MS_MIN, DRAW_WAIT_MS_MAX);
        let unit = DRAW_UNITS.into_iter().find(|(_, value, _)| *value == values.text("draw-per"));
        Some(DrawDefinition {
            name: self.parse("draw-name", |text| text.parse()),
            entry_closes_at,
            draw_at,
            wait_ms: self.parse("draw-wait_ms", wait).unwrap_or(plain.wait_ms),
            per: unit.map_or(plain.per, |(per, ..)| per),
            save_card: values.is_filled("draw-save_card"),
            ..plain
        })
    }

    pub(super) fn read_gate(&mut self) -> Option<GateDefinition> {
        let values = &self.form.values;
        let is_typed = values.fields().any(|it| it.starts_with("gate-") && values.is_filled(it));
        if !is_typed && self.form.base.gate.is_none() {
            return None;
        }
        self.require("gate-shop_url", "enter the address of the shop");
        self.require("gate-admit_per_min", "enter a number");
        Some(GateDefinition {
            shop_url: values.text("gate-shop_url").to_owned(),
            admit_per_min: self.number("gate-admit_per_min", 1..=ADMIT_PER_MIN_MAX).unwrap_or(1),
        })
    }

    /// The only tier of a new gate.
    pub(super) fn read_visits(&mut self) -> TierDefinition {
        let values = &self.form.values;
        if !values.rows(&RowList::tiers()).iter().all(|row| values.is_blank(row)) {
            let message = "a gate sells nothing; empty the tiers, or the fields of the gate";
            self.mistakes.add("gate-shop_url", message);
        }
        self.require("gate-capacity", "enter a number");
        let total = self.number("gate-capacity", 1..=TIER_TOTAL_MAX).unwrap_or(1);
        let name = region_api::TierName::new("visit").expect("a valid name");
        TierDefinition::new(name, plain_definition().tiers[0].price, total)
    }
}

impl FormLayout<'_> {
    pub(super) fn draw(&self) -> FormPart {
        let hint = match (self.form.purpose, &self.form.base.draw) {
            (FormPurpose::Copy, Some(_)) => {
                "Without times below, those of the original move with the opening of the sale."
            }
            _ => "Everybody who enters in time has the same chance.",
        };
        let [opens, closes, drawn] = DRAW_TIMES;
        let units = DRAW_UNITS.map(|(_, value, label)| (value.to_owned(), label.to_owned()));
        let parts = vec![
            self.field("draw", Tick, "A draw decides who gets tickets first", hint),
            self.field(opens, Time, "Entry opens", "Not after the sale opens."),
            self.field(closes, Time, "Entry closes", "If empty, 15 seconds after the sale opens."),
            self.field(drawn, Time, "Time of the draw", "If empty, 2 minutes after entry closes."),
            self.choice("draw-per", "One chance for each", "", units.into()),
            self.field("draw-name", Line, "Shared draw", "Optional. One name for a whole tour."),
            self.field("draw-wait_ms", Line, "Wait for unserved winners", "If empty, 2m."),
            self.field("draw-save_card", Tick, "Entries need a card", "Winners are charged."),
        ];
        group(GroupKind::Fold, "Draw", parts)
    }

    /// `None` if the concert is no gate, and cannot become one.
    pub(super) fn gate(&self) -> Option<FormPart> {
        let hint = "A gate sells nothing. “Time to pay” is the length of a visit.";
        let mut parts = vec![
            self.field("gate-shop_url", WideLine, "Address of the other shop", hint),
            self.field("gate-admit_per_min", Number, "New visitors a minute", ""),
        ];
        if self.form.purpose == FormPurpose::Create {
            parts.push(self.field("gate-capacity", Number, "Visitors at once", ""));
        } else if self.form.base.gate.is_none() {
            return None;
        }
        Some(group(GroupKind::Fold, "Gate: a waiting room for another shop", parts))
    }
}
