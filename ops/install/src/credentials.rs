//! The secrets and certificates in the home: generated ones, and copies of the seller's.

use crate::description::{DatabaseDescription, InstallationFile, PortPurpose, RegionDescription};
use crate::host::{LOOPBACK, NetworkHost};
use crate::record::InstallationRecord;
use crate::settings::merge;
use crate::source::SourceText;
use anyhow::{Context as _, Result, ensure};
use arbiter_api::{CertificateRole, OperatorRole};
use cluster::certificates::{CertificateAuthority, CertificateFiles, CertificateRequest};
use cluster::home::ClusterHome;
use cluster::persons::PersonToken;
use cluster::secrets::{SecretFiles, server_password, write_if_changed};
use cluster::{PostgresAccess, RedisAccess, read_secret};
use common::database_tls::{self, TLS_OFF};
use common::secret_versions::SecretVersions;
use serde_json::json;
use std::num::NonZeroU16;
use std::path::{Path, PathBuf};
use toml::Spanned;

pub(crate) const STRIPE_URL: &str = "https://api.stripe.com";

/// A checked description with its secrets.
pub(crate) struct Installation<'a> {
    pub(crate) home: &'a ClusterHome,
    pub(crate) source: &'a SourceText,
    pub(crate) file: &'a InstallationFile,
    pub(crate) record: InstallationRecord,
    pub(crate) secrets: SecretFiles,
    pub(crate) authority: CertificateAuthority,
    /// The home is a temporary folder, which must not get the seller's secrets.
    is_rehearsal: bool,
}

impl<'a> Installation<'a> {
    /// Generates the missing secrets.
    pub(crate) fn open(
        home: &'a ClusterHome,
        source: &'a SourceText,
        file: &'a InstallationFile,
        before: &InstallationRecord,
    ) -> Result<Self> {
        // New keys would invalidate all tickets, and a new authority all servers.
        let (master, tls) = (home.secrets().join("master-keys.json"), home.secrets().join("tls"));
        for needed in [master, tls.join("ca-key.pem")] {
            let is_there = before.is_new() || needed.exists();
            ensure!(is_there, "{} is missing: restore it from a backup", needed.display());
        }
        let authority = match before.is_new() {
            true => CertificateAuthority::ensure(&tls)?,
            false => CertificateAuthority::open(&tls)?,
        };
        let record = before.after(file);
        let secrets = SecretFiles::ensure(home, &record.regions)?;

        for region in &file.regions {
            let Some(stripe) = &region.stripe else { continue };
            let own = secrets.of(region.name());
            import_issued(&source.named_file(&stripe.key_file)?, &own.payment_key)?;
            import_issued(&source.named_file(&stripe.webhook_secret_file)?, &own.webhook_secret)?;
        }
        Ok(Self { home, source, file, record, secrets, authority, is_rehearsal: false })
    }

    /// Like a first run in an empty home, with placeholders for the seller's secrets.
    pub(crate) fn for_rehearsal(
        home: &'a ClusterHome,
        source: &'a SourceText,
        file: &'a InstallationFile,
    ) -> Result<Self> {
        let authority = CertificateAuthority::ensure(&home.secrets().join("tls"))?;
        let record = InstallationRecord::default().after(file);
        let secrets = SecretFiles::ensure(home, &record.regions)?;
        Ok(Self { home, source, file, record, secrets, authority, is_rehearsal: true })
    }

    /// The first admin, who is added if missing. The arbiters' shared token is on their disks, so
    /// no node accepts it.
    pub(crate) fn owner(&self) -> Result<PersonToken> {
        PersonToken::ensure(self.home, "owner", OperatorRole::Admin)
    }

    /// The owner, and the people of `token add`.
    pub(crate) fn persons(&self) -> Result<Vec<PersonToken>> {
        self.owner()?;
        PersonToken::read_all(self.home)
    }

    /// A certificate for these hosts. An existing one keeps its key.
    pub(crate) fn certificate(
        &self,
        name: &str,
        role: Option<&CertificateRole>,
        hosts: &[&NetworkHost],
    ) -> Result<CertificateFiles> {
        // Loopback is for a single machine, and for tunnels to the console.
        let (mut addresses, mut names) = (vec![LOOPBACK], Vec::new());
        for host in hosts {
            match host {
                NetworkHost::Name(name) => names.push(name.clone()),
                NetworkHost::Address(address) => addresses.push(*address),
            }
        }
        let request = CertificateRequest::new(role, &addresses).with_names(&names);
        self.authority.ensure_requested(name, &request)
    }

