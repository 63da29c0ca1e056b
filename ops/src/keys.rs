//! `ops keys`: creates, rotates and revokes the keys of the regions.
//!
//! The commands change the master keys and write each region's key ring beside them. Nodes use a
//! new ring within seconds. A new key that hashes people applies to concerts that are created
//! later, because ticket limits compare those hashes.

use crate::cli::CommandContext;
use crate::confirmation::Confirmation;
use crate::output;
use anyhow::{Context as _, Result, ensure};
use arbiter_api::CommandReply;
use harness::cluster::arbiter_client::ArbiterClient;
use harness::cluster::secrets::{read_master_keys, write_keys};
use harness::cluster::{ClusterFile, RegionAccess, read_secret};
use region_api::keys::{KeyId, KeyPurpose};
use region_api::{MasterKeys, RegionName};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Time for a node to notice a key ring that was just copied.
const RING_RELOAD_TIMEOUT: Duration = Duration::from_secs(10);
/// Pause between two questions about a node's key ring.
const RING_POLL_PAUSE: Duration = Duration::from_millis(200);

/// Arguments of `ops keys`.
#[derive(Debug, clap::Args)]
pub struct KeysArgs {
    /// The master keys; the regions' key rings are written beside them [default: the local
    /// cluster's]
    #[arg(long, global = true, value_name = "FILE")]
    master: Option<PathBuf>,
    #[command(subcommand)]
    command: KeysSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum KeysSubcommand {
    /// Create master keys in a new file, and a key ring for each region
    Create {
        /// Names of the regions
        #[arg(required = true)]
        regions: Vec<RegionName>,
    },
    /// Create the key ring of one more region, and add its public keys to the other rings
    AddRegion {
        /// Name of the region
        region: RegionName,
    },
    /// Replace the session keys of a region, after one of its nodes was stolen
    Revoke {
        /// Name of the region
        region: RegionName,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// List the numbers of all keys
    List,
    /// Print the public keys that check archives, for auditors
    ArchiveKey,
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
    /// Signs sessions, guests' recovery cookies and sign-outs
    Session,
    /// Signs reservation ids
    Reservation,
    /// Signs ticket codes
    Ticket,
    /// Hashes user ids and identity documents, in concerts that are created after its activation
    Person,
}

impl RotatedPurpose {
    /// The keys of the ring that change together.
    fn purposes(self) -> &'static [KeyPurpose] {
        match self {
            Self::Session => &[KeyPurpose::Session],
            Self::Reservation => &[KeyPurpose::Reservation],
            Self::Ticket => &[KeyPurpose::Ticket],
            Self::Person => &[KeyPurpose::User, KeyPurpose::Identity],
        }
    }

    /// The effect on buyers when a key is removed. Fails for keys that must stay.
    fn consequences(self) -> Result<&'static str> {
        Ok(match self {
            Self::Person => anyhow::bail!(
                "keys that hash people are never retired: ticket limits, ended sessions and \
                 `ops people` need them to recognise earlier hashes"
            ),
            Self::Session => {
                "Sessions signed with the key end. Guests with such a session can no longer open \
                 their tickets in the shop. Printed and mailed tickets stay valid."
            }
            Self::Reservation => {
                "Links to reservations that were signed with the key stop working, also for \
                 buyers who are waiting. Tickets stay valid."
            }
            Self::Ticket => {
                "Doors refuse printed and mailed tickets that were signed with the key, and their \
                 copies in a backup region. The selling region shows them with a new code. \
                 Archives from its time need a saved output of `ops keys archive-key`."
            }
        })
    }
}

