//! `ops codes …`: exports and revokes personal codes. Both compute them here, from the secret in
//! the concert's definition.

use crate::concert::save::{fetch_stored_definition, save_change};
use crate::{CommandContext, output};
use anyhow::{Context as _, Result, anyhow, ensure};
use cluster::ClusterFile;
use region_api::wire::{CodeNumbers, CodeSeries, ConcertDefinition};
use region_api::{ConcertName, RegionName};
use serde_json::json;
use std::io::{BufWriter, ErrorKind, Write as _};

/// Arguments of `ops codes`.
#[derive(Debug, clap::Args)]
pub struct CodesArgs {
    #[command(subcommand)]
    command: CodesSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum CodesSubcommand {
    /// Write all codes of a series to standard output, as CSV with the columns number and code
    Export {
        #[command(flatten)]
        owner: CodeConcert,
        /// Name of the series, as in --personal-codes
        series: String,
    },
    /// Refuse codes from now on. Buyers keep their places and tickets
    Revoke(RevokeCodesArgs),
}

#[derive(Debug, clap::Args)]
struct CodeConcert {
    /// Name of the concert
    concert: ConcertName,
    /// Without arbiters, the region that sells the concert [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
}

#[derive(Debug, clap::Args)]
struct RevokeCodesArgs {
    #[command(flatten)]
    owner: CodeConcert,
    /// Codes of any series
    #[arg(value_name = "CODE", required_unless_present = "numbers")]
    #[arg(conflicts_with_all = ["numbers", "series"])]
    codes: Vec<String>,
    /// Numbers in the export instead of codes, such as 17,200-299
    #[arg(long, requires = "series")]
    numbers: Option<CodeNumbers>,
    /// The series to which the numbers belong
    #[arg(long, value_name = "NAME")]
    series: Option<String>,
}

pub async fn run(context: &CommandContext, args: CodesArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    match args.command {
        CodesSubcommand::Export { owner, series } => {
            let definition = owner.fetch_definition(&cluster).await?;
            let names = Vec::from_iter(definition.personal_codes.iter().map(|it| it.name.as_str()));
            print_codes(definition.code_series(&series).with_context(|| {
                format!("{} has no series {series:?}, only {}", owner.concert, names.join(", "))
            })?)
        }
        CodesSubcommand::Revoke(args) => revoke(context, &cluster, args).await,
    }
}

impl CodeConcert {
    /// Fails unless the definition has series with their secrets.
    async fn fetch_definition(&self, cluster: &ClusterFile) -> Result<ConcertDefinition> {
        let name = &self.concert;
        let stored = fetch_stored_definition(cluster, self.region.as_ref(), name).await?;
        let definition = stored.with_context(|| format!("there is no concert {name}"))?;
        let all = &definition.personal_codes;
        ensure!(!all.is_empty(), "{name} has no personal codes; add some with --personal-codes");
        ensure!(
            all.iter().all(|series| !series.secret.is_empty()),
            "personal codes need the role programme or admin"
        );
        Ok(definition)
    }
}

fn print_codes(series: &CodeSeries) -> Result<()> {
    if !series.revoked.is_empty() {
        output::note(format_args!("note: the file includes revoked codes: {}", series.revoked));
    }
    let mut stdout = BufWriter::new(std::io::stdout().lock());
    let written = series.csv_lines().try_for_each(|line| stdout.write_all(line.as_bytes()));
    match written.and_then(|()| stdout.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written.context("writing the file"),
    }
}

async fn revoke(
    context: &CommandContext,
    cluster: &ClusterFile,
    RevokeCodesArgs { owner, codes, numbers, series }: RevokeCodesArgs,
) -> Result<()> {
    let mut from = owner.fetch_definition(cluster).await?;
    let total = loop {
        let changed = match series.as_ref().zip(numbers.as_ref()) {
            Some((series, numbers)) => from.with_revoked_numbers(series, numbers),
            None => from.with_revoked_codes(&codes),
        };
        let to = changed.map_err(|error| anyhow!("nothing was revoked: {}", error.message))?;
        let saved = save_change(cluster, owner.region.as_ref(), &owner.concert, from.clone(), &to);
        let Err(error) = saved.await else { break to.revoked_code_count() };

        // Repeats only after another operator's change has succeeded.
        match owner.fetch_definition(cluster).await {
            Ok(stored) if stored != from => from = stored,
            _ => return Err(error),
        }
    };

    let added = total - from.revoked_code_count();
    if context.json {
        return output::json(&json!({"concert": owner.concert, "revoked": added, "total": total}));
    }
    output::line(format_args!("revoked codes of {}: {added} more, {total} in all", owner.concert));
    Ok(())
}
