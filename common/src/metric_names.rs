//! All metrics of all programs. The texts appear in `/metrics` as `# HELP`. A test compares this
//! table with the code.
//!
//! Counters end with `_total`, durations with `_seconds`. Metrics of edges and arbiters begin with
//! `boxoffice_edge_` and `boxoffice_arbiter_`, those of region nodes only with `boxoffice_`.

use metrics::{describe_counter, describe_gauge, describe_histogram};

const COUNTERS: &[(&str, &str)] = &[
    // Region nodes: buyers and tickets
    ("boxoffice_http_requests_total", "Requests by route and class of their status."),
    ("boxoffice_http_refused_total", "Requests refused because too many were in progress."),
    ("boxoffice_http_turns_total", "Requests that waited for a turn during overload."),
    ("boxoffice_http_bodies_refused_total", "Requests refused while their body was read."),
    ("boxoffice_http_connections_refused_total", "Connections refused at a limit."),
    ("boxoffice_http_connections_evicted_total", "Connections closed in favour of new ones."),
    ("boxoffice_http_clients_refused_total", "Refusals at a limit per client of the TLS port."),
    ("boxoffice_http_forwarded_total", "Requests forwarded to the region that they belong to."),
    ("boxoffice_tls_handshakes_total", "Handshakes at `public.tls`, by protocol or failure."),
    ("boxoffice_tls_floods_total", "HTTP/2 connections closed for a flood of frames."),
    ("boxoffice_joins_taken_over_total", "Joins taken while the buyer's home region was away."),
    ("boxoffice_human_checks_total", "Tokens of checks for humans, by their result."),
    ("boxoffice_reservations_voided_total", "Reservations ended because of too many polls."),
    ("boxoffice_allocator_decided_total", "Queue entries decided."),
    ("boxoffice_allocator_waitlisted_total", "Entries deferred, to be decided again."),
    ("boxoffice_allocator_failures_total", "Errors after which the allocator started again."),
    ("boxoffice_list_calls_total", "Joins that waiting lists have made for their entries."),
    ("boxoffice_list_offers_total", "Holds that were offered to entries of waiting lists."),
    ("boxoffice_tickets_held_total", "Tickets put on hold in this region, by concert."),
    ("boxoffice_tickets_sold_total", "Tickets sold in this region, by concert."),
    ("boxoffice_gate_visits_total", "Visits that began in this region, by gate."),
    ("boxoffice_holds_expired_total", "Holds that ended unpaid, with or without a payment."),
    ("boxoffice_holds_given_way_total", "Unseen holds whose buyers went back to the queue."),
    ("boxoffice_tickets_unreadable_total", "Reads of damaged tickets, which are not copied."),
    ("boxoffice_tickets_copied_total", "Tickets copied from the region that this one backs up."),
    ("boxoffice_ticket_checks_total", "Ticket checks at the door, by result."),
    ("boxoffice_tickets_admitted_twice_total", "Second admissions, reported afterwards."),
    ("boxoffice_tickets_admitted_void_total", "Admissions of void tickets, reported afterwards."),
    ("boxoffice_check_ins_undone_total", "Check-ins that door staff took back, by cause."),
    ("boxoffice_trace_spans_total", "Spans of traces, sent to the collector or dropped."),
    // Region nodes: payments and messages
    ("boxoffice_payment_actions_total", "Consequences of payments: sell, or reason of a refund."),
    ("boxoffice_webhooks_total", "Messages of the payment provider, new and repeated."),
    ("boxoffice_notification_attempts_total", "Mails and webhooks sent, by channel and result."),
    // Region nodes: arbiters
    ("boxoffice_quota_syncs_total", "Reports that the arbiters answered."),
    ("boxoffice_quota_sync_failures_total", "Failed attempts to report to the arbiters."),
    ("boxoffice_quota_granted_tickets_total", "Tickets received from the arbiters."),
    ("boxoffice_quota_returned_tickets_total", "Tickets returned to the arbiters."),
    // Arbiters
    ("boxoffice_arbiter_entries_applied_total", "Log entries applied to the state."),
    ("boxoffice_arbiter_raft_messages_dropped_total", "Messages between arbiters not delivered."),
    ("boxoffice_arbiter_handshakes_failed_total", "TLS handshakes that failed."),
    ("boxoffice_arbiter_connections_refused_total", "Connections refused at a limit."),
    ("boxoffice_arbiter_connections_evicted_total", "Connections closed in favour of new ones."),
    // Edges
    ("boxoffice_edge_dns_answers_total", "DNS answers by transport and kind."),
    ("boxoffice_edge_dns_rate_limited_total", "DNS answers dropped or truncated by a limit."),
    ("boxoffice_edge_dns_tcp_connections_total", "TCP connections accepted and refused."),
    ("boxoffice_edge_dns_tcp_evictions_total", "Idle TCP connections closed for new ones."),
    ("boxoffice_edge_dns_send_failures_total", "Datagrams that the kernel refused to send."),
    ("boxoffice_edge_dns_listener_restarts_total", "DNS listeners restarted after a failure."),
];

