//! The command: runs the checks side by side, then those that write, and prints the lines.

use crate::check::{CheckLine, CheckVerdict, NamedCheck};
use crate::money_path::MoneyPath;
use crate::node_visit::{self, VisitedNode};
use crate::payment_pages::{self, PagePrice, PriceSource};
use crate::test_concert::TestedShop;
use crate::{
    arbiters, cache, clocks, mail, node_checks, node_trials, provider, purchase, requests,
    sender_records, shop, sign_in,
};
use anyhow::{Context as _, Result};
use cluster::ClusterFile;
use cluster::{CommandContext, CommandFailure, living_regions, output};
use futures::future::join_all;
use operator::{alarms, alerts};
use region_api::payment_provider::STRIPE_API_VERSION;
use region_api::wire::diagnosis::ProviderKeyMode;
use region_api::{EmailAddress, RegionName};
use serde_json::json;
use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

/// Arguments of `doctor`.
#[derive(Debug, clap::Args)]
pub struct DoctorArgs {
    /// Only read, also with a test key.
    #[arg(long)]
    no_purchase: bool,
    /// How long to wait for the webhook of the test purchase.
    #[arg(long, default_value = "30s", value_parser = humantime::parse_duration)]
    webhook_timeout: Duration,
    /// Authority of the shop's and the console's certificates, if that is not a public one.
    #[arg(long, value_name = "FILE")]
    shop_ca_file: Option<PathBuf>,
    /// Send a mail with a free test ticket to this address.
    #[arg(long, value_name = "ADDRESS")]
    mail_to: Option<EmailAddress>,
    /// Check the sender's DKIM key with this selector; may be repeated.
    #[arg(long, value_name = "NAME", value_parser = parse_selector)]
    dkim_selector: Vec<String>,
    /// DNS resolver for the sender's records [default: those of this machine]
    #[arg(long, value_name = "IP[:PORT]", value_parser = parse_resolver)]
    resolver: Option<SocketAddr>,
    /// With a test key, also try returns, refused cards, a dispute, a failed refund and a saved
    /// card. Takes a few minutes.
    #[arg(long, conflicts_with = "no_purchase")]
    money_path: bool,
    /// Do not wait for a person to pay on the provider's page.
    #[arg(long, requires = "money_path")]
    unattended: bool,
    /// Write the provider's answers into this file, without secrets and personal data.
    #[arg(long, value_name = "FILE", requires = "money_path")]
    save_answers: Option<PathBuf>,
}

fn parse_selector(text: &str) -> Result<String, &'static str> {
    let is_allowed = |it: char| it.is_ascii_alphanumeric() || it == '-' || it == '_';
    let is_label = |label: &str| (1..64).contains(&label.len()) && label.chars().all(is_allowed);
    let is_valid = text.split('.').all(is_label) && !text.contains("_domainkey");
    is_valid.then(|| text.to_owned()).ok_or("must be the part of the name before ._domainkey")
}

fn parse_resolver(text: &str) -> Result<SocketAddr, std::net::AddrParseError> {
    text.parse::<IpAddr>().map(|address| SocketAddr::new(address, 53)).or_else(|_| text.parse())
}

