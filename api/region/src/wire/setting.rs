//! A row of [`CONCERT_SETTINGS`]: a field of a definition that has one plain value.
//!
//! Values are exchanged as the JSON of their field.

use super::ConcertDefinition;
pub use super::definition::CONCERT_SETTINGS;
use crate::body::InvalidField;
use crate::units::Timestamp;
use serde_json::Value;
use std::sync::LazyLock;

/// The format of the catalogue fields.
pub(super) const CATALOGUE_FORMAT: u32 = 5;
/// The last format whose settings have columns of their own in a region's database.
const LAST_COLUMN_FORMAT: u32 = 6;

static DEFAULTS: LazyLock<ConcertDefinition> =
    LazyLock::new(|| ConcertDefinition::new(String::new(), Timestamp::from_ms(0), Vec::new()));

/// The type of a setting, which decides how it is typed, checked and shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettingKind {
    /// A `String` on one line.
    Line,
    /// A `String` with paragraphs.
    Text,
    /// A `String` with a web address.
    Url,
    /// A `String` with the SHA-256 of an uploaded picture.
    Picture,
    /// The zone of all times. Only `time_zone` has this kind.
    Zone,
    /// A [`Timestamp`].
    Time,
    /// Milliseconds as `u64`, with the least and the most. The name ends in `_ms`.
    Duration(u64, u64),
    /// A `u16`, with the least and the most.
    Count(u16, u16),
    /// A `bool`.
    Flag,
    /// A [`super::VatRate`].
    Rate,
    /// [`super::Translations`]. Only `translations` has this kind.
    Languages,
    /// A [`super::SeatChoice`].
    SeatMode,
}

/// The time in which a setting can change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChangePeriod {
    /// Also after the sale.
    Always,
    /// Until the sale is over.
    InSale,
    /// Until the sale is over, but not while the entrants of a draw rely on it.
    OutsideDraw,
}

/// A group of fields in the console's form.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FormSection {
    /// Title, venue and texts.
    Texts,
    /// Times of the concert and its sale.
    Dates,
    /// Above the tiers.
    Tickets,
    /// Below the hall, if there is one.
    Seats,
    /// Below the series of personal codes, if there are any.
    Series,
    /// Rules that are always in view.
    Rules,
    /// Conditions for returns.
    Returns,
    /// Limits, time to pay, accounts.
    Limits,
    /// The texts in other languages.
    Translated,
}

/// Reads and writes one field, without converting the whole definition.
#[derive(Debug)]
pub(super) struct FieldAccess {
    pub(super) read: fn(&ConcertDefinition) -> Value,
    pub(super) write: fn(&mut ConcertDefinition, Value) -> serde_json::Result<()>,
    pub(super) copy: fn(&mut ConcertDefinition, &ConcertDefinition),
    pub(super) differs: fn(&ConcertDefinition, &ConcertDefinition) -> bool,
}

/// Begins the row of a field. A macro, so that the compiler checks the field's name.
macro_rules! setting {
    ($field:ident, $kind:expr, $changes:expr) => {{
        let access = $crate::wire::setting::FieldAccess {
            read: |from| serde_json::json!(from.$field),
            write: |to, value| serde_json::from_value(value).map(|value| to.$field = value),
            copy: |to, from| to.$field.clone_from(&from.$field),
            differs: |one, other| one.$field != other.$field,
        };
        $crate::wire::setting::ConcertSetting::new(stringify!($field), $kind, $changes, access)
    }};
}
pub(super) use setting;

/// A plain setting of a concert.
#[derive(Debug)]
pub struct ConcertSetting {
    /// Name of the field, in a definition and in [`super::Concert`].
    pub name: &'static str,
    /// Type and bounds.
    pub kind: SettingKind,
    /// When it can change.
    pub changes: ChangePeriod,
    /// The first format of definitions that has it.
    pub format: u32,
    /// Other names of its column in an imported table. The first is also that of its flag.
    pub aliases: &'static [&'static str],
    /// Whether it is a term of returns, which ends with them.
    pub needs_returns: bool,
    /// Whether a gate refuses it.
    pub(super) needs_tickets: bool,
    /// Its group in the form.
    pub section: FormSection,
    /// Its position in that group.
    pub position: u8,
    /// Label of its field in the form.
    pub label: &'static str,
    /// Text below that field; may be empty.
    pub hint: &'static str,
    access: FieldAccess,
}

