//! `ops status`: shows the state of regions, arbiters and edges on one screen.
//!
//! Concerts are only listed with `--concert NAME` or `--all`, because a seller may have thousands.

use crate::arbiter::{self, ArbiterStatus};
use crate::edge::{self, EdgeStatus};
use crate::output::state_text;
use crate::{CommandContext, CommandFailure, alarms, living_regions, output};
use anyhow::Result;
use arbiter_api::checks::OperatorCheck;
use arbiter_api::overview::ConsoleAlarm;
use arbiter_api::{advice, findings, server_findings};
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::home::ClusterHome;
use cluster::{ClusterFile, RegionAccess};
use common::program_name::in_command;
use region_api::ConcertName;
use region_api::wire::{ConcertStatus, NodeStatus};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

const WRITTEN_OFF: &str = "written off";
const UNREACHABLE: &str = "unreachable";

/// Arguments of `ops status`.
#[derive(Debug, clap::Args)]
pub struct StatusArgs {
    /// Show the tickets of this concert in each region
    #[arg(long, value_name = "NAME", conflicts_with = "all")]
    concert: Option<ConcertName>,
    /// List the active, the halted and the newest concerts; `concert list` has all
    #[arg(long)]
    all: bool,
}

#[derive(Serialize)]
struct ClusterStatus {
    regions: Vec<RegionSummary>,
    arbiters: Vec<ArbiterStatus>,
    edges: Vec<EdgeStatus>,
    findings: Vec<ConsoleAlarm>,
}

#[derive(Serialize)]
struct RegionSummary {
    region: String,
    public: String,
    admin: String,
    /// `ready`, `draining`, `not ready: …`, `unreachable: …` or `written off`.
    state: String,
    /// The same for each node, by its URL.
    #[serde(skip_serializing_if = "is_single")]
    node_states: BTreeMap<String, String>,
    /// Status of the node, if it answered, with the requested concerts only.
    node: Option<NodeStatus>,
    /// Sum over the listed concerts and all others on sale.
    totals: TicketTotals,
}

fn is_single(nodes: &BTreeMap<String, String>) -> bool {
    nodes.len() == 1
}

/// Numbers of waiting buyers and of tickets.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
struct TicketTotals {
    waiting: u64,
    available: i64,
    held: i64,
    sold: i64,
}

impl TicketTotals {
    fn of(concert: &ConcertStatus) -> Self {
        let mut stock = Self { waiting: concert.queued, ..Self::default() };
        for pool in &concert.pools {
            stock.available += pool.available;
            stock.held += pool.held;
            stock.sold += pool.columns.sold + pool.sales_to_roll_up - pool.columns.refunded;
        }
        stock
    }

    fn add(&mut self, other: Self) {
        self.waiting += other.waiting;
        self.available += other.available;
        self.held += other.held;
        self.sold += other.sold;
    }

    fn cells(self) -> [String; 4] {
        [
            self.waiting.to_string(),
            self.available.to_string(),
            self.held.to_string(),
            self.sold.to_string(),
        ]
    }
}

/// The answers of regions and arbiters, and the findings in them.
pub(crate) struct ClusterSurvey {
    regions: Vec<RegionSummary>,
    arbiters: Result<Vec<ArbiterStatus>>,
    /// Each finding once, urgent ones first.
    pub(crate) findings: Vec<ConsoleAlarm>,
    /// Those that the leader cannot make.
    pub(crate) unknown_to_leader: Vec<ConsoleAlarm>,
    /// The headings that only the leader has given.
    pub(crate) only_of_leader: BTreeSet<String>,
}

