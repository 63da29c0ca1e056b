//! The main screen of the console as figures and words: `GET /v1/overview`, for one concert with
//! `?concert=NAME`. The page and the terminal show this and compute nothing themselves.
//!
//! Ages are by the leader's clock. Sums contain only regions that report, except sold tickets.
//! Lists have a fixed greatest length, except that of the regions.

use quota_protocol::{ConcertId, RegionId};
use region_api::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{draws::DrawFigures, meta::ReplyMeta, quota::TicketPlace};

/// The sale in all regions: of all concerts on sale, or of one concert in any state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SalesOverview {
    /// The answering arbiter, and the present time.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// The title of the only concert, or how many are on sale.
    pub subject: String,
    /// Whether anything moves.
    pub activity: SalesActivity,
    /// The same in words.
    pub headline: String,
    /// Age of the oldest report in the sums. `None` if no region reports.
    pub age_ms: Option<u64>,
    /// Tickets sold per second in the last ten seconds.
    pub sold_per_s: f64,
    /// Time since the latest sale, if this arbiter has seen one.
    pub last_sale_age_ms: Option<u64>,
    /// Sales of the last two hours at most.
    pub history: SalesCurve,
    /// Things to know, urgent ones first.
    pub alarms: Vec<ConsoleAlarm>,
    /// All tickets.
    pub stock: StockFigures,
    /// Buyers in all regions that report.
    pub buyers: BuyerFigures,
    /// Calls to the payment provider, for all concerts.
    pub provider: ProviderBudget,
    /// All regions, sorted by name.
    pub regions: Vec<RegionFigures>,
    /// The largest moves of tickets in the last minute, largest first.
    pub moves: Vec<TicketFlow>,
    /// Number of concerts that the figures are about.
    pub concert_count: u64,
    /// The busiest of them, busiest first.
    pub concerts: Vec<ConcertFigures>,
    /// The next concert to go on sale, among those whose tickets are distributed already.
    pub next_opening: Option<NextOpening>,
    /// The draws of these concerts, and those whose entry is open before their sale. The earliest
    /// unfinished one comes first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub draws: Vec<DrawFigures>,
    /// The gates with the longest queues. They are not among `concerts`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gates: Vec<GateFigures>,
    /// Whether the figures are only about gates. Tickets are then places, and those on hold are
    /// visitors. Otherwise the numbers of tickets leave gates out.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub only_gates: bool,
    /// Tickets that channels have sold or may sell. They are not part of `stock`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_channels: Option<u64>,
    /// Whether no ticket is free, but unpaid ones may come back.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all_on_hold: bool,
    /// While all are on hold: when the last hold ends, if each region with holds has reported it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_hold_until: Option<Timestamp>,
    /// The zone for times on the screen: that of the concerts if they have one in common, or else
    /// the shop's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<region_api::VenueZone>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GateFigures {
    /// Its name.
    pub concert: ConcertId,
    pub title: String,
    /// Whether an operator has paused it.
    pub paused: bool,
    /// The shop behind it.
    pub shop_url: String,
    /// Most visitors at once.
    pub capacity: u64,
    /// Most visits that begin in a minute.
    pub admit_per_min: u32,
    /// Visits under way, by the latest report of each region.
    pub visitors: u64,
    /// People who wait. A region reports only its longest queues.
    pub waiting: u64,
}

/// The answer to "is anything moving?".
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SalesActivity {
    /// Tickets were sold in the last seconds, or gates have visitors.
    Selling,
    /// Buyers wait for tickets that are free or mostly unpaid, and nothing has sold for too long.
    Stalled,
    /// Operators have paused all sales.
    Paused,
    /// Every ticket is sold.
    SoldOut,
    /// No sales, and none are due.
    Idle,
    /// No region reports.
    Unknown,
}

/// Sales over time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalesCurve {
    /// Length of an interval.
    pub step_ms: u64,
    /// Tickets sold in each interval, oldest first. Empty without sales.
    pub sold: Vec<u64>,
    /// The most tickets that were sold within ten seconds.
    #[serde(default)]
    pub most_in_10_s: u64,
}