const GAUGES: &[(&str, &str)] = &[
    // All programs
    (
        "boxoffice_certificate_remaining_seconds",
        "Time until the first certificate of a file, of a PostgreSQL or of a Redis expires.",
    ),
    ("boxoffice_disk_free_ratio", "Free share of a disk's inodes, or of at most 100 GiB of space."),
    // Region nodes
    ("boxoffice_urgent_finding", "1 for each kind of urgent finding that a node reports."),
    ("boxoffice_overload_level", "1 if requests recently waited 250 ms for a turn, 2 if 1 s."),
    ("boxoffice_database_busy", "1 if PostgreSQL works, but requests wait for a connection."),
    ("boxoffice_http_requests_in_progress", "Requests in progress."),
    ("boxoffice_unsafe_setting", "1 for each unsafe setting of PostgreSQL or Redis, by effect."),
    ("boxoffice_queue_waiting_reservations", "Undecided reservations, deferred ones included."),
    ("boxoffice_queue_estimated_wait_seconds", "Wait of a buyer who joins now, as pages show it."),
    ("boxoffice_waitlist_reservations", "Reservations that wait for tickets to be released."),
    ("boxoffice_away_reservations", "Buyers who are away. They do not count as waiting."),
    ("boxoffice_backup_region_reachable", "1 if this region has a backup region that answers."),
    ("boxoffice_ticket_copies_age_seconds", "Time since the copies of a region were complete."),
    ("boxoffice_tickets_available", "Tickets that can be put on hold now, by concert."),
    ("boxoffice_open_refunds", "Refunds whose money has not reached the buyer, by status."),
    ("boxoffice_oldest_open_refund_seconds", "Age of the oldest open refund, by status."),
    ("boxoffice_oldest_waiting_mail_seconds", "Age of the oldest unsent mail: of a hold, or any."),
    ("boxoffice_key_ring_version", "Version of the key ring in use, as `ops keys` prints it."),
    ("boxoffice_halted_concerts", "Concerts that sell nothing until an operator decides."),
    ("boxoffice_failing_concerts", "Concerts for which a background task fails."),
    ("boxoffice_list_due_concerts", "Concerts with tickets that are kept for a waiting list."),
    ("boxoffice_allocator_active", "1 at each node that decides queues of its region."),
    ("boxoffice_quota_connected", "1 if the node's last report to the arbiters was answered."),
    ("boxoffice_quota_halted", "1 if the region's database seems to be an older copy."),
    ("boxoffice_quota_epoch", "Number of the region's registration with the arbiters."),
    ("boxoffice_quota_autonomy_seconds", "Time for which holds are made without the arbiters."),
    // Region nodes: draws
    ("boxoffice_draw_step", "Step of a draw: 1 open, 2 closed, 3 sealed, 4 drawn, 5 done."),
    ("boxoffice_draw_entries", "Entries of a draw that this region has stored."),
    ("boxoffice_draw_overdue_seconds", "Delay of a draw's seal, beacon or lists, by part."),
    ("boxoffice_draw_sealed_late", "1 if this region sealed its list after the beacon's round."),
    ("boxoffice_draw_missing_lists", "Lists without which this region computed the winners."),
    ("boxoffice_draw_winners_fingerprint", "First 48 bits of the winners' root, as a number."),
    ("boxoffice_draw_waiting_winners", "Winners without tickets on hold; 0 during a pause."),
    // Arbiters
    ("boxoffice_arbiter_is_leader", "1 at the leader."),
    ("boxoffice_arbiter_leader_known", "1 if the arbiter knows a leader."),
    ("boxoffice_arbiter_is_recovering", "1 after a restore, until all regions have registered."),
    ("boxoffice_arbiter_raft_term", "Current term."),
    ("boxoffice_arbiter_raft_applied_index", "Index of the last applied log entry."),
    // Edges
    ("boxoffice_edge_region_usable", "1 if new buyers are sent to the region."),
    ("boxoffice_edge_region_spillover_ratio", "Share of its buyers sent to other regions."),
    ("boxoffice_edge_dns_open_tcp_connections", "Open TCP connections."),
];

const HISTOGRAMS: &[(&str, &str)] = &[
    ("boxoffice_http_request_duration_seconds", "Time to answer a request that was read."),
    ("boxoffice_allocator_batch_duration_seconds", "Time to write one batch of decisions."),
    ("boxoffice_arbiter_persist_duration_seconds", "Time to write log entries to disk."),
];

/// The text of a histogram that a program renders without the recorder.
pub fn histogram_help(name: &str) -> &'static str {
    HISTOGRAMS.iter().find(|(known, _)| *known == name).map_or("", |(_, text)| text)
}

/// Gives the texts to the installed recorder, which shows those of metrics that have a value.
pub(crate) fn describe() {
    for &(name, text) in COUNTERS {
        describe_counter!(name, text);
    }
    for &(name, text) in GAUGES {
        describe_gauge!(name, text);
    }
    for &(name, text) in HISTOGRAMS {
        describe_histogram!(name, text);
    }
}