/// Checks the installation. Fails with [`CommandFailure::Check`] if a check fails.
pub async fn run(context: &CommandContext, args: DoctorArgs) -> Result<()> {
    let mut profile = ClusterFile::read(&context.home)?;
    if profile.regions.is_empty() {
        return Err(CommandFailure::Usage("cluster.json has no regions: add one".into()).into());
    }
    let http = requests::client_trusting("--shop-ca-file", args.shop_ca_file.as_deref())
        .map_err(|error| CommandFailure::Usage(format!("{error:#}")))?;
    if let Some(file) = &args.save_answers {
        // Found out before the steps, and without emptying an earlier file.
        let opened = std::fs::File::options().create(true).append(true).open(file);
        opened.map_err(|error| CommandFailure::Usage(format!("{}: {error}", file.display())))?;
    }
    let print = |lines: &[CheckLine]| {
        if !context.json {
            lines.iter().for_each(output::line);
        }
    };

    let whole_profile = profile.clone();
    let written_off = remove_written_off(&mut profile).await;
    let (nodes, mut lines) = examine(&profile, &written_off, &http).await;
    lines.extend(crate::console::check(&http, &profile).await);
    print(&lines);

    let (regions, webhook_timeout) = (one_per_region(&nodes), args.webhook_timeout);
    let shop = TestedShop { profile: &profile, nodes: regions, http: &http, webhook_timeout };
    let prices = payment_pages::find_prices(&shop).await;
    let of_services = try_services(&args, &nodes, &prices).await;
    print(&of_services);
    lines.extend(of_services);

    let obstacle = purchase_obstacle(&args, &profile, &nodes, &lines);
    let mut bought = match obstacle {
        Some(reason) => vec![NamedCheck("purchase", "all").skipped(reason)],
        None => purchase::run(&shop, &prices, args.money_path).await,
    };
    let has_bought =
        bought.iter().any(|it| it.check == "purchase" && it.result == CheckVerdict::Ok);
    if let Some(to) = &args.mail_to {
        bought.extend(mail::send_tickets(&shop, to.as_str()).await);
    }
    print(&bought);
    lines.extend(bought);

    if args.money_path {
        let of_money = match has_bought {
            true => try_money_path(&args, &shop, &whole_profile).await?,
            false => {
                let fix = "let the test purchase pass first, which needs a test key at every node";
                vec![NamedCheck("money", "all").failed("no step has run", fix)]
            }
        };
        print(&of_money);
        lines.extend(of_money);
    }

    let mut of_backups = crate::backups::check(&context.home, &profile).await;
    let disks = alarms::of_own_disks(&context.home);
    of_backups.extend(disks.iter().map(|alarm| NamedCheck("alarm", "all").alarm(alarm)));
    if alerts::lacks_watcher(&context.home) {
        let fix = "run the install.sh of the machine with root's home, which starts \
                   boxoffice-alerts.service, or keep `alerts watch` running";
        let finding = "alerts have receivers, but no watcher has run with this home";
        of_backups.push(NamedCheck("alerts", "all").warning(finding, fix));
    }
    // The leader may have these from `alerts watch`.
    of_backups
        .retain(|own| lines.iter().all(|it| it.check != "alarm" || it.finding != own.finding));
    print(&of_backups);
    lines.extend(of_backups);

    let failed = lines.iter().filter(|line| line.result == CheckVerdict::Failed).count();
    if context.json {
        output::json(&json!({"ok": failed == 0, "checks": lines}))?;
    } else if failed == 0 {
        output::line("no check failed");
    }
    if failed > 0 {
        let summary = format!("{failed} of {} checks failed", lines.len());
        return Err(CommandFailure::Check(summary).into());
    }
    Ok(())
}

/// The sender's DNS records, and the nodes' trials.
async fn try_services(
    args: &DoctorArgs,
    nodes: &[VisitedNode],
    prices: &[PagePrice],
) -> Vec<CheckLine> {
    let senders = nodes.iter().filter_map(|node| node.diagnosis.sender.as_ref());
    let domains = BTreeSet::from_iter(senders.filter_map(|it| it.address.rsplit('@').next()));
    let records =
        domains.iter().map(|it| sender_records::check(it, &args.dkim_selector, args.resolver));
    let of_test = PagePrice { price: payment_pages::test_price(), source: PriceSource::TestTicket };
    let price = prices.first().copied().unwrap_or(of_test);
    let trials = nodes.iter().filter(|_| !args.no_purchase).map(|it| node_trials::run(it, price));
    let (records, trials) = tokio::join!(join_all(records), join_all(trials));
    [records.concat(), trials.concat()].concat()
}

