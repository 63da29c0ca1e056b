//! `ops ticket import`: issues free tickets for the guests in a table.

use crate::all_regions::{self, RegionAnswers};
use crate::concert::save::fetch_stored_definition;
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, living_regions, output};
use anyhow::{Context as _, Result};
use cluster::client::{AdminClient, ErrorAnswer};
use cluster::{ClusterFile, RegionAccess};
use region_api::wire::IssueReceipt;
use region_api::{ConcertName, RegionName};
use serde_json::json;
use std::io::Read as _;
use std::path::PathBuf;
use table_files::guests::{GuestImport, ImportState};

/// Arguments of `ops ticket import`.
#[derive(Debug, clap::Args)]
pub(crate) struct GuestListArgs {
    /// Name of the concert
    concert: ConcertName,
    /// CSV or .xlsx file of up to 1,000 rows, each with a name and perhaps an e-mail address, a
    /// number of tickets and a tier
    file: PathBuf,
    /// Tier, pass or trip for rows that name none [default: the only one]
    #[arg(long)]
    tier: Option<String>,
    /// Only show the preview
    #[arg(long)]
    dry_run: bool,
    /// The region that issues the tickets [default: with arbiters, the first by name]
    #[arg(long)]
    region: Option<RegionName>,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs the command. Fails in the end if a row has no tickets.
pub(crate) async fn run(context: &CommandContext, args: GuestListArgs) -> Result<()> {
    let mut cluster = ClusterFile::read(&context.home)?;
    if cluster.arbiters.is_empty() {
        cluster.regions = vec![cluster.region(args.region.as_ref())?.clone()];
    }
    let mut import = read_list(&cluster, &args).await?;
    let living = living_regions::fetch(&cluster).await;
    let seller =
        cluster.region(args.region.as_ref().or(living.iter().map(|it| &it.region).min()))?;
    let path = format!("/v1/concerts/{}/issue-preview", args.concert);
    for question in import.questions() {
        let RegionAnswers { answers, missing_regions } =
            all_regions::post(&cluster, &path, &question).await?;
        let learned = import.learn(&seller.region, &answers, &missing_regions);
        learned.map_err(|why| CommandFailure::Unreachable(format!("nothing was issued: {why}")))?;
    }

    let mut issued = Ok(());
    if !args.dry_run && import.next_request().is_some() {
        args.confirmation.ask(&describe(&import), args.concert.as_str())?;
        issued = issue(seller, &args.concert, &mut import).await;
    }
    print(context, &import)?;
    issued.context("interrupted; repeat the command, which issues nobody twice")?;
    let refused = import.count(|it| matches!(it, ImportState::Refused(_))).guests;
    match refused + import.bad_rows.len() {
        0 => Ok(()),
        rows => Err(CommandFailure::Check(format!("rows without tickets: {rows}")).into()),
    }
}

async fn read_list(cluster: &ClusterFile, args: &GuestListArgs) -> Result<GuestImport> {
    let usage = |why: String| CommandFailure::Usage(format!("{}: {why}", args.file.display()));
    let (mut bytes, most) = (Vec::new(), GuestImport::FILE_MAX_BYTES as u64 + 1);
    let read = std::fs::File::open(&args.file).and_then(|it| it.take(most).read_to_end(&mut bytes));
    read.map_err(|error| usage(error.to_string()))?;

    let (concert, tier) = (&args.concert, args.tier.as_deref().unwrap_or_default());
    let definition = fetch_stored_definition(cluster, None, concert).await?;
    let definition = definition.with_context(|| format!("there is no concert {concert}"))?;
    Ok(GuestImport::read(&bytes, concert, &definition, tier).map_err(|it| usage(it.to_string()))?)
}

async fn issue(seller: &RegionAccess, concert: &ConcertName, list: &mut GuestImport) -> Result<()> {
    let client = AdminClient::of(seller)?;
    let path = format!("/v1/concerts/{concert}/issue?format=json");
    while let Some(request) = list.next_request() {
        match client.post::<IssueReceipt>(&path, &request).await {
            Ok(receipt) => list.record(Ok(receipt.order)),
            Err(error) => match error.downcast_ref::<ErrorAnswer>() {
                Some(answer) if answer.status.is_client_error() => list.record(Err(&answer.detail)),
                _ => return Err(error),
            },
        }
    }
    Ok(())
}

fn describe(import: &GuestImport) -> String {
    let mut table = output::table(&["line", "name", "address", "tickets", "tier", "state"]);
    for guest in &import.guests {
        table.add_row([
            guest.line.to_string(),
            guest.name.clone(),
            guest.email.clone().unwrap_or_default(),
            guest.tickets.quantity.to_string(),
            guest.tickets.tier.to_string(),
            guest.state_text(),
        ]);
    }
    let mut lines = vec![table.to_string()];
    lines.extend(import.warnings.iter().map(|it| format!("warning: {it}")));
    lines.extend(import.bad_rows.iter().map(|it| format!("no tickets for {it}")));
    lines.extend(import.summary());
    lines.join("\n")
}

fn print(context: &CommandContext, import: &GuestImport) -> Result<()> {
    if !context.json {
        output::line(describe(import));
        return Ok(());
    }
    let guests = import.guests.iter().map(|it| {
        json!({ "line": it.line, "name": it.name, "email": it.email, "tier": it.tickets.tier,
            "tickets": it.tickets.quantity, "state": it.state_text() })
    });
    output::json(&json!({
        "guests": Vec::from_iter(guests),
        "bad_rows": Vec::from_iter(import.bad_rows.iter().map(ToString::to_string)),
        "warnings": import.warnings,
        "issued": import.count(|it| matches!(it, ImportState::Issued(_))),
        "to_issue": import.count(|it| matches!(it, ImportState::New(_))),
        "issued_earlier": import.count(|it| matches!(it, ImportState::Known(_))),
        "refused": import.count(|it| matches!(it, ImportState::Refused(_))),
    }))
}
