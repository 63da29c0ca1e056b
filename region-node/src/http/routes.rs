//! All routes of a region: for buyers, for other regions and for operators. The routes of the pages
//! are in [`super::page_routes`].

use super::openapi;
use crate::app::AppState;
use crate::invoices;
use crate::operators::{
    admin, continuation, deletion, diagnosis, export, messages, order_history, sale_changes, seats,
    settlement, webhook_messages,
};
use crate::payment::{self, webhook};
use crate::prices;
use crate::refunds::{self, open_refunds};
use crate::regions::{buyer_limits, ticket_changes, ticket_copies, waiting_list};
use crate::reservation::{self, event_streams};
use crate::seat_choice;
use crate::transfers;
use crate::waiting_list::api::{delete_list_entry, get_list_entry, put_list_entry};
use crate::waiting_list::operators::{remove_from_list, search_list};
use crate::waiting_list::position::count_earlier_entries;
use crate::{cards, concerts, contact, door, health, join, more_time, overview, sessions, tickets};
use crate::{draws, gates, queue_progress};
use axum::Router;
use common::http::{Refusal, identify_requests};
use common::routing::{delete, get, post, put};
use region_api::Code;
use std::sync::Arc;

/// The public interface, to be put behind [`super::PublicService`].
pub fn router(app: Arc<AppState>) -> Router {
    Router::new()
        .route(
            "/v1/session",
            post(sessions::api::create_session).merge(delete(sessions::api::delete_session)),
        )
        .route("/v1/challenge", get(sessions::api::issue_challenge))
        .route("/v1/concerts", get(concerts::api::list_concerts))
        .route("/v1/concerts/{concert}", get(concerts::api::get_concert))
        .route("/v1/concerts/{concert}/code", post(crate::codes::api::try_code))
        .route("/v1/concerts/{concert}/reservations", post(join::api::handle_join_routed))
        .route(
            "/v1/concerts/{concert}/waiting-list",
            put(put_list_entry).merge(get(get_list_entry)).merge(delete(delete_list_entry)),
        )
        .route(
            "/v1/reservations/{id}",
            get(reservation::api::handle_poll_routed)
                .merge(delete(reservation::api::cancel_reservation)),
        )
        .route("/v1/queues/{region}/{concert}", get(queue_progress::api::handle_progress_routed))
        .route("/v1/reservations/{id}/events", get(event_streams::stream_events))
        .route("/v1/reservations/{id}/reclaim", post(reservation::api::reclaim_reservation))
        .route("/v1/reservations/{id}/payment", post(payment::api::start_payment))
        .route("/v1/reservations/{id}/card", post(cards::api::save_card))
        .route("/v1/reservations/{id}/contact", put(contact::api::put_contact))
        .route("/v1/reservations/{id}/names", put(crate::ticket_names::api::put_names))
        .route(
            "/v1/reservations/{id}/billing-address",
            put(invoices::api::put_billing_address)
                .merge(delete(invoices::api::delete_billing_address)),
        )
        .route("/v1/reservations/{id}/invoices", get(invoices::api::list_invoices))
        .route("/v1/reservations/{id}/prices", put(prices::api::put_prices))
        .route("/v1/reservations/{id}/more-time", post(more_time::api::extend_hold))
        .route("/v1/reservations/{id}/refund", post(refunds::api::refund_reservation))
        .route("/v1/reservations/{id}/draw", get(draws::api::get_receipt))
        .route("/v1/draws/{draw}/wishes", put(draws::api::put_wishes))
        .merge(published_draws())
        .merge(choice_of_seats())
        .route("/v1/gates/{concert}/check", get(gates::check::handle_check_routed))
        .route("/v1/me", get(overview::api::get_buyer_overview))
        .route("/v1/webhooks/stripe", post(webhook::receive_webhook))
        .route("/v1/tickets/{ticket}", get(tickets::api::get_ticket))
        .route(
            "/v1/tickets/{ticket}/transfer",
            get(transfers::api::get_offer)
                .merge(post(transfers::api::open_offer))
                .merge(delete(transfers::api::withdraw_offer)),
        )
        .route("/v1/tickets/{ticket}/accept", post(transfers::api::accept_ticket))
        .route("/v1/tickets/check", post(door::api::check_ticket))
        .route("/v1/tickets/undo-check", post(door::api::undo_check))
        .route("/v1/tickets/void", get(door::api::get_door_list))
        .merge(guests_at_door())
        .route("/healthz", get(health::get_health))
        .route("/servingz", get(health::get_serving))
        .route("/readyz", get(health::get_readiness))
        .route("/openapi.json", get(openapi::get_description))
        .route("/docs", get(openapi::show_description))
        .merge(super::page_routes::router())
        .fallback(unknown_route)
        .method_not_allowed_fallback(unknown_method)
        .with_state(app)
}

