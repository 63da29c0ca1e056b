//! The bodies of a node's routes below `/v1/shop`.

use serde::{Deserialize, Serialize};

use super::{ShopKey, ShopSettings};
use crate::EmailAddress;
use crate::body::{Checked, InvalidField};

/// Answer to a node's `GET /v1/shop`. Its values are [described](ShopSettings::described).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeShop {
    /// `public.base_url`, without a trailing slash.
    pub base_url: String,
    /// The values of `[seller]` in the node's file.
    pub file: ShopSettings,
    /// The node's copy of the document.
    pub document: ShopSettings,
    /// The languages in which the node has texts.
    pub languages: Vec<ShopLanguage>,
    /// Whether the node has `[human_check]`.
    #[serde(default)]
    pub checks_humans: bool,
}

/// A language that the shop can offer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShopLanguage {
    pub tag: String,
    /// Its name in itself.
    pub name: String,
}

impl NodeShop {
    /// The value that applies; empty if there is none.
    pub fn value(&self, key: ShopKey) -> &str {
        self.document.get(key).or(self.file.get(key)).unwrap_or_default()
    }

    /// The value of the file, if the document has another one.
    pub fn overridden(&self, key: ShopKey) -> Option<&str> {
        self.file.get(key).filter(|own| *own != self.value(key))
    }

    /// Why a value cannot apply at this node, which only it can know.
    pub fn check(&self, key: ShopKey, value: &str) -> Result<(), String> {
        let known = Vec::from_iter(self.languages.iter().map(|it| it.tag.as_str()));
        match value.split(',').find(|tag| !tag.is_empty() && !known.contains(tag)) {
            Some(tag) if key == ShopKey::LANGUAGES => {
                Err(format!("there are no texts in {tag:?}: choose from {}", known.join(", ")))
            }
            _ => Ok(()),
        }
    }
}

/// Body of `POST /v1/shop/test-mail`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TestMailRequest {
    pub to: String,
}

impl Checked for TestMailRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let address = self.to.parse::<EmailAddress>();
        address.map(drop).map_err(|error| InvalidField::new("to", error.to_string()))
    }
}