/// Runs the subcommand, then lists the keys.
pub async fn run(context: &CommandContext, args: KeysArgs) -> Result<()> {
    let file = match args.master {
        Some(file) => file,
        None => ClusterFile::read(&context.home)?.master_keys_file,
    };
    let mut master = if matches!(args.command, KeysSubcommand::Create { .. }) {
        ensure!(!file.exists(), "{} exists: name a new file with --master", file.display());
        MasterKeys::new(&rand::random())?
    } else {
        read_master_keys(&file)?
    };
    match args.command {
        KeysSubcommand::List => return list(context, &master),
        KeysSubcommand::ArchiveKey => return print_archive_keys(context, &master),
        KeysSubcommand::Create { regions } => regions.iter().for_each(|it| master.add_region(it)),
        KeysSubcommand::AddRegion { region } => master.add_region(&region),
        KeysSubcommand::Revoke { region, confirmation } => {
            master.revoke(&region)?;
            confirmation.ask(RotatedPurpose::Session.consequences()?, region.as_str())?;
        }
        KeysSubcommand::Add { purpose } => {
            for purpose in purpose.purposes() {
                master.keys.rotate(*purpose, &rand::random(), false)?;
            }
        }
        KeysSubcommand::Activate(key) => {
            for purpose in key.purpose.purposes() {
                master.keys.activate(*purpose, key.number)?;
            }
            if matches!(key.purpose, RotatedPurpose::Person) {
                let sent = activate_in_cluster(context, &file, master.version, key.number).await;
                sent.context("the key was not activated, and no file was changed")?;
            }
        }
        KeysSubcommand::Retire { key, confirmation } => {
            let consequences = key.purpose.consequences()?;
            for purpose in key.purpose.purposes() {
                master.keys.retire(*purpose, key.number)?;
            }
            confirmation.ask(consequences, &key.number.to_string())?;
        }
    }
    master.version += 1;
    write_keys(&file, &master)?;
    output::note(format_args!(
        "wrote {}: copy each to the nodes of its region. They need no restart",
        file.with_file_name("REGION-key-ring.json").display()
    ));
    list(context, &master)
}

/// The arbiters give each new concert its key, so that all regions use the same one. A standalone
/// region takes the active key of its ring.
async fn activate_in_cluster(
    context: &CommandContext,
    master: &Path,
    ring_version: u32,
    key: KeyId,
) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    ensure!(
        cluster.master_keys_file.canonicalize().ok() == Some(master.canonicalize()?),
        "{} belongs to another cluster: select that one with --home",
        master.display()
    );
    let http = cluster.http()?;
    for region in &cluster.regions {
        wait_for_ring(&http, region, ring_version).await?;
    }
    if !cluster.arbiters.is_empty() {
        let path = format!("/v1/hash-keys/{key}/activate");
        let reply: CommandReply = ArbiterClient::of(&cluster)?.post(&path, &json!({})).await?;
        output::note(reply.said);
    }
    Ok(())
}

/// Fails if a region's node keeps an older ring: it would refuse all joins of new concerts. A
/// region that is down must not prevent the replacement of a stolen key.
async fn wait_for_ring(http: &reqwest::Client, region: &RegionAccess, version: u32) -> Result<()> {
    let (name, token, begun) =
        (&region.region, read_secret(&region.operator_token_file)?, Instant::now());
    loop {
        let request = http.get(format!("{}/metrics", region.admin)).bearer_auth(&token);
        let Ok(answer) = request.send().await else {
            output::note(format_args!("{name} does not answer: make sure that it has the key"));
            return Ok(());
        };
        let metrics = answer.error_for_status()?.text().await?;
        if parse_ring_version(&metrics) == Some(version) {
            return Ok(());
        }
        ensure!(
            begun.elapsed() < RING_RELOAD_TIMEOUT,
            "{name} does not use version {version} of its key ring: copy the rings to all nodes"
        );
        tokio::time::sleep(RING_POLL_PAUSE).await;
    }
}

/// Finds the version of the key ring in use in a node's metrics.
pub(crate) fn parse_ring_version(metrics: &str) -> Option<u32> {
    metrics.lines().find_map(|it| it.strip_prefix("boxoffice_key_ring_version "))?.parse().ok()
}

fn print_archive_keys(context: &CommandContext, master: &MasterKeys) -> Result<()> {
    let pem: String = master.archive_public_keys().iter().map(|key| key.to_pem()).collect();
    if context.json {
        return output::json(&json!({ "pem": pem }));
    }
    output::line(pem.trim_end());
    Ok(())
}

fn list(context: &CommandContext, master: &MasterKeys) -> Result<()> {
    let (ring, version) = (&master.keys, master.version);
    output::note(format_args!(
        "version {version}: nodes that use it show boxoffice_key_ring_version {version}"
    ));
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
