//! The page of the form: its fields with their labels and hints.

use jiff::tz::TimeZoneDatabase;
use region_api::wire::{
    ConcertDefinition,
    setting::{ConcertSetting, FormSection, SettingKind},
};

use super::{
    confirmation::SaveQuestion,
    following_dates::SHOWN,
    form::{ConcertForm, FormPurpose},
    mistakes::FormMistakes,
    parts::{
        FieldKind::{self, Amount, Line, Number, Paragraphs, Tick, Time, WideLine, Zone},
        FormButton, FormField, FormGroup, FormPart, GroupKind, ListedMistake,
    },
    sections::{count_rows, section},
    series::SECRET_SEED,
    values::{FormRow, FormValues, RowList, field_name, form_settings, shown_time},
};

/// The zones below these names are suggested. The others are former names.
const ZONE_AREAS: [&str; 8] =
    ["Africa/", "America/", "Asia/", "Atlantic/", "Australia/", "Europe/", "Indian/", "Pacific/"];

/// The values of `seat_choice`, with their labels.
const SEAT_MODES: [(&str, &str); 4] = [
    ("quiet", "Buyers, except in a rush"),
    ("always", "Buyers, at any time"),
    ("box_office", "Only the box office"),
    ("", "Nobody"),
];

#[derive(askama::Template)]
#[template(path = "concert_form.html")]
pub(super) struct ConcertFormPage {
    heading: String,
    /// Address of the form.
    path: String,
    /// Address for leaving without saving.
    back: String,
    /// The definition from which the form began, as JSON.
    base: String,
    pub(super) notes: Vec<&'static str>,
    /// Heading of the mistakes.
    pub(super) outcome: &'static str,
    mistakes: Vec<ListedMistake>,
    sections: Vec<FormPart>,
    zones: Vec<String>,
    /// Names and texts of hidden fields.
    carried: Vec<(String, String)>,
    is_draft: bool,
    is_announced_later: bool,
    /// Whether saving shows the concert to buyers for the first time.
    is_publishing: bool,
    /// Address of the buyers' page, for a saved concert.
    shop: Option<String>,
    pub(super) question: Option<SaveQuestion>,
}

impl ConcertFormPage {
    /// `focus` is the id of a field or a button, or empty.
    pub(super) fn new(form: &ConcertForm, mistakes: &FormMistakes, focus: &str) -> Self {
        let (shown, usual) = (FormValues::of(&form.base), ConcertForm::create().values);
        let layout = FormLayout { form, shown, usual, mistakes, focus };
        let sections = layout.sections();

        let mut at_fields = Vec::new();
        sections.iter().for_each(|section| section.list_mistakes("", &mut at_fields));
        let mut listed: Vec<ListedMistake> = Vec::new();
        for mistake in &mistakes.0 {
            let has_field = at_fields.iter().any(|it| it.field == mistake.field);
            if !has_field && listed.iter().all(|it| it.text != mistake.text) {
                listed.push(ListedMistake { field: String::new(), text: mistake.text.clone() });
            }
        }
        listed.extend(at_fields);

        let (name, title) = (layout.shown.text("concert"), &form.base.title);
        let (heading, page) = match form.purpose {
            FormPurpose::Create => ("New concert".to_owned(), "new-concert".to_owned()),
            FormPurpose::Copy => (format!("Copy {title}"), format!("concerts/{name}/copy")),
            FormPurpose::Edit => (format!("Edit {title}"), format!("concerts/{name}/edit")),
        };
        let values = &form.values;
        let carried =
            values.fields().filter(|field| field.starts_with(SHOWN) || *field == SECRET_SEED);
        Self {
            heading,
            path: format!("/console/{page}"),
            back: match form.purpose {
                FormPurpose::Create => "/console/concerts".to_owned(),
                _ => format!("/console/concerts/{name}/overview"),
            },
            base: serde_json::to_string(&form.base).unwrap_or_default(),
            notes: notes(form.purpose, &form.base),
            outcome: "Nothing was saved",
            mistakes: listed,
            sections,
            zones: suggested_zones(),
            carried: carried.map(|it| (it.to_owned(), values.text(it).to_owned())).collect(),
            is_draft: values.is_filled("draft"),
            is_announced_later: values.is_filled("announce_at"),
            is_publishing: form.is_publishing(),
            shop: form.is_edit().then(|| format!("/console/concerts/{name}/shop")),
            question: None,
        }
    }

