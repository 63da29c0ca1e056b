//! Looks up SPF, DKIM and DMARC of the sender's domain. Mails may arrive without them, so each
//! fault is a warning.

use crate::check::{CheckLine, NamedCheck};
use crate::limits::{REQUEST_TIMEOUT, SPF_LOOKUPS_MAX};
use anyhow::{Context as _, Result};
use hickory_proto::rr::RData;
use hickory_resolver::TokioResolver;
use hickory_resolver::config::{ConnectionConfig, NameServerConfig, ResolverConfig};
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use std::net::SocketAddr;

/// Endings of names that the public DNS does not delegate to a seller (RFC 2606, RFC 6762).
const RESERVED: [&str; 8] = [
    "example",
    "example.com",
    "example.net",
    "example.org",
    "invalid",
    "local",
    "localhost",
    "test",
];

/// Without a `server`, asks the resolvers of this machine.
pub(crate) async fn check(
    domain: &str,
    selectors: &[String],
    server: Option<SocketAddr>,
) -> Vec<CheckLine> {
    let check = NamedCheck("sender", domain);
    let is_reserved = RESERVED.iter().any(|end| format!(".{domain}").ends_with(&format!(".{end}")));
    if server.is_none() && (is_reserved || !domain.contains('.')) {
        return vec![check.skipped("not a public domain")];
    }
    let lines = tokio::time::timeout(REQUEST_TIMEOUT, look_up_all(domain, selectors, server)).await;
    lines.context("no answer").flatten().unwrap_or_else(|error| {
        let finding = format!("its records cannot be looked up: {error:#}");
        vec![check.warning(finding, "name a DNS resolver with --resolver")]
    })
}

async fn look_up_all(
    domain: &str,
    selectors: &[String],
    server: Option<SocketAddr>,
) -> Result<Vec<CheckLine>> {
    let resolver = open_resolver(server)?;
    let texts = async |name: String| look_up(&resolver, &name).await;
    let mut lines = vec![check_spf(&resolver, domain).await?];

    for selector in selectors {
        let name = format!("{selector}._domainkey.{domain}");
        lines.push(judge_dkim(&name, &texts(name.clone()).await?.unwrap_or_default()));
    }
    if selectors.is_empty() {
        // Names cannot be listed, but one that does not exist has none below it (RFC 8020).
        let (check, option) =
            (NamedCheck("dkim", domain), "name its selector with --dkim-selector");
        let fix = format!("publish the mail service's key, and {option}");
        lines.push(match texts(format!("_domainkey.{domain}")).await? {
            None => check.warning("seems to have no key", &fix),
            Some(_) => check.skipped(format!("to check the key, {option}")),
        });
    }

    // A domain without a policy has that of the domain above it.
    let (mut name, mut policies) = (domain, Vec::new());
    while let Some((_, above)) = name.split_once('.').filter(|_| policies.is_empty()) {
        policies = texts(format!("_dmarc.{name}")).await?.unwrap_or_default();
        policies.retain(|text| tag(text, "v") == Some("DMARC1"));
        name = above;
    }
    lines.push(judge_dmarc(domain, &policies));
    Ok(lines)
}

fn open_resolver(server: Option<SocketAddr>) -> Result<TokioResolver> {
    let Some(server) = server else { return Ok(TokioResolver::builder_tokio()?.build()?) };
    let mut connections = vec![ConnectionConfig::udp(), ConnectionConfig::tcp()];
    connections.iter_mut().for_each(|connection| connection.port = server.port());
    let servers = vec![NameServerConfig::new(server.ip(), true, connections)];
    let config = ResolverConfig::from_parts(None, Vec::new(), servers);
    Ok(TokioResolver::builder_with_config(config, TokioRuntimeProvider::default()).build()?)
}

/// The TXT records of a name. `None` if the name does not exist.
async fn look_up(resolver: &TokioResolver, name: &str) -> Result<Option<Vec<String>>> {
    let found = match resolver.txt_lookup(format!("{name}.")).await {
        Err(error) if error.is_nx_domain() => return Ok(None),
        Err(error) if error.is_no_records_found() => return Ok(Some(Vec::new())),
        found => found?,
    };
    let texts = found.answers().iter().filter_map(|record| match &record.data {
        RData::TXT(text) => Some(text.to_string()),
        _ => None,
    });
    Ok(Some(texts.collect()))
}

async fn spf_records(resolver: &TokioResolver, name: &str) -> Result<Vec<String>> {
    let mut texts = look_up(resolver, name).await?.unwrap_or_default();
    texts.retain(|text| text.to_lowercase().split(' ').next() == Some("v=spf1"));
    Ok(texts)
}

