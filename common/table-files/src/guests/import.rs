//! The state of each guest during an import. The console and the command make the calls.
//!
//! A guest's `request_id` follows from concert, tier, name and address. So any repetition finds the
//! earlier order, and nothing has to be stored in between.

use crate::FileMistake;
use crate::limits::{GUEST_FILE_MAX_BYTES, GUESTS_MAX};
use region_api::limits::GUESTS_PER_QUESTION_MAX;
use region_api::wire::guest_list::{GuestAnswer, GuestQuestion, GuestState, GuestTickets};
use region_api::wire::{ConcertDefinition, IssueRequest};
use region_api::{RegionName, TierName};
use std::collections::BTreeMap;
use uuid::Uuid;

/// How far a guest is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ImportState {
    /// No region has been asked.
    Unchecked,
    /// To be issued with this `request_id`.
    New(Uuid),
    /// Has so many tickets of an earlier import.
    Known(u16),
    /// Got the order with this number now.
    Issued(String),
    /// Gets no tickets, for this reason.
    Refused(String),
}

/// A good row. Not `Debug`: logs must not name the guest.
pub struct ListedGuest {
    pub line: usize,
    pub name: String,
    pub email: Option<String>,
    pub tier_title: String,
    pub tickets: GuestTickets,
    pub state: ImportState,
    /// The id in an earlier list that lacked the address.
    pub(super) former_id: Option<Uuid>,
    /// The tiers whose stock it takes.
    pub(super) pools: Vec<TierName>,
}

impl ListedGuest {
    /// Whether it is still to be issued.
    pub fn is_new(&self) -> bool {
        matches!(self.state, ImportState::New(_))
    }

    /// The state in words.
    pub fn state_text(&self) -> String {
        match &self.state {
            ImportState::Unchecked => "Not checked".to_owned(),
            ImportState::New(_) => "To be issued".to_owned(),
            ImportState::Known(0) => "Taken back earlier, and not issued again".to_owned(),
            ImportState::Known(has) if *has == self.tickets.quantity => "Issued earlier".to_owned(),
            ImportState::Known(has) => format!("Has {has} from earlier, which stay as they are"),
            ImportState::Issued(order) => format!("Issued: order {order}"),
            ImportState::Refused(why) => format!("Not issued: {why}"),
        }
    }
}

/// A guest list.
#[derive(Default)]
pub struct GuestImport {
    pub guests: Vec<ListedGuest>,
    /// Rows that are left out because of a mistake.
    pub bad_rows: Vec<FileMistake>,
    /// What was guessed or left out, and what is not known.
    pub warnings: Vec<String>,
    unsold_at_most: BTreeMap<TierName, u64>,
    sends_mails: bool,
}

impl GuestImport {
    pub const ROWS_MAX: usize = GUESTS_MAX;
    pub const FILE_MAX_BYTES: usize = GUEST_FILE_MAX_BYTES;

    /// A tier's total counts as left until a region knows better.
    pub(super) fn new(warnings: Vec<String>, definition: &ConcertDefinition) -> Self {
        let totals = definition.tiers.iter().map(|it| (it.tier.clone(), it.total));
        Self { warnings, unsold_at_most: totals.collect(), ..Self::default() }
    }

    /// The questions for all regions.
    pub fn questions(&self) -> Vec<GuestQuestion> {
        let asked = |guest: &ListedGuest| {
            let former = guest.former_id.map(|id| GuestTickets { id, ..guest.tickets.clone() });
            former.into_iter().chain([guest.tickets.clone()])
        };
        let parts = self.guests.chunks(GUESTS_PER_QUESTION_MAX / 2);
        parts.map(|part| GuestQuestion { guests: part.iter().flat_map(asked).collect() }).collect()
    }

