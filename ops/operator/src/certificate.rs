//! `ops certificate`: issues, renews and revokes the certificates of regions, arbiters, operators
//! and servers.
//!
//! The commands work in the folder of the authority, and copy nothing to other machines. A renewed
//! certificate has the same key, so only a public file has to be copied. A revoked one gets a new
//! key.

use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, bail};
use arbiter_api::{
    CertificateRole, CommandReply, KeyFingerprint, RevokeKeyRequest, RevokedKeysView,
};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::certificate_facts::CertificateFacts;
use cluster::certificates::{CertificateAuthority, CertificateRequest};
use common::files::replace_durably;
use region_api::Timestamp;
use serde::Serialize;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;
use time::OffsetDateTime;

/// Hexadecimal digits of a fingerprint in the table: enough to compare two by eye.
const FINGERPRINT_DIGITS_SHOWN: usize = 16;

/// Arguments of `ops certificate`.
#[derive(Debug, clap::Args)]
pub struct CertificateArgs {
    /// Folder of the authority and its certificates [default: the local cluster's]
    #[arg(long, global = true, value_name = "FOLDER")]
    authority: Option<PathBuf>,
    #[command(subcommand)]
    command: CertificateSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum CertificateSubcommand {
    /// List the certificates with their ends, and the revoked ones
    List,
    /// Write NAME.pem and NAME-key.pem, valid for a year. Creates the authority in an empty folder
    Issue {
        /// Name of the files, such as east or arbiter-1
        #[arg(value_parser = parse_name)]
        name: String,
        /// boxoffice://region/NAME, boxoffice://arbiter/ID or boxoffice://operator/NAME. Edges,
        /// PostgreSQL and Redis need none
        #[arg(long, value_name = "URI")]
        role: Option<CertificateRole>,
        /// IP addresses of the servers that show the certificate
        #[arg(long, value_delimiter = ',')]
        address: Vec<IpAddr>,
        /// DNS names of those servers
        #[arg(long = "name", value_name = "DNS_NAME", value_delimiter = ',')]
        #[arg(value_parser = parse_dns_name)]
        dns_names: Vec<String>,
    },
    /// Replace all addresses and DNS names of a certificate. Its key and role stay
    Change {
        /// Name of the certificate, as in `list`
        #[arg(value_parser = parse_name)]
        name: String,
        /// All IP addresses that it has from now on
        #[arg(long, value_delimiter = ',', required_unless_present = "dns_names")]
        address: Vec<IpAddr>,
        /// All DNS names that it has from now on
        #[arg(long = "name", value_name = "DNS_NAME", value_delimiter = ',')]
        #[arg(value_parser = parse_dns_name)]
        dns_names: Vec<String>,
    },
    /// Renew the certificates that end within 60 days. Their keys stay. Needs no cluster
    Renew,
    /// Make arbiters and regions refuse a certificate for good, and issue one with a new key
    Revoke {
        /// Name of the certificate, as in `list`
        #[arg(required_unless_present = "file", value_parser = parse_name)]
        name: Option<String>,
        /// Revoke the certificate in this file instead, and issue none: for another authority
        #[arg(long, conflicts_with = "name")]
        file: Option<PathBuf>,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

/// A line of `certificate list`.
#[derive(Serialize)]
struct ListedCertificate {
    name: String,
    role: Option<String>,
    state: &'static str,
    /// The end of the validity, or the time of the revocation.
    until: Timestamp,
    key: KeyFingerprint,
}

fn parse_name(text: &str) -> Result<String, &'static str> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    if !is_plain || text.is_empty() || text == "ca" || text.ends_with("-key") {
        return Err("use letters, digits and dashes, but neither `ca` nor the ending `-key`");
    }
    Ok(text.to_owned())
}

fn parse_dns_name(text: &str) -> Result<String, &'static str> {
    if !cluster::is_dns_name(text.strip_prefix("*.").unwrap_or(text)) {
        return Err("write a DNS name such as east.example.com; IP addresses go into --address");
    }
    Ok(text.trim_end_matches('.').to_ascii_lowercase())
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: CertificateArgs) -> Result<()> {
    let folder = args.authority.unwrap_or_else(|| context.home.secrets().join("tls"));
    match args.command {
        CertificateSubcommand::List => list(context, &CertificateAuthority::open(&folder)?).await,
        CertificateSubcommand::Issue { name, role, address, dns_names } => {
            let request = CertificateRequest::new(role.as_ref(), &address).with_names(&dns_names);
            issue(context, &folder, &name, &request)
        }
        CertificateSubcommand::Change { name, address, dns_names } => {
            print_written(context, &[change_hosts(&folder, &name, address, dns_names)?])
        }
        CertificateSubcommand::Renew => {
            let authority = CertificateAuthority::open(&folder)?;
            let renewed = authority.renew_expiring()?;
            let files = renewed.iter().map(|name| authority.files(name).certificate_file);
            print_written(context, &files.collect::<Vec<_>>())?;
            authority.check_own_end()
        }
        CertificateSubcommand::Revoke { name: Some(name), confirmation, .. } => {
            let authority = CertificateAuthority::open(&folder)?;
            let file = authority.files(&name).certificate_file;
            let revoked = revoke(context, &file, confirmation).await?;
            keep_revoked(&folder, &file, &format!("{name}-{}.pem", revoked.key))?;
            let files = authority.issue(&name, &revoked.renewal())?;
            print_written(context, &[files.certificate_file, files.key_file])
        }
        CertificateSubcommand::Revoke { name: None, file, confirmation } => {
            revoke(context, &file.context("name a certificate")?, confirmation).await?;
            print_written(context, &[])
        }
    }
}

