//! Personal data in a region: the routes below `/v1/people` of the operators' API.

use crate::body::{Checked, InvalidField};
use crate::limits;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// The person whose data is exported or deleted.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PersonRequest {
    /// Keyed hashes of the person's user ids.
    #[serde(default)]
    pub users: Vec<Uuid>,
    /// Also the orders and entries with this e-mail address, whatever its capitals, but no other
    /// order of their users.
    #[serde(default)]
    pub email: Option<String>,
}

impl Checked for PersonRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.users.is_empty() && self.email.is_none() {
            return Err(InvalidField::new("users", "name a user or an e-mail address"));
        }
        // It would find all guests who have only a name.
        if self.email.as_deref().is_some_and(|it| it.trim().is_empty()) {
            return Err(InvalidField::new("email", "must not be empty"));
        }
        Ok(())
    }
}

/// All that a region stores about a person. Rows have the columns of their tables.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PersonalData {
    /// Names and e-mail addresses.
    pub contacts: Vec<Value>,
    /// Reservations, each with its tickets and payments.
    pub reservations: Vec<Value>,
    /// Copies of tickets that another region sold.
    pub ticket_copies: Vec<Value>,
    /// Tickets and copies that were transferred to the person, without their orders.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub received_tickets: Vec<Value>,
    /// Entries in draws, each with its ranks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub draw_entries: Vec<Value>,
    /// Entries of waiting lists, each with its name and e-mail address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waiting_list_entries: Vec<Value>,
    /// Cards that were saved for draws. Their numbers are only at the payment provider.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub saved_cards: Vec<Value>,
    /// Billing addresses that were given for reservations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub billing_addresses: Vec<Value>,
    /// Invoices and credit notes that name the person. They are never deleted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invoices: Vec<Value>,
    /// The salt of each user who is in an archive.
    pub salts: BTreeMap<Uuid, Uuid>,
}

impl PersonalData {
    /// Whether the region knows nothing of the person.
    pub fn is_empty(&self) -> bool {
        let lists = [
            &self.contacts,
            &self.reservations,
            &self.ticket_copies,
            &self.received_tickets,
            &self.draw_entries,
            &self.waiting_list_entries,
            &self.saved_cards,
            &self.billing_addresses,
            &self.invoices,
        ];
        lists.iter().all(|list| list.is_empty()) && self.salts.is_empty()
    }

    /// The users who gave these contacts. Anybody can have typed the address of an unconfirmed
    /// entry of a waiting list, so those are left out.
    pub fn users(&self) -> BTreeSet<Uuid> {
        let confirmed = self.waiting_list_entries.iter().filter(|it| it["state"] != "unconfirmed");
        let contacts = self.contacts.iter().chain(confirmed);
        contacts.filter_map(|contact| contact["user_hash"].as_str()?.parse().ok()).collect()
    }
}

/// Answer to `POST /v1/people/find`: how much a region stores about a person.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PersonFound {
    /// The users who gave the contacts.
    pub users: BTreeSet<Uuid>,
    /// Names with an e-mail address or a billing address.
    pub contacts: u64,
    pub waiting_list_entries: u64,
    /// Reservations, paid or not.
    pub reservations: u64,
    /// Invoices and credit notes.
    pub invoices: u64,
}

impl From<&PersonalData> for PersonFound {
    fn from(data: &PersonalData) -> Self {
        Self {
            users: data.users(),
            contacts: (data.contacts.len() + data.billing_addresses.len()) as u64,
            waiting_list_entries: data.waiting_list_entries.len() as u64,
            reservations: data.reservations.len() as u64,
            invoices: data.invoices.len() as u64,
        }
    }
}

/// Personal data that a region has deleted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PersonForgotten {
    /// Names with an e-mail address or a billing address.
    pub contacts: u64,
    pub salts: u64,
}

/// Salts by user hash. The request proposes them, and the answer has those that the region stores:
/// a user who had one keeps it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PersonSalts {
    pub salts: BTreeMap<Uuid, Uuid>,
}

impl Checked for PersonSalts {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::SALTS_PER_REQUEST_MAX;
        if self.salts.len() > most {
            return Err(InvalidField::new("salts", format!("at most {most}")));
        }
        Ok(())
    }
}