    /// Takes in the answers to one question. Refuses if `seller` is missing, or the region with the
    /// first name: imports go there by default, so only it may know of an earlier one.
    pub fn learn(
        &mut self,
        seller: &RegionName,
        answers: &[(RegionName, GuestAnswer)],
        missing: &[RegionName],
    ) -> Result<(), String> {
        let first = answers.iter().map(|(region, _)| region).chain(missing).min();
        if let Some(needed) = missing.iter().find(|it| *it == seller || Some(*it) == first) {
            return Err(format!(
                "{needed} does not answer, and may have issued some of these tickets. Try again \
                 later, or add urgent guests at the box office"
            ));
        }
        let own = answers.iter().find(|(region, _)| region == seller);
        let (_, own) = own.ok_or_else(|| format!("{seller} is no region that sells"))?;
        for region in missing {
            let warning = format!(
                "{region} does not answer; if this list was just imported there, wait for it"
            );
            self.warnings.extend((!self.warnings.contains(&warning)).then_some(warning));
        }

        self.unsold_at_most.extend(own.unsold_at_most.clone());
        self.sends_mails = own.sends_mails;
        for guest in &mut self.guests {
            let id = &guest.tickets.id;
            let ids = || [id].into_iter().chain(&guest.former_id);
            let mut all =
                answers.iter().flat_map(|(_, it)| ids().filter_map(|id| it.guests.get(id)));
            let known = all.find(|state| matches!(state, GuestState::Known(_)));
            guest.state = match known.or(own.guests.get(id)).cloned() {
                Some(GuestState::New(id)) => ImportState::New(id),
                Some(GuestState::Known(tickets)) => ImportState::Known(tickets),
                Some(GuestState::Refused(why)) => ImportState::Refused(why),
                None => continue,
            };
        }
        Ok(())
    }

    /// The request for the first guest who is still to be issued.
    pub fn next_request(&self) -> Option<IssueRequest> {
        self.guests.iter().find_map(|guest| {
            let ImportState::New(id) = guest.state else { return None };
            let (name, email) = (guest.name.clone(), guest.email.clone());
            Some(IssueRequest { name, email, ..guest.tickets.to_request(id) })
        })
    }

    /// Records the order of that request, or its refusal. One for too few tickets also applies to
    /// later guests who need at least the same, because each of them might wait seconds for it.
    pub fn record(&mut self, result: Result<String, &str>) {
        let mut open = self.guests.iter_mut().filter(|it| it.is_new());
        let Some(guest) = open.next() else { return };
        guest.state = match result {
            Ok(order) => ImportState::Issued(order),
            Err(why) => {
                ImportState::Refused(why.trim_start_matches("no tickets were issued: ").to_owned())
            }
        };

        let GuestTickets { tier, quantity, .. } = &guest.tickets;
        if matches!(&guest.state, ImportState::Refused(why) if why.contains("too few")) {
            let alike = open.filter(|it| it.tickets.tier == *tier);
            let alike = alike.filter(|it| it.tickets.quantity >= *quantity);
            alike.for_each(|it| it.state = guest.state.clone());
        }
    }

    /// The number of guests in a state, and of their tickets.
    pub fn count(&self, is_in: fn(&ImportState) -> bool) -> GuestSums {
        let guests = || self.guests.iter().filter(|it| is_in(&it.state));
        GuestSums {
            guests: guests().count(),
            tickets: guests().map(|it| u64::from(it.tickets.quantity)).sum(),
            mails: guests().filter(|it| self.sends_mails && it.email.is_some()).count(),
        }
    }

    /// Sentences with the sums, the mails, and the tiers that have too few tickets.
    pub fn summary(&self) -> Vec<String> {
        let mut lines = Vec::new();
        let mut add = |label: &str, is_in, has_mails: bool| {
            let GuestSums { guests, tickets, mails } = self.count(is_in);
            let (people, tickets) = (plural(guests as u64, "guest"), plural(tickets, "ticket"));
            let without = guests - mails;
            let mails = format!(" With a mail: {mails}. Without: {without}.");
            let mails = if has_mails { mails.as_str() } else { "" };
            lines.extend((guests > 0).then(|| format!("{label}: {tickets} for {people}.{mails}")));
        };
        add("Issued", |it| matches!(it, ImportState::Issued(_)), true);
        add("To be issued", |it| matches!(it, ImportState::New(_)), true);
        add("Issued earlier, and skipped", |it| matches!(it, ImportState::Known(_)), false);
        add("Not issued", |it| matches!(it, ImportState::Refused(_)), false);

        for (tier, left) in &self.unsold_at_most {
            let new = self.guests.iter().filter(|it| it.is_new() && it.pools.contains(tier));
            let wanted: u64 = new.map(|it| u64::from(it.tickets.quantity)).sum();
            if wanted > *left {
                lines.push(format!(
                    "Too few tickets: {tier} has at most {left} left, and {wanted} are needed. \
                     The first rows get them."
                ));
            }
        }
        lines
    }
}

/// Sums over some guests.
#[derive(Debug, Clone, Copy, serde::Serialize)]
pub struct GuestSums {
    pub guests: usize,
    pub tickets: u64,
    /// Guests who get their tickets by mail.
    pub mails: usize,
}

fn plural(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
