//! Finds the mistakes that the types of the description cannot exclude. Writes nothing.

use crate::description::{InstallationFile, PortPurpose, RegionDescription, SiteDescription};
use crate::host::{NetworkHost, is_label};
use crate::record::{self, InstallationRecord};
use crate::settings;
use crate::source::SourceText;
use anyhow::Result;
use common::secret_versions::SecretVersions;
use region_api::RegionName;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use url::Url;

const START_AGAIN: &str = "If nothing is installed yet, begin again with an empty home";

/// Fails with the first mistake.
pub(crate) fn check(
    source: &SourceText,
    file: &InstallationFile,
    before: &InstallationRecord,
) -> Result<()> {
    source.require(!file.regions.is_empty(), &file.target, "add a [[region]]")?;
    let mut names = BTreeSet::new();
    for site in &file.sites {
        source.require(names.insert(site.name()), &site.name, "another site has this name")?;
        check_site(source, file, site)?;
    }

    names.clear();
    for region in &file.regions {
        let is_unique = names.insert(region.name().as_str());
        source.require(is_unique, &region.name, "another region has this name")?;
        check_region(source, file, region)?;
        check_databases(source, file, region)?;
        check_former_default(source, region, before)?;
        check_payments(source, file, region)?;
    }

    let arbiters: Vec<_> = file.sites.iter().filter(|site| site.arbiter).collect();
    if arbiters.len().is_multiple_of(2) {
        let offset = arbiters.last().map_or(0, |site| site.name.span().start);
        let rule = "set `arbiter = true` at one, three or five sites, because a majority must run";
        return Err(source.mistake(offset, format!("{} arbiters: {rule}", arbiters.len())));
    }
    check_console(source, file)?;
    check_ports(source, file)?;
    check_shared_settings(source, file)?;
    check_backup(source, file)?;
    check_changes(source, file, before)
}

fn check_site(source: &SourceText, file: &InstallationFile, site: &SiteDescription) -> Result<()> {
    let require = |holds, rule| source.require(holds, &site.name, rule);
    require(is_label(site.name()), "a name has up to 63 small letters, digits and dashes")?;
    let has_server = site.region.is_some() || site.arbiter || site.edge.is_some();
    require(has_server, "this site runs nothing: set `region`, `arbiter` or `edge`")?;
    require(site.edge.is_none() || file.dns.is_some(), "an edge needs [dns] with a `zone`")?;
    if let Some(region) = &site.region {
        source.require(file.region_of(site).is_some(), region, "no [[region]] has this name")?;
    }
    let is_local = |site: &SiteDescription| site.host.get_ref().is_loopback();
    let is_reachable = !is_local(site) || file.sites.iter().all(is_local);
    source.require(is_reachable, &site.host, "other machines cannot reach this host")?;
    let hosts = [site.host.get_ref(), site.arbiter_host()];
    let is_own = file.dns.as_ref().is_none_or(|dns| !hosts.contains(&dns.zone.get_ref()));
    let rule = "the edges answer this name with any region: a site needs a name of its own";
    source.require(is_own, &site.host, rule)?;

    if file.is_helm() {
        let region = file.region_of(site).map(|region| region.name().as_str());
        require(region == Some(site.name()), "with Helm, a site has the name of its `region`")?;
        let has_own_host = !site.arbiter || site.arbiter_host() != site.host.get_ref();
        require(has_own_host, "with Helm, an arbiter has its own Service: set `arbiter_host`")?;
        let has_defaults = site.ports.is_empty() && site.listen.or(site.shop_listen).is_none();
        require(has_defaults, "the chart sets `ports`, `listen` and `shop_listen`: remove them")?;
    }
    Ok(())
}

