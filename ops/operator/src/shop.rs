//! `ops shop` shows and changes the shop's settings, as the console's page "Shop" does.

use crate::concert::picture_upload::{read_file, store_file};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, all_regions, living_regions, output};
use anyhow::Result;
use arbiter_api::CommandReply;
use clap::builder::PossibleValuesParser;
use clap::{Arg, ArgAction, ArgMatches, Command};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminAccess;
use region_api::PictureSize;
use region_api::shop::{
    LogoFormat, NodeShop, ShopChange, ShopDocument, ShopKey, ShopKeyKind, ShopSettings,
};
use serde_json::json;
use std::collections::BTreeMap;

/// Arguments of `ops shop`.
#[derive(Debug, clap::Args)]
pub struct ShopArgs {
    #[command(subcommand)]
    command: ShopCommand,
}

#[derive(Debug, clap::Subcommand)]
enum ShopCommand {
    /// Show each value, and whether it comes from the settings or from the nodes' files
    Show,
    /// Change values in all regions. An empty value means none, whatever the nodes' files say
    Change {
        #[command(flatten)]
        values: ShopFlags,
        /// Let the nodes' files decide this key again
        #[arg(long, value_name = "KEY", value_delimiter = ',', value_parser = key_names())]
        unset: Vec<String>,
        /// Change nothing unless the settings still have this revision of `shop show`
        #[arg(long, value_name = "NUMBER")]
        if_revision: Option<u64>,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

fn key_names() -> PossibleValuesParser {
    PossibleValuesParser::new(ShopKey::ALL.iter().map(|key| key.name))
}

fn flag_of(key: ShopKey) -> String {
    key.name.replace('_', "-")
}

/// One flag for each key.
#[derive(Debug)]
struct ShopFlags(Vec<(ShopKey, String)>);

impl clap::Args for ShopFlags {
    fn augment_args(command: Command) -> Command {
        command.args(ShopKey::ALL.iter().map(|key| {
            let value_name = match key.kind {
                ShopKeyKind::Line(_) => "TEXT",
                ShopKeyKind::Link => "URL",
                ShopKeyKind::Zone => "ZONE",
                ShopKeyKind::Colour => "COLOUR",
                ShopKeyKind::Logo => "FILE",
                ShopKeyKind::Languages => "TAG,TAG",
                ShopKeyKind::Country => "CODE",
                ShopKeyKind::Flag => "true|false",
            };
            let help = format!("{}. {}", key.label, key.hint.trim_end_matches('.'));
            let flag = Arg::new(key.name).long(&*flag_of(*key).leak());
            flag.action(ArgAction::Set).value_name(value_name).help(help)
        }))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl clap::FromArgMatches for ShopFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let value = |key: &ShopKey| Some((*key, matches.get_one::<String>(key.name)?.clone()));
        Ok(Self(ShopKey::ALL.iter().filter_map(value).collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|flags| *self = flags)
    }
}

/// Runs a subcommand of `ops shop`.
pub async fn run(context: &CommandContext, args: ShopArgs) -> Result<()> {
    let cluster = &ClusterFile::read(&context.home)?;
    if cluster.arbiters.is_empty() {
        let why = "a region without arbiters has no shared settings: change [seller] in the \
                   configuration of each node, and restart it";
        return Err(CommandFailure::Usage(why.to_owned()).into());
    }
    let arbiters = ArbiterClient::of(cluster)?;
    let node = fetch_node(cluster).await;
    let ShopCommand::Change { values, unset, if_revision, confirmation } = args.command else {
        return show(context, &arbiters.get("/v1/shop").await?, node);
    };

    let mut settings: BTreeMap<_, _> = unset.into_iter().map(|name| (name, None)).collect();
    for (key, typed) in values.0 {
        let value = read_value(cluster, node.as_ref(), key, &typed).await?;
        if settings.insert(key.name.to_owned(), Some(value)).is_some() {
            return Err(refuse(key, "cannot be combined with --unset of the same key"));
        }
    }
    if settings.is_empty() {
        return Err(CommandFailure::Usage("name a value, such as --name".to_owned()).into());
    }

    let change = ShopChange { settings, if_revision };
    if let Some(node) = node.clone() {
        // The node's copy may lack the latest change.
        let document: ShopDocument = arbiters.get("/v1/shop").await?;
        let checked = NodeShop { document: document.settings, ..node }.check_change(&change);
        checked.map_err(|it| {
            CommandFailure::Usage(format!("--{}: {}", it.field.replace('_', "-"), it.message))
        })?;
    }
    confirmation.ask_if_doubtful(&invoice_warnings(&change, node.as_ref()))?;
    let reply: CommandReply = arbiters.post("/v1/shop", &change).await?;
    output::print_command_reply(context, &reply)
}

/// One warning for each value that the change removes although invoices need it.
fn invoice_warnings(change: &ShopChange, node: Option<&NodeShop>) -> Vec<String> {
    let removed = [ShopKey::NAME, ShopKey::ADDRESS].into_iter().filter(|key| {
        let in_file = node.and_then(|node| node.file.get(*key)).unwrap_or_default();
        change.settings.get(key.name).is_some_and(|it| it.as_deref().unwrap_or(in_file).is_empty())
    });
    removed.map(|key| format!("without the seller's {}, invoices wait", key.name)).collect()
}

fn refuse(key: ShopKey, problem: impl std::fmt::Display) -> anyhow::Error {
    CommandFailure::Usage(format!("--{}: {problem}", flag_of(key))).into()
}

/// The report of any region. The settings can be changed without one.
async fn fetch_node(cluster: &ClusterFile) -> Option<NodeShop> {
    let regions = all_regions::get::<NodeShop>(cluster, "/v1/shop").await.ok()?;
    regions.answers.into_iter().next().map(|(_, shop)| shop)
}

async fn read_value(
    cluster: &ClusterFile,
    node: Option<&NodeShop>,
    key: ShopKey,
    typed: &str,
) -> Result<String> {
    let value = match key.kind {
        ShopKeyKind::Logo if !typed.is_empty() => {
            ShopSettings::encode_file(&read_logo(cluster, key, typed).await?)
        }
        _ => key.normalise(typed),
    };
    let checked = key.check(&value).and_then(|()| node.map_or(Ok(()), |it| it.check(key, &value)));
    checked.map_err(|problem| refuse(key, problem))?;
    Ok(value)
}

/// A region checks and scales the picture as it does a poster.
async fn read_logo(cluster: &ClusterFile, key: ShopKey, path: &str) -> Result<Vec<u8>> {
    let file = read_file(path).map_err(|why| refuse(key, format!("{path}: {why}")))?;
    if LogoFormat::is_svg(&file) {
        return Ok(file);
    }
    let (regions, prefix) = (living_regions::fetch(cluster).await, format!("--{}", flag_of(key)));
    let (region, id) = store_file(cluster, &regions, &file, prefix).await?;

    let (access, http) = (AdminAccess::of(region)?, cluster.http()?);
    let url = format!("{}/v1{}", access.node_url(&http).await, id.path(PictureSize::Small));
    let answer = http.get(url).bearer_auth(&access.token).send().await?.error_for_status()?;
    let scaled = answer.bytes().await?;
    Ok(if LogoFormat::prefers_original(&file, &scaled) { file } else { scaled.to_vec() })
}

fn show(context: &CommandContext, document: &ShopDocument, node: Option<NodeShop>) -> Result<()> {
    if node.is_none() {
        output::note("No region answers, so the values of the nodes' files are missing.");
    }
    let shop = NodeShop { document: document.settings.described(), ..node.unwrap_or_default() };
    if context.json {
        let values: BTreeMap<_, _> =
            ShopKey::ALL.iter().map(|key| (key.name, shop.value(*key))).collect();
        return output::json(&json!({
            "revision": document.revision,
            "values": values,
            "settings": shop.document,
            "file": shop.file,
        }));
    }

    let mut table = output::table(&["key", "value", "from"]);
    for key in ShopKey::ALL.iter().copied() {
        let source = match (shop.overridden(key), shop.document.get(key), shop.file.get(key)) {
            (Some(own), ..) => format!("settings, instead of the file's {own}"),
            (None, Some(_), _) => "settings".to_owned(),
            (None, None, Some(_)) => "file".to_owned(),
            (None, None, None) => String::new(),
        };
        table.add_row([key.name, shop.value(key), &source]);
    }
    output::line(format_args!("{table}\nRevision {}", document.revision));
    Ok(())
}
