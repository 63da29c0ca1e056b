//! Formats of bodies, ids, tokens and keys, which clients and stored data rely on.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod bodies;
mod catalogue;
mod code_limits;
mod code_series_rules;
mod common;
mod draws;
mod formats;
mod gates;
mod keys;
mod ledger_pages;
mod legacy_keys;
mod legacy_tickets;
mod master_keys;
mod money;
mod order_numbers;
mod passes;
mod personal_codes;
mod requests;
mod seat_drawings;
mod seats;
mod setting_changes;
mod settings;
mod shop_settings;
mod tokens;
mod translations;
mod values;
