//! `quota-arbiter upgrade`: converts the log of one stopped arbiter.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use arbiter_raft::store::legacy::{
    ContentConverters, LogConversionError, convert_store, kept_file, remove_kept_file,
};
use arbiter_state::state::legacy::{convert_entry, convert_snapshot};

use crate::config::LOG_FILE;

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

/// Reads only `data_dir`, unless `variable` overrides it: the other keys may be those of afaddab.
/// In that release, a relative path counted from the working folder.
pub(super) fn find_log(config: &Path, variable: Option<PathBuf>) -> anyhow::Result<PathBuf> {
    let table: toml::Table = std::fs::read_to_string(config)?.parse()?;
    let in_file = table.get("data_dir").and_then(toml::Value::as_str).map(PathBuf::from);
    let folder = variable.or(in_file).context("configuration key `data_dir` is missing")?;
    let beside_file = config.with_file_name("").join(&folder);
    let folder = if beside_file.exists() { beside_file } else { folder };
    Ok(folder.join(LOG_FILE))
}

impl LogUpgradeArgs {
    /// Runs the command and prints its result in one line.
    pub(crate) fn run(&self, config: &Path) -> anyhow::Result<()> {
        let variable = std::env::var_os("BOXOFFICE_ARBITER_DATA_DIR").map(PathBuf::from);
        let log = find_log(config, variable).with_context(|| config.display().to_string())?;
        let result = self.execute(&log).with_context(|| log.display().to_string())?;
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
