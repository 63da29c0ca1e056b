//! Finds the PostgreSQL program that fits a server's version. A machine may have several.

use anyhow::{Context as _, Result};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The oldest program of these major versions, in the folders of Debian and Red Hat or in `PATH`.
pub fn find(name: &str, versions: RangeInclusive<u32>) -> Result<PathBuf> {
    // The usual case, which starts no process.
    let exact = PathBuf::from(format!("/usr/lib/postgresql/{}/bin/{name}", versions.start()));
    if exact.exists() {
        return Ok(exact);
    }

    let debian = std::fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let mut folders: Vec<PathBuf> = debian.map(|entry| entry.path().join("bin")).collect();
    folders.push(format!("/usr/pgsql-{}/bin", versions.start()).into());
    folders.extend(std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default()));
    let files = folders.iter().map(|folder| folder.join(name));
    choose(name, files.filter_map(|file| Some((version_of(&file)?, file))), versions)
}

fn choose(
    name: &str,
    installed: impl Iterator<Item = (u32, PathBuf)>,
    versions: RangeInclusive<u32>,
) -> Result<PathBuf> {
    let fitting = installed.filter(|(version, _)| versions.contains(version));
    fitting.min_by_key(|(version, _)| *version).map(|(_, file)| file).with_context(|| {
        let version = versions.start();
        format!("{name} of PostgreSQL {version} is missing: install it, or add its folder to PATH")
    })
}

fn version_of(program: &Path) -> Option<u32> {
    let output = Command::new(program).arg("--version").output().ok()?;
    parse_version(&String::from_utf8_lossy(&output.stdout))
}

fn parse_version(text: &str) -> Option<u32> {
    text.split_once(") ")?.1.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_of_the_server_s_version_is_preferred() {
        let chosen = |versions| {
            let installed = ["15.8 (Debian 15.8-0+deb12u1)", "19beta1", "18.6"].map(|text| {
                let version = parse_version(&format!("pg_basebackup (PostgreSQL) {text}\n"));
                (version.unwrap(), PathBuf::from(text))
            });
            choose("pg_basebackup", installed.into_iter(), versions)
        };
        assert_eq!(chosen(18..=u32::MAX).unwrap(), Path::new("18.6"));
        assert_eq!(chosen(16..=u32::MAX).unwrap(), Path::new("18.6"));
        assert!(chosen(16..=16).unwrap_err().to_string().contains("PostgreSQL 16 is missing"));
    }
}
