//! The folder with the configuration and the secrets of one server of a full cluster.

use super::configuration::{data_folder, server_folders};
use super::layout::FullLayout;
use anyhow::{Context as _, Result};
use cluster::certificates::CertificateFiles;
use cluster::home::ClusterHome;
use std::fs::Permissions;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

/// A container's folder inside the container.
const CONFIGURATION: &str = "/etc/boxoffice";
/// Folder for the data of our programs inside their containers.
pub(super) const DATA: &str = "/var/lib/boxoffice";

/// The folder of one server.
pub(super) struct ServerFolder {
    pub(super) path: PathBuf,
    /// The same folder as the server sees it.
    inside: PathBuf,
    /// Data folder of one of our programs, as it sees it.
    pub(super) data: PathBuf,
    /// Folder of all secrets of the cluster.
    secrets: PathBuf,
}

impl ServerFolder {
    pub(super) fn create(home: &ClusterHome, layout: &FullLayout, server: &str) -> Result<Self> {
        let path = server_folders(home).join(server);
        std::fs::create_dir_all(&path)
            .and_then(|()| std::fs::set_permissions(&path, Permissions::from_mode(0o750)))
            .with_context(|| format!("creating {}", path.display()))?;
        let (inside, data) = match layout.has_containers() {
            true => (CONFIGURATION.into(), DATA.into()),
            false => (path.clone(), data_folder(home, server)),
        };
        Ok(Self { path, inside, data, secrets: home.secrets() })
    }

    /// Replaces a file atomically, because the server may be reading it. It keeps its owner,
    /// which may be the account of a running PostgreSQL.
    pub(super) fn write(&self, name: &str, content: impl AsRef<[u8]>) -> Result<()> {
        let (file, new) = (self.path.join(name), self.path.join(format!("{name}.new")));
        if std::fs::read(&file).is_ok_and(|old| old == content.as_ref()) {
            return Ok(());
        }
        let owner = file.metadata().ok().map(|old| old.uid());
        std::fs::write(&new, content)
            .and_then(|()| std::os::unix::fs::chown(&new, owner, None))
            .and_then(|()| std::fs::set_permissions(&new, Permissions::from_mode(0o640)))
            .and_then(|()| std::fs::rename(&new, &file))
            .with_context(|| format!("writing {}", file.display()))
    }

    /// Copies a secret and returns its path for the server.
    pub(super) fn copy_secret(&self, secret: &Path) -> Result<String> {
        let name = secret.file_name().unwrap_or_default().to_string_lossy();
        let content =
            std::fs::read(secret).with_context(|| format!("reading {}", secret.display()))?;
        self.write(&name, content)?;
        Ok(format!("{}/{name}", self.inside.display()))
    }

    /// Copies the files of a server whose start script knows them as `ca.pem`, `server.pem` and
    /// `server-key.pem`. Returns the folder as the server sees it.
    pub(super) fn copy_certificate(&self, files: &CertificateFiles) -> Result<&Path> {
        self.copy_secret(&files.ca_file)?;
        self.write("server.pem", std::fs::read(&files.certificate_file)?)?;
        self.write("server-key.pem", std::fs::read(&files.key_file)?)?;
        Ok(&self.inside)
    }

    /// Writes a TOML or JSON file, and copies the secrets whose paths are strings in it.
    pub(super) fn write_with_secrets(&self, name: &str, text: &str) -> Result<()> {
        let path_start = format!("\"{}/", self.secrets.display());
        let mut parts = text.split(&path_start);
        let mut own_text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (secret, rest) = part.split_once('"').context("a string without an end")?;
            let copy = self.copy_secret(&self.secrets.join(secret))?;
            own_text += &format!("\"{copy}\"{rest}");
        }
        self.write(name, own_text)
    }
}
