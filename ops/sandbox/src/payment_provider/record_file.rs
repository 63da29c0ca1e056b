//! The record file: one JSON line per change, read at the next start.
//!
//! A line is written before the response is sent, so it survives the end of this process, though
//! not of the machine. An incomplete last line belongs to a request that was never answered and is
//! ignored.

use super::account::ProviderAccount;
use super::objects::AccountChange;
use anyhow::Context;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{BufRead, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};

/// Version of the file's format. All earlier ones are still read; the first names no version.
const FORMAT_VERSION: u32 = 3;

/// A webhook event.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct WebhookEvent {
    /// `evt_…`
    pub(crate) id: String,
    /// Region that the payment's metadata names.
    pub(crate) region: Option<String>,
    /// JSON body.
    pub(crate) body: String,
}

/// A line of the record file.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RecordLine {
    /// The format's version, in the first line.
    Version(u32),
    /// The account changed.
    Change(Box<AccountChange>),
    /// A webhook event has to be delivered.
    Event(WebhookEvent),
    /// An event was delivered everywhere or dropped.
    #[serde(rename = "told")]
    Finished(String),
}

/// Content of a record file.
#[derive(Debug, Default)]
pub(crate) struct ReplayedRecord {
    /// Payment intents, refunds and idempotency keys.
    pub(crate) account: ProviderAccount,
    /// Undelivered events, oldest first.
    pub(crate) events: Vec<WebhookEvent>,
}

/// The open record file; without a path, nothing is written.
#[derive(Debug)]
pub(crate) struct RecordFile {
    file: Option<File>,
}

impl RecordFile {
    /// Reads the file, rewrites it without obsolete lines, and opens it for appending.
    pub(crate) fn open(path: Option<&Path>) -> anyhow::Result<(Self, ReplayedRecord)> {
        let Some(path) = path else { return Ok((Self { file: None }, ReplayedRecord::default())) };
        let replayed = read(path)?;
        compact(path, &replayed)?;
        let file = OpenOptions::new()
            .append(true)
            .open(path)
            .with_context(|| format!("open {}", path.display()))?;
        Ok((Self { file: Some(file) }, replayed))
    }

    /// Appends lines. If the process ends meanwhile, only the first ones may be written.
    pub(crate) fn add(&mut self, lines: &[RecordLine]) -> std::io::Result<()> {
        let Some(file) = &mut self.file else { return Ok(()) };
        let mut text = Vec::new();
        for line in lines {
            serde_json::to_writer(&mut text, line)?;
            text.push(b'\n');
        }
        file.write_all(&text)
    }
}

fn read(path: &Path) -> anyhow::Result<ReplayedRecord> {
    let file = match File::open(path) {
        Ok(file) => file,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
            return Ok(ReplayedRecord::default());
        }
        Err(error) => return Err(error).with_context(|| format!("open {}", path.display())),
    };
    let mut account = ProviderAccount::default();
    let mut events = BTreeMap::new();
    let mut order: u64 = 0;
    let mut places = std::collections::HashMap::new();
    let mut lines = BufReader::new(file).split(b'\n').peekable();
    while let Some(line) = lines.next() {
        let line = line.with_context(|| format!("read {}", path.display()))?;
        match serde_json::from_slice(&line) {
            Ok(RecordLine::Version(version)) => anyhow::ensure!(
                version <= FORMAT_VERSION,
                "{} has version {version}, and this release reads up to {FORMAT_VERSION}; start \
                 the release that wrote it",
                path.display()
            ),
            Ok(RecordLine::Change(change)) => account.replay(*change),
            Ok(RecordLine::Event(event)) => {
                order += 1;
                places.insert(event.id.clone(), order);
                events.insert(order, event);
            }
            Ok(RecordLine::Finished(id)) => {
                if let Some(place) = places.remove(&id) {
                    events.remove(&place);
                }
            }
            // Only the last line can be incomplete.
            Err(_) if lines.peek().is_none() => break,
            Err(error) => {
                return Err(error).with_context(|| format!("{} is damaged", path.display()));
            }
        }
    }
    Ok(ReplayedRecord { account, events: events.into_values().collect() })
}

