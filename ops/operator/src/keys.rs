//! `ops keys`: creates, rotates and revokes the keys of the regions.
//!
//! The commands change the master keys and write each region's key ring beside them. Nodes use a
//! new ring within seconds. A new key that hashes people applies to concerts that are created
//! later, because ticket limits compare those hashes. The secrets of the payment provider take the
//! same three steps; their files are in [`crate::provider_secrets`].

use crate::confirmation::Confirmation;
use crate::provider_secrets::ProviderSecretFiles;
use crate::{CommandContext, output};
use anyhow::{Context as _, Result, ensure};
use arbiter_api::CommandReply;
use cluster::arbiter_client::ArbiterClient;
use cluster::secrets::{ProviderSecret, read_master_keys, write_keys};
use cluster::{ClusterFile, RegionAccess, read_secret};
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
    /// Add a key that is accepted, but not used yet
    Add {
        #[command(flatten)]
        kind: KeyKind,
        /// File with a webhook secret or an API key that the payment provider has issued [default:
        /// new ones for the sandbox provider]
        #[arg(long, value_name = "FILE", requires = "region")]
        secret_file: Option<PathBuf>,
    },
    /// Use a key. All nodes of all regions must have it first
    Activate(KeySelection),
    /// Remove a key. Everything that was signed with it becomes invalid
    Retire {
        #[command(flatten)]
        key: KeySelection,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

impl KeysSubcommand {
    /// The keys that a step of a rotation changes.
    fn rotated(&self) -> Option<&KeyKind> {
        match self {
            Self::Add { kind, .. } => Some(kind),
            Self::Activate(key) | Self::Retire { key, .. } => Some(&key.kind),
            _ => None,
        }
    }
}

#[derive(Debug, clap::Args)]
struct KeyKind {
    /// Purpose of the key
    purpose: RotatedPurpose,
    /// Change only this region's key; for `webhook` and `payment` [default: all regions]
    #[arg(long)]
    region: Option<RegionName>,
}

#[derive(Debug, clap::Args)]
struct KeySelection {
    #[command(flatten)]
    kind: KeyKind,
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
    /// Signs the payment provider's webhooks to a region
    Webhook,
    /// API key of a region at the payment provider
    Payment,
}

impl RotatedPurpose {
    /// The kind of secret, if the payment provider issues it.
    fn provider_secret(self) -> Option<ProviderSecret> {
        match self {
            Self::Webhook => Some(ProviderSecret::Webhook),
            Self::Payment => Some(ProviderSecret::Payment),
            Self::Session | Self::Reservation | Self::Ticket | Self::Person => None,
        }
    }

    /// The keys of the ring that change together.
    fn purposes(self) -> &'static [KeyPurpose] {
        match self {
            Self::Session => &[KeyPurpose::Session],
            Self::Reservation => &[KeyPurpose::Reservation],
            Self::Ticket => &[KeyPurpose::Ticket],
            Self::Person => &[KeyPurpose::User, KeyPurpose::Identity],
            Self::Webhook | Self::Payment => &[],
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
            Self::Webhook => {
                "Nodes refuse webhooks that are signed only with this secret. If the provider \
                 still uses it, buyers who have paid wait longer for their tickets."
            }
            Self::Payment => {
                "Nodes that still use the key cannot open payments or make refunds once the \
                 provider refuses it. The sandbox does so at once; at a real provider, end the key \
                 yourself."
            }
        })
    }
}