/// Something that an operator should know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConsoleAlarm {
    /// Whether a person must act now.
    pub is_urgent: bool,
    /// The event. Alerts recognize it by its words before the first `in`, `for` or number, so
    /// places and figures come last.
    pub heading: String,
    /// Its consequences for buyers.
    pub meaning: String,
    pub next_step: String,
    /// The command of the next step.
    pub command: Option<String>,
}

/// Tickets by state. The last four add up to the total.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StockFigures {
    /// All tickets.
    pub total: u64,
    /// Sold and not refunded.
    pub sold: u64,
    /// On hold.
    pub held: u64,
    /// Free in regions that report, or in no region.
    pub free: u64,
    /// In silent regions: sold, on hold or free.
    pub not_known: u64,
}

/// Buyers who wait or pay.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BuyerFigures {
    /// Buyers without a decision.
    pub waiting: u64,
    /// Buyers with tickets on hold. Known only for all concerts together.
    pub paying: Option<CountBounds>,
    /// Estimated wait of a buyer in the middle of a queue. `None` while no queue advances.
    pub typical_wait_ms: Option<u64>,
    /// How long the first buyer has waited.
    pub longest_wait_ms: u64,
    /// Joins refused per second because of overload, for all concerts.
    pub refused_per_s: f64,
}

/// Use of the payment provider.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ProviderBudget {
    /// Calls per second that it accepts, if a limit is configured.
    pub limit_per_s: Option<u32>,
    /// Calls per second lately.
    pub calls_per_s: f64,
    /// Failed ones among them.
    pub failed_per_s: f64,
    /// Calls that wait because of the limit.
    pub waiting_calls: u64,
}

/// A number that may be known only within bounds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CountBounds {
    /// The lower bound.
    pub at_least: u64,
    /// The upper bound; equal to the lower one if the number is known.
    pub at_most: u64,
}

impl CountBounds {
    /// A number that is known.
    pub fn exactly(number: u64) -> Self {
        Self { at_least: number, at_most: number }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RegionFigures {
    /// Its name.
    pub region: RegionId,
    /// Whether it works.
    pub health: RegionCondition,
    /// The same in words, with the age of its figures.
    pub health_text: String,
    /// Age of its latest report. `None` if it has not reported to this leader.
    pub age_ms: Option<u64>,
    /// Free tickets.
    pub free: CountBounds,
    /// Tickets on hold.
    pub held: CountBounds,
    /// Tickets sold and not refunded.
    pub sold: CountBounds,
    /// Buyers who waited at the time of its latest report.
    pub waiting: Option<u64>,
    /// Tickets sold per second. `None` if it is silent.
    pub sold_per_s: Option<f64>,
    /// Tickets that it received in the last minute.
    pub received: u64,
    /// Tickets that it returned in the last minute.
    pub returned: u64,
}

/// Whether a region works.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RegionCondition {
    /// The region reports, and names no fault.
    Healthy,
    /// The same, but an operator drains it.
    Draining,
    /// The region reports a fault.
    Impaired,
    /// The region has not reported for too long.
    Silent,
    /// The region has never registered.
    NotStarted,
    /// An operator has given the region up.
    WrittenOff,
}

/// Tickets that moved from one place to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketFlow {
    /// A region, or the pool.
    pub from: TicketPlace,
    /// A region, or the pool.
    pub to: TicketPlace,
    /// Number of tickets.
    pub tickets: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ConcertFigures {
    /// Its name.
    pub concert: ConcertId,
    pub title: String,
    /// Whether an operator has paused its sale.
    pub paused: bool,
    /// All tickets.
    pub total: u64,
    /// Tickets known to be sold.
    pub sold: u64,
    /// Buyers without a decision. A region reports only its longest queues.
    pub waiting: u64,
    /// Tickets sold per second.
    pub sold_per_s: f64,
}

/// A sale that has not opened yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextOpening {
    pub concert: ConcertId,
    pub title: String,
    /// When its sale opens.
    pub at: Timestamp,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<region_api::VenueZone>,
}
