//! The servers, the dates and the options of a tour's crowd.

use crate::crowd::parse_share;
use region_api::wire::CodeSeries;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

/// One concert, and the people who want its tickets.
#[derive(Debug, Clone)]
pub struct TourDate {
    /// Concert name.
    pub concert: String,
    /// Name and seats of each tier.
    pub tiers: Vec<(String, u64)>,
    /// The personal codes of its presale.
    pub series: CodeSeries,
    /// Number of people with a code. They have the first codes of the series.
    pub holders: u64,
    /// Number of people without one.
    pub others: u64,
}

/// Parameters of a crowd.
#[derive(Debug, Clone)]
pub struct TourSpec {
    /// The TLS port of each region, on loopback.
    pub regions: Vec<SocketAddr>,
    /// Authority of their certificates.
    pub ca_file: PathBuf,
    /// The sandbox's payment provider.
    pub provider: SocketAddr,
    /// Folder that gets one record for each date.
    pub records: PathBuf,
    /// All dates.
    pub dates: Vec<TourDate>,
    /// Length of a hold. Buyers poll about four times in it, or as often as the node asks.
    pub hold: Duration,
    /// Behaviour of the buyers.
    pub buyers: TourBuyerOptions,
}

/// Behaviour of the buyers of `tour`
#[derive(Debug, Clone, Copy, clap::Args)]
pub struct TourBuyerOptions {
    /// Buyers of `tour` who join or pay at the same time; the next arrives when one leaves or waits
    #[arg(long, value_name = "BUYERS", default_value_t = 1_500,
        value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub at_once: u32,
    /// Share of the buyers of `tour` who let their hold expire
    #[arg(long, value_name = "SHARE", default_value_t = 0.1, value_parser = parse_share)]
    pub lapse: f64,
    /// Share of the buyers of `tour` who cancel their hold
    #[arg(long, value_name = "SHARE", default_value_t = 0.05, value_parser = parse_share)]
    pub cancel: f64,
    /// Share of the buyers of `tour` who return a ticket at once
    #[arg(long, value_name = "SHARE", default_value_t = 0.02, value_parser = parse_share)]
    pub returns: f64,
    /// Share of the buyers of `tour` without tickets who enter the waiting list
    #[arg(long, value_name = "SHARE", default_value_t = 1.0, value_parser = parse_share)]
    pub list_share: f64,
    /// Mean time after which a waiting buyer of `tour` falls silent [default: buyers stay]
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    pub patience: Option<Duration>,
}
