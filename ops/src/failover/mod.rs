//! `ops region servers|promote|standby`: failover of a region's PostgreSQL and Redis.
//!
//! Both run as a pair, a primary and a standby that confirms each write. A standby is promoted only
//! after the primary is fenced: by this command if it answers, otherwise by the operator. Nodes
//! find the new primary themselves.

pub mod postgres_server;
pub mod redis_server;

use crate::cli::{CommandContext, CommandFailure};
use crate::confirmation::Confirmation;
use crate::output;
use anyhow::{Context as _, Result, bail, ensure};
use clap::builder::NonEmptyStringValueParser;
use harness::cluster::{ClusterFile, RegionAccess};
use postgres_server::PostgresServer;
use redis_server::RedisServer;
use region_api::RegionName;
use serde::Serialize;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// A server that does not show its state within this time counts as unreachable.
const ANSWER_WITHIN: Duration = Duration::from_secs(3);
/// Time for a working standby to receive the last writes of its fenced primary.
const CATCH_UP_WITHIN: Duration = Duration::from_secs(10);
/// Time for a new standby to connect. Redis copies all its data first.
const ATTACH_WITHIN: Duration = Duration::from_secs(60);
/// Pause between two looks at a server.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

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
    /// How you stopped a primary that does not answer, such as "powered off". That it is silent is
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

/// Role of one server of a pair.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "role", rename_all = "snake_case")]
pub enum PairRole {
    /// Accepts writes.
    Primary {
        /// Rises with each promotion.
        promotions: u64,
        /// Whether a standby receives all writes.
        has_standby: bool,
        /// Whether writes are confirmed only when the standby has them.
        requires_standby: bool,
    },
    /// Copies the primary.
    Standby,
    /// Was fenced or replaced, and is no standby yet.
    FormerPrimary,
    /// Does not answer.
    Unreachable {
        /// The error.
        problem: String,
    },
}

impl std::fmt::Display for PairRole {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Primary { requires_standby: false, .. } => "primary, requires no standby",
            Self::Primary { has_standby: false, .. } => "primary, WAITS FOR A MISSING STANDBY",
            Self::Primary { .. } => "primary, its standby confirms each write",
            Self::Standby => "standby",
            Self::FormerPrimary => "former primary",
            Self::Unreachable { problem } => return write!(f, "unreachable: {problem}"),
        })
    }
}

/// One PostgreSQL or Redis server of a region.
pub(crate) trait PairedServer: Sized {
    /// Name of the product.
    const NAME: &str;
    /// The region's servers: two, or one in a region without standbys.
    fn all_of(region: &RegionAccess) -> Result<Vec<Self>>;
    /// `host:port`.
    fn address(&self) -> String;
    /// The role that the server itself believes to have.
    async fn role(&self) -> Result<PairRole>;
    /// Makes this primary refuse writes, and waits until `standby` has all earlier ones. If it does
    /// not get them, the primary continues.
    async fn fence(&self, standby: &Self) -> Result<()>;
    /// Makes this standby a primary that requires no standby.
    async fn promote(&self) -> Result<()>;
    /// Makes this former primary a standby.
    async fn follow(&self, primary: &Self) -> Result<()>;
    /// Sets whether this primary waits for its standby.
    async fn require_standby(&self, is_required: bool) -> Result<()>;
}

/// The servers of one kind in a region, with their roles.
pub(crate) struct ServerPair<S>(pub(crate) Vec<(S, PairRole)>);

impl<S: PairedServer> ServerPair<S> {
    /// Asks all servers. Of two primaries, the one with fewer promotions is the former one.
    pub(crate) async fn read(region: &RegionAccess) -> Result<Self> {
        let mut servers = Vec::new();
        for server in S::all_of(region)? {
            let role = timeout(ANSWER_WITHIN, server.role()).await.context("no answer").flatten();
            let unreachable = |error| PairRole::Unreachable { problem: format!("{error:#}") };
            servers.push((server, role.unwrap_or_else(unreachable)));
        }
        let promotions = |role: &PairRole| match role {
            PairRole::Primary { promotions, .. } => Some(*promotions),
            _ => None,
        };
        let latest = servers.iter().filter_map(|(_, role)| promotions(role)).max();
        for (_, role) in &mut servers {
            if promotions(role).is_some() && promotions(role) < latest {
                *role = PairRole::FormerPrimary;
            }
        }
        Ok(Self(servers))
    }

    /// The first server with a matching role.
    pub(crate) fn find(&self, matches: impl Fn(&PairRole) -> bool) -> Option<&S> {
        self.0.iter().find(|(_, role)| matches(role)).map(|(server, _)| server)
    }

    /// The server that accepts writes.
    pub(crate) fn primary(&self) -> Result<&S> {
        let primary = self.find(|role| matches!(role, PairRole::Primary { .. }));
        primary.with_context(|| format!("no {} is a primary: {}", S::NAME, self.describe()))
    }

    fn silent(&self) -> Option<&S> {
        self.find(|role| matches!(role, PairRole::Unreachable { .. }))
    }

    fn describe(&self) -> String {
        let servers = self.0.iter().map(|(server, role)| format!("{} is {role}", server.address()));
        servers.collect::<Vec<_>>().join("; ")
    }

    fn into_rows(self) -> impl Iterator<Item = ServerRow> {
        let row =
            |(server, role): (S, _)| ServerRow { server: S::NAME, address: server.address(), role };
        self.0.into_iter().map(row)
    }
}

#[derive(Serialize)]
struct ServerRow {
    server: &'static str,
    address: String,
    #[serde(flatten)]
    role: PairRole,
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

async fn promote<S: PairedServer>(region: &RegionAccess, args: &PromoteArgs) -> Result<()> {
    let pair = ServerPair::<S>::read(region).await?;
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
    let pair = ServerPair::<S>::read(region).await?;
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
