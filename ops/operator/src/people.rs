//! `ops people export|forget`: the data of one person, in all regions and in archives.
//!
//! An e-mail address selects the orders that have it, as long as a region has their contact or the
//! recipient of their invoice. It never selects a user, who may order for several people.

use crate::confirmation::Confirmation;
use crate::settlement::archive::EXTENSION;
use crate::settlement::concert_archive::{ConcertArchive, archive_keys};
use crate::settlement::stages::regions_with_books;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::secrets::read_master_keys;
use region_api::archive_file::pseudonym;
use region_api::keys::KeyPurpose;
use region_api::wire::people::{PersonForgotten, PersonRequest, PersonalData};
use region_api::{PublicKey, RegionName, UserId, user_hashes};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// Arguments of `ops people`.
#[derive(Debug, clap::Args)]
pub struct PeopleArgs {
    #[command(subcommand)]
    command: PeopleSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum PeopleSubcommand {
    /// Print all that is stored about a person, as JSON
    Export {
        #[command(flatten)]
        person: PersonSelection,
        /// Also search the archives in this folder
        #[arg(long, value_name = "FOLDER")]
        archives: Option<PathBuf>,
        /// Public keys of the archives [default: those of the master keys]
        #[arg(long, value_name = "FILE", requires = "archives")]
        public_key: Option<PathBuf>,
    },
    /// Delete a person's names and e-mail addresses, and the salt that finds a user in archives
    Forget {
        #[command(flatten)]
        person: PersonSelection,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

#[derive(Debug, clap::Args)]
#[group(required = true)]
struct PersonSelection {
    /// User id: the subject at the identity provider, or guest:UUID
    #[arg(long, value_name = "ID")]
    user: Option<UserId>,
    /// E-mail address. It selects the orders that have it; of archived ones, those with an invoice
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    /// Hash of a user id, as an export has printed it; may be repeated
    #[arg(long, value_name = "UUID")]
    hash: Vec<Uuid>,
}

/// The answers of all regions to one request.
struct RegionAnswers<T> {
    answered: BTreeMap<RegionName, T>,
    failed: BTreeSet<RegionName>,
}

/// Runs the subcommand. Exit code 1 if a region did not answer.
pub async fn run(context: &CommandContext, args: PeopleArgs) -> Result<()> {
    let mut cluster = ClusterFile::read(&context.home)?;
    if !cluster.arbiters.is_empty() {
        // A region that was written off never answers.
        let live = regions_with_books(&cluster, &ArbiterClient::of(&cluster)?).await?;
        for lost in cluster.regions.extract_if(.., |region| !live.contains(&region.region)) {
            output::note(format_args!("region {} is written off, and was not asked", lost.region));
        }
    }
    let failed = match args.command {
        PeopleSubcommand::Export { person, archives, public_key } => {
            let (person, data) = find_person(&cluster, person).await?;
            let mut archived = None;
            if let Some(folder) = archives {
                let keys = archive_keys(context, public_key.as_deref())?;
                archived = Some(search_archives(&folder, &keys, &person, &data.answered)?);
            }
            let regions: BTreeMap<_, _> =
                data.answered.iter().map(|(region, data)| (region, without_salts(data))).collect();
            let export = json!({ "regions": regions, "archived_orders": archived });
            output::line(if context.json { export.to_string() } else { format!("{export:#}") });
            data.failed
        }
        PeopleSubcommand::Forget { person, confirmation } => {
            forget(context, &cluster, person, confirmation).await?
        }
    };
    if failed.is_empty() {
        return Ok(());
    }
    let regions = failed.iter().map(RegionName::as_str).collect::<Vec<_>>().join(", ");
    let why = format!("incomplete: repeat the command when these regions answer: {regions}");
    Err(CommandFailure::Check(why).into())
}

fn without_salts(data: &PersonalData) -> Value {
    let PersonalData {
        contacts,
        reservations,
        ticket_copies,
        received_tickets,
        draw_entries,
        waiting_list_entries,
        saved_cards,
        billing_addresses,
        invoices,
        salts,
    } = data;
    json!({
        "contacts": contacts, "reservations": reservations, "ticket_copies": ticket_copies,
        "draw_entries": draw_entries, "saved_cards": saved_cards,
        "billing_addresses": billing_addresses, "invoices": invoices,
        "received_tickets": received_tickets, "waiting_list_entries": waiting_list_entries,
        "is_in_archives": !salts.is_empty(),
    })
}

async fn ask_regions<T: DeserializeOwned>(
    cluster: &ClusterFile,
    path: &str,
    person: &PersonRequest,
) -> Result<RegionAnswers<T>> {
    let mut answers = RegionAnswers { answered: BTreeMap::new(), failed: BTreeSet::new() };
    for region in &cluster.regions {
        match AdminClient::of(region)?.post(path, person).await {
            Ok(answer) => drop(answers.answered.insert(region.region.clone(), answer)),
            Err(error) => {
                output::note(format_args!("region {}: {error:#}", region.region));
                answers.failed.insert(region.region.clone());
            }
        }
    }
    Ok(answers)
}

/// Returns the person with all their user hashes, and their data.
async fn find_person(
    cluster: &ClusterFile,
    PersonSelection { user, email, hash }: PersonSelection,
) -> Result<(PersonRequest, RegionAnswers<PersonalData>)> {
    let mut users = BTreeSet::from_iter(hash);
    if let Some(user) = user {
        let master = read_master_keys(cluster.required_master_keys_file()?)?;
        users.extend(user_hashes(&master.keys, &user).map(|hash| hash.to_uuid()));
    } else if !users.is_empty() && has_several_person_keys(cluster) {
        output::note(
            "warning: the key `person` was rotated, so a person has several hashes. Only --user \
             finds all of them",
        );
    }
    let person = PersonRequest { users: users.into_iter().collect(), email };
    let data = ask_regions(cluster, "/v1/people/export", &person).await?;
    Ok((person, data))
}

/// Also true if the master keys cannot be read, because then nobody knows.
fn has_several_person_keys(cluster: &ClusterFile) -> bool {
    let master = read_master_keys(&cluster.master_keys_file).ok();
    master.is_none_or(|master| master.keys.key_ids(KeyPurpose::User).len() > 1)
}

/// The person's orders and received tickets in all archives of a folder.
fn search_archives(
    folder: &Path,
    keys: &[PublicKey],
    person: &PersonRequest,
    data: &BTreeMap<RegionName, PersonalData>,
) -> Result<Vec<Value>> {
    // A region that began on an empty database may have another salt for the same user.
    let salts: BTreeSet<(&Uuid, &Uuid)> = data.values().flat_map(|data| &data.salts).collect();
    let files = std::fs::read_dir(folder).with_context(|| format!("listing {}", folder.display()));
    let files = files?.map(|file| Ok(file?.path())).collect::<Result<BTreeSet<PathBuf>>>()?;
    let mut orders = Vec::new();
    for file in files.iter().filter(|file| file.extension().is_some_and(|end| end == EXTENSION)) {
        let (ConcertArchive { concert, records, .. }, _) = ConcertArchive::read(file, keys)?;
        let pseudonyms = |is_selected: &dyn Fn(&Uuid) -> bool| {
            let selected = salts.iter().filter(|(user, _)| is_selected(user));
            Vec::from_iter(selected.map(|(user, salt)| pseudonym(**salt, &concert, **user)))
        };
        let hashes = pseudonyms(&|user| person.users.contains(user));
        for books in &records.books {
            // An address has the salts of its orders' users, but selects only these orders.
            let contacts = data.get(&books.state.region).into_iter().flat_map(|it| &it.contacts);
            let contacts = contacts.filter(|it| it["concert"] == concert.as_str());
            let addressed = Vec::from_iter(contacts.map(|it| {
                (it["entry"].clone(), pseudonyms(&|user| it["user_hash"] == json!(user)))
            }));
            for order in &books.reservations {
                let is_addressed = addressed.iter().any(|(entry, buyer)| {
                    buyer.contains(&order.user_hash) && *entry == json!(order.entry)
                });
                if !is_addressed && !hashes.contains(&order.user_hash) {
                    continue;
                }
                let tickets = books.tickets.iter().filter(|row| row.entry == order.entry);
                let payments = books.payments.iter().filter(|row| row.entry == order.entry);
                orders.push(json!({
                    "concert": concert, "region": books.state.region, "reservation": order,
                    "tickets": Vec::from_iter(tickets), "payments": Vec::from_iter(payments),
                }));
            }
            let copies = books.written_off_tickets.iter();
            let mut copies: Vec<_> = copies.filter(|row| hashes.contains(&row.user_hash)).collect();
            copies.sort_by_key(|row| (&row.region, row.entry, row.number));
            for tickets in copies.chunk_by(|a, b| (&a.region, a.entry) == (&b.region, b.entry)) {
                let region = &tickets[0].region;
                orders.push(json!({ "concert": concert, "region": region, "tickets": tickets }));
            }
            let is_theirs = |owner: Option<Uuid>| owner.is_some_and(|hash| hashes.contains(&hash));
            let own = books.tickets.iter().map(|it| (it.owner_hash, it.ticket_id, it.used_at));
            let copies = books.written_off_tickets.iter();
            let copies = copies.map(|it| (it.owner_hash, it.ticket_id, it.used_at));
            for (_, id, used_at) in own.chain(copies).filter(|(owner, ..)| is_theirs(*owner)) {
                let ticket = json!({ "ticket_id": id, "used_at": used_at });
                orders.push(json!({ "concert": concert, "received_ticket": ticket }));
            }
        }
    }
    Ok(orders)
}

/// Returns the regions that did not answer.
async fn forget(
    context: &CommandContext,
    cluster: &ClusterFile,
    selection: PersonSelection,
    confirmation: Confirmation,
) -> Result<BTreeSet<RegionName>> {
    let (person, data) = find_person(cluster, selection).await?;
    if !data.failed.is_empty() {
        output::note("nothing was deleted");
        return Ok(data.failed);
    }
    let selected = match person.users.is_empty() {
        true => "The orders with this address lose their names and addresses",
        false => "The person's names and addresses and the link to archived orders are deleted",
    };
    let consequences = format!(
        "{selected}, so the person gets no more mails and leaves all waiting lists. Tickets stay \
         valid. Invoices are kept, with their billing addresses."
    );
    let forgotten = if data.answered.values().all(PersonalData::is_empty) {
        output::note("no region has anything about this person, so nothing was deleted");
        let nothing = |region: &RegionName| (region.clone(), PersonForgotten::default());
        RegionAnswers { answered: data.answered.keys().map(nothing).collect(), failed: data.failed }
    } else {
        confirmation.ask(&consequences, "forget")?;
        ask_regions(cluster, "/v1/people/forget", &person).await?
    };
    let remaining: usize = data.answered.values().map(|data| data.reservations.len()).sum();
    let has_received = data.answered.values().any(|data| !data.received_tickets.is_empty());
    if !person.users.is_empty() && (remaining > 0 || has_received) {
        output::note(
            "orders and tickets remain under the hash of the user id. Repeat the command when \
             their concerts are archived.",
        );
    }
    if context.json {
        let answer = json!({ "deleted": forgotten.answered, "reservations_remaining": remaining });
        output::json(&answer)?;
        return Ok(forgotten.failed);
    }
    let mut table = output::table(&["region", "contacts deleted", "salts deleted"]);
    for (region, PersonForgotten { contacts, salts }) in &forgotten.answered {
        table.add_row([region.to_string(), contacts.to_string(), salts.to_string()]);
    }
    output::line(table);
    if remaining > 0 {
        output::line(format_args!("{remaining} reservations remain, without a name or an address"));
    }
    Ok(forgotten.failed)
}