/// A mechanism of an SPF record, or its `redirect`.
struct SpfTerm {
    /// Whether a server that matches may send.
    allows: bool,
    name: String,
    target: String,
}

/// The terms that a receiver evaluates: none after `all`, and `redirect` only without it.
fn spf_terms(record: &str) -> Vec<SpfTerm> {
    let mut terms = Vec::new();
    for term in record.to_lowercase().split_whitespace().skip(1) {
        let allows = !term.starts_with(['-', '~', '?']);
        let term = term.trim_start_matches(['+', '-', '~', '?']);
        let (name, target) = term.split_once([':', '=', '/']).unwrap_or((term, ""));
        if name == "redirect" || !term[name.len()..].starts_with('=') {
            terms.push(SpfTerm { allows, name: name.to_owned(), target: target.to_owned() });
        }
        if name == "all" {
            terms.retain(|it| it.name != "redirect");
            break;
        }
    }
    terms
}

/// RFC 7208. The mail service may use another domain for bounces, whose record then counts.
async fn check_spf(resolver: &TokioResolver, domain: &str) -> Result<CheckLine> {
    let check = NamedCheck("spf", domain);
    let publish = "publish the mail service's TXT record `v=spf1 …`, unless it has a bounce domain";
    let records = spf_records(resolver, domain).await?;
    let record = match &records[..] {
        [] => return Ok(check.warning("has no record", publish)),
        [record] => record,
        _ => return Ok(check.warning("has several records, so none counts", "join them into one")),
    };

    let terms = spf_terms(record);
    if terms.iter().any(|term| term.allows && term.name == "all") {
        return Ok(check.warning("allows every server", "end the record with ~all or -all"));
    }
    if !terms.iter().any(|term| term.allows) {
        return Ok(check.warning(format!("allows no server: {record}"), publish));
    }
    Ok(match find_spf_error(resolver, terms).await? {
        Some(error) => check.warning(error, "remove the services that you no longer use"),
        None => check.ok(record),
    })
}

/// Follows the terms into other records, and finds the permanent errors of RFC 7208, 4.6.4 and 5.2.
async fn find_spf_error(
    resolver: &TokioResolver,
    mut open: Vec<SpfTerm>,
) -> Result<Option<String>> {
    let mut lookups = 0;
    while let Some(SpfTerm { name, target, .. }) = open.pop() {
        let names_record = matches!(name.as_str(), "include" | "redirect");
        lookups += usize::from(names_record || ["a", "mx", "ptr", "exists"].contains(&&*name));
        if lookups > SPF_LOOKUPS_MAX {
            return Ok(Some(format!("is invalid: it needs over {SPF_LOOKUPS_MAX} DNS lookups")));
        }
        // A name with a macro depends on the mail.
        if names_record && !target.contains('%') {
            match &spf_records(resolver, target.trim_end_matches('.')).await?[..] {
                [record] => open.extend(spf_terms(record)),
                _ => return Ok(Some(format!("is invalid: {target} has no single SPF record"))),
            }
        }
    }
    Ok(None)
}

/// RFC 6376, 3.6.1. An empty key is a revoked one.
fn judge_dkim(name: &str, texts: &[String]) -> CheckLine {
    let check = NamedCheck("dkim", name);
    match texts.iter().any(|text| tag(text, "p").is_some_and(|key| !key.is_empty())) {
        true => check.ok("has a key"),
        false => check.warning("has no key", "publish the mail service's DKIM record"),
    }
}

/// RFC 7489, 6.6.3.
fn judge_dmarc(domain: &str, policies: &[String]) -> CheckLine {
    let check = NamedCheck("dmarc", domain);
    let is_valid = |text: &str| {
        let policy = tag(text, "p").unwrap_or_default().to_lowercase();
        ["none", "quarantine", "reject"].contains(&policy.as_str())
    };
    match policies {
        [record] if is_valid(record) => check.ok(record),
        _ => check.warning(
            "has no valid policy",
            &format!("publish exactly one TXT record at _dmarc.{domain}: v=DMARC1; p=none"),
        ),
    }
}

/// A value in a list such as `v=DMARC1; p=none`.
fn tag<'a>(record: &'a str, name: &str) -> Option<&'a str> {
    let mut tags = record.split(';').filter_map(|tag| tag.split_once('='));
    tags.find(|(key, _)| key.trim() == name).map(|(_, value)| value.trim())
}

