//! Seat maps: what the numbers of a [`crate::SeatSet`] mean in a hall.
//!
//! A map never changes, and its id is the SHA-256 of its JSON. Only pages, documents and operators
//! need it: the quota protocol and the allocator work with numbers alone.

mod drawing;
mod id;
mod list;
mod map;
mod name_words;
mod plan;
mod ticket_seat;

pub use drawing::SketchParts;
pub use drawing::{HallSketch, MapProjection, PictureArea};
pub use id::{SeatMapId, SeatMapIdError};
pub use list::{HallName, ListedSeatMap, SeatMapList};
pub use map::{Seat, SeatMap, SeatMapSummary};
pub use name_words::SeatNamePart;
pub use plan::{MapPoint, SeatBlock, SeatCategory, SeatNames, SeatPlan, WheelchairSpace};
pub use ticket_seat::TicketSeat;
