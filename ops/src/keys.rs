//! `ops keys`: rotates the keys that sign sessions and reservation ids.
//!
//! The commands change the key ring's file, which nodes read when they start. The keys that hash
//! people cannot be rotated, because ticket limits compare those hashes.

use crate::cli::CommandContext;
use crate::confirmation::Confirmation;
use crate::output;
use anyhow::{Context as _, Result};
use harness::cluster::secrets::write_once;
use harness::cluster::{ClusterFile, read_secret};
use region_api::keys::{KeyId, KeyPurpose, KeyRing};
use serde_json::json;
use std::path::PathBuf;

/// Arguments of `ops keys`.
#[derive(Debug, clap::Args)]
pub struct KeysArgs {
    /// The key ring [default: the local cluster's]
    #[arg(long, global = true, value_name = "FILE")]
    ring: Option<PathBuf>,
    #[command(subcommand)]
    command: KeysSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum KeysSubcommand {
    /// List the numbers of all keys
    List,
    /// Add a key that nodes accept, but do not sign with yet
    Add {
        /// Purpose of the key
        purpose: RotatedPurpose,
    },
    /// Sign with a key. All nodes of all regions must have it first
    Activate(KeySelection),
    /// Remove a key. Everything that was signed with it becomes invalid
    Retire {
        #[command(flatten)]
        key: KeySelection,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

#[derive(Debug, clap::Args)]
struct KeySelection {
    /// Purpose of the key
    purpose: RotatedPurpose,
    /// Number of the key
    number: KeyId,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum RotatedPurpose {
    /// Signs sessions, guests' recovery cookies and calls between regions
    Session,
    /// Signs reservation ids
    Reservation,
}

impl From<RotatedPurpose> for KeyPurpose {
    fn from(purpose: RotatedPurpose) -> Self {
        match purpose {
            RotatedPurpose::Session => Self::Session,
            RotatedPurpose::Reservation => Self::Reservation,
        }
    }
}

/// Runs the subcommand, then lists the keys.
pub fn run(context: &CommandContext, args: KeysArgs) -> Result<()> {
    let file = match args.ring {
        Some(file) => file,
        None => ClusterFile::read(&context.home)?.key_ring_file,
    };
    let ring = KeyRing::from_json(read_secret(&file)?.as_bytes());
    let mut ring = ring.with_context(|| file.display().to_string())?;
    match args.command {
        KeysSubcommand::List => return list(context, &ring),
        KeysSubcommand::Add { purpose } => {
            ring.rotate(purpose.into(), &rand::random(), false)?;
        }
        KeysSubcommand::Activate(key) => ring.activate(key.purpose.into(), key.number)?,
        KeysSubcommand::Retire { key, confirmation } => {
            ring.retire(key.purpose.into(), key.number)?;
            let consequences = match key.purpose {
                RotatedPurpose::Session => {
                    "Sessions signed with this key end. Guests with such a session can no longer \
                     open their tickets in the shop. Printed and mailed tickets stay valid."
                }
                RotatedPurpose::Reservation => {
                    "Links to reservations that were signed with this key stop working, also for \
                     buyers who are waiting. Tickets stay valid."
                }
            };
            confirmation.ask(consequences, &key.number.to_string())?;
        }
    }
    write_once(&file, &ring.to_json())?;
    output::note(format_args!(
        "changed {}: copy it to all nodes of all regions, and restart them one after the other",
        file.display()
    ));
    list(context, &ring)
}

fn list(context: &CommandContext, ring: &KeyRing) -> Result<()> {
    let (mut table, mut rows) = (output::table(&["purpose", "key", "state"]), Vec::new());
    for purpose in KeyPurpose::ALL {
        for key in ring.key_ids(purpose) {
            let state = if key == ring.current(purpose) { "active" } else { "accepted" };
            table.add_row([purpose.as_str(), &key.to_string(), state]);
            rows.push(json!({"purpose": purpose.as_str(), "key": key, "state": state}));
        }
    }
    if context.json {
        return output::json(&rows);
    }
    output::line(table);
    Ok(())
}