#[cfg(test)]
mod tests {
    use super::*;
    use hickory_proto::op::{Message, ResponseCode};
    use hickory_proto::rr::Record;
    use hickory_proto::rr::rdata::TXT;

    const ZONE: &[(&str, &str)] = &[
        ("mail.good.example.", "site-verification=1"),
        ("mail.good.example.", "v=spf1 include:relay.example| -all"),
        ("one._domainkey.mail.good.example.", "k=rsa; p=MIGf|MA0"),
        ("_dmarc.good.example.", "v=DMARC1; p=reject"),
        ("twice.example.", "v=spf1 a -all"),
        ("twice.example.", "v=spf1 mx -all"),
        ("one._domainkey.twice.example.", "v=DKIM1; p="),
        ("_dmarc.twice.example.", "v=DMARC1; p=none"),
        ("_dmarc.twice.example.", "v=DMARC1; p=reject"),
        ("open.example.", "v=spf1 +all"),
        ("relay.example.", "v=spf1 ip4:192.0.2.0/24 ~all"),
        ("unused.example.", "v=spf1 -all"),
        ("late.example.", "v=spf1 exp=why.example redirect=relay.example ~ALL mx"),
        ("moved.example.", "v=spf1 redirect=relay.example"),
        ("five.example.", "v=spf1 a a/24 mx ptr exists:%{i}.example ip6:2001:db8::/32 -all"),
        ("ten.example.", "v=spf1 include:five.example a mx include:%{d}.example a:b.example -all"),
        ("eleven.example.", "v=spf1 include:ten.example -all"),
        ("loop.example.", "v=spf1 include:loop.example -all"),
        ("stale.example.", "v=spf1 include:gone.example -all"),
    ];

    /// Answers from [`ZONE`], in which `|` separates the strings of a record.
    async fn serve_zone(socket: tokio::net::UdpSocket) {
        let mut packet = [0; 1500];
        while let Ok((length, client)) = socket.recv_from(&mut packet).await {
            let mut answer = Message::from_vec(&packet[..length]).unwrap().into_response();
            let name = answer.queries[0].name().clone();
            for (_, text) in ZONE.iter().filter(|(owner, _)| *owner == name.to_string()) {
                let text = RData::TXT(TXT::try_new(text.split('|').map(str::as_bytes)).unwrap());
                answer.add_answer(Record::from_rdata(name.clone(), 60, text));
            }
            if !ZONE.iter().any(|(owner, _)| owner.ends_with(&name.to_string())) {
                answer.metadata.response_code = ResponseCode::NXDomain;
            }
            socket.send_to(&answer.to_vec().unwrap(), client).await.unwrap();
        }
    }

    async fn start_server() -> Option<SocketAddr> {
        let socket = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let server = socket.local_addr().ok();
        tokio::spawn(serve_zone(socket));
        server
    }

    #[tokio::test]
    async fn an_spf_record_that_lets_no_mail_pass_is_a_warning() {
        let server = start_server().await;
        for (name, result, finding) in [
            ("unused", "Warning", "allows no server"),
            ("late", "Warning", "allows no server"),
            ("moved", "Ok", "v=spf1"),
            ("ten", "Ok", "v=spf1"),
            ("eleven", "Warning", "over 10 DNS lookups"),
            ("loop", "Warning", "over 10 DNS lookups"),
            ("stale", "Warning", "gone.example has no single SPF record"),
        ] {
            let line = check(&format!("{name}.example"), &[], server).await.remove(0);
            assert_eq!(format!("{} {:?}", line.check, line.result), format!("spf {result}"));
            assert!(format!("{line:?}").contains(finding), "{line:?}");
        }
    }

    #[tokio::test]
    async fn each_missing_or_invalid_record_is_a_warning() {
        let server = start_server().await;
        for (domain, selector, expected) in [
            ("mail.good.example", Some("one"), "spf Ok, dkim Ok, dmarc Ok"),
            ("mail.good.example", Some("two"), "spf Ok, dkim Warning, dmarc Ok"),
            ("mail.good.example", None, "spf Ok, dkim Skipped, dmarc Ok"),
            ("twice.example", Some("one"), "spf Warning, dkim Warning, dmarc Warning"),
            ("open.example", None, "spf Warning, dkim Warning, dmarc Warning"),
            ("bare.example", None, "spf Warning, dkim Warning, dmarc Warning"),
        ] {
            let lines = check(domain, &Vec::from_iter(selector.map(String::from)), server).await;
            let results = lines.iter().map(|line| format!("{} {:?}", line.check, line.result));
            assert_eq!(Vec::from_iter(results).join(", "), expected, "{lines:?}");
        }
    }
}