fn compact(path: &Path, replayed: &ReplayedRecord) -> anyhow::Result<()> {
    let mut fresh = PathBuf::from(path);
    fresh.set_extension("new");
    let mut file = BufWriter::new(
        File::create(&fresh).with_context(|| format!("create {}", fresh.display()))?,
    );
    let changes = replayed.account.changes().map(Box::new).map(RecordLine::Change);
    let events = replayed.events.iter().cloned().map(RecordLine::Event);
    for line in std::iter::once(RecordLine::Version(FORMAT_VERSION)).chain(changes).chain(events) {
        serde_json::to_writer(&mut file, &line)?;
        file.write_all(b"\n")?;
    }
    file.into_inner().map_err(|error| error.into_error())?.sync_all()?;
    std::fs::rename(&fresh, path).with_context(|| format!("replace {}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payment_provider::account::NewIntentRequest;

    fn opened() -> Vec<RecordLine> {
        let mut account = ProviderAccount::default();
        let new = NewIntentRequest { amount: 500, currency: "eur".into(), ..Default::default() };
        let (_, update) = account.create_intent(1, "pi_1".into(), "s".into(), new).unwrap();
        update.changes.into_iter().map(Box::new).map(RecordLine::Change).collect()
    }

    #[test]
    fn the_file_is_read_back_without_an_incomplete_last_line() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("record");
        let (mut record, _) = RecordFile::open(Some(&path)).unwrap();
        record.add(&opened()).unwrap();
        for id in ["evt_1", "evt_2", "evt_3"] {
            let event = WebhookEvent { id: id.into(), region: None, body: "{}".into() };
            record.add(&[RecordLine::Event(event)]).unwrap();
        }
        record.add(&[RecordLine::Finished("evt_2".into())]).unwrap();
        let mut file = OpenOptions::new().append(true).open(&path).unwrap();
        file.write_all(b"{\"told\":\"evt").unwrap();
        for _ in 0..2 {
            let (_, back) = RecordFile::open(Some(&path)).unwrap();
            let ids: Vec<_> = back.events.iter().map(|event| event.id.as_str()).collect();
            assert_eq!(ids, ["evt_1", "evt_3"]);
            assert_eq!(back.account.intent("pi_1").unwrap().amount, 500);
        }
    }

    #[test]
    fn an_earlier_file_gets_a_version_and_a_later_one_is_refused_unchanged() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("record");
        std::fs::write(&path, serde_json::to_string(&opened()[0]).unwrap()).unwrap();
        let (_, back) = RecordFile::open(Some(&path)).unwrap();
        assert_eq!(back.account.intent("pi_1").unwrap().amount, 500);
        assert!(std::fs::read_to_string(&path).unwrap().starts_with("{\"version\":3}\n"));

        let later = "{\"version\":4}\n";
        std::fs::write(&path, later).unwrap();
        assert!(RecordFile::open(Some(&path)).unwrap_err().to_string().contains("has version 4"));
        assert_eq!(std::fs::read_to_string(&path).unwrap(), later);
    }

    #[test]
    fn a_disputed_payment_of_release_afaddab_keeps_its_one_dispute() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("record");
        let line = serde_json::json!({"change": {"intent": {
            "id": "pi_1", "client_secret": "s", "amount": 500, "currency": "eur",
            "status": "succeeded", "created_s": 1, "metadata": {}, "charge": "ch_1",
            "succeeded_s": 2, "amount_refunded": 0, "disputed": true, "declined": false,
        }}});
        std::fs::write(&path, format!("{line}\n")).unwrap();
        for _ in 0..2 {
            let (_, back) = RecordFile::open(Some(&path)).unwrap();
            let intent = back.account.intent("pi_1").unwrap();
            assert_eq!((intent.disputes.len(), intent.amount_kept()), (1, 0));
        }
    }

    #[test]
    fn a_damaged_line_in_the_middle_is_an_error() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("record");
        std::fs::write(&path, "{\"told\":\"a\"}\nrubbish\n{\"told\":\"b\"}\n").unwrap();
        assert!(RecordFile::open(Some(&path)).unwrap_err().to_string().contains("is damaged"));
    }
}
