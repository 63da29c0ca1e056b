//! The demo concerts, and the requests that they share with `ops concert`.

mod demo;
pub mod demo_hall;
mod requests;
pub mod save;

pub use demo::ensure_demo;
pub(crate) use demo::fetch_open_demo_draw;
pub use requests::{fetch_orders, send_picture};
