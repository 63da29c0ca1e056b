//! Many concerts in one request: `POST /v1/concerts`.

use std::collections::BTreeSet;

use region_api::{
    ConcertName, InvalidField,
    body::{Checked, objects},
    wire::ConcertDefinition,
};
use serde::{Deserialize, Serialize};

use crate::limits::IMPORT_CONCERTS_MAX;

/// Concerts to create or change. All are checked before any is saved.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ImportRequest {
    /// Definitions, each with its name in `concert`; at most [`IMPORT_CONCERTS_MAX`].
    #[serde(deserialize_with = "objects")]
    pub concerts: Vec<ConcertDefinition>,
    /// Only report what would happen.
    #[serde(default)]
    pub dry_run: bool,
    /// The `concerts_version` that the operator has seen. A concert that changed after it is
    /// refused, unless it has the imported definition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_version: Option<u64>,
}

impl Checked for ImportRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.concerts.len() > IMPORT_CONCERTS_MAX {
            let message = format!("at most {IMPORT_CONCERTS_MAX} in one request");
            return Err(InvalidField::new("concerts", message));
        }
        let mut names = BTreeSet::new();
        for (index, definition) in self.concerts.iter().enumerate() {
            let problem = match &definition.concert {
                None => "is missing".to_owned(),
                Some(name) if !names.insert(name) => format!("{name} is defined twice"),
                Some(_) => continue,
            };
            return Err(InvalidField::new(format!("concerts[{index}].concert"), problem));
        }
        Ok(())
    }

    fn clean_texts(&mut self) {
        self.concerts.iter_mut().for_each(Checked::clean_texts);
    }
}

/// Effect of an import. Nothing was saved if `refused` is not empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportSummary {
    /// Number of new concerts.
    pub created: u64,
    /// Existing concerts with another definition.
    pub changed: Vec<ConcertName>,
    /// Number of existing concerts with the same definition.
    pub unchanged: u64,
    /// Definitions that cannot be saved.
    pub refused: Vec<RefusedDefinition>,
}

/// A definition that cannot be saved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedDefinition {
    pub concert: ConcertName,
    /// Explanation for the operator.
    pub reason: String,
}

impl ImportSummary {
    /// Adds the effect of another request.
    pub fn add(&mut self, other: Self) {
        self.created += other.created;
        self.changed.extend(other.changed);
        self.unchanged += other.unchanged;
        self.refused.extend(other.refused);
    }
}
