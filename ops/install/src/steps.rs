//! The commands that bring the running servers to the state of the bundles, in their order.

use crate::credentials::Installation;
use crate::description::{PortPurpose, SiteDescription};
use crate::host::LOOPBACK;
use crate::record::{InstallationRecord, RELEASE};
use serde::Serialize;
use std::fmt;
use std::net::IpAddr;
use std::path::Path;

const HOOK: &str = "/usr/local/sbin/boxoffice-deploy-certificate";

#[derive(Debug, Serialize)]
pub(crate) struct InstallationStep {
    /// Where the command runs. `None` is the machine with the home.
    pub(crate) site: Option<String>,
    pub(crate) command: String,
}

impl fmt::Display for InstallationStep {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.site {
            Some(site) => write!(formatter, "at {site}: {}", self.command),
            None => write!(formatter, "here: {}", self.command),
        }
    }
}

/// The steps after the bundles of the sites in `changed` were written.
pub(crate) fn plan(
    installation: &Installation<'_>,
    before: &InstallationRecord,
    changed: &[&SiteDescription],
) -> Vec<InstallationStep> {
    let Installation { home, record, .. } = installation;
    let here = |arguments: String| InstallationStep {
        site: None,
        command: format!("boxoffice --home {} {arguments}", quote_path(home.path())),
    };
    let (known, added): (Vec<&SiteDescription>, Vec<_>) =
        changed.iter().copied().partition(|site| before.sites.contains(site.name()));
    let mut steps = Vec::new();

    // Arbiters understand the nodes of the previous release, but not the reverse.
    if before.is_of_other_release() && before.sites.len() > 1 && !installation.file.is_helm() {
        steps.extend(known.iter().map(|site| InstallationStep {
            site: Some(site.name().to_owned()),
            command: format!("# install release {RELEASE} of the package or image"),
        }));
        let has_arbiter =
            |site: &&&SiteDescription| site.arbiter && before.arbiters.contains_key(site.name());
        let arbiters = known.iter().filter(has_arbiter);
        steps.extend(arbiters.map(|site| install(installation, site, " arbiter")));
    }

    // The profile now has the arbiter's name, at which it does not listen yet.
    if before.is_loopback_only && !record.is_loopback_only {
        steps.extend(known.iter().map(|site| install(installation, site, " arbiter")));
    }
    for (_, gone) in before.arbiters.iter().filter(|it| !record.arbiters.contains_key(it.0)) {
        steps.push(here(format!("arbiter remove {}", gone.id)));
    }

    // The arbiters must know a region before any node does, and all nodes before it starts.
    for region in &record.regions {
        if !before.is_new() && !before.regions.contains(region) {
            steps.push(here(format!("region add {region}")));
        }
    }
    steps.extend(known.iter().chain(&added).map(|site| install(installation, site, "")));

    let mut joining: Vec<_> = record.arbiters.iter().collect();
    joining.retain(|(site, _)| !before.is_new() && !before.arbiters.contains_key(*site));
    joining.sort_by_key(|(_, member)| member.id);
    for (_, member) in joining {
        let (peer, console) = (quote(&member.peer_url), quote(&member.operator_url));
        steps.push(here(format!("arbiter add {} {peer} {console}", member.id)));
    }

    let new_zone = record.zone.as_ref().filter(|_| record.zone != before.zone);
    steps.extend(new_zone.map(|zone| delegation(installation, zone)));
    for site in &installation.file.sites {
        if new_zone.is_some() || before.shops.get(site.name()) != record.shops.get(site.name()) {
            steps.extend(certbot(installation, site));
        }
        // The first arbiter's renewals by HTTP fail once the name leads to others too.
        let has_grown = before.arbiters.len() == 1 && record.arbiters.len() > 1;
        let is_new = !before.arbiters.contains_key(site.name());
        if is_new || has_grown || before.console != record.console {
            steps.extend(console_certbot(installation, site));
        }
    }
    steps.extend(before.sites.difference(&record.sites).map(|site| InstallationStep {
        site: Some(site.clone()),
        command: "# stop its servers, and delete /etc/boxoffice-*".to_owned(),
    }));
    if record.console.is_some() && before.console != record.console {
        steps.push(here("team invite your-name --role admin".to_owned()));
    }
    steps
}