impl ClusterSurvey {
    /// Never fails: a server that does not answer is a finding.
    pub(crate) async fn take(
        home: &ClusterHome,
        cluster: &ClusterFile,
        concert: Option<&ConcertName>,
    ) -> Self {
        let regions = cluster.regions.iter().map(|region| region_status(region, concert));
        let (mut regions, arbiters, living, of_leader, of_certificates, of_files) = tokio::join!(
            futures::future::join_all(regions),
            arbiter_statuses(cluster),
            living_regions::fetch(cluster),
            alarms::fetch(cluster),
            alarms::of_certificates(cluster),
            alarms::of_own_files(home),
        );
        let is_living = |name: &str| living.iter().any(|it| it.region.as_str() == name);
        for region in regions.iter_mut().filter(|it| it.node.is_none() && !is_living(&it.region)) {
            WRITTEN_OFF.clone_into(&mut region.state);
        }
        let living = || regions.iter().filter(|it| is_living(&it.region));

        let mut unknown_to_leader = Vec::from_iter(living().filter_map(silent_nodes));
        unknown_to_leader.extend(of_arbiters(arbiters.as_deref().unwrap_or_default()));
        unknown_to_leader.extend(of_files);
        unknown_to_leader.extend(of_certificates);

        let nodes = Vec::from_iter(living().filter_map(|it| it.node.as_ref()));
        let own = [findings::of_nodes(&nodes), unknown_to_leader.clone()].concat();
        let headings = of_leader.iter().map(|alarm| alarm.heading.clone());
        let only_of_leader =
            headings.filter(|heading| own.iter().all(|it| it.heading != *heading)).collect();
        let findings = all_findings(own, of_leader);
        Self { regions, arbiters, findings, unknown_to_leader, only_of_leader }
    }

    /// The regions of which no node answers, although they are not written off.
    pub(crate) fn silent_regions(&self) -> Vec<&str> {
        let silent = self.regions.iter().filter(|it| it.node.is_none() && it.state != WRITTEN_OFF);
        silent.map(|region| region.region.as_str()).collect()
    }
}

/// Fetches the status of every server. Exit code 3 if no region answers.
pub async fn run(context: &CommandContext, args: StatusArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    let (ClusterSurvey { mut regions, arbiters, findings, .. }, edges) = tokio::join!(
        ClusterSurvey::take(&context.home, &cluster, args.concert.as_ref()),
        edge::statuses(&cluster),
    );

    let known: BTreeSet<ConcertName> =
        regions.iter().flat_map(concerts).map(|known| known.concert.clone()).collect();
    if let Some(asked) = args.concert.as_ref().filter(|asked| !known.contains(*asked)) {
        return Err(CommandFailure::Usage(format!(
            "no concert {asked} is on sale; `concert list` lists all"
        ))
        .into());
    }
    for node in regions.iter_mut().filter_map(|region| region.node.as_mut()) {
        node.concerts.retain(|concert| args.all || args.concert.as_ref() == Some(&concert.concert));
    }
    report_edges(&cluster, &edges).await;
    let unreachable = regions.iter().all(|region| region.node.is_none());
    let status = ClusterStatus { regions, arbiters: arbiters?, edges, findings };
    if context.json {
        output::json(&status)?;
    } else {
        print(&status, &args, known.len());
        status.findings.iter().for_each(print_finding);
    }
    if unreachable {
        let detail = format!("no region answers; {}", cluster.start_advice());
        return Err(CommandFailure::Unreachable(detail).into());
    }
    Ok(())
}

/// Each finding once. Where the console advises this command, `doctor` has further details.
fn all_findings(own: Vec<ConsoleAlarm>, of_leader: Vec<ConsoleAlarm>) -> Vec<ConsoleAlarm> {
    let (mut all, mut headings) = ([own, of_leader].concat(), BTreeSet::new());
    all.retain(|finding| headings.insert(finding.heading.clone()));
    all.sort_by_key(|finding| !finding.is_urgent);
    for command in all.iter_mut().filter_map(|finding| finding.command.as_mut()) {
        let is_this = in_command(command) == in_command(advice::STATUS);
        *command = in_command(if is_this { advice::DOCTOR } else { command.as_str() });
    }
    all
}

fn silent_nodes(region: &RegionSummary) -> Option<ConsoleAlarm> {
    let (url, state) = region.node_states.iter().find(|(_, it)| it.starts_with(UNREACHABLE))?;
    let (heading, meaning) = match region.node {
        Some(_) => ("A node does not answer", "Its other nodes sell on."),
        None => (alarms::NO_NODE, "It sells nothing, unless only this machine is cut off."),
    };
    Some(findings::urgent(
        format!("{heading} in {}", region.region),
        &format!("{meaning} Cause: {url} is {state}."),
        "Start the node, or mend the way to it. This looks for the reason:",
        advice::DOCTOR.to_owned(),
    ))
}

fn of_arbiters(arbiters: &[ArbiterStatus]) -> Vec<ConsoleAlarm> {
    let names = Vec::from_iter(arbiters.iter().map(|it| format!("arbiter {}", it.id)));
    server_findings::describe(arbiters.iter().zip(&names).flat_map(|(arbiter, name)| {
        arbiter.findings.iter().map(|finding| (name.as_str(), finding))
    }))
}