async fn try_money_path(
    args: &DoctorArgs,
    shop: &TestedShop<'_>,
    whole_profile: &ClusterFile,
) -> Result<Vec<CheckLine>> {
    let path = MoneyPath {
        shop,
        whole_profile,
        waits_for_payer: !args.unattended,
        mail_to: args.mail_to.as_ref().map(EmailAddress::as_str),
        saves_answers: args.save_answers.is_some(),
    };
    let report = Box::pin(path.run()).await;
    if let Some(file) = &args.save_answers {
        let steps = std::collections::BTreeMap::from_iter(report.answers);
        let saved = json!({"api_version": STRIPE_API_VERSION, "steps": steps});
        std::fs::write(file, format!("{saved:#}\n")).with_context(|| file.display().to_string())?;
    }
    Ok(report.lines)
}

/// Returns the removed regions. They stay if no other is left, so that their checks fail.
async fn remove_written_off(profile: &mut ClusterFile) -> Vec<RegionName> {
    let living: Vec<_> = living_regions::fetch(profile).await.into_iter().cloned().collect();
    let removed = profile.regions.extract_if(.., |it| !living.is_empty() && !living.contains(it));
    removed.map(|it| it.region).collect()
}

/// Runs all checks that only read.
async fn examine(
    profile: &ClusterFile,
    written_off: &[RegionName],
    http: &reqwest::Client,
) -> (Vec<VisitedNode>, Vec<CheckLine>) {
    let mut visits = Vec::new();
    for region in &profile.regions {
        for (at, url) in region.admin_urls().into_iter().enumerate() {
            let name = match region.admins.is_empty() {
                true => region.region.to_string(),
                false => format!("{} node {}", region.region, at + 1),
            };
            visits.push(node_visit::visit(region, name, url));
        }
    }
    let shops: BTreeSet<&str> = profile.regions.iter().map(|it| it.public.as_str()).collect();
    let (visits, mut of_arbiters, of_edges, of_shops, mut of_leader) = tokio::join!(
        join_all(visits),
        arbiters::check(profile),
        join_all(profile.edges.iter().map(shop::check_edge)),
        join_all(shops.iter().map(|url| shop::check(http, profile, url))),
        alarms::fetch(profile),
    );

    let (mut nodes, mut lines) = (Vec::new(), Vec::new());
    for visit in visits {
        match visit {
            Ok(mut node) => {
                node.diagnosis.peers.retain(|peer, _| !written_off.contains(peer));
                nodes.push(node);
            }
            Err(explanation) => lines.extend(explanation),
        }
    }
    lines.extend(judge_nodes(profile, &nodes));
    lines.extend(
        written_off.iter().map(|it| NamedCheck("node", it.as_str()).skipped("written off")),
    );
    of_leader.retain(|alarm| {
        !lines.iter().any(|line: &CheckLine| line.finding.starts_with(&alarm.heading))
    });
    // That of `alerts watch` is older than these visits, as after the start of a machine.
    for node in &nodes {
        let heading = format!("{} in {}", alarms::NO_NODE, node.diagnosis.region);
        of_leader.retain(|alarm| alarm.heading != heading);
    }
    lines.extend(of_leader.iter().map(|alarm| NamedCheck("alarm", "all").alarm(alarm)));
    lines.extend(of_arbiters.lines);
    of_arbiters.clocks.extend(nodes.iter().flat_map(VisitedNode::clocks));
    lines.extend(clocks::judge(of_arbiters.clocks));
    if of_edges.is_empty() {
        lines.push(NamedCheck("dns", "edges").skipped("cluster.json has no edges"));
    }
    lines.extend(of_edges);
    lines.extend(of_shops.concat());

    // Links in mails and the return from the provider use the nodes' own idea of the address.
    let linked: BTreeSet<String> = nodes.iter().map(|it| it.diagnosis.base_url.clone()).collect();
    let others = linked.iter().filter(|url| !shops.contains(url.as_str()));
    lines.extend(join_all(others.map(|url| shop::check(http, profile, url))).await.concat());
    (nodes, lines)
}

