//! Types that all HTTP interfaces share: problems, checked request bodies, names, instants, money.
//!
//! Pure: no I/O, no clock, no randomness.

#![warn(missing_docs)]

pub mod body;
pub mod clock_times;
pub mod limits;
pub mod money;
pub mod names;
pub mod problem;
pub mod product_numbers;
pub mod search_text;
pub mod seats;
pub mod title;
pub mod typed_time;
pub mod units;
pub mod venue_zone;

pub use body::{BodyError, Checked, InvalidField};
pub use names::{ConcertName, NameError, RegionName, TierName};
pub use problem::{Code, Problem, SideEffects};
pub use search_text::SearchText;
pub use seats::{SeatRun, SeatSet};
pub use title::TitleText;
pub use typed_time::TypedTime;
pub use units::{Currency, Money, Timestamp};
pub use venue_zone::VenueZone;