/// The interface for other regions, to be put behind [`super::PublicService`].
pub(super) fn peer_router(app: Arc<AppState>) -> Router {
    Router::new()
        .route("/v1/revocations", post(sessions::api::store_peer_revocations))
        .route("/v1/limits/tickets", post(buyer_limits::get_buyer_tickets))
        .route("/v1/limits/concerts", post(buyer_limits::get_buyer_tickets_of_concerts))
        .route("/v1/waiting-lists", post(waiting_list::get_waiting_lists))
        .route("/v1/waiting-lists/{concert}", get(count_earlier_entries))
        .route("/v1/messages/recipients", post(messages::find_recipients))
        .route("/v1/tickets/inherited", post(ticket_copies::get_inherited_tickets))
        .route("/v1/tickets/changes", post(ticket_changes::get_ticket_changes))
        .route("/v1/tickets/invoices", post(ticket_changes::get_new_invoices))
        .route("/v1/tickets/links", post(ticket_changes::get_link_digests))
        .route("/v1/tickets/admitted", post(ticket_changes::record_admitted_codes))
        .route("/v1/tickets/undone", post(ticket_changes::record_undone_check_ins))
        .method_not_allowed_fallback(unknown_method)
        .with_state(app.clone())
        .merge(router(app))
}

/// The operators' interface, with its authorization.
pub fn admin_router(app: Arc<AppState>) -> Router {
    let authorization = axum::middleware::from_fn_with_state(app.clone(), admin::authorize_request);
    Router::new()
        .route("/v1/status", get(admin::get_status))
        .route("/v1/concerts", get(concerts::api::list_concerts))
        .route(
            "/v1/concerts/{concert}",
            put(sale_changes::put_concert).merge(delete(deletion::delete_concert)),
        )
        .route("/v1/concerts/{concert}/preview", get(concerts::preview::get_links))
        .route("/v1/concerts/{concert}/definition", get(sale_changes::get_definition))
        .route("/v1/concerts/{concert}/details", get(concerts::api::get_details))
        .route("/v1/concerts/{concert}/close", post(sale_changes::close_concert))
        .route("/v1/concerts/{concert}/reopen", post(sale_changes::reopen_sale))
        .route("/v1/concerts/{concert}/cancel", post(sale_changes::cancel_concert))
        .route("/v1/concerts/{concert}/tiers/{tier}/cancel", post(sale_changes::cancel_tier))
        .merge(messages_and_lists())
        .route("/v1/concerts/{concert}/notice", put(sale_changes::set_notice))
        .route("/v1/concerts/{concert}/pause", post(sale_changes::pause_sale))
        .route("/v1/concerts/{concert}/resume", post(sale_changes::resume_sale))
        .route("/v1/concerts/{concert}/accept-books", post(admin::accept_books))
        .route("/v1/concerts/{concert}/issue", post(crate::box_office::api::issue_tickets))
        .route("/v1/concerts/{concert}/door-tokens", post(door::access::issue_door_token))
        .route("/v1/concerts/{concert}/door-tokens/revoke", post(door::access::revoke_door_tokens))
        .merge(guests_at_door())
        .route("/v1/concerts/{concert}/refund-order", post(refunds::api::refund_order))
        .route("/v1/concerts/{concert}/refund-amount", post(refunds::api::refund_amount))
        .route(
            "/v1/concerts/{concert}/tiers/{tier}/cancellation",
            get(refunds::api::get_day_cancellation),
        )
        .route("/v1/concerts/{concert}/cancellation", get(refunds::api::get_cancellation))
        .route("/v1/concerts/{concert}/export", get(export::get_export))
        .route("/v1/revenue", get(crate::operators::revenue::get_revenue))
        .route("/v1/invoices", get(invoices::operators::list_period))
        .route("/v1/invoices/{number}/pdf", get(invoices::operators::get_pdf))
        .route("/v1/invoices/{number}/xml", get(invoices::operators::get_xml))
        .route(
            "/v1/concerts/{concert}/orders/{number}/correct-invoice",
            post(invoices::operators::correct_invoice),
        )
        .route("/v1/refunds", get(open_refunds::list_refunds))
        .route("/v1/refunds/{id}/retry", post(open_refunds::retry_refund))
        .route("/v1/refunds/{id}/paid", post(open_refunds::record_paid_refund))
        .route("/v1/payments/{payment}/sync", post(open_refunds::sync_payment))
        .route("/v1/ledger", get(admin::get_ledger))
        .route("/v1/sessions/revoke", post(sessions::api::revoke_user_sessions))
        .route("/v1/queue", get(admin::get_queue_demand))
        .route("/v1/concerts/{concert}/orders/{number}", get(order_history::get_order))
        .route("/v1/reservations/{id}/history", get(order_history::get_order_history))
        .route("/v1/webhooks", get(webhook_messages::list_webhook_messages))
        .route("/v1/webhooks/replay", post(webhook_messages::replay_webhook_messages))
        .route("/v1/copied-regions/{region}", get(ticket_copies::count_copies))
        .route("/v1/copied-regions/{region}/tickets", get(ticket_copies::list_copies))
        .route("/v1/copied-regions/{region}/invoices", post(ticket_copies::list_invoice_copies))
        .route(
            "/v1/continuation",
            get(continuation::get_database).merge(put(continuation::take_step)),
        )
        .route("/v1/ticket-copies", put(ticket_copies::import_copies))
        .route("/v1/ticket-copies/{ticket}/refund", post(refunds::api::refund_copy))
        .route("/v1/mails", get(webhook_messages::list_mails))
        .route("/v1/mails/replay", post(webhook_messages::replay_mails))
        .route(
            "/v1/diagnosis",
            get(diagnosis::get_diagnosis).merge(post(diagnosis::pay_test_order)),
        )
        .route("/v1/shop", get(crate::operators::shop::get_shop))
        .route("/v1/shop/preview", get(crate::operators::shop::get_preview))
        .route("/v1/shop/test-mail", post(crate::operators::shop::send_test_mail))
        .route("/v1/diagnosis/trials", post(crate::operators::trials::run_trial))
        .route("/v1/drain", post(admin::start_draining))
        .route("/v1/resume", post(admin::stop_draining))
        .route("/metrics", get(admin::get_metrics))
        .route("/healthz", get(health::get_health))
        .route("/servingz", get(health::get_serving))
        .route("/readyz", get(admin::get_readiness))
        .route("/v1/draws/{draw}/demand", get(draws::operators::get_demand))
        .route("/v1/draws/{draw}/beacon", put(draws::operators::put_beacon))
        .merge(published_draws())
        .merge(crate::pictures::api::routes())
        .merge(crate::operators::paid_orders::routes())
        .merge(crate::operators::review::routes())
        .route("/v1/concerts/{concert}/seats", get(seat_choice::api::get_free_seats))
        .merge(seats::routes())
        .merge(settlement::routes())
        .fallback(unknown_route)
        .method_not_allowed_fallback(unknown_method)
        .layer(authorization)
        .layer(axum::middleware::from_fn(identify_requests))
        .with_state(app)
}