fn check_region(
    source: &SourceText,
    file: &InstallationFile,
    region: &RegionDescription,
) -> Result<()> {
    let require = |holds, rule| source.require(holds, &region.name, rule);
    let name = region.name().as_str();
    require(is_label(name), "a name has only small letters, digits and dashes")?;
    // A region's certificate and secrets are named after it, in folders that all servers share.
    let is_reserved = matches!(name, "pool" | "ca" | "operator" | "public")
        || matches!(name.split('-').next(), Some("arbiter" | "edge"))
        || name.ends_with("-key");
    require(!is_reserved, "this name is reserved: choose another")?;
    require(!file.sites_of(region).is_empty(), "no [[site]] runs this region")?;

    let rule = "must be like https://tickets.example.org, without a path";
    let has_scheme = region.uses_https() || !file.is_helm();
    source.require(is_origin(region.url.get_ref()) && has_scheme, &region.url, rule)?;

    if let Some(tls) = region.tls.as_ref().filter(|_| region.has_tls_in_node()) {
        source.require(region.uses_https(), tls, "TLS needs a `url` with https")?;
        let rule = "this region has no HAProxy: replace `haproxy` by `node.public.tls.clients`";
        source.require(region.haproxy.is_empty(), tls, rule)?;
    }

    let has_addresses = region.dns.as_ref().is_some_and(|dns| !dns.addresses.is_empty());
    require(file.dns.is_none() || has_addresses, "edges need this region's `dns.addresses`")?;
    if let Some(dns) = &region.dns {
        let [latitude, longitude] = *dns.position.get_ref();
        let exists = latitude.abs() <= 90.0 && longitude.abs() <= 180.0;
        source.require(exists, &dns.position, "must be latitude and longitude in degrees")?;
    }
    Ok(())
}

fn is_origin(url: &Url) -> bool {
    matches!(url.scheme(), "http" | "https")
        && url.as_str() == format!("{}/", url.origin().ascii_serialization())
        && url.port() != Some(0)
        && url.domain().is_none_or(|name| NetworkHost::try_from(name.to_owned()).is_ok())
}

fn check_databases(
    source: &SourceText,
    file: &InstallationFile,
    region: &RegionDescription,
) -> Result<()> {
    // Operators' commands connect to all databases, and so reach only one machine's loopback.
    let may_omit = !file.is_helm()
        && file.sites_of(region).len() == 1
        && file.regions.first().is_some_and(|first| first.name() == region.name());
    let rule = "set `postgres` and `redis`: only a first region on one machine gets its own";
    let has_both = region.postgres.is_some() && region.redis.is_some();
    source.require(has_both || may_omit, &region.name, rule)?;

    for server in region.postgres.iter().chain(&region.redis) {
        source.require(!server.hosts.get_ref().is_empty(), &server.hosts, "name a host")?;
        for password in server.superuser_password_file.iter().chain([&server.password_file]) {
            source.named_file(password)?;
        }
        if let Some(ca) = server.own_authority() {
            let pem = source.named_file(ca)?;
            let is_public = pem.contains("BEGIN CERTIFICATE") && !pem.contains("PRIVATE KEY");
            source.require(
                is_public,
                ca,
                "this file must contain certificates as PEM, and no key",
            )?;
        }
    }
    if let Some(redis) = &region.redis {
        let is_plain = redis.database.is_none()
            && redis.superuser.is_none()
            && redis.superuser_password_file.is_none();
        source.require(
            is_plain,
            &redis.hosts,
            "only `postgres` has a superuser and a `database`",
        )?;
    }

    let identity = |region: &RegionDescription| {
        let servers = [&region.postgres, &region.redis].map(Option::as_ref);
        servers.map(|it| it.map(|it| (it.hosts.get_ref().clone(), it.port, it.database.clone())))
    };
    for other in file.regions.iter().take_while(|other| other.name() != region.name()) {
        let mut pairs = identity(region).into_iter().zip(identity(other));
        let is_own = pairs.all(|(own, theirs)| own.is_none() || own != theirs);
        let rule = format!("{} has the same database or Redis: each needs its own", other.name());
        source.require(is_own, &region.name, &rule)?;
    }
    Ok(())
}

/// A node that restarted with the new default beside a server without TLS would stop the sale.
fn check_former_default(
    source: &SourceText,
    region: &RegionDescription,
    before: &InstallationRecord,
) -> Result<()> {
    if !before.had_no_tls_by_default() || !before.regions.contains(region.name()) {
        return Ok(());
    }
    for server in region.postgres.iter().chain(&region.redis) {
        let is_local = server.hosts.get_ref().iter().all(NetworkHost::is_loopback);
        let rule = "this server was reached without TLS, which is no longer the default: add \
                    `ca_file = \"off\"` to keep that, or `ca_file = \"system\"` if it has a \
                    public certificate";
        source.require(is_local || server.ca_file.is_some(), &server.hosts, rule)?;
    }
    Ok(())
}

