//! Judges the seats of a run: no seat twice, no order apart, and no buyer rejected too early. A run
//! has at most one pool with seats.

use std::collections::BTreeMap;

use quota_protocol::{
    Holder, Issuer, OrderId, RegionId, SeatRun, SeatSet, Tickets, issuer::Pool, sold_out,
};

#[derive(Debug, Default)]
pub(crate) struct SeatAuditor {
    /// Seats of the orders that are sold and not refunded, in all databases that ever existed.
    orders: BTreeMap<(RegionId, OrderId), SeatRun>,
    /// The seats of all these orders.
    sold: SeatSet,
    /// The same with refunded ones.
    ever_sold: SeatSet,
}

impl SeatAuditor {
    /// Records the committed sale of an order of the pool with seats.
    pub(crate) fn note_sale(
        &mut self,
        database: &Holder,
        id: OrderId,
        tickets: Tickets,
    ) -> Result<(), String> {
        let run = database.order_seats().get(&id).copied();
        let Some(run) = run.filter(|run| Tickets::from_u32(run.length) == tickets) else {
            return Err(format!("order {id} has {run:?} for {tickets} tickets"));
        };
        if !self.sold.is_disjoint(&run.into()) {
            return Err(format!("order {id} has {run:?}, of which a seat is sold already"));
        }
        self.orders.insert((database.region(), id), run);
        self.sold.insert(run);
        self.ever_sold.insert(run);
        Ok(())
    }

    pub(crate) fn note_refund(&mut self, region: RegionId, id: OrderId) {
        if let Some(run) = self.orders.remove(&(region, id)) {
            self.sold.remove(run);
        }
    }

    /// The seats that a region has sold and not refunded.
    pub(crate) fn sold_by(&self, region: RegionId) -> SeatSet {
        self.orders
            .iter()
            .filter(|((seller, _), _)| *seller == region)
            .map(|(_, run)| *run)
            .collect()
    }

    /// Checks that the arbiters do not reject an order that fits seats which were never sold.
    pub(crate) fn check_longest_run(&self, issuer: &Issuer, pool: &Pool) -> Result<(), String> {
        let Some((named, seats)) = sold_out::longest_run(issuer, pool).zip(pool.seats.as_ref())
        else {
            return Ok(());
        };
        let unsold = seats.all.difference(&self.ever_sold);
        if unsold.longest_run() > named {
            return Err(format!("the longest run is said to be {named}, but {unsold} are unsold"));
        }
        Ok(())
    }

    /// Checks at rest that each seat is sold, or else free in exactly one place.
    pub(crate) fn check_at_rest(&self, pool: &Pool, free: &[&SeatSet]) -> Result<(), String> {
        let Some(seats) = &pool.seats else { return Ok(()) };
        let places = || [&self.sold, &seats.unallocated].into_iter().chain(free.iter().copied());
        let found: SeatSet = places().flat_map(SeatSet::runs).copied().collect();
        if found != seats.all || places().map(SeatSet::count).sum::<u64>() != seats.all.count() {
            let places: Vec<_> = places().collect();
            return Err(format!("{} are not divided into {places:?}", seats.all));
        }
        Ok(())
    }
}