/// The commands that copy the bundles of `steps` to their machines, where the path is the same.
pub(crate) fn copy_commands(
    installation: &Installation<'_>,
    steps: &[InstallationStep],
) -> Vec<String> {
    let file = installation.file;
    if file.is_helm() || installation.record.is_loopback_only {
        return Vec::new();
    }

    let copy = |site: &SiteDescription| {
        let bundle = installation.home.subfolder("sites").join(site.name());
        let host = match site.host.get_ref().address() {
            Some(IpAddr::V6(address)) => format!("[{address}]"),
            _ => site.host.get_ref().to_string(),
        };
        let (host, bundle) = (quote(&host), quote_path(&bundle));
        format!("rsync -a --delete --mkpath {bundle}/ root@{host}:{bundle}/")
    };
    let has_step = |name: &str| steps.iter().any(|step| step.site.as_deref() == Some(name));
    file.sites.iter().filter(|site| has_step(site.name())).map(copy).collect()
}

fn install(
    installation: &Installation<'_>,
    site: &SiteDescription,
    only: &str,
) -> InstallationStep {
    let bundle = quote_path(&installation.home.subfolder("sites").join(site.name()));
    let command = match installation.file.is_helm() {
        true => format!(
            "helm upgrade --install boxoffice {bundle}/chart --values {bundle}/values.yaml \
             --values own.yaml --namespace boxoffice --create-namespace"
        ),
        false => format!("sh {bundle}/install.sh{only}"),
    };
    InstallationStep { site: Some(site.name().to_owned()), command }
}

fn delegation(installation: &Installation<'_>, zone: &str) -> InstallationStep {
    let edges = installation.file.sites.iter().filter_map(|site| site.edge).zip(1..);
    let edges: Vec<_> = edges.map(|(at, number)| format!("ns{number}.{zone} ({at})")).collect();
    let command = format!("# at your DNS provider, delegate {zone} to {}", edges.join(", "));
    InstallationStep { site: None, command }
}

fn certbot(installation: &Installation<'_>, site: &SiteDescription) -> Option<InstallationStep> {
    let file = installation.file;
    let region = file.region_of(site).filter(|region| region.uses_https() && !file.is_helm())?;
    let name = region.url.get_ref().domain()?;
    // A challenge over HTTP may arrive at any machine that has the name.
    let command = match file.dns.is_none() && file.sites_of(region).len() == 1 {
        true => certbot_command((LOOPBACK, file.port(site, PortPurpose::Acme)), HOOK, name),
        false => {
            let zone = installation.record.zone.as_deref().filter(|zone| *zone != name);
            let names = zone.map_or(name.to_owned(), |zone| format!("{name} and {zone}"));
            format!("# pass a P-256 certificate for {names} to boxoffice-deploy-certificate")
        }
    };
    Some(InstallationStep { site: Some(site.name().to_owned()), command })
}

fn console_certbot(
    installation: &Installation<'_>,
    site: &SiteDescription,
) -> Option<InstallationStep> {
    let file = installation.file;
    let (name, hook) = (file.console_of(site)?.name(), format!("{HOOK} --console"));
    // A shop with TLS has port 80 of its address, and passes challenges for any name on.
    let shop = file.region_of(site).filter(|_| site.console_address() == site.shop_address());
    let challenges = match shop {
        Some(shop) => shop.uses_https().then(|| (LOOPBACK, file.port(site, PortPurpose::Acme))),
        None => Some((site.console_address(), 80)),
    };
    let command = match challenges.filter(|_| installation.record.arbiters.len() == 1) {
        Some(listen) => certbot_command(listen, &hook, name),
        None => {
            format!("# get a certificate for {name} by a DNS challenge, with the hook `{hook}`")
        }
    };
    Some(InstallationStep { site: Some(site.name().to_owned()), command })
}

fn certbot_command((address, port): (IpAddr, u16), hook: &str, name: &str) -> String {
    format!(
        "certbot certonly --standalone --http-01-address {address} --http-01-port {port} \
         --key-type ecdsa --elliptic-curve secp256r1 --deploy-hook {} -d {name}",
        quote(hook)
    )
}

fn quote_path(path: &Path) -> String {
    quote(&path.to_string_lossy())
}

/// One word for a shell.
fn quote(text: &str) -> String {
    // NUL is the only reason for an error.
    shlex::Quoter::new().allow_nul(true).quote(text).unwrap_or_default().into_owned()
}
