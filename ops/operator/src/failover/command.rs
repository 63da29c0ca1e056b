//! The subcommands `servers`, `promote` and `standby`, with the same steps for PostgreSQL and
//! Redis.
//!
//! Invariant: a standby is promoted only after its primary is fenced, or after the operator has
//! confirmed with `--fenced` that it is stopped. A release is recorded before it takes effect, and
//! the record ends only after the standby is required again.

use super::postgres_server::PostgresServer;
use super::redis_server::RedisServer;
use super::release_record::ReleaseRecord;
use super::server_pair::{POLL_INTERVAL, PairRole, PairedServer, ServerPair, ServerRow};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, bail, ensure};
use arbiter_api::StandbyKind;
use arbiter_api::continuation::{ContinuationStep, DatabaseIdentity};
use clap::builder::NonEmptyStringValueParser;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use region_api::RegionName;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// Time for a new standby to connect. Redis copies all its data first.
const ATTACH_WITHIN: Duration = Duration::from_mins(1);
/// Time for the nodes to find a promoted server.
const NODES_CONNECT_WITHIN: Duration = Duration::from_secs(30);

/// Subcommands of `ops region` that connect to a region's PostgreSQL and Redis.
#[derive(Debug, clap::Subcommand)]
pub enum FailoverCommand {
    /// Show which PostgreSQL and Redis of a region is the primary, and whether its standby works
    Servers {
        /// The region
        region: RegionName,
    },
    /// Fence the primary PostgreSQL or Redis of a region, then promote its standby
    Promote(PromoteArgs),
    /// Sell without a standby that has failed, or require it again
    Standby(StandbyArgs),
}

