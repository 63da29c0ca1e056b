//! Channels: systems that take tickets out of a pool and sell them by themselves. Their counters,
//! the rule that changes them, and the bodies of their routes.
//!
//! Invariant: a call never changes the *hall*, which is a pool's total plus the tickets that are
//! given to channels and not returned.

use std::collections::{BTreeMap, BTreeSet};

use quota_protocol::{ChannelId, ConcertId, Issuer, PoolId, QuotaCommand, Tickets};
use region_api::{InvalidField, body::Checked, wire::ConcertDefinition};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    concerts::{define_total, tier_totals},
    limits::CHANNEL_COUNTER_MAX,
    meta::ReplyMeta,
    pools::tier_seats,
};

/// The counters of one channel in one tier.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelShare {
    /// Tickets ever given to the channel.
    pub given: Tickets,
    /// Tickets ever returned by it.
    pub returned: Tickets,
    /// Most tickets that it may have at once.
    pub limit: Tickets,
}

impl ChannelShare {
    /// Tickets that the channel has sold or may sell.
    pub fn kept(&self) -> Tickets {
        self.given.saturating_sub(self.returned)
    }
}

/// The channels of one tier.
pub type ChannelShares = BTreeMap<ChannelId, ChannelShare>;

/// Tickets that all channels of a tier have sold or may sell.
pub fn kept_by(shares: &ChannelShares) -> Tickets {
    shares.values().map(ChannelShare::kept).sum()
}

/// Body of `PUT /v1/quota/{concert}/{tier}/channels/{channel}`. A counter below the stored one
/// changes nothing, so calls can be repeated and reordered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChannelRequest {
    /// New total of tickets ever given.
    #[serde(default)]
    pub given: Tickets,
    /// New total of tickets ever returned.
    #[serde(default)]
    pub returned: Tickets,
    /// New limit. Only operators may set it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<Tickets>,
}

impl Checked for ChannelRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let limit = self.limit.unwrap_or_default();
        let fields = [("given", self.given), ("returned", self.returned), ("limit", limit)];
        match fields.into_iter().find(|(_, number)| number.get() > CHANNEL_COUNTER_MAX) {
            Some((field, _)) => {
                Err(InvalidField::new(field, format!("must be at most {CHANNEL_COUNTER_MAX}")))
            }
            None => Ok(()),
        }
    }
}

/// A request for one channel and tier, as the log stores it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChannelCall {
    /// The tier.
    pub pool: PoolId,
    pub channel: ChannelId,
    /// The new counters.
    pub request: ChannelRequest,
}

/// Response of `GET` and `PUT /v1/quota/{concert}/{tier}/channels/{channel}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelReply {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// The present counters. They may be higher than those of a late call.
    #[serde(flatten)]
    pub share: ChannelShare,
}

/// Response of `GET /v1/channels`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelsPage {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// Channels that have a token at this arbiter.
    pub configured: BTreeSet<ChannelId>,
    /// After a restore: channels whose counters no operator has confirmed yet.
    pub awaited: BTreeSet<ChannelId>,
    /// One page of the tiers that have channels.
    pub tiers: BTreeMap<PoolId, ChannelShares>,
    /// `after` of the request for the next page; `None` at the end.
    pub next: Option<PoolId>,
}

/// Why a call changes nothing.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum ChannelRefused {
    /// The tier does not exist.
    #[error("there is no tier {0}")]
    NoSuchTier(PoolId),
    /// The concert is a gate.
    #[error("a gate sells nothing, so it has no channels")]
    Gate,
    /// More would be returned than was given.
    #[error("returned: must not exceed the {0} tickets that were given")]
    ReturnedTooMany(Tickets),
    /// The channel would have more than its limit.
    #[error("the channel would have {kept} tickets, but its limit is {limit}")]
    AboveLimit {
        /// Tickets that it would have.
        kept: Tickets,
        limit: Tickets,
    },
    /// The pool has too few unallocated tickets.
    #[error("{wanted} more tickets are wanted, but only {unallocated} are unallocated")]
    PoolTooSmall {
        /// Tickets that would leave the pool.
        wanted: Tickets,
        /// Tickets that can leave it.
        unallocated: Tickets,
    },
    /// The arbiters have lost grants of the pool, or their recovery has not ended.
    #[error("the arbiters need a recovery; repeat the call afterwards")]
    NeedsRecovery,
    /// The tier has seats.
    #[error(
        "a tier with seats has no channels; take the partner's seats out of sale with `ops seats \
         move`"
    )]
    Seats,
}

/// The effect of an allowed call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChannelChange {
    /// The new counters.
    pub share: ChannelShare,
    /// The new total of the pool, and of the tier in the definition.
    pub total: Tickets,
}

/// All channels, as part of the arbiters' replicated state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChannelBooks {
    /// The counters, until the concert is archived.
    pub tiers: BTreeMap<PoolId, ChannelShares>,
    /// After a restore: channels whose counters no operator has confirmed yet. The recovery cannot
    /// end before.
    pub awaited: BTreeSet<ChannelId>,
}

impl ChannelBooks {
    /// Whether there is nothing to store.
    pub fn is_empty(&self) -> bool {
        self.tiers.is_empty() && self.awaited.is_empty()
    }

