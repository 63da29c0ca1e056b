//! The demo concerts.

mod demo;
pub mod demo_hall;

pub use demo::ensure_demo;
pub(crate) use demo::fetch_open_demo_draw;
