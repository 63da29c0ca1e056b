//! The first steps of the tutorial buy a ticket. The test runs the lines that a newcomer copies.

use harness::cluster::home::source_root;
use std::time::Duration;
use tokio::process::Command;

use super::fixtures::region;

/// Returns the shell lines below the heading "First steps".
fn first_steps() -> String {
    let tutorial = std::fs::read_to_string(source_root().join("docs/tutorial.md")).unwrap();
    let (_, section) = tutorial.split_once("\n## First steps\n").unwrap();
    let (_, lines) = section.split_once("```sh\n").unwrap();
    lines.split_once("\n```").unwrap().0.to_owned()
}

#[tokio::test]
async fn the_first_steps_of_the_tutorial_buy_a_ticket() {
    let test_region = region(10).await;
    let steps = first_steps();
    assert!(steps.contains("http://127.0.11.1:8080") && steps.contains("http://127.0.41.1:8090"));
    let steps = steps
        .replace("http://127.0.11.1:8080", &format!("http://{}", test_region.public()))
        .replace("http://127.0.41.1:8090", &test_region.sandbox_url);
    let shell = Command::new("sh").arg("-c").arg(steps).kill_on_drop(true).output();
    let output = tokio::time::timeout(Duration::from_mins(1), shell).await.unwrap().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(
        printed.lines().last().is_some_and(|ticket| ticket.contains(r#""code":""#)),
        "{printed}"
    );
}