impl ConcertSetting {
    pub(super) const fn new(
        name: &'static str,
        kind: SettingKind,
        changes: ChangePeriod,
        access: FieldAccess,
    ) -> Self {
        Self {
            name,
            kind,
            changes,
            format: 1,
            aliases: &[],
            needs_returns: false,
            needs_tickets: false,
            section: FormSection::Rules,
            position: 0,
            label: "",
            hint: "",
            access,
        }
    }

    pub(super) const fn since_format(self, format: u32) -> Self {
        Self { format, ..self }
    }

    pub(super) const fn aliases(self, aliases: &'static [&'static str]) -> Self {
        Self { aliases, ..self }
    }

    pub(super) const fn only_with_tickets(self) -> Self {
        Self { needs_tickets: true, ..self }
    }

    pub(super) const fn only_with_returns(self) -> Self {
        Self { needs_returns: true, needs_tickets: true, ..self }
    }

    pub(super) const fn form(
        self,
        section: FormSection,
        position: u8,
        label: &'static str,
    ) -> Self {
        Self { section, position, label, ..self }
    }

    pub(super) const fn hint(self, hint: &'static str) -> Self {
        Self { hint, ..self }
    }

    /// The settings that keep their stored values where a command or a file does not name them.
    pub fn kept() -> impl Iterator<Item = &'static Self> {
        CONCERT_SETTINGS.iter().filter(|it| it.is_kept())
    }

    /// The settings of the formats after 6. A region stores them together, in `concert.settings`.
    pub fn newer() -> impl Iterator<Item = &'static Self> {
        CONCERT_SETTINGS.iter().filter(|it| it.is_newer())
    }

    /// Whether it is one of [`Self::kept`]. A file that is older than a setting must not undo it.
    pub fn is_kept(&self) -> bool {
        self.format >= CATALOGUE_FORMAT
    }

    /// Whether it is one of [`Self::newer`].
    pub fn is_newer(&self) -> bool {
        self.format > LAST_COLUMN_FORMAT
    }

    /// Whether regions still take a new value when the sale is over.
    pub fn changes_after_sale(&self) -> bool {
        self.changes == ChangePeriod::Always
    }

    /// Its name in lists of changes, where a duration has its own unit.
    pub fn heading(&self) -> &'static str {
        self.name.trim_end_matches("_ms")
    }

    /// Its column in imported tables, which may have a column `Picture` of their own.
    pub fn column(&self) -> &'static str {
        if self.kind == SettingKind::Picture { "picture_sha256" } else { self.heading() }
    }

    /// Its flag on the command line.
    pub fn flag(&self) -> String {
        format!("--{}", self.aliases.first().unwrap_or(&self.heading()).replace('_', "-"))
    }

    /// Its value; null for `None`.
    pub fn value(&self, definition: &ConcertDefinition) -> Value {
        (self.access.read)(definition)
    }

    /// Its value, if that is a time.
    pub fn time(&self, definition: &ConcertDefinition) -> Option<Timestamp> {
        serde_json::from_value(self.value(definition)).ok()
    }

    /// Whether its default is `None`.
    pub fn is_optional(&self) -> bool {
        self.value(&DEFAULTS).is_null()
    }

    /// Whether it has another value than its default.
    pub fn is_used(&self, definition: &ConcertDefinition) -> bool {
        self.differs(definition, &DEFAULTS)
    }

    /// Whether two definitions have different values.
    pub fn differs(&self, one: &ConcertDefinition, other: &ConcertDefinition) -> bool {
        (self.access.differs)(one, other)
    }

    /// Sets a value, or the default for null. Checks the type, but not the bounds.
    pub fn set(
        &self,
        definition: &mut ConcertDefinition,
        value: Value,
    ) -> Result<(), InvalidField> {
        if value.is_null() {
            self.reset(definition);
            return Ok(());
        }
        let written = (self.access.write)(definition, value);
        written.map_err(|error| InvalidField::new(self.name, error.to_string()))
    }

    /// Sets the default.
    pub fn reset(&self, definition: &mut ConcertDefinition) {
        self.copy(definition, &DEFAULTS);
    }

    /// Takes the value of another definition.
    pub fn copy(&self, to: &mut ConcertDefinition, from: &ConcertDefinition) {
        (self.access.copy)(to, from);
    }
}

/// The latest format of any setting, but at least this one.
pub(super) const fn latest_format(least: u32) -> u32 {
    let (mut latest, mut rest) = (least, CONCERT_SETTINGS);
    while let [setting, others @ ..] = rest {
        if setting.format > latest {
            latest = setting.format;
        }
        rest = others;
    }
    latest
}
