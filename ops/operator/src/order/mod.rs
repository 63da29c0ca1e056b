//! `ops order` and `ops ticket void`: find a paid order in any region, and help its buyer.

mod changes;
mod command;
mod list;
mod other_seats;
mod show;

pub(crate) use changes::{VoidTicketArgs, void_tickets};
pub use command::OrderArgs;
pub use command::run;
pub(crate) use list::find_concert;
