//! The routes of the console, and its static files.

use std::sync::Arc;

use arbiter_common::problem::NodeUnavailable;
use axum::{
    Router,
    extract::{Request, State},
    middleware::{self, Next},
    response::{IntoResponse, Redirect, Response},
};
use common::http::Refusal;
use common::routing::{any, get, post};
use http::{
    Method,
    header::{CACHE_CONTROL, CONTENT_TYPE},
};
use region_api::Code;

use crate::{
    context::ConsoleContext,
    navigation,
    operations::{overview_page, readiness_page, region_page},
    orders::{self, box_office_page, door_page, export, invoices, order_search, seat_picker},
    parts::controls,
    roles,
    selling::{
        cancellation_page, codes_page, concert_form, concert_page, concerts_page, drafts,
        halls_page, house_seats, messages_page, pictures, queue_end, report_page, revenue_page,
        seats_page, share_page,
    },
    sessions,
    team::{passkeys_page, team_page},
};

/// The routes of the console.
pub fn routes(context: Arc<ConsoleContext>) -> Router<Arc<ConsoleContext>> {
    Router::new()
        .route("/console", get(overview_page::show_overview))
        .merge(team_routes())
        .route("/console/concerts", get(concerts_page::show_concerts))
        .route("/console/box-office", get(concerts_page::show_concerts))
        .route("/console/concerts/{concert}/overview", get(concert_page::show_summary))
        .route(
            "/console/concerts/{concert}/cancellation",
            get(cancellation_page::show_cancellation),
        )
        .route(
            "/console/new-concert",
            get(concert_form::show_new).merge(post(concert_form::save_new)),
        )
        .route(
            "/console/concerts/{concert}/copy",
            get(concert_form::show_copy).merge(post(concert_form::save_copy)),
        )
        .route(
            "/console/concerts/{concert}/edit",
            get(concert_form::show_edit).merge(post(concert_form::save_edit)),
        )
        .route("/console/concerts/{concert}", get(overview_page::show_concert))
        .route("/console/concerts/{concert}/shop", get(drafts::open_shop))
        .route("/console/concerts/{concert}/share", get(share_page::show))
        .route(
            "/console/concerts/{concert}/publish",
            get(drafts::ask_to_publish).merge(post(drafts::publish)),
        )
        .route(
            "/console/concerts/{concert}/end-queue",
            get(queue_end::ask_to_end).merge(post(queue_end::end_queue)),
        )
        .route(
            "/console/concerts/{concert}/delete",
            get(drafts::ask_to_delete).merge(post(drafts::delete)),
        )
        .route(
            "/console/concerts/{concert}/box-office",
            get(box_office_page::show_box_office).merge(post(box_office_page::sell_at_box_office)),
        )
        .route(
            "/console/concerts/{concert}/door",
            get(door_page::show_door).merge(post(door_page::submit_door)),
        )
        .merge(messages_and_lists())
        .route(
            "/console/concerts/{concert}/codes",
            get(codes_page::show_codes).merge(post(codes_page::revoke_codes)),
        )
        .route("/console/concerts/{concert}/code-file", post(codes_page::download_codes))
        .route("/console/concerts/{concert}/readiness", get(readiness_page::show_readiness))
        .route("/console/concerts/{concert}/export", post(export::download_export))
        .route("/console/concerts/{concert}/report", get(report_page::show_report))
        .route("/console/concerts/{concert}/revenue", get(revenue_page::show_revenue))
        .route(
            "/console/invoices",
            get(invoices::show_period).merge(post(invoices::download_period)),
        )
        .route("/console/invoices/{number}/pdf", get(invoices::download_pdf))
        .route("/console/invoices/{number}/xml", get(invoices::download_xml))
        .route("/console/concerts/{concert}/seats", get(seats_page::show_seats))
        .route("/console/concerts/{concert}/{action}", post(controls::run_control))
        .route("/console/till", get(orders::show_till))
        .route("/console/refunds", get(orders::show_failed).merge(post(orders::resolve_failed)))
        .route("/console/erase", get(orders::show_erasure).merge(post(orders::erase_buyer)))
        .route("/console/orders", get(orders::show_orders).merge(post(orders::find_orders)))
        .route(
            "/console/concerts/{concert}/orders",
            get(orders::show_orders).merge(post(orders::find_orders)),
        )
        .route("/console/concerts/{concert}/orders/{number}", get(orders::show_order))
        .route("/console/concerts/{concert}/orders/{number}/pdf", get(orders::download_tickets))
        .route(
            "/console/concerts/{concert}/orders/{number}/{action}",
            get(orders::show_action).merge(post(orders::run_action)),
        )
        .route("/console/order", get(order_search::show_form).merge(post(order_search::find_order)))
        .route("/console/halls", get(halls_page::show_halls).merge(post(halls_page::receive_hall)))
        .route(
            "/console/halls/{map}",
            get(halls_page::show_hall).merge(post(halls_page::name_hall)),
        )
        .route("/console/shop", get(crate::shop::page::show).merge(post(crate::shop::page::submit)))
        .route("/console/shop/preview", get(crate::shop::preview::show))
        .route("/console/halls/{map}/plan", get(seat_picker::get_plan))
        .route("/console/concerts/{concert}/free-seats", get(seats_page::get_free_seats))
        .route(
            "/console/concerts/{concert}/house-seats",
            get(house_seats::show_form).merge(post(house_seats::submit_form)),
        )
        .route(
            "/console/concerts/{concert}/orders/{number}/seats",
            get(orders::other_seats::show_form).merge(post(orders::other_seats::submit_form)),
        )
        .route("/console/pictures/{file}", get(pictures::show_picture))
        .route("/console/regions/{region}", get(region_page::show_region))
        .route("/console/regions/{region}/drain", post(region_page::drain_region))
        .route("/console/regions/{region}/resume", post(region_page::resume_region))
        .route_layer(middleware::from_fn_with_state(context.clone(), roles::require_role))
        .merge(routes_for_strangers())
        .method_not_allowed_fallback(refuse_method)
        .route("/console/", any(to_console))
        .route("/console/{*rest}", any(refuse_path))
        .route_layer(middleware::from_fn_with_state(context.clone(), navigation::complete_page))
        .route_layer(middleware::from_fn_with_state(context, refer_to_leader))
        .route("/console/console.css", get(get_style))
        .route("/console/console.js", get(get_script))
        .route("/console/session.js", get(get_session_script))
        .route("/console/sum.js", get(orders::get_sum_script))
        .route("/console/seat-picker.css", get(seat_picker::get_style))
        .route("/console/seat-picker.js", get(seat_picker::get_script))
        .route("/console/cover.svg", get(get_cover))
        .route("/console/icon.svg", get(get_icon))
}

