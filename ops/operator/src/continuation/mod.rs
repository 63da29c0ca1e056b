//! `ops region continue`: continues a region on a restored database.

mod command;
mod later_payments;
mod losses;
mod paused_sales;
mod seat_history;

pub(crate) use command::{ContinueArgs, run};
