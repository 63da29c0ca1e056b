//! The buyers' pages in a real browser with a phone's screen, with and without scripts, and
//! the operators' console on a wide one.
//!
//! Needs the Debian package `chromium-driver`. Every visited page is checked with
//! axe-core, at 320 pixels, with text at 200 % and for its size. With the variable `SCREENSHOTS` it
//! is photographed below `target/screenshots/`. With `UPDATE_PICTURES`, the pictures
//! in `docs/` are also taken again.

#![allow(clippy::unwrap_used, reason = "helpers of tests")]

mod accessibility;
mod back_office;
mod checkout;
mod codes;
mod console;
mod console_codes;
mod console_lists;
mod console_passes;
mod console_review;
mod console_seats;
mod console_shop;
mod cookie_client;
mod door;
mod draws;
mod far_back;
mod firm_order;
mod gates;
mod identity_provider;
mod invoices;
mod late_codes;
mod lost_region;
mod opening;
mod passes;
mod prices;
mod promoter;
mod purchases;
mod rare_states;
mod requests;
mod seat_choice;
mod seats;
mod second_browser;
mod seller;
mod shop;
mod sign_in;
mod sign_in_requests;
mod simulated_browser;
mod stadium_map;
mod steppers;
mod team;
mod ticket_names;
mod touts;
mod transfers;
mod waiting_list;
mod web_phone;
