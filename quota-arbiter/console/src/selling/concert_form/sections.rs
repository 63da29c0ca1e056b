//! The order of the form: poster, title and date in view, and everything else in folds.

use region_api::wire::setting::{ConcertSetting, FormSection};

use super::{
    layout::{FormLayout, group},
    parts::{FieldKind::Line, FormField, FormGroup, FormPart, GroupKind},
    values::RowList,
};
use crate::contents::layout::{count_text, moment_text};

/// The settings of [`FormSection::Dates`] that are about the concert, and not about its sale.
const CONCERT_DATES: [&str; 4] = ["time_zone", "starts_at", "doors_open_at", "ends_at"];

/// A fold whose summary tells its content.
pub(super) fn section(
    heading: &str,
    summary: String,
    note: &'static str,
    parts: Vec<FormPart>,
) -> FormGroup {
    FormGroup { kind: GroupKind::Section, heading: heading.to_owned(), summary, note, parts }
}

/// The summary of a list: `2 codes`, or nothing.
pub(super) fn count_rows(count: usize, noun: &str) -> String {
    if count == 0 { String::new() } else { count_text(count as u64, noun) }
}

impl FormLayout<'_> {
    pub(super) fn sections(&self) -> Vec<FormPart> {
        // A new concert cannot be saved without these.
        let kind = if self.form.is_edit() { GroupKind::Section } else { GroupKind::OpenSection };
        let needed = [self.tickets(), self.sale()].map(|it| FormGroup { kind, ..it }.into());

        let mut sections = vec![self.concert()];
        sections.extend(needed);
        sections.push(self.codes());
        sections.extend(self.series());
        sections.extend(self.settings(FormSection::Translated));
        sections.extend([self.rules(), self.draw(), self.rare_settings()]);
        sections.extend(self.train().filter(|_| !self.has_classes()));
        sections.extend(self.gate());
        sections
    }

    fn has_classes(&self) -> bool {
        !self.form.values.rows(&RowList::classes()).is_empty()
    }

    fn concert(&self) -> FormPart {
        let is_below = |it: &ConcertSetting| matches!(it.name, "description" | "picture_url");
        let mut parts = self.settings_where(FormSection::Texts, |it| !is_below(it));
        parts
            .extend(self.settings_where(FormSection::Dates, |it| CONCERT_DATES.contains(&it.name)));
        parts.extend(self.settings_where(FormSection::Texts, |it| it.name == "description"));
        group(GroupKind::Plain, "", parts)
    }

    fn sale(&self) -> FormGroup {
        let base = &self.form.base;
        let at = base.public_opens_at.unwrap_or(base.sale_opens_at);
        let verb = if at.ms() <= self.form.facts.now_ms { "opened" } else { "opens" };
        let summary = format!("{verb} {}", moment_text(base.time_zone.as_ref(), at));
        let is_stored = self.form.is_edit() && self.is_unchanged("sale_opens_at");

        let parts = self.settings_where(FormSection::Dates, |it| !CONCERT_DATES.contains(&it.name));
        section("Announcement and sale", if is_stored { summary } else { String::new() }, "", parts)
    }

    fn tickets(&self) -> FormGroup {
        // Orders have the currency of their tier. Only one that does not exist can be corrected.
        let saved = self.form.base.tiers.first().filter(|_| self.form.has_fixed_tiers());
        let currency = FormField {
            is_fixed: saved.is_some_and(|tier| tier.price.currency.is_known()),
            ..self.plain_field("currency", Line, "Currency", "Such as EUR. Fixed once published.")
        };
        let mut parts = vec![FormPart::from(currency)];
        parts.extend(self.settings_where(FormSection::Tickets, |it| it.name == "vat_rate"));
        if self.form.hall().is_some() {
            parts.extend(self.settings(FormSection::Seats));
        }
        if !self.form.facts.has_pools && self.form.base.gate.is_none() {
            let hint = "Each category of its seats becomes a tier. Add halls under “Halls”.";
            let hall = self.choice("hall", "Hall", hint, self.form.hall_options());
            let button = self.button("use-hall".to_owned(), "Use this hall");
            parts.push(group(GroupKind::Line, "", vec![hall, button]));
        }
        parts.extend(self.train().filter(|_| self.has_classes()));

        let (tiers, passes) = (RowList::tiers(), RowList::passes());
        let rows = self.form.values.rows(&tiers);
        parts.extend((1..).zip(&rows).map(|(position, row)| self.tier(position, row, rows.len())));
        let rows = self.form.values.rows(&passes);
        parts.extend((1..).zip(&rows).map(|(position, row)| self.pass(position, row)));
        let mut buttons = self.add_button(&tiers, "Add a tier");
        if self.form.base.gate.is_none() {
            buttons.extend(self.add_button(&passes, "Add a pass"));
        }
        parts.push(group(GroupKind::Line, "", buttons));
        let note = "A tier is a number of tickets, such as the stalls. Its price categories, such \
                    as a child's, share these tickets. A pass, such as a weekend, takes a ticket \
                    from each of several tiers. All prices include fee and VAT.";
        section("Tickets and prices", self.tickets_summary(), note, parts)
    }

    /// `3 tiers, 1,200 tickets, 1 pass`, as far as these are typed.
    fn tickets_summary(&self) -> String {
        let values = &self.form.values;
        let mut tiers = values.rows(&RowList::tiers());
        tiers.retain(|row| !values.is_blank(row));
        let totals = tiers.iter().filter_map(|row| values.text(&row.field("total")).parse().ok());
        let tickets = totals.fold(0, usize::saturating_add);

        let mut counts = match self.has_classes() {
            true => vec![count_rows(values.stops().count(), "stop")],
            false => vec![count_rows(tiers.len(), "tier"), count_rows(tickets, "ticket")],
        };
        let passes = values.rows(&RowList::passes()).len();
        counts.push(if passes > 1 {
            format!("{passes} passes")
        } else {
            count_rows(passes, "pass")
        });
        counts.retain(|it| !it.is_empty());
        counts.join(", ")
    }

    fn rules(&self) -> FormPart {
        let fold = |heading, section| group(GroupKind::Fold, heading, self.settings(section));
        let mut parts = self.settings(FormSection::Rules);
        parts.push(fold("Conditions for returns", FormSection::Returns));
        parts.push(fold("Limits, time to pay, accounts", FormSection::Limits));
        group(GroupKind::Fold, "Rules: returns, transfers, limits, waiting list", parts)
    }

    fn rare_settings(&self) -> FormPart {
        let hint = "Never changes. If empty, it is made from the title.";
        let name = self.field("concert", Line, "Name in the web address", hint);
        let mut parts = Vec::from_iter((!self.form.is_edit()).then_some(name));
        parts.extend(self.settings_where(FormSection::Tickets, |it| it.name != "vat_rate"));
        parts.extend(self.settings_where(FormSection::Texts, |it| it.name == "picture_url"));
        group(GroupKind::Fold, "Web addresses, VAT abroad or at 0 %", parts)
    }
}
