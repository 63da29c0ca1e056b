//! The buyers' way in, from this machine: name, certificate and proxy of the shop, and the edges.
//!
//! `public` of each region and `public.base_url` of each node must list the concerts without a
//! redirect, and each edge must answer for its zone.

use crate::certificates::{PUBLIC, judge_key};
use crate::check::{CheckLine, NamedCheck};
use crate::limits::{CONNECT_TIMEOUT, REQUEST_TIMEOUT};
use crate::requests::send;
use anyhow::{Context as _, Result, bail};
use cluster::shop_key::ShopKey;
use cluster::{ClusterFile, EdgeAccess};
use hickory_proto::rr::RecordType;
use region_api::wire::ConcertList;
use std::net::IpAddr;
use tokio::time::timeout;
use url::Url;

const KEY: &str = "public.base_url of the nodes and `public` in cluster.json";

pub(crate) async fn check(
    http: &reqwest::Client,
    profile: &ClusterFile,
    url: &str,
) -> Vec<CheckLine> {
    let dns = NamedCheck("dns", url);
    let name = Url::parse(url).ok().and_then(|url| url.domain().map(str::to_owned));
    let mut lines = match name {
        None => vec![dns.skipped("an address, not a name")],
        Some(name) => match resolve(&name).await {
            Ok(addresses) => vec![dns.ok(format!("resolves to {addresses:?}"))],
            Err(error) => {
                let fix = format!("point {name} at the proxy in DNS, or correct {KEY}");
                return vec![dns.failed(error, &fix)];
            }
        },
    };

    let (shop, certificate) = (NamedCheck("shop", url), NamedCheck("certificate", url));
    let response = match send(http.get(format!("{url}/v1/concerts"))).await {
        Ok(response) => response,
        Err(error) => {
            let check = if error.to_string().contains("certificate") { certificate } else { shop };
            lines.push(check.unreachable(error, KEY));
            return lines;
        }
    };
    let shown = PUBLIC.judge_shown(url, &response);
    let key = shown.is_some().then(|| judge_key(url, ShopKey::shown_in(&response)));
    lines.push(shown.unwrap_or_else(|| certificate.skipped("the address has no TLS")));
    lines.extend(key);

    let status = response.status();
    match response.json::<ConcertList>().await {
        Ok(list) => {
            lines.push(judge_list(profile, url, &list));
            lines.extend(crate::cache::check(http, url, &list).await);
        }
        Err(_) => lines.push(shop.failed(
            format!("answers {status} without a list of concerts"),
            &format!("see that the proxy there reaches a ready node, or correct {KEY}"),
        )),
    }
    lines
}

/// Only a warning, because another region answers by design while the own one is down.
fn judge_list(profile: &ClusterFile, url: &str, list: &ConcertList) -> CheckLine {
    let check = NamedCheck("shop", url);
    let owners: Vec<_> = profile.regions.iter().filter(|it| it.public == url).collect();
    match (owners.as_slice(), list.concerts.first()) {
        ([owner], Some(concert)) if concert.region != owner.region => check.warning(
            format!("leads to {}", concert.region),
            &format!("point it at the proxy of {}, or correct {KEY}", owner.region),
        ),
        _ => check.ok("lists its concerts"),
    }
}

async fn resolve(name: &str) -> Result<Vec<IpAddr>> {
    let found = timeout(CONNECT_TIMEOUT, tokio::net::lookup_host((name, 0))).await;
    Ok(found.context("no answer")??.map(|address| address.ip()).collect())
}

pub(crate) async fn check_edge(edge: &EdgeAccess) -> CheckLine {
    let check = NamedCheck("dns", &edge.edge);
    match timeout(REQUEST_TIMEOUT, ask_edge(edge)).await.context("no answer").flatten() {
        Ok(addresses) => check.ok(format!("answers {addresses:?} for {}", edge.zone)),
        Err(error) => check.failed(
            error,
            "start the edge, open its DNS port for UDP and TCP, and compare `dns` and `zone` in \
             cluster.json with its configuration",
        ),
    }
}

async fn ask_edge(edge: &EdgeAccess) -> Result<Vec<IpAddr>> {
    let server = edge.dns_address().await?;
    for kind in [RecordType::A, RecordType::AAAA] {
        let answer = cluster::dns::addresses(server, &edge.zone, kind, None).await?;
        if !answer.addresses.is_empty() {
            return Ok(answer.addresses);
        }
    }
    bail!("has no address for {}", edge.zone)
}
