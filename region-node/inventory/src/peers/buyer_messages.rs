//! Sends questions about buyers to one other region. A large request is split over several
//! messages, and small ones share a message.

use futures::future::try_join_all;
use region_api::limits::BUYERS_PER_MESSAGE_MAX;
use region_api::wire::{BuyerTicketsAnswer, BuyerTicketsMessage, BuyerTicketsRequest};
use reqwest::Client;
use sale::limits::PEER_ANSWER_TIMEOUT;
use url::Url;

/// The concert's name and the field names of a request take as many bytes as so many buyers.
const REQUEST_OVERHEAD: usize = 2;

/// Why a region's answer is missing.
#[derive(Debug, thiserror::Error)]
pub(super) enum BuyerMessageError {
    #[error(transparent)]
    Http(#[from] reqwest::Error),
    #[error("the number of answers differs from the number of requests")]
    AnswerCount,
}

/// A message, and the origin of its parts.
#[derive(Default)]
struct PackedMessage {
    body: BuyerTicketsMessage,
    /// For each request of `body`, the index of the request that it is a part of.
    origins: Vec<usize>,
}

/// Returns one answer for each request. Fails if any part is missing.
pub(super) async fn ask(
    http: &Client,
    region: &Url,
    requests: &[BuyerTicketsRequest],
) -> Result<Vec<BuyerTicketsAnswer>, BuyerMessageError> {
    let messages = pack(requests);
    let sent = messages.iter().map(|message| send(http, region, &message.body));
    let mut answers = vec![BuyerTicketsAnswer::default(); requests.len()];
    for (message, parts) in messages.iter().zip(try_join_all(sent).await?) {
        if parts.len() != message.origins.len() {
            return Err(BuyerMessageError::AnswerCount);
        }
        for (&origin, part) in message.origins.iter().zip(parts) {
            answers[origin].buyers.extend(part.buyers);
            answers[origin].questions.extend(part.questions);
        }
    }
    Ok(answers)
}

fn pack(requests: &[BuyerTicketsRequest]) -> Vec<PackedMessage> {
    let (mut messages, mut room) = (Vec::<PackedMessage>::new(), 0);
    for (origin, BuyerTicketsRequest { concert, users, identities }) in requests.iter().enumerate()
    {
        let most = BUYERS_PER_MESSAGE_MAX - REQUEST_OVERHEAD;
        let users = users.chunks(most).map(|users| (users.to_vec(), Vec::new()));
        let identities = identities.chunks(most).map(|all| (Vec::new(), all.to_vec()));
        for (users, identities) in users.chain(identities) {
            let size = users.len() + identities.len() + REQUEST_OVERHEAD;
            if size > room {
                messages.push(PackedMessage::default());
                room = BUYERS_PER_MESSAGE_MAX;
            }
            room -= size;
            let message = messages.last_mut().expect("the first part finds no room");
            let concert = concert.clone();
            message.body.requests.push(BuyerTicketsRequest { concert, users, identities });
            message.origins.push(origin);
        }
    }
    messages
}

async fn send(
    http: &Client,
    region: &Url,
    message: &BuyerTicketsMessage,
) -> Result<Vec<BuyerTicketsAnswer>, reqwest::Error> {
    let post = |path: &str| {
        let mut url = region.clone();
        url.set_path(path);
        http.post(url).timeout(PEER_ANSWER_TIMEOUT)
    };
    if let [request] = &message.requests[..] {
        let answer = post("/v1/limits/tickets").json(request).send().await?;
        return Ok(vec![answer.error_for_status()?.json().await?]);
    }
    post("/v1/limits/concerts").json(message).send().await?.error_for_status()?.json().await
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::routing::post;
    use axum::{Json, Router};
    use proptest::prelude::*;
    use region_api::wire::BuyerQuestion;
    use region_api::{ConcertName, RegionName};
    use std::assert_matches;
    use uuid::Uuid;

    /// Requests with so many users and identities, for concerts with the longest names.
    fn requests(sizes: &[(usize, usize)]) -> Vec<BuyerTicketsRequest> {
        let buyers = |count| (0..count).map(|_| Uuid::new_v4()).collect();
        let request = |(number, &(users, identities))| BuyerTicketsRequest {
            concert: ConcertName::new(&format!("{number:032}")).unwrap(),
            users: buyers(users),
            identities: buyers(identities),
        };
        sizes.iter().enumerate().map(request).collect()
    }

    /// An answer that names every buyer of the request.
    fn echo(request: &BuyerTicketsRequest) -> BuyerTicketsAnswer {
        let question = |buyer| BuyerQuestion { buyer, region: RegionName::new("west").unwrap() };
        BuyerTicketsAnswer { buyers: vec![], questions: request.buyers().map(question).collect() }
    }

    /// A region that leaves out the first `omitted` answers of each shared message.
    fn region(omitted: usize) -> Router {
        let answer = async move |Json(BuyerTicketsMessage { requests })| {
            Json(Vec::from_iter(requests.iter().skip(omitted).map(echo)))
        };
        Router::new()
            .route("/v1/limits/tickets", post(async |Json(one)| Json(echo(&one))))
            .route("/v1/limits/concerts", post(answer))
    }

    async fn ask_region(
        router: Router,
        requests: &[BuyerTicketsRequest],
    ) -> Result<Vec<BuyerTicketsAnswer>, BuyerMessageError> {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap()).parse().unwrap();
        tokio::spawn(axum::serve(listener, router).into_future());
        ask(&common::http_client::builder().no_proxy().build().unwrap(), &url, requests).await
    }

    #[tokio::test]
    async fn each_request_gets_its_own_answer() {
        let requests = requests(&[(3, 0), (0, 0), (2, 2), (800, 400), (1, 0)]);
        let answers = ask_region(region(0), &requests).await.unwrap();
        assert_eq!(answers, Vec::from_iter(requests.iter().map(echo)));
    }

    #[tokio::test]
    async fn a_missing_answer_does_not_mean_that_buyers_have_no_tickets() {
        let answers = ask_region(region(1), &requests(&[(1, 0), (1, 0)])).await;
        assert_matches!(answers, Err(BuyerMessageError::AnswerCount));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]
        #[test]
        fn the_other_region_accepts_every_message(
            sizes in prop::collection::vec(
                (prop_oneof![50 => 0..3usize, 1 => 300..800usize], 0..2usize),
                0..200,
            ),
        ) {
            for message in pack(&requests(&sizes)) {
                let body = serde_json::to_vec(&message.body).unwrap();
                prop_assert!(body.len() <= region_api::limits::BODY_MAX_BYTES);
                prop_assert!(region_api::body::parse::<BuyerTicketsMessage>(&body).is_ok());
            }
        }
    }
}