    fn save_label(&self) -> &'static str {
        match &self.question {
            Some(SaveQuestion { mails: Some(_), .. }) => "Save and send the mails",
            Some(_) if self.is_publishing => "Save and publish anyway",
            Some(_) => "Save anyway",
            None if self.is_publishing => "Save and publish",
            None => "Save",
        }
    }

    fn consequence(&self) -> &str {
        match &self.question {
            Some(SaveQuestion { mails: Some(mails), .. }) => &mails.heading,
            Some(_) => "Something may be a mistake",
            None if self.is_draft => "Buyers do not see a draft until you publish it",
            None if self.is_announced_later => "Buyers see what you save, from the announcement on",
            None => "Buyers see what you save at once",
        }
    }
}

fn notes(purpose: FormPurpose, base: &ConcertDefinition) -> Vec<&'static str> {
    let notes = [
        (purpose == FormPurpose::Copy, "The copy needs its own name, dates and codes."),
        (
            purpose == FormPurpose::Copy && !base.personal_codes.is_empty(),
            "The copy gets new personal codes. Those of the original do not work for it.",
        ),
        (
            base.gate.is_some(),
            "This is a gate. Its number of tickets is the number of visitors at once, and its time \
             to pay is the length of a visit.",
        ),
        (
            purpose == FormPurpose::Edit && base.draw.is_some(),
            "This concert has a draw. The draw, tiers and limits cannot change from the opening of \
             its entry until it is done.",
        ),
    ];
    notes.into_iter().filter_map(|(applies, note)| applies.then_some(note)).collect()
}

fn suggested_zones() -> Vec<String> {
    let mut zones: Vec<_> =
        TimeZoneDatabase::bundled().available().map(|it| it.to_string()).collect();
    zones.retain(|zone| ZONE_AREAS.iter().any(|area| zone.starts_with(area)));
    zones.sort();
    zones
}

pub(super) fn group(kind: GroupKind, heading: &str, parts: Vec<FormPart>) -> FormPart {
    FormGroup { kind, ..section(heading, String::new(), "", parts) }.into()
}

pub(super) struct FormLayout<'a> {
    pub(super) form: &'a ConcertForm,
    /// The texts of the definition from which the form began.
    shown: FormValues,
    /// The texts of an empty form.
    usual: FormValues,
    mistakes: &'a FormMistakes,
    focus: &'a str,
}

