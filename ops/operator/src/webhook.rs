//! `ops webhook …` and `ops mail …`: list the messages to the seller's own system or to buyers, and
//! have them sent again.

use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use clap::Subcommand;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use region_api::RegionName;
use region_api::limits::WEBHOOK_MESSAGES_MAX;
use region_api::wire::{
    WebhookMessage, WebhookMessageList, WebhookMessageState, WebhookReplayAnswer,
    WebhookReplayRequest,
};
use serde::Serialize;
use serde_json::json;
use uuid::Uuid;

/// Arguments of `ops webhook` and `ops mail`.
#[derive(Debug, clap::Args)]
pub struct WebhookArgs {
    #[command(subcommand)]
    command: WebhookSubcommand,
}

#[derive(Debug, Subcommand)]
enum WebhookSubcommand {
    /// List messages with the result of their delivery, newest first
    List(ListArgs),
    /// Send messages again, also those that were delivered
    Replay(ReplayArgs),
}

#[derive(Debug, clap::Args)]
struct ListArgs {
    /// Only messages that were given up
    #[arg(long)]
    failed: bool,
    /// Most messages of each region
    #[arg(long, default_value_t = 20)]
    limit: usize,
    /// Region that sold the tickets [default: all regions]
    #[arg(long)]
    region: Option<RegionName>,
}

#[derive(Debug, clap::Args)]
struct ReplayArgs {
    /// Ids of the messages, as `list` shows them
    #[arg(value_name = "ID", required_unless_present = "failed", conflicts_with = "failed")]
    messages: Vec<Uuid>,
    /// All messages that were given up
    #[arg(long)]
    failed: bool,
    /// Region that sold the tickets [default: all regions]
    #[arg(long)]
    region: Option<RegionName>,
}

/// A message and the region that sends it.
#[derive(Serialize)]
struct RegionWebhookMessage {
    region: RegionName,
    #[serde(flatten)]
    message: WebhookMessage,
}

/// Runs `ops webhook`.
pub async fn run(context: &CommandContext, args: WebhookArgs) -> Result<()> {
    run_at(context, "/v1/webhooks", args).await
}

/// Runs `ops mail`.
pub async fn run_for_mails(context: &CommandContext, args: WebhookArgs) -> Result<()> {
    run_at(context, "/v1/mails", args).await
}

/// `route` is where nodes list the messages.
async fn run_at(context: &CommandContext, route: &str, args: WebhookArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    match args.command {
        WebhookSubcommand::List(args) => list(context, &cluster, route, &args).await,
        WebhookSubcommand::Replay(args) => replay(context, &cluster, route, &args).await,
    }
}

/// The named region, or all.
fn select_regions<'a>(
    cluster: &'a ClusterFile,
    name: Option<&RegionName>,
) -> Result<Vec<&'a RegionAccess>> {
    match name {
        Some(_) => Ok(vec![cluster.region(name)?]),
        None => Ok(cluster.regions.iter().collect()),
    }
}

/// Fetches the newest messages of a region, at most `limit`.
async fn fetch_messages(
    client: &AdminClient,
    route: &str,
    only_failed: bool,
    limit: usize,
) -> Result<Vec<WebhookMessage>> {
    let mut messages = Vec::new();
    let mut path = format!("{route}?failed={only_failed}");
    loop {
        let page: WebhookMessageList = client.get(&path).await?;
        messages.extend(page.messages);
        match page.next {
            Some(next) if messages.len() < limit => {
                path = format!("{route}?failed={only_failed}&before={next}");
            }
            _ => break,
        }
    }
    messages.truncate(limit);
    Ok(messages)
}

async fn list(
    context: &CommandContext,
    cluster: &ClusterFile,
    route: &str,
    args: &ListArgs,
) -> Result<()> {
    let mut found = Vec::new();
    for access in select_regions(cluster, args.region.as_ref())? {
        let client = AdminClient::of(access)?;
        let messages = fetch_messages(&client, route, args.failed, args.limit).await?;
        let region = &access.region;
        found.extend(
            messages
                .into_iter()
                .map(|message| RegionWebhookMessage { region: region.clone(), message }),
        );
    }
    if context.json {
        return output::json(&json!({ "messages": found }));
    }
    if found.is_empty() {
        output::line("no messages");
        return Ok(());
    }
    let mut table = output::table(&[
        "region",
        "time",
        "event",
        "concert",
        "state",
        "attempts",
        "message",
        "last failure",
    ]);
    for RegionWebhookMessage { region, message } in found {
        let state = match message.state {
            WebhookMessageState::Waiting => "waiting",
            WebhookMessageState::Delivered => "delivered",
            WebhookMessageState::Failed => "failed",
        };
        table.add_row([
            region.to_string(),
            message.created_at.to_string(),
            message.event,
            message.concert.to_string(),
            state.to_owned(),
            message.attempts.to_string(),
            message.id.to_string(),
            message.last_result.unwrap_or_default(),
        ]);
    }
    output::line(table);
    Ok(())
}

async fn replay(
    context: &CommandContext,
    cluster: &ClusterFile,
    route: &str,
    args: &ReplayArgs,
) -> Result<()> {
    let mut replayed: Vec<Uuid> = Vec::new();
    for access in select_regions(cluster, args.region.as_ref())? {
        let client = AdminClient::of(access)?;
        let messages: Vec<Uuid> = if args.failed {
            let failed = fetch_messages(&client, route, true, usize::MAX).await?;
            failed.into_iter().map(|message| message.id).collect()
        } else {
            args.messages.clone()
        };
        for part in messages.chunks(WEBHOOK_MESSAGES_MAX) {
            let request = WebhookReplayRequest { messages: part.to_vec() };
            let answer: WebhookReplayAnswer =
                client.post(&format!("{route}/replay"), &request).await?;
            replayed.extend(answer.messages);
        }
    }
    if context.json {
        output::json(&json!({ "messages": replayed }))?;
    } else {
        output::line(format_args!("{} messages will be sent again", replayed.len()));
    }
    let unknown = args.messages.iter().filter(|message| !replayed.contains(message));
    let unknown: Vec<String> = unknown.map(Uuid::to_string).collect();
    if unknown.is_empty() {
        return Ok(());
    }
    Err(CommandFailure::Usage(format!("no such messages: {}", unknown.join(", "))).into())
}