fn check_payments(
    source: &SourceText,
    file: &InstallationFile,
    region: &RegionDescription,
) -> Result<()> {
    let Some(stripe) = &region.stripe else {
        let is_unused = file.regions.iter().all(|other| other.stripe.is_none());
        return source.require(is_unused, &region.name, "set `stripe` in all regions or in none");
    };
    let rule = "remove either `stripe` or `sandbox_url`";
    source.require(file.sandbox_url.is_none(), &stripe.key_file, rule)?;
    for name in [&stripe.key_file, &stripe.webhook_secret_file] {
        let text = source.named_file(name)?;
        let is_one = text.split_whitespace().count() == 1;
        let is_valid = is_one && SecretVersions::parse(text.trim()).is_ok();
        source.require(is_valid, name, "this file must contain one secret from Stripe")?;
    }
    Ok(())
}

fn check_console(source: &SourceText, file: &InstallationFile) -> Result<()> {
    let Some(console) = &file.console else { return Ok(()) };
    let (url, require) = (console.url.get_ref(), |is, rule| source.require(is, &console.url, rule));
    let rule = "the chart has no public port for the console: with Helm, remove [console]";
    require(!file.is_helm(), rule)?;
    let rule = "must be like https://office.example.org: passkeys need https and a DNS name";
    require(is_origin(url) && url.scheme() == "https" && url.domain().is_some(), rule)?;

    let name = format!(".{}", console.name());
    let is_in_zone = file.dns.iter().any(|dns| name.ends_with(&format!(".{}", dns.zone.get_ref())));
    require(!is_in_zone, "the edges answer this zone with the shop: choose a name outside it")?;
    let is_shop = file.regions.iter().any(|region| region.url.get_ref().host() == url.host());
    let rule = "the shop has this host name: choose another, because browsers would send the \
                team's sessions to the shop, whatever the port";
    require(!is_shop, rule)?;

    for site in file.sites.iter().filter(|site| file.has_one_public_port(site)) {
        if file.is_console_behind_proxy(site) {
            let has_proxy = |it: &RegionDescription| it.uses_https() && !it.has_tls_in_node();
            let rule = "the shop has this port, and only HAProxy with TLS can share it: add \
                        another port such as :8443, or give the site `shop_listen` and \
                        `console_listen` with two addresses";
            require(file.region_of(site).is_some_and(has_proxy), rule)?;
        } else {
            let addresses = [site.shop_address(), site.console_address()];
            let rule = "set `shop_listen` and `console_listen` to two addresses of this machine";
            source.require(addresses.iter().all(|it| !it.is_unspecified()), &site.name, rule)?;
        }
    }
    Ok(())
}

fn used_ports(file: &InstallationFile, site: &SiteDescription) -> Vec<PortPurpose> {
    use PortPurpose as Port;
    let region = file.region_of(site);
    let has_own_address = file.has_one_public_port(site) && !file.is_console_behind_proxy(site);
    let groups: [(bool, &[Port]); 7] = [
        (region.is_some(), &[Port::Shop, Port::Node, Port::NodeAdmin, Port::NodePeer]),
        (region.is_some_and(RegionDescription::uses_https), &[Port::Redirect, Port::Acme]),
        (region.is_some_and(|region| region.postgres.is_none()), &[Port::Postgres]),
        (region.is_some_and(|region| region.redis.is_none()), &[Port::Redis]),
        (site.arbiter, &[Port::Arbiter, Port::Console]),
        (file.console_of(site).is_some() && !has_own_address, &[Port::ConsolePublic]),
        (site.edge.is_some(), &[Port::Dns, Port::EdgeAdmin]),
    ];
    groups.into_iter().filter(|(is_used, _)| *is_used).flat_map(|(_, it)| it).copied().collect()
}

