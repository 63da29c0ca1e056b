//! Fetches the state of a draw and its lists from other regions.
//!
//! Any region may pass on the list of a third one, because its seal is signed. Nothing that a
//! region sends is used before it is checked, and no answer is read beyond its limit.

use super::lists;
use crate::limits;
use crate::peers::peer_tls::PeerClient;
use region_api::draw::{DrawName, DrawTerms, SealedList};
use region_api::wire::{DrawStatus, RegionSeal, SealStatement};
use region_api::{PublicKey, verify_json};
use reqwest::{Client, RequestBuilder};
use url::Url;

/// Why an answer is missing or was refused.
#[derive(Debug, thiserror::Error)]
pub(super) enum FetchError {
    #[error("{}", common::errors::root_cause(.0))]
    Http(#[from] reqwest::Error),
    #[error("the answer is longer than {0} bytes")]
    TooLarge(usize),
    #[error("the answer is not the expected JSON: {0}")]
    Json(#[from] serde_json::Error),
    #[error("{0}")]
    Refused(String),
}

/// Sends a request and reads at most `most` bytes.
pub(super) async fn fetch(request: RequestBuilder, most: usize) -> Result<Vec<u8>, FetchError> {
    let mut response = request.send().await?.error_for_status()?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        if body.len() + chunk.len() > most {
            return Err(FetchError::TooLarge(most));
        }
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

fn get(http: &Client, region: &Url, path: &str) -> RequestBuilder {
    let mut url = region.clone();
    url.set_path(path);
    http.get(url)
}

/// Asks a region for its state of a draw.
pub(super) async fn fetch_status(
    peer: &PeerClient,
    draw: &DrawName,
) -> Result<DrawStatus, FetchError> {
    let request = get(&peer.http(), &peer.address, &format!("/v1/draws/{draw}"));
    let body = fetch(request.timeout(limits::DRAW_ANSWER_TIMEOUT), limits::DRAW_STATUS_MAX_BYTES);
    Ok(serde_json::from_slice(&body.await?)?)
}

/// Checks that a seal is signed by its region, whose ticket keys are `keys`, under these terms.
pub(super) fn check_seal(
    terms: &DrawTerms,
    seal: &RegionSeal,
    keys: &[PublicKey],
) -> Result<SealStatement, FetchError> {
    let region = &seal.region;
    let refuse = |cause: String| Err(FetchError::Refused(format!("the seal of {region} {cause}")));
    match verify_json::<SealStatement>(&seal.signed, keys) {
        Err(error) => refuse(format!("is invalid: {error}")),
        Ok(signed) if signed.region != *region => refuse(format!("names {}", signed.region)),
        Ok(signed) if signed.draw_terms != terms.to_string() => {
            refuse(format!("has other terms: {:.200}", signed.draw_terms))
        }
        Ok(signed) if signed.count > limits::DRAW_LIST_ENTRIES_MAX => {
            refuse(format!("has more than {} entries", limits::DRAW_LIST_ENTRIES_MAX))
        }
        Ok(signed) => Ok(signed),
    }
}

/// Fetches the list of a checked seal from the region at `address`, and checks it.
pub(super) async fn fetch_list(
    http: &Client,
    address: &Url,
    terms: &DrawTerms,
    SealStatement { draw_terms, region, count, root, .. }: &SealStatement,
) -> Result<SealedList, FetchError> {
    let most = draw_terms.len() + 1 + *count as usize * limits::DRAW_LINE_MAX_BYTES;
    let request = get(http, address, &format!("/v1/draws/{}/lists/{region}", terms.draw));
    let timeout = limits::DRAW_ANSWER_TIMEOUT + limits::DRAW_ENTRY_TRANSFER_MAX * *count as u32;
    let leaves = String::from_utf8(fetch(request.timeout(timeout), most).await?);
    let leaves =
        leaves.map_err(|_| FetchError::Refused(format!("the list of {region} is no text")))?;
    lists::check_leaves(terms, region, (*count, root), leaves).await.map_err(FetchError::Refused)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::draws::BeaconConfig;
    use region_api::{KeyPurpose, KeyRing, RegionName, Timestamp, sign_json};

    const TERMS: &str = "boxoffice-draw-1 demo 123 demo/A=2,demo/B=1";
    const FIRST: &str = "11111111111111111111111111111111 demo 7 2 2 1:A\n";
    const SECOND: &str = "22222222222222222222222222222222 demo 5 2 1 1:A,2:B\n";
    /// Round 123 of quicknet.
    const SIGNATURE: &str = "b75c69d0b72a5d906e854e808ba7e2accb1542ac355ae486d591aa9d43765482\
                             e26cd02df835d3546d23c4b13e0dfc92";

    fn statement() -> SealStatement {
        SealStatement {
            draw_terms: TERMS.to_owned(),
            region: RegionName::new("east").unwrap(),
            count: 2,
            root: "bac1f76460da7ffb19a293815df917f08858672f8440c234d9e3cfa75c5752ab".to_owned(),
            sealed_at: Timestamp::from_ms(1),
        }
    }

    /// A server that gives this answer to every request.
    async fn serve(body: impl Into<Vec<u8>>) -> (Client, Url) {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap()).parse().unwrap();
        let body: Vec<u8> = body.into();
        let router = axum::Router::new().fallback(move || std::future::ready(body.clone()));
        tokio::spawn(axum::serve(listener, router).into_future());
        (common::http_client::builder().no_proxy().build().unwrap(), url)
    }

    #[tokio::test]
    async fn a_damaged_huge_or_changed_list_is_refused_with_its_cause() {
        let whole = format!("{TERMS}\n{FIRST}{SECOND}");
        for (body, cause) in [
            (whole.clone().into_bytes(), None),
            (whole.trim_end().into(), Some("entry 2 of the list of east: the line is cut off")),
            (whole.replace(" 7 ", " 8 ").into(), Some("does not match its seal")),
            (whole.replace(SECOND, "").into(), Some("does not match its seal")),
            (format!("{TERMS}\n{SECOND}{FIRST}").into(), Some("ascending order")),
            (whole.replace("2:B", "2:C").into(), Some("no tier demo/C")),
            (whole.replace("A=2", "A=3").into(), Some("does not begin with the terms")),
            (whole.repeat(1_000).into(), Some("longer than")),
            (vec![0xff], Some("is no text")),
        ] {
            let (http, url) = serve(body).await;
            let fetched = fetch_list(&http, &url, &TERMS.parse().unwrap(), &statement()).await;
            match (fetched, cause) {
                (Ok(list), None) => assert_eq!(list.lines(), format!("{FIRST}{SECOND}")),
                (Err(error), Some(cause)) => assert!(error.to_string().contains(cause), "{error}"),
                other => panic!("{other:?}"),
            }
        }
    }

    #[test]
    fn a_seal_needs_the_key_of_its_region_and_the_same_terms() {
        let ring = |byte: u8| KeyRing::new(&std::array::from_fn(|n| [byte + n as u8; 32])).unwrap();
        let (own, other) = (ring(1), ring(11));
        let keys = [own.private_key(KeyPurpose::Ticket).public_key()];
        let check = |signed: SealStatement, signer: &KeyRing| {
            let SealStatement { region, count, root, sealed_at, .. } = statement();
            let signed = sign_json(&signed, signer.private_key(KeyPurpose::Ticket)).unwrap();
            let seal = RegionSeal { region, count, root, sealed_at, late: false, signed };
            check_seal(&TERMS.parse().unwrap(), &seal, &keys).map_err(|error| error.to_string())
        };

        assert_eq!(check(statement(), &own), Ok(statement()));
        let (region, draw_terms) = (RegionName::new("west").unwrap(), TERMS.replace("123", "124"));
        for (signed, signer, cause) in [
            (statement(), &other, "forged"),
            (SealStatement { region, ..statement() }, &own, "names west"),
            (SealStatement { draw_terms, ..statement() }, &own, "has other terms"),
            (SealStatement { count: u64::MAX, ..statement() }, &own, "has more than"),
        ] {
            let error = check(signed, signer).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }

    #[tokio::test]
    async fn a_round_is_taken_from_any_relay_that_has_its_true_signature() {
        let answer = |signature: &str| format!(r#"{{"round":123,"signature":"{signature}"}}"#);
        let (http, honest) = serve(answer(SIGNATURE)).await;
        let beacon = |urls| BeaconConfig { urls, public_key: None };
        let other_round = beacon(vec![honest.clone()]).fetch_round(&http, 124).await.unwrap_err();
        assert!(other_round.contains("has not made this signature"), "{other_round}");

        let mut relays = Vec::new();
        for (body, cause) in [
            (answer(&"00".repeat(48)), "no valid point"),
            (answer(&SIGNATURE[2..]), "96 lower-case"),
            (answer(&SIGNATURE.repeat(1_000)), "longer than"),
            ("<html>".to_owned(), "not the expected JSON"),
        ] {
            let (_, relay) = serve(body).await;
            let error = beacon(vec![relay.clone()]).fetch_round(&http, 123).await.unwrap_err();
            assert!(error.contains(cause), "{error}");
            relays.push(relay);
        }
        relays.push(honest);
        assert_eq!(beacon(relays).fetch_round(&http, 123).await.unwrap().to_string(), SIGNATURE);
    }
}