impl FormLayout<'_> {
    pub(super) fn tier(&self, position: usize, row: &FormRow, tier_count: usize) -> FormPart {
        let is_saved = self.form.is_saved_tier(row);
        let mut stock = vec![FormPart::from(self.total_field(row))];
        if self.form.hall().is_some() && !(is_saved && self.form.facts.has_pools) {
            stock.push(self.choice(&row.field("seats"), "Seats", "", self.form.seat_options(row)));
        }

        if self.form.is_leg(row) {
            let [title, price, total] =
                ["title", "price", "total"].map(|it| self.form.values.text(&row.field(it)));
            let leg = self.product(&format!("Leg {position}"), row, stock, None);
            return group(GroupKind::Section, &format!("{title}: {total} at {price}"), vec![leg]);
        }
        let is_needed = tier_count == 1 && !self.form.values.is_train();
        let removal = (!is_saved && !is_needed).then_some("Remove this tier");
        self.product(&format!("Tier {position}"), row, stock, removal)
    }

    /// The row of a tier or a pass. `stock` has the fields that only one of them has.
    pub(super) fn product(
        &self,
        heading: &str,
        row: &FormRow,
        stock: Vec<FormPart>,
        removal: Option<&str>,
    ) -> FormPart {
        let is_leg = self.form.is_leg(row);
        let currency = self.form.own_currency(row);
        let price_label = currency.map_or("Price".to_owned(), |it| format!("Price in {it}"));
        let hidden_hint = "Only the box office, and buyers with a code for it, get these tickets.";
        let is_fixed = is_leg || self.form.is_saved_tier(row);
        let mut rare = vec![
            self.field(&row.field("fee"), Amount, "Fee", "The part of the price that is a fee."),
            FormField { is_fixed, ..self.name_field(row) }.into(),
            self.field(&row.field("hidden"), Tick, "Hidden", hidden_hint),
        ];
        let has_window = *row == RowList::tiers().row(row.number) && self.form.base.gate.is_none();
        if has_window {
            rare.extend(self.window(row));
        }
        let topics = format!("Fee, short name, hiding{}", if has_window { ", day" } else { "" });

        let title = self.plain_field(&row.field("title"), Line, "Title", "");
        let mut parts = vec![
            FormPart::from(FormField { is_fixed: is_leg, ..title }),
            self.field(&row.field("price"), Amount, &price_label, ""),
        ];
        parts.extend(stock);
        let rare = group(GroupKind::Fold, &topics, rare);
        parts.extend(self.categories(row, &price_label, removal, Some(rare)));
        let is_hidden = self.form.values.is_filled(&row.field("hidden"));
        let heading = format!("{heading}{}", if is_hidden { " (hidden)" } else { "" });
        group(GroupKind::Row, &heading, parts)
    }

    /// The price categories of a row, and its buttons. `removal` labels the one that removes it,
    /// and `fold` shares their line.
    pub(super) fn categories(
        &self,
        row: &FormRow,
        price_label: &str,
        removal: Option<&str>,
        fold: Option<FormPart>,
    ) -> Vec<FormPart> {
        let (list, mut parts) = (RowList::categories(row), Vec::new());
        for (position, category) in (1..).zip(self.form.values.rows(&list)) {
            parts.push(self.category(position, &category, price_label));
        }
        let mut buttons = self.add_button(&list, "Add a price category");
        buttons.extend(removal.map(|label| self.remove_button(row, label)));
        buttons.extend(fold);
        parts.push(group(GroupKind::Line, "", buttons));
        parts
    }

    fn category(&self, position: usize, row: &FormRow, price_label: &str) -> FormPart {
        let field = |word, kind, label, hint| self.field(&row.field(word), kind, label, hint);
        let rare = vec![
            field("proof", Line, "Proof at the door", "Such as Student card."),
            field("fee", Amount, "Fee", "If empty, that of the tier."),
            self.name_field(row).into(),
            field(
                "needs_full_price",
                Tick,
                "Only with a full-price ticket",
                "Or with any category without this tick.",
            ),
            field("needs_code", Tick, "Only with a code", "For a discount."),
        ];
        let parts = vec![
            field("title", Line, "Title", ""),
            field("price", Amount, price_label, ""),
            self.remove_button(row, "Remove this category"),
            group(GroupKind::Fold, "Conditions, fee, short name", rare),
        ];
        group(GroupKind::Row, &format!("Price category {position}"), parts)
    }

    pub(super) fn codes(&self) -> FormPart {
        let (list, targets) = (RowList::codes(), self.code_targets());
        let rows = self.form.values.rows(&list);
        let mut parts = Vec::new();
        for (position, row) in (1..).zip(&rows) {
            let hint = match self.shown.text(&row.field("text")) {
                text if self.form.purpose == FormPurpose::Copy && !text.is_empty() => {
                    format!("The original has {text}.")
                }
                _ => String::new(),
            };
            let mut fields = vec![
                self.field(&row.field("text"), Line, "What buyers type", &hint),
                self.field(&row.field("limit"), Number, "Most tickets in all", "Optional."),
                self.remove_button(row, "Remove this code"),
                self.field(&row.field("presale"), Tick, "Opens the presale", ""),
            ];
            fields.extend(
                targets.iter().map(|(it, label)| self.field(&row.opens(it), Tick, label, "")),
            );
            parts.push(group(GroupKind::Row, &format!("Code {position}"), fields));
        }

        let mut buttons = self.add_button(&list, "Add a code");
        if !rows.is_empty() {
            buttons.push(self.button("update-codes".to_owned(), "Update what codes can open"));
        }
        parts.push(group(GroupKind::Line, "", buttons));
        let note = "A code opens the presale, a hidden tier, or a price category that is only sold \
                    with a code. Its buyers share its limit of tickets, if it has one.";
        section("Codes", count_rows(rows.len(), "code"), note, parts).into()
    }

    /// The rows that need a code, each with the label of its box.
    pub(super) fn code_targets(&self) -> Vec<(FormRow, String)> {
        let values = &self.form.values;
        let title = |row: &FormRow| values.quoted_title(row);
        let mut targets = Vec::new();
        for tier in values.product_rows() {
            if values.is_filled(&tier.field("hidden")) {
                targets.push((tier.clone(), format!("Opens the tier {}", title(&tier))));
            }
            for category in values.rows(&RowList::categories(&tier)) {
                if values.is_filled(&category.field("needs_code")) {
                    let label = format!("Opens the price {} of {}", title(&category), title(&tier));
                    targets.push((category, label));
                }
            }
        }
        targets
    }

    pub(super) fn settings(&self, section: FormSection) -> Vec<FormPart> {
        self.settings_where(section, |_| true)
    }

    pub(super) fn settings_where(
        &self,
        section: FormSection,
        is_wanted: impl Fn(&ConcertSetting) -> bool,
    ) -> Vec<FormPart> {
        let is_published = self.form.facts.has_pools && !self.form.base.draft;
        let settings = form_settings().filter(|it| !(it.name == "draft" && is_published));
        let settings = settings.filter(|it| it.section == section && is_wanted(it));
        settings.map(|it| self.setting(it)).collect()
    }

    fn setting(&self, setting: &ConcertSetting) -> FormPart {
        let kind = match setting.kind {
            SettingKind::Zone => return self.zone(setting),
            SettingKind::Time => return self.time(setting),
            SettingKind::Line | SettingKind::Duration(..) => Line,
            SettingKind::Text => Paragraphs,
            SettingKind::Url => WideLine,
            SettingKind::Picture => FieldKind::Poster,
            SettingKind::Count(..) => Number,
            SettingKind::Flag => Tick,
            SettingKind::Rate => Amount,
            SettingKind::SeatMode => {
                let options = SEAT_MODES.map(|(value, label)| (value.to_owned(), label.to_owned()));
                return self.choice(setting.name, setting.label, setting.hint, options.into());
            }
            SettingKind::Languages => return self.languages(),
        };
        self.field(setting.name, kind, setting.label, setting.hint)
    }

    fn zone(&self, setting: &ConcertSetting) -> FormPart {
        let zone_hint = match (self.form.is_edit(), &self.form.base.time_zone) {
            (false, _) => "Such as Europe/Berlin. All times are on the clocks of the venue.",
            (true, Some(_)) => "With another zone, the times stay the same on the venue's clocks.",
            (true, None) => {
                "Without one, times are in UTC. With one, unchanged times are converted."
            }
        };
        self.field(setting.name, Zone, setting.label, zone_hint)
    }

    pub(super) fn is_unchanged(&self, id: &str) -> bool {
        self.form.values.text(id) == self.shown.text(id)
    }

    pub(super) fn plain_field(
        &self,
        id: &str,
        kind: FieldKind,
        label: &str,
        hint: &str,
    ) -> FormField {
        let value = self.form.values.text(id);
        // The bar at the end of the form says whether it is a draft.
        let stands_out = id != "draft";
        FormField {
            id: id.to_owned(),
            kind,
            label: label.to_owned(),
            hint: hint.to_owned(),
            value: value.to_owned(),
            options: Vec::new(),
            mistake: self.mistakes.at(id).map(str::to_owned),
            is_changed: stands_out && !self.is_unchanged(id),
            is_unusual: stands_out && value != self.usual.text(id),
            is_fixed: false,
            has_focus: id == self.focus,
        }
    }

    pub(super) fn choice(
        &self,
        id: &str,
        label: &str,
        hint: &str,
        options: Vec<(String, String)>,
    ) -> FormPart {
        FormField { options, ..self.plain_field(id, FieldKind::Choice, label, hint) }.into()
    }

    pub(super) fn field(&self, id: &str, kind: FieldKind, label: &str, hint: &str) -> FormPart {
        self.plain_field(id, kind, label, hint).into()
    }

    fn total_field(&self, row: &FormRow) -> FormField {
        let field = self.plain_field(&row.field("total"), Number, "Number of tickets", "");
        if self.form.seat_choice(row).is_some() {
            return FormField { hint: "With seats, always one for each.".to_owned(), ..field };
        }
        let is_kept = !self.form.values.is_filled(&row.field("seats"));
        let seated = self.form.seated_tier(row).filter(|_| is_kept);
        let Some(tier) = seated else { return field };
        let unit = if tier.wheelchair { "wheelchair space" } else { "seat" };
        let program = common::program_name::name();
        let hint = format!("One for each {unit}. Change these with “{program} seats move”.");
        FormField { is_fixed: true, hint, ..field }
    }

    pub(super) fn name_field(&self, row: &FormRow) -> FormField {
        let hint = "In exports. If empty, it is made from the title.";
        let field = self.plain_field(&row.field("name"), Line, "Short name", hint);
        // Every saved row has one.
        FormField { is_unusual: false, ..field }
    }

    /// In a copy, the hint names the time of the original.
    fn time(&self, setting: &ConcertSetting) -> FormPart {
        let (base, hint) = (&self.form.base, setting.hint);
        let original = shown_time(setting, base);
        let hint = match original.filter(|_| self.form.purpose == FormPurpose::Copy) {
            Some(at) => format!("{hint} The original has {}.", base.time_text(at)),
            None if original.is_some() && matches!(setting.name, "doors_open_at" | "ends_at") => {
                "Moves with the start, unless you change it too.".to_owned()
            }
            None => hint.to_owned(),
        };
        self.field(field_name(setting), Time, setting.label, hint.trim_start())
    }

    pub(super) fn button(&self, id: String, label: &str) -> FormPart {
        FormPart::Button(FormButton { has_focus: id == self.focus, id, label: label.to_owned() })
    }

    /// No button if the list is full.
    pub(super) fn add_button(&self, list: &RowList, label: &str) -> Vec<FormPart> {
        let has_room = self.form.values.rows(list).len() < list.rows_max;
        has_room.then(|| self.button(format!("add-{}", list.id), label)).into_iter().collect()
    }

    pub(super) fn remove_button(&self, row: &FormRow, label: &str) -> FormPart {
        self.button(format!("remove-{}", row.id), label)
    }
}
