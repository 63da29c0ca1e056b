//! The sales that a log entry reports, for the console's history.

use std::collections::BTreeMap;

use quota_protocol::{ConcertId, Issuer, PoolId, QuotaCommand, RegionId};
use region_api::wire::AccessCode;

/// Tickets that a region has sold since its previous report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SoldTickets {
    /// When the entry was proposed, in milliseconds since 1970.
    pub at_ms: u64,
    pub region: RegionId,
    pub concert: ConcertId,
    /// The number of tickets.
    pub tickets: u64,
}

/// Sold tickets of the slices whose floors some commands may raise, before these are applied.
pub(super) struct SoldBefore(BTreeMap<(RegionId, PoolId), u64>);

impl SoldBefore {
    pub(super) fn of(issuer: &Issuer, commands: &[QuotaCommand]) -> Self {
        let updates = commands.iter().flat_map(|command| match command {
            QuotaCommand::RaiseFloors { updates } => &updates[..],
            _ => &[],
        });
        let sold = updates.filter_map(|update| {
            let sold = issuer.slice(&update.region, &update.pool).floor.sold;
            let is_ticket = !AccessCode::is_limit_name(update.pool.tier.as_str());
            (is_ticket && sold < update.counters.sold)
                .then(|| ((update.region, update.pool), sold.get()))
        });
        Self(sold.collect())
    }

    /// The sales that the issuer has accepted meanwhile.
    pub(super) fn compare(self, issuer: &Issuer, at_ms: u64) -> Vec<SoldTickets> {
        let sales = self.0.into_iter().map(|((region, pool), before)| {
            let tickets = issuer.slice(&region, &pool).floor.sold.get().saturating_sub(before);
            SoldTickets { at_ms, region, concert: pool.concert, tickets }
        });
        sales.filter(|sale| sale.tickets > 0).collect()
    }
}
