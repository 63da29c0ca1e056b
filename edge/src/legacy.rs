//! The commands `serve` and `check` of release afaddab. The help does not list them.

use std::io::Write as _;
use std::path::Path;

use common::legacy::warn_renamed;

use crate::server::check;

#[derive(clap::Subcommand)]
pub(crate) enum LegacyEdgeTask {
    /// The same as no command.
    #[command(hide = true)]
    Serve,
    /// Like --check, with a summary on standard output.
    #[command(hide = true)]
    Check,
}

impl LegacyEdgeTask {
    pub(crate) fn run(
        self,
        file: &Path,
        serve: impl FnOnce() -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        match self {
            Self::Serve => {
                warn_renamed("edge serve", "edge");
                serve()
            }
            Self::Check => {
                warn_renamed("edge check", "edge --check");
                let (config, snapshot) = check(file)?;
                let (zone, geo) = (snapshot.zone.apex(), snapshot.geo.describe().join("; "));
                let regions = config.regions.len();
                writeln!(std::io::stdout(), "zone {zone}, {regions} regions, geo: {geo}")?;
                Ok(())
            }
        }
    }
}