    /// Whether a channel has counters in any tier, or the recovery waits for it.
    pub fn knows(&self, channel: &ChannelId) -> bool {
        self.awaited.contains(channel) || self.tiers.values().any(|it| it.contains_key(channel))
    }

    /// The counters of a channel, if an operator has given it a limit in this tier.
    pub fn share(&self, pool: &PoolId, channel: &ChannelId) -> Option<ChannelShare> {
        self.tiers.get(pool)?.get(channel).copied()
    }

    /// Tickets of a tier that channels have sold or may sell.
    pub fn kept(&self, pool: &PoolId) -> Tickets {
        self.tiers.get(pool).map(kept_by).unwrap_or_default()
    }

    /// The effect that a call would have.
    ///
    /// # Errors
    /// [`ChannelRefused`]
    pub fn check(
        &self,
        issuer: &Issuer,
        definition: &ConcertDefinition,
        ChannelCall { pool: id, channel, request }: &ChannelCall,
    ) -> Result<ChannelChange, ChannelRefused> {
        if definition.gate.is_some() {
            return Err(ChannelRefused::Gate);
        }
        if tier_seats(definition, id).is_some() {
            return Err(ChannelRefused::Seats);
        }
        let defined = tier_totals(id.concert, definition).find(|(pool, _)| pool == id);
        let (_, defined) = defined.ok_or(ChannelRefused::NoSuchTier(*id))?;

        let before = self.share(id, channel).unwrap_or_default();
        let share = ChannelShare {
            given: before.given.max(request.given),
            returned: before.returned.max(request.returned),
            limit: request.limit.unwrap_or(before.limit),
        };
        if share.returned > share.given {
            return Err(ChannelRefused::ReturnedTooMany(share.given));
        }
        let wanted = share.kept().saturating_sub(before.kept());
        // A recovery records what the channel has, which may be more than a limit lowered since.
        let is_recovering = issuer.recovering().is_some();
        if !wanted.is_zero() && !is_recovering && share.kept() > share.limit {
            return Err(ChannelRefused::AboveLimit { kept: share.kept(), limit: share.limit });
        }

        // The end of a recovery compares the total with the tickets that the regions hold.
        let pool = issuer.pools().get(id);
        let total = pool.map_or(defined, |pool| pool.total);
        let counted = pool.filter(|_| !is_recovering);
        if !wanted.is_zero() && counted.is_some_and(|pool| pool.forgotten.is_some()) {
            return Err(ChannelRefused::NeedsRecovery);
        }
        let unallocated = counted.map_or(total, |pool| pool.unallocated).min(total);
        if wanted > unallocated {
            return Err(ChannelRefused::PoolTooSmall { wanted, unallocated });
        }
        Ok(ChannelChange { share, total: total + before.kept() - share.kept() })
    }

    /// Applies a call as a whole or not at all. Returns the new counters.
    ///
    /// # Errors
    /// [`ChannelRefused`]
    pub fn apply(
        &mut self,
        issuer: &mut Issuer,
        definition: &mut ConcertDefinition,
        call: &ChannelCall,
    ) -> Result<ChannelShare, ChannelRefused> {
        let ChannelChange { share, total } = self.check(issuer, definition, call)?;
        if let Some(from) = issuer.pools().get(&call.pool).map(|pool| pool.total)
            && !issuer.correct_total_in_recovery(&call.pool, total)
        {
            issuer.apply(&QuotaCommand::SetTotal { pool: call.pool, from, to: total });
        }
        define_total(definition, &call.pool, total);
        self.tiers.entry(call.pool).or_default().insert(call.channel, share);
        Ok(share)
    }

    /// Refuses a definition that changes the total of a tier of which a channel was given tickets.
    /// It may have been written before that, and would sell these tickets again. Such a tier cannot
    /// get seats either.
    ///
    /// # Errors
    /// With the total that the definition must have.
    pub fn check_definition(
        &self,
        concert: ConcertId,
        before: &ConcertDefinition,
        new: &ConcertDefinition,
    ) -> Result<(), InvalidField> {
        let tiers = tier_totals(concert, before).zip(tier_totals(concert, new));
        for (index, ((pool, total), (_, new_total))) in tiers.enumerate() {
            if tier_seats(new, &pool).is_some() && !self.kept(&pool).is_zero() {
                let message = "channels have tickets of this tier; they must return them first";
                return Err(InvalidField::new(format!("tiers[{index}].seats"), message));
            }
            let mut shares = self.tiers.get(&pool).into_iter().flat_map(BTreeMap::values);
            if total != new_total && shares.any(|share| !share.given.is_zero()) {
                let message = format!(
                    "must stay {total}, because channels have {} more tickets of this tier; \
                     change the size of the hall with `quota total`",
                    self.kept(&pool)
                );
                return Err(InvalidField::new(format!("tiers[{index}].total"), message));
            }
        }
        Ok(())
    }

    /// Removes the counters of an archived concert.
    pub fn remove_concert(&mut self, concert: &ConcertId, definition: &ConcertDefinition) {
        for (pool, _) in tier_totals(*concert, definition) {
            self.tiers.remove(&pool);
        }
    }
}