/// Arguments of `ops region promote`.
#[derive(Debug, clap::Args)]
pub struct PromoteArgs {
    /// The region
    region: RegionName,
    /// The server that fails over
    server: PairKind,
    /// How you stopped a primary that does not answer, such as "powered off". Being unreachable is
    /// not enough: nodes may still reach it
    #[arg(long, value_name = "TEXT", value_parser = NonEmptyStringValueParser::new())]
    fenced: Option<String>,
    /// Promote a standby that was released, or of which the arbiters cannot tell. A region on a
    /// released PostgreSQL halts until `region continue`
    #[arg(long, requires = "fenced")]
    accept_loss: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Arguments of `ops region standby`.
#[derive(Debug, clap::Args)]
pub struct StandbyArgs {
    /// The region
    region: RegionName,
    /// The server whose standby is meant
    server: PairKind,
    /// Whether writes wait for the standby
    action: StandbyAction,
    /// For `release`: how you stopped a standby that does not answer, such as "powered off"
    #[arg(long, value_name = "TEXT", value_parser = NonEmptyStringValueParser::new())]
    fenced: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum PairKind {
    Postgres,
    Redis,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum StandbyAction {
    /// Confirm writes without it. They then exist on one disk only
    Release,
    /// Wait until it has all data, then confirm only writes that it has
    Require,
}

/// Runs the subcommand, then shows the region's servers.
pub async fn run(context: &CommandContext, command: FailoverCommand) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    let (FailoverCommand::Servers { region }
    | FailoverCommand::Promote(PromoteArgs { region, .. })
    | FailoverCommand::Standby(StandbyArgs { region, .. })) = &command;
    let region = cluster.region(Some(region))?;
    let record = |server| ReleaseRecord::new(context.home.path(), &cluster, &region.region, server);
    let [postgres, redis] = [StandbyKind::Postgres, StandbyKind::Redis].map(record);
    match &command {
        FailoverCommand::Servers { .. } => {}
        FailoverCommand::Promote(args) => match args.server {
            PairKind::Postgres => promote::<PostgresServer>(region, &postgres, args).await?,
            PairKind::Redis => promote::<RedisServer>(region, &redis, args).await?,
        },
        FailoverCommand::Standby(args) => match args.server {
            PairKind::Postgres => change_standby::<PostgresServer>(region, &postgres, args).await?,
            PairKind::Redis => change_standby::<RedisServer>(region, &redis, args).await?,
        },
    }
    let (postgres, redis) = tokio::try_join!(
        ServerPair::<PostgresServer>::read(region),
        ServerPair::<RedisServer>::read(region)
    )?;
    let rows: Vec<ServerRow> = postgres.into_rows().chain(redis.into_rows()).collect();
    if context.json {
        return output::json(&rows);
    }
    let mut table = output::table(&["server", "address", "role"]);
    for row in rows {
        table.add_row([row.server.to_owned(), row.address, row.role.to_string()]);
    }
    output::line(table);
    Ok(())
}

/// Reads the servers, unless their failover is not ours to decide.
async fn read_own_pair<S: PairedServer>(region: &RegionAccess) -> Result<ServerPair<S>> {
    let why = if region.managed_elsewhere {
        "has `managed_elsewhere` in cluster.json. Use the tools of its provider, Patroni or \
         Sentinel: a second party that decides could make two primaries"
    } else if S::all_of(region)?.len() > 2 {
        "has more than two such servers, and this command cannot tell which standby has all \
         writes. Use Patroni or Sentinel"
    } else {
        return ServerPair::read(region).await;
    };
    bail!(CommandFailure::Usage(format!("nothing was done: {} {why}", region.region)))
}

async fn promote<S: PairedServer>(
    region: &RegionAccess,
    record: &ReleaseRecord<'_>,
    args: &PromoteArgs,
) -> Result<()> {
    let pair = read_own_pair::<S>(region).await?;
    let Some(standby) = pair.find(|role| *role == PairRole::Standby) else {
        bail!("nothing was done: no standby answers. {}", pair.describe());
    };
    let (fencing, is_older_copy) = match (pair.silent(), &args.fenced) {
        (None, _) => ("The primary is fenced first, and no write is lost.".to_owned(), false),
        (Some(_), Some(how)) => {
            let is_released = record.is_released().await;
            let risk = judge_release(&is_released, args.accept_loss)?;
            let text = format!("You confirm that the primary is stopped ({how}).{risk}");
            (text, is_released.unwrap_or(false))
        }
        (Some(_), None) => bail!(CommandFailure::Usage(format!(
            "nothing was done: the primary cannot be fenced from here. {}. Stop it or power its \
             machine off, then repeat this command with --fenced HOW",
            pair.describe()
        ))),
    };
    let consequences = format!(
        "{} at {} becomes the primary of {}. {fencing} New writes exist on one disk only, until \
         you run `cargo ops region standby … require`.",
        S::NAME,
        standby.address(),
        region.region
    );
    args.confirmation.ask(&consequences, region.region.as_str())?;
    // The primary may have returned while the operator was reading. Scripts skip this second
    // look, because a silent primary delays it by seconds in which the region sells nothing.
    let now = match args.confirmation.is_interactive() {
        true => Some(ServerPair::<S>::read(region).await?),
        false => None,
    };
    // An interrupted switchover leaves a fenced primary whose standby may be behind.
    let has_writes =
        |role: &PairRole| matches!(role, PairRole::Primary { .. } | PairRole::FormerPrimary);
    if let Some(primary) = now.iter().chain([&pair]).find_map(|pair| pair.find(has_writes)) {
        primary.fence(standby).await.context("fencing the primary")?;
    }
    standby.promote().await.context("promoting the standby")?;

    let halted = match args.server {
        PairKind::Postgres if is_older_copy => halt(region, record, args).await,
        _ => Ok(()),
    };
    // The new primary requires no standby, so the next one is released from its start.
    halted.and(record.mark_released().await)
}

/// Refuses a standby that may lack confirmed writes. Returns the risk that `accept_loss` takes.
fn judge_release(is_released: &Result<bool>, accept_loss: bool) -> Result<&'static str> {
    let why = match (is_released, accept_loss) {
        (Ok(false), _) => return Ok(""),
        (Ok(true), true) => {
            return Ok(" The standby was released, and its missing writes are lost.");
        }
        (Err(_), true) => return Ok(" You also confirm that the standby was required until then."),
        (Ok(true), false) => {
            "the standby was released, so it may lack confirmed writes. Restart the \
                              primary. If its disk is lost, add --accept-loss"
                .to_owned()
        }
        (Err(error), false) => format!(
            "only the arbiters know whether the standby was released: {error:#}. Start them. If \
             you are sure that it was required, add --accept-loss"
        ),
    };
    bail!(CommandFailure::Check(format!("nothing was done: {why}")))
}

/// Halts a region whose promoted PostgreSQL may lack sales, as the first step of `region continue`
/// does. Its nodes notice only some losses by themselves.
async fn halt(region: &RegionAccess, record: &ReleaseRecord<'_>, args: &PromoteArgs) -> Result<()> {
    let name = &region.region;
    if record.is_standalone() {
        output::advice(format_args!(
            "Now run `cargo ops region accept-books {name} --reason TEXT`"
        ));
        return Ok(());
    }
    let next = format!("run `cargo ops region continue {name} --fenced HOW`");
    let begin = ContinuationStep::Begin { fenced: args.fenced.clone().unwrap_or_default() };
    let (node, began) = (AdminClient::of(region)?, Instant::now());
    while let Err(error) = node.put::<DatabaseIdentity>("/v1/continuation", &begin).await {
        if began.elapsed() > NODES_CONNECT_WITHIN {
            return Err(error.context(format!("the standby is promoted, but not halted: {next}")));
        }
        sleep(POLL_INTERVAL).await;
    }
    output::advice(format_args!("{name} is halted until you {next}"));
    Ok(())
}

async fn change_standby<S: PairedServer>(
    region: &RegionAccess,
    record: &ReleaseRecord<'_>,
    args: &StandbyArgs,
) -> Result<()> {
    let pair = read_own_pair::<S>(region).await?;
    ensure!(pair.0.len() > 1, "{} has only one {}", region.region, S::NAME);
    let primary = pair.primary()?;
    if let StandbyAction::Release = args.action {
        if pair.silent().is_some() && args.fenced.is_none() {
            bail!(CommandFailure::Usage(format!(
                "nothing was done: the other server may have been promoted. {}. If it was not, \
                 stop it, then repeat this command with --fenced HOW",
                pair.describe()
            )));
        }
        let consequences = format!(
            "{} at {} will confirm writes without a standby. If its disk fails, they are lost. Do \
             not continue if the other server has been promoted: both would sell.",
            S::NAME,
            primary.address()
        );
        args.confirmation.ask(&consequences, region.region.as_str())?;
        record.mark_released().await?;
        return primary.require_standby(false).await;
    }
    if let Some(former) = pair.find(|role| *role == PairRole::FormerPrimary) {
        former.follow(primary).await?;
    }
    let attached = async {
        while !matches!(primary.role().await?, PairRole::Primary { has_standby: true, .. }) {
            sleep(POLL_INTERVAL).await;
        }
        anyhow::Ok(())
    };
    output::note("waiting until the standby has all data");
    let late = "no standby has all data yet: start it, or wait, and repeat this command. A \
                PostgreSQL that was away for long needs a new copy";
    timeout(ATTACH_WITHIN, attached).await.context(late)??;
    primary.require_standby(true).await?;
    let unrecorded = "the standby is required, but the arbiters may still know it as released; \
                      repeat this command when they answer";
    record.mark_required().await.context(unrecorded)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_a_standby_that_is_known_as_required_is_promoted_without_accepting_a_loss() {
        for (is_released, refusal) in [
            (Ok(false), None),
            (Ok(true), Some("the standby was released")),
            (Err(anyhow::anyhow!("no leader")), Some("only the arbiters know")),
        ] {
            let error = judge_release(&is_released, false).err().map(|it| it.to_string());
            assert_eq!(error.is_some(), refusal.is_some(), "{error:?}");
            assert!(error.unwrap_or_default().contains(refusal.unwrap_or_default()));
            assert!(judge_release(&is_released, true).is_ok());
        }
    }

    #[tokio::test]
    async fn servers_that_are_managed_elsewhere_or_more_than_two_are_left_alone() {
        let password = tempfile::NamedTempFile::new().unwrap();
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("redis://{}", listener.local_addr().unwrap());
        for (is_managed, reason) in [(true, "managed_elsewhere"), (false, "more than two")] {
            let region = json!({
                "region": "east", "public": "https://a", "admin": "https://a",
                "operator_token_file": "token", "managed_elsewhere": is_managed,
                "redis": {"url": url, "other_urls": [url, url], "password_file": password.path()},
            });
            let region: RegionAccess = serde_json::from_value(region).unwrap();
            let pair = read_own_pair::<RedisServer>(&region).await;
            assert!(pair.is_err_and(|error| error.to_string().contains(reason)), "{reason}");
        }
    }
}
