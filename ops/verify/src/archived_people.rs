//! The people in the records of a concert, and their pseudonyms in its archive.

use crate::account::ConcertRecords;
use crate::box_office::is_of_staff;
use region_api::ConcertName;
use region_api::archive_file::pseudonym;
use region_api::wire::ledger::ReservationRowState;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use uuid::Uuid;

impl ConcertRecords {
    /// The users who paid or got tickets. Only they can be found in the archive later.
    pub fn customers(&self) -> BTreeSet<Uuid> {
        let mut customers = BTreeSet::new();
        for books in &self.books {
            let paid: HashSet<i64> = books.payments.iter().map(|payment| payment.entry).collect();
            let orders = books.reservations.iter().filter(|row| {
                matches!(row.state, ReservationRowState::Sold | ReservationRowState::Refunded)
                    || paid.contains(&row.entry)
            });
            customers.extend(orders.map(|row| row.user_hash));
            customers.extend(books.written_off_tickets.iter().map(|ticket| ticket.user_hash));
            customers.extend(books.tickets.iter().filter_map(|ticket| ticket.owner_hash));
            customers.extend(books.written_off_tickets.iter().filter_map(|copy| copy.owner_hash));
        }
        customers
    }

    /// Replaces the hashes of people. Users without a salt, and identity documents, get one that
    /// nobody keeps. Equal hashes stay equal, so that ticket limits can be checked.
    pub fn replace_people(&mut self, concert: &ConcertName, salts: &BTreeMap<Uuid, Uuid>) {
        let discarded = Uuid::from_bytes(rand::random());
        let replace = |hash: &mut Uuid| {
            *hash = pseudonym(*salts.get(hash).unwrap_or(&discarded), concert, *hash);
        };
        for books in &mut self.books {
            let decided = books.reservations.iter_mut();
            let decided = decided.map(|row| (&mut row.user_hash, &mut row.identity_hash));
            let waiting = books.deferred_queue.iter_mut();
            let waiting = waiting.map(|row| (&mut row.user_hash, &mut row.identity_hash));
            let copied = books.written_off_tickets.iter_mut();
            let copied = copied.map(|row| (&mut row.user_hash, &mut row.identity_hash));
            let entered = books.draw_entries.iter_mut();
            let entered = entered.map(|row| (&mut row.user_hash, &mut row.identity_hash));
            for (user, identity) in decided.chain(waiting).chain(copied).chain(entered) {
                replace(user);
                identity.iter_mut().for_each(replace);
            }
            // The request id of an imported guest is a hash of name and address.
            let issued = books.reservations.iter_mut().filter(|row| is_of_staff(row.entry));
            issued.filter_map(|row| row.request_id.as_mut()).for_each(replace);
            books.list_entries.iter_mut().for_each(|row| replace(&mut row.user_hash));
            books.tickets.iter_mut().for_each(|ticket| replace(&mut ticket.holder_hash));
            let owners = books.tickets.iter_mut().map(|ticket| &mut ticket.owner_hash);
            let copied = books.written_off_tickets.iter_mut().map(|copy| &mut copy.owner_hash);
            owners.chain(copied).flatten().for_each(replace);
        }
    }
}
