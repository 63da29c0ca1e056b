//! Copies a table by sending only its changed rows, in pages. Reports and answers both use it.
//!
//! The sender numbers its changes and remembers the latest number of each row. A message has the
//! present rows whose numbers lie in a span. The receiver keeps the end of the last span as its
//! cursor and tells it to the sender, who continues there. So messages may be lost, repeated and
//! reordered, and a side that starts anew causes a copy of the whole table.

use std::{collections::BTreeMap, ops::Bound};

use serde::{Deserialize, Serialize};

/// How far a receiver has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChangeCursor {
    /// Random id of the sender's [`ChangeLog`].
    pub source: u64,
    /// The receiver has all changes up to this number.
    pub up_to: u64,
}

/// The changes in one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChangeSpan {
    /// Random id of the sender's [`ChangeLog`].
    pub source: u64,
    /// The message begins after this number; 0 at the beginning of the table.
    pub after: u64,
    /// The message ends with this number.
    pub up_to: u64,
    /// The sender had no later change.
    pub is_last: bool,
}

/// How a message relates to what its receiver has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpanOrder {
    /// It begins another sender's table: drop all rows, then take its rows.
    First,
    /// It continues the table: take its rows.
    Next,
    /// It was overtaken: ignore its rows.
    Late,
    /// Earlier changes are missing: ignore its rows.
    Gap,
}

impl ChangeSpan {
    /// Compares the span with the receiver's cursor.
    pub fn order(&self, cursor: Option<ChangeCursor>) -> SpanOrder {
        match cursor.filter(|cursor| cursor.source == self.source) {
            None if self.after == 0 => SpanOrder::First,
            Some(cursor) if self.up_to < cursor.up_to => SpanOrder::Late,
            Some(cursor) if self.after <= cursor.up_to => SpanOrder::Next,
            _ => SpanOrder::Gap,
        }
    }

    /// The cursor of a receiver that took the message.
    pub fn end(&self) -> ChangeCursor {
        ChangeCursor { source: self.source, up_to: self.up_to }
    }
}

/// The keys of a sender's table, in the order of their latest changes.
#[derive(Clone, Debug)]
pub struct ChangeLog<K> {
    source: u64,
    latest: u64,
    numbers: BTreeMap<K, u64>,
    keys: BTreeMap<u64, K>,
}

impl<K: Copy + Ord> ChangeLog<K> {
    /// An empty log. `source` must differ from that of every earlier log.
    pub fn new(source: u64) -> Self {
        Self { source, latest: 0, numbers: BTreeMap::new(), keys: BTreeMap::new() }
    }

    /// Records that a row has changed. Returns the number of the change.
    pub fn note(&mut self, key: K) -> u64 {
        self.latest += 1;
        if let Some(earlier) = self.numbers.insert(key, self.latest) {
            self.keys.remove(&earlier);
        }
        self.keys.insert(self.latest, key);
        self.latest
    }

    /// Number of the latest change.
    pub fn latest(&self) -> u64 {
        self.latest
    }

    /// The number up to which a receiver has the changes of this log.
    pub fn received_up_to(&self, cursor: Option<ChangeCursor>) -> u64 {
        let own = cursor.filter(|cursor| cursor.source == self.source);
        own.map_or(0, |cursor| cursor.up_to.min(self.latest))
    }

    /// The next message for a receiver: its span, and the keys of at most `rows_max` rows.
    pub fn page(&self, cursor: Option<ChangeCursor>, rows_max: usize) -> (ChangeSpan, Vec<K>) {
        let after = self.received_up_to(cursor);
        let changed = self.keys.range((Bound::Excluded(after), Bound::Unbounded)).take(rows_max);
        let up_to = changed.clone().last().map_or(after, |(number, _)| *number);
        let span = ChangeSpan { source: self.source, after, up_to, is_last: up_to == self.latest };
        (span, changed.map(|(_, key)| *key).collect())
    }
}
