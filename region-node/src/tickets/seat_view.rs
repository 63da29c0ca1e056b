//! A buyer's seats on the pages: their names, and the small map that marks them. Pure.

use documents::seat_texts::SeatTexts;
use documents::texts::{HtmlText, PageLanguage};
use region_api::seat_map::{HallSketch, PictureArea};
use region_api::wire::Reservation;
use region_api::{SeatMap, SeatSet, TicketSeat};
use uuid::Uuid;

/// Smallest width of a marked seat, in units of the sketch. A stadium's seats are narrower.
const MARK_WIDTH_MIN: u32 = 7;
/// Smallest distance of the ring from the marked seats, so that the eye finds it in a stadium.
const RING_DISTANCE_MIN: i32 = 13;

/// The seats of an order's tickets in their hall.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SeatsInHall<'a> {
    pub(crate) map: &'a SeatMap,
    /// The seat of each ticket that the page shows.
    pub(crate) numbers: &'a [u32],
}

/// The content of `seat-map.html`.
pub(crate) struct SeatPicture<'a> {
    pub(crate) hall: &'a HallSketch,
    /// A path with the buyer's seats.
    pub(crate) marks: String,
    pub(crate) mark_width: u32,
    pub(crate) ring: PictureArea,
    pub(crate) ring_radius: i32,
    /// For people who do not see the picture.
    pub(crate) label: HtmlText,
}

impl<'a> SeatsInHall<'a> {
    /// `None` for a concert without a map, and for tickets without seats.
    pub(crate) fn new(map: Option<&'a SeatMap>, numbers: &'a [u32]) -> Option<Self> {
        (!numbers.is_empty()).then_some(Self { map: map?, numbers })
    }

    /// Marks seats with their companions. `seats` has one item for each ticket, which is `None` if
    /// the buyer does not have it any more. `None` without a mark, and without coordinates.
    pub(crate) fn draw<'s>(
        self,
        language: &PageLanguage,
        seats: impl Iterator<Item = Option<&'s TicketSeat>>,
    ) -> Option<SeatPicture<'a>> {
        let hall = self.map.sketch()?;
        let kept = self.numbers.iter().zip(seats).filter_map(|(&number, it)| Some((number, it?)));
        let (numbers, seats): (Vec<u32>, Vec<&TicketSeat>) = kept.unzip();
        let mut marked: SeatSet = numbers.into_iter().collect();
        if seats.iter().any(|seat| seat.admits.is_some()) {
            marked = marked.union(&self.map.companions_of(&marked));
        }

        let projection = &hall.projection;
        let PictureArea { x, y, width, height } = projection.bounds(self.map, &marked)?;
        // In a small hall the ring passes between two seats.
        let gap = (projection.seat_width as i32 * 2 / 3).max(RING_DISTANCE_MIN);
        let (width, height) = (width + 2 * gap, height + 2 * gap);
        let names = SeatTexts::new(language, seats)?.names.without_tags();
        Some(SeatPicture {
            hall,
            marks: projection.dots(self.map, &marked),
            mark_width: projection.seat_width.max(MARK_WIDTH_MIN),
            ring: PictureArea { x: x - gap, y: y - gap, width, height },
            ring_radius: gap,
            label: language.fill("seat-map-label", [("seats", names.into())]),
        })
    }
}

/// Names the seats of an order, without those of the refunded tickets and of `given_away`.
pub(crate) fn name_kept_seats(
    language: &PageLanguage,
    order: &Reservation,
    given_away: &[Uuid],
) -> Option<HtmlText> {
    let is_gone = |id: &Uuid| order.refunded_tickets.contains(id) || given_away.contains(id);
    let seats = order.seats.iter().enumerate();
    let kept = seats.filter(|(index, _)| !order.tickets.get(*index).is_some_and(is_gone));
    Some(SeatTexts::new(language, kept.map(|(_, seat)| seat))?.names)
}
