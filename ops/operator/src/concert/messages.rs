//! `ops concert message` writes to buyers, and `ops concert messages` counts the mails.

use super::dates::usage;
use crate::all_regions::{self, RegionAnswers};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, living_regions, output};
use anyhow::Result;
use arbiter_api::ConcertOrder;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use region_api::body::Checked as _;
use region_api::wire::messages::{
    BuyerMessage, MailPreview, MailPreviewRequest, MailText, MailedChange, MessageAudience,
    MessageList, OtherRecipients, TestMessageRequest,
};
use region_api::{ConcertName, InvalidField, RegionName, TierName};
use serde_json::{Value, json};

/// Arguments of `ops concert messages`.
#[derive(Debug, clap::Args)]
pub(super) struct MailedConcert {
    /// Name of the concert
    pub(super) name: ConcertName,
    /// Without arbiters, the region that sells it; also the one that sends a test [default: the
    /// first]
    #[arg(long)]
    pub(super) region: Option<RegionName>,
}

/// Arguments of `ops concert message`.
#[derive(Debug, clap::Args)]
pub(super) struct MessageArgs {
    #[command(flatten)]
    concert: MailedConcert,
    /// Subject of the mail
    #[arg(long, value_name = "TEXT")]
    subject: String,
    /// Plain text of up to 4,000 bytes. It is not translated
    #[arg(long, value_name = "TEXT")]
    text: String,
    /// Write only to the buyers of this tier, pass or trip. A tier includes the passes and trips
    /// that take it
    #[arg(long)]
    tier: Option<TierName>,
    /// Write only to the waiting list
    #[arg(long, conflicts_with = "tier")]
    waiting_list: bool,
    /// Send only a test, to this address
    #[arg(long, value_name = "ADDRESS")]
    test_to: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl MailedConcert {
    /// The profile with only the regions that share the concert.
    fn sellers(&self, cluster: &ClusterFile) -> Result<ClusterFile> {
        let mut sellers = cluster.clone();
        if cluster.arbiters.is_empty() {
            sellers.regions = vec![cluster.region(self.region.as_ref())?.clone()];
        }
        Ok(sellers)
    }

    /// The messages that the arbiters have. Fails if there is no such concert.
    async fn fetch_accepted(&self, sellers: &ClusterFile) -> Result<Vec<BuyerMessage>> {
        if sellers.arbiters.is_empty() {
            super::save::fetch_concert(sellers.region(None)?, &self.name).await?;
            return Ok(Vec::new());
        }
        let path = format!("/v1/concerts/{}", self.name);
        Ok(ArbiterClient::of(sellers)?.get::<ConcertOrder>(&path).await?.messages)
    }
}

pub(super) async fn send(
    context: &CommandContext,
    cluster: &ClusterFile,
    args: MessageArgs,
) -> Result<()> {
    let MessageArgs { concert, subject, text, tier, waiting_list, test_to, confirmation } = args;
    let to = match tier {
        Some(tier) => MessageAudience::Tier(tier),
        None if waiting_list => MessageAudience::WaitingList,
        None => MessageAudience::Buyers,
    };
    let mut mail = MailText { subject, text, to };
    mail.clean_texts();
    mail.check().map_err(|it| usage(InvalidField::new(format!("--{}", it.field), it.message)))?;
    let (name, sellers) = (&concert.name, concert.sellers(cluster)?);
    concert.fetch_accepted(&sellers).await?;
    if let Some(email) = test_to {
        return send_test(context, &sellers, &concert, TestMessageRequest { mail, email }).await;
    }

    let request = MailPreviewRequest { change: MailedChange::Message(mail.clone()) };
    let path = format!("/v1/concerts/{name}/mail-preview");
    // The arbiters may accept a token that the regions do not know.
    let audience = match all_regions::post(&sellers, &path, &request).await {
        Ok(previews) => describe_audience(&previews)?,
        Err(error) => format!("The buyers who get it cannot be counted: {error:#}"),
    };
    confirmation.ask(&format!("{}\n\n{}\n\n{audience}", mail.subject, mail.text), name.as_str())?;

    let path = format!("/v1/concerts/{name}/messages");
    let answer: Value = match sellers.arbiters.is_empty() {
        true => AdminClient::of(sellers.region(None)?)?.post(&path, &mail).await?,
        false => ArbiterClient::of(&sellers)?.post(&path, &mail).await?,
    };
    if context.json {
        return output::json(&answer);
    }
    let outcome = if answer["changed"] == true { "is being sent" } else { "was sent a moment ago" };
    output::advice(format_args!("The message {outcome}. See `cargo ops concert messages {name}`"));
    Ok(())
}

async fn send_test(
    context: &CommandContext,
    sellers: &ClusterFile,
    concert: &MailedConcert,
    request: TestMessageRequest,
) -> Result<()> {
    request.address().map_err(|it| usage(InvalidField::new("--test-to", it.message)))?;
    let region = living_regions::choose(sellers, concert.region.as_ref()).await?;
    let path = format!("/v1/concerts/{}/test-message", concert.name);
    let answer: Value = AdminClient::of(region)?.post(&path, &request).await?;
    if context.json {
        return output::json(&answer);
    }
    output::line(format_args!("✓ the test was sent to {}, and to nobody else", request.email));
    Ok(())
}

/// Says whom the mails of a cancellation reach. Empty if that is not known.
pub(super) async fn describe_cancellation(
    cluster: &ClusterFile,
    concert: MailedConcert,
    tier: Option<TierName>,
) -> String {
    let change = tier.map_or(MailedChange::Cancellation, MailedChange::DayCancellation);
    let path = format!("/v1/concerts/{}/mail-preview", concert.name);
    let Ok(sellers) = concert.sellers(cluster) else { return String::new() };
    let previews = all_regions::post(&sellers, &path, &MailPreviewRequest { change }).await;
    previews.ok().and_then(|it| describe_audience(&it).ok()).unwrap_or_default()
}

fn describe_audience(previews: &RegionAnswers<MailPreview>) -> Result<String, CommandFailure> {
    let RegionAnswers { answers, missing_regions } = previews;
    if missing_regions.is_empty() && answers.iter().all(|(_, it)| !it.sends_mails) {
        let why = "nothing was sent: no region has the section [mail] in its configuration";
        return Err(CommandFailure::Check(why.to_owned()));
    }
    let mut lines = vec![match answers.iter().map(|(_, it)| it.mails).sum::<u64>() {
        0 => "No buyer with an address was found.".to_owned(),
        1 => "This mails 1 buyer.".to_owned(),
        buyers => format!("This mails up to {buyers} buyers."),
    }];
    let others = OtherRecipients::sum(answers.iter().map(|(_, it)| it));
    let unreached = OtherRecipients::orders_text(others.without_address);
    lines.extend(unreached.map(|orders| format!("Not reached: {orders}.")));
    lines.extend(others.remarks());
    for region in missing_regions {
        lines.push(format!("{region} does not answer: its buyers get the mail when it is back."));
    }
    for (region, _) in answers.iter().filter(|(_, it)| !it.sends_mails) {
        lines.push(format!("{region} has no mail server: its buyers get no mail."));
    }
    Ok(lines.join("\n"))
}

pub(super) async fn list(
    context: &CommandContext,
    cluster: &ClusterFile,
    concert: MailedConcert,
) -> Result<()> {
    let sellers = concert.sellers(cluster)?;
    let accepted = concert.fetch_accepted(&sellers).await?;
    let path = format!("/v1/concerts/{}/messages", concert.name);
    let RegionAnswers { answers, missing_regions } =
        all_regions::get::<MessageList>(&sellers, &path).await?;
    let lists = answers.into_iter().map(|(_, list)| list).collect();
    let MessageList { mut messages, mut last_move } = MessageList::sum(&accepted, lists);
    let all = messages.iter_mut().chain(&mut last_move);
    all.for_each(|message| message.done &= missing_regions.is_empty());

    if context.json {
        output::json(&json!({
            "messages": messages, "last_move": last_move, "missing_regions": missing_regions,
        }))?;
    } else if messages.is_empty() && last_move.is_none() {
        output::line(format_args!("{} has no messages", concert.name));
    } else {
        let counts = ["sent", "waiting", "failed", "no address", "done"];
        let mut table = output::table(&[&["time", "subject", "to"][..], &counts].concat());
        for message in last_move.into_iter().chain(messages) {
            table.add_row([
                message.at.to_string(),
                match message.subject.as_str() {
                    _ if message.is_reminder => "(reminder of this start)".to_owned(),
                    "" => "(latest change of date or place)".to_owned(),
                    subject => subject.to_owned(),
                },
                match message.to {
                    MessageAudience::Buyers => "buyers".to_owned(),
                    MessageAudience::Tier(tier) => format!("tier {tier}"),
                    MessageAudience::WaitingList => "waiting list".to_owned(),
                },
                message.sent.to_string(),
                message.waiting.to_string(),
                message.failed.to_string(),
                message.without_address.to_string(),
                if message.done { "yes" } else { "no" }.to_owned(),
            ]);
        }
        output::line(table);
    }
    all_regions::fail_if_missing(&missing_regions, "numbers")
}
