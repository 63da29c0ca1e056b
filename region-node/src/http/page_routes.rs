//! The routes of all pages.

use crate::app::AppState;
use crate::concerts::{self, calendar};
use crate::draws::{self, wishes_page};
use crate::gates::{arrival, fragment, shop_entry};
use crate::invoices;
use crate::order_access;
use crate::overview::{find_tickets, mine};
use crate::pages::{assets, server_clock};
use crate::prices;
use crate::seat_pages;
use crate::transfers;
use crate::waiting_list::{self, links};
use crate::{
    cards, contact, door, join, more_time, payment, refunds, reservation, sign_in, tickets,
};
use axum::Router;
use common::routing::{get, post};
use std::sync::Arc;

/// Routes of all pages.
pub(crate) fn router() -> Router<Arc<AppState>> {
    Router::new()
        .route("/", get(arrival::show_start))
        .route("/error/", get(arrival::receive_visitor))
        .route("/error/{*reason}", get(arrival::receive_visitor))
        .route("/cancel/{*gate}", get(arrival::receive_visitor))
        .route("/gate-fragment", post(fragment::keep_fragment))
        .route("/concerts/{concert}", get(join::page::show_linked_concert))
        .route(
            "/concerts/{concert}/join",
            post(join::page::join_queue).merge(get(join::page::back_to_concert)),
        )
        .route("/concerts/{concert}/calendar.ics", get(calendar::get_calendar_entry))
        .route("/concerts/{concert}/embed", get(concerts::embed::show_card))
        .merge(waiting_list())
        .route("/r/{reservation}", get(reservation::page::show_reservation))
        .route("/r/{reservation}/", get(reservation::page::show_reservation))
        .route(
            "/r/{reservation}/access",
            get(order_access::page::show_form).merge(post(order_access::page::take_form)),
        )
        .route("/r/{reservation}/pay", post(payment::page::pay).merge(get(reservation::page::back)))
        .route(
            "/r/{reservation}/contact",
            post(contact::page::give_contact).merge(get(reservation::page::back)),
        )
        .route(
            "/r/{reservation}/names",
            post(contact::page::give_names).merge(get(reservation::page::back)),
        )
        .route(
            "/r/{reservation}/prices",
            post(prices::page::choose).merge(get(reservation::page::back)),
        )
        .route(
            "/r/{reservation}/more-time",
            post(more_time::page::more_time).merge(get(reservation::page::back)),
        )
        .route(
            "/r/{reservation}/cancel",
            post(reservation::page::cancel).merge(get(reservation::page::back)),
        )
        .route(
            "/r/{reservation}/refund",
            get(refunds::page::show_form).merge(post(refunds::page::refund)),
        )
        .route(
            "/r/{reservation}/card",
            post(cards::page::save_card).merge(get(cards::page::return_with_card)),
        )
        .route(
            "/r/{reservation}/seats",
            get(seat_pages::page::show_choice).merge(post(seat_pages::page::choose)),
        )
        .route("/r/{reservation}/receipt", get(reservation::page::show_receipt))
        .route(
            "/r/{reservation}/billing-address",
            get(invoices::page::show_form).merge(post(invoices::page::change_address)),
        )
        .route(
            "/r/{reservation}/wishes",
            get(wishes_page::show_form).merge(post(wishes_page::save_ranks)),
        )
        .route("/r/{reservation}/draw", get(draws::page::show_entry_proof))
        .route("/r/{reservation}/shop", get(shop_entry::enter_shop))
        .route("/draws/{draw}", get(draws::page::show_draw))
        .route("/draws/{draw}/seals", get(draws::page::get_seals))
        .route("/tickets/{ticket}", get(tickets::page::show_ticket))
        .route(
            "/tickets/{ticket}/transfer",
            get(transfers::page::show_offer).merge(post(transfers::page::change_offer)),
        )
        .route(
            "/tickets/{ticket}/accept",
            get(transfers::page::show_link).merge(post(transfers::page::accept)),
        )
        .route("/find", get(find_tickets::show_form).merge(post(find_tickets::send_links)))
        .route("/me", get(mine::show_mine))
        .route("/sign-in", get(sign_in::page::begin_sign_in))
        .route(
            "/sign-in/done",
            get(sign_in::page::finish_sign_in).merge(post(sign_in::page::redirect_posted_answer)),
        )
        .route(
            "/sign-out",
            post(sign_in::page::sign_out).merge(get(sign_in::page::show_signed_out)),
        )
        .route("/door", get(door::page::show_door))
        .route("/door-worker.js", get(door::page::get_worker))
        .route("/clock", get(server_clock::get_clock))
        .route("/assets/{file}", get(assets::get_asset))
        .route("/pictures/{file}", get(crate::pictures::api::get_public_picture))
        .route("/favicon.ico", get(assets::get_favicon))
}

fn waiting_list() -> Router<Arc<AppState>> {
    Router::new()
        .route(
            "/concerts/{concert}/waiting-list",
            get(waiting_list::page::show_entry).merge(post(waiting_list::page::enter)),
        )
        .route(
            "/concerts/{concert}/waiting-list/confirm",
            get(links::confirm).merge(post(links::confirm)),
        )
        .route(
            "/concerts/{concert}/waiting-list/leave",
            get(links::leave).merge(post(links::leave)),
        )
        .route(
            "/r/{reservation}/waiting-list",
            get(waiting_list::draw_link::enter).merge(post(waiting_list::draw_link::enter)),
        )
}