fn print_finding(finding: &ConsoleAlarm) {
    let (text, next_step) = alarms::texts(finding);
    let mark = if finding.is_urgent { "ALARM" } else { "note" };
    output::line(format_args!("\n{mark}: {text}.\n  {next_step}"));
}

/// Tells the console's readiness list whether the edges answer.
async fn report_edges(cluster: &ClusterFile, edges: &[EdgeStatus]) {
    let serving = edges.iter().filter(|edge| edge.as_of.is_some()).count();
    let (passed, summary) = match edges.len() {
        0 => (true, "None in use".to_owned()),
        all => (serving == all, format!("{serving} of {all} answer")),
    };
    crate::readiness::report(cluster, OperatorCheck::Edges, passed, summary).await;
}

async fn arbiter_statuses(cluster: &ClusterFile) -> Result<Vec<ArbiterStatus>> {
    if cluster.arbiters.is_empty() {
        return Ok(Vec::new());
    }
    Ok(arbiter::statuses(&ArbiterClient::of(cluster)?, &cluster.arbiters).await)
}

fn node_state(answer: &Result<NodeStatus>) -> String {
    match answer {
        Ok(node) if node.draining => "draining".to_owned(),
        Ok(node) if node.ready => "ready".to_owned(),
        Ok(node) => format!("not ready: {}", node.missing.join(", ")),
        Err(error) => format!("{UNREACHABLE}: {error:#}"),
    }
}

/// Asks all nodes. The region has the state and the figures of its best one, and the findings of
/// all.
async fn region_status(region: &RegionAccess, concert: Option<&ConcertName>) -> RegionSummary {
    let urls = region.admin_urls();
    let asked = urls.iter().map(|url| fetch_status(region, url, concert));
    let mut answers = futures::future::join_all(asked).await;
    let node_states = urls.iter().cloned().zip(answers.iter().map(node_state)).collect();
    answers.sort_by_key(|answer| Reverse(answer.as_ref().ok().map(|it| (it.ready, !it.draining))));
    let answer = answers.swap_remove(0);

    let state = node_state(&answer);
    let mut node = answer.ok();
    if let Some(node) = &mut node {
        node.findings.extend(answers.into_iter().flatten().flat_map(|other| other.findings));
    }
    let others = node.as_ref().map(|node| node.other_concerts).unwrap_or_default();
    let mut totals = TicketTotals {
        waiting: 0,
        available: others.available,
        held: others.held,
        sold: others.sold,
    };
    node.iter()
        .flat_map(|node| &node.concerts)
        .for_each(|concert| totals.add(TicketTotals::of(concert)));
    let (public, admin) = (region.public.clone(), region.admin.clone());
    RegionSummary {
        region: region.region.to_string(),
        public,
        admin,
        state,
        node_states,
        node,
        totals,
    }
}

/// Fetches a node's status. It includes the concert `asked`, if that exists.
async fn fetch_status(
    region: &RegionAccess,
    url: &str,
    asked: Option<&ConcertName>,
) -> Result<NodeStatus> {
    let node = RegionAccess { admin: url.to_owned(), admins: Vec::new(), ..region.clone() };
    let admin = AdminClient::of(&node)?;
    let status: NodeStatus = admin.get("/v1/status").await?;
    match asked.filter(|asked| status.concerts.iter().all(|listed| listed.concert != **asked)) {
        Some(asked) if status.ready => admin.get(&format!("/v1/status?concert={asked}")).await,
        _ => Ok(status),
    }
}

fn concerts(region: &RegionSummary) -> impl Iterator<Item = &ConcertStatus> {
    region.node.iter().flat_map(|node| &node.concerts)
}

