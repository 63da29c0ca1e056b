//! Transfers of tickets out of a region that an operator ordered.
//!
//! The region is asked to return tickets, and what it returns is granted to the region that the
//! operator named. A transfer belongs to one leader: after an election, the policy distributes the
//! tickets that were returned.

use std::collections::BTreeMap;

use quota_protocol::{Issuer, PoolId, QuotaCommand, RegionId, Tickets};

use super::channel_claims::ChannelClaims;
use crate::limits::{MANUAL_TRANSFER_MAX_MS, MANUAL_TRANSFERS_MAX};

#[derive(Clone, Debug)]
struct ManualTransfer {
    pool: PoolId,
    from: RegionId,
    /// `None`: into the pool.
    to: Option<RegionId>,
    /// The total that `from` has returned once it has complied.
    return_up_to: Tickets,
    /// Tickets that `from` has not returned yet.
    missing: Tickets,
    /// The total granted to `to` once it has everything returned so far.
    grant_up_to: Option<Tickets>,
    expires_at_ms: u64,
}

#[derive(Debug, Default)]
pub(super) struct ManualTransfers {
    transfers: Vec<ManualTransfer>,
    /// Transfers into the pool that channels wait for.
    pub(super) claims: ChannelClaims,
}

impl ManualTransfers {
    /// `returned`: the total that `from` has returned until now.
    pub(super) fn begin(
        &mut self,
        now_ms: u64,
        pool: PoolId,
        (from, to): (RegionId, Option<RegionId>),
        returned: Tickets,
        tickets: Tickets,
    ) {
        if self.transfers.len() >= MANUAL_TRANSFERS_MAX {
            self.transfers.remove(0);
        }
        self.transfers.push(ManualTransfer {
            pool,
            from,
            to,
            return_up_to: returned + tickets,
            missing: tickets,
            grant_up_to: None,
            expires_at_ms: now_ms + MANUAL_TRANSFER_MAX_MS,
        });
    }

    /// The pools of all unfinished transfers.
    pub(super) fn pools(&self) -> impl Iterator<Item = PoolId> {
        self.transfers.iter().map(|transfer| transfer.pool).chain(self.claims.pools())
    }

    /// The highest total of returns that transfers request from a region.
    pub(super) fn requested_return(&self, region: &RegionId, pool: &PoolId) -> Tickets {
        let transfers = self.transfers.iter();
        let of_region =
            transfers.filter(|transfer| transfer.pool == *pool && transfer.from == *region);
        let claimed = self.claims.requested_return(region, pool);
        of_region.map(|transfer| transfer.return_up_to).fold(claimed, Tickets::max)
    }

    /// Assigns returned tickets to the transfers that requested them, oldest first.
    pub(super) fn note_returned(
        &mut self,
        issuer: &Issuer,
        region: &RegionId,
        pool: &PoolId,
        tickets: Tickets,
    ) {
        let mut unassigned = tickets;
        let transfers = self.transfers.iter_mut();
        for transfer in transfers.filter(|one| one.pool == *pool && one.from == *region) {
            let part = unassigned.min(transfer.missing);
            unassigned -= part;
            transfer.missing -= part;
            if let Some(to) = transfer.to {
                let granted = issuer.slice(&to, pool).granted;
                let base = transfer.grant_up_to.unwrap_or(granted).max(granted);
                transfer.grant_up_to = Some(base + part);
            }
        }
    }

    /// Removes finished transfers and returns the grants that the others wait for. Grants are
    /// proposed again until they are applied.
    pub(super) fn grants(&mut self, issuer: &Issuer, now_ms: u64) -> Vec<QuotaCommand> {
        self.claims.remove_ended(issuer, now_ms);
        self.transfers.retain(|transfer| {
            let granted = transfer.to.map(|to| issuer.slice(&to, &transfer.pool).granted);
            let granted = granted.unwrap_or_default();
            let arrived = transfer.grant_up_to.is_none_or(|target| granted >= target);
            now_ms < transfer.expires_at_ms && !(transfer.missing.is_zero() && arrived)
        });
        let command = |((region, pool), granted)| {
            let epoch = issuer.current_registration(&region).epoch;
            QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats: None }
        };
        self.outstanding_grants(issuer).into_iter().map(command).collect()
    }

    /// Tickets in the pool that are reserved for transfers. The policy must not grant them.
    pub(super) fn reserved(&self, issuer: &Issuer, pool: &PoolId) -> Tickets {
        let grants = self.outstanding_grants(issuer).into_iter().filter(|((_, of), _)| of == pool);
        let owed =
            grants.map(|((region, pool), up_to)| up_to - issuer.slice(&region, &pool).granted);
        owed.sum::<Tickets>() + self.claims.reserved(pool)
    }

    /// Totals that regions should have been granted and have not. A region without a database can
    /// take no grant, so nothing is reserved for it.
    fn outstanding_grants(&self, issuer: &Issuer) -> BTreeMap<(RegionId, PoolId), Tickets> {
        let mut grants = BTreeMap::new();
        for transfer in &self.transfers {
            if let (Some(region), Some(granted)) = (transfer.to, transfer.grant_up_to) {
                let target = grants.entry((region, transfer.pool)).or_insert(granted);
                *target = granted.max(*target);
            }
        }
        grants.retain(|(region, pool), granted| {
            let has_database = issuer.current_registration(region).identity.is_some();
            has_database && issuer.slice(region, pool).granted < *granted
        });
        grants
    }
}
