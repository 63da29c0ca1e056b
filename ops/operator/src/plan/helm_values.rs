//! A region's plan as values of the Helm chart.

use super::limits::ALLOCATOR_NODES;
use super::model::RegionSizing;
use serde_json::{Value, json};

pub(super) fn helm_values(region: &RegionSizing, processors: u64) -> Value {
    let resources = json!({"requests": {"cpu": processors.to_string()}});
    // The chart needs one. More than planned would exceed `max_connections`.
    let intake = region.nodes.saturating_sub(ALLOCATOR_NODES).max(1);
    let env = json!({
        "BOXOFFICE_NODE_INTAKE__CAPACITY_PER_S": region.capacity_per_s.to_string(),
        "BOXOFFICE_NODE_INTAKE__QUEUE_MAX": region.queue_max.to_string(),
        // Otherwise each pod reports all processors of its machine as its own.
        "BOXOFFICE_NODE_WORKER_THREADS": processors.to_string(),
    });
    let mut values = json!({
        "intake": {
            "enabled": true, "maxReplicas": intake, "minReplicas": intake, "resources": resources,
        },
        "node": {"env": env, "replicas": ALLOCATOR_NODES, "resources": resources},
    });
    if region.proxies > 0 {
        values["proxy"] = json!({"replicas": region.proxies, "resources": resources});
    }
    values
}

/// The lines of an object in YAML. An inner object with one key stays JSON, which is YAML too.
pub(super) fn yaml_lines(values: &Value) -> Vec<String> {
    let mut lines = Vec::new();
    for (key, value) in values.as_object().into_iter().flatten() {
        if value.as_object().is_some_and(|inner| inner.len() > 1) {
            lines.push(format!("{key}:"));
            lines.extend(yaml_lines(value).iter().map(|line| format!("  {line}")));
        } else {
            lines.push(format!("{key}: {value}"));
        }
    }
    lines
}