/// The operators' routes for messages, the end of a queue, waiting lists and guest lists.
fn messages_and_lists() -> Router<Arc<AppState>> {
    use crate::box_office::guest_list::preview_guests;
    use crate::operators::queue_end::{count_waiting, end_queue};
    Router::new()
        .route("/v1/concerts/{concert}/mail-preview", post(messages::preview_mails))
        .route(
            "/v1/concerts/{concert}/messages",
            get(messages::list_messages).merge(post(messages::send_message)),
        )
        .route("/v1/concerts/{concert}/test-message", post(messages::send_test_message))
        .route("/v1/concerts/{concert}/end-queue", get(count_waiting).merge(post(end_queue)))
        .route("/v1/concerts/{concert}/demand", get(export::get_concert_demand))
        .route("/v1/concerts/{concert}/waiting-list", get(export::get_list_counts))
        .route("/v1/concerts/{concert}/waiting-list/search", post(search_list))
        .route("/v1/concerts/{concert}/waiting-list/remove", post(remove_from_list))
        .route("/v1/concerts/{concert}/issue-preview", post(preview_guests))
}

/// The buyers' routes for seat choice.
fn choice_of_seats() -> Router<Arc<AppState>> {
    use seat_choice::api::{get_free_seats, get_public_seat_map, get_seats_of_hold, put_seats};
    Router::new()
        .route("/v1/concerts/{concert}/seats", get(get_free_seats))
        .route("/v1/reservations/{id}/seats", get(get_seats_of_hold).merge(put(put_seats)))
        .route("/v1/seat-maps/{sha256}", get(get_public_seat_map))
}

/// The routes of a draw that all ports have.
fn published_draws() -> Router<Arc<AppState>> {
    Router::new()
        .route("/v1/draws/{draw}", get(draws::api::get_draw))
        .route("/v1/draws/{draw}/lists/{region}", get(draws::files::get_list))
        .route("/v1/draws/{draw}/file", get(draws::files::get_file))
}

/// The routes of the entrance that all ports have.
fn guests_at_door() -> Router<Arc<AppState>> {
    Router::new()
        .route("/v1/tickets/search", post(door::guests::search_tickets))
        .route("/v1/tickets/admit", post(door::guests::admit_ticket))
        .route("/v1/tickets/count", get(door::guests::count_tickets))
}

async fn unknown_route() -> Refusal {
    Refusal::not_found("route")
}

/// The router adds `Allow`.
async fn unknown_method() -> Refusal {
    Refusal::new(Code::MethodNotAllowed, "this route has other methods; see Allow")
}
