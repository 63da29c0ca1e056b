//! Test of the public interface against its OpenAPI description, by a fuzzer that only knows the
//! description.

use harness::local::python_program::SCHEMATHESIS;
use std::process::Stdio;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::raw_http::bearer;

use super::fixtures::*;
use test_size::small_or_full;

/// Ends a fuzzer that hangs. On a busy machine, its work takes minutes.
const MOST: Duration = Duration::from_mins(10);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_node_behaves_as_its_openapi_description_says() {
    let program = tokio::task::spawn_blocking(|| SCHEMATHESIS.path()).await.unwrap();
    let program = program.unwrap_or_else(|error| panic!("{error}"));
    let mut test_region = region(1_000).await;
    let buyer = Buyer::new(&test_region).await;
    let folder = harness::local::testing::temporary_folder("fuzzer").unwrap();
    let mut command = tokio::process::Command::new(program);
    command
        .arg("run")
        .arg(format!("http://{}/openapi.json", test_region.public()))
        .arg("--header")
        .arg(format!("Authorization: {}", bearer(&buyer.token)))
        // The description cannot say which ids and tiers exist, so these checks leave out what
        // depends on it.
        .args(["--checks", "not_a_server_error,status_code_conformance,content_type_conformance"])
        .args([
            "--checks",
            "response_schema_conformance,response_headers_conformance,unsupported_method",
        ])
        .args(["--phases", "examples,coverage,fuzzing"])
        .args(["--max-examples", small_or_full("5", "25")])
        // One worker, because Python 3.11.0 to 3.11.7 shares the depth counter of its parser
        // between threads, which sometimes ends the fuzzer
        // (https://github.com/python/cpython/issues/106905).
        .args(["--workers", "1"])
        .args([
            "--seed",
            "1",
            "--request-timeout",
            "10",
            "--exclude-path-regex",
            "/events$",
            "--no-color",
        ])
        // This call would end the session that all other calls use.
        .args(["--exclude-name", "DELETE /v1/session"])
        .current_dir(folder.path())
        .stdin(Stdio::null())
        .kill_on_drop(true);
    let output = tokio::time::timeout(MOST, command.output())
        .await
        .expect("the fuzzer did not end in time")
        .unwrap();
    let said = String::from_utf8_lossy(&output.stdout).into_owned()
        + &String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{said}");
    assert_healthy(&mut test_region).await;
}
