//! How an operator's new total changes a pool and its definition. Usually both get that total.
//!
//! A gate's pool is only raised here, because its places may all be in use. The leader lowers it
//! as visits end. In a tier with channels, operators count the channels' tickets too.

use quota_protocol::{PoolId, QuotaCommand, Tickets};
use region_api::wire::ConcertDefinition;
use thiserror::Error;

use crate::{SetTotalRequest, pools::tier_seats};

/// The effect of `PUT /v1/quota/{concert}/{tier}/total`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TotalChange {
    /// The command for the issuer, which may still refuse it.
    pub command: QuotaCommand,
    /// The total of the tier in the definition, if the issuer accepts the command.
    pub defined: Tickets,
}

/// Why a total cannot be set.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum TotalRefused {
    /// A gate would have no place.
    #[error("to: must be at least 1 for a gate; pause it to admit nobody")]
    EmptyGate,
    /// `from` is not the hall.
    #[error(
        "the tier has {hall} tickets, including {kept} in channels; `from` and `to` must count \
         these too"
    )]
    OtherHall {
        /// All tickets of the tier.
        hall: Tickets,
        /// Those of channels.
        kept: Tickets,
    },
    /// `to` is below the tickets of channels.
    #[error("channels have {0} tickets of this tier; they must return some first")]
    InChannels(Tickets),
    /// The tier has seats.
    #[error("the total of this tier is the number of its seats; change them with `ops seats move`")]
    Seats,
}

/// The total of a pool after its tier was defined with another one.
pub fn pool_total(definition: &ConcertDefinition, present: Tickets, defined: Tickets) -> Tickets {
    if definition.gate.is_some() { present.max(defined) } else { defined }
}

/// The effect of a request on a pool with the total `present`. `kept` are the tickets of channels.
///
/// # Errors
/// [`TotalRefused`]
pub fn change_total(
    definition: Option<&ConcertDefinition>,
    (pool, present): (PoolId, Tickets),
    kept: Tickets,
    SetTotalRequest { from, to }: SetTotalRequest,
) -> Result<TotalChange, TotalRefused> {
    let change = |from, to, defined| {
        Ok(TotalChange { command: QuotaCommand::SetTotal { pool, from, to }, defined })
    };
    if definition.is_some_and(|definition| tier_seats(definition, &pool).is_some()) {
        return Err(TotalRefused::Seats);
    }
    if let Some(capacity) = definition.and_then(ConcertDefinition::gate_capacity) {
        if to.is_zero() {
            return Err(TotalRefused::EmptyGate);
        }
        let from = if from.get() == capacity { present } else { from };
        return change(from, present.max(to), to);
    }
    if kept.is_zero() {
        return change(from, to, to);
    }

    if from != present + kept {
        return Err(TotalRefused::OtherHall { hall: present + kept, kept });
    }
    let total = to.checked_sub(kept).ok_or(TotalRefused::InChannels(kept))?;
    change(present, total, total)
}
