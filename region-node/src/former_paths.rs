//! The paths under which releases offered items that stand elsewhere. New code does not use them.

#![allow(deprecated, reason = "released paths")]

pub use ::queue;
pub use inventory::allocator;
pub use inventory::catalog;
pub use inventory::fencing;
pub use inventory::peers;
pub use orders::notifications;
pub use orders::traces;
pub use store::clock;
pub use store::node_keys;

pub mod db {
    pub use inventory::allocator::allocate;
    pub use inventory::allocator::rejected_ranges;
    pub use inventory::allocator::waitlist;
    pub use inventory::catalog::buyer_reservations;
    pub use inventory::catalog::revocations::sql as revocations;
    pub use inventory::catalog::status;
    pub use inventory::catalog::status::load_statuses;
    pub use inventory::fencing::generations::sql as generations;
    pub use inventory::holds::cancel;
    pub use inventory::holds::outbox::sql as outbox;
    pub use inventory::holds::reclaim;
    pub use inventory::holds::release;
    pub use inventory::holds::sales_rollup::sql as sales_rollup;
    pub use inventory::more_time;
    pub use orders::history::buyer_overview;
    pub use orders::history::console;
    pub use orders::history::order_history;
    pub use orders::settlement::archive;
    pub use orders::settlement::people;
    pub use orders::tickets::sql::door_events;
    pub use orders::tickets::sql::tickets;
    pub use orders::traces::sql as traces;
    pub use store::concerts;
    pub use store::concerts::concert_activity;
    pub use store::concerts::concert_list;
    pub use store::concerts::concert_lock;
    pub use store::concerts::settlement;
    pub use store::concerts::snapshot;
    pub use store::concerts::snapshot::load_snapshot;
    pub use store::db::{Db, DbConfig, DbError};
    pub use store::holder;
    pub use store::leases::allocator_lease;
    pub use store::leases::buyer_limits;
    pub use store::ledger;
    pub use store::migrate;

    pub mod inherited_tickets {
        pub use orders::payments::refunds::sql::copy_refund::refund;
        pub use orders::tickets::sql::inherited_tickets::*;
    }

    pub mod notifications {
        pub use orders::notifications::sql::contact;
        pub use orders::notifications::sql::delivery;
        pub use orders::notifications::sql::order;
        pub use orders::notifications::sql::webhook_messages;
        pub use store::db::EnabledChannels;
        pub use store::notifications::event::{NotificationChannel, NotificationEvent};
    }

    pub mod payments {
        pub use orders::payments::refunds::sql::cancellation;
        pub use orders::payments::refunds::sql::disputes;
        pub use orders::payments::refunds::sql::manual_refund;
        pub use orders::payments::refunds::sql::open_refunds;
        pub use orders::payments::refunds::sql::refunds;
        pub use orders::payments::refunds::sql::refunds::{
            OwedRefund, claim_refunds, complete_refund,
        };
        pub use orders::payments::refunds::sql::ticket_refunds;
        pub use orders::payments::refunds::sql::written_off;
        pub use orders::payments::sql::expire;
        pub use orders::payments::sql::last_payment;
        pub use orders::payments::sql::sell;
        pub use orders::payments::sql::settle;
        pub use orders::payments::sql::{
            AttachOutcome, DuePayment, DuePaymentState, OpenedPayment, PayableLookup,
            PayableReservation, PaymentToAttach, RecheckSchedule, attach, claim_cancelled,
            claim_due, claim_events, find_releasable, is_event_stored, load_payables, mark_due,
            mark_processed, note_cancelled, store_events,
        };
        pub use store::payment_pace::sql as pace;

        pub mod checkout {}

        pub mod due {
            pub use orders::payments::sql::{
                DuePayment, DuePaymentState, RecheckSchedule, claim_cancelled, claim_due,
                find_releasable, mark_due, note_cancelled,
            };
        }

        pub mod open {
            pub use orders::payments::sql::{
                AttachOutcome, OpenedPayment, PayableLookup, PayableReservation, PaymentToAttach,
                attach, load_payables,
            };
        }

        pub mod restore_search {
            pub use inventory::fencing::restore_search::begin;
        }

        pub mod webhooks {
            pub use orders::payments::sql::{
                claim_events, is_event_stored, mark_processed, store_events,
            };
        }
    }

    pub mod statements {
        pub use orders::statement_list::all;
        pub use store::db::statements::{SaleStatement, for_each_concert};
    }

    pub mod ticket_copies {
        pub use inventory::peers::copied_regions::{copied_regions, mark_replaced};
        pub use orders::tickets::sql::ticket_copies::{
            TicketChanges, changes, check_in, check_in_scan, follow_payment, list_ended, load,
            load_of_buyer, position, record_admissions, record_uses, store, time_since_change,
            uses_to_report,
        };
    }
}

pub mod payments {
    pub use orders::payments::refunds::reconcile::ReconcileError;
    pub use orders::payments::{
        PaymentContext, PaymentService, PaymentStartError, PaymentsConfig, RevivalPermit,
        StartedPayment, WebhookError,
    };
    pub use orders::provider::provider_watch;
    pub use orders::provider::stripe::signature;
    pub use orders::tickets;
    pub use store::payment_pace as pace;

    pub mod provider {
        pub use orders::payments::refunds::RefundRequest;
        pub use orders::provider::*;
    }

    pub mod provider_event {
        pub use orders::provider::provider_event::{
            MalformedEvent, PaymentMetadata, ProviderEvent, ProviderEventKind, SoldTicketChange,
        };
        pub use orders::provider::stripe::events::parse;
    }

