//! The state of the console.

use std::{sync::Arc, time::Instant};

use super::{node_reports, order_search, plan_check, reported_checks, sale_facts};

/// Everything that reaches the console beside the log and the heartbeats. Only in memory.
#[derive(Default)]
pub struct ConsoleInbox {
    pub(crate) nodes: node_reports::NodeReports,
    pub(crate) searches: order_search::OrderSearches,
    pub(crate) checks: reported_checks::ReportedChecks,
    pub(crate) plans: plan_check::ReportedPlans,
    /// The latest facts about all concerts on sale, and when they were read.
    pub(crate) whole_sale: tokio::sync::Mutex<Option<(Instant, Arc<sale_facts::SaleFacts>)>>,
}
