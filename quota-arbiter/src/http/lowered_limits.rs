//! Fetches tickets from the regions before a definition lowers the limit of a code.
//!
//! A limit is the total of a pool, which can lose only unallocated tickets. The leader claims the
//! difference as it does for a channel, and so grants none of it again before the change.

use std::time::Instant;

use arbiter_state::log_entry::{OperatorCommand, OperatorRequest};
use quota_protocol::{ConcertId, PoolId, Tickets};
use region_api::{Code, wire::ConcertDefinition};

use super::{ApiContext, Refusal};
use crate::{
    limits::{LOWER_LIMIT_PAUSE, LOWER_LIMIT_WAIT, RETRY_AFTER},
    node::{NodeView, ReadConsistency},
};

/// The limit of a code in a new definition.
#[derive(Clone, Copy)]
struct TypedLimit {
    /// Position of the code. Refusals do not name it, because they may be logged.
    index: usize,
    pool: PoolId,
    tickets: Tickets,
}

/// Returns when the pools have all tickets that a request takes from the limits of codes.
pub(super) async fn collect_tickets(
    context: &ApiContext,
    request: &OperatorRequest,
) -> Result<(), Refusal> {
    let (OperatorCommand::PutConcert { concert, definition }
    | OperatorCommand::ChangeConcert { concert, definition, .. }) = &request.order
    else {
        return Ok(());
    };
    let deadline = Instant::now() + LOWER_LIMIT_WAIT;
    for limit in limits_of(*concert, definition) {
        let request = request.clone();
        let read = context.node.read(ReadConsistency::Linearizable, move |view| {
            let pool = view.state().issuer().pools().get(&limit.pool);
            let pool = pool.filter(|_| may_have_effect(view, &request));
            pool.map_or(Tickets::ZERO, |pool| pool.total.saturating_sub(limit.tickets))
        });
        let wanted = read.await?;
        if !wanted.is_zero() {
            collect(context, limit, wanted, deadline).await?;
        }
    }
    Ok(())
}

fn limits_of(concert: ConcertId, definition: &ConcertDefinition) -> Vec<TypedLimit> {
    let limits = definition.codes.iter().enumerate().filter_map(|(index, code)| {
        let pool = PoolId { concert, tier: code.counted_in.as_ref()?.as_str().parse().ok()? };
        Some(TypedLimit { index, pool, tickets: Tickets::new(code.limit?).ok()? })
    });
    limits.collect()
}

/// A repetition, a change of an older definition and a recovery get their answers from the log.
fn may_have_effect(view: &NodeView<'_>, request: &OperatorRequest) -> bool {
    let state = view.state();
    let is_current = match &request.order {
        OperatorCommand::ChangeConcert { concert, replaces, .. } => {
            state.concert(concert).is_some_and(|order| order.definition == **replaces)
        }
        _ => true,
    };
    is_current && state.answered(&request.id).is_none() && state.issuer().recovering().is_none()
}

async fn collect(
    context: &ApiContext,
    TypedLimit { index, pool, tickets }: TypedLimit,
    wanted: Tickets,
    deadline: Instant,
) -> Result<(), Refusal> {
    let refuse = |why: &str| {
        Refusal::new(Code::Conflict, format!("codes[{index}].limit: cannot be lowered {why}"))
    };
    loop {
        let spare = context.node.claim_tickets(pool, wanted).await?;
        let has_arrived = context.node.read(ReadConsistency::Linearizable, move |view| {
            let pool = view.state().issuer().pools().get(&pool);
            pool.is_none_or(|pool| pool.total <= pool.unallocated + tickets)
        });
        if has_arrived.await? {
            return Ok(());
        }
        if spare < wanted {
            let least = tickets + wanted.saturating_sub(spare);
            return Err(refuse(&format!(
                "below {least} now. So many of its tickets are sold, on hold, wanted by waiting \
                 buyers, or in a region that does not answer. To stop the code at once, remove it"
            )));
        }
        if Instant::now() >= deadline {
            let why = "yet, because the regions are still returning its tickets. Try again";
            return Err(refuse(why).retry(RETRY_AFTER));
        }
        tokio::time::sleep(LOWER_LIMIT_PAUSE).await;
    }
}
