//! The paths under which releases offered items that stand elsewhere. New code does not use them.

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
    pub use orders::provider;
    pub use orders::provider::provider_watch;
    pub use orders::provider::stripe::signature;
    pub use orders::tickets;
    pub use store::payment_pace as pace;

    pub mod provider_event {
        pub use orders::provider::provider_event::{
            MalformedEvent, PaymentMetadata, ProviderEvent, ProviderEventKind, SoldTicketChange,
        };
        pub use orders::provider::stripe::events::parse;
    }

    pub mod stripe {
        pub use orders::provider::stripe::signature;
        pub use orders::provider::stripe::{
            CHECKOUT_ORIGIN, StripeClient, StripeClientError, check_methods,
        };
        pub use orders::provider::{
            NewPayment, NewPaymentPage, PaymentPage, ProviderDispute, ProviderError,
            ProviderPayment, ProviderStatus, RefundRequest, ReturnUrls,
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
