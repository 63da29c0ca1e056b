//! Lets the servers check their configurations before anything is written to the home.
//!
//! The configurations come from a run in a temporary folder, with secrets that are thrown away.

use crate::credentials::Installation;
use crate::description::{InstallationFile, SiteDescription};
use crate::servers;
use crate::source::SourceText;
use anyhow::{Context as _, Result};
use cluster::home::ClusterHome;
use common::config::ConfigError;

/// Checks the configuration of a `node`, `arbiter`, `proxy` or `edge` without reading the files
/// that it names. The caller provides it, so that this crate does not depend on the servers.
pub type ConfigChecker = fn(server: &str, text: &str) -> Result<(), ConfigError>;

/// Fails with the line of the first key that a server refuses.
pub(crate) fn check(
    source: &SourceText,
    file: &InstallationFile,
    checker: ConfigChecker,
) -> Result<()> {
    let folder = tempfile::tempdir().context("creating a temporary folder")?;
    let home = ClusterHome::new(Some(folder.path().to_owned()))?;
    home.create()?;
    let installation = Installation::for_rehearsal(&home, source, file)?;

    for site in &file.sites {
        for (server, files) in servers::of_site(&installation, site)? {
            let Some(text) = files.get("config.toml") else { continue };
            let Err(error) = checker(server, text) else { continue };
            // The value is from a variable of this process, and so has no line.
            if error.origin.starts_with("BOXOFFICE_") {
                return Err(error.into());
            }
            let offset = source.locate(&origins(file, site, server, &error));
            let problem = format!("the {server}'s key `{}`: {}", error.key, error.problem);
            return Err(source.mistake(offset, problem));
        }
    }
    Ok(())
}

/// The paths in the installation's file from which a refused key may come.
fn origins(
    file: &InstallationFile,
    site: &SiteDescription,
    server: &str,
    ConfigError { key, problem, .. }: &ConfigError,
) -> Vec<String> {
    let region = file.regions.iter().position(|region| site.serves(region)).unwrap_or(0);
    match server {
        "node" if ["mail.", "seller.", "human_check."].iter().any(|it| key.starts_with(it)) => {
            vec![format!("region.{region}.node.{key}"), key.clone()]
        }
        "node" => vec![format!("region.{region}.node.{key}")],
        // A rule about all of `[haproxy]` begins with the key that breaks it.
        "proxy" => {
            vec![format!("region.{region}.{key}.{}", problem.split(' ').next().unwrap_or(""))]
        }
        "arbiter" => vec![format!("arbiters.{key}")],
        _ => vec![format!("dns.edge.{key}")],
    }
}
