//! The flags of `bench crowd --visit`, which select setups and parts.

use crate::bench::{BenchName, BenchOptions};
use anyhow::{Result, ensure};
use clap::ValueEnum;

/// The way from the buyers to the servers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum VisitSetup {
    /// The build in `--programs`, behind HAProxy with its own file
    Other,
    /// This build behind HAProxy
    Haproxy,
    /// This build with TLS in the node
    Node,
    /// The same behind nginx as a cache
    Cache,
    /// Bare axum with rustls, which repeats a node's answers
    Bare,
}

/// One measurement of a setup.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum VisitPart {
    /// New buyers who join and wait for ten minutes
    Visit,
    /// New buyers at the same rate, who join and close the page
    Arrival,
    /// The same for 1,000 buyers at once
    Rush,
    /// Only the joins of 1,000 buyers at once, who have page, session and connection
    Prepared,
    /// Memory of 15,000 idle connections to nodes with TLS
    Memory,
}

/// The name of a setup or a part, in flags and in results.
pub(super) fn name_of(value: impl ValueEnum) -> String {
    value.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
}

#[derive(Debug, clap::Args)]
pub(crate) struct VisitOptions {
    /// Send browsers in `crowd`: TLS, HTTP/2, assets, the join, and ten minutes of waiting
    #[arg(long, conflicts_with = "tls")]
    pub(crate) visit: bool,
    /// Measure only these setups of `--visit`
    #[arg(long, value_enum, value_delimiter = ',', requires = "visit")]
    setup: Vec<VisitSetup>,
    /// Measure only these parts of `--visit`
    #[arg(long, value_enum, value_delimiter = ',', requires = "visit")]
    part: Vec<VisitPart>,
}

impl VisitOptions {
    pub(crate) fn check(&self, options: &BenchOptions) -> Result<()> {
        ensure!(options.name == BenchName::Crowd, "--visit is a flag of `bench crowd`");
        match &options.programs {
            Some(folder) => ensure!(folder.join("edge").is_file(), "--programs has no edge"),
            None => {
                ensure!(!self.setup.contains(&VisitSetup::Other), "--setup other needs --programs");
            }
        }
        let setups = self.setups_for(VisitPart::value_variants(), options);
        ensure!(!setups.is_empty(), "no such setup has such a part: omit --setup or --part");
        Ok(())
    }

    /// Whether the setup has this part, and both are selected.
    pub(super) fn includes(&self, setup: VisitSetup, part: VisitPart) -> bool {
        let exists = match part {
            VisitPart::Visit => setup != VisitSetup::Bare,
            VisitPart::Arrival => true,
            VisitPart::Rush => setup != VisitSetup::Cache,
            VisitPart::Prepared => matches!(setup, VisitSetup::Haproxy | VisitSetup::Node),
            VisitPart::Memory => setup == VisitSetup::Node,
        };
        exists
            && (self.setup.is_empty() || self.setup.contains(&setup))
            && (self.part.is_empty() || self.part.contains(&part))
    }

    /// The setups that measure any of these parts.
    pub(super) fn setups_for(
        &self,
        parts: &[VisitPart],
        options: &BenchOptions,
    ) -> Vec<VisitSetup> {
        let mut setups = VisitSetup::value_variants().to_vec();
        setups.retain(|setup| *setup != VisitSetup::Other || options.programs.is_some());
        setups.retain(|setup| parts.iter().any(|part| self.includes(*setup, *part)));
        setups
    }
}

#[cfg(test)]
mod tests {
    use crate::bench::BenchArgs;
    use clap::{Args as _, FromArgMatches as _};

    fn parse(line: &str) -> anyhow::Result<BenchArgs> {
        let command = BenchArgs::augment_args(clap::Command::new("bench").no_binary_name(true));
        let args = BenchArgs::from_arg_matches(&command.try_get_matches_from(line.split(' '))?)?;
        args.visit.check(&args.options)?;
        Ok(args)
    }

    #[test]
    fn visits_have_fewer_buyers_by_default() {
        let lines = ["crowd", "crowd --visit", "crowd --visit --buyers 700"];
        assert_eq!(lines.map(|line| parse(line).unwrap().options.buyers), [100_000, 500, 700]);
    }

    #[test]
    fn flags_that_would_measure_nothing_are_refused() {
        for (line, expected) in [
            ("poll --visit", "a flag of `bench crowd`"),
            ("crowd --setup node", "--visit"),
            ("crowd --visit --setup node,other", "needs --programs"),
            ("crowd --visit --setup bare --part memory", "omit --setup or --part"),
        ] {
            let error = parse(line).unwrap_err().to_string();
            assert!(error.contains(expected), "{line}: {error}");
        }
    }
}
