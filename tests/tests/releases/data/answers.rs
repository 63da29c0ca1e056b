//! The JSON fields in the answers to `requests.txt`, listed as `REQUEST: PATH` in `answers.txt`.
//!
//! The last release keeps its own copy of the requests, like a script that was written against it.

use super::requests::RequestTargets;
use crate::intended_breaks::IntendedBreaks;
use crate::release::{Release, root};
use serde_json::Value;
use std::collections::BTreeSet;
use tests::wait_until;

const REQUESTS: &str = "requests.txt";
const ANSWERS: &str = "answers.txt";

/// Names in the data set that look like fields where they are keys of a map.
const NAMES: [&str; 25] = [
    "east", "west", "north", "spring", "summer", "past", "play", "lobby", "jubilee", "gala",
    "ballot", "agency", "reunion", "club", "opera", "meadow", "express", "premiere", "fri", "sat",
    "weekend", "cabaret", "finale", "fair", "sleeper",
];

pub(super) async fn record(release: &Release) {
    let requests = root().join("tests/releases").join(REQUESTS);
    std::fs::copy(requests, release.folder.join(REQUESTS)).unwrap();
    release.write_list(ANSWERS, &observe(release, &IntendedBreaks::default()).await);
}

pub(super) async fn check(release: &Release) {
    let today = observe(release, &IntendedBreaks::read()).await;
    release.assert_kept(ANSWERS, &today, "Keep the field, and add a new one beside it.");
}

/// A request, and the lines below it that qualify it.
#[derive(Default)]
struct ListedRequest<'a> {
    line: &'a str,
    /// Fields that appear only after a report. The request is sent until they do.
    awaited: Vec<&'a str>,
    /// Fields whose content depends on timing.
    skipped: Vec<&'a str>,
}

fn parse_requests(text: &str) -> Vec<ListedRequest<'_>> {
    let mut requests: Vec<ListedRequest<'_>> = Vec::new();
    for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if let Some(paths) = line.strip_prefix("  await ") {
            requests.last_mut().unwrap().awaited.extend(paths.split(' '));
        } else if let Some(paths) = line.strip_prefix("  skip ") {
            requests.last_mut().unwrap().skipped.extend(paths.split(' '));
        } else {
            requests.push(ListedRequest { line, ..ListedRequest::default() });
        }
    }
    requests
}

/// Sends the release's requests, and returns the entries of all answers.
async fn observe(release: &Release, breaks: &IntendedBreaks) -> BTreeSet<String> {
    let targets = RequestTargets::start(release).await;
    let text = std::fs::read_to_string(release.folder.join(REQUESTS)).unwrap();
    let mut entries = BTreeSet::new();
    for ListedRequest { line, mut awaited, skipped } in parse_requests(&text) {
        let prefix = format!("{}: ", line.split(" {\"").next().unwrap());
        let mut request = line;
        if let Some(listed) = breaks.find(REQUESTS, line) {
            let answer = targets.send(line).await;
            assert!(answer.is_err(), "`{}` in intended_breaks.txt is not broken", listed.line);
            let Some(replacement) = &listed.replacement else {
                // The fields of a request that is gone are not missed.
                let fields = release.list(ANSWERS).into_iter().filter(|it| it.starts_with(&prefix));
                entries.extend(fields.filter(|it| breaks.find(ANSWERS, it).is_none()));
                continue;
            };
            request = replacement.as_str();
        }
        awaited.retain(|path| breaks.find(ANSWERS, &format!("{prefix}{path}")).is_none());

        let mut paths = BTreeSet::new();
        wait_until(&format!("the answer to `{line}` has {awaited:?}"), async || {
            let answer = targets.send(request).await.unwrap_or_else(|error| panic!("{error}"));
            add_paths(&answer, "", &mut paths);
            awaited.iter().all(|path| paths.contains(*path))
        })
        .await;
        paths.retain(|path| !skipped.iter().any(|start| path.starts_with(start)));
        entries.extend(paths.iter().map(|path| format!("{prefix}{path}")));
    }
    entries
}

/// Adds the paths of all fields below `value`. `[]` stands for any item, `*` for any key of a map.
pub(super) fn add_paths(value: &Value, path: &str, paths: &mut BTreeSet<String>) {
    for item in value.as_array().into_iter().flatten() {
        add_paths(item, &format!("{path}[]"), paths);
    }
    for (key, field) in value.as_object().into_iter().flatten() {
        let path = format!("{path}.{}", if is_field_name(key) { key } else { "*" });
        add_paths(field, &path, paths);
        paths.insert(path);
    }
}

/// Tells fields from names, numbers, UUIDs and digests.
fn is_field_name(key: &str) -> bool {
    key.starts_with(|first: char| first.is_ascii_lowercase())
        && key.chars().all(|letter| matches!(letter, 'a'..='z' | '0'..='9' | '_'))
        && key.len() < 64
        && !NAMES.contains(&key)
}

#[test]
fn paths_name_the_fields_of_all_items_and_hide_the_keys_of_maps() {
    let answer = serde_json::json!({"rows": [{"p99": null}, {"east": {"sold": 1}, "EUR": 2}]});
    let mut paths = BTreeSet::new();
    add_paths(&answer, "", &mut paths);
    assert_eq!(Vec::from_iter(paths), [".rows", ".rows[].*", ".rows[].*.sold", ".rows[].p99"]);
}
