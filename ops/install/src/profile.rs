//! The operator's profile, `cluster.json`.

use crate::credentials::{Installation, STRIPE_URL, copy_active};
use crate::description::{PortPurpose, RegionDescription};
use crate::settings::file_keys;
use anyhow::Result;
use arbiter_api::CertificateRole;
use cluster::SandboxAccess;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::path::Path;

/// The profile's text. Its paths are relative, so that the home can move.
pub(crate) fn text(installation: &Installation<'_>) -> Result<String> {
    let Installation { home, file, record, secrets, authority, .. } = installation;
    let role = CertificateRole::Operator("operator".to_owned());
    let operator = authority.ensure_issued("operator", &role, &[])?;

    let (mut arbiters, mut edges) = (Vec::new(), Vec::new());
    for site in &file.sites {
        if let Some(member) = record.arbiters.get(site.name()) {
            arbiters.push(json!({
                "id": member.id,
                "address": file.url(site, PortPurpose::Arbiter),
                "people": file.url(site, PortPurpose::Console),
            }));
        }
        // No Service of the chart offers an edge's port for operators.
        if let (Some(address), Some(dns), false) = (site.edge, &file.dns, file.is_helm()) {
            edges.push(json!({
                "edge": site.name(),
                "dns": SocketAddr::new(address, file.port(site, PortPurpose::Dns)),
                "admin": file.url(site, PortPurpose::EdgeAdmin),
                "admin_ca_file": operator.ca_file,
                "zone": dns.zone.get_ref().to_string(),
                "operator_token_file": secrets.edge_token,
            }));
        }
    }

    let regions = file.regions.iter().map(|it| region_access(installation, it, &operator.ca_file));
    let regions = regions.collect::<Result<Vec<_>>>()?;
    let sandbox = file.sandbox_url.as_ref().map(|url| url.get_ref().origin().ascii_serialization());
    let paid = file.regions.iter().find(|region| region.stripe.is_some());
    let key_file = paid.map(|it| copy_active(&secrets.of(it.name()).payment_key)).transpose()?;
    let stripe = key_file.map(|key_file| json!({ "url": STRIPE_URL, "key_file": key_file }));
    let mut profile = json!({
        "regions": regions,
        "arbiters": arbiters,
        "edges": edges,
        "operator_certificate": operator,
        "people_token_file": secrets.arbiter_token,
        "sandbox": sandbox.map(|url| SandboxAccess::of(url, secrets)),
        "stripe": stripe,
        "master_keys_file": secrets.master_keys,
        "records_folder": "records",
    });

    if let Some(console) = &file.console {
        profile["console_url"] = json!(console.base_url());
    }

    for (_, path) in file_keys(&mut profile) {
        if let Ok(relative) = Path::new(path.as_str()).strip_prefix(home.path()) {
            *path = relative.display().to_string();
        }
    }
    Ok(format!("{profile:#}\n"))
}

fn region_access(
    installation: &Installation<'_>,
    region: &RegionDescription,
    ca_file: &Path,
) -> Result<Value> {
    let Installation { file, secrets, .. } = installation;
    let (own, sites) = (secrets.of(region.name()), file.sites_of(region));
    let admins: Vec<_> = sites.iter().map(|site| file.url(site, PortPurpose::NodeAdmin)).collect();
    Ok(json!({
        "region": region.name(),
        "public": region.base_url(),
        "admin": admins.first(),
        "admins": admins.get(1..),
        "admin_ca_file": ca_file,
        "position": region.dns.as_ref().map(|dns| dns.position.get_ref()),
        "operator_token_file": own.operator_token,
        "door_token_file": own.door_token,
        "ticket_public_key_file": secrets.ticket_public_keys,
        "postgres": installation.postgres(region)?,
        "redis": installation.redis(region)?,
        "managed_elsewhere": region.managed_elsewhere,
    }))
}