    pub mod stripe {
        pub use orders::payments::refunds::RefundRequest;
        pub use orders::provider::stripe::signature;
        pub use orders::provider::stripe::{
            CHECKOUT_ORIGIN, StripeClient, StripeClientError, check_methods,
        };
        pub use orders::provider::{
            NewPayment, NewPaymentPage, PaymentPage, ProviderDispute, ProviderError,
            ProviderPayment, ProviderStatus, ReturnUrls,
        };
    }
}

pub mod quota {
    pub use inventory::quota::{SyncContext, run};
    pub use store::holder::arbiter_lease;
    pub use store::holder::arbiter_lease::ArbiterLease;
}

pub mod tasks {
    pub use inventory::holds::outbox;
    pub use inventory::holds::recycler;
    pub use inventory::holds::sales_rollup;
    pub use orders::settlement::archive_cleanup;

    pub mod fail_points {
        pub use crate::fail_points::{ALL, SAFEGUARDS};
    }
}

/// Modules that log: the former path below `region_node`, and the target of their events now.
const LOG_TARGETS: &[(&str, &str)] = &[
    ("allocator", "region_node_inventory::allocator"),
    ("catalog", "region_node_inventory::catalog"),
    ("db", "region_node_store::db"),
    ("db::allocator_lease", "region_node_store::leases::allocator_lease"),
    ("db::archive", "region_node_orders::settlement::archive"),
    ("db::holder::actions", "region_node_store::holder::actions"),
    ("db::migrate", "region_node_store::migrate"),
    ("db::payments", "region_node_orders::payments::sql"),
    ("db::tickets", "region_node_orders::tickets::sql::tickets"),
    ("fencing", "region_node_inventory::fencing"),
    ("http::admin", "region_node::operators::admin"),
    ("http::contact", "region_node::contact"),
    ("http::credentials", "region_node::requests::credentials"),
    ("http::ledger_snapshot", "region_node::operators::ledger_snapshot"),
    ("http::public_service", "region_node::requests::request_admission"),
    ("node_keys", "region_node_store::node_keys"),
    ("notifications", "region_node_orders::notifications"),
    ("pages::find_tickets", "region_node::overview::link_mails"),
    ("payments", "region_node_orders::payments"),
    ("payments::cancellation", "region_node_orders::payments::refunds::cancellation"),
    ("payments::pace", "region_node_store::payment_pace"),
    ("payments::reconcile", "region_node_orders::payments::refunds::reconcile"),
    ("payments::refunds", "region_node_orders::payments::refunds::sender"),
    ("payments::stripe", "region_node_orders::provider::stripe"),
    ("payments::stripe::refunds", "region_node_orders::payments::refunds::stripe"),
    ("payments::tickets", "region_node_orders::tickets"),
    ("payments::webhook", "region_node_orders::payments::refunds::webhook"),
    ("payments::written_off", "region_node_orders::payments::refunds::written_off"),
    ("peers", "region_node_inventory::peers"),
    ("peers::inherited_tickets", "region_node_orders::tickets::inherited_tickets"),
    ("peers::ticket_copier", "region_node_orders::tickets::ticket_copier"),
    ("queue", "region_node_queue"),
    ("quota", "region_node_inventory::quota"),
    ("quota::arbiter_lease", "region_node_store::holder::arbiter_lease"),
    ("storage_checks", "region_node_store::storage_checks"),
    ("tasks::archive_cleanup", "region_node_orders::settlement::archive_cleanup"),
    ("tasks::batch_loop", "region_node_inventory::fencing::batch_loop"),
    ("tasks::outbox", "region_node_inventory::holds::outbox"),
    ("tasks::server_certificates", "region_node::server_certificates"),
    ("tasks::vitals", "region_node::node::vitals"),
    ("traces", "region_node_orders::traces"),
];

/// Adds directives to a `log.filter`, so that former paths select the events of the moved modules.
pub(crate) fn with_moved_targets(filter: &str) -> String {
    let mut given: Vec<(&str, &str)> = filter
        .split(',')
        .map(str::trim)
        .map(|it| it.split_at(it.find(['[', '=']).unwrap_or(it.len())))
        .collect();
    // Of two directives for one target the later wins, and that must be the more specific one.
    given.sort_by_key(|(target, _)| target.len());

    let mut directives = Vec::new();
    for (target, rest) in given {
        let Some(path) = target.strip_prefix("region_node::") else { continue };
        for (former, now) in LOG_TARGETS {
            if let Some(below) = path.strip_prefix(former) {
                directives.push(format!("{now}{below}{rest}"));
            } else if former.starts_with(path) {
                directives.push(format!("{now}{rest}"));
            }
        }
    }
    directives.push(filter.to_owned());
    directives.join(",")
}

#[cfg(test)]
mod tests {
    use super::with_moved_targets;

    #[test]
    fn a_log_filter_with_a_former_path_selects_the_moved_module() {
        let both = "region_node::payments::pace=off,region_node::payments=debug";
        for (filter, target, level) in [
            ("info,region_node::allocator=debug", "region_node_inventory::allocator", "debug"),
            ("region_node::queue::marks=trace", "region_node_queue::marks", "trace"),
            ("region_node::http=warn", "region_node::requests::request_admission", "warn"),
            (both, "region_node_orders::payments", "debug"),
            (both, "region_node_orders::provider::stripe", "debug"),
            (both, "region_node_store::payment_pace", "off"),
        ] {
            let extended = with_moved_targets(filter);
            let last =
                extended.rsplit(',').find_map(|it| it.strip_prefix(target)?.strip_prefix('='));
            assert_eq!(last, Some(level), "{target} in {extended}");
            assert!(extended.ends_with(filter));
        }
        for filter in ["", "info,hyper=debug", "region_node=debug"] {
            assert_eq!(with_moved_targets(filter), filter);
        }
    }
}
