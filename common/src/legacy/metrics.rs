//! Metrics under their names of release afaddab. They are copied from the rendered text, so
//! recording a value costs nothing more.

/// Replacements in the labels of a series, in order: the present text, then the old one.
type LabelChanges = &'static [(&'static str, &'static str)];

const VERDICT: LabelChanges =
    &[("result=", "verdict="), ("\"dropped\"", "\"drop\""), ("\"truncated\"", "\"slip\"")];

/// The present name, the old name, and the changes of labels.
const RENAMED_METRICS: &[(&str, &str, LabelChanges)] = &[
    // Region nodes
    ("boxoffice_http_requests_in_progress", "boxoffice_http_inflight", &[]),
    ("boxoffice_http_forwarded_total", "boxoffice_http_passed_on_total", &[]),
    ("boxoffice_allocator_batch_duration_seconds", "boxoffice_allocator_batch_seconds", &[]),
    ("boxoffice_failing_concerts", "boxoffice_sick_concerts", &[("sales_rollup", "folder")]),
    ("boxoffice_payment_actions_total", "boxoffice_payment_deeds_total", &[("action=", "deed=")]),
    // Arbiters
    ("boxoffice_arbiter_raft_term", "boxoffice_arbiter_term", &[]),
    ("boxoffice_arbiter_raft_applied_index", "boxoffice_arbiter_applied_index", &[]),
    ("boxoffice_arbiter_is_leader", "boxoffice_arbiter_leads", &[]),
    ("boxoffice_arbiter_is_recovering", "boxoffice_arbiter_recovering", &[]),
    ("boxoffice_arbiter_raft_messages_dropped_total", "boxoffice_arbiter_raft_dropped_total", &[]),
    // Edges
    ("boxoffice_edge_dns_answers_total", "edge_dns_answers_total", &[]),
    ("boxoffice_edge_dns_rate_limited_total", "edge_dns_rate_limited_total", VERDICT),
    ("boxoffice_edge_dns_tcp_connections_total", "edge_dns_tcp_connections_total", VERDICT),
    ("boxoffice_edge_dns_open_tcp_connections", "edge_dns_tcp_connections", &[]),
    ("boxoffice_edge_dns_send_failures_total", "edge_dns_send_failed_total", &[]),
    ("boxoffice_edge_dns_listener_restarts_total", "edge_dns_listener_restarts_total", &[]),
    ("boxoffice_edge_region_usable", "edge_region_usable", &[]),
    ("boxoffice_edge_region_spillover_ratio", "edge_region_handed_over_share", &[]),
];

/// Appends a copy of each renamed metric to a text in Prometheus's format.
pub fn with_old_metrics(mut text: String) -> String {
    let mut copies = String::new();
    for &(new, old, changes) in RENAMED_METRICS {
        let Some((_, family)) = text.split_once(&format!("# TYPE {new} ")) else { continue };
        let mut lines = family.lines();
        let kind = lines.next().unwrap_or_default();
        copies += &format!("# HELP {old} Former name of {new}.\n# TYPE {old} {kind}\n");

        for rest in lines.map_while(|line| line.strip_prefix(new)) {
            let rest = changes.iter().fold(rest.to_owned(), |it, &(from, to)| it.replace(from, to));
            copies += &format!("{old}{rest}\n");
        }
        copies.push('\n');
    }
    text.push_str(&copies);
    text
}
