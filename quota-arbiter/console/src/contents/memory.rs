//! The state of the console.

use std::{collections::BTreeMap, sync::Arc, time::Instant};

use arbiter_api::taken_seats::TakenSeats;
use arbiter_common::region_questions::RegionQuestions;
use quota_protocol::ConcertId;
use region_api::wire::OrderHistory;

use super::{
    concert_index::ConcertIndex, demand_table::DemandTable, export_pages, file_thread, plan_check,
    reported_checks, sale_facts,
};

/// By concert and person: when "Live" last asked for the demand, and the latest answer.
type WatchedDemands = BTreeMap<(ConcertId, String), (Instant, Option<DemandTable>)>;

/// The open questions, reported results and caches of the pages. A restart loses them.
#[derive(Default)]
pub struct ConsoleMemory {
    pub searches: RegionQuestions<String, Vec<OrderHistory>>,
    pub taken_seats: RegionQuestions<ConcertId, TakenSeats>,
    pub exports: export_pages::ExportPages,
    pub(crate) file_thread: file_thread::FileThread,
    pub checks: reported_checks::ReportedChecks,
    pub(crate) plans: plan_check::ReportedPlans,
    pub(crate) concert_index: Arc<tokio::sync::Mutex<ConcertIndex>>,
    pub(crate) demands: parking_lot::Mutex<WatchedDemands>,
    /// The latest facts about all concerts on sale, and when they were read.
    pub(crate) whole_sale: tokio::sync::Mutex<Option<(Instant, Arc<sale_facts::SaleFacts>)>>,
}
