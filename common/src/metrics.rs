//! The Prometheus recorder: one per process. The file `metric_names.rs` lists all metrics.

use std::sync::OnceLock;

use metrics_exporter_prometheus::{PrometheusBuilder, PrometheusHandle};

use crate::limits::METRICS_UPKEEP_INTERVAL;
pub use crate::metric_names::histogram_help;

/// Seconds, for all histograms: from an answer out of memory to a client that has given up.
pub const LATENCY_BUCKETS_S: [f64; 12] =
    [0.0005, 0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 5.0];

static RECORDER: OnceLock<Option<PrometheusHandle>> = OnceLock::new();

/// Lets the process record no metrics. Has no effect after the first call of [`recorder`].
pub fn disable() {
    let _ = RECORDER.set(None);
}

/// The process's recorder, installed by the first call; `None` if metrics are disabled or the
/// process has another one.
pub fn recorder() -> Option<&'static PrometheusHandle> {
    let install = || {
        let builder = PrometheusBuilder::new().set_buckets(&LATENCY_BUCKETS_S).ok()?;
        let recorder = builder.install_recorder().ok()?;
        crate::metric_names::describe();
        Some(recorder)
    };
    RECORDER.get_or_init(install).as_ref()
}

/// All metrics in Prometheus's text format.
pub fn render() -> String {
    recorder().map(PrometheusHandle::render).unwrap_or_default()
}

/// Renders only the metrics that `record` sets, and keeps none. For labels that come and go, whose
/// series the process's recorder would export for ever.
pub fn render_once(record: impl FnOnce()) -> String {
    let recorder = PrometheusBuilder::new().build_recorder();
    metrics::with_local_recorder(&recorder, || {
        crate::metric_names::describe();
        record();
    });
    recorder.handle().render()
}

/// Empties the recorder's buffers again and again, as its documentation asks.
pub(crate) async fn upkeep() {
    let mut interval = tokio::time::interval(METRICS_UPKEEP_INTERVAL);
    loop {
        interval.tick().await;
        if let Some(recorder) = recorder() {
            recorder.run_upkeep();
        }
    }
}