fn issue(
    context: &CommandContext,
    folder: &Path,
    name: &str,
    request: &CertificateRequest,
) -> Result<()> {
    // `ensure` would replace an authority that ends soon, and with it the trust in all servers.
    let authority = match folder.join("ca.pem").exists() {
        true => CertificateAuthority::open(folder)?,
        false => CertificateAuthority::ensure(folder)?,
    };
    let file = authority.files(name).certificate_file;
    if file.exists() {
        bail!(CommandFailure::Usage(format!(
            "{} exists, and is needed to revoke it: choose another name, or give it other \
             addresses and names with `cargo ops certificate change`",
            file.display()
        )));
    }
    let files = authority.issue(name, request)?;
    print_written(context, &[files.certificate_file, files.key_file])
}

/// Signs a certificate's key for other hosts, and returns its file.
fn change_hosts(
    folder: &Path,
    name: &str,
    addresses: Vec<IpAddr>,
    names: Vec<String>,
) -> Result<PathBuf> {
    let authority = CertificateAuthority::open(folder)?;
    let Some(old) = authority.certificates()?.remove(name) else {
        let why = format!("there is no certificate {name}: see `cargo ops certificate list`");
        bail!(CommandFailure::Usage(why));
    };
    let request = CertificateRequest { addresses, names, ..old.renewal() };
    authority.renew(name, &request, &old)?;

    let dropped = old.addresses.iter().filter(|it| !request.addresses.contains(it));
    let dropped_names = old.names.iter().filter(|it| !request.names.contains(it));
    for host in dropped.map(ToString::to_string).chain(dropped_names.cloned()) {
        output::note(format_args!("the new certificate is not valid for {host}"));
    }
    Ok(authority.files(name).certificate_file)
}

/// Revokes the key of the certificate in a file, and returns that certificate.
async fn revoke(
    context: &CommandContext,
    file: &Path,
    confirmation: Confirmation,
) -> Result<CertificateFacts> {
    let facts = CertificateFacts::read(file).context("see `cargo ops certificate list`")?;
    let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let arbiters = ArbiterClient::of(&ClusterFile::read(&context.home)?)?;
    let effect = match facts.uris.first().and_then(|uri| uri.parse().ok()) {
        Some(CertificateRole::Region(_)) => {
            "the region is cut off, and sells only the tickets that it has"
        }
        Some(CertificateRole::Arbiter(_)) => "this arbiter does not vote",
        Some(CertificateRole::Operator(_)) => "this operator cannot use the arbiters",
        None => "nothing changes, because only certificates with a role are checked",
    };
    let consequences = format!(
        "Arbiters and regions refuse the key of {name} for good. Until a new certificate is \
         installed, {effect}."
    );
    confirmation.ask(&consequences, &name)?;
    let path = format!("/v1/revoked-keys/{}", facts.key);
    let reply: CommandReply = arbiters.put(&path, &RevokeKeyRequest { name }).await?;
    output::note(reply.said);
    Ok(facts)
}

/// Keeps a copy, with which the revocation can be repeated after the arbiters were restored.
fn keep_revoked(authority: &Path, certificate: &Path, name: &str) -> Result<()> {
    let folder = authority.join("revoked");
    std::fs::create_dir_all(&folder)
        .and_then(|()| replace_durably(&folder.join(name), &std::fs::read(certificate)?))
        .with_context(|| format!("copying {} to {}", certificate.display(), folder.display()))
}

