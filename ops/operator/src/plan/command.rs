//! The arguments of `ops plan`, its output, and its report to the arbiters.

use super::figures::CrowdFigures;
use super::front::{ShopFront, TlsEndpoint};
use super::helm_values::{helm_values, yaml_lines};
use super::limits::{COUNT_MAX, UTILISATION_MAX};
use super::model::{OpeningPlan, PlanAssumptions, payments_per_s};
use super::shown_key::costliest_key;
use super::summary::{describe_comparison, describe_plan};
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, ensure};
use arbiter_api::ConcertOrder;
use arbiter_api::limits::PLANNED_REGIONS_MAX;
use arbiter_api::plans::{PlanComparison, PlanReport, RegionNeeds};
use clap::value_parser;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::shop_key::ShopKey;
use quota_protocol::{ConcertId, RegionId};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

type RegionShares = BTreeMap<RegionId, f64>;

/// Arguments of `plan`.
#[derive(Debug, clap::Args)]
pub struct PlanArgs {
    /// Number of buyers in all regions
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..=COUNT_MAX))]
    buyers: u64,
    /// Time over which they arrive evenly, such as 30s
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    over: Duration,
    /// Number of tickets on sale
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..=COUNT_MAX))]
    tickets: u64,
    /// Mean number of tickets in an order
    #[arg(long, value_name = "N", default_value = "2", value_parser = parse_order_size)]
    tickets_per_order: f64,
    /// Number of concerts that share these buyers and tickets equally
    #[arg(long, value_name = "N", default_value = "1")]
    #[arg(value_parser = value_parser!(u32).range(1..))]
    dates: u32,
    /// Use the costs of `bench tour`: seats, personal codes, invoices, mails and waiting lists
    #[arg(long)]
    tour: bool,
    /// Time in which all orders should be paid, such as 10m. Adds the limit that the payment
    /// provider must grant
    #[arg(long, value_name = "TIME", value_parser = parse_time, conflicts_with = "calls_per_s")]
    within: Option<Duration>,
    /// Weights of the regions, such as east=60,west=40. Default: the cluster's regions equally, or
    /// one region without a cluster
    #[arg(long, value_parser = parse_spread)]
    spread: Option<RegionShares>,
    /// Leave room for the buyers of any one lost region, also the largest
    #[arg(long)]
    region_loss: bool,
    /// Server that ends the buyers' TLS
    #[arg(long, value_enum, value_name = "SERVER", default_value = "haproxy")]
    tls: TlsEndpoint,
    /// Key of the shop's certificate: p256, p384, rsa2048, rsa3072 or rsa4096. Default: the one
    /// that the running shop shows, or else p256
    #[arg(long, value_name = "TYPE")]
    key: Option<ShopKey>,
    /// A cache or CDN stands before the shop. The plan does not size it
    #[arg(long)]
    cache: bool,
    /// Buyers who open the concert's page before the sale begins
    #[arg(long, value_name = "PERCENT", default_value = "0")]
    #[arg(value_parser = value_parser!(u8).range(0..=100))]
    prepared: u8,
    /// Processors of each node and each proxy
    #[arg(long, value_name = "N", default_value = "4")]
    #[arg(value_parser = value_parser!(u16).range(1..))]
    processors: u16,
    /// Processors of each PostgreSQL server
    #[arg(long, value_name = "N", default_value = "16")]
    #[arg(value_parser = value_parser!(u16).range(1..))]
    database_processors: u16,
    /// Load of the processors at the peak
    #[arg(long, value_name = "PERCENT", default_value = "50")]
    #[arg(value_parser = value_parser!(u64).range(1..=UTILISATION_MAX))]
    utilisation: u64,
    /// Calls per second that the payment provider accepts from all regions. Default: no limit
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    calls_per_s: Option<u32>,
    /// How many of these one route of its API accepts. Default: a quarter, and at least 25
    #[arg(long, value_name = "N", requires = "calls_per_s")]
    #[arg(value_parser = value_parser!(u32).range(1..))]
    endpoint_calls_per_s: Option<u32>,
    /// Output of `bench crowd --json` or `bench tour --json` on your machines, instead of the
    /// built-in figures
    #[arg(long, value_name = "FILE")]
    figures: Option<PathBuf>,
    /// Print only the Helm values of this region
    #[arg(long, value_name = "REGION", conflicts_with = "concert")]
    helm: Option<RegionId>,
    /// Add the plan to this concert's readiness list, and compare it with the running servers
    #[arg(long, value_name = "NAME")]
    concert: Option<ConcertId>,
}

