//! Records what simulated buyers saw: accepted joins, payments and final states. `ops verify`
//! compares the record with the regions' tables.
//!
//! The file has one JSON object per line. A line is written before the buyer acts on the response,
//! so a truncated file only lacks responses without consequences.

use anyhow::{Context, Result};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::fs::{File, OpenOptions};
use std::io::{BufRead, BufReader, BufWriter, Write};
use std::path::Path;

/// One line of the record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum CrowdRecord {
    /// A join was accepted.
    Accepted {
        /// Concert name.
        concert: String,
        /// Signed reservation id.
        reservation: String,
        /// `user_id` of the session response.
        user: String,
        /// Idempotency id of the join.
        request_id: String,
        /// Ids of the buyer's earlier joins. The reservation may belong to one whose answer was
        /// lost, because a buyer has only one place in a region.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        earlier_request_ids: Vec<String>,
        /// Requested number of tickets.
        quantity: u8,
    },
    /// Last state that the buyer saw; not final if the crowd stopped first.
    Ended {
        /// Signed reservation id.
        reservation: String,
        /// State of the reservation.
        status: String,
        /// Ids of the buyer's tickets, if sold.
        tickets: Vec<String>,
    },
    /// The provider accepted a payment.
    Paid {
        /// Signed reservation id.
        reservation: String,
        /// Payment intent at the provider.
        intent: String,
    },
}

impl CrowdRecord {
    /// Signed reservation id.
    pub fn reservation(&self) -> &str {
        match self {
            Self::Accepted { reservation, .. }
            | Self::Ended { reservation, .. }
            | Self::Paid { reservation, .. } => reservation,
        }
    }
}

/// Writes the record; shared by all buyers.
pub struct CrowdJournal {
    file: Mutex<BufWriter<File>>,
}

impl CrowdJournal {
    /// Creates the file. Fails if it exists.
    pub fn create(path: &Path) -> Result<Self> {
        let file = OpenOptions::new()
            .create_new(true)
            .write(true)
            .open(path)
            .with_context(|| format!("creating the crowd's record {}", path.display()))?;
        Ok(Self { file: Mutex::new(BufWriter::new(file)) })
    }

    /// Appends one line.
    pub fn append(&self, record: &CrowdRecord) -> Result<()> {
        let mut line = serde_json::to_vec(record)?;
        line.push(b'\n');
        self.file.lock().write_all(&line).context("writing the crowd's record")
    }

    /// Writes buffered lines to the file.
    pub fn flush(&self) -> Result<()> {
        self.file.lock().flush().context("writing the crowd's record")
    }
}

/// Reads a record. Ignores an incomplete last line, since no buyer acted on it.
pub fn read_records(path: &Path) -> Result<Vec<CrowdRecord>> {
    let file = File::open(path)
        .with_context(|| format!("opening the crowd's record {}", path.display()))?;
    let mut reader = BufReader::new(file);
    let mut records = Vec::new();
    let mut line = String::new();
    loop {
        line.clear();
        let read = reader.read_line(&mut line)?;
        if read == 0 || !line.ends_with('\n') {
            return Ok(records);
        }
        let record = serde_json::from_str(&line).with_context(|| {
            format!("line {} of {} cannot be parsed", records.len() + 1, path.display())
        })?;
        records.push(record);
    }
}
