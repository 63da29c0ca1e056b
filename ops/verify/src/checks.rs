//! Runs all checks of an audit on its evidence. Each check is a function in [`ledger`],
//! [`payments`] or another module beside this one.

use crate::admissions::invariant_admissions;
use crate::box_office::{box_office_accounts, invariant_box_office};
use crate::concert_books::ConcertBooks;
use crate::evidence::AuditEvidence;
use crate::lost_tickets::invariant_sold_tickets_known;
use crate::problems::{AuditProblem, ProblemList};
use crate::proof::{self, LostRegions};
use crate::verdict::{AuditCoverage, AuditVerdict, summarize_tiers};
use crate::winner_served::invariant_winner_served;
use crate::{
    accepted_joins, arbiter_history, buyer_limits, cross_region, draws, invoices, ledger,
    order_lines, payments, refusals, reservations, seat_ledger, seat_owners, waiting_list,
};

/// Checks the invariants of one concert in one region.
pub fn audit_books(books: &ConcertBooks, problems: &mut ProblemList) {
    ledger::invariant_conservation(books, problems);
    ledger::invariant_state_is_in_the_ledger(books, problems);
    ledger::invariant_commit_order(books, problems);
    ledger::invariant_sales_rollup(books, problems);
    ledger::invariant_tickets(books, problems);
    seat_ledger::invariant_seat_ledger(books, problems);
    seat_ledger::invariant_seats_of_orders(books, problems);
    reservations::invariant_limits(books, problems);
    reservations::invariant_one_place(books, problems);
    reservations::invariant_cursors(books, problems);
    reservations::invariant_closed(books, problems);
    refusals::invariant_fair_refusal(books, problems);
    order_lines::invariant_lines(books, problems);
    payments::invariant_payments(books, problems);
    invoices::invariant_invoices(books, problems);
    invariant_box_office(books, problems);
    draws::invariant_draw(books, problems);
    waiting_list::invariant_waiting_list(books, problems);
}

/// Checks all invariants. Pure: equal evidence gives equal results.
pub fn audit(evidence: &AuditEvidence) -> AuditVerdict {
    audit_with(evidence, |_| {})
}

/// Like [`audit`], but `sift` may remove suspects first.
pub(crate) fn audit_with(
    evidence: &AuditEvidence,
    sift: impl FnOnce(&mut Vec<AuditProblem>),
) -> AuditVerdict {
    let mut problems = ProblemList::default();
    for books in &evidence.books {
        audit_books(books, &mut problems);
        if evidence.arbiter_evidence.is_none() {
            ledger::invariant_nothing_seeded(books, &mut problems);
        }
    }
    let over_limits = buyer_limits::invariant_buyer_limits(&evidence.books, &mut problems);
    invoices::invariant_invoice_numbers(&evidence.books, &mut problems);
    let mut draws = draws::audit_draws(&evidence.books, &mut problems);
    invariant_winner_served(&evidence.books, &mut problems, &mut draws);
    let mut history = None;
    let mut result = cross_region::CrossRegionResult::default();
    if let Some(arbiter_evidence) = &evidence.arbiter_evidence {
        history = arbiter_history::invariant_logs(arbiter_evidence, &mut problems);
        if let Some(history) = &history {
            cross_region::invariant_regions(&evidence.books, history, &mut problems);
            invariant_sold_tickets_known(&evidence.books, history, &mut problems);
            invariant_admissions(&evidence.books, history, &mut problems);
            result = cross_region::invariant_all_tickets(
                &evidence.books,
                arbiter_evidence,
                history,
                &mut problems,
            );
        }
    }
    let seats = seat_owners::audit_seats(evidence, history.as_ref(), &mut problems);
    let mut lost_regions = LostRegions::from_history(history.as_ref(), &evidence.books);
    if let Some(provider) = &evidence.provider {
        payments::invariant_provider(&evidence.books, provider, &mut lost_regions, &mut problems);
    }
    payments::invariant_known_concerts(&evidence.of_unknown_concerts, &mut problems);
    let accepted = accepted_joins::invariant_accepted(evidence, &mut lost_regions, &mut problems);
    sift(&mut problems.suspects);
    let problems = problems.into_problems();
    let (mut proven, mut not_proven) =
        proof::describe_proof(evidence, history.as_ref(), &result.undecided, &lost_regions);
    proven.extend(seats.proven.into_iter().chain(draws.proven));
    proven.extend(invoices::describe_proven(&evidence.books));
    proven.extend(waiting_list::describe_proven(&evidence.books));
    refusals::describe_refusals(&evidence.books, &mut proven, &mut not_proven);
    not_proven.extend(invoices::describe_due(&evidence.books));
    not_proven.extend(over_limits.into_iter().chain(seats.not_proven).chain(draws.not_proven));
    AuditVerdict {
        ok: problems.is_empty(),
        problems,
        concerts: summarize_tiers(
            &evidence.books,
            history.map(|history| history.after).as_ref(),
            &result.stranded,
            seats.tiers,
        ),
        proven,
        not_proven,
        box_office: box_office_accounts(&evidence.books),
        winners_without_hold: draws.unserved,
        looked_at: measure_coverage(evidence, accepted),
    }
}

fn measure_coverage(evidence: &AuditEvidence, accepted: u64) -> AuditCoverage {
    let arbiters = evidence.arbiter_evidence.as_ref();
    let logs = arbiters.iter().flat_map(|arbiters| &arbiters.logs);
    AuditCoverage {
        ledger_rows: evidence.books.iter().map(|books| books.ledger.len()).sum(),
        reservations: evidence.books.iter().map(|books| books.reservations.len()).sum(),
        tickets: evidence.books.iter().map(|books| books.tickets.len()).sum(),
        payments: evidence.books.iter().map(|books| books.payments.len()).sum(),
        provider_payments: evidence.provider.as_ref().map(Vec::len),
        accepted,
        arbiters: arbiters.map(|arbiters| arbiters.logs.len()),
        log_entries: logs.map(|log| log.entries.len()).max().unwrap_or(0),
        at_rest: arbiters.is_none_or(|arbiters| arbiters.at_rest),
    }
}
