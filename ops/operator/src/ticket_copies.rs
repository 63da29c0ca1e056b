//! The copies of a lost region's tickets: completes and checks them before `ops region write-off`,
//! and has `ops ticket refund-copy`.

use crate::confirmation::Confirmation;
use crate::counted_sales::RegionCount;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, ensure};
use arbiter_api::{RegionOverview, RegionsView, advice};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::{AdminClient, ErrorAnswer};
use cluster::secrets::read_master_keys;
use quota_protocol::RegionId;
use quota_protocol::command::CountedSales;
use region_api::limits::TICKETS_PER_IMPORT_MAX;
use region_api::order_link::OrderKey;
use region_api::wire::ticket_copies::{
    CopiedSales, CopyRefundAnswer, CopyRefundRequest, TicketImportAnswer, TicketImportRequest,
};
use region_api::wire::{AccessCode, SoldTicket};
use region_api::{
    Entry, IdentityHash, KeyPurpose, KeyRing, ProductNo, RegionName, ReservationId, TicketCode,
    UserHash, pack_products,
};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// Options of a write-off for tickets that were not copied.
#[derive(Debug, clap::Args)]
pub(crate) struct MissingCopyOptions {
    /// Output of export-tickets.sql on the counted database. The backup region gets the tickets,
    /// returns and admissions that it has not copied
    #[arg(long, value_name = "FILE")]
    tickets: Option<PathBuf>,
    /// The same lines, from `--database`.
    #[arg(skip)]
    pub(crate) exported: Vec<String>,
    /// Go on although the copies differ from the counted sales, or cannot be read. Uncopied tickets
    /// are lost and refunded; tickets whose return was not copied stay valid and keep their places
    #[arg(long)]
    pub(crate) accept_loss: bool,
}