/// The only pages that need no session.
fn routes_for_strangers() -> Router<Arc<ConsoleContext>> {
    Router::new()
        .route("/console/login", get(sessions::show_login).merge(post(sessions::log_in)))
        .route("/console/logout", post(sessions::log_out))
        .route("/console/session", get(sessions::check_session))
        .route("/console/passkey-options", post(sessions::give_passkey_options))
        .route(
            "/console/invitation",
            get(sessions::show_invitation).merge(post(sessions::accept_invitation)),
        )
}

fn team_routes() -> Router<Arc<ConsoleContext>> {
    Router::new()
        .route(
            "/console/passkeys",
            get(passkeys_page::show_passkeys).merge(post(passkeys_page::add_passkey)),
        )
        .route("/console/passkeys/remove", post(passkeys_page::remove_passkey))
        .route("/console/team", get(team_page::show_team).merge(post(team_page::invite_member)))
        .route(
            "/console/team/{member}",
            get(team_page::show_member).merge(post(team_page::change_roles)),
        )
        .route("/console/team/{member}/invitation", post(team_page::invite_again))
        .route(
            "/console/team/{member}/remove",
            get(team_page::ask_to_remove).merge(post(team_page::remove_member)),
        )
}

/// The pages of a concert's messages, waiting list, guest list and review.
fn messages_and_lists() -> Router<Arc<ConsoleContext>> {
    use orders::guest_list_page::{import_guest_list, show_guest_list};
    use orders::review_page::{show_review, submit_review};
    use orders::waiting_list_page::{show_entries, submit_entries};
    Router::new()
        .route("/console/concerts/{concert}/review", get(show_review).merge(post(submit_review)))
        .route(
            "/console/concerts/{concert}/messages",
            get(messages_page::show_messages).merge(post(messages_page::send_message)),
        )
        .route(
            "/console/concerts/{concert}/waiting-list",
            get(show_entries).merge(post(submit_entries)),
        )
        .route(
            "/console/concerts/{concert}/guest-list",
            get(show_guest_list).merge(post(import_guest_list)),
        )
}

/// Sends browsers to the leader before they log in. Forms stay here: their fields are for nobody
/// else.
async fn refer_to_leader(
    State(context): State<Arc<ConsoleContext>>,
    request: Request,
    next: Next,
) -> Response {
    match context.arbiter.other_leader() {
        Some(leader) if request.method() == Method::GET => {
            Refusal::from(NodeUnavailable::NotLeader(Some(leader))).into_response()
        }
        _ => next.run(request).await,
    }
}

async fn to_console() -> Redirect {
    Redirect::to("/console")
}

async fn refuse_path() -> Refusal {
    Refusal::new(Code::NotFound, "the console has no page with this address")
}

/// A browser gets here with the address of a form, or with a mistyped tab of a concert.
async fn refuse_method(method: Method) -> Refusal {
    if method == Method::GET {
        return refuse_path().await;
    }
    Refusal::new(Code::MethodNotAllowed, "this page does not take such a request")
}

/// Browsers load the style sheet again after five minutes, in case the arbiter was upgraded.
async fn get_style() -> Response {
    let headers =
        [(CONTENT_TYPE, "text/css; charset=utf-8"), (CACHE_CONTROL, "private, max-age=300")];
    (headers, include_str!("../web/console.css")).into_response()
}

async fn get_script() -> Response {
    let headers =
        [(CONTENT_TYPE, "text/javascript; charset=utf-8"), (CACHE_CONTROL, "private, max-age=300")];
    (headers, include_str!("../web/console.js")).into_response()
}

async fn get_session_script() -> Response {
    let headers =
        [(CONTENT_TYPE, "text/javascript; charset=utf-8"), (CACHE_CONTROL, "private, max-age=300")];
    let script = concat!(include_str!("../web/session.js"), include_str!("../web/files.js"));
    (headers, script).into_response()
}

/// The poster of concerts that have no picture.
async fn get_cover() -> Response {
    let headers = [(CONTENT_TYPE, "image/svg+xml"), (CACHE_CONTROL, "private, max-age=86400")];
    (headers, include_str!("../web/cover.svg")).into_response()
}

async fn get_icon() -> Response {
    let headers = [(CONTENT_TYPE, "image/svg+xml"), (CACHE_CONTROL, "private, max-age=86400")];
    (headers, include_str!("../web/icon.svg")).into_response()
}
