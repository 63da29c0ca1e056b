//! Looks up SPF, DKIM and DMARC of the sender's domain. Mails may arrive without them, so each
//! fault is a warning.

use crate::check::{CheckLine, NamedCheck};
use crate::limits::REQUEST_TIMEOUT;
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
    let mut lines = vec![judge_spf(domain, &texts(domain.to_owned()).await?.unwrap_or_default())];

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

/// RFC 7208. The mail service may use another domain for bounces, whose record then counts.
fn judge_spf(domain: &str, texts: &[String]) -> CheckLine {
    let check = NamedCheck("spf", domain);
    let is_spf = |text: &&String| text.to_lowercase().split(' ').next() == Some("v=spf1");
    match Vec::from_iter(texts.iter().filter(is_spf))[..] {
        [] => check.warning(
            "has no record",
            "publish the mail service's TXT record `v=spf1 …`, unless it has a bounce domain",
        ),
        [record] if record.split(' ').any(|term| term == "all" || term == "+all") => {
            check.warning("allows every server", "end the record with ~all or -all")
        }
        [record] => check.ok(record),
        _ => check.warning("has several records, so none counts", "join them into one"),
    }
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

    const ZONE: [(&str, &str); 10] = [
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

    #[tokio::test]
    async fn each_missing_or_invalid_record_is_a_warning() {
        let socket = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let server = socket.local_addr().ok();
        tokio::spawn(serve_zone(socket));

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
