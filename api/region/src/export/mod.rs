//! The export of a concert for its accountant: the pages that each region gives, and the CSV file
//! that the command and the console make of them.

mod cells;
mod file;
mod page;
mod period;
pub mod waiting_list;

pub use crate::wire::exported_state::ExportedState;
pub use cells::CsvDialect;
pub use file::{ExportFile, MissedWriteOff};
pub use page::{
    ExportCursor, ExportKind, ExportPage, ExportQuery, ExportedInvoice, ExportedListEntry,
    ExportedTicket, TicketMoney,
};
pub use period::InvoicePeriod;
