//! `quota-arbiter upgrade`: converts the log of one stopped arbiter.

use std::{io::Write as _, path::Path};

use anyhow::Context as _;

use crate::state::legacy::{convert_entry, convert_snapshot};
use crate::store::legacy::{
    ContentConverters, LogConversionError, convert_store, kept_file, remove_kept_file,
};

/// Arguments of `quota-arbiter upgrade`.
#[derive(clap::Args)]
pub(crate) struct LogUpgradeArgs {
    /// Only check that the log can be converted.
    #[arg(long, conflicts_with = "finish")]
    pub(super) dry_run: bool,
    /// Remove the old file, after `verify` has passed. The arbiter may be running.
    #[arg(long)]
    pub(super) finish: bool,
}

impl LogUpgradeArgs {
    /// Runs the command and prints its result in one line.
    pub(crate) fn run(&self, log: &Path) -> anyhow::Result<()> {
        let result = self.execute(log).with_context(|| log.display().to_string())?;
        writeln!(std::io::stdout(), "{}: {result}", log.display())?;
        Ok(())
    }

    pub(super) fn execute(&self, log: &Path) -> Result<String, LogConversionError> {
        if self.finish {
            let was_kept = remove_kept_file(log)?;
            return Ok(if was_kept { "old file removed" } else { "no old file is left" }.to_owned());
        }
        let converters = ContentConverters { entry: convert_entry, snapshot: convert_snapshot };
        Ok(match convert_store(log, converters, self.dry_run)? {
            false => "needs no conversion".to_owned(),
            true if self.dry_run => "can be converted".to_owned(),
            true => format!("converted; the old file is {}", kept_file(log).display()),
        })
    }
}
