//! `ops door`: finds, admits and counts guests, and signs the phones of door staff in and out.

use crate::{CommandContext, CommandFailure, all_regions, living_regions, output};
use anyhow::Result;
use cluster::ClusterFile;
use cluster::client::AdminClient;
use futures::stream::{FuturesUnordered, StreamExt as _};
use region_api::ConcertName;
use region_api::body::Checked as _;
use region_api::wire::TicketCheckAnswer;
use region_api::wire::door::{
    AdmitRequest, DoorCount, DoorSearchAnswer, DoorSearchRequest, DoorSignIn,
};
use serde_json::{Value, json};
use uuid::Uuid;

/// Arguments of `ops door`.
#[derive(Debug, clap::Args)]
pub struct DoorArgs {
    #[command(subcommand)]
    command: DoorCommand,
}

#[derive(Debug, clap::Subcommand)]
enum DoorCommand {
    /// Find tickets in all regions. The concert needs --door-search
    Search {
        /// Name of the concert
        concert: ConcertName,
        /// An order number, or the beginnings of the words of the buyer's name
        text: String,
    },
    /// Check in a ticket without its code. The concert needs --door-search
    Admit {
        /// Name of the concert
        concert: ConcertName,
        /// Id of the ticket, as the search shows it
        ticket: Uuid,
    },
    /// Count the tickets that are checked in
    Count {
        /// Name of the concert
        concert: ConcertName,
    },
    /// Print a link that lets a phone check the tickets of one concert
    SignIn {
        /// Name of the concert
        concert: ConcertName,
    },
    /// Revoke all such links of a concert, in all regions
    SignOut {
        /// Name of the concert
        concert: ConcertName,
    },
}

/// Runs the command.
pub async fn run(context: &CommandContext, args: DoorArgs) -> Result<()> {
    let region = any_region(&ClusterFile::read(&context.home)?).await?;
    match args.command {
        DoorCommand::Search { concert, text } => {
            search(context, &region, &DoorSearchRequest { concert, search: text }).await
        }
        DoorCommand::Admit { concert, ticket } => {
            admit(context, &region, &AdmitRequest { concert, ticket, region: None }).await
        }
        DoorCommand::Count { concert } => {
            let path = format!("/v1/tickets/count?concert={concert}");
            let count: DoorCount = region.get(&path).await?;
            let text = format!("{} of {} tickets are checked in", count.inside, count.tickets);
            print(context, &json!(count), &text)?;
            all_regions::fail_if_missing(&count.missing_regions, "tickets")
        }
        DoorCommand::SignIn { concert } => {
            let path = format!("/v1/concerts/{concert}/door-tokens");
            let sign_in: DoorSignIn = region.post(&path, &json!({})).await?;
            print(context, &json!(sign_in), &sign_in.link)
        }
        DoorCommand::SignOut { concert } => {
            let path = format!("/v1/concerts/{concert}/door-tokens/revoke");
            let revoked: Value = region.post(&path, &json!({})).await?;
            print(context, &revoked, &format!("✓ the phones of {concert} are signed out"))
        }
    }
}

/// The region that answers first. Each asks the others itself.
async fn any_region(cluster: &ClusterFile) -> Result<AdminClient> {
    let regions = living_regions::fetch(cluster).await;
    let probes = regions.into_iter().map(|region| async move {
        let client = AdminClient::of(region)?;
        client.get::<Value>("/v1/concerts?limit=1").await?;
        anyhow::Ok(client)
    });
    let mut probes: FuturesUnordered<_> = probes.collect();

    let mut failure = CommandFailure::Unreachable("all regions are written off".to_owned()).into();
    while let Some(probe) = probes.next().await {
        match probe {
            Ok(client) => return Ok(client),
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

fn print(context: &CommandContext, result: &Value, text: &str) -> Result<()> {
    if context.json {
        return output::json(result);
    }
    output::line(text);
    Ok(())
}

async fn search(
    context: &CommandContext,
    region: &AdminClient,
    request: &DoorSearchRequest,
) -> Result<()> {
    request.check().map_err(|error| CommandFailure::Usage(error.to_string()))?;
    let found: DoorSearchAnswer = region.post("/v1/tickets/search", request).await?;

    let mut table = output::table(&["name", "order", "tier", "seat", "status", "ticket"]);
    for it in &found.tickets {
        table.add_row([
            it.name.clone(),
            it.order.clone(),
            it.title.clone(),
            it.seat.as_ref().map(ToString::to_string).unwrap_or_default(),
            it.status_text().to_owned(),
            it.ticket.to_string(),
        ]);
    }
    let text = if table.is_empty() { "No ticket was found.".to_owned() } else { table.to_string() };
    print(context, &json!(found), &text)?;
    if found.more {
        output::note("Further tickets match; give more of the name.");
    }
    all_regions::fail_if_missing(&found.missing_regions, "tickets")
}

async fn admit(
    context: &CommandContext,
    region: &AdminClient,
    request: &AdmitRequest,
) -> Result<()> {
    let answer: TicketCheckAnswer = region.post("/v1/tickets/admit", request).await?;
    match answer.describe_admission() {
        Ok(text) => print(context, &json!(answer), &format!("✓ {text}")),
        Err(why) => {
            print(context, &json!(answer), "✗ Not admitted.")?;
            Err(CommandFailure::Check(why.to_owned()).into())
        }
    }
}
