//! Gets the hold of a request with `anytime`, which passes the queue and the rules of the sale.

use common::http::Refusal;
use inventory::catalog::buyer_reservations;
use inventory::catalog::concert_view::ConcertView;
use inventory::holds::staff_hold::{self, StaffHoldOutcome, StaffRequest};
use inventory::quota::staff_demand;
use region_api::wire::{ConcertState, TierDefinition};
use region_api::{Code, SeatSet};
use tokio::time::Instant;

use crate::app::AppState;
use crate::concerts::lookup::find_concert;
use crate::limits::{CONCERT_LENGTH_MS, ISSUE_POLL, ISSUE_WAIT};

/// Refuses what `anytime` does not allow either.
pub(super) fn check_allowed(
    app: &AppState,
    view: &ConcertView,
    tier: &TierDefinition,
    quantity: u16,
) -> Result<(), Refusal> {
    let (concert, now_ms) = (&view.parts().concert, app.catalog.now_ms());
    let (definition, name) = (&concert.definition, &tier.tier);
    let usual_end = definition.starts_at.map(|at| at.plus_ms(CONCERT_LENGTH_MS));
    let end = definition.ends_at.or(usual_end).max(definition.last_window_end());
    let ended_at = end.filter(|at| at.ms() <= now_ms);
    let longest_run = tier.seats.as_ref().map(SeatSet::longest_run);
    let too_short = longest_run.filter(|longest| (1..u32::from(quantity)).contains(longest));
    let windows = view.products().named(name.as_str()).map(|product| &product.windows);
    let last_day_ends = windows.and_then(|all| all.iter().map(|window| window.until).max());

    let pools = view.products().named(name.as_str()).map_or(&[][..], |product| &product.pools);

    let state = view.state(now_ms);
    let (code, detail) = if state == ConcertState::Cancelled {
        (Code::SaleClosed, "the concert is cancelled".to_owned())
    } else if let Some(day) = definition.cancelled_pools(pools).next() {
        (Code::SaleClosed, format!("{} is cancelled", day.tier))
    } else if let (ConcertState::Closed, Some(at)) = (state, ended_at) {
        (Code::SaleClosed, format!("the sale is over, and the concert ended at {at}"))
    } else if let Some(at) = last_day_ends.filter(|at| at.ms() <= now_ms) {
        (Code::SaleClosed, format!("tickets of {name} admitted only until {at}"))
    } else if state != ConcertState::Closed && concert.awaits_draw() && definition.is_drawn(tier) {
        let detail = format!(
            "the concert's draw is not done, and gives out all tickets of {name}; issue them after \
             it, or use a hidden tier without a code"
        );
        (Code::Conflict, detail)
    } else if let Some(longest) = too_short {
        let detail = format!(
            "quantity: an order gets adjacent seats, and {name} has at most {longest} side by \
             side; issue several orders"
        );
        (Code::LimitExceeded, detail)
    } else {
        return Ok(());
    };
    Err(Refusal::new(code, detail))
}

/// Names the option in a refusal that it would lift.
pub(super) fn advise(refusal: Refusal) -> Refusal {
    let detail = refusal.detail();
    Refusal::new(refusal.code(), format!("{detail}. With --anytime, only the stock limits staff"))
}

/// Returns when the request has a reservation. Stores nothing otherwise, so that the same request
/// can be sent again.
pub(super) async fn hold(
    app: &AppState,
    view: &ConcertView,
    request: &StaffRequest,
) -> Result<(), Refusal> {
    if try_hold(app, view, request).await? {
        return Ok(());
    }

    staff_demand::announce(&app.db, view.concert_id(), request, ISSUE_WAIT).await?;
    app.services.arbiter_lease.request_report();
    let held = wait_for_tickets(app, view, request).await;
    staff_demand::withdraw(&app.db, view.concert_id(), request).await;
    held
}

async fn wait_for_tickets(
    app: &AppState,
    view: &ConcertView,
    request: &StaffRequest,
) -> Result<(), Refusal> {
    let deadline = Instant::now() + ISSUE_WAIT;
    while Instant::now() < deadline {
        tokio::time::sleep(ISSUE_POLL).await;
        if try_hold(app, view, request).await? {
            return Ok(());
        }
    }
    let detail = format!(
        "no tickets were issued: this region got too few within {} s. The tier is too small, \
         buyers hold or await the rest, or a server does not answer; try again, with fewer \
         tickets, or in another region",
        ISSUE_WAIT.as_secs()
    );
    Err(Refusal::new(Code::Conflict, detail))
}

/// One attempt with the latest view of the concert. `false` if a later one may succeed.
async fn try_hold(
    app: &AppState,
    view: &ConcertView,
    request: &StaffRequest,
) -> Result<bool, Refusal> {
    let view = find_concert(app, view.parts().concert.concert.as_str()).await?;
    let concert = &view.parts().concert;
    let tier = view.products().get(request.tier).map(|product| &product.body);
    check_allowed(app, &view, tier.ok_or_else(|| Refusal::not_found("tier"))?, request.quantity)?;
    if !app.services.may_allocate() {
        return Err(Refusal::overloaded("this region may not hold tickets at the moment"));
    }

    let outcome = Box::pin(staff_hold::try_hold(&app.services, concert, request)).await;
    let outcome = outcome.map_err(|error| Refusal::from(error).unknown())?;
    // A repetition of the request may have taken the last tickets.
    let (id, StaffRequest { user, request_id, .. }) = (concert.concert_id, *request);
    if buyer_reservations::find_earlier(&app.db, id, user, request_id).await?.is_some() {
        return Ok(true);
    }
    match outcome {
        StaffHoldOutcome::Held => Ok(true),
        StaffHoldOutcome::Wait | StaffHoldOutcome::Outdated => Ok(false),
        StaffHoldOutcome::SoldOut(most) => {
            let detail = format!("the tier has too few tickets left: at most {most} for one order");
            Err(Refusal::new(Code::SoldOut, detail))
        }
        StaffHoldOutcome::Settling => {
            Err(Refusal::new(Code::SaleClosed, "the settlement of the concert has begun"))
        }
    }
}
