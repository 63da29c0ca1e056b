//! The six counters of one region's slice of a pool. Each counter only grows; the numbers of held
//! and of available tickets are derived from them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{limits::REPORTED_TICKETS_MAX, tickets::Tickets};

/// Counters of one region's slice. Reports, floors and seeds have the same form.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SliceCounters {
    /// Tickets ever granted to the region.
    pub granted: Tickets,
    /// Tickets that the region ever gave back to the pool.
    pub returned: Tickets,
    /// Tickets ever put on hold.
    pub held_in: Tickets,
    /// Tickets whose hold ended without a sale.
    pub released: Tickets,
    /// Tickets whose hold ended with a sale.
    pub sold: Tickets,
    /// Sold tickets that were refunded, and so became available again.
    pub refunded: Tickets,
}

impl fmt::Debug for SliceCounters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { granted, returned, held_in, released, sold, refunded } = self;
        write!(f, "g{granted} ret{returned} in{held_in} rel{released} sold{sold} ref{refunded}")
    }
}

/// Name of a counter, which is also the name of its SQL column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CounterColumn {
    /// `granted`
    Granted,
    /// `returned`
    Returned,
    /// `held_in`
    HeldIn,
    /// `released`
    Released,
    /// `sold`
    Sold,
    /// `refunded`
    Refunded,
}

impl fmt::Display for CounterColumn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Granted => "granted",
            Self::Returned => "returned",
            Self::HeldIn => "held_in",
            Self::Released => "released",
            Self::Sold => "sold",
            Self::Refunded => "refunded",
        })
    }
}

/// A counter that is lower than it was before, or lower than its floor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CounterDecrease {
    pub column: CounterColumn,
    /// Its earlier value, or its floor.
    pub before: Tickets,
    /// Its present value.
    pub now: Tickets,
}

impl SliceCounters {
    /// Counters of a slice of which nothing was granted yet.
    pub const ZERO: Self = Self {
        granted: Tickets::ZERO,
        returned: Tickets::ZERO,
        held_in: Tickets::ZERO,
        released: Tickets::ZERO,
        sold: Tickets::ZERO,
        refunded: Tickets::ZERO,
    };

    /// First counters of a region that starts on an empty database after a write-off: of `granted`
    /// tickets `sold` stay sold, and the others count as returned.
    pub fn seed(granted: Tickets, sold: Tickets) -> Self {
        Self { granted, returned: granted - sold, held_in: sold, sold, ..Self::ZERO }
    }

    /// All counters with their names, in the order of the fields.
    pub fn columns(&self) -> [(CounterColumn, Tickets); 6] {
        [
            (CounterColumn::Granted, self.granted),
            (CounterColumn::Returned, self.returned),
            (CounterColumn::HeldIn, self.held_in),
            (CounterColumn::Released, self.released),
            (CounterColumn::Sold, self.sold),
            (CounterColumn::Refunded, self.refunded),
        ]
    }

    /// Whether every counter is within [`REPORTED_TICKETS_MAX`]. Counters from a message must pass
    /// this check before any calculation, since a sum that leaves its range panics.
    pub fn within_limits(&self) -> bool {
        self.columns().iter().all(|(_, tickets)| tickets.get() <= REPORTED_TICKETS_MAX)
    }

    /// Tickets on hold now. Zero, instead of negative, if the counters contradict each other:
    /// [`crate::invariant::invariant_row`] finds such counters.
    pub fn held(&self) -> Tickets {
        self.held_in.saturating_sub(self.released + self.sold)
    }

    /// Tickets sold and not refunded.
    pub fn sold_net(&self) -> Tickets {
        self.sold.saturating_sub(self.refunded)
    }

    /// Tickets that can be put on hold or returned: `granted - returned - held - sold + refunded`.
    /// Since `held = held_in - released - sold`, the result does not depend on `sold`.
    pub fn available(&self) -> Tickets {
        let gained = self.granted + self.released + self.refunded;
        gained.saturating_sub(self.returned + self.held_in)
    }

    /// The higher value of each counter.
    #[must_use]
    pub fn max(&self, other: &Self) -> Self {
        Self {
            granted: self.granted.max(other.granted),
            returned: self.returned.max(other.returned),
            held_in: self.held_in.max(other.held_in),
            released: self.released.max(other.released),
            sold: self.sold.max(other.sold),
            refunded: self.refunded.max(other.refunded),
        }
    }

    /// The first counter that is lower here than in `before`: earlier counters of the same slice,
    /// or its floor.
    pub fn first_decrease(&self, before: &Self) -> Option<CounterDecrease> {
        let pairs = self.columns().into_iter().zip(before.columns());
        pairs
            .map(|((column, now), (_, before))| CounterDecrease { column, before, now })
            .find(|pair| pair.now < pair.before)
    }
}
