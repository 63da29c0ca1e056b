//! Test of event streams.

use serde_json::Value;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::raw_http::assert_refused;

use super::fixtures::*;

/// Returns the next event of a stream, or `None` at its end.
async fn next_event(stream: &mut reqwest::Response, rest: &mut String) -> Option<Value> {
    loop {
        if let Some((event, after)) = rest.split_once("\n\n") {
            let (event, after) = (event.to_owned(), after.to_owned());
            *rest = after;
            if event.starts_with(':') {
                continue;
            }
            let data = event
                .strip_prefix("event: reservation\ndata: ")
                .unwrap_or_else(|| panic!("{event:?}"));
            return Some(serde_json::from_str(data).unwrap());
        }
        let chunk = tokio::time::timeout(Duration::from_secs(20), stream.chunk())
            .await
            .expect("no event within 20 seconds")
            .unwrap()?;
        rest.push_str(std::str::from_utf8(&chunk).unwrap());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_event_stream_sends_every_change_once_and_ends_after_the_final_state() {
    let mut test_region = region(2).await;
    let [first, second, stranger] = [
        Buyer::new(&test_region).await,
        Buyer::new(&test_region).await,
        Buyer::new(&test_region).await,
    ];
    let held = first.hold(2).await;
    let waits = second.join(2).await;
    let path = format!("/v1/reservations/{waits}/events");
    let refused = stranger.call("GET", &path, &Value::Null).await;
    assert_refused(&refused, 403, "forbidden", "the events of another buyer");
    let url = format!("http://{}{path}", test_region.public());
    let request = test_region.http().get(url).bearer_auth(&second.token);
    let mut stream = request.timeout(Duration::from_secs(90)).send().await.unwrap();
    assert_eq!(stream.headers()["content-type"], "text/event-stream");
    let mut rest = String::new();
    let mut last = next_event(&mut stream, &mut rest).await.unwrap();
    assert!(last["status"] == "queued" && last["reservation"] == waits, "{last}");
    assert_eq!(first.cancel(&held).await.status, 200);
    while last["status"] != "held" {
        assert_eq!(last["status"], "queued");
        let now = next_event(&mut stream, &mut rest).await.unwrap();
        let mut same = now.clone();
        same["as_of"] = last["as_of"].clone();
        assert_ne!(same, last, "an event without a change");
        last = now;
    }
    second.cancel(&waits).await;
    let ended = next_event(&mut stream, &mut rest).await.unwrap();
    assert!(ended["status"] == "cancelled" && ended["poll_after_ms"].is_null(), "{ended}");
    let end = next_event(&mut stream, &mut rest).await;
    assert_eq!(end, None, "the stream ends after the final state");
    assert_healthy(&mut test_region).await;
}
