//! The rules that a walk checks, by invariant, and the wait for a state that a rule promises.

use std::fmt;
use std::time::{Duration, Instant};

/// A state that takes longer counts as never reached.
pub(crate) const WAIT_MAX: Duration = Duration::from_mins(5);
/// Pause between two requests for the same state. Faster polls would void a reservation.
pub(crate) const POLL_PAUSE: Duration = Duration::from_millis(600);

/// The name of an invariant, and one of its statements.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rule(&'static str, &'static str);

impl Rule {
    pub(crate) const SOLD_OUT: Self =
        Self("fair_refusal", "sold_out is said only if no wished tier can serve the request");
    pub(crate) const SERVED: Self = Self("fair_refusal", "a request gets free tickets that fit it");
    pub(crate) const POLLER: Self =
        Self("fair_refusal", "a buyer who polls as asked is never passed, and loses no hold early");
    pub(crate) const PLACE_KEPT: Self =
        Self("fair_refusal", "a buyer who comes back has the place again, ahead of later ones");
    pub(crate) const AWAY: Self =
        Self("fair_refusal", "a silent buyer is passed, and an unseen hold gives way");
    pub(crate) const END_OF_RUN: Self =
        Self("fair_refusal", "an order begins at an end of a free run");
    pub(crate) const CHOICE: Self = Self("fair_refusal", "a buyer gets the chosen free seats");
    pub(crate) const SEATS_KEPT: Self = Self("manual", "a refused choice leaves the old seats");
    pub(crate) const RETURN: Self = Self("fair_refusal", "a return within the terms is accepted");
    pub(crate) const OFFER: Self =
        Self("fair_refusal", "a free ticket is offered to the first entry of the list that fits");
    pub(crate) const NO_OFFER: Self =
        Self("manual", "an entry for what a join could not get ends without an offer");
    pub(crate) const SALE_END: Self =
        Self("manual", "joins and offers end with the ticket's own day or departure");
    pub(crate) const RETURNS_END: Self =
        Self("manual", "returns end when the doors open, or the ticket's first day or trip begins");
    pub(crate) const DOORS_OPEN: Self =
        Self("manual", "once its doors are open, a ticket gets no new owner and no new code");
    pub(crate) const STRAY_LINK: Self =
        Self("manual", "the links that a former address has got show no code");
    pub(crate) const DEADLINE: Self =
        Self("manual", "the time of a hold or an offer does not run while its region is down");
    pub(crate) const CODE_LIMIT: Self =
        Self("manual", "a code gives no more than its limit, also if it was removed meanwhile");
    pub(crate) const WINNER: Self = Self("winner_served", "a winner gets a hold");
    pub(crate) const ONE_DRAW: Self = Self(
        "winner_served",
        "a draw waits for a region unless it is skipped, and has the same winners in all",
    );
    pub(crate) const ENTRANT: Self =
        Self("winner_served", "no entrant is rejected while the wished tickets are free");
    pub(crate) const ADMISSION: Self =
        Self("owner_admitted", "the owner's code admits once on each of its days");
    pub(crate) const CODE_COMES: Self =
        Self("owner_admitted", "at its time, the owner gets the code and a mail about it");
    pub(crate) const NO_EARLY_CODE: Self = Self("manual", "no owner gets a code before its time");
    pub(crate) const NAME: Self = Self("manual", "owner and door see the ticket's present name");
    pub(crate) const WITHIN_LIMIT: Self = Self(
        "fair_refusal",
        "a review takes no order that fits the limit, or is used or given away",
    );
    pub(crate) const SURPLUS: Self =
        Self("manual", "a review leaves a card no more than the limit");
    pub(crate) const REFUNDED_ONCE: Self = Self("manual", "a repeated review refunds nothing");
    pub(crate) const ALARM: Self = Self("owner_admitted", "a wrong admission is recorded");
    pub(crate) const MAIL: Self = Self("document_kept", "a buyer with an address gets the mails");
    pub(crate) const MOVE_MAIL: Self =
        Self("document_kept", "a moved day is mailed to its buyers, and to no others");
    pub(crate) const LINK: Self = Self("document_kept", "the links in mails open");
    pub(crate) const INVOICES: Self = Self("document_kept", "invoices outlast the archiving");
    pub(crate) const CORRECTION: Self =
        Self("document_kept", "a correction credits and bills what the seller keeps");
    pub(crate) const REVENUE: Self = Self("manual", "the revenue is the sum of the export");
    pub(crate) const ANSWER: Self = Self("manual", "a request has its documented result");

    pub(crate) fn broken(self, detail: impl fmt::Display) -> Breach {
        Breach { rule: self, detail: format!("{detail:#}") }
    }

    pub(crate) fn require(self, holds: bool, detail: impl fmt::Display) -> Checked {
        if holds { Ok(()) } else { Err(self.broken(detail)) }
    }
}

/// A broken rule.
#[derive(Debug, Clone)]
pub(crate) struct Breach {
    pub(crate) rule: Rule,
    detail: String,
}

pub(crate) type Checked<T = ()> = Result<T, Breach>;

impl fmt::Display for Breach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({}): {}", self.rule.0, self.rule.1, self.detail)
    }
}

/// Waits until a check passes. Unlike [`tests::wait_until`], a failure ends only its own walk.
pub(crate) async fn eventually<T>(mut check: impl AsyncFnMut() -> Checked<T>) -> Checked<T> {
    let begun = Instant::now();
    loop {
        match check().await {
            Err(_) if begun.elapsed() < WAIT_MAX => tokio::time::sleep(POLL_PAUSE).await,
            result => return result,
        }
    }
}
