//! `ops arbiter …`: shows the arbiters, adds or removes them, and backs up their state.

use crate::confirmation::Confirmation;
use crate::legacy::audit::with_old_commands;
use crate::region::RECOVER;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use arbiter_api::audit::{OperatorAction, OperatorActionPage};
use arbiter_api::{AddMemberRequest, ClusterView, CommandReply, MemberRole, TransferRequest};
use clap::Subcommand;
use cluster::arbiter_client::ArbiterClient;
use cluster::{ArbiterAccess, ClusterFile};
use region_api::search_text::fold;
use serde::Serialize;
use std::path::PathBuf;

/// Arguments of `ops arbiter`.
#[derive(Debug, clap::Args)]
pub struct ArbiterArgs {
    #[command(subcommand)]
    command: ArbiterSubcommand,
}

#[derive(Debug, Subcommand)]
enum ArbiterSubcommand {
    /// Show the state of every arbiter
    Status,
    /// Add an arbiter that was started with `join = true`. It receives the log, then votes
    Add {
        /// Raft id. It must never have been used
        id: u64,
        /// Base URL for regions and arbiters, such as https://arbiter-2.example.com:7400
        #[arg(value_name = "PEER_URL")]
        peer_url: String,
        /// Base URL for operators with a token, such as https://arbiter-2.example.com:9080
        #[arg(value_name = "OPERATOR_URL")]
        operator_url: String,
    },
    /// Remove an arbiter permanently. Its id cannot be used again
    Remove {
        /// Raft id
        id: u64,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// Transfer the leadership to another arbiter
    Transfer {
        /// Raft id of the new leader [default: the arbiter with the most complete log]
        #[arg(long)]
        to: Option<u64>,
    },
    /// List the commands of operators, with name and time
    Audit {
        /// Number of commands to list, the latest ones
        #[arg(long, default_value_t = 50)]
        last: usize,
        /// Only commands that contain this text, such as the name of a concert or an operator
        #[arg(long, default_value = "", hide_default_value = true, value_name = "TEXT")]
        search: String,
    },
    /// Save the state of the arbiters to a file
    Backup {
        /// Path of the new file. An existing file is never replaced
        #[arg(long)]
        out: PathBuf,
    },
}

/// State of an arbiter in `arbiter status` and `status`.
#[derive(Debug, Clone, Serialize)]
pub struct ArbiterStatus {
    /// Raft id.
    pub id: u64,
    /// Base URL for regions, other arbiters and operators with a certificate.
    #[serde(rename = "address")]
    pub peer_url: String,
    /// Base URL for operators with a token.
    #[serde(rename = "people")]
    pub operator_url: String,
    /// `leader`, `follower`, `learner`, `no member` or `unreachable`.
    pub role: String,
    /// Current term. `None` if the arbiter does not answer.
    pub term: Option<u64>,
    /// Index of the last applied log entry.
    pub index: Option<u64>,
    /// Index up to which the leader knows the arbiter's log to be complete.
    pub matched: Option<u64>,
    /// Error if the arbiter does not answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// Time of the answer, by the arbiter's clock.
    pub as_of: Option<region_api::Timestamp>,
    /// Faults of its disk and certificates.
    #[serde(skip)]
    pub findings: Vec<region_api::wire::ServerFinding>,
}

#[derive(Serialize)]
struct BackupFile {
    file: PathBuf,
    bytes: usize,
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: ArbiterArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    let arbiters = ArbiterClient::of(&cluster)?;
    match args.command {
        ArbiterSubcommand::Status => status(context, &arbiters, &cluster).await,
        ArbiterSubcommand::Add { id, peer_url, operator_url } => {
            let body = AddMemberRequest { id, address: peer_url, operator_url };
            let reply: CommandReply = arbiters.post("/v1/cluster/members", &body).await?;
            if cluster.arbiters.iter().all(|known| known.id != id) {
                output::note("add it to `arbiters` in cluster.json, for when the others are away");
            }
            output::print_command_reply(context, &reply)
        }
        ArbiterSubcommand::Remove { id, confirmation } => {
            let view: ClusterView = arbiters.get("/v1/cluster").await?;
            confirmation.ask(&describe_removal(&view, id)?, &id.to_string())?;
            let reply: CommandReply = arbiters.delete(&format!("/v1/cluster/members/{id}")).await?;
            output::print_command_reply(context, &reply)
        }
        ArbiterSubcommand::Transfer { to } => {
            let reply: CommandReply =
                arbiters.post("/v1/cluster/transfer", &TransferRequest { to }).await?;
            output::print_command_reply(context, &reply)
        }
        ArbiterSubcommand::Audit { last, search } => audit(context, &arbiters, last, &search).await,
        ArbiterSubcommand::Backup { out } => backup(context, &arbiters, out).await,
    }
}

fn describe_removal(view: &ClusterView, id: u64) -> Result<String> {
    let voters: Vec<u64> = view
        .members
        .iter()
        .filter(|m| m.role != MemberRole::Learner)
        .map(|member| member.id)
        .collect();
    if !view.members.iter().any(|member| member.id == id) {
        return Err(CommandFailure::Usage(format!(
            "there is no arbiter {id}; voters are {voters:?}"
        ))
        .into());
    }
    let left = voters.iter().filter(|voter| **voter != id).count();
    let may_fail = left.saturating_sub(1) / 2;
    Ok(format!(
        "Arbiter {id} is removed permanently. {left} voters remain, of which {may_fail} may fail \
         without stopping grants. Regions continue to sell the tickets that they have."
    ))
}

/// Fetches the state of every arbiter from itself, and adds what the leader knows of it.
pub async fn statuses(arbiters: &ArbiterClient, members: &[ArbiterAccess]) -> Vec<ArbiterStatus> {
    let asked =
        members.iter().map(|member| arbiters.get_from(&member.peer_url, "/v1/cluster?stale=true"));
    let views: Vec<Result<ClusterView>> = futures::future::join_all(asked).await;
    let leader_view = views
        .iter()
        .flatten()
        .filter(|view| view.leader == Some(view.meta.node))
        .max_by_key(|v| v.meta.term);
    let member_at_leader =
        |id: u64| leader_view.and_then(|view| view.members.iter().find(|member| member.id == id));
    members
        .iter()
        .zip(&views)
        .map(|(member, view)| arbiter_status(member, view, member_at_leader(member.id)))
        .collect()
}

fn arbiter_status(
    member: &ArbiterAccess,
    view: &Result<ClusterView>,
    member_at_leader: Option<&arbiter_api::ClusterMember>,
) -> ArbiterStatus {
    let meta = view.as_ref().ok().map(|view| view.meta);
    let role = match view {
        Err(_) => "unreachable",
        Ok(view) if view.leader == Some(member.id) => "leader",
        Ok(view) => {
            match view.members.iter().find(|known| known.id == member.id).map(|known| known.role) {
                Some(MemberRole::Learner) => "learner",
                Some(_) => "follower",
                None => "no member",
            }
        }
    };
    ArbiterStatus {
        id: member.id,
        peer_url: member.peer_url.clone(),
        operator_url: member.operator_url.clone(),
        role: role.to_owned(),
        term: meta.map(|meta| meta.term),
        index: meta.map(|meta| meta.index),
        matched: member_at_leader.and_then(|member| member.matched),
        problem: view.as_ref().err().map(|error| format!("{error:#}")),
        as_of: meta.map(|meta| meta.as_of),
        findings: view.as_ref().map(|view| view.findings.clone()).unwrap_or_default(),
    }
}

/// Formats the states as a table.
pub fn table(statuses: &[ArbiterStatus]) -> output::TextTable {
    let mut table = output::table(&[
        "arbiter",
        "address",
        "for operators",
        "role",
        "term",
        "index",
        "log known to leader",
        "answer's age",
    ]);
    let number = |number: Option<u64>| number.map_or("-".to_owned(), |number| number.to_string());
    for status in statuses {
        table.add_row([
            status.id.to_string(),
            status.peer_url.clone(),
            status.operator_url.clone(),
            status
                .problem
                .as_ref()
                .map_or_else(|| status.role.clone(), |why| format!("unreachable: {why}")),
            number(status.term),
            number(status.index),
            number(status.matched),
            status.as_of.map_or("-".to_owned(), output::age),
        ]);
    }
    table
}

async fn status(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    cluster: &ClusterFile,
) -> Result<()> {
    // Only the leader knows members that were added later. Without a leader, only the first members
    // are shown.
    let impatient = arbiters.clone().with_patience(std::time::Duration::ZERO);
    let view = impatient.get::<ClusterView>("/v1/cluster").await.ok();
    let mut members = cluster.arbiters.clone();
    if let Some(view) = &view {
        for known in view
            .members
            .iter()
            .filter(|known| !members.iter().any(|member| member.id == known.id))
            .cloned()
            .collect::<Vec<_>>()
        {
            let arbiter_api::ClusterMember { id, address, operator_url, .. } = known;
            members.push(ArbiterAccess {
                id,
                peer_url: address,
                operator_url,
                data_dir: PathBuf::new(),
            });
        }
    }
    let statuses = statuses(arbiters, &members).await;
    if context.json {
        output::json(&serde_json::json!({ "arbiters": statuses, "cluster": view }))?;
    } else {
        output::line(table(&statuses));
        match &view {
            Some(view) => print_cluster(view),
            None => output::line(
                "no leader: no tickets are granted. Regions continue to sell the tickets that \
                 they have",
            ),
        }
    }
    if view.is_none() {
        return Err(CommandFailure::Unreachable(format!(
            "the arbiters have no leader; {}",
            cluster.start_advice()
        ))
        .into());
    }
    Ok(())
}

fn print_cluster(view: &ClusterView) {
    output::line(format_args!(
        "incarnation {}; {}",
        view.incarnation,
        output::reply_source(&view.meta)
    ));
    if let Some(awaited) = view.awaited.as_ref().filter(|awaited| !awaited.is_empty()) {
        let names: Vec<String> = awaited.iter().map(ToString::to_string).collect();
        output::line(format_args!(
            "restored from a backup: nothing is granted until these register: {}",
            names.join(", ")
        ));
    }
    view.awaited_channels.iter().for_each(crate::channel::advise_to_confirm);
    for problem in view
        .forgotten
        .iter()
        .cloned()
        .chain(view.behind.iter().map(|(region, why)| format!("{region}: {why}")))
    {
        output::advice(format_args!("! {problem}. {RECOVER}"));
    }
}

/// Lists the last operators' commands whose text or operator contains `search`, the oldest first.
/// Refused commands are included.
async fn audit(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    last: usize,
    search: &str,
) -> Result<()> {
    let is_wanted = |it: &OperatorAction| {
        [&it.order, &it.who, &it.concerts].iter().any(|text| fold(text).contains(&fold(search)))
    };
    let (mut before, mut orders) = (u64::MAX, Vec::new());
    let (meta, first_number) = loop {
        let page: OperatorActionPage =
            arbiters.get(&format!("/v1/operator-actions?before={before}")).await?;
        let oldest = page.actions.last().map(|action| action.number);
        orders.extend(page.actions.into_iter().filter(is_wanted));
        match oldest {
            Some(oldest) if oldest < before && orders.len() < last => before = oldest,
            _ => break (page.meta, page.first_number),
        }
    };
    orders.truncate(last);
    orders.reverse();
    let orders = with_old_commands(arbiters, orders, last, is_wanted).await?;
    if context.json {
        return output::json(&serde_json::json!({
            "orders": orders,
            "first_number": first_number,
            "meta": meta,
        }));
    }
    output::line(output::reply_source(&meta));
    if first_number > 1 {
        output::line(format_args!("commands before number {first_number} are only in old backups"));
    }
    let mut table = output::table(&["number", "when", "who", "what", "result"]);
    for OperatorAction { number, at, who, order, refused, said, .. } in orders {
        let result = if refused { format!("refused: {said}") } else { said };
        table.add_row([number.to_string(), at.to_string(), who, order, result]);
    }
    output::line(table);
    Ok(())
}

async fn backup(context: &CommandContext, arbiters: &ArbiterClient, out: PathBuf) -> Result<()> {
    use std::io::Write as _;
    use std::os::unix::fs::OpenOptionsExt as _;
    let mut options = std::fs::OpenOptions::new();
    let opened = options.write(true).create_new(true).mode(0o600).open(&out);
    let mut file = opened.with_context(|| format!("creating {}", out.display()))?;
    let written = async {
        let bytes = arbiters.download("/v1/backup").await?;
        file.write_all(&bytes)
            .and_then(|()| file.sync_all())
            .with_context(|| format!("writing {}", out.display()))?;
        Ok(bytes.len())
    };
    match written.await {
        Ok(bytes) if context.json => output::json(&BackupFile { file: out, bytes }),
        Ok(bytes) => {
            output::line(format_args!("✓ {} ({bytes} bytes)", out.display()));
            Ok(())
        }
        Err(error) => {
            let _ = std::fs::remove_file(&out);
            Err(error)
        }
    }
}
