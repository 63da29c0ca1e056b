//! The requests about concerts that `ops concert` shares with the demo.

mod requests;
pub mod save;

pub use requests::{fetch_orders, send_picture};
