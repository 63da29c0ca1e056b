//! Tests of a real region node over HTTP: what each request is answered, invalid input, attackers,
//! clock jumps, outages and forwarding between regions. Every test starts its own region.

mod access;
mod attacks;
mod bad_input;
mod cancelled_concert;
mod clocks;
mod cluster;
mod concerts;
mod connections;
mod copied_tickets;
mod endpoints;
mod events;
mod first_steps;
mod fixtures;
mod forwarding;
mod headers;
mod identity;
mod joins;
mod key_ring;
mod lost_entries;
mod mails;
mod more_time;
mod openapi;
mod operators;
mod other_regions;
mod outages;
mod paused_sales;
mod refunds;
mod reopened_sales;
mod repeated_requests;
mod secrets;
mod sessions;
mod tls;
mod traces;
mod webhooks;
