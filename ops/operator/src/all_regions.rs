//! Sends one request to all living regions at once, for lists and sums that show what they can get.

use crate::{CommandContext, CommandFailure, living_regions, output};
use anyhow::Result;
use cluster::client::{AdminClient, ErrorAnswer};
use cluster::{ClusterError, ClusterFile, RegionAccess};
use futures::future::join_all;
use region_api::{ConcertName, RegionName};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::time::Duration;

/// Time for a region's answer, with two attempts to connect.
const TIMEOUT: Duration = Duration::from_secs(5);

/// The answers, in the order of the profile.
pub(crate) struct RegionAnswers<T> {
    pub(crate) answers: Vec<(RegionName, T)>,
    /// Regions that are silent, whose servers fail, or that lack a route which others have.
    pub(crate) missing_regions: Vec<RegionName>,
}

/// Sends `GET`. Fails if a region refuses the request.
pub(crate) async fn get<T: DeserializeOwned>(
    cluster: &ClusterFile,
    path: &str,
) -> Result<RegionAnswers<T>> {
    ask_all(cluster, path, None).await
}

/// Sends `POST`. Fails if a region refuses the request.
pub(crate) async fn post<T: DeserializeOwned>(
    cluster: &ClusterFile,
    path: &str,
    body: &impl Serialize,
) -> Result<RegionAnswers<T>> {
    let body = serde_json::to_value(body)?;
    ask_all(cluster, path, Some(&body)).await
}

/// Asks for the counts `route` of a concert, and prints their sum. Returns the missing regions.
pub(crate) async fn print_sum<T: DeserializeOwned, Sum: Serialize>(
    context: &CommandContext,
    cluster: &ClusterFile,
    concert: &ConcertName,
    route: &str,
    add: fn(Vec<T>) -> Sum,
    print: fn(&Sum),
) -> Result<Vec<RegionName>> {
    let path = format!("/v1/concerts/{concert}/{route}");
    let RegionAnswers { answers, missing_regions } = get::<T>(cluster, &path).await?;
    let sum = add(answers.into_iter().map(|(_, it)| it).collect());

    if context.json {
        let mut fields = json!(sum);
        (fields["concert"], fields["missing_regions"]) = (json!(concert), json!(missing_regions));
        output::json(&fields)?;
    } else {
        print(&sum);
    }
    Ok(missing_regions)
}

/// Ends a command with exit code 3 if its result is incomplete. `things` is a plural.
pub(crate) fn fail_if_missing(missing_regions: &[RegionName], things: &str) -> Result<()> {
    if missing_regions.is_empty() {
        return Ok(());
    }
    let notice = |region| format!("{region} does not answer: its {things} are missing");
    let notices: Vec<_> = missing_regions.iter().map(notice).collect();
    Err(CommandFailure::Unreachable(notices.join("; ")).into())
}

async fn ask_all<T: DeserializeOwned>(
    cluster: &ClusterFile,
    path: &str,
    body: Option<&Value>,
) -> Result<RegionAnswers<T>> {
    let regions = living_regions::fetch(cluster).await;
    let asked = join_all(regions.iter().map(|region| ask(region, path, body)));
    let results = asked.await;
    sort_answers(regions.iter().map(|it| it.region.clone()).zip(results).collect())
}

/// During an upgrade, only some regions know a new route. Their answers still count.
fn sort_answers<T: DeserializeOwned>(
    results: Vec<(RegionName, Result<Value>)>,
) -> Result<RegionAnswers<T>> {
    let is_known = results.iter().any(|(_, result)| result.is_ok());
    let (mut answers, mut missing_regions) = (Vec::new(), Vec::new());
    for (region, result) in results {
        match result {
            Ok(answer) => answers.push((region, serde_json::from_value(answer)?)),
            Err(error) if is_outage(&error) => {
                output::note(format_args!("{region}: {error:#}"));
                missing_regions.push(region);
            }
            Err(error) if is_known && lacks_route(&error) => {
                output::note(format_args!("{region}: {error:#}; does it run an earlier release?"));
                missing_regions.push(region);
            }
            Err(error) => return Err(error.context(format!("region {region}"))),
        }
    }
    Ok(RegionAnswers { answers, missing_regions })
}

async fn ask(region: &RegionAccess, path: &str, body: Option<&Value>) -> Result<Value> {
    let client = AdminClient::of(region)?;
    let answer = match body {
        Some(body) => tokio::time::timeout(TIMEOUT, client.post::<Value>(path, body)).await,
        None => tokio::time::timeout(TIMEOUT, client.get::<Value>(path)).await,
    };
    answer.map_err(|_| ClusterError::Unreachable(format!("no answer within {TIMEOUT:?}")))?
}

fn is_outage(error: &anyhow::Error) -> bool {
    matches!(error.downcast_ref::<ClusterError>(), Some(ClusterError::Unreachable(_)))
        || error.downcast_ref::<ErrorAnswer>().is_some_and(|it| it.status.is_server_error())
}

fn lacks_route(error: &anyhow::Error) -> bool {
    error.downcast_ref::<ErrorAnswer>().is_some_and(|it| matches!(it.status.as_u16(), 404 | 405))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{BufRead as _, BufReader, Write as _};

    /// The result of a request to a node that answers with this status.
    async fn ask_node(region: &str, status: u16) -> (RegionName, Result<Value>) {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            assert!(BufReader::new(&stream).lines().any(|line| line.unwrap().is_empty()));
            let answer = format!("HTTP/1.1 {status} X\r\ncontent-length: 2\r\n\r\n{{}}");
            stream.write_all(answer.as_bytes()).unwrap();
        });
        let request = cluster::client::http().unwrap().get(url);
        (region.parse().unwrap(), cluster::client::fetch_json(request).await)
    }

    #[tokio::test]
    async fn a_region_without_the_route_is_missing_if_another_one_answers() {
        for (east, west, expected) in
            [(404, 200, Some((1, 1))), (200, 405, Some((1, 1))), (404, 404, None), (200, 403, None)]
        {
            let results = vec![ask_node("east", east).await, ask_node("west", west).await];
            let sorted = sort_answers::<Value>(results).ok();
            let counts = sorted.map(|it| (it.answers.len(), it.missing_regions.len()));
            assert_eq!(counts, expected, "{east}, {west}");
        }
    }
}
