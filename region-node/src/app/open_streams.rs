//! Limits the open event streams of each reservation, of each buyer and of the node.

use crate::limits;
use axum::body::Body;
use futures::StreamExt;
use parking_lot::Mutex;
use region_api::{ReservationId, UserHash};
use std::collections::HashMap;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// The open event streams of a node.
pub struct EventStreams {
    total_max: usize,
    pub(crate) open: Mutex<OpenStreams>,
}

#[derive(Default)]
pub(crate) struct OpenStreams {
    total: usize,
    next_number: u64,
    /// Streams of each buyer, oldest first.
    by_buyer: HashMap<UserHash, Vec<OpenStream>>,
}

struct OpenStream {
    number: u64,
    reservation: ReservationId,
    replaced: CancellationToken,
}

impl EventStreams {
    /// `total_max`: open streams of this node.
    pub fn new(total_max: usize) -> Arc<Self> {
        Arc::new(Self { total_max, open: Mutex::default() })
    }

    /// Registers a stream for this reservation. `None` if the node has reached its limit.
    pub(crate) fn open(self: &Arc<Self>, reservation: &ReservationId) -> Option<EventStreamPermit> {
        let mut open = self.open.lock();
        let streams = open.by_buyer.get(&reservation.user).map_or(&[][..], Vec::as_slice);
        let same = |stream: &OpenStream| stream.reservation == *reservation;
        let of_reservation = streams.iter().filter(|stream| same(stream)).count();
        let replaced = if of_reservation >= limits::EVENT_STREAMS_PER_RESERVATION_MAX {
            streams.iter().find(|stream| same(stream))
        } else if streams.len() >= limits::EVENT_STREAMS_PER_BUYER_MAX {
            streams.first()
        } else {
            None
        };
        if let Some(stream) = replaced {
            stream.replaced.cancel();
            let number = stream.number;
            open.remove(reservation.user, number);
        }
        if open.total >= self.total_max {
            return None;
        }
        open.total += 1;
        open.next_number += 1;
        let (number, replaced) = (open.next_number, CancellationToken::new());
        let stream =
            OpenStream { number, reservation: reservation.clone(), replaced: replaced.clone() };
        open.by_buyer.entry(reservation.user).or_default().push(stream);
        Some(EventStreamPermit { streams: self.clone(), buyer: reservation.user, number, replaced })
    }
}

impl OpenStreams {
    fn remove(&mut self, buyer: UserHash, number: u64) {
        let Some(streams) = self.by_buyer.get_mut(&buyer) else { return };
        let Some(at) = streams.iter().position(|stream| stream.number == number) else { return };
        streams.remove(at);
        self.total -= 1;
        if streams.is_empty() {
            self.by_buyer.remove(&buyer);
        }
    }
}

/// Registration of an open stream. Dropping it removes the stream.
pub(crate) struct EventStreamPermit {
    streams: Arc<EventStreams>,
    buyer: UserHash,
    number: u64,
    replaced: CancellationToken,
}

impl EventStreamPermit {
    /// Ties the permit to a response body, which ends early if another stream replaces this one.
    pub(crate) fn attach(self, body: Body) -> Body {
        let replaced = async move {
            let permit = self;
            permit.replaced.cancelled().await;
        };
        Body::from_stream(body.into_data_stream().take_until(Box::pin(replaced)))
    }
}

impl Drop for EventStreamPermit {
    fn drop(&mut self) {
        self.streams.open.lock().remove(self.buyer, self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::{ConcertName, Entry, RegionName};

    fn reservation(buyer: u8, sequence: u64) -> ReservationId {
        ReservationId {
            region: RegionName::new("east").unwrap(),
            concert: ConcertName::new("demo").unwrap(),
            entry: Entry::new(0, 1, sequence).unwrap(),
            arrival_ms: 1,
            user: UserHash([buyer; 16]),
            quantity: 1,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
            identity: None,
        }
    }

    fn ended(permits: &[EventStreamPermit]) -> Vec<usize> {
        (0..permits.len()).filter(|at| permits[*at].replaced.is_cancelled()).collect()
    }

    #[test]
    fn a_third_stream_of_a_reservation_ends_the_first() {
        let streams = EventStreams::new(100);
        let open = |sequence| streams.open(&reservation(7, sequence)).unwrap();
        let permits = [open(1), open(2), open(1), open(1)];
        assert_eq!(ended(&permits), [0]);
        assert_eq!(streams.open.lock().total, 3);
        drop(permits);
        assert!(streams.open.lock().total == 0 && streams.open.lock().by_buyer.is_empty());
    }

    #[test]
    fn a_buyer_s_streams_are_bounded_over_all_reservations() {
        let streams = EventStreams::new(100);
        let permits: Vec<_> =
            (1..=10).map(|number| streams.open(&reservation(7, number)).unwrap()).collect();
        assert_eq!(ended(&permits), [0, 1, 2, 3]);
        assert!(streams.open(&reservation(8, 1)).is_some());
    }

    #[test]
    fn a_full_node_refuses_new_streams_and_still_replaces_old_ones() {
        let streams = EventStreams::new(2);
        let _permits = [1, 1].map(|number| streams.open(&reservation(7, number)).unwrap());
        assert!(streams.open(&reservation(8, 1)).is_none());
        assert!(streams.open(&reservation(7, 1)).is_some());
    }
}
