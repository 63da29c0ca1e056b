//! The document of the shop's settings, and its changes.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;

use super::ShopKey;
use crate::body::{Checked, InvalidField};

/// Values by the names of their [keys](ShopKey). An empty value means "none", whatever a node's
/// file says. Readers ignore the keys of later releases.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ShopSettings(BTreeMap<String, String>);

impl ShopSettings {
    pub fn get(&self, key: ShopKey) -> Option<&str> {
        self.0.get(key.name).map(String::as_str)
    }

    pub fn set(&mut self, key: ShopKey, value: impl Into<String>) {
        self.0.insert(key.name.to_owned(), value.into());
    }

    /// The file of a logo. `None` also for an empty value.
    pub fn file(&self, key: ShopKey) -> Option<Vec<u8>> {
        STANDARD.decode(self.get(key)?).ok().filter(|file| !file.is_empty())
    }

    /// The value for the file of a logo.
    pub fn encode_file(file: &[u8]) -> String {
        STANDARD.encode(file)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The values as [`ShopKey::describe`] gives them, so without the files of logos.
    pub fn described(&self) -> Self {
        let describe = |key: &ShopKey| Some((key.name.to_owned(), key.describe(self.get(*key)?)));
        Self(ShopKey::ALL.iter().filter_map(describe).collect())
    }

    /// Tells whether a node has these settings. A revision cannot, because a restore repeats it.
    pub fn digest(&self) -> String {
        let json = serde_json::to_vec(self).expect("a map of texts is JSON");
        hex::encode(&Sha256::digest(json)[..16])
    }
}

/// The shop's settings at the arbiters. Answer to `GET /v1/shop`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShopDocument {
    /// The number of changes so far.
    pub revision: u64,
    pub settings: ShopSettings,
}

/// A change of some keys. The others keep their values.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShopChange {
    /// New values by key. With `null`, the nodes' files apply again.
    pub settings: BTreeMap<String, Option<String>>,
    /// Refuses the change unless the document still has this revision.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_revision: Option<u64>,
}

/// The document is no longer the one that the sender has seen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("somebody else has changed the shop's settings meanwhile: look at them, and try again")]
pub struct ShopChangeRefused;

impl ShopDocument {
    /// Checks no value, so that every release replays a log with the same result.
    pub fn apply(&mut self, change: &ShopChange) -> Result<(), ShopChangeRefused> {
        if change.if_revision.is_some_and(|revision| revision != self.revision) {
            return Err(ShopChangeRefused);
        }
        for (name, value) in &change.settings {
            match value {
                Some(value) => self.settings.0.insert(name.clone(), value.clone()),
                None => self.settings.0.remove(name),
            };
        }
        self.revision += 1;
        Ok(())
    }
}

impl Checked for ShopChange {
    fn check(&self) -> Result<(), InvalidField> {
        if self.settings.is_empty() {
            return Err(InvalidField::new("settings", "must name a key"));
        }
        for (name, value) in &self.settings {
            let Some(key) = ShopKey::named(name) else {
                let known = Vec::from_iter(ShopKey::ALL.iter().map(|key| key.name)).join(", ");
                return Err(InvalidField::new("settings", format!("may have only {known}")));
            };
            let checked = key.check(value.as_deref().unwrap_or_default());
            checked.map_err(|problem| InvalidField::new(key.name, problem))?;
        }
        Ok(())
    }
}