fn judge_nodes(profile: &ClusterFile, nodes: &[VisitedNode]) -> Vec<CheckLine> {
    let regions: Vec<_> =
        one_per_region(nodes).into_iter().map(|it| &it.diagnosis.region).collect();
    let mut shops: Vec<_> = profile.regions.iter().map(|it| (&it.region, &it.public)).collect();
    shops.extend(nodes.iter().map(|it| (&it.diagnosis.region, &it.diagnosis.base_url)));

    let mut lines = Vec::new();
    for VisitedNode { name, diagnosis, status, .. } in nodes {
        lines.extend(node_checks::judge_status(name, status));
        lines.extend(node_checks::judge(name, diagnosis, &regions));
        lines.extend(sign_in::judge(name, diagnosis.sign_in.as_ref()));
        lines.push(provider::judge_key(name, diagnosis.provider.as_ref()));

        let Some(account) = &diagnosis.provider else { continue };
        let mut urls = vec![diagnosis.base_url.as_str()];
        for &(region, url) in &shops {
            let forwards = !account.needs_own_endpoint && diagnosis.peers.contains_key(region);
            if forwards || *region == diagnosis.region {
                urls.push(url.as_str());
            }
        }
        lines.push(provider::judge_endpoints(name, account, &urls));
        let others = shops.iter().filter(|(region, _)| **region != diagnosis.region);
        let others: Vec<_> = others.map(|(_, url)| url.as_str()).collect();
        lines.extend(provider::judge_sharing(name, account, &urls, &others));
    }
    let sign_ins: Vec<_> = nodes.iter().map(|node| node.diagnosis.sign_in.as_ref()).collect();
    lines.extend(sign_in::judge_agreement(&sign_ins));
    lines.extend(provider::judge_modes(&key_modes(nodes)));
    lines
}

fn one_per_region(nodes: &[VisitedNode]) -> Vec<&VisitedNode> {
    let mut first: Vec<_> = nodes.iter().collect();
    first.dedup_by_key(|node| node.diagnosis.region.clone());
    first
}

fn key_modes(nodes: &[VisitedNode]) -> Vec<Option<ProviderKeyMode>> {
    nodes.iter().map(|node| node.diagnosis.provider.as_ref().map(|it| it.mode)).collect()
}

/// The test concert goes on sale in every region, so every key must be known as a test key.
fn purchase_obstacle(
    args: &DoctorArgs,
    profile: &ClusterFile,
    nodes: &[VisitedNode],
    lines: &[CheckLine],
) -> Option<&'static str> {
    if args.no_purchase {
        return Some("--no-purchase");
    }
    let listed: usize = profile.regions.iter().map(|region| region.admin_urls().len()).sum();
    let mut peers = nodes.iter().flat_map(|node| node.diagnosis.peers.keys());
    if nodes.len() < listed || peers.any(|peer| profile.region(Some(peer)).is_err()) {
        return Some("a node is silent or not in cluster.json, and its key may be live");
    }
    if let Some(reason) = provider::purchase_obstacle(&key_modes(nodes)) {
        return Some(reason);
    }
    if profile.arbiters.is_empty() && nodes.iter().any(|it| !it.diagnosis.arbiters.is_empty()) {
        return Some("cluster.json lacks the arbiters, which create concerts");
    }
    let blocks = |line: &CheckLine| {
        line.result == CheckVerdict::Failed
            && !["mail", sign_in::CHECK, cache::CHECK, node_trials::WALLET_CHECK]
                .contains(&line.check)
            && line.check != node_checks::BOTS_CHECK
            && line.check != crate::console::CHECK
            && !arbiter_api::server_findings::spares_purchases(&line.finding)
    };
    lines.iter().any(blocks).then_some("mend the failures first")
}
