//! The form of the shop's settings. It saves only the fields that were changed, and carries the
//! value that each had, so that no admin replaces a value that they have not seen.

use std::collections::BTreeSet;

use region_api::shop::{NodeShop, ShopChange, ShopKey, ShopKeyKind, ShopLanguage};

use crate::sessions::ConsoleForm;

/// The settings with the changes that were typed.
pub(super) struct ShopForm {
    /// The arbiters' document, and the file of one region.
    pub(super) shop: NodeShop,
    pub(super) fields: Vec<ShopField>,
}

pub(super) struct ShopField {
    pub(super) key: ShopKey,
    /// The value that applies now.
    pub(super) current: String,
    pub(super) edit: FieldEdit,
    pub(super) mistake: Option<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum FieldEdit {
    Keep,
    /// An empty text means "none".
    Set(String),
    UseFile,
}

impl ShopForm {
    pub(super) fn new(shop: NodeShop) -> Self {
        let field = |key: &ShopKey| {
            let current = match shop.value(*key) {
                "" if *key == ShopKey::LANGUAGES => {
                    Vec::from_iter(shop.languages.iter().map(|it| it.tag.as_str())).join(",")
                }
                value => value.to_owned(),
            };
            ShopField { key: *key, current, edit: FieldEdit::Keep, mistake: None }
        };
        Self { fields: ShopKey::ALL.iter().map(field).collect(), shop }
    }

    /// Whether a region has said what its file contains.
    pub(super) fn knows_file(&self) -> bool {
        !self.shop.languages.is_empty()
    }

    /// Takes the changes of a sent form, and notes their mistakes.
    pub(super) fn read(&mut self, sent: &ConsoleForm, uploads: Vec<(ShopKey, Upload)>) {
        let knows_file = self.knows_file();
        for field in &mut self.fields {
            let (key, was) = (field.key, sent.text(&format!("was-{}", field.key.name)));
            field.edit = read_edit(key, sent, was);
            match uploads.iter().find(|(of, _)| *of == key) {
                Some((_, Ok(file))) => field.edit = FieldEdit::Set(file.clone()),
                Some((_, Err(problem))) => field.mistake = Some(problem.clone()),
                None => {}
            }

            let mut is_same = field.edit == FieldEdit::Keep || was == field.current.trim();
            if let FieldEdit::Set(value) = &field.edit {
                let checked = key.check(value).and_then(|()| match knows_file {
                    true => self.shop.check(key, value),
                    false => Ok(()),
                });
                field.mistake = field.mistake.take().or(checked.err());
                is_same |= key.describe(value) == field.current;
            }
            let is_known = knows_file || self.shop.document.get(key).is_some();
            if is_known && !is_same && field.mistake.is_none() {
                let now = if field.current.is_empty() { "nothing" } else { &field.current };
                field.mistake = Some(format!(
                    "somebody else has changed this to {now} meanwhile. Save again to replace that"
                ));
            }
        }
    }

    /// The field whose change takes the seller's name or address away.
    pub(super) fn find_cleared_seller(&mut self) -> Option<&mut ShopField> {
        let file = &self.shop.file;
        self.fields.iter_mut().find(|field| {
            let is_cleared = match &field.edit {
                FieldEdit::Keep => false,
                FieldEdit::Set(value) => value.is_empty(),
                FieldEdit::UseFile => file.get(field.key).is_none(),
            };
            is_cleared && [ShopKey::NAME, ShopKey::ADDRESS].contains(&field.key)
        })
    }

    /// Notes a value that does not suit the others.
    pub(super) fn check_together(&mut self, change: &ShopChange) {
        if let Some(problem) = self.shop.check_change(change).err().filter(|_| self.knows_file())
            && let Some(field) = self.fields.iter_mut().find(|it| it.key.name == problem.field)
        {
            field.mistake.get_or_insert(problem.message);
        }
    }

    pub(super) fn has_mistakes(&self) -> bool {
        self.fields.iter().any(|field| field.mistake.is_some())
    }

    /// The change to the document of this revision. It may be empty.
    pub(super) fn to_change(&self, revision: u64) -> ShopChange {
        let entry = |field: &ShopField| match &field.edit {
            FieldEdit::Keep => None,
            FieldEdit::Set(value) => Some((field.key.name.to_owned(), Some(value.clone()))),
            FieldEdit::UseFile => Some((field.key.name.to_owned(), None)),
        };
        let settings = self.fields.iter().filter_map(entry).collect();
        ShopChange { settings, if_revision: Some(revision) }
    }
}

/// A chosen logo as a value of the settings, or the reason why it cannot be one.
pub(super) type Upload = Result<String, String>;

fn read_edit(key: ShopKey, sent: &ConsoleForm, was: &str) -> FieldEdit {
    let is_ticked = |what: &str| !sent.text(&format!("{what}-{}", key.name)).is_empty();
    let typed = sent.text(key.name);
    match key.kind {
        _ if is_ticked("use-file") => FieldEdit::UseFile,
        ShopKeyKind::Logo if is_ticked("remove") => FieldEdit::Set(String::new()),
        // The field carries an upload from an earlier attempt.
        ShopKeyKind::Logo if !typed.is_empty() => FieldEdit::Set(typed.to_owned()),
        ShopKeyKind::Logo => FieldEdit::Keep,
        ShopKeyKind::Languages => {
            let ticked = sent.names().filter_map(|name| name.strip_prefix("offer-"));
            let others = ticked.filter(|tag| *tag != typed);
            let tags = Vec::from_iter([typed].into_iter().chain(others));
            let is_same = was.split(',').next() == Some(typed)
                && BTreeSet::from_iter(was.split(',')) == BTreeSet::from_iter(tags.clone());
            if is_same { FieldEdit::Keep } else { FieldEdit::Set(key.normalise(&tags.join(","))) }
        }
        _ if typed == was => FieldEdit::Keep,
        _ => FieldEdit::Set(key.normalise(typed)),
    }
}

impl ShopField {
    /// The text in the field.
    pub(super) fn text(&self) -> &str {
        match &self.edit {
            FieldEdit::Set(value) => value,
            _ if self.key.kind == ShopKeyKind::Logo => "",
            _ => &self.current,
        }
    }

    pub(super) fn is_cleared(&self) -> bool {
        matches!(&self.edit, FieldEdit::Set(value) if value.is_empty())
    }

    pub(super) fn offers(&self, language: &ShopLanguage) -> bool {
        self.text().split(',').any(|tag| tag == language.tag)
    }

    pub(super) fn begins_with(&self, language: &ShopLanguage) -> bool {
        self.text().split(',').next() == Some(&language.tag)
    }

    /// The heading that stands above this field.
    pub(super) fn section(&self) -> Option<&'static str> {
        match self.key {
            ShopKey::NAME => Some("Seller"),
            ShopKey::LOGO => Some("Look"),
            ShopKey::TERMS_URL => Some("Legal pages"),
            _ => None,
        }
    }
}
