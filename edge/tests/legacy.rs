//! The metrics of a running edge, compared with the answer of an edge of release afaddab.

use edge::server::RunningEdge;

use crate::common::running_edge::EdgeSetup;

/// The sorted `# TYPE` lines and series of the old metrics, without values.
fn old_series(text: &str) -> Vec<&str> {
    let types = text.lines().filter(|line| line.starts_with("# TYPE edge_"));
    let samples = text.lines().filter(|line| line.starts_with("edge_"));
    let mut lines: Vec<&str> = types.chain(samples.filter_map(|it| it.split(' ').next())).collect();
    lines.sort_unstable();
    lines
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edge_exports_every_series_of_afaddab() {
    let setup = EdgeSetup::new("").await;
    let edge = RunningEdge::start(&setup.path, common::metrics::recorder().cloned()).await.unwrap();

    let client = common::http_client::builder().no_proxy().build().unwrap();
    let answer = client.get(format!("http://{}/metrics", edge.admin)).send().await.unwrap();
    let text = answer.text().await.unwrap();

    let recorded = include_str!("../../common/src/legacy/samples/edge-metrics.txt");
    assert_eq!(old_series(&text), old_series(recorded));
    edge.stop().await;
}
