//! The subcommands `servers`, `promote` and `standby`, with the same steps for PostgreSQL and
//! Redis.
//!
//! Invariant: a standby is promoted only after its primary is fenced, or after the operator has
//! confirmed with `--fenced` that it is stopped.

use super::postgres_server::PostgresServer;
use super::redis_server::RedisServer;
use super::server_pair::{POLL_INTERVAL, PairRole, PairedServer, ServerPair, ServerRow};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, bail, ensure};
use clap::builder::NonEmptyStringValueParser;
use cluster::{ClusterFile, RegionAccess};
use region_api::RegionName;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Time for a new standby to connect. Redis copies all its data first.
const ATTACH_WITHIN: Duration = Duration::from_secs(60);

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
    match &command {
        FailoverCommand::Servers { .. } => {}
        FailoverCommand::Promote(args) => match args.server {
            PairKind::Postgres => promote::<PostgresServer>(region, args).await?,
            PairKind::Redis => promote::<RedisServer>(region, args).await?,
        },
        FailoverCommand::Standby(args) => match args.server {
            PairKind::Postgres => change_standby::<PostgresServer>(region, args).await?,
            PairKind::Redis => change_standby::<RedisServer>(region, args).await?,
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

async fn promote<S: PairedServer>(region: &RegionAccess, args: &PromoteArgs) -> Result<()> {
    let pair = read_own_pair::<S>(region).await?;
    let Some(standby) = pair.find(|role| *role == PairRole::Standby) else {
        bail!("nothing was done: no standby answers. {}", pair.describe());
    };
    let fencing = match (pair.silent(), &args.fenced) {
        (None, _) => "The primary is fenced first, and no write is lost.".to_owned(),
        (Some(_), Some(how)) => format!(
            "You confirm that the primary is stopped ({how}), and that its standby was required \
             until then. A released standby may lack confirmed writes."
        ),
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
    standby.promote().await.context("promoting the standby")
}

async fn change_standby<S: PairedServer>(region: &RegionAccess, args: &StandbyArgs) -> Result<()> {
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
    primary.require_standby(true).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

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