fn check_ports(source: &SourceText, file: &InstallationFile) -> Result<()> {
    let mut hosts = BTreeSet::new();
    for site in &file.sites {
        let is_unique = hosts.insert(site.host.get_ref());
        source.require(is_unique, &site.host, "another site has this host")?;
        if file.is_helm() {
            continue;
        }
        let mut taken = BTreeMap::new();
        for purpose in used_ports(file, site) {
            let port = file.port(site, purpose);
            let Some(other) = taken.insert(port, purpose) else { continue };
            let written = site.ports.get(&purpose).or(site.ports.get(&other));
            let span = written.map_or(site.name.span(), |port| port.span());
            let (one, two) = (json!(other), json!(purpose));
            let problem = format!("{one} and {two} both have port {port}: change one in `ports`");
            return Err(source.mistake(span.start, problem));
        }
    }
    Ok(())
}

fn check_shared_settings(source: &SourceText, file: &InstallationFile) -> Result<()> {
    if let Some(url) = &file.sandbox_url {
        source.require(is_origin(url.get_ref()), url, "must be like http://127.0.41.1:8090")?;
    }
    if let Some(mail) = &file.mail {
        let url = mail.smtp_url.get_ref();
        let is_smtp = matches!(url.scheme(), "smtp" | "smtps") && url.has_host();
        let rule = "must be like smtps://user@smtp.example.org, without the password";
        source.require(is_smtp && url.password().is_none(), &mail.smtp_url, rule)?;
        mail.password_file.as_ref().map(|name| source.named_file(name)).transpose()?;
    }
    if let Some(dns) = &file.dns {
        source.require(dns.zone.get_ref().address().is_none(), &dns.zone, "must be a DNS name")?;
        let has_edge = file.sites.iter().any(|site| site.edge.is_some());
        source.require(has_edge, &dns.zone, "no [[site]] has an `edge` that serves this zone")?;
    }

    let tables = file.regions.iter().flat_map(|region| [&region.node, &region.haproxy]);
    let tables = tables.chain(file.dns.iter().map(|dns| &dns.edge)).chain([&file.arbiters]);
    let of_nodes = json!({ "seller": file.seller, "human_check": file.human_check });
    for mut further in tables.map(|table| json!(table)).chain([of_nodes]) {
        for (key, name) in settings::file_keys(&mut further) {
            source.setting_file(&key, name)?;
        }
    }
    Ok(())
}

fn check_backup(source: &SourceText, file: &InstallationFile) -> Result<()> {
    if let Some(folder) = &file.backup.folder {
        source.require(folder.get_ref().starts_with('/'), folder, "must be an absolute path")?;
    }
    if let Some(command) = &file.backup.copy_command {
        source.require(!command.get_ref().trim().is_empty(), command, "the command is empty")?;
    }
    for name in &file.backup.skip_regions {
        let exists = file.regions.iter().any(|region| region.name() == name.get_ref());
        source.require(exists, name, "no [[region]] has this name")?;
    }
    crate::continuous_backup::store(source, file).map(drop)
}

/// Refuses changes that would lose data or cut servers off.
fn check_changes(
    source: &SourceText,
    file: &InstallationFile,
    before: &InstallationRecord,
) -> Result<()> {
    let Some(target) = before.target else { return Ok(()) };
    let rule = format!("the installation's target is {}. {START_AGAIN}", json!(target));
    source.require(target == file.target(), &file.target, &rule)?;

    let is_listed = |name: &RegionName| file.regions.iter().any(|region| region.name() == name);
    if let Some(name) = before.regions.iter().find(|name| !is_listed(name)) {
        let offset = file.regions.last().map_or(0, |region| region.name.span().start);
        let advice = "keep it, and stop its sales with `boxoffice region drain`";
        let problem = format!("region {name} is missing: {advice}. {START_AGAIN}");
        return Err(source.mistake(offset, problem));
    }

    let mut kept = 0;
    for site in file.sites.iter().filter(|site| site.arbiter) {
        let Some(known) = before.arbiters.get(site.name()) else { continue };
        let rule = format!(
            "this arbiter must stay at {} and {}: replace it by one at a new site. {START_AGAIN}",
            known.peer_url, known.operator_url
        );
        source.require(record::member(file, site, known.id) == *known, &site.host, &rule)?;
        kept += 1;
    }
    let sites: Vec<&str> = before.arbiters.keys().map(String::as_str).collect();
    let rule = format!("keep most of the arbiters at {}. {START_AGAIN}", sites.join(", "));
    source.require(2 * kept > sites.len(), &file.target, &rule)
}
