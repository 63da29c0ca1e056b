//! `alerts`: sends the urgent findings of `status` to people who are not looking.
//!
//! The sender is a process of its own, and needs no database, arbiter or free disk, because it
//! reports their faults. The heartbeat covers its own death and that of its machine.

mod channels;
mod command;
mod limits;
mod settings;
mod tracker;
mod webhook_format;

pub use command::{AlertsArgs, lacks_watcher, run};
pub use settings::{AlertMailSettings, AlertSettings};
pub use webhook_format::WebhookFormat;