fn print_written(context: &CommandContext, files: &[PathBuf]) -> Result<()> {
    if context.json {
        return output::json(&serde_json::json!({ "written": files }));
    }
    files.iter().for_each(|file| output::line(file.display()));
    output::note(match files {
        [] => "no file was written",
        _ => "copy these files to the servers that use them. Those of Boxoffice need no restart",
    });
    Ok(())
}

async fn list(context: &CommandContext, authority: &CertificateAuthority) -> Result<()> {
    let fetch = async {
        let arbiters = ArbiterClient::of(&ClusterFile::read(&context.home)?)?;
        arbiters.with_patience(Duration::ZERO).get::<RevokedKeysView>("/v1/revoked-keys").await
    };
    let revoked = fetch.await.map(|view| view.keys).unwrap_or_else(|error| {
        output::note(format_args!("revocations are not shown: {error:#}"));
        Default::default()
    });
    let mut rows = Vec::new();
    for (name, facts) in authority.certificates()? {
        let state = match facts.not_after {
            _ if revoked.contains_key(&facts.key) => continue,
            end if end < OffsetDateTime::now_utc() => "expired",
            _ if facts.needs_renewal() => "to be renewed",
            _ => "valid",
        };
        let (role, until) =
            (facts.uris.first().cloned(), Timestamp::from_datetime(facts.not_after));
        rows.push(ListedCertificate { name, role, state, until, key: facts.key });
    }
    for (key, revoked) in revoked {
        let (name, until) = (revoked.name, revoked.revoked_at);
        rows.push(ListedCertificate { name, role: None, state: "revoked", until, key });
    }
    if context.json {
        return output::json(&rows);
    }
    let mut table = output::table(&["name", "role", "state", "valid until", "key"]);
    for ListedCertificate { name, role, state, until, key } in rows {
        let key = key.to_string().chars().take(FINGERPRINT_DIGITS_SHOWN).collect();
        let (role, day) = (role.unwrap_or_else(|| "-".to_owned()), until.to_datetime().date());
        table.add_row([name, role, state.to_owned(), day.to_string(), key]);
    }
    output::line(table);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[test]
    fn the_timer_copies_a_renewed_certificate_but_none_with_another_key() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        let authority = CertificateAuthority::ensure(&at("tls")).unwrap();
        let ends_soon = CertificateRequest {
            not_after: OffsetDateTime::now_utc() + time::Duration::days(1),
            ..CertificateRequest::new(None, &[])
        };
        for name in ["west", "east"] {
            let issued = authority.issue(name, &ends_soon).unwrap().certificate_file;
            std::fs::copy(issued, at(name)).unwrap();
        }
        authority.issue("west", &ends_soon).unwrap();
        authority.renew_expiring().unwrap();
        let destinations = "# comment\nwest host west\neast host east touch reloaded";
        std::fs::write(at("destinations"), destinations).unwrap();
        let script = include_str!("../../../packages/boxoffice-copy-certificates");
        let script = format!("timeout() {{ shift 5; sh -c \"$1\"; }}\n{script}");
        let mut copy = Command::new("sh");
        copy.args(["-c", &script, "copy", "tls", "destinations"]).current_dir(folder.path());
        let copied = copy.output().unwrap();
        let is_old = |name| CertificateFacts::read(&at(name)).unwrap().needs_renewal();
        assert!(!is_old("east") && at("reloaded").exists(), "{copied:?}");
        assert!(is_old("west") && !copied.status.success(), "{copied:?}");
    }

    #[test]
    fn a_change_keeps_key_and_role_and_needs_no_private_key() {
        let folder = tempfile::tempdir().unwrap();
        let authority = CertificateAuthority::ensure(folder.path()).unwrap();
        let role = "boxoffice://region/east".parse().unwrap();
        let files = authority.ensure_issued("east", &role, &[]).unwrap();
        std::fs::remove_file(&files.key_file).unwrap();
        let old = CertificateFacts::read(&files.certificate_file).unwrap();

        let names = vec![parse_dns_name("*.East.example.").unwrap()];
        let file = change_hosts(folder.path(), "east", Vec::new(), names.clone()).unwrap();
        let new = CertificateFacts::read(&file).unwrap();
        assert_eq!(new.names, ["*.east.example"]);
        assert_eq!((new.key, new.uris), (old.key, old.uris));
        assert!(change_hosts(folder.path(), "west", Vec::new(), names).is_err());
    }

    #[test]
    fn addresses_and_urls_are_no_dns_names() {
        for wrong in ["", "*", "10.0.0.1", "::1", "https://a.example", "a.example:1", "a..b"] {
            assert!(parse_dns_name(wrong).is_err(), "{wrong}");
        }
    }
}
