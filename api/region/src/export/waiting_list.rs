//! Bodies of the routes with which staff find and remove the entries of a waiting list.

use crate::Timestamp;
use crate::body::{Checked, InvalidField};
use crate::export::ExportedListEntry;
use crate::limits::{LIST_ENTRIES_PER_PAGE, ORDER_SEARCH_MAX_BYTES};
use crate::title::clean_line;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Body of `POST /v1/concerts/{concert}/waiting-list/search`. Not `Debug`: it may have a name.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ListEntrySearch {
    /// Parts of a name or an address. Empty for all entries.
    pub search: String,
    /// `next` of the previous page.
    pub after: Option<(Timestamp, Uuid)>,
}

impl Checked for ListEntrySearch {
    fn check(&self) -> Result<(), InvalidField> {
        if self.search.len() > ORDER_SEARCH_MAX_BYTES {
            let message = format!("must be a text of at most {ORDER_SEARCH_MAX_BYTES} bytes");
            return Err(InvalidField::new("search", message));
        }
        Ok(())
    }

    fn clean_texts(&mut self) {
        self.search = clean_line(&self.search);
    }
}

/// An entry, whose state may also be `unconfirmed`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct FoundListEntry {
    /// Names it for a removal.
    pub id: Uuid,
    /// As in the export.
    #[serde(flatten)]
    pub line: ExportedListEntry,
}

/// A page of entries, the longest waiting first.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct ListEntryPage {
    pub entries: Vec<FoundListEntry>,
    /// Time and id of the last one, if more follow.
    pub next: Option<(Timestamp, Uuid)>,
}

impl ListEntryPage {
    /// The first page of all entries on these pages.
    pub fn merge(pages: Vec<Self>) -> Self {
        let has_more = pages.iter().any(|page| page.next.is_some());
        let mut entries = Vec::from_iter(pages.into_iter().flat_map(|page| page.entries));
        entries.sort_by_key(|it| (it.line.since, it.id));
        let has_more = has_more || entries.len() > LIST_ENTRIES_PER_PAGE;
        entries.truncate(LIST_ENTRIES_PER_PAGE);
        let next = entries.last().filter(|_| has_more).map(|it| (it.line.since, it.id));
        Self { entries, next }
    }
}

/// Body of `POST /v1/concerts/{concert}/waiting-list/remove`.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListEntryRemoval {
    /// The id of a [`FoundListEntry`].
    pub id: Uuid,
}

impl Checked for ListEntryRemoval {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}