/// Arguments of `ops ticket refund-copy`.
#[derive(Debug, clap::Args)]
pub(crate) struct RefundCopyArgs {
    /// Id of the ticket, as in the address of its page
    ticket: Uuid,
    /// Reason for the refund. Stored in the heir's audit log
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// A line of export-tickets.sql. Its code is empty, because a database has no keys.
#[derive(Deserialize)]
struct ExportedTicket {
    #[serde(flatten)]
    ticket: SoldTicket,
    /// The reservation id and the address in the buyer's mails.
    #[serde(default)]
    link_of: Option<(String, String)>,
    /// With `tier_no`, for a reservation whose id was not stored.
    #[serde(default)]
    arrival_ms: u64,
    #[serde(default)]
    tier_no: ProductNo,
}

pub(crate) fn admin_of(cluster: &ClusterFile, region: RegionId) -> Result<AdminClient> {
    AdminClient::of(cluster.region(Some(&RegionName::new(region.as_str())?))?)
}

/// Imports the exported tickets. Fails if the write-off of `lost` would then lose any.
pub(crate) async fn complete_and_check(
    cluster: &ClusterFile,
    lost: &RegionOverview,
    count: &RegionCount,
    options: &MissingCopyOptions,
) -> Result<()> {
    let (region, sales) = (lost.region, &count.sales);
    let view: RegionsView = ArbiterClient::of(cluster)?.get("/v1/regions").await?;
    let inherited = view.regions.iter().filter(|other| other.heir == Some(region));
    let mut inherited: Vec<RegionId> = inherited.map(|other| other.region).collect();

    match import_exported(cluster, lost, options).await {
        Ok(tickets) => {
            inherited.retain(|other| tickets.iter().all(|it| it.region.as_str() != other.as_str()));
        }
        Err(error) if options.tickets.is_some() => return Err(error),
        Err(error) if options.accept_loss => {
            output::note(format_args!("warning: the tickets are not imported: {error:#}"));
        }
        Err(error) => {
            let why = "nothing is written off without --accept-loss: the tickets are not imported";
            return Err(error.context(why));
        }
    }

    let mut may_go_on = options.accept_loss;
    let differences = match fetch_copies(cluster, lost).await {
        Ok(copied) => {
            // In these cases the arbiters go on even if the backup region does not answer them.
            if options.accept_loss || lost.awaited {
                count.check_seats(&copied)?;
            }
            compare(sales, &inherited, &copied)
        }
        Err(error) => {
            // Restored arbiters grant nothing until the write-off, so it must not wait.
            may_go_on |= lost.awaited;
            may_go_on |= compare(sales, &inherited, &CopiedSales::default()).is_empty();
            vec![format!("the copies cannot be read: {error:#}")]
        }
    };
    if differences.is_empty() {
        return Ok(());
    }

    let found = format!("tickets of {region} may be lost:\n  {}", differences.join("\n  "));
    if may_go_on {
        output::note(found);
        return Ok(());
    }
    Err(CommandFailure::Check(format!(
        "{found}\n{region} is not written off. If more was copied than counted, count again on a \
         newer database. If its backup region is lost too, write that one off first. Otherwise \
         give --database HOST in place of the count, or add --accept-loss."
    ))
    .into())
}

pub(crate) async fn fetch_copies(
    cluster: &ClusterFile,
    lost: &RegionOverview,
) -> Result<CopiedSales> {
    let Some(backup) = lost.backup_region else { return Ok(CopiedSales::default()) };
    admin_of(cluster, backup)?.get(&format!("/v1/copied-regions/{}", lost.region)).await
}

/// Gives the backup region the tickets of `--tickets` or `--database`, and returns them.
async fn import_exported(
    cluster: &ClusterFile,
    lost: &RegionOverview,
    options: &MissingCopyOptions,
) -> Result<Vec<SoldTicket>> {
    if options.tickets.is_none() && options.exported.is_empty() {
        return Ok(Vec::new());
    }
    let backup = lost.backup_region.with_context(|| {
        let command = advice::about(advice::REGION_CONTINUE, lost.region);
        format!("there is no backup region. To keep the tickets of a database, run `{command}`")
    })?;
    let rings = read_master_keys(cluster.required_master_keys_file()?)?.rings();
    let tickets = match &options.tickets {
        Some(file) => read_export(file, &rings)
            .map_err(|error| CommandFailure::Usage(format!("{}: {error:#}", file.display())))?,
        None => options.exported.iter().map(|it| sign_line(it, &rings)).collect::<Result<_>>()?,
    };
    let changed = import(&admin_of(cluster, backup)?, &tickets).await?;
    output::note(format_args!("{backup} has added or corrected {changed} copies of tickets"));
    Ok(tickets)
}

/// Lists the differences. `inherited`: the regions whose heir the counted one is.
fn compare(counted: &[CountedSales], inherited: &[RegionId], copied: &CopiedSales) -> Vec<String> {
    // By pool: the tickets sold and refunded, as counted and as copied.
    let mut pools: BTreeMap<String, [[u64; 2]; 2]> = BTreeMap::new();
    // A copy does not show whether it has counted for the limit of a code.
    let counted = counted.iter().filter(|it| !AccessCode::is_limit_name(it.pool.tier.as_str()));
    for CountedSales { pool, sold, refunded, .. } in counted {
        pools.entry(pool.to_string()).or_default()[0] = [sold.get(), refunded.get()];
    }
    for tier in &copied.tiers {
        let pool = format!("{}/{}", tier.concert, tier.tier);
        pools.entry(pool).or_default()[1] = [tier.sold, tier.refunded];
    }
    pools.retain(|_, [counted, copied]| counted != copied);

    let pools = pools.iter().map(|(pool, sides)| {
        let [counted, copied] =
            sides.map(|[sold, refunded]| format!("{sold} sold and {refunded} refunded"));
        format!("{pool}: counted {counted}, copied {copied}")
    });
    let missing = inherited
        .iter()
        .filter(|region| copied.inherited.iter().all(|it| it.as_str() != region.as_str()))
        .map(|region| format!("the tickets that it has inherited from {region} are not copied"));
    pools.chain(missing).collect()
}

/// Returns the number of copies that have changed.
pub(crate) async fn import(backup: &AdminClient, tickets: &[SoldTicket]) -> Result<u64> {
    let mut changed = 0;
    for tickets in tickets.chunks(TICKETS_PER_IMPORT_MAX) {
        let request = TicketImportRequest { tickets: tickets.to_vec() };
        changed += backup.put::<TicketImportAnswer>("/v1/ticket-copies", &request).await?.changed;
    }
    Ok(changed)
}

fn read_export(file: &Path, rings: &BTreeMap<RegionName, KeyRing>) -> Result<Vec<SoldTicket>> {
    let mut tickets = Vec::new();
    for (number, line) in BufReader::new(std::fs::File::open(file)?).lines().enumerate() {
        let line = line?;
        if !line.trim().is_empty() {
            let place = || format!("line {} is no ticket of export-tickets.sql", number + 1);
            tickets.push(sign_line(&line, rings).with_context(place)?);
        }
    }
    Ok(tickets)
}

/// Signs an exported ticket as its region would.
fn sign_line(line: &str, rings: &BTreeMap<RegionName, KeyRing>) -> Result<SoldTicket> {
    let ExportedTicket { mut ticket, link_of, arrival_ms, tier_no } = serde_json::from_str(line)?;
    let ring = rings.get(&ticket.region).context("the master keys lack its region")?;
    let code = TicketCode {
        region: ticket.region.clone(),
        ticket: ticket.ticket_id,
        concert: ticket.concert.clone(),
        tier: ticket.tier.clone(),
        holder: ticket
            .holder_hash
            .or(ticket.identity_hash)
            .unwrap_or(ticket.user_hash)
            .into_bytes(),
    };
    ticket.code = code.sign(ring.private_key(KeyPurpose::Ticket));
    let key = link_of.and_then(|(signed_id, email)| OrderKey::new(ring, &signed_id, &email));
    ticket.link_digest = key.map(OrderKey::digest).or(ticket.link_digest);

    if ticket.reservation.is_empty() {
        let id = ReservationId {
            region: code.region,
            concert: code.concert,
            entry: Entry::from_i64(ticket.entry).context("its entry is negative")?,
            arrival_ms,
            user: UserHash::from_uuid(ticket.user_hash),
            quantity: u8::try_from(ticket.quantity)?,
            tiers: pack_products([tier_no]),
            any_quantity: false,
            identity: ticket.identity_hash.map(IdentityHash::from_uuid),
        };
        ensure!(id.is_in_bounds(), "its reservation is out of bounds");
        ticket.reservation = id.sign(ring);
    }
    Ok(ticket)
}

/// Runs `ops ticket refund-copy`.
pub(crate) async fn refund(context: &CommandContext, args: RefundCopyArgs) -> Result<()> {
    let RefundCopyArgs { ticket, reason, confirmation } = args;
    let cluster = ClusterFile::read(&context.home)?;
    let view: RegionsView = ArbiterClient::of(&cluster)?.get("/v1/regions").await?;
    let heirs: BTreeSet<RegionId> = view.regions.iter().filter_map(|region| region.heir).collect();
    let what = format!(
        "Ticket {ticket} becomes void for good and is refunded, also if it was used. It does not \
         return to the sale."
    );
    confirmation.ask(&what, "refund")?;

    let (path, body) = (format!("/v1/ticket-copies/{ticket}/refund"), CopyRefundRequest { reason });
    let unknown = format!("no written-off region has sold {ticket}; see `cargo ops ticket refund`");
    let mut failure = anyhow::Error::from(CommandFailure::Check(unknown));
    for heir in heirs {
        match admin_of(&cluster, heir)?.post::<CopyRefundAnswer>(&path, &body).await {
            Ok(answer) if context.json => return output::json(&answer),
            Ok(answer) => {
                let money = crate::box_office::describe_refund(answer.price, answer.paid_by);
                output::line(match answer.changed {
                    true => format!("✓ the ticket is void, and {money}"),
                    false => "the ticket was refunded before".to_owned(),
                });
                return Ok(());
            }
            Err(error) if error.downcast_ref().is_some_and(|it: &ErrorAnswer| it.status == 404) => {
            }
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng as _;
    use rand::rngs::SmallRng;
    use rand::seq::IndexedRandom as _;
    use region_api::MasterKeys;
    use serde_json::{Value, json};

    #[test]
    fn a_sale_and_a_return_that_were_not_copied_do_not_cancel_each_other() {
        let copied = json!({"inherited": ["east"],
            "tiers": [{"concert": "demo", "tier": "A", "sold": 1, "refunded": 0}]});
        let copied: CopiedSales = serde_json::from_value(copied).unwrap();
        let differences = |sold: u64, refunded: u64, inherited: &str| {
            let counted = json!({"pool": "demo/A", "sold": sold, "refunded": refunded});
            let counted: CountedSales = serde_json::from_value(counted).unwrap();
            compare(&[counted], &[inherited.parse().unwrap()], &copied)
        };
        assert!(differences(1, 0, "east").is_empty());
        assert_eq!(
            differences(2, 1, "east"),
            ["demo/A: counted 2 sold and 1 refunded, copied 1 sold and 0 refunded"]
        );
        assert!(differences(1, 0, "west")[0].contains("inherited from west"));
        assert_eq!(compare(&[], &[], &copied).len(), 1, "a tier was not counted");

        let limit = json!({"pool": "demo/code-limit.1", "sold": 1, "refunded": 0});
        let limit: CountedSales = serde_json::from_value(limit).unwrap();
        assert!(compare(&[limit], &[], &CopiedSales::default()).is_empty());
    }

    #[test]
    fn a_damaged_line_of_an_export_is_refused_or_gets_a_valid_reservation() {
        let mut keys = MasterKeys::new(&std::array::from_fn(|_| rand::random())).unwrap();
        let east = RegionName::new("east").unwrap();
        keys.add_region(&east);
        let rings = keys.rings();
        let line = json!({
            "ticket_id": Uuid::nil(), "region": "east", "concert": "demo", "tier": "A", "entry": 7,
            "number": 1, "quantity": 2, "user_hash": Uuid::nil(), "reservation": "", "code": "",
            "amount": 2000, "currency": "EUR", "status": "valid", "arrival_ms": 5, "tier_no": 0,
            "issued_at": "2030-01-01T12:00:00.123456+01:00",
        });
        let fields: Vec<&String> = line.as_object().unwrap().keys().collect();
        let values = [json!(-1), json!(0), json!(200), json!(u64::MAX), json!(""), Value::Null];

        let (mut rng, mut signed) = (SmallRng::seed_from_u64(1), 0);
        for _ in 0..300 {
            let mut line = line.clone();
            line[fields.choose(&mut rng).unwrap().as_str()] =
                values.choose(&mut rng).unwrap().clone();
            if let Ok(ticket) = sign_line(&line.to_string(), &rings) {
                let id = ReservationId::parse(&ticket.reservation, &rings[&east]).unwrap();
                assert_eq!(id.entry.to_i64(), ticket.entry);
                signed += 1;
            }
        }
        assert!((1..300).contains(&signed), "{signed}");
    }
}
