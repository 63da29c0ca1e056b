//! `ops region write-off --database`: reads the sales and tickets of a lost region from a copy of
//! its database.
//!
//! Invariant: both come from one snapshot of a database that belongs to this region.

use crate::CommandFailure;
use crate::counted_sales::{self, RegionCount};
use anyhow::{Context as _, Result, bail, ensure};
use cluster::machine::DatabaseAddress;
use cluster::{ClusterFile, PostgresAccess, read_secret};
use std::net::Ipv4Addr;
use std::path::PathBuf;
use tokio_postgres::Client;
use url::Url;

const COUNT_SALES: &str = include_str!("../../count-sales.sql");
const EXPORT_TICKETS: &str = include_str!("../../export-tickets.sql");
/// Options whose values the database replaces.
const REPLACED: [&str; 6] = ["sold", "refunded", "seats", "sold_in_total", "counted", "tickets"];

#[derive(Debug, clap::Args)]
pub(crate) struct LostDatabaseOptions {
    /// Count the sales and export the tickets in this PostgreSQL, the newest copy of the region's
    /// database: HOST or USER@HOST:PORT/NAME. Omitted parts are the region's in the profile
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = REPLACED)]
    database: Option<String>,
    /// File with the password for --database [default: the region's]
    #[arg(long, value_name = "FILE", requires = "database")]
    password_file: Option<PathBuf>,
    /// Connect to --database without TLS, which is otherwise needed beyond loopback
    #[arg(long, requires = "database")]
    no_tls: bool,
}

/// The contents of a lost region's database.
pub(crate) struct LostBooks {
    pub(crate) count: RegionCount,
    /// The lines of export-tickets.sql.
    pub(crate) tickets: Vec<String>,
}

impl LostDatabaseOptions {
    /// `None` without `--database`.
    pub(crate) async fn read(
        &self,
        cluster: &ClusterFile,
        region: &str,
    ) -> Result<Option<LostBooks>> {
        let Some(text) = &self.database else { return Ok(None) };
        let known = cluster.regions.iter().find(|known| known.region.as_str() == region);
        let access = known.map(|known| known.postgres.clone()).unwrap_or_default();
        let (host, address) = self
            .address(text, access)
            .map_err(|error| CommandFailure::Usage(format!("--database: {error:#}")))?;

        let place = || format!("nothing was done: --database {text}");
        let advice = if address.ca_file.is_some() { " (without TLS, add --no-tls)" } else { "" };
        let client = address.connect_to(&host).await.with_context(|| place() + advice)?;
        read_books(&client, region).await.map(Some).with_context(place)
    }

    fn address(&self, text: &str, access: PostgresAccess) -> Result<(String, DatabaseAddress)> {
        const SHAPE: &str = "write HOST or USER@HOST:PORT/NAME";
        let url = Url::parse(&format!("postgres://{text}")).context(SHAPE)?;
        ensure!(!text.contains("://") && url.query().is_none(), SHAPE);
        ensure!(url.password().is_none(), "give the password with --password-file");
        let host = url.host_str().filter(|host| !host.is_empty()).context(SHAPE)?;

        let or = |given: &str, own: String| if given.is_empty() { own } else { given.to_owned() };
        let user = or(url.username(), access.user);
        let database = or(url.path().trim_start_matches('/'), access.database);
        let password_file = self.password_file.clone().unwrap_or(access.password_file);
        if user.is_empty() || database.is_empty() || password_file.as_os_str().is_empty() {
            bail!("the profile has no login: write USER@HOST:PORT/NAME, and add --password-file");
        }
        let address = DatabaseAddress {
            host: Ipv4Addr::UNSPECIFIED,
            port: url.port().unwrap_or(access.port),
            user,
            password: read_secret(&password_file)?,
            database,
            ca_file: common::database_tls::authority_file(access.ca_file.as_deref(), &[host])
                .filter(|_| !self.no_tls),
        };
        Ok((host.trim_matches(['[', ']']).to_owned(), address))
    }
}

async fn read_books(client: &Client, region: &str) -> Result<LostBooks> {
    let begin = "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; SET LOCAL statement_timeout = 0";
    client.batch_execute(begin).await?;
    let owner = read_lines(client, "SELECT region::text FROM region").await;
    let owner = owner.context("it is no database of a region")?.concat();
    ensure!(owner == region, "it is the database of {owner:?}, not of {region}");

    let count = counted_sales::parse(&read_lines(client, COUNT_SALES).await?.join("\n"))?;
    let tickets = read_lines(client, EXPORT_TICKETS).await.context(
        "exporting its tickets; a database of an earlier release needs --counted and --tickets",
    )?;
    Ok(LostBooks { count, tickets })
}

async fn read_lines(client: &Client, query: &str) -> Result<Vec<String>> {
    let rows = client.query(query, &[]).await?;
    Ok(rows.iter().map(|row| row.try_get(0)).collect::<Result<Vec<String>, _>>()?)
}
