//! An operator continues a region on its present database, whatever that has lost.

use std::rc::Rc;

use super::{
    checks::Violation,
    state::{ModelState, SentContinuation, pool},
};
use crate::{
    command::{CommandOutcome, QuotaCommand},
    holder::{HaltReason, HolderAction, OrderState},
    ids::Epoch,
    message::DatabaseRegistration,
    tickets::Tickets,
};

impl ModelState {
    /// Prepares the database, with copies of all tickets or of none, and sends the command. Tickets
    /// may move before it arrives.
    pub(super) fn begin_continuation(
        &mut self,
        region: usize,
        has_copies: bool,
    ) -> Result<bool, Violation> {
        let here = Rc::make_mut(&mut self.regions[region]);
        let identity = here.new_identity();
        let database = here.database.clone().filter(|own| own.stored_registration().is_some());
        let Some(mut database) = database.map(|own| own.moved_to(identity)) else {
            return Ok(false);
        };
        // The command refuses both.
        if here.facts.written_off_generation >= Some(here.facts.database_generation)
            || self.issuer.recovering().is_some_and(|all| all.iter().any(|id| *id != here.id))
        {
            return Ok(false);
        }

        database.apply(Epoch::default(), &HolderAction::Halt(HaltReason::Continuing)).unwrap();
        let sold = Tickets::from_u32(here.facts.sold_net());
        if has_copies {
            database.restore_sales(pool(), sold, &here.facts.sold_seats);
        }
        let room = self.issuer.room(&here.id, &pool(), &self.issuer.pools()[&pool()]);
        database.fit_into(pool(), &room);

        let current = self.issuer.current_registration(&here.id);
        let incarnation = current.incarnation.max(database.incarnation());
        let registration =
            DatabaseRegistration { incarnation, ..database.registration_request(&current) };
        let counters = database.counters(&pool());
        if has_copies {
            let outcome = self.issuer.clone().apply(&continue_command(&registration));
            if counters.sold_net() != sold || matches!(outcome, CommandOutcome::Refused(_)) {
                return Err(Violation(format!("copied tickets do not stay valid: {outcome:?}")));
            }
        }

        let mut sold_seats = database.seats(&pool()).cloned().unwrap_or_default().owned;
        for (id, run) in database.order_seats() {
            if database.orders()[id].state == OrderState::Held {
                sold_seats.remove(*run);
            }
        }
        here.continuation = Some(SentContinuation { registration, counters, sold_seats });
        here.database = Some(database);
        here.facts.is_intact = false;
        here.accidents.continuations += 1;
        Ok(true)
    }

    /// Once the arbiters accept the database, exactly its tickets are valid.
    pub(super) fn deliver_continuation(&mut self, region: usize) -> bool {
        let Some(sent) = self.regions[region].continuation.clone() else { return false };
        let outcome = self.issuer.apply(&continue_command(&sent.registration));
        let CommandOutcome::Registered(accepted) = outcome else { return false };

        let here = Rc::make_mut(&mut self.regions[region]);
        here.acceptances.push(accepted);
        here.facts.sold = sent.counters.sold.get() as u32;
        here.facts.refunded = sent.counters.refunded.get() as u32;
        here.facts.sold_seats = sent.sold_seats;
        here.facts.lost_refunds = 0;
        // Any other database is refused from now on.
        here.facts.is_intact = false;
        true
    }
}

fn continue_command(registration: &DatabaseRegistration) -> QuotaCommand {
    QuotaCommand::Continue { fenced: "destroyed".to_owned(), registration: registration.clone() }
}