    pub(crate) fn postgres(&self, region: &RegionDescription) -> Result<PostgresAccess> {
        let name = format!("{}-postgres", region.name());
        let superuser = format!("{name}-superuser");
        let mut access = json!({});
        let keys = match &region.postgres {
            Some(server) => {
                let hosts = server.host_names();
                let password = server.superuser_password_file.as_ref();
                let password = password.map(|it| self.copy(it, &format!("{superuser}-password")));
                json!({
                    "host": hosts.first(),
                    "standby_host": hosts.get(1),
                    "other_hosts": hosts.get(2..),
                    "port": server.port.map_or(5432, NonZeroU16::get),
                    "user": server.user.as_deref().unwrap_or("boxoffice"),
                    "database": server.database.as_deref().unwrap_or("boxoffice"),
                    "password_file": self.copy(&server.password_file, &format!("{name}-password"))?,
                    "superuser": server.superuser,
                    "superuser_password_file": password.transpose()?,
                    "ca_file": self.database_authority(server, &name)?,
                })
            }
            None => json!({
                "host": LOOPBACK,
                "port": self.own_port(region, PortPurpose::Postgres)?,
                "user": "boxoffice",
                "database": "boxoffice",
                "password_file": server_password(self.home, &name)?.0,
                "superuser_password_file": server_password(self.home, &superuser)?.0,
            }),
        };
        merge(&mut access, keys);
        Ok(serde_json::from_value(access)?)
    }

    pub(crate) fn redis(&self, region: &RegionDescription) -> Result<RedisAccess> {
        let name = format!("{}-redis", region.name());
        let access = match &region.redis {
            Some(server) => {
                let port = server.port.map_or(6379, NonZeroU16::get);
                let url = |host: &NetworkHost| format!("redis://{}", host.with_port(port));
                let urls: Vec<String> = server.hosts.get_ref().iter().map(url).collect();
                json!({
                    "url": urls.first(),
                    "replica_url": urls.get(1),
                    "other_urls": urls.get(2..).unwrap_or_default(),
                    "user": server.user,
                    "password_file": self.copy(&server.password_file, &format!("{name}-password"))?,
                    "ca_file": self.database_authority(server, &name)?,
                })
            }
            None => json!({
                "url": format!("redis://{LOOPBACK}:{}", self.own_port(region, PortPurpose::Redis)?),
                "password_file": server_password(self.home, &name)?.0,
            }),
        };
        Ok(serde_json::from_value(access)?)
    }

    fn own_port(&self, region: &RegionDescription, purpose: PortPurpose) -> Result<u16> {
        let sites = self.file.sites_of(region);
        Ok(self.file.port(sites.first().context("a region has no site")?, purpose))
    }

    fn database_authority(
        &self,
        server: &DatabaseDescription,
        name: &str,
    ) -> Result<Option<PathBuf>> {
        if let Some(own) = server.own_authority() {
            return self.copy(own, &format!("{name}-ca.crt")).map(Some);
        }
        let keyword = server.ca_file.as_ref().map(|it| Path::new(it.get_ref()));
        let file = database_tls::authority_file(keyword, &server.host_names());
        Ok(file.or(keyword.map(|_| TLS_OFF.into())))
    }

    /// Copies a file of the seller into the home, under a name that no generated secret has.
    fn copy(&self, from: &Spanned<String>, name: &str) -> Result<PathBuf> {
        let path = self.home.secrets().join(format!("given_{name}"));
        let text = self.source.named_file(from)?;
        write_if_changed(&path, if self.is_rehearsal { "placeholder" } else { text.as_str() })?;
        Ok(path)
    }
}

/// Copies the active one of a secret's versions into a file of its own, for operators' commands.
pub(crate) fn copy_active(versions: &Path) -> Result<PathBuf> {
    let copy = versions.with_extension("active");
    write_if_changed(&copy, SecretVersions::read("stripe", versions)?.active().reveal())?;
    Ok(copy)
}

/// Imports a secret from Stripe once, so that a later run does not undo a rotation by `keys`.
fn import_issued(secret: &str, versions: &Path) -> Result<()> {
    let (secret, copy) = (secret.trim(), versions.with_extension("issued"));
    let is_imported = read_secret(&copy).is_ok_and(|last| last == secret);
    if !is_imported && !read_secret(versions)?.split_whitespace().any(|it| it == secret) {
        write_if_changed(versions, secret)?;
    }
    write_if_changed(&copy, secret).map(drop)
}
