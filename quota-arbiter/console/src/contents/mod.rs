//! The contents of the operators' console: the facts of a sale, its alarms and the checks before
//! it, in figures and words. The pages that show them are in the other folders.

mod access_checks;
mod alarms;
mod bot_check;
pub(crate) mod charts;
pub(crate) mod concert_index;
pub(crate) mod concert_state;
pub(crate) mod demand_table;
mod draw_alarms;
mod draw_checks;
pub(crate) mod draw_facts;
pub(crate) mod export_pages;
mod file_thread;
mod font_check;
pub(crate) mod gate_facts;
pub(crate) mod layout;
pub(crate) mod memory;
pub(crate) mod plan_check;
mod promoter_checks;
pub(crate) mod readiness;
mod refund_check;
mod region_facts;
pub(crate) mod reported_checks;
pub(crate) mod sale_facts;
pub(crate) mod sales_overview;
pub(crate) mod seat_chart;