/// Runs the subcommand, then lists the keys.
pub async fn run(context: &CommandContext, args: KeysArgs) -> Result<()> {
    let (file, has_sandbox) = match args.master {
        Some(file) => (file, false),
        None => {
            let cluster = ClusterFile::read(&context.home)?;
            let file = cluster.required_master_keys_file()?.clone();
            (file, cluster.sandbox.is_some() && cluster.stripe.is_none())
        }
    };
    let mut master = if matches!(args.command, KeysSubcommand::Create { .. }) {
        ensure!(!file.exists(), "{} exists: name a new file with --master", file.display());
        MasterKeys::new(&rand::random())?
    } else {
        read_master_keys(&file)?
    };
    if let Some(KeyKind { purpose, region }) = args.command.rotated() {
        if let Some(secret) = purpose.provider_secret() {
            let files = read_provider_secrets(&file, &master, secret, region.as_ref())?;
            change_provider_secrets(files, &args.command, has_sandbox)?;
            return list(context, &file, &master);
        }
        ensure!(region.is_none(), "this key changes in all regions together: omit --region");
    }
    match args.command {
        KeysSubcommand::List => return list(context, &file, &master),
        KeysSubcommand::ArchiveKey => return print_archive_keys(context, &master),
        KeysSubcommand::Create { regions } => regions.iter().for_each(|it| master.add_region(it)),
        KeysSubcommand::AddRegion { region } => master.add_region(&region),
        KeysSubcommand::Revoke { region, confirmation } => {
            master.revoke(&region)?;
            confirmation.ask(RotatedPurpose::Session.consequences()?, region.as_str())?;
        }
        KeysSubcommand::Add { kind, .. } => {
            for purpose in kind.purpose.purposes() {
                master.keys.rotate(*purpose, &rand::random(), false)?;
            }
        }
        KeysSubcommand::Activate(key) => {
            for purpose in key.kind.purpose.purposes() {
                master.keys.activate(*purpose, key.number)?;
            }
            if matches!(key.kind.purpose, RotatedPurpose::Person) {
                let sent = activate_in_cluster(context, &file, master.version, key.number).await;
                sent.context("the key was not activated, and no file was changed")?;
            }
        }
        KeysSubcommand::Retire { key, confirmation } => {
            let consequences = key.kind.purpose.consequences()?;
            for purpose in key.kind.purpose.purposes() {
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
    list(context, &file, &master)
}

/// Reads the files beside the master keys: that of the region `only`, or else those of all regions.
fn read_provider_secrets(
    master_file: &Path,
    master: &MasterKeys,
    secret: ProviderSecret,
    only: Option<&RegionName>,
) -> Result<ProviderSecretFiles> {
    let mut regions: Vec<RegionName> = master.rings().into_keys().collect();
    if let Some(only) = only {
        ensure!(regions.contains(only), "{} has no region {only}", master_file.display());
        regions = vec![only.clone()];
    }
    ProviderSecretFiles::read(master_file.parent().unwrap_or(master_file), secret, &regions)
}

fn change_provider_secrets(
    mut files: ProviderSecretFiles,
    command: &KeysSubcommand,
    has_sandbox: bool,
) -> Result<()> {
    if let KeysSubcommand::Add { secret_file, .. } = command {
        ensure!(
            has_sandbox || secret_file.is_some(),
            "the payment provider issues this secret: name it with --region and --secret-file"
        );
        files.add(secret_file.as_deref())?;
    } else if let KeysSubcommand::Activate(key) = command {
        files.change(|versions| versions.activate(key.number))?;
    } else if let KeysSubcommand::Retire { key, confirmation } = command {
        files.change(|versions| versions.retire(key.number))?;
        confirmation.ask(key.kind.purpose.consequences()?, &key.number.to_string())?;
    }
    files.write()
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
        cluster.required_master_keys_file()?.canonicalize().ok() == Some(master.canonicalize()?),
        "{} belongs to another cluster: select that one with --home",
        master.display()
    );
    let http = cluster.http()?;
    for region in &cluster.regions {
        for node in region.admin_urls() {
            wait_for_ring(&http, region, &node, ring_version).await?;
        }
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
async fn wait_for_ring(
    http: &reqwest::Client,
    region: &RegionAccess,
    node: &str,
    version: u32,
) -> Result<()> {
    let name = match region.admins.is_empty() {
        true => region.region.to_string(),
        false => format!("{} at {node}", region.region),
    };
    let (token, begun) = (read_secret(&region.operator_token_file)?, Instant::now());
    loop {
        let request = http.get(format!("{node}/metrics")).bearer_auth(&token);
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
pub fn parse_ring_version(metrics: &str) -> Option<u32> {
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

fn list(context: &CommandContext, master_file: &Path, master: &MasterKeys) -> Result<()> {
    let (ring, version) = (&master.keys, master.version);
    output::note(format_args!(
        "version {version}: nodes that use it show boxoffice_key_ring_version {version}"
    ));
    let (mut table, mut rows) = (output::table(&["purpose", "region", "key", "state"]), Vec::new());
    let mut add_row = |purpose: &str, region: Option<&RegionName>, key: KeyId, active: KeyId| {
        let state = if key == active { "active" } else { "accepted" };
        table.add_row([purpose, region.map_or("all", RegionName::as_str), &key.to_string(), state]);
        rows.push(json!({"purpose": purpose, "region": region, "key": key, "state": state}));
    };
    for purpose in KeyPurpose::ALL {
        for key in ring.key_ids(purpose) {
            add_row(purpose.as_str(), None, key, ring.current(purpose));
        }
    }
    for secret in ProviderSecret::ALL {
        // A damaged file must not make a command fail that has already changed other keys.
        let files = read_provider_secrets(master_file, master, secret, None)
            .inspect_err(|error| output::note(format_args!("not listed: {error:#}")));
        for (region, keys) in files.iter().flat_map(ProviderSecretFiles::numbers) {
            keys.iter().for_each(|key| add_row(secret.purpose(), Some(region), *key, keys[0]));
        }
    }
    if context.json {
        return output::json(&rows);
    }
    output::line(table);
    Ok(())
}