fn print(status: &ClusterStatus, args: &StatusArgs, concerts_known: usize) {
    let mut regions =
        output::table(&["region", "address", "waiting", "available", "held", "sold", "state"]);
    for region in &status.regions {
        let [waiting, available, held, sold] = region.totals.cells();
        let state = match region.node.as_ref().and_then(findings::lost_arbiters) {
            Some(_) => format!("{}, without arbiters", region.state),
            None => region.state.clone(),
        };
        regions.add_row([
            &region.region,
            &region.public,
            &waiting,
            &available,
            &held,
            &sold,
            &state,
        ]);
    }
    output::line(regions);
    for region in
        status.regions.iter().filter(|it| !is_single(&it.node_states) && it.state != WRITTEN_OFF)
    {
        for (url, state) in region.node_states.iter().filter(|(_, state)| *state != "ready") {
            output::line(format_args!("node {url} of {}: {state}", region.region));
        }
    }
    print_copies(&status.regions);
    print_warnings(&status.regions);
    if !status.arbiters.is_empty() {
        let mut arbiters = output::table(&["arbiter", "address", "state"]);
        for arbiter in &status.arbiters {
            let state = arbiter.problem.as_ref().map(|problem| format!("unreachable: {problem}"));
            let state = state.unwrap_or_else(|| arbiter.role.clone());
            arbiters.add_row([&arbiter.id.to_string(), &arbiter.operator_url, &state]);
        }
        output::line(format_args!("\n{arbiters}"));
    }
    if !status.edges.is_empty() {
        let mut edges = output::table(&["edge", "DNS", "state", "regions"]);
        for edge in &status.edges {
            let regions: Vec<String> =
                edge.regions.iter().map(|seen| format!("{} {}", seen.region, seen.state)).collect();
            edges.add_row([&edge.edge, &edge.dns, &edge.state, &regions.join(", ")]);
        }
        output::line(format_args!("\n{edges}"));
    }
    if args.all || args.concert.is_some() {
        output::line(format_args!("\n{}", concert_listing(&status.regions, args.all)));
    } else {
        let listed = "list them with --all, or one of them with --concert NAME";
        output::line(format_args!("\n{concerts_known} concerts; {listed}"));
    }
    let nodes = status.regions.iter().filter_map(|region| region.node.as_ref());
    let others = nodes.map(|node| node.other_concerts.concerts).max().unwrap_or(0);
    if others > 0 && args.concert.is_none() {
        output::line(format_args!("{others} more are on sale; `concert list` lists all"));
    }
}

/// Prints each warning once, with the regions that have it.
fn print_warnings(regions: &[RegionSummary]) {
    let mut warnings: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for region in regions {
        for warning in region.node.iter().flat_map(|node| &node.warnings) {
            warnings.entry(warning).or_default().push(&region.region);
        }
    }
    for (warning, names) in warnings {
        output::line(format_args!("warning for {}: {warning}", names.join(", ")));
    }
}

/// Prints where the tickets of each region are copied, and the age of the copies.
fn print_copies(regions: &[RegionSummary]) {
    let nodes = regions.iter().filter_map(|region| region.node.as_ref());
    let copies = nodes.flat_map(|node| {
        node.backup.copies.iter().map(move |copies| {
            format!("{} in {} {} s", copies.region, node.region, copies.age_ms / 1_000)
        })
    });
    let copies: Vec<String> = copies.collect();
    if !copies.is_empty() {
        output::line(format_args!("age of ticket copies: {}", copies.join(", ")));
    }
}

/// Formats all concerts with one row each, or one concert with a row per tier and region.
fn concert_listing(regions: &[RegionSummary], summary: bool) -> output::TextTable {
    if summary {
        let mut sums: BTreeMap<&ConcertName, (TicketTotals, String)> = BTreeMap::new();
        for concert in regions.iter().flat_map(concerts) {
            let state = concert
                .halted
                .as_ref()
                .map_or_else(|| state_text(concert.state), |_| "halted".to_owned());
            let sum = sums.entry(&concert.concert).or_insert((TicketTotals::default(), state));
            sum.0.add(TicketTotals::of(concert));
        }
        let mut listing =
            output::table(&["concert", "waiting", "available", "held", "sold", "state"]);
        for (concert, (stock, state)) in sums {
            let [waiting, available, held, sold] = stock.cells();
            listing.add_row([concert.to_string(), waiting, available, held, sold, state]);
        }
        return listing;
    }
    let mut listing = output::table(&["tier", "region", "available", "held", "sold", "state"]);
    for region in regions {
        for concert in concerts(region) {
            let state = concert.halted.as_ref();
            let state = state
                .map_or_else(|| state_text(concert.state), |reason| format!("halted: {reason}"));
            for pool in &concert.pools {
                let sold = pool.columns.sold + pool.sales_to_roll_up - pool.columns.refunded;
                listing.add_row([
                    pool.tier.to_string(),
                    region.region.clone(),
                    pool.available.to_string(),
                    pool.held.to_string(),
                    sold.to_string(),
                    state.clone(),
                ]);
            }
        }
    }
    listing
}