/// Runs the command. Missing servers are no failure, because a plan comes before them.
pub async fn run(context: &CommandContext, args: PlanArgs) -> Result<()> {
    let mut assumptions = args.assumptions(context)?;
    let figures = load_figures(args.figures.as_deref(), &assumptions)?;
    if args.key.is_none() {
        assumptions.front.key = costliest_key(context).await.unwrap_or_default();
    }

    let plan = assumptions.plan(&figures);
    let helm: BTreeMap<RegionId, Value> = (plan.regions.iter())
        .map(|region| (region.region, helm_values(region, plan.assumptions.processors)))
        .collect();
    if let Some(region) = args.helm {
        return print_helm_values(context, &helm, region);
    }

    let comparison = match args.concert {
        Some(concert) => Some(report_plan(context, concert, &plan).await?),
        None => None,
    };
    if context.json {
        let mut document = serde_json::to_value(&plan)?;
        document["helm"] = json!(helm);
        document["comparison"] = json!(comparison);
        return output::json(&document);
    }
    output::line(describe_plan(&plan));
    if let Some(comparison) = &comparison {
        output::line(describe_comparison(comparison));
    }
    Ok(())
}

impl PlanArgs {
    pub(super) fn assumptions(&self, context: &CommandContext) -> Result<PlanAssumptions> {
        let shares = self.spread.clone().map_or_else(|| equal_shares(context), Ok)?;
        if self.region_loss && shares.len() < 2 {
            let why = "--region-loss needs at least two regions: name them with --spread";
            return Err(CommandFailure::Usage(why.to_owned()).into());
        }
        let endpoint = self.endpoint_calls_per_s;
        let assumptions = PlanAssumptions {
            buyers: self.buyers,
            over_s: self.over.as_secs_f64(),
            tickets: self.tickets,
            tickets_per_order: self.tickets_per_order,
            dates: self.dates,
            tour: self.tour,
            within_s: self.within.map(|time| time.as_secs_f64()),
            shares,
            region_loss: self.region_loss,
            front: ShopFront {
                tls: self.tls,
                key: self.key.unwrap_or_default(),
                cache: self.cache,
                prepared: f64::from(self.prepared) / 100.0,
            },
            processors: self.processors.into(),
            database_processors: self.database_processors.into(),
            utilisation: self.utilisation as f64 / 100.0,
            payments_per_s: self.calls_per_s.map(|calls| payments_per_s(calls, endpoint)),
        };
        if assumptions.lacks_buyers_in_time() {
            let why = "too few buyers arrive in the time of --within: raise it, or lower --over";
            return Err(CommandFailure::Usage(why.to_owned()).into());
        }
        Ok(assumptions)
    }
}

fn equal_shares(context: &CommandContext) -> Result<RegionShares> {
    let mut names = Vec::new();
    if context.home.cluster_file().exists() {
        for access in &ClusterFile::read(&context.home)?.regions {
            names.push(RegionId::new(access.region.as_str())?);
        }
    }
    if names.is_empty() {
        names.push(RegionId::new("main")?);
    }
    Ok(names.iter().map(|name| (*name, 1.0 / names.len() as f64)).collect())
}

fn load_figures(file: Option<&Path>, assumptions: &PlanAssumptions) -> Result<CrowdFigures> {
    let built_in = CrowdFigures::built_in()?;
    let Some(file) = file else {
        output::note("using the built-in figures; --figures takes those of your machines");
        return Ok(built_in);
    };

    let mut own = CrowdFigures::read(file).map_err(|error| {
        let fix = "--figures takes the standard output of `bench crowd --json`";
        CommandFailure::Usage(format!("{}: {error:#}; {fix}", file.display()))
    })?;
    if own.tour.is_none() && assumptions.tour {
        output::note("the file has no `bench tour`: using the built-in figures for orders");
        own.tour = built_in.tour;
    }
    if own.visit.is_none() && assumptions.front.needs_visit_figures() {
        output::note("the bench ran without --visit: using the built-in figures for browsers");
        own.visit = built_in.visit;
    }
    if own.proxies.is_none() && own.visit.is_none() {
        output::note("the bench ran without --tls: using the built-in figures for the proxies");
    }
    let proxies = own.proxies.or(ShopFront::default().adjust(built_in, 1.0).proxies);
    Ok(CrowdFigures { proxies, ..own })
}

fn print_helm_values(
    context: &CommandContext,
    helm: &BTreeMap<RegionId, Value>,
    region: RegionId,
) -> Result<()> {
    let Some(values) = helm.get(&region) else {
        let names = helm.keys().map(RegionId::as_str).collect::<Vec<_>>().join(", ");
        let why = format!("--helm names the unknown region {region}; the plan has {names}");
        return Err(CommandFailure::Usage(why).into());
    };
    if context.json {
        return output::json(values);
    }
    output::line(yaml_lines(values).join("\n"));
    Ok(())
}

/// Sends the plan to every arbiter, because each may lead at the opening.
async fn report_plan(
    context: &CommandContext,
    concert: ConcertId,
    plan: &OpeningPlan,
) -> Result<PlanComparison> {
    let needs = plan.regions.iter().map(|region| {
        let needs = RegionNeeds {
            nodes: region.nodes,
            node_processors: plan.assumptions.processors,
            redis_shards: region.redis_shards,
            queue_shards: if region.redis_shards > 1 { plan.queue_shards } else { 1 },
            databases: region.databases,
        };
        (region.region, needs)
    });
    let report = PlanReport { concert, buyers: plan.assumptions.buyers, regions: needs.collect() };

    let arbiters = ArbiterClient::of(&ClusterFile::read(&context.home)?)?;
    // A misspelt name must leave no plan behind.
    arbiters.get::<ConcertOrder>(&format!("/v1/concerts/{concert}")).await?;
    arbiters.post_to_all("/v1/plans", &report).await;

    let refused = "the leading arbiter has not taken the plan: try again, or upgrade the arbiters";
    let path = format!("/v1/plans/{concert}");
    let comparison = arbiters.get::<PlanComparison>(&path).await.context(refused)?;
    ensure!(comparison.plan == report, "{refused}");
    Ok(comparison)
}

fn parse_time(text: &str) -> Result<Duration> {
    let time = humantime::parse_duration(text)?;
    ensure!(time >= Duration::from_secs(1), "must be at least 1s");
    Ok(time)
}

fn parse_order_size(text: &str) -> Result<f64> {
    let size = text.parse::<f64>().ok().filter(|size| size.is_finite() && *size >= 1.0);
    size.context("must be a number of at least 1, such as 2.5")
}

/// Unlike `load`, accepts regions that do not exist yet.
fn parse_spread(text: &str) -> Result<RegionShares> {
    let mut weights = RegionShares::new();
    for part in text.split(',') {
        let shape = || format!("must be REGION=WEIGHT,…, not {part:?}");
        let (name, weight) = part.split_once('=').with_context(shape)?;
        let weight = weight.trim().parse::<f64>().ok().filter(|weight| *weight >= 0.0);
        let region = RegionId::new(name.trim())?;
        let earlier = weights.insert(region, weight.with_context(shape)?);
        ensure!(earlier.is_none(), "names {region} twice");
    }

    let sum: f64 = weights.values().sum();
    ensure!(sum.is_normal(), "needs finite weights, and one above 0");
    ensure!(weights.len() <= PLANNED_REGIONS_MAX, "has more than {PLANNED_REGIONS_MAX} regions");
    Ok(weights.into_iter().map(|(region, weight)| (region, weight / sum)).collect())
}
